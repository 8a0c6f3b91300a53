/** Leaves a pool idle without stopping it, in the state that the argument names. The process has to end by itself. */

import { spawnSync } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { calls, defineActor, methods, silentLog, startPool } from '@quorate/core';

const [factory, stops, counted] = [0, 1, 2];
const [throws, hangs] = [1, 2];

export default defineActor(async ({ argument: flags }) => {
  if (flags[factory] === throws) throw new Error('broken');
  if (flags[factory] === hangs) await new Promise(() => {});
  return {
    receive: methods({
      answer: () => setTimeout(50, 'answered'),
      count: () => setTimeout(50).then(() => flags[counted]++),
      exit: () => process.exit(),
      block: () => void spawnSync(process.execPath, ['--eval', 'setTimeout(() => {}, 3_000)']),
    }),
    stopped() {
      flags[stops]++;
    },
  };
});

const printCode = ({ code }) => console.log(code);
const printWhenIdle = (pool) =>
  process.once('beforeExit', () => console.log(`idle with ${pool.stats().threads} thread`));

const states = {
  idle() {},
  renewed: (pool) => pool.renew(),
  async 'renewed behind a call that nobody awaits'(pool) {
    pool.tell(['answer']);
    await pool.renew();
    console.log(await calls(pool).answer());
  },
  'left with tells that outlast a stop'(pool, flags) {
    for (let count = 0; count < 25; count++) pool.tell(['count']);
    let idle = 0;
    process.on('beforeExit', () => idle++);
    process.on('exit', () => console.log(`counted ${flags[counted]}, idle ${idle < 5 ? 'rarely' : 'often'}`));
  },
  async broken(pool, flags) {
    flags[factory] = throws;
    for (let count = 0; count < 2; count++) await calls(pool).exit().catch(printCode);
  },
  async 'stuck in a start'(pool, flags) {
    flags[factory] = hangs;
    await calls(pool)
      .exit()
      .catch(() => printWhenIdle(pool));
  },
  async 'stuck in a native call'(pool) {
    await calls(pool).block().catch(printCode);
    printWhenIdle(pool);
  },
};

const optionsByState = {
  'left with tells that outlast a stop': { stopTimeoutMs: 1_000 },
  'stuck in a start': { stopTimeoutMs: 1_000 },
  'stuck in a native call': { runMsMax: 1_000 },
};

async function main(state) {
  const flags = new Int32Array(new SharedArrayBuffer(12));
  const options = { threadsMax: 1, argument: flags, log: silentLog, ...optionsByState[state] };
  const pool = await startPool(import.meta.url, options);
  process.on('exit', () => console.log(`stopped ${flags[stops]}`));
  console.log(await calls(pool).answer());
  await states[state](pool, flags);
}

if (isMainThread) await main(process.argv[2]);
