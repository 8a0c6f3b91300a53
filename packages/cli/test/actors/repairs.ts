/** What the options that change actors do, wherever those are kept. */
import { fileURLToPath } from 'node:url';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect } from 'vitest';
import type { Folder } from '../command.ts';
import { limits, shop } from './shop.ts';
import { definitionAt } from './ticket.mjs';

const urlOf = (release: string): URL => new URL(`./ticket.mjs${release}`, import.meta.url);

export async function startDesk(options: ClusterOptions, release = '') {
  const url = urlOf(release);
  const cluster = await Cluster.start({
    log: shop.log,
    ...options,
    stateMachines: { ...options.stateMachines, ticket: url },
  });
  const tickets = await DurableActors.open(cluster, 'ticket', definitionAt(url), limits);
  const idsOf = async (owner: string) =>
    (await tickets.query('byOwner', { prefix: [owner] }, limits)).actors.map(({ id }) => id);
  return { cluster, tickets, idsOf, [Symbol.asyncDispose]: () => cluster.stop() };
}

/** @param config the configuration file; without one, the command uses the directory `data` */
export async function expectRepairs(folder: Folder, options: ClusterOptions, config?: object): Promise<void> {
  if (config) folder.write('app.json', config);
  const target = `${config ? '--config app.json' : '--directory data'} --timeout 90000`;
  const run = (words: string) => folder.call(`actors ticket ${words} ${target}`);
  const ok = async (words: string): Promise<string> => {
    const { code, stdout, stderr } = await run(words);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    return stdout;
  };
  const fails = async (words: string, reason: string): Promise<void> => {
    const { code, stderr } = await run(words);
    expect([code === 0, stderr.replaceAll(/\s+/g, ' ')]).toEqual([false, expect.stringContaining(reason)]);
  };
  const look = async (id: string) => JSON.parse(await ok(`${id} --json`));
  {
    await using desk = await startDesk(options);
    for (const id of ['a', 'b']) await desk.tickets.at(id, limits).edit({ owner: 'ada', note: null });
    expect(await desk.idsOf('ada')).toEqual(['a', 'b']);
    if (config && 'storage' in config) {
      await fails('c --call edit {}', 'add it to stateMachines');
      folder.write('app.json', { ...config, stateMachines: { ticket: fileURLToPath(urlOf('')) } });
    }
    const call = 'c --call edit {"owner":"ada"} --idempotency-key once';
    expect(await folder.run(`actors ticket ${call} ${target}`)).toEqual({
      code: 0,
      stdout: '1\n',
      stderr: '',
    });
    expect(await ok(`${call} --json`)).toBe('{"result":1}\n');
    await fails('c --call edti', 'no method "edti"');
    expect(await desk.idsOf('ada')).toEqual(['a', 'b', 'c']);
    if (config) folder.write('app.json', config);
  }

  await using desk = await startDesk(options, '?trimmed');
  const { tickets, idsOf } = desk;
  await expect(tickets.at('a', limits).edit({})).rejects.toThrow('migrations[0] failed');
  const live = tickets.watchQuery('byOwner', { prefix: ['bo'] }, limits)[Symbol.asyncIterator]();
  expect((await live.next()).value.actors).toEqual([]);
  const [a, b] = [await look('a'), await look('b')];
  folder.write('a.json', {
    owner: 'bo',
    rank: 1,
    note: ' x ',
    seen: { $map: [[1, { $date: '2030-01-31' }]] },
  });
  await fails(`a --set a.json --if-revision ${a.revision + 1}`, 'does not have the revision');
  expect(await ok(`a --set a.json --if-revision ${a.revision}`)).toContain(
    '\n{"owner":"ada","rank":0,"note":null}\n',
  );
  const state = { owner: 'bo', rank: 1, note: 'x', seen: new Map([[1, new Date('2030-01-31')]]) };
  expect((await live.next()).value.actors).toEqual([{ id: 'a', state }]);
  await live.return?.();
  expect(await look('a')).toMatchObject({ timers: a.timers, collections: [{ name: 'log', size: 1 }] });
  expect(await tickets.at('a', limits).edit({})).toBe(2);

  expect(JSON.parse(await ok(`b --remove --if-revision ${b.revision} --json`)).state).toEqual(b.state);
  expect([await idsOf('ada'), (await tickets.pending('b', limits)).timers]).toEqual([['c'], []]);
  await fails('b --set a.json --if-revision 0', 'needs --migrations');
  await ok('b --set a.json --if-revision 0 --migrations 1');
  expect(await tickets.get('b', limits)).toEqual({ ...state, note: ' x ' });
  expect(await tickets.at('b', limits).edit({})).toBe(1);

  expect(await ok('--reindex')).toContain('byOwner');
  expect([await idsOf('ada'), await idsOf('bo')]).toEqual([['c'], ['a', 'b']]);
}
