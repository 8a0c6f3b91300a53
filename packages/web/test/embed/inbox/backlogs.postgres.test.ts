/** A backlog costs the same for each entry however long it is, and delays only its own receivers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { isTurnOf } from '../../../../core/test/ci-sample.ts';
import { commit, eventually, openShop, patient, type Shop, useShops } from './shop.ts';

useShops();

/** Stores committed entries, without the time that `send` would take. @param id an expression of their `n` */
const backlog = (count: number, name: string, id: string, method = 'add'): string =>
  `INSERT INTO inbox.entries (key, number, name, id, method, args)
  SELECT gen_random_uuid(), nextval('inbox.numbers'), '${name}', ${id}, '${method}', jsonb_build_array(n) FROM generate_series(1, ${count}) n`;
const count = async (shop: Shop, condition = 'true') =>
  Number(await shop.sql(`SELECT count(*) FROM inbox.entries WHERE ${condition}`));

test.each([
  ['many receivers', 'n::text', 'false'],
  ['one receiver', "'a'", 'false'],
  ['one receiver that is stuck', "'a'", "args = '[1]'"],
])('a poll reads no more pages of a longer backlog for %s', async (_, id, isStuck) => {
  const shop = await openShop();
  await shop.close();
  const owner = await shop.sql('ANALYZE inbox.entries', 'SELECT name FROM inbox._owner');
  const request = {
    owner,
    done: [],
    others: [],
    awaited: [],
    cursors: { counter: '' },
    room: 512,
    claimMs: 1,
  };
  const poll = `SELECT inbox.serve('${JSON.stringify(request)}')`;
  const pagesAt = async (length: number): Promise<number> => {
    await shop.sql(
      'TRUNCATE inbox.entries',
      backlog(length, 'counter', id),
      `UPDATE inbox.entries SET state = 'doubtful' WHERE ${isStuck}`,
    );
    // The first poll of a session also reads the catalog.
    const output = await shop.sql(
      `BEGIN; ${poll}; ROLLBACK`,
      `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${poll}`,
    );
    const [{ Plan }] = JSON.parse(output.slice(output.indexOf('\n')));
    return Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks'];
  };
  const [short, long] = [await pagesAt(600), await pagesAt(30_000)];
  expect(long).toBeLessThan(1.5 * short + 10);
});

test('failing receivers with backlogs, and a name that no instance has, delay no other receiver', async () => {
  const shop = await openShop();
  await Promise.all(
    Array.from({ length: 20 }, (_, id) => shop.actors.ledger.at(`${id}`, patient).set('isBroken', true)),
  );
  await shop.sql(backlog(4_000, 'ledger', '(n % 20)::text'), backlog(4_000, 'absent', 'n::text'));
  for (const token of [1, 2, 3])
    await (await commit(shop, ({ actors }) => actors.ledger.at('free').add(token))).delivered(patient);
  expect(await shop.tokensOf('free')).toEqual([1, 2, 3]);
  await eventually(async () => expect(await count(shop, 'failures > 1')).toBe(20));
  // Only the first entry of a failing receiver is tried again.
  expect(await count(shop, "name = 'ledger' AND claims > 0")).toBeLessThanOrEqual(20 * 32);
  expect(await count(shop)).toBe(8_000);
});

/** Delivers 96 entries and three more, of which the second fails. @returns the number of commits that this took */
async function commitsOfOneActor(): Promise<number> {
  const shop = await openShop();
  const commits = async () =>
    Number(
      await shop.sql(
        "SELECT max(number) FROM quorate.actor_commits WHERE made > now() - interval '1 hour' AND home = (SELECT max(home) FROM quorate.actor_commits)",
      ),
    );
  const tokens = Array.from({ length: 96 }, (_, at) => at);
  const before = await commits();
  await commit(shop, async ({ actors }) => {
    const ledger = actors.ledger.at('a');
    for (const token of tokens) await (token === 40 ? ledger.refuse(token) : ledger.add(token));
    await ledger.set('isBroken', true);
    await ledger.add('late');
    await ledger.set('isBroken', false);
  });
  await eventually(async () => expect(await count(shop, 'failures > 0')).toBe(1));
  const made = (await commits()) - before;
  expect(await shop.actors.ledger.get('a', patient)).toMatchObject({
    tokens: tokens.toSpliced(40, 1),
    isBroken: true,
  });
  expect(await count(shop, "state = 'waiting'")).toBe(2);
  expect(await count(shop, "state = 'refused'")).toBe(1);
  await shop.close();
  return made;
}

test('the entries of one actor share commits, and none passes one that fails', async () => {
  // On a busy machine the entries can miss their shared commit, and then go one by one. Their order has to hold each time.
  let made = await commitsOfOneActor();
  for (let tries = 1; made >= 48 && tries < 4; tries++) made = await commitsOfOneActor();
  expect(made).toBeLessThan(48);
});

async function drain(length: number, receivers: number) {
  const shop = await openShop();
  await shop.sql(backlog(length, 'counter', `(n % ${receivers})::text`));
  const samples = [];
  const sample = `SELECT count(*), count(in_doubt_since), (SELECT heap_blks_hit + heap_blks_read + idx_blks_hit + idx_blks_read
    FROM pg_statio_user_tables WHERE relid = 'inbox.entries'::regclass) FROM inbox.entries`;
  for (let left = length; left > 0; await sleep(length / 100)) {
    const [rest = 0, held = 0, pages = 0] = (await shop.sql(sample)).split('|').map(Number);
    const { user, system } = process.cpuUsage();
    samples.push({
      left: rest,
      held,
      pages,
      atMs: performance.now(),
      cpuMs: (user + system) / 1e3,
      heap: process.memoryUsage().heapUsed,
    });
    left = rest;
  }
  expect(Math.max(...samples.map(({ held }) => held))).toBeLessThan(6_000);
  let sum = 0;
  for await (const { state } of shop.actors.counter.list('', patient)) sum += state.count;
  expect(sum).toBe(length);
  return samples;
}

test.runIf(isTurnOf(0))(
  'an instance holds only a part of a backlog',
  async () => void (await drain(8_000, 500)),
);

test('a million entries drain in bounded memory, and at a cost that does not rise', {
  tags: ['long'],
  timeout: 3_600_000,
}, async () => {
  const length = 1_000_000;
  const samples = await drain(length, 100_000);
  const quarters = [4, 3, 2, 1].map((quarter) => {
    const own = samples.filter(({ left }) => Math.ceil((4 * left) / length) === quarter);
    const [first, last] = [own[0], own.at(-1)] as [(typeof own)[0], (typeof own)[0]];
    const entries = first.left - last.left;
    return {
      perSecond: Math.round((1_000 * entries) / (last.atMs - first.atMs)),
      cpuMicroseconds: Math.round((1_000 * (last.cpuMs - first.cpuMs)) / entries),
      pages: Math.round((last.pages - first.pages) / entries),
      heapMiB: Math.round(Math.max(...own.map(({ heap }) => heap)) / 2 ** 20),
    };
  });
  console.log(quarters);
  const pages = quarters.map((quarter) => quarter.pages);
  expect(Math.max(...pages)).toBeLessThan(2 * Math.min(...pages));
  expect(Math.max(...quarters.map(({ heapMiB }) => heapMiB))).toBeLessThan(400);
});
