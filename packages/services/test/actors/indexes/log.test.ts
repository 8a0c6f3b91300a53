// @module-tag slow
/** Queries across actors in the log. */
import { expect, test } from 'vitest';
import { World } from '../../../../simulation/src/world/world.ts';
import { limitDisk } from '../../../../simulation/test/sql/site.ts';
import { defineDurableActor } from '../../../src/index.ts';
import { storage } from '../ways.ts';
import { expectLivePages, expectSimultaneousQueries } from './all-ranges.ts';
import { cases, ranked } from './deploys.ts';
import { expectQueries, openTickets, patient, store, ticketsModule } from './desk.ts';
import { definitionAt } from './tickets.mjs';

const url = new URL('simulated:tickets');

async function deploy(world: World, release: string) {
  world.end();
  const cluster = await world
    .machine('a')
    .spawn({ modules: { [url.href]: definitionAt(ticketsModule(release)) } })
    .start({ storage, stateMachines: { tickets: url } });
  return { cluster, tickets: await openTickets(cluster, release) };
}

function play(script: (world: World) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  return world.complete('the script', script(world), 600_000).finally(() => world.end());
}

test('queries follow calls, messages, timers and removals', () =>
  play(async (world) => {
    const { cluster } = await deploy(world, 'indexed');
    await expectQueries(cluster, cluster);
  }));

test('simultaneous queries each get their own page and count', () =>
  play(async (world) => expectSimultaneousQueries((await deploy(world, 'indexed')).cluster)));

// A query that waits is repeated after some seconds anyway, which would hide that nothing has woken it.
test('each live page follows a change at each place', { tags: ['slow'] }, () =>
  play(async (world) => expectLivePages((await deploy(world, 'indexed')).cluster, 500)),
);

test.for(Object.entries(cases))('%s', { timeout: 60_000 }, ([, run]) =>
  play((world) => run((release) => deploy(world, release))),
);

test('a backfill waits while the disk is nearly full', { timeout: 60_000 }, () =>
  play(async (world) => {
    const usage = limitDisk(world, 'a', 64);
    const tags = Array.from({ length: 1_000 }, (_, at) => `${at}`.padEnd(20));
    await store((await deploy(world, 'plain')).tickets, ranked(20, { tags }));
    usage.totalBytes = usage.peakBytes + 2 * 2 ** 20;
    const { tickets } = await deploy(world, 'indexed');
    const counted = () => tickets.query('byTag', { prefix: ['0'.padEnd(20)], countUpTo: 99 }, patient);
    await expect(counted()).rejects.toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
    expect(usage.peakBytes).toBeLessThan(usage.totalBytes);
    usage.totalBytes *= 64;
    expect((await counted()).count).toBe(20);
  }),
);

test.for([
  [{ indexes: { one: ['typo'] } }, 'top-level fields'],
  [{ indexes: { one: [] } }, 'top-level fields'],
  [{ indexes: { one: [{ path: ['owner'], descending: true }] } }, 'top-level fields'],
  [{ indexes: { one: ['tags', 'words'] } }, 'at most one array'],
  [{ indexes: { one: ['owner', 'labels'] } }, 'no query could select state.labels'],
  [{ indexes: { one: ['address'] } }, 'no query could select state.address'],
  [{ indexes: { one: ['owner'] }, version: 1 }, 'cannot be used with version'],
] as const)('the definition %j is rejected', ([options, reason]) => {
  const state = { owner: '', tags: [], words: [], labels: new Set(), address: { city: '' } };
  expect(() => defineDurableActor({ state, methods: {}, ...options } as never)).toThrow(reason);
});
