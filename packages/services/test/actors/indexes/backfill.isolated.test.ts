// @module-tag slow
/** The course of a backfill, with batches so small that a hundred actors make a long one. */
import { indexLimits } from '@quorate/cluster/store/format/row-indexes';
import { World } from '@quorate/simulation/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { handlersOf } from '../../../src/actors/definition.ts';
import type { Index } from '../../../src/actors/indexes/declared-index.ts';
import type { Head } from '../../../src/actors/indexes/index-head.ts';
import { StoredRecords } from '../../../src/actors/indexes/stored-records.ts';
import { TreeIndexes } from '../../../src/actors/indexes/tree-indexes.ts';
import type { Migrations } from '../../../src/actors/migrations.ts';
import { packState, stateToBytes } from '../../../src/actors/packed-state.ts';
import { Defaults } from '../../../src/actors/replicated/defaults.ts';
import { DurableActors, defineDurableActor } from '../../../src/index.ts';
import { replace } from '../../replace.ts';
import { storage } from '../ways.ts';
import { ranked } from './deploys.ts';
import { patient, store, type Tickets } from './desk.ts';
import { methods } from './tickets.mjs';

const url = new URL('simulated:tickets');
const state = { owner: '', rank: 0, lead: '' };
const [byOwner, byLead] = [['owner', 'rank'], ['lead']];
const counting = { countUpTo: 999 };

/** Kills the former release. */
type Deploy = (release: object) => Promise<Tickets>;

async function play(script: (deploy: Deploy, world: World) => Promise<void>): Promise<void> {
  const limits: Record<'scanned' | 'stale', number> = indexLimits;
  using _batches = replace(limits, 'scanned', () => 2);
  using _stale = replace(limits, 'stale', () => 2);
  const world = new World({ seed: 1 });
  const deploy: Deploy = async (release) => {
    world.end();
    const definition = defineDurableActor({ state, methods, ...release } as never);
    const process = world.machine('a').spawn({ modules: { [url.href]: definition } });
    const cluster = await process.start({ storage, stateMachines: { tickets: url } });
    return (await DurableActors.open(cluster, 'tickets', definition, patient)) as never;
  };
  await world.complete('the script', script(deploy, world), 600_000).finally(() => world.end());
}

/** A release with a new index. Its migration shows which actors the scan has reached. */
function withLeads(reached: Set<string>, indexes: object = {}): object {
  const addLead = (old: object, id: string): object => {
    reached.add(id);
    return { ...old, lead: 'bo' };
  };
  return { indexes: { ...indexes, byLead }, migrations: [addLead] };
}

test('a backfill lets calls through, and continues where its process was killed', () =>
  play(async (deploy, world) => {
    await store(await deploy({}), ranked(100, {}));
    const before = new Set<string>();
    await store(await deploy(withLeads(before)), { new: { lead: 'bo' } });
    while (before.size < 50) await world.sleep(1);
    expect(before.size).toBeLessThan(60);
    const after = new Set<string>();
    const tickets = await deploy(withLeads(after));
    const { count } = await tickets.query('byLead', { prefix: ['bo'], limit: 0, ...counting }, patient);
    expect(count).toBe(101);
    const ids = Object.keys(ranked(100, {})).sort();
    expect(ids.indexOf([...after][0] ?? ''), 'it repeats at most a batch').toBeGreaterThanOrEqual(
      before.size - 2,
    );
  }));

test('stale actors of one index are repaired during the backfill of another', () =>
  play(async (deploy) => {
    const first = await deploy({ indexes: { byOwner } });
    await store(first, ranked(200, {}));
    await first.query('byOwner', {}, patient);
    await store(await deploy({}), ranked(5, { owner: 'ada' }));
    const reached = new Set<string>();
    const tickets = await deploy(withLeads(reached, { byOwner }));
    expect((await tickets.query('byOwner', { prefix: ['ada'], ...counting }, patient)).count).toBe(5);
    expect(reached.size).toBeLessThan(100);
  }));

/** Counts the calls of a method of `TreeIndexes`. */
function callsOf(method: 'query' | 'change') {
  const spy = vi.spyOn(TreeIndexes.prototype, method);
  onTestFinished(() => spy.mockRestore());
  return spy.mock.calls;
}

test('the queries that wait for an index share one poll, and keep their own deadlines', () =>
  play(async (deploy) => {
    await store(await deploy({}), ranked(600, {}));
    const pagesRead = callsOf('query');
    const tickets = await deploy(withLeads(new Set()));
    const ask = (options: object) =>
      tickets.query('byLead', { prefix: ['bo'], limit: 0, ...counting }, options);
    const late = ask({ timeoutMs: 200 }).catch((error: unknown) => error);
    const pages = await Promise.all(Array.from({ length: 200 }, () => ask(patient)));
    expect(pages.map(({ count }) => count)).toEqual(Array(200).fill(600));
    expect(await late).toMatchObject({
      code: 'ERR_UPGRADE_PENDING',
      message: expect.stringMatching(/"byLead" is being built .*\([1-9]\d* actors so far/),
    });
    expect(pagesRead.length, 'each reads before and after the wait').toBeLessThan(2 * 200 + 50);
  }));

test('a handler that deletes an indexed field stores the recorded default, and wakes no other list', () =>
  play(async (deploy, world) => {
    await store(await deploy({ indexes: { byLead } }), { a: { lead: 'ada' }, b: { lead: 'bo' } });
    const tickets = await deploy({ indexes: { byLead }, state: { ...state, lead: 'newer' } });
    const live = tickets.watchQuery('byLead', { prefix: ['bo'] })[Symbol.asyncIterator]();
    await live.next();
    live.next().catch(() => undefined);
    await world.sleep(1_000);
    const [pagesRead, repairs] = [callsOf('query'), callsOf('change')];
    await tickets.at('a', patient).unset('lead');
    await world.sleep(1_000);
    expect([pagesRead.length, repairs.length]).toEqual([0, 0]);
    const { actors } = await tickets.query('byLead', { prefix: [''] }, patient);
    expect(actors).toMatchObject([{ id: 'a', state: { lead: '' } }]);
  }));

test('entries rely on the default of a field that a migration has deleted', () => {
  const recordsWith = (lead: string, usedDefaults: Head['usedDefaults']): StoredRecords => {
    const release = { state: { lead }, methods, indexes: { byLead }, migrations: [() => ({})] };
    const { indexes, migrations } = handlersOf(defineDurableActor(release as never));
    const head = { since: 1, usedDefaults } as Head;
    return new StoredRecords(indexes.get('byLead') as Index, head, migrations as Migrations, new Defaults());
  };
  const records = recordsWith('ada', []);
  records.recordOf(['', 'a', 1, 0, stateToBytes(packState({ lead: 'stored' }))]);
  expect(['ada', 'bo'].map((lead) => recordsWith(lead, records.usedDefaults).areValid)).toEqual([
    true,
    false,
  ]);
});
