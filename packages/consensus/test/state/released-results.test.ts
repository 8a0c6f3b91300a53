/**
 * A log may have been applied in part by an earlier version, so what replicas compare is the same in all of them. The
 * hashes are those of commit 8056aac, which lost the results of most of these batches and hashed how many there were.
 */
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { encodeBatch, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { defineStateMachine } from '../../src/state-machine.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

type Wanted = readonly [
  kind: 'nested' | 'text' | 'object' | 'function' | 'promise' | 'refusal' | 'coded error',
  size: number,
];

const machine = defineStateMachine<Wanted, never, unknown>({ version: 1 }, () => ({
  apply([kind, size]) {
    if (kind === 'text') return 'x'.repeat(size);
    if (kind === 'object') return { text: 'x'.repeat(size) };
    if (kind === 'function') return () => size;
    if (kind === 'promise') return Promise.resolve(size);
    if (kind === 'refusal')
      throw Object.assign(new Error('no funds'), { code: 'NO_FUNDS', details: { balance: size } });
    if (kind === 'coded error') throw new CodedError('ERR_OVERLOADED', 'too many', { allowed: size });
    return Array.from({ length: size }).reduce((inner) => [inner], 1 as unknown);
  },
  query: () => null,
  snapshot: () => null,
  restore: () => undefined,
}));
const small: Wanted = ['text', 5];

test('batches with results that are deep, large, no values or thrown come to the hashes of the released version', () => {
  const state = new ReplicatedState(machine, firstEpoch);
  const apply = (payload: Uint8Array): void => {
    const index = (state.appliedIndex + 1) as LogIndex;
    state.apply({ index, reign: 1 as Reign, timeMs: 1, payload });
  };
  apply(encodeOpen(undefined, 'n'));
  const batches: readonly (readonly [hash: string, ...commands: Wanted[]])[] = [
    ['1286a0daf92ceaee', ['nested', 58], small],
    ['65b210371382379c', ['nested', 59], small],
    ['8aba1398431bc863', ['nested', 60], small],
    ['499bfb06e520f46b', ['nested', 61], small],
    ['c46a338de940bc36', ['nested', 61], ['nested', 60]],
    ['53de3a14f07cc248', ['function', 0], small],
    ['113f6b5ec4f943bc', ['text', 33 * 2 ** 20], small],
    ['ed16c473bd314162', ['object', 16 * 2 ** 20], ['object', 17 * 2 ** 20]],
    ['1d2263d6896b6feb', ['refusal', 3], small],
    ['7756a261100e4051', ['coded error', 3], small],
    ['bdc843ef3484ee96', ['promise', 3], small],
  ];
  for (const [at, [hash, ...commands]] of batches.entries()) {
    const payload = encodeBatch({ session: 1, batch: at + 1, acknowledgedBelow: 1 }, commands);
    apply(payload);
    // Asked again, it is in the log a second time.
    apply(payload);
    expect(state.stateHash(), JSON.stringify(commands)).toBe(hash);
  }
});
