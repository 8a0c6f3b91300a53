// @module-tag slow
/** Entries with many SQL commands: they pause without being seen halfway, and hold a bounded amount of memory. */
import { type Clock, decodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../consensus/src/format/payload.ts';
import type { Entry } from '../../consensus/src/protocols/protocol.ts';
import { ApplyQueue } from '../../consensus/src/replica/apply-queue.ts';
import { SqlTimeBudget } from '../../consensus/src/replica/pages/sql-time-budget.ts';
import { ReplicatedState } from '../../consensus/src/state/replicated-state.ts';
import type { StateMachineDefinition } from '../../consensus/src/state-machine.ts';
import { firstEpoch } from '../../consensus/test/replica/first-epoch.ts';
import machine from '../src/database-machine.ts';

const headerOf = (session: number) => ({ session, batch: 1, acknowledgedBelow: 1 });
const entriesOf = (...batches: string[][]): Entry[] =>
  [
    ...batches.map((_, at) => encodeOpen(undefined, `n${at}`)),
    ...batches.map((texts, at) =>
      encodeBatch(
        headerOf(at + 1),
        texts.map((text) => [[text]]),
      ),
    ),
  ].map((payload, at) => ({ index: at + 1, reign: 1, timeMs: 0, payload }) as Entry);

function stateAfter(entries: readonly Entry[]): ReplicatedState {
  const state = new ReplicatedState(machine as StateMachineDefinition, firstEpoch);
  for (const entry of entries) state.apply(entry);
  return state;
}

function resultsOf({ sessions }: ReplicatedState, session: number): Uint8Array | undefined {
  const verdict = sessions.judge(headerOf(session));
  expect(verdict.type).toBe('duplicate');
  return verdict.type === 'duplicate' ? verdict.results : undefined;
}

/** Each command takes 100 ms. */
function slowQueue() {
  const state = stateAfter([]);
  const timers: (() => void)[] = [];
  const seen: number[] = [];
  const defer = (run: () => void) => void timers.push(run);
  const clock = {
    nowMs: () => 100 * state.position,
    defer,
    after: (_: number, run: () => void) => defer(run),
  } as unknown as Clock;
  state.settle({ sqlTime: new SqlTimeBudget(clock) });
  const ignoring = { applied: () => undefined };
  const queue = new ApplyQueue<ReplicatedState>({
    clock,
    state,
    ...{ divergence: ignoring, keeper: ignoring, clients: ignoring },
    replica: {
      restore: (other) => state.restore(other.snapshot()),
      sealed: () => undefined,
      readable: () => void seen.push(state.position),
      fail: (error) => expect.fail(String(error)),
    },
  });
  return { state, queue, timers, seen };
}

const insert = 'insert into t values (random())';
const log = entriesOf(['create table t (v)', 'select absent', insert], [insert, insert]);

test('an entry pauses between commands, is read only when whole, and gives the same state', () => {
  const { state, queue, timers, seen } = slowQueue();
  queue.entries(log, firstEpoch.number);
  expect([state.position, state.appliedIndex, queue.isReadable]).toEqual([1, 2, false]);
  expect(() => state.snapshot()).toThrow(/between entries/);
  for (const run of timers) run();
  expect([...new Set(seen)]).toEqual([3, 5]);
  expect(state.stateHash()).toBe(stateAfter(log).stateHash());
});

test('a received snapshot replaces a paused entry', async () => {
  const { state, queue, timers } = slowQueue();
  queue.entries(log, firstEpoch.number);
  await new Promise<void>((resolve) => {
    queue.install(stateAfter(log.slice(0, 3)), resolve);
    timers.shift()?.();
  });
  queue.entries(log.slice(3), firstEpoch.number);
  for (const run of timers) run();
  expect(state.stateHash()).toBe(stateAfter(log).stateHash());
});

test.each([
  ['results', Array(3).fill('insert into t values (1) returning zeroblob(9000000)')],
  ['changes', Array(18).fill('insert into t values (zeroblob(16000000))')],
])('the %s of one entry are bounded, and the command beyond is undone', { tags: ['slow'] }, (_, texts) => {
  const state = stateAfter(entriesOf(['create table t (v)'], texts, texts.slice(0, 1)));
  const [, failures] = decodeValue(resultsOf(state, 2) as Uint8Array) as unknown[];
  expect(failures).toEqual([[texts.length - 1, expect.stringContaining('concurrency limit')]]);
  expect(state.ask(['select count(*) from t'])).toMatchObject({ rows: [[texts.length]] });
});

test('all sessions together keep 64 MiB of large results, and every small one', () => {
  const state = stateAfter(entriesOf(['select 1'], ...Array(5).fill(['select zeroblob(15000000)'])));
  expect([1, 2, 3, 4, 5, 6].filter((session) => resultsOf(state, session) === undefined)).toEqual([2]);
});
