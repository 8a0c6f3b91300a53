/** Crawls its own site on a pool of threads, one of which dies and comes back: `node examples/dist/crawler/main.js`. */
import { ActorSystem } from 'quorate/core';
import { crawl, type Fetchers } from './crawl.ts';
import { serveSite } from './site.ts';

using site = await serveSite();

await using system = await ActorSystem.start({
  nodes: ['a', 'b', 'c', 'd'],
  restart: { max: 5, withinMs: 60_000 },
});
const fetchers: Fetchers = await system.pool('fetcher', new URL('./fetcher.js', import.meta.url));

system.on('node-down', ({ node, error }) => console.log(`node ${node} is down: ${error?.message}`));
const back = new Promise<string>((resolve) => system.on('node-up', ({ node }) => resolve(node)));

const { pages, retries } = await crawl(fetchers, site.home);
console.log(`pages: ${pages}, retries: ${retries}`);
console.log(`node ${await back} is back`);
