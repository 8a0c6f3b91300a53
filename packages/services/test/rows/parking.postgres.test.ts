/** One receiver with many senders. Most tests call the routines directly, with times of their own. */
import { readFileSync } from 'node:fs';
import { schemaScriptFor } from '@quorate/consensus/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parkedDueMin } from '../../../consensus/src/store/rows/sql/parking.ts';
import { startClerks } from './clerks.ts';
import { onRows, patient, type RealPostgres, Site, times, until } from './site.ts';

const shared = new Site();
let server: RealPostgres;
let session: Awaited<ReturnType<Site['session']>>;
beforeAll(async () => {
  server = await shared.server('fsync=off');
  session = await shared.session(server);
  await server.sql('SET ROLE shop', await schemaScriptFor('direct'));
});
afterAll(() => shared[Symbol.asyncDispose]());

const startMs = 2e12;
let kinds = 0;

async function first(text: string, ...values: unknown[]) {
  return (await session.query({ text, values, rowMode: 'array' })).rows[0]?.[0];
}

/** The lanes of a new kind. */
function newLanes(schema = 'direct') {
  const kind = ++kinds;
  const lanes = `${schema}.actor_lanes WHERE kind = ${kind}`;
  let senders = 0;
  return {
    kind,
    /** One commit, in which each message has a new sender. */
    async send(toId: string, count: number, more: object = {}): Promise<void> {
      const sent = Array.from({ length: count }, () => {
        const lane = `${++senders}`.padStart(32, '0');
        return { to: 'name', toId, lane, body: [0, 1], ...more };
      });
      const text = `SELECT ${schema}.actor_mail_1(0, '[]', $1, $2, 'x', $3)`;
      await first(text, { name: kind }, JSON.stringify(sent), startMs);
    },
    /** @returns how many lanes it has written, and the number from which each receiver is to be served */
    async poll(afterMs: number, fromMs = 1) {
      await first('BEGIN');
      const text = `SELECT ${schema}.actor_claim_lanes_1($1, 'me', $2, $3, false)`;
      const { ids, found = [] } = await first(text, kind, startMs + afterMs, fromMs);
      const written = await first(`SELECT count(*)::int FROM ${lanes} AND xmin = pg_current_xact_id()::xid`);
      await first('COMMIT');
      const starts = ids.map((id: string, at: number) => [atob(id), found[at]?.number]);
      return { written, starts: Object.fromEntries(starts) };
    },
    startOf: (id: string) => first(`SELECT min(first)::int FROM ${lanes} AND id = $1`, id),
    change: (fields: string) => first(`UPDATE ${lanes.replace('WHERE', `SET ${fields} WHERE`)}`),
    /** As if an instance had served them. */
    deleteAwake: () => first(`DELETE FROM ${lanes} AND due < ${parkedDueMin}`),
  };
}

/** How many lanes the polls write in the 15 s after `afterMs`. */
async function claimsOf(lanes: ReturnType<typeof newLanes>, afterMs: number): Promise<number> {
  let claims = 0;
  for (let ms = afterMs; ms < afterMs + 15_000; ms += 500) claims += (await lanes.poll(ms)).written;
  return claims;
}

test('the claims of waiting lanes do not grow with the number of senders', async () => {
  const claims = [];
  for (const senders of [300, 3_000]) {
    const lanes = newLanes();
    for (let sent = 0; sent < senders; sent += 100) await lanes.send('hub', 100);
    await claimsOf(lanes, 0);
    claims.push(await claimsOf(lanes, 15_000));
  }
  expect(claims[1]).toBeLessThan(1.5 * Number(claims[0]));
});

test('the claims of waiting lanes level off while further senders keep coming', async () => {
  const lanes = newLanes();
  const claims = [];
  for (let ms = 0; ms < 50_000; ms += 500) {
    await lanes.send('hub', 20);
    claims.push((await lanes.poll(ms)).written);
  }
  expect(claims.slice(-20).reduce((sum, count) => sum + count) / 20).toBeLessThan(80);
});

test('of the many lanes of one commit, polls claim only two, which tell where all begin', async () => {
  const lanes = newLanes();
  await lanes.send('hub', 1_000);
  expect(await lanes.poll(0)).toEqual({ written: 2, starts: { hub: await lanes.startOf('hub') } });
});

test('a search from the start finds every receiver that has only parked lanes', async () => {
  const lanes = newLanes();
  for (const id of ['hub', 'port']) await lanes.send(id, 300);
  await lanes.deleteAwake();
  expect(await lanes.poll(60_000)).toEqual({ written: 0, starts: {} });
  const starts = { hub: await lanes.startOf('hub'), port: await lanes.startOf('port') };
  expect(await lanes.poll(60_000, 0)).toEqual({ written: 2, starts });
});

test.each([
  ['of up to 200 senders', 200, {}],
  ['that wait for a retry', 250, { retry: startMs, attempts: 1 }],
])('lanes %s are claimed again when their claims have expired', async (_, count, more) => {
  const lanes = newLanes();
  await lanes.send('hub', count, more);
  expect([(await lanes.poll(0)).written, (await lanes.poll(30_000)).written]).toEqual([count, count]);
});

test('the health sees parked lanes that nobody serves', async () => {
  const lanes = newLanes();
  await lanes.send('hub', 1_000);
  await claimsOf(lanes, 0);
  const oldest = await first('SELECT direct.actor_oldest_1($1, $2, 1)', lanes.kind, startMs + 60_000);
  expect(oldest.message).toMatchObject({ toId: btoa('hub') });
});

test('the routines of an earlier release claim parked lanes at once', async () => {
  const dump = readFileSync(new URL('./format-2.sql', import.meta.url), 'utf8');
  await server.sql('SET ROLE shop', dump.replaceAll('quorate', 'earlier'));
  const lanes = newLanes('earlier');
  await lanes.send('hub', 3);
  await lanes.change(`due = ${parkedDueMin}`);
  expect((await lanes.poll(0)).written).toBe(3);
});

test('an instance runs the parked messages that an ended one has claimed, each once and in order', async () => {
  await using site = new Site();
  const outsider = await startClerks(site, onRows(server), ['other'], { relays: false });
  const senders = 500;
  await times(senders, (at) => outsider.actors.at(`${at}`, patient).post('account', 'hub', 'hear', 2));
  // No lane is left awake, so only a search from the start can find the receiver.
  await server.sql(`UPDATE quorate.actor_lanes SET due = ${parkedDueMin} WHERE id = 'hub'`);
  const { actors } = await startClerks(site, onRows(server), ['account'], { relays: false });
  await until(server, "count(*) = 0 FROM quorate.actor_lanes WHERE id = 'hub'");
  const heard = (await actors.get('hub', patient))?.heard as [sender: string, turn: number][];
  const turns = new Map<string, number[]>();
  for (const [sender, turn] of heard) turns.set(sender, [...(turns.get(sender) ?? []), turn]);
  expect([...turns.values()]).toEqual(Array.from({ length: senders }, () => [0, 1]));
});
