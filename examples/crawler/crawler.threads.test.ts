/** The crawl survives the loss of a node, on real threads and in virtual time. */
import { defineActor, methods } from 'quorate/core';
import { simulateActors } from 'quorate/simulation';
import { expect, test } from 'vitest';
import { commentedOutput, runExample } from '../run-example.ts';
import { crawl, type Fetchers } from './crawl.ts';

test('a stray error costs one retry, and the node comes back', { tags: ['slow'] }, async () => {
  const lines = await runExample('crawler');
  const [down = '', ...rest] = lines.splice(3, 3);
  expect(lines).toEqual(commentedOutput('crawler'));
  const [, node] = /^node ([a-d]) is down: .*JSON/.exec(down) ?? [];
  expect(rest).toEqual(['pages: 100, retries: 1', `node ${node} is back`]);
});

const url = new URL('./fetcher.js', import.meta.url).href;

/** Stands for the network: a site of five pages, each of which takes five seconds. */
const slowFetcher = defineActor(({ timers }) => ({
  receive: methods({
    links: () => new Promise((resolve) => timers.after(5_000, () => resolve(['/1', '/2', '/3', '/4']))),
  }),
}));

test('a crash costs only the page in progress', async () => {
  const options = { seed: 1, nodes: ['a', 'b'], restart: { max: 1, withinMs: 60_000 } };
  await simulateActors({ ...options, modules: { [url]: slowFetcher } }, async (system, { sleep, crash }) => {
    const fetchers: Fetchers = await system.pool('fetcher', url);
    const crawling = crawl(fetchers, '/');
    await sleep(7_000);
    crash('a');
    expect(await crawling).toEqual({ pages: 5, retries: 1 });
    expect(system.isUp('a')).toBe(true);
  });
});
