/**
 * What `apply` throws comes with its code and details, also when it is asked for again and after a snapshot, while
 * replicas compare the message alone, as they always have.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CodedError, decodeValue, defineRejection } from '@quorate/core';
import { nodeFileSystem } from '@quorate/storage';
import { SnapshotStore } from '@quorate/storage/internal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { settleFirst, waitFor } from '../../src/client/waiting-call.ts';
import { type Applied, applyAll, type CarriedByPlace } from '../../src/format/outcomes.ts';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { Entry, LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { restoreSnapshot } from '../../src/replica/snapshots/state-file.ts';
import { tellingOfThrows } from '../../src/state/app-machine.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

/** Throws what it makes of each command; `large` gives what no one message has room for. */
const stateOf = (thrownFor: (command: number) => unknown): ReplicatedState =>
  new ReplicatedState(
    defineStateMachine<number | 'large' | 'fine', null, unknown>({ version: 1 }, () => ({
      apply(command) {
        if (command === 'large') return 'x'.repeat(17 * 2 ** 20);
        if (command === 'fine') return command;
        throw thrownFor(command);
      },
      query: () => {
        throw thrownFor(0);
      },
      snapshot: () => null,
      restore: () => undefined,
    })),
    firstEpoch,
  );

const entry = (index: number, payload: Uint8Array): Entry => ({
  index: index as LogIndex,
  reign: 1 as Reign,
  timeMs: 1,
  payload,
});

/** The batch of these commands; asked for again, it stands in the log again. */
function apply(state: ReplicatedState, commands: readonly unknown[]): Applied {
  if (state.appliedIndex === 0) state.apply(entry(1, encodeOpen(undefined, 'n')));
  const payload = encodeBatch({ session: 1, batch: 1, acknowledgedBelow: 1 }, commands);
  return state.apply(entry(state.appliedIndex + 1, payload));
}

/** What a client makes of the outcome, call by call. */
async function told(applied: Applied, count: number): Promise<PromiseSettledResult<unknown>[]> {
  if (applied.type !== 'batch' || applied.results === undefined) throw new Error(applied.type);
  const calls: Parameters<typeof settleFirst>[0][number][] = [];
  const outcomes = Array.from({ length: count }, () => waitFor(null, {}, 0, (call) => void calls.push(call)));
  const tooLarge = (): CodedError => new CodedError('ERR_OUTCOME_UNKNOWN', 'too large');
  const { parts = [{ from: 0, results: applied.results }], carried } = applied;
  const settled = Promise.allSettled(outcomes);
  for (const { from, results } of parts) settleFirst(calls.slice(from), results, { tooLarge, carried });
  return settled;
}

const noFunds = (balance: number): Error =>
  Object.assign(new Error('no funds'), { code: 'NO_FUNDS', details: { balance } });
const refused = (details: object) => ({
  status: 'rejected',
  reason: { code: 'ERR_COMMAND_FAILED', message: 'no funds', details },
});

test('the error for a result that cannot be encoded says that the command took effect', async () => {
  const header = { session: 1, batch: 1, acknowledgedBelow: 1 };
  const { encoded } = applyAll([null], () => Symbol());
  const message = expect.stringMatching(/^it took effect, but the result is no MessagePack value/);
  expect(await told({ type: 'batch', header, results: encoded }, 1)).toMatchObject([
    { reason: { code: 'ERR_COMMAND_FAILED', message, details: { tookEffect: true } } },
  ]);
});

describe('code and details', () => {
  const errors = [
    noFunds(3),
    new Error('no funds'),
    new CodedError('ERR_OVERLOADED', 'no funds', { allowed: 5 }),
    Object.assign(new Error('no funds'), { code: 402 }),
  ];
  const expected = [
    refused({ code: 'NO_FUNDS', details: { balance: 3 } }),
    refused({}),
    refused({ code: 'ERR_OVERLOADED', details: { allowed: 5 } }),
    refused({ code: 402 }),
  ];

  test('come with the answer, with that of the same batch asked again, and after a snapshot', async () => {
    const state = stateOf((at) => errors[at]);
    const commands = [0, 1, 'fine', 2, 3];
    const all = [...expected.slice(0, 2), { status: 'fulfilled', value: 'fine' }, ...expected.slice(2)];
    expect(await told(apply(state, commands), commands.length)).toMatchObject(all);
    expect(await told(apply(state, commands), commands.length)).toMatchObject(all);
    const restored = stateOf((at) => errors[at]);
    await restored.restore(state.snapshot());
    expect(await told(apply(restored, commands), commands.length)).toMatchObject(all);
  });

  test('come out of a snapshot that the first build wrote which had them', async () => {
    // Opening the store renames its files.
    const directory = mkdtempSync(join(tmpdir(), 'quorate-thrown-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    cpSync(
      join(import.meta.dirname, '../../../cluster/test/stored-data/state-5/raft/a/snapshots'),
      directory,
      {
        recursive: true,
      },
    );
    const snapshots = await SnapshotStore.open({ fileSystem: nodeFileSystem(), directory });
    const newest = snapshots.latest(0);
    if (newest === undefined) throw new Error('there is no snapshot');
    const state = stateOf(noFunds);
    await restoreSnapshot(snapshots, newest, state);
    // `write.mjs` has opened that session first, and asked nothing else in it.
    const header = { session: 1, batch: 1, acknowledgedBelow: 1 };
    const kept = { ...state.sessions.judge(header), type: 'batch', header } as Applied;
    expect(await told(kept, 1)).toMatchObject([refused({ code: 'NO_FUNDS', details: { balance: 3 } })]);
  });

  test('come with the answer to a query', async () => {
    const answers = stateOf(noFunds).query([null]);
    const applied = { type: 'batch', results: answers } as Applied;
    expect(await told(applied, 1)).toMatchObject([refused({ code: 'NO_FUNDS', details: { balance: 0 } })]);
  });

  test('come with results that are too large for one message', async () => {
    const outcomes = await told(apply(stateOf(noFunds), ['large', 'large', 7]), 3);
    expect(outcomes[2]).toMatchObject(refused({ code: 'NO_FUNDS', details: { balance: 7 } }));
  });

  test('are nothing that replicas compare: a log comes to what it came to before there were any', () => {
    const [carrying, plain] = [stateOf(noFunds), stateOf(() => new Error('no funds'))];
    for (const state of [carrying, plain]) for (let times = 0; times < 2; times++) apply(state, [1, 2]);
    expect(carrying.stateHash()).toBe(plain.stateHash());
  });

  test('are the same where somebody listens who fails', () => {
    const [heard, unheard] = [stateOf(noFunds), stateOf(noFunds)];
    heard.listenToThrows(() => {
      throw new Error('the log is gone');
    });
    expect(apply(heard, [1])).toEqual(apply(unheard, [1]));
  });

  test('are as of the throw, whatever becomes of the object afterwards', async () => {
    const account = { balance: 0 };
    const state = stateOf((balance) => {
      account.balance = balance;
      return Object.assign(new Error('no funds'), { details: account });
    });
    const balances = [1, 2].map((balance) => refused({ details: { balance } }));
    expect(await told(apply(state, [1, 2]), 2)).toMatchObject(balances);
  });
});

describe('details', () => {
  const throwing = (details: unknown): ReplicatedState =>
    stateOf(() => Object.assign(new Error('no funds'), { code: 'NO_FUNDS', details }));
  const typed = { seat: '4A', until: new Date(0), ids: new Set([1n]), bytes: Buffer.of(1) };

  async function detailsTold(applied: Applied): Promise<unknown> {
    const [outcome] = await told(applied, 1);
    return (outcome as PromiseRejectedResult).reason.details;
  }

  test('keep their types, after a snapshot and in a query too, and do not change the state hash', async () => {
    const [state, restored, without] = [throwing(typed), throwing(null), throwing(null)];
    const expected = { code: 'NO_FUNDS', details: typed };
    expect(await detailsTold(apply(state, [1]))).toStrictEqual(expected);
    apply(without, [1]);
    expect(state.stateHash()).toBe(without.stateHash());
    await restored.restore(state.snapshot());
    expect(await detailsTold(apply(restored, [1]))).toStrictEqual(expected);
    expect(await detailsTold({ type: 'batch', results: state.query([null]) } as Applied)).toStrictEqual(
      expected,
    );
  });

  test('lose only the parts that cannot be encoded', async () => {
    const details = {
      seat: '4A',
      rows: 'x'.repeat(20_000),
      retry() {},
      get owner() {
        throw new Error('gone');
      },
    };
    expect(await detailsTold(apply(throwing(details), [1]))).toEqual({
      code: 'NO_FUNDS',
      details: { seat: '4A', rows: '[too large]', retry: '[function]', owner: '[unreadable]' },
    });
  });

  test('whose encoding exceeds 16 KiB are left out, and the code stays', async () => {
    const details = new Array(4_000).fill(0.1);
    expect(await detailsTold(apply(throwing(details), [1]))).toEqual({ code: 'NO_FUNDS' });
  });

  test('of one batch take up 4 MiB at most', () => {
    const details = { rows: 'x'.repeat(16_000) };
    const state = stateOf(() => Object.assign(new Error('no funds'), { code: 'NO_FUNDS', details }));
    const applied = apply(state, new Array<number>(1_000).fill(1));
    const { carried } = applied as { readonly carried: Uint8Array };
    expect(carried.byteLength).toBeGreaterThan(4_000_000);
    expect(carried.byteLength).toBeLessThan(4.1 * 2 ** 20);
    expect((decodeValue(carried) as CarriedByPlace).map(([, code]) => code)).toEqual(
      new Array(1_000).fill('NO_FUNDS'),
    );
  });
});

test('the log is told each place once, with its line, and at most a hundred looks a second are taken', () => {
  let nowMs = 0;
  const lines: string[] = [];
  const tell = tellingOfThrows({ nowMs: () => nowMs }, (line) => lines.push(line));
  const error = (): Error => new Error('here');
  for (let times = 0; times < 3; times++) tell('apply', error());
  expect(lines).toEqual([expect.stringMatching(/^apply\(\) of .*: Error: here\n.*thrown\.test\.ts:\d+:\d+/)]);
  tell('apply', 'text has no place');
  for (let times = 0; times < 100; times++) tell('apply', error());
  const late = new Error('late');
  tell('apply', late);
  expect(lines).toHaveLength(1);
  nowMs = 1_000;
  tell('apply', late);
  expect(lines).toHaveLength(2);
});

test('a rejection causes a warning only where no caller receives it', () => {
  const Taken = defineRejection('TAKEN');
  const lines: string[] = [];
  const tell = tellingOfThrows({ nowMs: () => 0 }, (line) => lines.push(line));
  for (const method of ['apply', 'query', 'wake'] as const) tell(method, new Taken('1A is taken'));
  expect(lines).toEqual([expect.stringMatching(/^wake\(\) .* Rejection: 1A is taken/)]);
});
