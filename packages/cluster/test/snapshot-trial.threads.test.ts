// @module-tag slow
/** An app whose `snapshot` or `restore` is flawed, and whose log is too short for a snapshot: stops, backups. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { expect, onTestFinished, test } from 'vitest';
import { machineUrl, temporaryDirectory } from './running-cluster.ts';

type Sum = StateMachineDefinition<number, null, number, number>;

const call = { timeoutMs: 20_000 };
const warningByFlaw = {
  'restore does nothing': 'snapshot() returns a different value',
  'restore throws': 'restore() of the state machine threw: not written yet',
  'snapshot gives null': 'snapshot() returned null',
  'snapshot lacks what the digest covers': 'digest() returns a different value',
  'a stream lacks what the digest covers': 'digest() returns a different value',
  'snapshot has a salt': 'cannot be verified',
};

async function start(directory: string) {
  const cluster = await Cluster.start({ nodes: 1, storage: { directory }, stopTimeoutMs: 30_000 });
  onTestFinished(() => cluster.stop());
  const open = (flaw: string, at: number) =>
    cluster.openGroup<Sum>(`group-${at}`, {
      stateMachine: new URL(`?${flaw}`, machineUrl('forgetful')),
      ...call,
    });
  return { cluster, opened: Object.keys(warningByFlaw).map(open) };
}

test('a stop keeps no snapshot that would lose the state, and says why', async () => {
  const directory = temporaryDirectory();
  const first = await start(directory);
  const warnings: string[] = [];
  first.cluster.on('warning', ({ message }) => warnings.push(message));
  for (const group of await Promise.all(first.opened)) await group.propose(7, call);
  await first.cluster.stop();

  const second = await start(directory);
  const sums = second.opened.map((opened) => opened.then((group) => group.query(null, call)).catch(String));
  expect(await Promise.all(sums)).toEqual([7, 7, 7, 7, 7, 7]);
  const expected = Object.values(warningByFlaw);
  const told = warnings.map((warning) => expected.find((part) => warning.includes(part)) ?? warning);
  expect(told.sort()).toEqual(expected.sort());
});

test.each(['snapshot gives null', 'a stream lacks what the digest covers'] as const)(
  'a backup fails if %s, and the cluster goes on',
  async (flaw) => {
    const directory = temporaryDirectory();
    const stateMachine = new URL(`?${flaw}`, machineUrl('forgetful'));
    const storage = { directory: join(directory, 'data') };
    const cluster = await Cluster.start<Sum>({ nodes: 1, stateMachine, storage });
    onTestFinished(() => cluster.stop());
    await cluster.propose(7, call);
    await expect(cluster.backup(join(directory, 'backup'), call)).rejects.toMatchObject({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringContaining(warningByFlaw[flaw]),
    });
    expect(await cluster.propose(1, call)).toBe(8);
  },
);
