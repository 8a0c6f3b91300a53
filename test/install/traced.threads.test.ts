// @module-tag slow
// @module-tag rotating
/**
 * Nuxt and other hosts deploy only the files that `@vercel/nft` finds from the entry points that an app imports. Those
 * files have to be enough for everything that the entry points offer.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { nodeFileTrace } from '@vercel/nft';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';

const { exports, peerDependencies, sideEffects } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
const entryPoints = Object.keys(exports).filter((entry) => entry !== './package.json');

/** With it, the tracer parses each file once for all entry points. */
const cache = {};

async function trace(...entries: readonly string[]): Promise<string[]> {
  const files = entries.map((entry) => join(root, exports[entry].default));
  const conditions = ['production', 'node'];
  // The packages of etcd's client would take as long as all of Quorate, so only their entry points are traced.
  const ignore = (path: string): boolean => /(grpc-js.build.src.(?!index)|protobufjs.src)/.test(path);
  const { fileList } = await nodeFileTrace(files, {
    base: root,
    processCwd: root,
    conditions,
    ignore,
    cache,
  });
  return [...fileList].filter((file) => statSync(join(root, file)).isFile());
}

/** An app outside of the checkout, whose Quorate has only the traced files. */
async function tracedApp(...entries: readonly string[]): Promise<App> {
  const app = new App(mkdtempSync(join(tmpdir(), 'quorate-traced-')));
  onTestFinished(() => rmSync(app.folder, { recursive: true, force: true }));
  for (const file of ['package.json', ...(await trace(...entries))])
    cpSync(join(root, file), join(app.folder, 'node_modules/quorate', file));
  app.write('package.json', { type: 'module' });
  return app;
}

/** The files that one of ours names by a relative path. In a bundle, a module's former URL is the base of such a path. */
function namedBy(file: string): string[] {
  const named =
    /["'](\.\.?\/[\w./-]+\.\w+)["'](?:, \(new URL\("(.*?)"|(, (?:import\.|\$)meta\.url\)\.href\)))?/g;
  return [...readFileSync(join(root, file), 'utf8').matchAll(named)]
    .filter(([, , , isOnlyBase]) => isOnlyBase === undefined)
    .map(([, path = '', base = '']) => join(dirname(file), dirname(base), path))
    .filter((path) => existsSync(join(root, path)));
}

test.each(entryPoints)('the trace of %s has every file that its code names', async (entry) => {
  const files = new Set(await trace(entry));
  const code = [...files].filter((file) => /^packages.*\.c?js$/.test(file));
  expect(code.length).toBeGreaterThan(0);
  expect(code.flatMap(namedBy).filter((file) => !files.has(file))).toEqual([]);
});

test('no module imports another only for side effects that the manifest denies', async () => {
  // Turbopack's tracer leaves such a module out, although Node loads it.
  const code = (await trace(...entryPoints)).filter((file) => /^packages.*\.js$/.test(file));
  const withEffects = sideEffects.map((pattern: string) => pattern.slice('./'.length, -'**'.length));
  const imported = (pattern: RegExp): string[] =>
    code.flatMap((file) =>
      Array.from(readFileSync(join(root, file), 'utf8').matchAll(pattern), ([, path = '']) =>
        join(dirname(file), path),
      ),
    );
  const byName = new Set(imported(/^(?:import|export) .* from "(\..*)";$/gm));
  const missed = imported(/^import "(\..*)";$/gm).filter(
    (file) => !byName.has(file) && !withEffects.some((folder: string) => file.startsWith(folder)),
  );
  expect(missed).toEqual([]);
});

test('quorate/core runs a pool', async () => {
  const app = await tracedApp('./core');
  for (const name of ['pool.js', 'worker.js'])
    cpSync(join(root, 'examples/dist/guides/thread-pools', name), join(app.folder, name));
  expect(await app.node('pool.js')).toEqual(['[ 1000000, 2000000, 3000000 ]']);
});

test('quorate/sql runs a long read in a side thread, and the drivers of the stores load', async () => {
  const app = await tracedApp('.', './sql');
  const source = `
    import { Cluster } from 'quorate';
    import { Database } from 'quorate/sql';
    const patient = { timeoutMs: 60_000 };
    const cluster = await Cluster.start({ nodes: 1, storage: { directory: './data' } });
    const db = await Database.open(cluster, 'shop', patient);
    const long = 'with recursive n(x) as (select 1 union all select x + 1 from n limit 100000) select max(x) from n';
    console.log((await db.run(long, [], patient)).rows.join());
    await cluster.stop();`;
  app.write('main.js', source);
  expect(await app.node('main.js')).toEqual(['100000']);

  const fromQuorate = createRequire(join(app.folder, 'node_modules/quorate/package.json'));
  for (const driver of Object.keys(peerDependencies).filter((name) => name !== 'esbuild'))
    expect(fromQuorate.resolve(driver)).toContain(app.folder);
});

test('quorate/services runs nodes, disks, handlers, tasks, a schedule and files', async () => {
  const app = await tracedApp('.', './services');
  const greet = `
    import { defineTask } from 'quorate/services';
    export default defineTask((name) => 'hello ' + name);`;
  const room = `
    import { defineDurableActor } from 'quorate/services';
    export default defineDurableActor({
      state: { notice: '' },
      tasks: { greet: new URL('./greet.js', import.meta.url) },
      methods: { enter: ({ id, enqueue }) => enqueue('greet', id, { reply: 'greeted' }) },
      replies: { greeted({ state }, reply) { state.notice = reply.value ?? reply.error.message; } },
    });`;
  const main = `
    import { Cluster } from 'quorate';
    import { DurableActors, Files, Jobs } from 'quorate/services';
    import room from './room.js';
    const patient = { timeoutMs: 60_000 };
    const stateMachines = { room: new URL('./room.js', import.meta.url) };
    const cluster = await Cluster.start({ nodes: 1, stateMachines, storage: { directory: './data' } });
    cluster.on('warning', () => {}); // On a busy machine, a handler can count as slow.
    const jobs = await Jobs.open(cluster, patient);
    const rooms = await DurableActors.open(cluster, 'room', room, { jobs, ...patient });
    await rooms.at('lobby', patient).enter();
    for await (const { notice } of rooms.watch('lobby', patient)) if (notice) break;
    console.log((await rooms.get('lobby', patient)).notice);
    await jobs.schedule('daily', new URL('./greet.js', import.meta.url), 'Ann', { cron: '0 9 * * *', ...patient });
    console.log((await jobs.schedules(patient))[0].name);
    const files = await Files.open(cluster, patient);
    await files.writeFile('/note.txt', 'buy milk', patient);
    console.log(await files.readFile('/note.txt', 'utf8'));
    await cluster.stop();`;
  for (const [name, source] of Object.entries({ greet, room, main })) app.write(`${name}.js`, source);
  expect(await app.node('main.js')).toEqual(['hello lobby', 'daily', 'buy milk']);
});

test('quorate/embed runs the output of a build, without esbuild', async () => {
  expect((await trace('./embed')).filter((file) => /node_modules.@?esbuild/.test(file))).toEqual([]);
  const app = await tracedApp('./embed', './services');
  const square = `
    import { defineTask } from 'quorate/services';
    export default defineTask((number) => number * number);`;
  const main = `
    import { embed } from 'quorate/embed';
    import square from './actors/square.js';
    const patient = { timeoutMs: 60_000 };
    const quorate = embed({ nodes: 1, tasks: { square }, jobs: patient, storage: { directory: './data' } });
    const { jobs, tasks } = await quorate.open();
    console.log(await jobs.run(tasks.square, 7, patient));
    await quorate.close();`;
  app.write('actors/square.js', square);
  app.write('main.js', main);
  const esbuild = join(app.folder, 'node_modules/esbuild');
  symlinkSync(join(root, 'node_modules/esbuild'), esbuild);
  await app.run('node', join(root, 'packages/cli/bin/quorate.js'), 'build');
  rmSync(esbuild);
  expect(await app.node('main.js')).toEqual(['49']);
});

test('a bundle hints at the modules of other packages that it starts, because Turbopack misses their URLs', () => {
  const linkOf = (bundle: string) =>
    readFileSync(join(root, `packages/cluster/dist/${bundle}.bundle.js`), 'utf8');
  expect(linkOf('node')).toContain('import("../../consensus/dist/handlers/handler-entry.js")');
  expect(linkOf('cluster')).toContain('import("../../sql/dist/database-machine.js")');
});

test('quorate/bench has the assets of its report', async () => {
  const ofBench = await trace('./bench');
  expect(ofBench).toContainEqual(expect.stringMatching(/report.assets.*\.css$/));
  expect(ofBench.filter((file) => /uPlot.*min/.test(file))).toHaveLength(2);
});
