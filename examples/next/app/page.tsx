/** The server renders the room as it is, and the browser then follows its changes. */
import { connection } from 'next/server';
import { quorate } from '@/lib/quorate';
import { Room } from './room';

export default async function Page() {
  await connection(); // waits for a real request, so that `next build` starts no cluster
  const { actors } = await quorate.open();
  const { lines = [], summary = '' } = (await actors.room.get('lobby')) ?? {};
  return <Room initial={{ lines, summary }} />;
}
