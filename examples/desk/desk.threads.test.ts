// @module-tag slow
/** The code of the guide on queries. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'quorate/browser';
import { jumpHash } from 'quorate/services';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { installIn } from '../run-example.ts';
import { Taken } from './actors/email.ts';
import { wordsOf } from './actors/ticket.ts';
import { showTickets } from './list.ts';

const [root, app] = [join(import.meta.dirname, '../..'), mkdtempSync(join(tmpdir(), 'quorate-desk-'))];
cpSync(join(import.meta.dirname, 'actors'), join(app, 'actors'), { recursive: true });
installIn(app);
process.chdir(app);
const { quorate } = await import('./quorate.ts');
const { api } = await import('./api.ts');
const { actors } = await quorate.open();
afterAll(async () => {
  await quorate.close();
  process.chdir(root);
  rmSync(app, { recursive: true, force: true });
});

const patiently = { timeout: 30_000 };
const idsOf = (found: readonly { id: string }[] = []) => found.map(({ id }) => id);
/** Tickets of one millisecond are sorted by these. */
const idsFor = (owner: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${owner}-${100 + at}`);

async function create(owner: string, count: number): Promise<string[]> {
  const ids = idsFor(owner, count);
  for (const id of ids) await actors.ticket.at(id).create(owner, `Ticket ${id}`);
  return ids;
}

test('a list has pages and a count, and can be followed', async () => {
  const ids = await create('ada', 25);
  const { actors } = await quorate.open();
  const page = await actors.ticket.query('byOwner', { prefix: ['ada', true], limit: 20, countUpTo: 1_000 });
  expect([idsOf(page.actors), page.count]).toEqual([ids.slice(0, 20), 25]);

  const second = await actors.ticket.query('byOwner', { prefix: ['ada', true], limit: 20, after: page.next });
  expect([idsOf(second.actors), second.next]).toEqual([ids.slice(20), undefined]);

  const from = Date.now() - 7 * 86_400_000;
  const recent = await actors.ticket.query('byOwner', { prefix: ['ada', true], from, reverse: true });
  expect(idsOf(recent.actors)).toEqual(ids.toReversed());

  const show = vi.fn((count?: number) => count === 25 && actors.ticket.at('ada-100').close('ada'));
  for await (const { count } of actors.ticket.watchQuery('byOwner', {
    prefix: ['ada', true],
    limit: 0,
    countUpTo: 99,
  })) {
    await show(count);
    if (count === 24) break;
  }
  expect(show.mock.calls).toEqual([[25], [24]]);
});

test('a page loads more, and stays live', async () => {
  const [ids] = await Promise.all([create('alan', 30), create('grace', 1)]);
  const headers = () => ({ authorization: 'Bearer token-of-alan' });
  const client = connect<typeof api>('http://localhost/api', { fetch: api.fetch, headers });
  const shown: unknown[] = [];
  const list = showTickets(client, (view) => shown.push([idsOf(view?.tickets), view?.hasMore]));
  onTestFinished(list.close);
  await vi.waitFor(() => expect(shown).toHaveLength(1), patiently);
  list.loadMore();
  await vi.waitFor(() => expect(shown).toHaveLength(2), patiently);
  await actors.ticket.at('alan-129').close('alan');
  await vi.waitFor(() => expect(shown).toHaveLength(3), patiently);
  expect(shown).toEqual([
    [ids.slice(0, 20), true],
    [ids, false],
    [ids.slice(0, 29), false],
  ]);
});

test('a user can neither take over nor close the ticket of another', async () => {
  const clientOf = (user: string) =>
    connect<typeof api>('http://localhost/api', {
      fetch: api.fetch,
      headers: () => ({ authorization: `Bearer token-of-${user}` }),
    });
  const [own, other] = [clientOf('grace').ticket.at('g1'), clientOf('alan').ticket.at('g1')];
  const refused = { code: 'REFUSED' };
  await expect(other.close()).rejects.toMatchObject(refused);
  expect(await actors.ticket.get('g1')).toBeUndefined();
  await own.create('No paper');
  await expect(other.create('Mine now')).rejects.toMatchObject(refused);
  await expect(other.close()).rejects.toMatchObject(refused);
  await own.close();
  expect(await actors.ticket.get('g1')).toMatchObject({ owner: 'grace', title: 'No paper', isOpen: false });
});

test('a backup is an export of the tickets, as the reference on tables shows', async () => {
  await create('eve', 2);
  await (await quorate.open()).cluster.backup(join(app, 'export'));
  const command = 'actors ticket --directory export --json --limit 1000000'.split(' ');
  const output = execFileSync(process.execPath, [join(root, 'packages/cli/bin/quorate.js'), ...command]);
  const { items, hasMore } = JSON.parse(`${output}`).actors;
  expect([idsOf(items), hasMore]).toEqual([expect.arrayContaining(idsFor('eve', 2)), false]);
  expect(items).toContainEqual(expect.objectContaining({ state: expect.objectContaining({ owner: 'eve' }) }));
});

test('an email address goes to one user', async () => {
  const claim = (address: string, user: string) => actors.email.at(address.trim().toLowerCase()).claim(user);

  const outcomes = [claim('Kim@example.com', 'one'), claim(' kim@example.com', 'two')];
  const refusals = await Promise.all(outcomes.map((outcome) => outcome.catch(Taken.from)));
  expect(refusals).toMatchObject([undefined, { code: 'TAKEN' }]);
  await actors.email.at('kim@example.com').release('two');
  await claim('kim@example.com', 'one');
  await actors.email.at('kim@example.com').release('one');
  await claim('kim@example.com', 'two');
});

test('a search finds the tickets that have all words', async () => {
  async function* search(owner: string, text: string) {
    const [longest, ...others] = wordsOf(text).toSorted((one, other) => other.length - one.length);
    if (longest === undefined) return;
    let after: string | undefined;
    do {
      const page = await actors.ticket.query('byWord', { prefix: [owner, longest], reverse: true, after });
      yield* page.actors.filter(({ state }) => others.every((word) => state.words.includes(word)));
      after = page.next;
    } while (after !== undefined);
  }

  await actors.ticket.at('s1').create('sam', 'The printer is on fire!');
  await actors.ticket.at('s2').create('sam', 'Printer, printer: no paper');
  await actors.ticket.at('s3').create('sue', 'My printer');
  const found = [];
  for (const text of ['PRINTER', 'fire printer', 'print', '?'])
    for await (const { id } of search('sam', text)) found.push(`${text}: ${id}`);
  expect(found).toEqual(['PRINTER: s2', 'PRINTER: s1', 'fire printer: s1']);
});

test('the beginning of any word finds a contact once', async () => {
  async function suggest(owner: string, typed: string) {
    const [start = ''] = wordsOf(typed);
    return (await actors.contact.query('byPrefix', { prefix: [owner, start], limit: 10 })).actors;
  }

  await actors.contact.at('c1').save('sam', 'Lola Lovelace');
  await actors.contact.at('c2').save('sam', 'Ada Long');
  await actors.contact.at('c3').save('sam', '𠮷田');
  await actors.contact.at('c4').save('sue', 'Lord Byron');
  const found = [];
  for (const typed of ['LO', 'lov', 'lovelace', '𠮷', 'lace', '?'])
    found.push(idsOf(await suggest('sam', typed)));
  expect(found).toEqual([['c2', 'c1'], ['c1'], ['c1'], ['c3'], [], []]);
});

test("a tenant's query and list have only its own tickets", async () => {
  await actors.ticket.at('acme2/17').create('acme2', 'Hello');

  await actors.ticket.at('acme/17').create('acme', 'No paper');
  const page = await actors.ticket.query('byOwner', { prefix: ['acme', true] });
  expect(idsOf(page.actors)).toEqual(['acme/17']);
  const listed = [];
  for await (const { id } of actors.ticket.list('acme/')) listed.push(id);
  expect(listed).toEqual(['acme/17']);
});

test("a tenant's tickets are in one partition", async () => {
  const partitions = [actors['ticket.0'], actors['ticket.1']];
  const ticketsOf = (tenant: string) =>
    partitions[jumpHash(tenant, partitions.length)] as typeof actors.ticket;

  for (const other of ['b', 'c', 'd', 'e', 'f'])
    await ticketsOf(other).at(`${other}/17`).create(other, 'Hello');

  await ticketsOf('acme').at('acme/17').create('acme', 'No paper');
  const page = await ticketsOf('acme').query('byOwner', { prefix: ['acme', true] });
  expect(idsOf(page.actors)).toEqual(['acme/17']);
  for (const partition of partitions) expect((await partition.query('byOwner')).actors).not.toEqual([]);
});
