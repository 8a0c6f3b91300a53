/** What each level makes of values with types, in results, hashes and snapshots. */
import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { runInNewContext } from 'node:vm';
import { decodeValue } from '@quorate/core';
import { typedLimits } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { encodeAtLevel, encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { SnapshotMap } from '../../src/state/snapshot-map.ts';
import { SortedMap } from '../../src/state/sorted-map.ts';
import { defineStateMachine, type StateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

/** Keeps the last command, or what `made` makes of it, and returns what it kept before. */
function keeping(made: (command: unknown) => unknown = (command) => command): () => Machine {
  return () => {
    let kept: unknown = null;
    return {
      apply(command) {
        const before = kept;
        kept = made(command);
        return before;
      },
      query: () => kept,
      snapshot: () => kept,
      restore(saved) {
        kept = saved;
      },
    };
  };
}

function stateOf(create: () => Machine, payloads: readonly Uint8Array[] = []): ReplicatedState {
  const state = new ReplicatedState(defineStateMachine({ version: 1 }, create), firstEpoch);
  applyTo(state, payloads);
  return state;
}

function applyTo(state: ReplicatedState, payloads: readonly Uint8Array[]): void {
  for (const payload of payloads)
    state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 1, payload });
}

async function restored(create: () => Machine, state: ReplicatedState): Promise<ReplicatedState> {
  const copy = stateOf(create);
  await copy.restore(state.snapshot());
  return copy;
}

const openAt = (level: number): Uint8Array => encodeAtLevel(level, encodeOpen(undefined, 'nonce'));
const batch = (number: number, ...commands: unknown[]): Uint8Array =>
  encodeBatch({ session: 1, batch: number, acknowledgedBelow: 1 }, commands);
const marked = `\ufeff${'x'.repeat(70)}`;
const rich = new Map<unknown, unknown>([
  [1n, new Set([new Date(1_500)])],
  ['bytes', { buffer: Buffer.from('hi'), plain: Uint8Array.of(1), marked, mean: Number.NaN }],
]);

test('the stored log and snapshot of level 3 come to their values and their hash', async () => {
  const stored: { log: string[]; snapshot: string; hash: string } = JSON.parse(
    readFileSync(new URL('level-3.json', import.meta.url), 'utf8'),
  );
  const replayed = stateOf(
    keeping(),
    stored.log.map((hex) => Buffer.from(hex, 'hex')),
  );
  const loaded = stateOf(keeping());
  await loaded.restore(Readable.from([Buffer.from(stored.snapshot, 'hex')]));
  for (const state of [replayed, loaded]) {
    assert.deepStrictEqual(state.ask(null), rich);
    expect(state.stateHash()).toBe(stored.hash);
  }
});

test.each([
  [1, '6381bdfccbf655d6'],
  [2, 'eedb397acb984dab'],
])('level %s keeps the hash that earlier releases computed', (level, hash) => {
  const results = [
    new Date(0),
    rich,
    1n,
    Buffer.from('hi'),
    marked,
    runInNewContext('({})'),
    new URL('a:b'),
    null,
  ];
  const made = keeping((at) => results[at as number]);
  const log = [openAt(level), batch(1, ...results.keys()), batch(2, new Date(0)), batch(3, 7)];
  expect(stateOf(made, log).stateHash()).toBe(hash);
});

test('the bits of a NaN in a result or a digest do not change the hash of level 3', () => {
  const hashOf = (hex: string): string => {
    const nan = (): number => Buffer.from(hex, 'hex').readDoubleBE();
    const create = () => ({
      ...keeping()(),
      apply: (nests: unknown) => (nests ? { mean: nan() } : nan()),
      digest: nan,
    });
    return stateOf(create, [openAt(3), batch(1, true), batch(2, false)]).stateHash();
  };
  expect(hashOf('fff8000000000000')).toBe(hashOf('7ff8000000000000'));
});

test('replicas agree although a snapshot of level 2 has turned a Buffer into plain bytes on one of them', async () => {
  const create = keeping(() => ({ bytes: Buffer.from('hi') }));
  const live = stateOf(create, [openAt(2), batch(1, null)]);
  const copy = await restored(create, live);
  assert.deepStrictEqual(copy.ask(null), { bytes: Uint8Array.of(104, 105) });
  for (const state of [live, copy]) applyTo(state, [encodeAtLevel(3), batch(2, null)]);
  expect(copy.stateHash()).toBe(live.stateHash());
});

test('a state that no earlier release can save keeps its types below level 3', async () => {
  const create = keeping(() => rich);
  assert.deepStrictEqual(
    (await restored(create, stateOf(create, [openAt(2), batch(1, null)]))).ask(null),
    rich,
  );
});

test.each([
  ['SnapshotMap', () => new SnapshotMap<string, unknown>()],
  ['SortedMap', () => new SortedMap<string, unknown>()],
])('a %s saves a Buffer as its level allows', async (_, makeMap) => {
  const create = (): Machine => {
    const map = makeMap();
    return {
      apply: () => void map.set('key', Buffer.from('hi')),
      query: () => map.get('key'),
      snapshot: () => map.snapshot(),
      restore: (saved) => map.restore(saved),
    };
  };
  const at = async (level: number) =>
    (await restored(create, stateOf(create, [openAt(level), batch(1, null)]))).ask(null);
  assert.deepStrictEqual([await at(2), await at(3)], [Uint8Array.of(104, 105), Buffer.from('hi')]);
});

test.each([
  [new Map([['a', new Array(1)]]), 'snapshot().values()[0][0]'],
  [Object.assign(new Set(), { limit: 1 }), 'snapshot().limit'],
])('what a Map or Set would lose is reported: %#', (saved, message) => {
  expect(() =>
    stateOf(
      keeping(() => saved),
      [openAt(3), batch(1, null)],
    ).snapshot(),
  ).toThrow(message);
});

test('the answers to queries keep their types', () => {
  const answers = stateOf(() => ({ ...keeping()(), query: (query) => query })).query([
    Buffer.from('hi'),
    [1n],
    2,
  ]);
  assert.deepStrictEqual(decodeValue(answers, typedLimits), [[Buffer.from('hi'), [1n], 2], null]);
});
