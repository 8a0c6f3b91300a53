/** Reads a million items more slowly than they are made, and prints the memory of both threads early and late. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ActorSystem, calls, streams } from '@quorate/core';

const url = new URL('./computer.mjs', import.meta.url);
const options = { timeoutMs: 60_000 };
const system = await ActorSystem.start({ nodes: ['a'] });
const pool = await system.pool('computer', url);
const scales = [await system.spawn('app/scale', url), await system.spawn('a/scale', url)];
const weights = [];
let count = 0;
for await (const item of streams(pool, options).count(1e6)) {
  if (item !== count++) throw new Error(`item ${item} is out of order`);
  if (count % 10_000 === 0) await sleep(5);
  if (count === 50_000 || count === 999_000)
    weights.push(await Promise.all(scales.map((scale) => calls(scale, options).heapBytes())));
}
await system.stop();
console.log(JSON.stringify({ count, grownBytes: weights[1].map((late, at) => late - weights[0][at]) }));
