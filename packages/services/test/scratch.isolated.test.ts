// @module-tag slow
/** On a store, pages and snapshots leave the memory for scratch files, whose faults cost nothing but time. */
import { Cluster } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { DurableActors, defineDurableActor } from '@quorate/services';
import { builtInServices } from '@quorate/services/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { expect, test } from 'vitest';
import type { SimulatedInstance } from '../../simulation/test/instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../../simulation/test/instances/simulate-instances.ts';

const cacheBytes = 32 * 1_024;
/** So much may stay in the memory of a node. */
const budgetBytes = 2 * cacheBytes;
const [count, textLength] = [100, 3_000];
const ids = Array.from({ length: count }, (_, at) => `note-${at}`);

const notes = defineDurableActor({
  state: { text: '' },
  methods: {
    write({ state }, text: string) {
      state.text = text;
    },
    read: ({ state }) => state.text,
    pass({ send }, text: string) {
      send('others', 'inbox')['write']?.(text);
    },
  },
});

/** Its state is on the heap, so only its snapshots use a scratch file. */
const blob = defineStateMachine<string, null, null, string>({ version: 1 }, () => {
  let text = '';
  return {
    apply(given) {
      text = given;
      return null;
    },
    query: () => text,
    digest: () => text.length,
    snapshot: () => ({ text }),
    restore(saved) {
      ({ text } = saved as { text: string });
    },
  };
});

const options = {
  seed: 1,
  drifts: false,
  stateMachine: blob,
  stateMachines: { notes, others: notes },
  services: [...builtInServices, databaseService],
  tuning: { snapshotEveryBytes: 128 * 1_024 },
};

type Run = InstancesRun<typeof blob>;
type Instance = SimulatedInstance<typeof blob>;

function withScratch(workload: (run: Run) => Promise<void>, engine?: 'postgres'): Promise<void> {
  return simulateInstances({ ...options, ...(engine && { engine }) }, (run) =>
    workload(Object.assign(run, { cacheBytes })),
  );
}

const scratchOf = (run: Run, { name }: Instance) => run.machine(name).scratch;
const textOf = (id: string, round: number): string => `${id} ${round}`.padEnd(textLength, '.');
const warningsOf = ({ warnings }: Instance): string[] => warnings.filter((line) => line.includes('scratch'));

const pagedReplicaOf = ({ replicas }: Instance) => [...replicas.values()].find(({ state }) => state.anyPages);

function bytesInMemory({ replicas }: Instance): number {
  return [...replicas.values()].reduce((sum, { state }) => sum + (state.anyPages?.unmergedBytes ?? 0), 0);
}

interface Data {
  write(round: number, some?: readonly string[]): Promise<unknown>;
  expectRound(round: number): Promise<void>;
}

async function actorsOf({ cluster }: Instance, name = 'notes'): Promise<Data> {
  const actors = await DurableActors.open(cluster, name, notes);
  return {
    write: (round, some = ids) => Promise.all(some.map((id) => actors.at(id).write(textOf(id, round)))),
    async expectRound(round) {
      // A call reads the pages in a handler, and `get` in a query.
      const read = (id: string) =>
        round % 2 ? actors.at(id).read() : actors.get(id).then((one) => one?.text);
      expect(await Promise.all(ids.map(read))).toEqual(ids.map((id) => textOf(id, round)));
    },
  };
}

async function rowsOf({ cluster }: Instance): Promise<Data> {
  const db = await Database.open(cluster, 'rows');
  await db.run('create table if not exists notes (id primary key, text)');
  return {
    write: (round, some = ids) =>
      db.batch(some.map((id) => ['replace into notes values (?, ?)', id, textOf(id, round)] as const)),
    async expectRound(round) {
      const rows = await db.query<{ text: string }>('select text from notes order by rowid');
      expect(rows.map(({ text }) => text)).toEqual(ids.map((id) => textOf(id, round)));
    },
  };
}

test.each([
  ['actors', actorsOf, 'postgres'],
  ['rows', rowsOf, undefined],
] as const)('%s leave the memory, also while a start loads them, and a backup has them', (_, open, engine) =>
  withScratch(async (run) => {
    const first = await run.start();
    const data = await open(first);
    await data.write(0, ids.slice(0, 2));
    await run.sleep(1_000);
    expect(scratchOf(run, first).counts.files, 'files of a small state').toBe(0);
    await data.write(1);
    await run.sleep(5_000);
    expect(bytesInMemory(first)).toBeLessThan(budgetBytes);
    await data.expectRound(1);

    const [second, without] = [run.add(), run.add({ scratchDirectory: false })];
    const { check } = run;
    let filesWhenRestored: number | undefined;
    run.check = () => {
      if (pagedReplicaOf(second)?.state.appliedIndex)
        filesWhenRestored ??= scratchOf(run, second).counts.files;
      return check();
    };
    await Promise.all([second.started, without.started]);
    for (const instance of [second, without]) await (await open(instance)).expectRound(1);
    // One has held the snapshot, and the other has the pages.
    expect([filesWhenRestored, scratchOf(run, second).openFiles]).toEqual([2, 1]);
    expect(bytesInMemory(second)).toBeLessThan(budgetBytes);
    expect(scratchOf(run, without).counts.files).toBe(0);

    await second.cluster.backup('/backup');
    expect(scratchOf(run, second)).toMatchObject({ counts: { files: 4 }, openFiles: 1 });
    expect([first, second, without].flatMap(warningsOf)).toEqual([]);
    if (engine === 'postgres') return;
    const storage = { etcd: { endpoints: ['http://localhost:2379'], prefix: '/restored' } };
    await Cluster.restore('/backup', second.process.on(storage));
    await second.process.start({ storage, stateMachine: new URL('simulated:main') });
    await (await open(second)).expectRound(1);
    await second.stop();
  }, engine),
);

test('the budget counts for all groups together, and a removed group frees its file', () =>
  withScratch(async (run) => {
    const instance = await run.start();
    const [one, other] = [await actorsOf(instance), await actorsOf(instance, 'others')];
    let written = 0;
    while (bytesInMemory(instance) < 0.75 * budgetBytes) await one.write(0, ids.slice(written, ++written));
    await run.sleep(500);
    expect(scratchOf(run, instance).counts.files).toBe(0);
    await other.write(0, ids.slice(0, written));
    await run.sleep(500);
    expect(bytesInMemory(instance)).toBeLessThan(budgetBytes);
    expect(scratchOf(run, instance).openFiles).toBeGreaterThan(0);
    for (const name of ['notes', 'others']) await instance.cluster.removeGroup(name);
    await run.until(() => scratchOf(run, instance).openFiles === 0);
  }));

test('a full disk leaves the pages in memory with one warning, until it has room', () =>
  withScratch(async (run) => {
    const instance = await run.start();
    const [data, scratch] = [await actorsOf(instance), scratchOf(run, instance)];
    await data.write(0, ids.slice(0, 30));
    await run.until(() => scratch.counts.writes > 0);
    scratch.fault = 'full';
    await data.write(1);
    await run.sleep(35_000);
    await data.expectRound(1);
    expect(scratch.counts.refusals).toBeGreaterThan(1);
    expect(bytesInMemory(instance)).toBeGreaterThan(2 * budgetBytes);
    expect(warningsOf(instance)).toEqual([
      expect.stringMatching(/stays in memory.* is full.*scratchDirectory/),
    ]);

    const later = run.add();
    scratchOf(run, later).fault = 'full';
    await later.started;
    await (await actorsOf(later)).expectRound(1);

    scratch.fault = undefined;
    await run.until(() => bytesInMemory(instance) < budgetBytes);
    await data.expectRound(1);
  }));

test.each([
  ['actors', 'flipped bits', actorsOf],
  ['actors', 'dropped writes', actorsOf],
  ['rows', 'dropped writes', rowsOf],
] as const)('%s are loaded again after %s, and stay in memory after the second time', (_, fault, open) =>
  withScratch(async (run) => {
    const instance = await run.start();
    const [data, scratch] = [await open(instance), scratchOf(run, instance)];
    await data.write(0);
    for (const round of [1, 2]) {
      await run.sleep(1_000);
      if (fault === 'dropped writes') scratch.fault = 'forgetful';
      await data.write(round);
      await run.sleep(1_000);
      scratch.fault = undefined;
      if (fault === 'flipped bits') scratch.damage(run.random);
      await data.expectRound(round);
    }
    await data.write(3);
    await data.expectRound(3);
    expect(warningsOf(instance)).toEqual([
      expect.stringMatching(/scratch file is damaged.*loaded from the store again$/),
      expect.stringMatching(/again, and stays in memory from now on$/),
    ]);
    expect(instance.warnings.join()).not.toMatch(/member/);
    expect(scratch.openFiles).toBe(0);
    // Clients ignore the status of a lower reign.
    expect(pagedReplicaOf(instance)?.status().reign).toBeGreaterThanOrEqual(3);
    expect((await instance.cluster.health()).status).toBe('ok');
  }),
);

test('an instance starts on a disk that damages every snapshot, and then runs all groups', () =>
  withScratch(async (run) => {
    const first = await run.start();
    await first.group.propose(textOf('blob', 0).repeat(100));
    await run.sleep(1_000);
    await first.group.propose(textOf('blob', 1).repeat(100));
    await run.sleep(5_000);
    await first.stop();
    const second = run.add();
    scratchOf(run, second).fault = 'unreadable';
    await second.started;
    expect(await second.group.query(null)).toBe(textOf('blob', 1).repeat(100));
    expect(warningsOf(second)).toHaveLength(2);
  }));

test('a group that is loaded again delivers its messages, under a new name in the log', () =>
  withScratch(async (run) => {
    const instance = await run.start();
    const names = new Set<string>();
    run.etcd.listeners.add((change) => {
      for (const { key } of change)
        if (key.includes('/log/')) names.add(key.split('/').at(-1)?.split('.')[0] ?? '');
    });
    const data = await actorsOf(instance);
    const open = (name: string) => DurableActors.open(instance.cluster, name, notes);
    const [sender, receiver] = [await open('notes'), await open('others')];
    await data.write(2);
    await run.sleep(1_000);
    scratchOf(run, instance).damage(run.random);
    await data.expectRound(2);
    await sender.at('sender').pass('hello');
    await run.sleep(1_000);
    expect([await receiver.get('inbox'), names.size]).toEqual([{ text: 'hello' }, 2]);
  }));

test('a group that is loaded again notices that the store has lost what it had read', () =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const instance = await Object.assign(run, { cacheBytes }).start();
    const data = await actorsOf(instance);
    await data.write(0);
    await run.sleep(5_000);
    const saved = run.etcd.data.save();
    await data.write(1, ['last']);
    const { state } = pagedReplicaOf(instance) ?? {};
    await run.sleep(10);
    scratchOf(run, instance).damage(run.random);
    run.etcd.data.restore(saved);
    await state?.anyPages?.scan(0).catch(() => undefined);
    await run.until(() => instance.failures.length > 0);
    expect([warningsOf(instance).length, instance.failures[0]]).toEqual([
      1,
      expect.stringContaining('ERR_STATE_DIVERGED'),
    ]);
  }));
