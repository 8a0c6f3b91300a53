/** Crawls its own site on a pool of threads, one of which dies and comes back: `node examples/dist/crawler/main.js`. */
import { ActorSystem, calls, type RefOf } from 'quorate/core';
import { crawl } from './crawl.ts';
import type fetcher from './fetcher.ts';
import { serveSite } from './site.ts';

using site = await serveSite();

await using system = await ActorSystem.start({
  nodes: ['a', 'b', 'c', 'd'],
  restart: { max: 5, withinMs: 60_000 },
});
const url = new URL('./fetcher.js', import.meta.url);
const fetchers: RefOf<typeof fetcher> = await system.pool('fetcher', url);

const { links } = calls(fetchers, { timeoutMs: 30_000 });
console.log((await links(site.home)).length); // 3

console.log(await links(`${site.home}/gone`).catch((error) => error.code)); // ERR_NOT_FOUND
console.log(await links('not a URL').catch((error) => error.code)); // ERR_ACTOR_FAILED

system.on('node-down', ({ node, error }) => console.log(`node ${node} is down: ${error?.message}`));
const back = new Promise<string>((resolve) => system.on('node-up', ({ node }) => resolve(node)));

const { pages, retries } = await crawl(fetchers, site.home);
console.log(`pages: ${pages}, retries: ${retries}`);
console.log(`node ${await back} is back`);

const tally = await system.spawn<number, number>('a/tally', new URL('./tally.js', import.meta.url));
tally.tell(pages);
console.log(await tally.ask(0)); // 100
