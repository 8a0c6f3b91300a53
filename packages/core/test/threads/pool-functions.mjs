/** Plain functions for `startPool`. */
import { threadId } from 'node:worker_threads';
import { transfer } from '@quorate/core';

export const limit = 3;
export const thread = () => threadId;
export const exit = () => process.exit(7);
export const crash = () => new Promise(() => setImmediate(() => JSON.parse('{')));
export const doubled = (numbers) => transfer(numbers.map((number) => 2 * number));

export function loop() {
  for (;;);
}

export function leak() {
  for (const kept = []; ; ) kept.push(new Array(10_000).fill(kept.length));
}

export function fail(fields) {
  throw Object.assign(new RangeError('too far'), fields);
}

export function* letters() {
  yield* 'abc';
}

/** Returns only when `count` threads are in it at the same time. */
export function meet(arrived, count) {
  Atomics.add(arrived, 0, 1);
  Atomics.notify(arrived, 0);
  for (let seen = 0; seen < count; seen = Atomics.load(arrived, 0)) Atomics.wait(arrived, 0, seen);
  return threadId;
}
