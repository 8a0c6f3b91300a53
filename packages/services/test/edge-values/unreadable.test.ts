/** An entry that cannot be read fails only those who use its value. */
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { commandKind, noConditions } from '../../src/format/message.ts';
import {
  DurableActors,
  defineDurableActor,
  Kv,
  serviceStateMachines,
  servicesGroupName,
} from '../../src/index.ts';
import { take } from '../calm-cluster.ts';

const patient = { timeoutMs: 30_000 };
const notes = { state: { text: '' }, methods: { touch: () => undefined } };
const stateMachines = { ...serviceStateMachines, notes: defineDurableActor(notes) };
const options = { algorithm: 'raft', seed: 1, faults: false, stateMachines } as const;

test('a list and a watch pass an unreadable key, and read the empty bytes of 0.3.0 as NaN', () =>
  simulateCluster(options, async (cluster) => {
    await using kv = await Kv.open(cluster, patient);
    await kv.put('c', [1], patient);
    const group = await cluster.openGroup(servicesGroupName, { ...patient, stateMachine: servicesGroupName });
    await group.propose([commandKind.put, 'a', Uint8Array.of(0xc1), noConditions], patient);
    await group.propose([commandKind.put, 'b', new Uint8Array(0), noConditions], patient);
    for (const entries of [kv.list('', patient), kv.watch('', { initial: true })]) {
      const [a, b, c] = await take<{ key: string; value: unknown }>(entries, 3);
      expect([a?.key, b?.value, c?.value]).toEqual(['a', Number.NaN, [1]]);
      expect(() => a?.value).toThrow('the value of the key "a" cannot be read');
    }
  }));

test('a list passes an actor whose migration fails, and reading it fails as a call does', () =>
  simulateCluster(options, async (cluster) => {
    const edited = defineDurableActor({ ...notes, migrations: [(_, id) => void expect(id).toBe('b')] });
    await using actors = await DurableActors.open(cluster, 'notes', edited, patient);
    for (const id of ['a', 'b']) await actors.at(id, patient).touch();
    const [a, b] = await take(actors.list('', patient), 2);
    expect(b).toEqual({ id: 'b', state: { text: '' } });
    const failure = {
      code: 'ERR_COMMAND_FAILED',
      message: expect.stringContaining('migrations[0] failed for the actor "a"'),
    };
    expect(() => a?.state).toThrow(expect.objectContaining(failure));
    await expect(actors.get('a', patient)).rejects.toMatchObject(failure);
  }));
