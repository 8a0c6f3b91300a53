/** A read that proves itself in one query answers as the ordinary path does, and only while that would. */
import { afterAll, expect, test } from 'vitest';
import { onRows, patient, Site } from './site.ts';

const site = new Site();
afterAll(() => site[Symbol.asyncDispose]());

const hex = (text: string): string => `\\x${Buffer.from(text).toString('hex')}`;
const marked = 'defaults states keys wakes collections entries lanes messages outboxes jobs'.split(' ');

test('short reads answer like the ordinary path, and leave every doubt to it', async () => {
  const server = await site.server('fsync=off');
  const { actors, cluster } = await site.app(onRows(server));
  await actors.at('ada', { ...patient, idempotencyKey: 'once' }).charge();
  await cluster.stop();
  const session = await site.session(server);
  const value = async (text: string, values: unknown[] = []) =>
    (await session.query({ text: `SELECT ${text}`, values, rowMode: 'array' })).rows[0]?.[0];
  await session.query('SET search_path = quorate');
  const owner = await value("cluster FROM actor_kinds WHERE name = ''");
  const kind = await value("kind FROM actor_kinds WHERE name = 'account'");
  const defaultsVersion = await value(`sum(version)::text FROM actor_defaults WHERE kind = ${kind}`);
  const { home, pass, markers, places } = await value("actor_check_1('/app', $1, '[]')", [owner]);
  const seen = await value(`actor_counts_1(${home})`);
  const caller = { prefix: '/app', cluster: owner, home, pass, markers, writer: 'reader', seen };
  const [ada, nobody] = [{ id: hex('ada') }, { id: hex('nobody') }];
  const keyed = ['once', 'never'].map((key) => [ada, { ...ada, key: hex(key) }]);
  const loads = [[ada], [nobody], ...keyed].map((wanted) => ['load', { wanted, defaultsVersion }] as const);
  const gets = [[ada], [nobody], [ada, nobody], [{ ...ada, wantsSizes: true }]].map(
    (wanted) => ['inspect', { subject: 'actors', wanted }] as const,
  );
  const ask = ([routine, request]: readonly [string, object], more: object) =>
    value("actor_serve_1($1, $2, $3, '')", [routine, { ...caller, ...more }, { kind, ...request }]);

  // Only the ordinary path appends the server's time to the result and the counts.
  const expected = [];
  for (const read of [...loads, ...gets]) expected.push((await ask(read, {})).slice(0, 2));
  await session.query(
    "CREATE OR REPLACE FUNCTION actor_admit_1(caller jsonb) RETURNS void LANGUAGE plpgsql AS 'BEGIN RAISE ''ordinary''; END'",
  );
  for (const read of [...loads, ...gets]) expect(await ask(read, { places })).toEqual(expected.shift());

  const doubts = [
    ...marked.map((table) => `DELETE FROM actor_${table} WHERE kind = ${home}`),
    ...marked.map((table) => `UPDATE actor_${table} SET kind = kind WHERE kind = ${home}`),
    `DELETE FROM keys WHERE key = '@rows/${home}'`,
    `DELETE FROM commits WHERE prefix = '@rows/${home}'`,
    'TRUNCATE actor_writers',
    'DELETE FROM actor_commits',
    "UPDATE keys SET revision = revision + 1000 WHERE key = '/app/@/id'",
    ...['{"takeover": {}}', '{"process": ""}', '{"breaks": [{"timeMs": 1}]}'].map(
      (change) => `UPDATE prefixes SET standing = standing || '${change}' WHERE prefix = '/app'`,
    ),
    `SELECT actor_remove_1(${kind})`,
    'SET TRANSACTION READ ONLY',
  ];
  const expectOrdinary = async (doubt: string, read: readonly [string, object]): Promise<void> => {
    await session.query(`BEGIN; ${doubt}`);
    await expect(ask(read, { places }), doubt).rejects.toThrow('ordinary');
    await session.query('ROLLBACK');
  };
  for (const doubt of doubts) for (const read of [...loads, ...gets]) await expectOrdinary(doubt, read);
  for (const read of loads) {
    await expectOrdinary(`SELECT actor_queue_1(${kind}, 'other', '{ada,nobody}', 5000)`, read);
    await expectOrdinary(`UPDATE actor_defaults SET version = version + 1 WHERE kind = ${kind}`, read);
  }
}, 120_000);
