/**
 * Measures the console, with its page open in Chromium. Run it after `npm run build`, on an otherwise idle Linux machine:
 *
 *   node packages/bench/scripts/measure-console.mjs cost [PAIRS]   throughput with and without it, in alternating turns
 *   node packages/bench/scripts/measure-console.mjs keys [COUNT]   the page on a million keys
 *   node packages/bench/scripts/measure-console.mjs groups [COUNT] the page on 4,096 groups
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Cluster } from '@quorate/consensus';
import { Kv } from '@quorate/services';
import { chromium } from 'playwright-core';

const limits = { timeoutMs: 120_000 };
const turnMs = 2_000;
const program = fileURLToPath(new URL('../../cli/bin/quorate.js', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'quorate-console-'));
process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
const median = (numbers) => numbers.toSorted((one, other) => one - other)[numbers.length >> 1];
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** Starts the console, opens its overview, and closes both after `use`. */
async function withConsole(page, use) {
  const child = spawn(process.execPath, [program, 'console', '--directory', directory, '--json'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const { url } = JSON.parse((await once(child.stdout, 'data'))[0]);
    await page.goto(url);
    await page.locator('.member').first().waitFor();
    return await use(url, child);
  } finally {
    child.kill();
    await Promise.all([once(child, 'exit'), page.goto('about:blank')]);
  }
}

/**
 * Writes to 1,000 keys with 1,024 calls in flight, which keeps every core busy. In every other turn the console is
 * suspended, so that it asks nothing and the page draws nothing. Turns can then be shorter than the machine's drift.
 */
async function cost(cluster, page, pairs = 11) {
  const kv = await Kv.open(cluster, limits);
  const devTools = await page.context().browser().newBrowserCDPSession();
  await withConsole(page, async (_, child) => {
    async function cpuSeconds() {
      const { processInfo } = await devTools.send('SystemInfo.getProcessInfo');
      const ticks = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(' ').slice(13, 15);
      return [sum(ticks.map(Number)) / 100, sum(processInfo.map(({ cpuTime }) => cpuTime))];
    }
    let [writes, isOver] = [0, false];
    const callers = Array.from({ length: 1_024 }, async () => {
      while (!isOver) await kv.put(`key/${writes++ % 1_000}`, writes, limits);
    });
    async function turn(signal) {
      child.kill(signal);
      const [before, startMs] = [writes, performance.now()];
      await sleep(turnMs);
      return Math.round((1_000 * (writes - before)) / (performance.now() - startMs));
    }
    await sleep(2 * turnMs);
    const cpuBefore = await cpuSeconds();
    const [open, suspended] = [[], []];
    for (let pair = 0; pair < pairs; pair++) {
      suspended.push(await turn('SIGSTOP'));
      open.push(await turn('SIGCONT'));
    }
    const cpuMs = (await cpuSeconds()).map((after, at) => (1e6 * (after - cpuBefore[at])) / (pairs * turnMs));
    isOver = true;
    await Promise.all(callers);
    console.log(`writes/s with the console suspended: ${suspended.join(' ')}`);
    console.log(`writes/s with the console open:      ${open.join(' ')}`);
    console.log(`ratio of the totals: ${(sum(open) / sum(suspended)).toFixed(3)}`);
    console.log(`CPU ms per second: console ${cpuMs[0].toFixed(0)}, browser ${cpuMs[1].toFixed(0)}`);
  });
}

/** Prints the size and the time of a view's responses, and the size of the page that shows it. */
function browse(page, view, queries) {
  return withConsole(page, async (url) => {
    for (const query of queries) {
      const [timesMs, sizes] = [[], []];
      for (let time = 0; time < 9; time++) {
        const startMs = performance.now();
        const { tables } = await (await fetch(`${url}list/${view}?${query}`)).json();
        timesMs.push(performance.now() - startMs);
        sizes.push(`${tables[0].rows.length} rows, ${JSON.stringify(tables).length} bytes`);
      }
      console.log(`${view}?${query}: ${sizes.at(-1)}, median ${median(timesMs).toFixed(1)} ms`);
    }
    const update = await page.evaluate(`new Promise((resolve) => {
      const [source, sizes] = [new EventSource('updates'), []];
      source.onmessage = ({ data }) => sizes.push(data.length) === 2 && resolve(source.close() ?? sizes[1]);
    })`);
    await page.goto(`${url}#${view}`);
    await page.locator('#tables tbody tr').first().waitFor();
    const elements = await page.evaluate(`document.querySelectorAll('*').length`);
    console.log(`an update has ${update} bytes, and the page ${elements} elements`);
  });
}

async function keys(cluster, page, count = 1_000_000) {
  const kv = await Kv.open(cluster, limits);
  const keyOf = (number) => `key/${`${number}`.padStart(7, '0')}`;
  let stored = 0;
  for (const size of [1_000, count]) {
    const callers = Array.from({ length: 4_096 }, async () => {
      while (stored < size) await kv.put(keyOf(stored++), stored, limits);
    });
    await Promise.all(callers);
    console.log(`${await kv.count('', limits)} keys`);
    await browse(page, 'keys', ['', `after=${keyOf(size - 100)}`]);
  }
}

async function groups(cluster, page, count) {
  await Promise.all(Array.from({ length: count }, (_, group) => cluster.group(group).propose(0, limits)));
  console.log(`${count} groups`);
  await browse(page, 'groups', ['', `after=${count - 50}`]);
}

const [name, given] = process.argv.slice(2);
const measure = new Map(Object.entries({ cost, keys, groups })).get(name);
if (measure === undefined) throw new Error('name a measurement; allowed: cost, keys, groups');
const size = given === undefined ? { groups: 4_096 }[name] : Number(given);
const stateMachine = new URL('../../cli/dist/console/demo/ledger.js', import.meta.url);
const browser = await chromium.launch({
  executablePath: process.env.QUORATE_CHROMIUM ?? '/usr/bin/chromium',
});
const cluster = await Cluster.start({
  nodes: 3,
  storage: { directory, shared: true },
  // With the default timeouts, thousands of groups that elect at the same time overload a small machine.
  ...(name === 'groups' && {
    groups: size,
    stateMachine,
    electionTimeoutMs: [2_000, 4_000],
    heartbeatMs: 500,
  }),
});
try {
  await measure(cluster, await browser.newPage({ viewport: { width: 1_440, height: 900 } }), size);
} finally {
  await Promise.all([browser.close(), cluster.stop()]);
}
