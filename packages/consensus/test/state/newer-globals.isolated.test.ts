/** What a state machine gets from `Intl`, and from `Temporal.Now` and `randomUUIDv7`, which only newer versions of Node have. */
import crypto from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { decodeValue } from '@quorate/core';
import { beforeAll, describe, expect, test } from 'vitest';
import { Ambient, guardUuids, replaceGlobals } from '../../src/ambient.ts';
import { encodeAtLevel, encodeBatch } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';
import { createLoggingLedger } from './logging-ledger.ts';

// Earlier versions of Node have Temporal behind a flag, and some builds have none.
if (!('Temporal' in globalThis)) {
  setFlagsFromString('--harmony-temporal');
  Reflect.set(globalThis, 'Temporal', runInNewContext('globalThis.Temporal'));
}
if (!('randomUUIDv7' in crypto)) Reflect.set(crypto, 'randomUUIDv7', crypto.randomUUID);

const Now = Reflect.get(globalThis, 'Temporal')?.Now;
const timeMs = Date.parse('2017-07-14T23:40:00Z');
const inApply = <T>(work: () => T, level = 6): T => new Ambient('', { position: 1, timeMs }, level).run(work);

const blankLedger = (): ReplicatedState =>
  new ReplicatedState(defineStateMachine({ version: 1 }, createLoggingLedger), firstEpoch, undefined, 1);

function resultsOf(state: ReplicatedState, atMs: number, payload: Uint8Array): Buffer[] {
  const index = (state.appliedIndex + 1) as LogIndex;
  const applied = state.apply({ index, reign: 1 as Reign, timeMs: atMs, payload });
  return applied.type === 'batch' && applied.results ? [Buffer.from(applied.results)] : [];
}

/** Applies a stored log, which has to come to its stored hash. */
function replay(file: string) {
  const stored = JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'));
  const state = blankLedger();
  const log: [number, string][] = stored.log;
  const results = log.flatMap(([atMs, hex]) => resultsOf(state, atMs, Buffer.from(hex, 'hex')));
  expect(state.stateHash()).toBe(stored.hash);
  return { stored, state, results: results.map((one) => one.toString('hex')) };
}

describe.each([
  ['borrowed', guardUuids],
  ['replaced', replaceGlobals],
])('with %s globals', (_, prepare) => {
  beforeAll(() => prepare());

  test.runIf(Now)('every reader of Temporal.Now has the time of the log, and the real one elsewhere', () => {
    const readers = ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'];
    const read = () => readers.map((name) => String(Now[name]('+02:00')));
    expect(inApply(read)).toEqual([
      '2017-07-14T23:40:00Z',
      '2017-07-15T01:40:00+02:00[+02:00]',
      '2017-07-15T01:40:00',
      '2017-07-15',
      '01:40:00',
    ]);
    expect(inApply(() => Now.plainTimeISO().hour)).toBe(new Date(timeMs).getHours());
    expect(() => inApply(() => Now.plainDateISO('Nowhere/Town'))).toThrow();
    expect(read().join()).not.toContain('2017-');
  });

  test.runIf(Now)('a loop that waits for Temporal.Now ends', () => {
    const nowMs = (): number => Now.instant().epochMilliseconds;
    const waited = inApply(() => {
      while (nowMs() === timeMs);
      return nowMs();
    });
    expect(waited).toBe(timeMs + 1);
  });

  test('a format of Intl without a date has the time of the log, and the real one elsewhere', () => {
    const years = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    const read = () => [years.format(), years.formatToParts()[0]?.value, ...[0].map(years.format)];
    expect(inApply(read)).toEqual(['2017', '2017', '1970']);
    expect(read()).not.toContain('2017');
  });

  test('randomUUIDv7 throws from level 7, and only in the state machine', () => {
    const read = (): string => Reflect.get(crypto, 'randomUUIDv7')();
    expect(() => inApply(read, 7)).toThrow(/^randomUUIDv7\(\) .* send it in the command/);
    expect([inApply(read, 6).length, read().length]).toEqual([36, 36]);
  });

  test('a log of 0.9.0 that has used them comes to its results and its hash, and its group is not refused', () => {
    const { stored, state, results } = replay('logging-ledger-0.9.0.json');
    expect(results).toEqual(stored.results);
    const raised = encodeAtLevel(7, encodeBatch({ session: 1, batch: 3, acknowledgedBelow: 3 }, [1]));
    expect(JSON.stringify(resultsOf(state, timeMs, raised).map((one) => decodeValue(one)))).toContain(
      'randomUUIDv7()',
    );
    expect([state.ask(null), state.refusal]).toEqual([350, undefined]);
  });

  test('the stored log and snapshot of level 7 come to their hash, and keep its rules', async () => {
    const { stored, state } = replay('level-7.json');
    const loaded = blankLedger();
    await loaded.restore(Readable.from([Buffer.from(stored.snapshot, 'hex')]));
    const next = encodeBatch({ session: 1, batch: 4, acknowledgedBelow: 4 }, [1]);
    expect(loaded.stateHash()).toBe(stored.hash);
    for (const one of [state, loaded]) {
      resultsOf(one, timeMs, next);
      expect([one.ask(null), one.refusal]).toEqual([350, undefined]);
    }
  });
});
