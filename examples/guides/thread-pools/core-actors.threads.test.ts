/** What docs/guides/thread-pools.md shows or describes beside the crawler. */
import { createReadStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type ActorRef, ActorSystem, calls, defineActor, methods, type RefOf, streams } from 'quorate/core';
import { simulateActors } from 'quorate/simulation';
import { expect, test } from 'vitest';
import { serveSite } from '../../crawler/site.ts';
import { playStory } from '../../dist/guides/thread-pools/story.js';
import { temporaryDirectory } from '../../run-example.ts';

test('a parent starts and stops children, and its stop ends the others', async () => {
  const stopped: string[] = [];
  const site = defineActor(({ self }) => ({ receive() {}, stopped: () => void stopped.push(self.address) }));

  const sites = defineActor((context) => ({
    receive: methods({
      open: () => context.spawn(site).address, // 'a/sites~1'
      close: (address: string) => context.stopChild({ address }),
    }),
  }));

  const url = 'file:///sites.js';
  await simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: sites } }, async (system) => {
    const ref: RefOf<typeof sites> = await system.spawn('a/sites', url);
    const first = await calls(ref).open();
    const second = await calls(ref).open();
    await calls(ref).close(first);
    expect(stopped).toEqual(['a/sites~1']);
    await system.stopActor(ref);
    expect(stopped).toEqual([first, second]);
  });
});

test('a sequential actor loses no update across an await', async () => {
  const url = 'file:///tally.js';
  let save: (total: number) => Promise<void>;

  const tally = defineActor(
    () => {
      let total = 0;
      return {
        async receive(pages: number) {
          const next = total + pages;
          await save(next);
          total = next;
        },
      };
    },
    { turns: 'sequential' },
  );

  await simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: tally } }, async (system, { sleep }) => {
    const saved: number[] = [];
    save = (total) => sleep(100).then(() => void saved.push(total));
    const ref: ActorRef<number> = await system.spawn('a/tally', url);
    await Promise.all([1, 2, 3].map((pages) => ref.ask(pages)));
    expect(saved).toEqual([1, 3, 6]);
  });
});

test('a handler passes its signal on, and a generator streams a file', async () => {
  const downloader = defineActor((context) => ({
    receive: methods({
      async page(url: string) {
        const response = await fetch(url, { signal: context.abortSignal() });
        return response.text();
      },
    }),
  }));

  const parser = defineActor(() => ({
    receive: methods({
      async *rows(path: string) {
        const input = createReadStream(path);
        try {
          for await (const line of createInterface({ input })) yield line.split(',');
        } finally {
          input.destroy();
        }
      },
    }),
  }));

  using site = await serveSite();
  await using system = await ActorSystem.start({ nodes: ['a'] });
  const pages = system.local.spawn('pages', downloader, { turns: 'sequential' });
  await expect(calls(pages, { timeoutMs: 50 }).page(new URL('/13', site.home).href)).rejects.toMatchObject({
    code: 'ERR_ASK_TIMEOUT',
  });
  expect(await calls(pages, { timeoutMs: 30_000 }).page(site.home)).toContain('href');

  const [parsers, path] = [system.local.spawn('parser', parser), join(temporaryDirectory(), 'rows.csv')];
  const saved: string[][] = [];
  const save = async (row: string[]) => saved.push(row);
  writeFileSync(path, 'tea,2\n');
  for await (const row of streams(parsers).rows(path)) await save(row);
  expect(saved).toEqual([['tea', '2']]);
});

test('an actor fails and restarts; another dies with its node, is missed, and comes back', async () => {
  const told: string[] = [];
  await playStory((line) => told.push(line));
  expect(told).toEqual([
    'east counted 4 words',
    'east failed: ERR_ACTOR_FAILED',
    'east/counter is back, with 0 words',
    'east/counter has ended: node-down, in life 0',
    'nobody answers: ERR_DEAD_LETTER',
    'west still holds 2 words',
    'east lives again: 3 words',
  ]);
});
