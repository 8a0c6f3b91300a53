// @module-tag slow
// @module-tag rotating
/** `quorate-bench shared` on real processes. */
import { expect, test } from 'vitest';
import type { GuestLoad, Takeovers } from '../../src/commands/sharing/measure-sharing.ts';
import { cleanExit, startBench } from '../start-bench.ts';

test('it measures an owner, a guest and a takeover, and leaves nothing behind', async () => {
  const line = 'shared --algorithm raft --clients 8 --duration 500ms --repeat 1';
  const { exit, stdout, result } = await startBench<{ loads: GuestLoad[]; takeovers: Takeovers[] }>(
    line,
    {},
    [],
  ).ended;
  expect(exit).toEqual(cleanExit);
  const positive = expect.toSatisfy((value: number) => value > 0);
  expect(result).toMatchObject({
    loads: [{ clients: 8, owner: positive, guest: positive }],
    takeovers: [{ startMs: positive, takeoverMs: positive, trials: 1 }],
  });
  expect(stdout).toContain('guest/owner');
});
