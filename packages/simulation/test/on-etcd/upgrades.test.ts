// @module-tag slow
/** Rolling deploys on etcd. */
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { decodeGate } from '../../../cluster/src/store/format/values.ts';
import { usualEtcdFaults } from '../../src/world/simulated-store.ts';
import type { SimulatedInstance } from '../instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import { first, second, third } from '../journal-versions.ts';
import { atWrite, failureOf, keys, patient, snapshotsIn } from './ledger.ts';

type Journal = typeof first;

const options = { seed: 1, stateMachine: first };
const compatible: Journal = { ...second, servesPrevious: true };

async function rowsOf({ group }: SimulatedInstance<Journal>): Promise<string[]> {
  return (await group.query('rows', patient)).rows.map((row) => row.join(' under '));
}

function gateIn({ etcd }: InstancesRun<Journal>): string[] {
  return etcd.data.under(keys.gate).map((stored) => decodeGate(stored).state);
}

test('calls of a new version wait until the last old instance has gone, and readiness does not', () =>
  simulateInstances(options, async (run) => {
    const old = await run.start();
    const updated = await run.start({ stateMachine: second });
    await updated.cluster.ready({ timeoutMs: 1_000 });
    expect(await failureOf(updated.group.propose('early'))).toMatch(
      /^ERR_UPGRADE_PENDING.*earlier release: instance-1\/1$/,
    );
    await old.group.propose('a');
    const listed = (await updated.cluster.instances()).toSorted((one, other) =>
      one.name.localeCompare(other.name),
    );
    expect(listed).toMatchObject([
      { name: 'instance-1/1', versions: [1], isSelf: false },
      { name: 'instance-2/1', versions: [1, 2], isSelf: true },
    ]);
    await old.stop();
    expect(await updated.group.propose('b')).toBe(2);
    expect(await rowsOf(updated)).toEqual(['a under 1', 'migrated to 2 under 2', 'b under 2']);
  }));

test('a release can drop the old version once the upgrade has been saved', () =>
  simulateInstances(options, async (run) => {
    const old = await run.start();
    await old.group.propose('a');
    await old.stop();
    const updated = await run.start({ stateMachine: second });
    await run.until(() => snapshotsIn(run).length === 1);
    const alone = defineStateMachine({ version: 2 }, second.create);
    expect(await rowsOf(await run.start({ stateMachine: alone }))).toEqual(await rowsOf(updated));
  }));

test.each([1, 2, 3])(
  'with version and servesPrevious, no call of a rolling deploy fails under faults, seed %i',
  (seed) =>
    simulateInstances({ ...options, seed, faults: usualEtcdFaults, mayFail: true }, async (run) => {
      const acknowledged: string[] = [];
      const serve = async (release: Parameters<typeof run.start>[0]): Promise<() => Promise<void>> => {
        const instance = await run.start(release);
        let isServing = true;
        const calls = (async () => {
          for (let count = 0; isServing; await run.sleep(100)) {
            const id = `${instance.name}.${count++}`;
            acknowledged.push(`${id} under ${await instance.group.propose(id, patient)}`);
          }
        })();
        return async () => {
          isServing = false;
          await calls;
          await instance.stop();
        };
      };
      const stops = [await serve({}), await serve({})];
      for (const release of [{ version: 1 }, { version: 1 }, {}, {}]) {
        stops.push(await serve({ stateMachine: compatible, ...release }));
        await run.sleep(1_000);
        await stops.shift()?.();
      }
      await run.sleep(1_000);
      for (const stop of stops) await stop();
      const rows = await rowsOf(await run.start({ stateMachine: compatible }));
      expect(rows.sort()).toEqual([...acknowledged, 'migrated to 2 under 2'].sort());
      expect(rows).toContainEqual(expect.stringMatching(/^instance-3.* under 1$/));
      expect(rows).toContainEqual(expect.stringMatching(/^instance-4.* under 2$/));
    }),
);

// It takes the gate, and it appends the STOP.
test.each([1, 2].flatMap((step) => [['kill', step] as const, ['pause', step] as const]))(
  'the upgrade happens once if the upgrader gets a %s at step %i',
  (strike, step) =>
    simulateInstances(options, async (run) => {
      const old = await run.start();
      await old.group.propose('a');
      await old.stop();
      const upgrader = run.add({ stateMachine: second });
      atWrite(
        run,
        (key) => key === keys.gate,
        step,
        () => upgrader[strike](),
      );
      await run.sleep(1_000);
      expect(gateIn(run)).toEqual([step === 1 ? 'held' : 'open']);
      const other = await run.start({ stateMachine: second });
      await other.group.propose('b', patient);
      upgrader.resume();
      await run.sleep(2_000);
      expect(gateIn(run)).toEqual(['open']);
      expect(await rowsOf(other)).toEqual(['a under 1', 'migrated to 2 under 2', 'b under 2']);
    }),
);

test('an old instance that wakes after the upgrade appends nothing, and gets ERR_FOREIGN_DATA', () =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const old = await run.start();
    await old.group.propose('a');
    // Its watch reports nothing, so only the guard of the gate can stop its next command.
    const { store } = old;
    store.isCutOff = true;
    old.pause();
    const updated = await run.start({ stateMachine: second });
    await updated.group.propose('b', patient);
    store.isCutOff = false;
    old.resume();
    expect(await failureOf(old.group.propose('late'))).toMatch(/version 2 of the state machine/);
    expect(await failureOf(old.group.propose('later'))).toMatch(/^ERR_FOREIGN_DATA/);
    expect(await rowsOf(updated)).toEqual(['a under 1', 'migrated to 2 under 2', 'b under 2']);
    expect(await failureOf(run.start())).toMatch(/^ERR_FOREIGN_DATA/);
  }));

test('a migration that throws changes nothing, and the old release can start again', () =>
  simulateInstances(options, async (run) => {
    const old = await run.start();
    await old.group.propose('a');
    await old.stop();
    const migrate = (): never => {
      throw new Error('no such column');
    };
    const broken = await run.start({ stateMachine: { ...second, migrate } });
    expect(await failureOf(broken.group.propose('b'))).toMatch(/^ERR_MODULE_INVALID.*no such column/);
    const again = await run.start();
    await again.group.propose('c');
    expect(await rowsOf(again)).toEqual(['a under 1', 'c under 1']);
  }));

test('a named group goes to the highest version that all instances have', () =>
  simulateInstances({ seed: 1, stateMachines: { journal: first } }, async (run) => {
    const open = (instance: SimulatedInstance) =>
      instance.openGroup<Journal>('journal', { stateMachine: 'journal' });
    const old = await run.start();
    await (await open(old)).propose('a');
    const middle = await run.start({ stateMachines: { journal: second } });
    const newest = await run.start({ stateMachines: { journal: third } });
    await run.sleep(100);
    expect((await old.cluster.instances()).map(({ groups }) => groups[0]?.versions.join()).sort()).toEqual([
      '1',
      '1,2',
      '1,2,3',
    ]);
    await old.stop();
    expect(await (await open(middle)).propose('b')).toBe(2);
    await middle.stop();
    expect(await (await open(newest)).propose('c')).toBe(3);
  }));

test('a state machine is added to group 0 when the last instance without one has gone', () =>
  simulateInstances<void, Journal>(
    { seed: 1, stateMachines: { journal: first }, mayFail: true },
    async (run) => {
      const without = await run.start();
      const added = await run.start({ stateMachine: second });
      expect(await failureOf(added.group.propose('early'))).toMatch(/^ERR_UPGRADE_PENDING/);
      // Both apply the entries of the catalog to the same hash meanwhile.
      await without.openGroup('journal', { stateMachine: 'journal' });
      await run.sleep(2_000);
      expect([...without.failures, ...added.failures]).toEqual([]);
      await without.stop();
      await added.group.propose('a');
      const rows = ['migrated to 2 under 2', 'a under 2'];
      expect(await rowsOf(await run.start({ stateMachine: second }))).toEqual(rows);
      expect(await failureOf(run.start())).toMatch(/^ERR_FOREIGN_DATA.*stateMachine is missing/);
    },
  ));
