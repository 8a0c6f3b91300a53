// @module-tag slow
/** Data that an earlier version has stored can be opened. `stored-data/write.mjs` says what it is. */
import { cpSync, readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { algorithms, countsOf, machineUrl, startLedger, temporaryDirectory } from './running-cluster.ts';

const timeoutMs = 20_000;
const nodes = ['a', 'b', 'c'];

const stored = ['8056aac', 'state-4', 'state-5', 'state-6', 'placed', 'marks', 'level-2'].flatMap((name) =>
  algorithms.map((algorithm) => ({ name, algorithm })),
);

test.each(stored)(
  '$name, $algorithm: each replica has every command once, and goes on',
  async ({ name, algorithm }) => {
    const directory = join(temporaryDirectory(), 'data');
    cpSync(join(import.meta.dirname, 'stored-data', name, algorithm), directory, { recursive: true });
    const newest = nodes.map((node) =>
      readdirSync(join(directory, node, 'snapshots'))
        .filter((file) => file.startsWith('0-'))
        .sort()
        .at(-1),
    );
    expect(new Set(newest).size).toBe(nodes.length);

    const ids = Array.from({ length: 90 }, (_, at) => `command ${at}`);
    // The second start finds what this version has added, with snapshots of its own.
    for (const round of ['first', 'second']) {
      const cluster = await startLedger({ algorithm, storage: { directory }, snapshotEveryBytes: 4_096 });
      expect(cluster.status()).toMatchObject({ algorithm, epoch: 2, members: nodes });
      for (const node of nodes)
        expect(readdirSync(join(directory, node, 'snapshots')).join(' ')).not.toContain('.snap');
      const everyCommandOnce = ids.map((id) => [id, 1]);
      expect([...(await countsOf(cluster))]).toEqual(everyCommandOnce);
      for (const node of nodes)
        expect(await cluster.query('all', { node, timeoutMs })).toEqual(everyCommandOnce);
      for (let batch = 0; batch < 4; batch++) {
        const added = Array.from({ length: 5 }, (_, at) => `${round} ${batch} ${at}`);
        await Promise.all(
          added.map((id) => cluster.propose({ id, fill: new Uint8Array(500) }, { timeoutMs })),
        );
        ids.push(...added);
      }
      await cluster.stop();
    }
  },
);

test.each(algorithms)(
  'placed, %s: groups are where they were moved, and can move back',
  async (algorithm) => {
    const directory = join(temporaryDirectory(), 'data');
    cpSync(join(import.meta.dirname, 'stored-data', 'placed', algorithm), directory, { recursive: true });
    const cluster = await startLedger({ algorithm, storage: { directory } });
    for (const when of ['early', 'late']) {
      const group = await cluster.openGroup(`${when}-moved`, {
        stateMachine: machineUrl('ledger'),
        timeoutMs,
      });
      expect(group.status().members).toEqual(['b', 'c']);
      await group.reconfigure({ members: ['a'] }, { timeoutMs });
      expect(await group.query('all', { timeoutMs })).toEqual([[when, 1]]);
      expect(await cluster.removeGroup(`${when}-removed`, { timeoutMs })).toBe(false);
    }
  },
);

test.each(algorithms)('marks, %s: another apply is noticed', async (algorithm) => {
  const directory = join(temporaryDirectory(), 'data');
  cpSync(join(import.meta.dirname, 'stored-data', 'marks', algorithm), directory, { recursive: true });
  const started = startLedger({ stateMachine: machineUrl('ledger-changed'), storage: { directory } });
  await expect(started).rejects.toThrow('the state machine has changed, and its version has not');
});

type Alarms = Readonly<Record<'set' | 'rung', readonly { readonly name: string; readonly atMs: number }[]>>;

test.each(algorithms)(
  'state-6, %s: the named groups have their alarms and their lease time',
  async (algorithm) => {
    const directory = join(temporaryDirectory(), 'data');
    cpSync(join(import.meta.dirname, 'stored-data', 'state-6', algorithm), directory, { recursive: true });
    const cluster = await startLedger({ algorithm, storage: { directory } });
    for (const [name, number] of [
      ['late', 4_097],
      ['early', 4_096],
    ] as const) {
      const group = await cluster.openGroup(name, { stateMachine: machineUrl('alarms'), timeoutMs });
      expect(group.number).toBe(number);
      const alarms = (await group.query(null, { timeoutMs })) as Alarms;
      expect(alarms.set).toMatchObject([{ name: 'in a day' }]);
      expect(alarms.rung).toHaveLength(10);
      for (const node of nodes) expect(await group.query(null, { node, timeoutMs })).toEqual(alarms);
      const leaseTimeMs = await group.propose({ name: 'next', afterMs: 1 }, { timeoutMs });
      expect(leaseTimeMs).toBeGreaterThanOrEqual(alarms.rung.at(-1)?.atMs ?? Number.NaN);
    }
  },
);

test('added-machine: a state machine that was added without a STOP keeps its commands, also on a new member', async () => {
  const directory = join(temporaryDirectory(), 'data');
  cpSync(join(import.meta.dirname, 'stored-data', 'added-machine'), directory, { recursive: true });
  // This makes the replay begin at the snapshot before, which has no state machine.
  truncateSync(join(directory, 'a/snapshots/0-1-34-2.qsnap'), 100);
  const cluster = await startLedger({ nodes: 1, storage: { directory } });
  await cluster.reconfigure({ members: ['a', 'b'] }, { timeoutMs });
  for (const node of ['a', 'b'])
    expect(await cluster.query('all', { node, timeoutMs })).toEqual([['old', 1]]);
});
