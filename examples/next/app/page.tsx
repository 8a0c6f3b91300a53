/** The server renders the room as it is, and the browser then follows its changes. */
import { connection } from 'next/server';
import { quorate } from '@/lib/quorate';
import { Room } from './room';

async function say(author: string, text: string) {
  'use server';
  const { actors } = await quorate.open();
  await actors.room.at('lobby').say(String(author), String(text));
}

export default async function Page() {
  await connection(); // waits for a real request, so that `next build` starts no cluster
  const { actors } = await quorate.open();
  return <Room initial={(await actors.room.get('lobby')) ?? {}} say={say} />;
}
