/** Queries through the releases of an app. The log and the rows run the same cases. */
import type { Cluster } from '@quorate/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import type { Clock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { expect } from 'vitest';
import { dropUnusedIndexes, hourMs } from '../../../src/actors/caller/unused-indexes.ts';
import { type Head, unpackHead } from '../../../src/actors/indexes/index-head.ts';
import { readHeads, reindex } from '../../../src/actors/indexes/index-upkeep.ts';
import { type ActorGroup, effectsVersion } from '../../../src/actors/message.ts';
import { ActorEditor } from '../../../src/inspection/actor-editor.ts';
import { IndexInspector } from '../../../src/inspection/index-inspector.ts';
import { findRunningActors } from '../../../src/inspection/running-actors.ts';
import { idsOf, patient, store, type Tickets } from './desk.ts';

/** Stops the former release, and starts this one on the same data. */
export type Deploy = (release: string) => Promise<{ cluster: Cluster; tickets: Tickets }>;

const ofOwner = (tickets: Tickets, owner: string) => tickets.query('byOwner', { prefix: [owner] }, patient);
const words = (length: number) => Array.from({ length }, (_, at) => `w${at}`);
export const ranked = (count: number, fields: object) =>
  Object.fromEntries(Array.from({ length: count }, (_, rank) => [`t${rank}`, { rank, ...fields }]));

export function groupOf(cluster: Cluster): Promise<ActorGroup> {
  const options = { ...patient, stateMachine: 'tickets', version: effectsVersion };
  return environmentOf(cluster).openRows?.('tickets', patient) ?? cluster.openGroup('tickets', options);
}

/** Runs the upkeep of code without indexes for so many hours, which take no time. */
async function runFor(hours: number, cluster: Cluster, fromMs: number, migrations = 0): Promise<void> {
  const ending = new AbortController();
  let passed = 0;
  const clock = {
    wallMs: () => fromMs + passed * hourMs,
    after: (_: number, run: () => void) =>
      cluster.clock.after(0, () => (passed++ < hours ? run() : ending.abort())),
  };
  const retrying = { clock: clock as Clock, signal: ending.signal, warn: expect.unreachable };
  await dropUnusedIndexes(await groupOf(cluster), new Set(), migrations, retrying);
}

async function headsOf(cluster: Cluster) {
  return Array.from((await readHeads(await groupOf(cluster), patient))?.values() ?? [], unpackHead);
}

/** Waits for the work that a release does in the background after `open`. */
async function untilHeads(
  cluster: Cluster,
  field: 'openedWith' | 'deletedAt',
  value: number,
  name?: string,
): Promise<void> {
  const lags = (head: Head): boolean => head[field] !== value && head.name === (name ?? head.name);
  for (let looks = 0; (await headsOf(cluster)).some(lags); looks++) {
    expect(looks, `${field} becomes ${value}`).toBeLessThan(1_000);
    await pause(cluster.clock, 20);
  }
}

/** What `quorate actors tickets ID --set` does, or `--remove` without a state. */
async function repair(cluster: Cluster, id: string, state?: object): Promise<void> {
  const inspector = await (await findRunningActors(cluster, patient)).inspect('tickets');
  const editor = new ActorEditor(inspector, patient);
  const revision = (await inspector.actor(id))?.revision ?? 0;
  await (state === undefined ? editor.remove(id, revision) : editor.set(id, revision, state));
}

const problemsOf = async (cluster: Cluster) => (await cluster.health(patient)).problems.join();

/** No process may have the tickets open, because it could finish the scan. */
export async function expectBackfillInMetrics(cluster: Cluster): Promise<void> {
  expect(await cluster.prometheus(patient)).not.toContain('backfill_actors{');
  await reindex(await groupOf(cluster), patient);
  expect(await cluster.prometheus(patient)).toContain(
    'quorate_actor_index_backfill_actors{definition="tickets"} 0',
  );
}

export const cases: Record<string, (deploy: Deploy) => Promise<void>> = {
  async 'values sort within their types, and a range keeps to the type of its bound'(deploy) {
    const { tickets } = await deploy('indexed');
    const sorted = [
      null,
      false,
      true,
      -1,
      2,
      'a',
      'b',
      new Date(-1),
      new Date(9),
      -300n,
      -2n,
      0n,
      256n,
      Number.NaN,
    ];
    const ids = sorted.map((_, at) => `t${99 - at}`);
    await store(tickets, Object.fromEntries(sorted.map((due, at) => [ids[at], { due }])));
    const dues = async (range: object) =>
      (await tickets.query('byDue', range, patient)).actors.map(({ state }) => state.due);
    expect(await dues({})).toEqual(sorted);
    expect(await dues({ prefix: [null] })).toEqual([null]);
    expect(await dues({ to: 2 })).toEqual([-1]);
    expect(await dues({ from: new Date(0) })).toEqual([new Date(9)]);
    expect(await dues({ to: 1n, reverse: true })).toEqual([0n, -2n, -300n]);
    const refused = [
      { prefix: [undefined] },
      { prefix: [Number.NaN] },
      { from: 1, to: 'a' },
      { to: '日'.repeat(43) },
    ];
    for (const range of [...refused, { from: null }, { limit: 1_001 }, { where: 1 }])
      await expect(dues(range)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    await expect(tickets.query('byTag', {}, patient)).rejects.toThrow('one item of the array tags');
  },

  async 'a handler cannot store what no query could select, unless its actor has it already'(deploy) {
    let { tickets } = await deploy('plain');
    await store(tickets, { old: { due: ['x'] } });
    ({ tickets } = await deploy('indexed'));
    for (const fields of [{ due: ['x'] }, { due: {} }, { tags: new Set(['x']) }, { tags: ['x', {}] }])
      await expect(store(tickets, { fresh: fields })).rejects.toThrow(
        `no query could select state.${Object.keys(fields)}`,
      );
    await store(tickets, { old: { owner: 'ada' }, fresh: { due: new Date(1), tags: [new Date(1), null] } });
    expect(idsOf(await tickets.query('byDue', {}, patient))).toEqual(['fresh', 'old']);
  },

  async 'a cursor hides its values, and only its own index takes it'(deploy) {
    const { tickets } = await deploy('indexed');
    await store(tickets, { secret: { owner: 'hidden' }, other: { owner: 'z' } });
    const { next = '' } = await tickets.query('byOwner', { limit: 1 }, patient);
    expect(Buffer.from(next, 'base64url').toString('latin1')).not.toMatch(/hidden|secret/);
    expect((await tickets.query('byOwner', { limit: 1 }, patient)).next).toBe(next);
    expect(idsOf(await tickets.query('byOwner', { prefix: ['zz'], after: next }, patient))).toEqual([]);
    const foreign = { code: 'ERR_CURSOR_INVALID' };
    await expect(tickets.query('byDue', { after: next }, patient)).rejects.toMatchObject(foreign);
    for (const after of ['', next.slice(4)])
      await expect(tickets.query('byOwner', { after }, patient)).rejects.toMatchObject(foreign);
  },

  async 'a page has its limit of large states, and a live page that cannot have it fails'(deploy) {
    const { tickets } = await deploy('indexed');
    await store(tickets, ranked(12, { note: 'x'.repeat(500_000) }));
    expect((await tickets.query('byOwner', { limit: 8 }, patient)).actors).toHaveLength(8);
    const cut = await tickets.query('byOwner', {}, patient);
    const rest = await tickets.query('byOwner', { after: cut.next }, patient);
    expect([cut.actors.length, rest.actors.length]).toEqual([9, 3]);
    const live = tickets.watchQuery('byOwner', {}, patient)[Symbol.asyncIterator]();
    await expect(live.next()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  },

  async 'a backfill takes whatever is stored, and a rollback is repaired'(deploy) {
    let { tickets } = await deploy('plain');
    await store(tickets, { ...ranked(600, { owner: 'ada' }), wordy: { tags: words(1_001) } });
    ({ tickets } = await deploy('indexed'));
    const countOf = async (owner: string) =>
      (await tickets.query('byOwner', { prefix: [owner], limit: 0, countUpTo: 999 }, patient)).count;
    expect(await countOf('ada')).toBe(600);
    await store(tickets, { wordy: { note: 'closed' } });
    expect(idsOf(await tickets.query('byTag', { prefix: ['w1000'] }, patient))).toEqual(['wordy']);
    await expect(store(tickets, { wordy: { tags: words(1_002) } })).rejects.toThrow('at most 1000 distinct');

    ({ tickets } = await deploy('plain'));
    await store(tickets, ranked(300, { owner: 'bo' }));
    await tickets.at('t599', patient).remove();
    ({ tickets } = await deploy('indexed'));
    expect([await countOf('ada'), await countOf('bo')]).toEqual([299, 300]);
  },

  async 'an actor whose record fits into no command stalls no scan, and can be found and called'(deploy) {
    let { tickets } = await deploy('plain');
    // Each tag is cut and gets a hash, so the record has 1.36 MB. With many short tags, a busy machine would interrupt the handler.
    const tags = Array.from({ length: 7_800 }, (_, at) => `${at}`.padEnd(129, 'x'));
    await store(tickets, { huge: { owner: 'bo', tags }, later: { owner: 'ada' } });
    ({ tickets } = await deploy('indexed'));
    expect(idsOf(await ofOwner(tickets, 'ada'))).toEqual(['later']);
    await store(tickets, { huge: { owner: 'ada' } });
    expect(idsOf(await ofOwner(tickets, 'ada'))).toEqual(['huge', 'later']);
    expect(idsOf(await tickets.query('byTag', { prefix: [tags[7] as string] }, patient))).toEqual(['huge']);
  },

  async 'a migration of other fields hides no actor, even if it throws or is rolled back'(deploy) {
    let { tickets, cluster } = await deploy('indexed');
    await store(tickets, { a: { owner: 'ada', note: ' a ' }, broken: { owner: 'bo', note: null } });
    await ofOwner(tickets, 'ada');
    await tickets.query('byTag', { prefix: [''] }, patient);
    const heads = (await headsOf(cluster)).map((head) => ({ ...head, openedWith: 1, deletedAt: 2 }));
    ({ tickets, cluster } = await deploy('trimmed'));
    expect((await ofOwner(tickets, 'ada')).actors).toMatchObject([{ id: 'a', state: { note: 'a' } }]);
    const [broken] = (await ofOwner(tickets, 'bo')).actors;
    expect(() => broken?.state).toThrow('migrations[0] failed for the actor "broken"');
    await untilHeads(cluster, 'openedWith', 1);
    await runFor(0, cluster, 0, 1);
    expect(await headsOf(cluster), 'no scan, also if the next release lacks the indexes').toEqual(heads);
    await store(tickets, { a: { rank: 1 } });
    ({ tickets } = await deploy('indexed'));
    expect(idsOf(await tickets.query('byOwner', {}, patient))).toEqual(['a', 'broken']);
  },

  async 'a migration that changes an indexed field fails its actor'(deploy) {
    let { tickets } = await deploy('indexed');
    await store(tickets, { a: { owner: 'ada' }, b: { owner: 'BO' } });
    await ofOwner(tickets, 'ada');
    ({ tickets } = await deploy('shouting'));
    const advice = 'it changes a field of the index "byOwner"';
    await expect(tickets.get('a', patient)).rejects.toThrow(advice);
    await expect(store(tickets, { a: {} })).rejects.toThrow(advice);
    await store(tickets, { b: { rank: 1 } });
    expect((await ofOwner(tickets, 'BO')).actors).toMatchObject([{ state: { rank: 1 } }]);
  },

  async 'an index that is declared again takes the migrations from in between'(deploy) {
    let { tickets, cluster } = await deploy('indexed');
    await store(tickets, { a: { owner: 'ada' }, b: { owner: 'ada' }, c: { owner: 'ada' } });
    await ofOwner(tickets, 'ada');
    // This attempt to change the field is rolled back.
    await untilHeads((await deploy('shouting')).cluster, 'openedWith', 1);
    await untilHeads((await deploy('indexed')).cluster, 'openedWith', 0);
    ({ tickets, cluster } = await deploy('deleted'));
    await untilHeads(cluster, 'deletedAt', 1);
    await store(tickets, { a: {} });
    ({ tickets } = await deploy('shouting'));
    await store(tickets, { b: {} });
    expect(idsOf(await ofOwner(tickets, 'ADA'))).toEqual(['a', 'b', 'c']);
    expect(await tickets.get('c', patient)).toMatchObject({ owner: 'ADA' });
  },

  async 'the stored indexes tell their fields, and which of them the latest code has'(deploy) {
    const currentAfter = async (release: string, expected: string[]): Promise<void> => {
      const { cluster } = await deploy(release);
      const group = await groupOf(cluster);
      const current = async () =>
        (await IndexInspector.all(group, patient)).flatMap((one) =>
          one.isSuperseded ? [] : `${one.fields}`,
        );
      for (let looks = 0; looks < 1_000 && (await current()).length !== expected.length; looks++)
        await pause(cluster.clock, 20);
      expect(await current()).toEqual(expected);
    };
    await currentAfter('indexed', ['due', 'owner,rank', 'tags,rank']);
    await currentAfter('onlyByDue', ['due']);
    await currentAfter('indexed', ['due', 'owner,rank', 'tags,rank']);
  },

  async 'an index can come back together with a migration of its field'(deploy) {
    let { tickets, cluster } = await deploy('indexed');
    await store(tickets, { a: { owner: 'ada' }, b: { owner: 'ada' } });
    await ofOwner(tickets, 'ada');
    ({ cluster } = await deploy('onlyByDue'));
    await untilHeads(cluster, 'deletedAt', 1, 'byOwner');
    ({ tickets, cluster } = await deploy('shouting'));
    await store(tickets, { b: {} });
    expect(idsOf(await ofOwner(tickets, 'ADA'))).toEqual(['a', 'b']);
    expect(await headsOf(cluster)).toContainEqual(expect.objectContaining({ name: 'byDue', round: 0 }));
  },

  async 'an index that has been unused for two hours also takes the migrations that it had refused'(deploy) {
    const first = await deploy('indexed');
    await store(first.tickets, { a: { owner: 'ada' } });
    await ofOwner(first.tickets, 'ada');
    await untilHeads((await deploy('shouting')).cluster, 'openedWith', 1);
    await runFor(2, (await deploy('deleted')).cluster, 0, 1);
    expect(idsOf(await ofOwner((await deploy('shouting')).tickets, 'ADA'))).toEqual(['a']);
  },

  async 'the rollback of a deletion scans nothing, and the deletion is forgotten'(deploy) {
    const first = await deploy('indexed');
    await store(first.tickets, { a: { owner: 'ada' } });
    await ofOwner(first.tickets, 'ada');
    const { cluster } = await deploy('plain');
    await runFor(0, cluster, cluster.clock.wallMs() - 3 * hourMs, 1);
    await untilHeads(cluster, 'deletedAt', 1);
    await untilHeads((await deploy('indexed')).cluster, 'deletedAt', 0);
    const later = await deploy('trimmed');
    expect(idsOf(await ofOwner(later.tickets, 'ada'))).toEqual(['a']);
    expect((await headsOf(later.cluster)).map(({ round }) => round)).toEqual([0, 0, 0]);
  },

  async 'actors that a new index cannot take fail only its queries, which say how to repair them'(deploy) {
    const broken = { owner: 'ada', note: null };
    const { tickets: first } = await deploy('onlyByDue');
    await store(first, { a: { owner: 'ada' }, b: broken, '$(c)': broken });
    await first.query('byDue', {}, patient);
    const { tickets, cluster } = await deploy('trimmed');
    const lacks = (id: string, word: string) =>
      expect(ofOwner(tickets, 'bo')).rejects.toMatchObject({
        code: 'ERR_UPGRADE_PENDING',
        message: expect.stringContaining(`lacks the actor "${id}": migrations[0] failed`),
        stack: expect.stringContaining(`quorate actors tickets ${word} --set FILE --if-revision N`),
      });
    await lacks('$(c)', 'ID');
    expect(idsOf(await tickets.query('byDue', {}, patient))).toEqual(['$(c)', 'a', 'b']);
    await repair(cluster, '$(c)');
    await lacks('b', 'b');
    await repair(cluster, 'b', { owner: 'ada', note: '' });
    expect(idsOf(await ofOwner(tickets, 'ada'))).toEqual(['a', 'b']);
  },

  async 'the health names an actor that fails an index until it is repaired, although nobody queries'(
    deploy,
  ) {
    await store((await deploy('plain')).tickets, { a: { owner: 'ada' }, b: { owner: 'ada', note: null } });
    const { cluster } = await deploy('trimmed');
    const problem = 'queries of the index "byOwner" of the actors "tickets" fail (it lacks the actor "b": ';
    for (let looks = 0; !(await problemsOf(cluster)).includes(problem); looks++) {
      expect(looks, 'the scan reaches the actor').toBeLessThan(1_000);
      await pause(cluster.clock, 20);
    }
    expect((await cluster.health(patient)).status).toBe('degraded');
    await repair(cluster, 'b', { owner: 'ada', note: '' });
    expect(await problemsOf(cluster)).not.toContain('queries of the index');
    await repair(cluster, 'b', { owner: 'ada', note: null });
    expect(await problemsOf(cluster)).toContain(problem);
  },

  async 'if too many actors cannot be indexed for a page, the error still names one'(deploy) {
    await store((await deploy('plain')).tickets, ranked(257, { note: null }));
    const { tickets } = await deploy('trimmed');
    const failure = () => tickets.query('byOwner', {}, { timeoutMs: 500 }).then(String, String);
    for (let tries = 0; !(await failure()).includes('quorate actors tickets t0 --set'); tries++)
      expect(tries).toBeLessThan(60);
  },

  async 'a scan leaves no former entry of an actor whose new record fits into no command'(deploy) {
    await store((await deploy('plain')).tickets, { a: {} });
    const tagged = async (tickets: Tickets, tag: number) =>
      idsOf(await tickets.query('byTag', { prefix: [tag as never] }, patient));
    expect(await tagged((await deploy('oneTag')).tickets, 0)).toEqual(['a']);
    const { tickets, cluster } = await deploy('manyTags');
    await reindex(await groupOf(cluster), patient);
    expect(await tagged(tickets, 7)).toEqual(['a']);
  },

  async 'lists agree with get about defaults'(deploy) {
    await store((await deploy('plain')).tickets, { old: {} });
    const ofPriority = async (tickets: Tickets, priority: string) =>
      idsOf(await tickets.query('byPriority', { prefix: [priority] }, patient));
    let { tickets } = await deploy('low');
    await store(tickets, { unset: { priority: 'none' } });
    await tickets.at('unset', patient).unset('priority');
    expect(await ofPriority(tickets, 'low')).toEqual(['old', 'unset']);
    await store((await deploy('plain')).tickets, { later: {} });
    ({ tickets } = await deploy('high'));
    expect(await ofPriority(tickets, 'high')).toEqual(['later', 'old']);
    // The call that deleted the field has stored its default.
    expect(await ofPriority(tickets, 'low')).toEqual(['unset']);
    expect(await tickets.get('unset', patient)).toMatchObject({ priority: 'low' });
    expect(await tickets.get('old', patient)).toMatchObject({ priority: 'high' });
  },

  async 'an edited migration never lists a wrong actor, and its omissions are found'(deploy) {
    await store((await deploy('plain')).tickets, { a: {} });
    const ofLead = async (tickets: Tickets, lead: string) =>
      idsOf(await tickets.query('byLead', { prefix: [lead] }, patient));
    expect(await ofLead((await deploy('ada')).tickets, 'ada')).toEqual(['a']);
    const edited = await deploy('bo');
    expect([await ofLead(edited.tickets, 'ada'), await ofLead(edited.tickets, 'bo')]).toEqual([[], ['a']]);
    const { tickets } = await deploy('ada');
    for await (const page of tickets.watchQuery('byLead', { prefix: ['ada'] }, patient))
      if (page.actors.length > 0) break;
  },

  async 'a migration whose result varies is stored'(deploy) {
    await store((await deploy('plain')).tickets, { a: {} });
    const { tickets } = await deploy('random');
    const lead = (await tickets.query('byLead', {}, patient)).actors[0]?.state.lead ?? '';
    expect(idsOf(await tickets.query('byLead', { prefix: [lead] }, patient))).toEqual(['a']);
  },

  async 'a forced scan shows in the health until a process of the app has finished it'(deploy) {
    const first = await deploy('indexed');
    await store(first.tickets, { a: { owner: 'ada' } });
    await ofOwner(first.tickets, 'ada');
    await first.tickets.close();
    const group = await groupOf(first.cluster);
    expect((await reindex(group, patient)).sort()).toEqual(['byDue', 'byOwner', 'byTag']);
    expect(await problemsOf(first.cluster)).toContain('builds the index');
    await expect(group.propose([13, { heads: [['short', null, '']], actors: [] }], patient)).rejects.toThrow(
      'heads',
    );
    const { tickets, cluster } = await deploy('indexed');
    expect(idsOf(await ofOwner(tickets, 'ada'))).toEqual(['a']);
    expect(await problemsOf(cluster)).not.toContain('builds the index');
  },

  async 'an index is dropped after a week of code without it, and can come back'(deploy) {
    const first = await deploy('indexed');
    await store(first.tickets, {
      a: { owner: 'ada', tags: words(1_000) },
      b: { tags: words(1_000) },
      c: { tags: words(99) },
    });
    const { next } = await first.tickets.query('byOwner', { limit: 1 }, patient);
    const { cluster, tickets: plain } = await deploy('plain');
    const stored = async () => (await readHeads(await groupOf(cluster), patient))?.size;
    await runFor(7 * 24 - 1, cluster, 0);
    expect(await stored()).toBe(3);
    await runFor(1, cluster, 1_000 * hourMs);
    expect(await stored()).toBe(0);
    await plain.at('b', patient).remove();
    const { tickets } = await deploy('indexed');
    expect(idsOf(await tickets.query('byTag', { prefix: ['w999'] }, patient))).toEqual(['a']);
    await expect(tickets.query('byOwner', { after: next }, patient)).rejects.toMatchObject({
      code: 'ERR_CURSOR_INVALID',
    });
  },
};
