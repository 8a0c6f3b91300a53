/**
 * Compares many and large durable actors with those of another built checkout, on Linux:
 * `node packages/bench/scripts/measure-durable-actors.mjs OTHER_CHECKOUT [actors]`. With `.`, it measures only this one.
 * Each step runs in a new process. Except for the creation, the figures are medians of three rounds.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const patient = { timeoutMs: 300_000 };
/** The multiplication scatters the ids, as random ones would be. */
const idOf = (number) => (Math.imul(number, 0x9e3779b1) >>> 0).toString(16).padStart(12, '0');
const anyOf = (count) => idOf(Math.floor(Math.random() * count));

const moduleFor = (services) => `import * as services from '${services}';
export default services.defineDurableActor({
  state: { owner: '', count: 0, items: [] },
  ...(services.collection && { collections: { posts: services.collection() } }),
  timers: { expire: ({ remove }) => remove() },
  methods: {
    create({ id, state, nowMs, setTimer }) {
      state.owner = id + '@example.com';
      state.items = [1, 2].map((count) => ({ article: 'article-' + count, count }));
      setTimer('expire', nowMs + 1e9);
    },
    touch: ({ state }) => ++state.count,
    post({ state, collections }, count) {
      for (let at = 0; at < count; at++) collections.posts.set(++state.count, 'x'.repeat(140));
    },
  },
});`;

/** @returns the CPU time in microseconds and the written bytes of one call */
async function costOf(count, inFlight, call) {
  const read = () => {
    const { user, system } = process.cpuUsage();
    // `write_bytes` would count a whole folio of the page cache, up to 64 KiB, for each changed page.
    return [user + system, Number(/^wchar: (\d+)/m.exec(readFileSync('/proc/self/io', 'utf8'))[1])];
  };
  const before = read();
  let next = 0;
  const loops = Array.from({ length: inFlight }, async () => {
    while (next < count) await call(next++);
  });
  await Promise.all(loops);
  return read().map((total, at) => (total - before[at]) / count);
}

const steps = {
  async create(at, actors) {
    const [cpu] = await costOf(actors, 4_096, (number) => at(idOf(number)).create());
    return { 'CPU to create an actor, µs': cpu };
  },
  async idle(at, actors) {
    await at(idOf(0)).touch();
    const start = { 'Start, ms': performance.now(), 'Memory then, MB': process.memoryUsage.rss() / 1e6 };
    const [cpu, bytes] = await costOf(actors / 20, 64, () => at(anyOf(actors)).touch());
    return { ...start, 'CPU per call to any actor, µs': cpu, 'Bytes written per such call': bytes };
  },
  async warm(at) {
    await steps.create(at, 1_000);
    const cpuOf = async (count, inFlight) =>
      (await costOf(count, inFlight, () => at(anyOf(1_000)).touch()))[0];
    await cpuOf(50_000, 64);
    // Code that runs once in each round is optimized only after thousands of rounds.
    await cpuOf(15_000, 1);
    return {
      'CPU per warm call, 1,024 in flight, µs': await cpuOf(200_000, 1_024),
      'CPU per warm call, 64 in flight, µs': await cpuOf(40_000, 64),
      'CPU per warm call, one at a time, µs': await cpuOf(3_000, 1),
    };
  },
  async posts(at) {
    const cpuOf = async (room) => (await costOf(4_000, 64, () => at(room).post(1)))[0];
    await costOf(100, 1, () => at('old').post(2_000));
    await cpuOf('warm-up');
    return {
      'CPU per post, new room, µs': await cpuOf('new'),
      'CPU per post at 200,000, µs': await cpuOf('old'),
    };
  },
};

async function runStep(checkout, folder, step, actors, nodes) {
  const urlOf = (entry) => pathToFileURL(createRequire(resolve(checkout, 'package.json')).resolve(entry));
  const module = pathToFileURL(join(folder, 'actor.mjs'));
  writeFileSync(module, moduleFor(urlOf('quorate/services')));
  const [{ Cluster }, { DurableActors }, { default: definition }] = await Promise.all(
    [urlOf('quorate'), urlOf('quorate/services'), module].map((url) => import(url)),
  );
  const storage = { directory: join(folder, 'data') };
  const cluster = await Cluster.start({
    nodes,
    storage,
    stateMachines: { actor: module },
    startTimeoutMs: 120_000,
  });
  try {
    const opened = await DurableActors.open(cluster, 'actor', definition, patient);
    console.log(JSON.stringify(await steps[step]((id) => opened.at(id, patient), actors)));
  } finally {
    await cluster.stop();
  }
}

function compare(checkouts, actors) {
  const root = mkdtempSync(join(tmpdir(), 'quorate-actors-'));
  const newFolder = () => mkdtempSync(join(root, 'run-'));
  const figures = new Map();
  const builds = checkouts[0] === checkouts[1] ? [1] : [0, 1];
  const run = (build, folder, step, nodes) => {
    console.error(`${step}: ${checkouts[build]}`);
    const given = [
      import.meta.filename,
      '--step',
      JSON.stringify([checkouts[build], folder, step, actors, nodes]),
    ];
    for (const [name, value] of Object.entries(JSON.parse(execFileSync(process.execPath, given)))) {
      if (!figures.has(name)) figures.set(name, [[], []]);
      figures.get(name)[build].push(value);
    }
  };
  try {
    const filled = [newFolder(), newFolder()];
    for (const build of builds) run(build, filled[build], 'create', 1);
    for (let round = 0; round < 3; round++) {
      for (const build of builds) run(build, filled[build], 'idle', 1);
      for (const build of builds) run(build, newFolder(), 'warm', 3);
      run(1, newFolder(), 'posts', 3);
    }
  } finally {
    rmSync(root, { recursive: true });
  }
  console.log('| | Other | This | Ratio |\n|---|---|---|---|');
  for (const [name, ofBuilds] of figures) {
    const [other, own] = ofBuilds.map((values) => values.sort((a, b) => a - b)[values.length >> 1]);
    const cells = [other && Math.round(other), Math.round(own), other && (own / other).toFixed(2)];
    console.log(`| ${name} | ${cells.join(' | ')} |`);
  }
}

const [first, second = '1000000'] = process.argv.slice(2);
if (first === '--step') await runStep(...JSON.parse(second));
else {
  assert(
    first !== undefined && Number(second) >= 1_000,
    'the arguments are a checkout, and at least 1000 actors',
  );
  compare([resolve(first), resolve(import.meta.dirname, '../../..')], Number(second));
}
