/** Fixed cases for the ways in which a watcher could get what belongs to another. The model draws them only by chance. */
import { Cluster } from '@quorate/cluster';
import { DurableActors, type QueryPage } from '@quorate/services';
import { connect } from '@quorate/web/browser';
import { expose, withArgs } from '@quorate/web/http';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { base, exposeApp, patient, soon, startApp } from './app.ts';
import ticket from './ticket.mjs';

const app = await startApp();
afterAll(() => app.cluster.stop());

describe("when a run's id is used again", () => {
  const start = (id: string, owner: string, cents: number) =>
    app.reports.at(id, patient).start({ owner, cents });
  const remove = (id: string) => app.reports.at(id, patient).remove({ force: true });

  /** Ada's stream, and its next event that is not an empty view. */
  async function watch(id: string) {
    const stream = await exposeApp(app).watch([`report/${id}`]);
    async function nextShown(): Promise<unknown> {
      const event = await stream.next();
      return event?.['view'] === null ? nextShown() : event;
    }
    return { next: stream.next, nextShown };
  }

  const refused = { problem: { status: 403 } };

  test("the watcher of an unused id does not get another's run", async () => {
    const { next } = await watch('unused');
    expect(await next()).toMatchObject({ view: null });
    await start('unused', 'bob', 2);
    expect(await next()).toMatchObject(refused);
  });

  test.for([
    ['after it has seen the removal', true],
    ['that follows at once', false],
  ] as const)("the watcher of a run does not get another's run %s", async ([id, seesRemoval]) => {
    await start(id, 'ada', 1);
    const { next, nextShown } = await watch(encodeURIComponent(id));
    expect(await next()).toMatchObject({ view: { cents: 1 } });
    await remove(id);
    if (seesRemoval) expect(await next()).toMatchObject({ view: null });
    await start(id, 'bob', 2);
    expect(await nextShown()).toMatchObject(refused);
  });

  test("the watcher gets each of its own runs, and still not another's", async () => {
    const { next, nextShown } = await watch('own');
    expect(await next()).toMatchObject({ view: null });
    for (const cents of [1, 2]) {
      await start('own', 'ada', cents);
      expect(await nextShown()).toMatchObject({ view: { cents } });
      await remove('own');
    }
    await start('own', 'bob', 3);
    expect(await nextShown()).toMatchObject(refused);
  });
});

test('live queries of one listing that differ in only one respect each get their own pages', async () => {
  const stateMachines = { ticket: new URL('./ticket.mjs', import.meta.url) };
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
  await using tickets = await DurableActors.open(cluster, 'ticket', ticket, patient);
  const add = (owner: string, rank: number) => tickets.at(`${owner}${rank}`, patient).set({ owner, rank });
  await Promise.all([add('ada', 3), add('ada', 4), add('bob', 1), add('bob', 2)]);
  const { next: after } = await tickets.query('byRank', { limit: 1 }, patient);
  const asked: [index: string, range: object][] = [
    ['byOwner', {}],
    ['byOwner', { prefix: ['ada'] }],
    ['byOwner', { prefix: ['bob'] }],
    ['byRank', {}],
    ['byRank', { prefix: [2] }],
    ['byRank', { prefix: ['2'] }],
    ['byRank', { from: 2 }],
    ['byRank', { from: 3 }],
    ['byRank', { to: 3 }],
    ['byRank', { reverse: true }],
    ['byRank', { limit: 3 }],
    ['byRank', { countUpTo: 9 }],
    ['byRank', { after }],
  ];
  const viewOf = ({ actors, count }: QueryPage<unknown>) => [actors.map(({ id }) => id), count ?? null];
  const api = expose(
    { actors: { ticket: tickets } },
    {
      path: '/api',
      identify: () => ({ id: 'ada' }),
      queries: {
        any: {
          of: 'ticket',
          allow: () => true,
          query: withArgs(z.object({ at: z.int() }), ({ at }) => asked[at] as ['byRank', object]),
          view: viewOf,
        },
      },
    },
  );
  const client = connect<typeof api>(base, { fetch: api.fetch });
  const stores = asked.map((_, at) => client.any.watch({ at }));
  for (const store of stores) onTestFinished(store.subscribe(() => {}));
  async function expectOwnPages(): Promise<void> {
    const pages = asked.map(([index, range]) => tickets.query(index as 'byRank', range, patient));
    const views = (await Promise.all(pages)).map(viewOf);
    await vi.waitFor(() => expect(stores.map((store) => store.getSnapshot().view)).toEqual(views), soon);
  }
  await expectOwnPages();
  await Promise.all([add('ada', 5), add('bob', 0)]);
  await expectOwnPages();
});
