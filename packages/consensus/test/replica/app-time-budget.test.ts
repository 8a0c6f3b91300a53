/** The slow commands of many groups do not add up within one turn of the event loop. */
import type { Clock } from '@quorate/core';
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry } from '../../src/protocols/protocol.ts';
import { ApplyQueue } from '../../src/replica/apply-queue.ts';
import { AppTimeBudget } from '../../src/replica/flow/app-time-budget.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from './first-epoch.ts';

test('each turn runs one slow command, and the groups alternate', () => {
  const applied: unknown[] = [];
  const deferred: (() => void)[] = [];
  const defer = (run: () => void) => void deferred.push(run);
  const after = (_: number, run: () => void) => defer(run);
  const nowMs = () => 30 * applied.length;
  const clock = { nowMs, wallMs: nowMs, defer, after } as unknown as Clock;
  const ignore = () => undefined;
  const machine = defineStateMachine({ version: 1 }, () => ({
    apply: (command) => applied.push(command),
    query: ignore,
    snapshot: () => ({}),
    restore: ignore,
  }));
  const appTime = new AppTimeBudget(clock);
  for (const name of 'abc') {
    const state = new ReplicatedState(machine, firstEpoch);
    state.settle({ appTime });
    const batch = encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, [name, name, name]);
    const entries = [encodeOpen(undefined, 'n'), batch].map(
      (payload, at) => ({ index: at + 1, reign: 1, timeMs: 0, payload }) as Entry,
    );
    new ApplyQueue({
      clock,
      state,
      divergence: { applied: ignore },
      keeper: { applied: ignore },
      clients: { applied: ignore },
      replica: {
        restore: async () => undefined,
        sealed: ignore,
        readable: ignore,
        fail: (error) => expect.fail(String(error)),
      },
    }).entries(entries, firstEpoch.number);
  }
  for (let turn = 1; turn <= 9; turn++) {
    expect(applied).toHaveLength(turn);
    for (const run of deferred.splice(0)) run();
  }
  expect(applied.join('')).toBe('aabcabcbc');
});
