/** Queries across actors in rows. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectLivePages, expectSimultaneousQueries } from '../actors/indexes/all-ranges.ts';
import { cases, expectBackfillInMetrics, ranked } from '../actors/indexes/deploys.ts';
import {
  expectQueries,
  expectStoredIndexes,
  idsOf,
  openTickets,
  store,
  type Tickets,
  ticketsModule,
} from '../actors/indexes/desk.ts';
import { definitionAt } from '../actors/indexes/tickets.mjs';
import { Children } from '../processes/child.ts';
import { Child } from './child.ts';
import { installForRole, onRows, patient, type RealPostgres, Site, times } from './site.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('max_connections=100');
});
afterAll(() => shared[Symbol.asyncDispose]());

async function start(site: Site, prefix: string, release = 'indexed') {
  const stateMachines = { tickets: ticketsModule(release) };
  const { cluster } = await site.start(onRows(server, { prefix }), undefined, { stateMachines });
  return { cluster, tickets: site.own(await openTickets(cluster, release)) };
}

describe('on rows', { timeout: 120_000 }, () => {
  test('queries follow the calls, messages, timers and removals of another instance', async () => {
    await using site = new Site();
    await expectQueries((await start(site, '/two')).cluster, (await start(site, '/two')).cluster);
  });

  test('simultaneous queries each get their own page and count', async () => {
    await using site = new Site();
    await expectSimultaneousQueries((await start(site, '/simultaneous')).cluster);
  });

  test('each live page follows a change at each place', async () => {
    await using site = new Site();
    await expectLivePages((await start(site, '/live')).cluster, patient.timeoutMs);
  });

  test.for(Object.entries(cases).map(([name, run], at) => [name, run, at] as const))(
    '%s',
    async ([, run, at]) => {
      await using site = new Site();
      await run(async (release) => {
        await site[Symbol.asyncDispose]();
        return start(site, `/case${at}`, release);
      });
    },
  );

  test('answers are exact while an instance without the index writes, also during the backfill', async () => {
    await using site = new Site();
    const { tickets: old } = await start(site, '/mixed', 'plain');
    await times(700, (at) => store(old, { [`t${at}`]: { owner: 'ada' } }));
    const { tickets } = await start(site, '/mixed');
    await times(8, async (writer) => {
      for (let round = 0; round < 10; round++) {
        const [id, owner] = [`t${80 * writer + round}`, `${writer}/${round}`];
        await store(round % 3 === 2 ? tickets : old, { [id]: { owner } });
        expect(idsOf(await tickets.query('byOwner', { prefix: [owner] }, patient))).toEqual([id]);
      }
    });
    expect((await tickets.query('byOwner', { prefix: ['ada'], countUpTo: 999 }, patient)).count).toBe(620);
  });

  test('a backfill continues where its instance was killed', async () => {
    await using site = new Site();
    const postgres = onRows(server, { prefix: '/killed' });
    // A child has its definition under this name.
    const open = async (release: string) => {
      const account = ticketsModule(release);
      const { cluster } = await site.start(postgres, undefined, { stateMachines: { account } });
      const tickets = site.own(await DurableActors.open(cluster, 'account', definitionAt(account), patient));
      return { cluster, tickets: tickets as unknown as Tickets };
    };
    const plain = await open('plain');
    await store(plain.tickets, ranked(600, {}));
    const child = site.own(new Child(postgres, ticketsModule('fatal')));
    await child.ready.catch(() => undefined);
    await expect
      .poll(() => child.ask('memory').catch(() => 'dead'), { timeout: patient.timeoutMs })
      .toBe('dead');
    expect(await plain.cluster.prometheus(patient)).toContain('backfill_actors{definition="account"} 512');
    const { tickets } = await open('ada');
    expect((await tickets.query('byLead', { prefix: ['ada'], countUpTo: 999 }, patient)).count).toBe(600);
  });

  test('the rows of revision 4 keep their entries and cursors', async () => {
    await using site = new Site();
    const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');
    const own = await site.server();
    await installForRole(own);
    await own.sql(read('indexes.sql'));
    const stateMachines = { tickets: ticketsModule() };
    const { cluster } = await site.start(onRows(own), undefined, { stateMachines });
    await expectStoredIndexes(cluster, read('indexes-cursor.txt'));
  });

  test('a move to rows and back keeps the indexes and their cursors', async ({ onTestFinished }) => {
    await using site = new Site();
    const stored = join(import.meta.dirname, '../actors/stored-data');
    const after = readFileSync(join(stored, 'indexes-cursor.txt'), 'utf8');
    const { folder } = new Children(onTestFinished);
    await Cluster.restore(join(stored, 'backup-indexes'), { postgres: onRows(server, { prefix: '/moved' }) });
    const { cluster, tickets } = await start(site, '/moved');
    await expectStoredIndexes(cluster, after);
    await cluster.backup(join(folder, 'backup'), patient);
    await tickets.close();
    await expectBackfillInMetrics(cluster);
    const storage = { directory: join(folder, 'data') };
    await Cluster.restore(join(folder, 'backup'), storage);
    const stateMachines = { tickets: ticketsModule() };
    await expectStoredIndexes(site.own(await Cluster.start({ nodes: 1, stateMachines, storage })), after);
  });
});
