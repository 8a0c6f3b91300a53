import { connection } from 'next/server';
import { getQuorate } from '../lib/quorate';

export default async function Page() {
  await connection(); // waits for a real request, so that `next build` starts no cluster
  const { users } = await getQuorate();
  return <p>{(await users.get('Ann'))?.greeting}</p>;
}
