/** Leaves a pool idle without stopping it, in the state that the argument names. The process has to end by itself. */

import { isMainThread } from 'node:worker_threads';
import { calls, defineActor, startPool } from '@quorate/core';

export default defineActor(({ argument: isBroken }) => {
  if (isBroken[0] === 1) throw new Error('broken');
  return {
    receive: ([name]) =>
      name === 'exit' ? process.exit() : new Promise((resolve) => setTimeout(resolve, 50, name)),
    stopped() {
      isBroken[1]++;
    },
  };
});

async function main(state) {
  const flags = new Int32Array(new SharedArrayBuffer(8));
  const log = { debug() {}, info() {}, warn() {}, error() {} };
  const pool = await startPool(import.meta.url, { threadsMax: 1, argument: flags, log });
  process.on('exit', () => console.log(`stopped ${flags[1]}`));
  console.log(await calls(pool).answered());
  if (state === 'renewed') await pool.renew();
  if (state !== 'broken') return;
  flags[0] = 1;
  for (let count = 0; count < 2; count++)
    await calls(pool)
      .exit()
      .catch(({ code }) => console.log(code));
}

if (isMainThread) await main(process.argv[2]);
