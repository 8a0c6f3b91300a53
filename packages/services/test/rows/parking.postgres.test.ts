/** Receivers with many senders. Most tests call the routines directly, with times of their own. */
import { readFileSync } from 'node:fs';
import { schemaScriptFor } from '@quorate/cluster/store/format/schema-script';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parkedDueMin } from '../../../cluster/src/store/rows/sql/parking.ts';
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
    async send(toIds: readonly string[], count: number, more = (_at: number): object => ({})): Promise<void> {
      const sent = Array.from({ length: count }, (_, at) => {
        const lane = `${++senders}`.padStart(32, '0');
        return { to: 'name', toId: toIds[at % toIds.length], lane, body: [0, 1], ...more(at) };
      });
      const text = `SELECT ${schema}.actor_mail_1(0, '[]', $1, $2, 'x', $3)`;
      await first(text, { name: kind }, JSON.stringify(sent), startMs);
    },
    /** One commit that handles the first messages, or gives them an error. */
    async serve(count: number, more: object = {}): Promise<void> {
      const text = `SELECT ARRAY(SELECT first::int FROM ${lanes} ORDER BY retry, first LIMIT ${count})`;
      const taken = (await first(text)).map((number: number) => ({ number, ...more }));
      await first(
        `SELECT ${schema}.actor_mail_1($1, $2, '{}', '[]', 'x', $3)`,
        kind,
        JSON.stringify(taken),
        startMs,
      );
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
    parked: () => first(`SELECT count(*)::int FROM ${lanes} AND due >= ${parkedDueMin}`),
    /** As if a commit had served them, and skipped the next. */
    deleteAwake: () => first(`DELETE FROM ${lanes} AND due < ${parkedDueMin}`),
  };
}

/** How many lanes the polls write in the 10 s after `afterMs`. */
async function claimsOf(lanes: ReturnType<typeof newLanes>, afterMs: number): Promise<number> {
  let claims = 0;
  for (let ms = afterMs; ms < afterMs + 10_000; ms += 500) claims += (await lanes.poll(ms)).written;
  return claims;
}

const hub = ['hub'];

describe.each([
  ['ready lanes', () => ({})],
  ['lanes whose retry is due', () => ({ retry: startMs, attempts: 1 })],
])('%s', (_, more) => {
  test.each([1, 15, 100])('to %i receivers are claimed no more often if they are many', async (count) => {
    const ids = Array.from({ length: count }, (_, at) => `hub${at}`);
    const lanes = newLanes();
    for (let sent = 0; sent < 1_500; sent += 100) await lanes.send(ids, 100, more);
    await claimsOf(lanes, 0);
    // One lane of each receiver is claimed every 2 s.
    expect(await claimsOf(lanes, 10_000)).toBe(5 * count);
  });

  test('are found when a claim expires, however many of them were served', async () => {
    const lanes = newLanes();
    await lanes.send(hub, 10, more);
    await lanes.poll(0);
    for (const [at, count] of [1, 3, 5].entries()) {
      await lanes.serve(count);
      expect((await lanes.poll(2_000 * (at + 1))).written).toBe(1);
    }
  });

  test('that are all parked are found by a search from the start', async () => {
    const lanes = newLanes();
    await lanes.send(['hub', 'port'], 200, more);
    await lanes.poll(0);
    await lanes.deleteAwake();
    expect((await lanes.poll(60_000)).written).toBe(0);
    expect(Object.keys((await lanes.poll(60_000, 0)).starts).sort()).toEqual(['hub', 'port']);
  });
});

test('a search from the start wakes a bounded number of receivers, and later ones wake the others', async () => {
  const lanes = newLanes();
  const ids = Array.from({ length: 1_500 }, (_, at) => `hub${at}`);
  await lanes.send(ids, 2 * ids.length);
  await lanes.deleteAwake();
  expect((await lanes.poll(0, 0)).written).toBeLessThanOrEqual(1_024);
  for (let at = 1; at <= 20 && (await lanes.parked()) > 0; at++) await lanes.poll(30_000 * at, 0);
  expect(await lanes.parked()).toBe(0);
});

test('the claims of waiting lanes level off while further senders keep coming', async () => {
  const lanes = newLanes();
  const claims = [];
  for (let ms = 0; ms < 20_000; ms += 500) {
    await lanes.send(hub, 20);
    claims.push((await lanes.poll(ms)).written);
  }
  expect(Math.max(...claims)).toBeLessThanOrEqual(3);
});

test('of the many lanes of one commit, polls claim only the first of each receiver', async () => {
  const lanes = newLanes();
  await lanes.send(['hub', 'port'], 1_000);
  const starts = { hub: await lanes.startOf('hub'), port: await lanes.startOf('port') };
  expect(await lanes.poll(0)).toEqual({ written: 2, starts });
});

test('a lane that waits for its retry holds up no other', async () => {
  const lanes = newLanes();
  const [stuck, error] = [{ lane: '1'.padStart(32, '0') }, { error: [0, 1], retry: startMs + 60_000 }];
  await lanes.send(hub, 2);
  await lanes.serve(1, error);
  expect((await lanes.poll(2_000)).written).toBe(1);
  await lanes.serve(1);
  await lanes.send(hub, 3, (at) => (at === 0 ? stuck : {}));
  expect((await lanes.poll(2_000)).written).toBe(1);
});

test('the health sees parked lanes that nobody serves', async () => {
  const lanes = newLanes();
  await lanes.send(hub, 1_000);
  await claimsOf(lanes, 0);
  const oldest = await first('SELECT direct.actor_oldest_1($1, $2, 1)', lanes.kind, startMs + 60_000);
  expect(oldest.message).toMatchObject({ toId: btoa('hub') });
});

test('the routines of an earlier release claim parked lanes at once', async () => {
  const dump = readFileSync(new URL('./format-2.sql', import.meta.url), 'utf8');
  await server.sql('SET ROLE shop', dump.replaceAll('quorate', 'earlier'));
  const lanes = newLanes('earlier');
  await lanes.send(hub, 3);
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
