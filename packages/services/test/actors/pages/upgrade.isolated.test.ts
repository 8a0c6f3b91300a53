// @module-tag slow
/** The actors of earlier releases reach the current format whole. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { servedVersionsOf } from '../../../../consensus/src/state/machine-versions.ts';
import { Conversion } from '../../../../consensus/src/state/pages/conversion.ts';
import { ReplicatedState } from '../../../../consensus/src/state/replicated-state.ts';
import { defineDurableActor } from '../../../src/index.ts';
import { asOf } from '../releases.ts';
import { Site, tally } from './site.ts';

const etcd = { storage: { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } } };

afterEach(() => void vi.restoreAllMocks());

describe.each([
  ['Raft', 1, ['a', 'b', 'c'], {}],
  ['Multi-Paxos', 2, ['a', 'b', 'c'], {}],
  ['etcd', 1, ['a', 'b'], etcd],
])('on %s', (_, seed, members, options) => {
  test.each([
    ['0.3.0', 1],
    ['0.4.0', 0],
  ] as const)('the actors of %s survive the upgrade, snapshots and a power cut', (release, conversions) =>
    Object.assign(new Site(seed, members, options), { definition: asOf(release, tally) }).play(
      async (site) => {
        await site.actors();
        await site.world.sleep(3_000);
        await site.write(30, { bytes: 3_000 });
        const finish = vi.spyOn(Conversion.prototype, 'finish');
        site.definition = tally;
        for (const name of members) {
          await site.world.sleep(3_000);
          expect(members.filter((name) => site.isConverted(name))).toEqual([]);
          await site.stop(name);
          await site.start();
          await site.write(2, { at: name });
        }
        await site.until(() => members.every((name) => site.isConverted(name)));
        expect(finish).toHaveBeenCalledTimes(conversions * members.length);
        await site.write(30, { bytes: 3_000 });
        await site.world.sleep(3_000);
        await site.write(2);
        for (const name of members) site.world.machine(name).losePower();
        await site.start();
        await site.audit();
        expect(site.events.join()).not.toMatch(/107374182/);
      },
    ),
  );
});

test('a member that has missed the upgrade from 0.4.0 catches up by a snapshot', () =>
  Object.assign(new Site(1, ['a', 'b', 'c']), { definition: asOf('0.4.0', tally) }).play(async (site) => {
    await site.write(10);
    await site.world.sleep(3_000);
    site.definition = tally;
    let [up, down] = ['', ''];
    const original = ReplicatedState.prototype.migrate;
    const migrate = vi.spyOn(ReplicatedState.prototype, 'migrate');
    migrate.mockImplementation(function (this: ReplicatedState, clock) {
      if (this.version !== tally.version) return original.call(this, clock);
      migrate.mockRestore();
      const isHere = (name: string) =>
        [...(site.process(name)?.nodes.values() ?? [])].some((node) =>
          [...node.states.values()].includes(this as never),
        );
      [up, down] = [site.members.find(isHere), site.members.find((name) => !isHere(name))] as [
        string,
        string,
      ];
      site.world.machine(down).losePower();
      return original.call(this, clock);
    });
    for (const name of site.members) await site.stop(name).then(() => site.start());
    await site.until(() => up !== '');
    for (let round = 0; round < 6; round++) {
      await site.write(10, { at: up, bytes: 30_000 });
      await site.world.sleep(3_000);
    }
    const migrations = vi.spyOn(ReplicatedState.prototype, 'migrate');
    await site.start();
    await site.until(() => site.isConverted(down));
    expect(migrations.mock.contexts.map((state) => (state as ReplicatedState).version)).not.toContain(
      tally.version,
    );
    await site.write(10, { at: down });
    await site.audit();
  }));

test('the callers of all releases are served, and those of a version only if the app says so', () => {
  const code = { state: {}, methods: {} };
  const previous = defineDurableActor({ ...code, version: 1 });
  const own = [2 ** 30, 2 ** 30 + 1, 2 ** 30 + 2, 2 ** 30 + 3, 2 ** 30 + 4, 2 ** 30 + 5];
  expect(servedVersionsOf(tally)).toEqual(own);
  expect(servedVersionsOf(defineDurableActor({ ...code, previous }))).toEqual([1, ...own]);
  expect(servedVersionsOf(defineDurableActor({ ...code, previous, servesPrevious: false }))).toEqual(own);
});
