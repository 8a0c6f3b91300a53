/** Recycles threads, and prints what the process holds after each of the counts that the arguments give. */
import { readdirSync } from 'node:fs';
import { calls, startPool } from '@quorate/core';

const pool = await startPool('data:text/javascript,export const one = () => 1', {
  threadsMax: 2,
  recycleAfterCalls: 1,
});
let done = 0;
for (const count of process.argv.slice(2).map(Number)) {
  await Promise.all(Array.from({ length: count - done }, () => calls(pool).one()));
  done = count;
  do await pool.renew();
  while (pool.stats().threads > 1);
  // Ports close in a later turn, and what they held needs another collection.
  for (let round = 0; round < 3; round++) await new Promise(setImmediate).then(() => globalThis.gc());
  const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
  const [descriptors, threads] = ['fd', 'task'].map((name) => readdirSync(`/proc/self/${name}`).length);
  console.log(JSON.stringify({ descriptors, threads, heapUsed, arrayBuffers, rss }));
}
