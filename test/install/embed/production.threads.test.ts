// @module-tag slow
// @module-tag rotating
/** `embed` in an esbuild bundle, whose output runs in another folder without the sources and without esbuild. */
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import { freePorts } from '../../../packages/bench/src/platform/free-ports.ts';
import { App } from '../app.ts';
import {
  commandLoop,
  emptyApp,
  installQuorate,
  linkQuorate,
  quorateCommand,
  room,
  roomApp,
  startServer,
} from './room-app.ts';

const main = `
  import { embed } from 'quorate/embed';
  import greet from './actors/greet';
  import room from './actors/room';

  const options = { actors: { room, 'room.0': room }, tasks: { greet }, storage: { directory: './data' }, nodes: 1 };
  const quorate = embed(options);
  process.once('SIGTERM', () => {
    process.disconnect();
    void quorate.close();
  });
  Object.assign(globalThis, { embed, options, quorate });
  ${commandLoop}`;

async function bundle(app: App, outfile: string): Promise<void> {
  app.write('main.ts', main);
  const options = { bundle: true, platform: 'node', format: 'esm', logLevel: 'error' } as const;
  await build({
    ...options,
    absWorkingDir: app.folder,
    entryPoints: ['main.ts'],
    outfile,
    external: ['quorate'],
    banner: {
      js: `const require = process.getBuiltinModule('module').createRequire(import.meta.url), __dirname = '', __filename = '';`,
    },
  });
}

test('the copied output runs actors and tasks, survives a crash, and ends on SIGTERM', async () => {
  const source = roomApp();
  await bundle(source, 'dist/main.mjs');
  const { stdout } = await source.run('node', quorateCommand, 'build', '--out', 'dist');
  expect(stdout).toBe('Built 3 modules in dist/.quorate: greet, parts/unit, room\n');
  const app = emptyApp();
  cpSync(join(source.folder, 'dist'), app.folder, { recursive: true });
  for (const name of ['actors', 'lib', 'dist']) rmSync(join(source.folder, name), { recursive: true });
  installQuorate(app);

  const first = startServer(app, 'main.mjs');
  await first.run('');
  expect(existsSync(join(app.folder, 'data'))).toBe(false);
  const results = await first.run(`
    const [app, again] = await Promise.all([quorate.open(), embed({ ...options, storage: { directory: 'data/' } }).open()]);
    const { actors, tasks, jobs } = app;
    const stackOf = (promise) => promise.catch((error) => error.stack + error.cause?.stack);
    const warned = new Promise((resolve) => app.cluster.on('warning', ({ message }) => message.includes('in line') && resolve(message)));
    await jobs.enqueue(tasks.greet, 'Bob', { id: 'later', delayMs: 500 });
    return {
      isShared: app === again,
      counts: [await actors.room.at('a').bump(2), await actors['room.0'].at('a').bump(5)],
      greeting: await jobs.run(tasks.greet, 'Ann'),
      actorStack: await actors.room.at('a').fail().catch(() => warned),
      taskStack: await stackOf(jobs.run(tasks.greet, '', { retries: 0 })),
      building: await import('quorate/embed').then((one) => one.buildModules({ folder: '.' })).catch((error) => error.message),
    };`);
  expect(results).toEqual({
    isShared: true,
    counts: [2, 5],
    greeting: 'Hello, Ann!',
    actorStack: expect.stringContaining('actors/room.ts:12:'),
    taskStack: expect.stringContaining('actors/greet.ts:5:'),
    building: expect.stringContaining('npm install --save-dev esbuild'),
  });
  await first.run(`await (await quorate.open()).actors.room.at('Cy').welcome();`);
  await first.end('SIGKILL');

  const second = startServer(app, 'main.mjs');
  const afterCrash = await second.run(`
    const { actors, jobs } = await quorate.open();
    for await (const state of actors.room.watch('Cy'))
      if (state.greeting !== '') return [state.greeting, await jobs.wait('later')];`);
  expect(afterCrash).toEqual(['Hello, Cy!', 'Hello, Bob!']);

  await second.run(`
    const { actors } = await quorate.open();
    const server = require('node:http').createServer(async (_, response) => {
      for await (const state of actors.room.watch('a')) response.write('data: ' + state.count + '\\n\\n');
      response.end();
    });
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    const stream = await fetch('http://127.0.0.1:' + server.address().port, { headers: { connection: 'close' } });
    void stream.text();
    const acknowledged = [];
    process.prependOnceListener('SIGTERM', () => {
      server.close();
      for (let at = 0; at < 200; at++) actors.room.at('b').bump(1).then((count) => acknowledged.push(count));
    });
    process.once('exit', () => console.error(acknowledged.length));`);
  const signalledAtMs = performance.now();
  expect(await second.end('SIGTERM')).toBe(0);
  expect(performance.now() - signalledAtMs).toBeLessThan(5_000);
  expect(second.stderr()).toBe('200\n');

  const third = startServer(app, 'main.mjs');
  const afterClose = await third.run(`
    const { count } = await (await quorate.open()).actors.room.get('b');
    await quorate.close();
    return [count, await embed(options).open().catch((error) => error.code)];`);
  expect(afterClose).toEqual([200, 'ERR_STOPPED']);
});

test('a build that is missing, out of date or out of place is rejected, and the next call tries again', async () => {
  const app = roomApp();
  await bundle(app, 'main.mjs');
  const server = startServer(app, 'main.mjs');
  const buildModules = (options = '{}') =>
    server.run(`await (await import('quorate/embed')).buildModules(${options});`);
  const open = (more = '') => server.run(`await embed({ ...options, ${more} }).open();`);
  const invalid = (text: string) => ({ code: 'ERR_MODULE_INVALID', message: expect.stringContaining(text) });

  await expect(open()).rejects.toMatchObject(
    invalid(`no build in ${app.folder}/.quorate: run "quorate build"`),
  );
  await expect(open('reload: true, tasks: { greeet: {} }')).rejects.toMatchObject(
    invalid('create actors/greeet.ts or correct the key. The build has greet, parts/unit, room'),
  );
  await expect(open()).rejects.toMatchObject(invalid('is a development build'));
  await buildModules(`{ folder: 'lib' }`);
  await expect(open()).rejects.toMatchObject(
    invalid('was built from the folder lib, but embed uses actors: run "quorate build actors"'),
  );
  await buildModules();
  await expect(open('actors: { greet: {} }')).rejects.toMatchObject(invalid('created by defineDurableActor'));
  await expect(open(`storage: { directory: '.quorate/data' }`)).rejects.toThrow('the next build deletes');
  await expect(open(`storage: { directory: '.next/standalone/data' }`)).rejects.toThrow(
    `an absolute path outside of ${app.folder}/.next,`,
  );
  await expect(open('actor: {}')).rejects.toThrow('unknown option actor; allowed: actors, tasks');
  await expect(open('storage: { postgres: undefined }')).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
  });
  await server.run('await embed({ storage: { postgres: undefined } }).close();');
  await open();
  await expect(open('tasks: { other: {} }')).rejects.toThrow(
    'another call of embed runs this storage without tasks.other',
  );
  await server.end('SIGKILL');

  app.write('actors/room.ts', room.replace('// more methods', 'reset() {},'));
  await bundle(app, 'main.mjs');
  // The edit and the bundle can fall into one tick of the file system's clock, which would hide their order.
  const later = new Date(Date.now() + 1_000);
  utimesSync(join(app.folder, 'main.mjs'), later, later);
  await expect(startServer(app, 'main.mjs').run('await quorate.open();')).rejects.toMatchObject(
    invalid('actors/room.ts has changed: run "quorate build"'),
  );
  // A deployment without the sources can only compare the definitions.
  rmSync(join(app.folder, 'actors/room.ts'));
  await expect(startServer(app, 'main.mjs').run('await quorate.open();')).rejects.toMatchObject(
    invalid('actors.room lacks the method reset there: run "quorate build"'),
  );

  const elsewhere = emptyApp();
  cpSync(join(app.folder, '.quorate'), join(elsewhere.folder, '.quorate'), { recursive: true });
  rmSync(join(app.folder, '.quorate'), { recursive: true });
  await expect(
    startServer(app, 'main.mjs').run(`process.chdir('${elsewhere.folder}'); await quorate.open();`),
  ).rejects.toMatchObject(invalid(`${elsewhere.folder}/.quorate is outside of`));
});

test("an app in a monorepo runs its own build, and not the root's", async () => {
  const app = emptyApp();
  linkQuorate(app);
  const task = (text: string) =>
    `import { defineTask } from 'quorate/services'; export default defineTask(() => '${text}');`;
  app.write('actors/whose.ts', task('root'));
  app.write('apps/web/actors/whose.ts', task('web'));
  app.write('main.mjs', `import { buildModules, embed } from 'quorate/embed'; ${commandLoop}`);
  const whose = await startServer(app, 'main.mjs').run(`
    await buildModules();
    process.chdir('apps/web');
    await buildModules();
    const { jobs, tasks } = await embed({ tasks: { whose: {} }, jobs: { threads: false }, storage: 'memory', nodes: 1 }).open();
    return jobs.run(tasks.whose);`);
  expect(whose).toBe('web');
});

test("a helper's URL names a task, wherever the helper is inlined", async () => {
  const app = emptyApp();
  linkQuorate(app);
  app.write(
    'src/lib/50% (a)/tasks.ts',
    `#!/usr/bin/env node
     export const urlOf = (name: string) => new URL('../../actors/' + name + '.ts', import.meta.url);
     export const text = 'import.meta.url';`,
  );
  app.write(
    'src/lib/common.cjs',
    `exports.common = require('node:url').pathToFileURL(__dirname + '/../actors/echo.js');`,
  );
  // Two modules import the first helper, so it is built into a file of its own.
  app.write(
    'src/actors/echo.ts',
    `import { defineTask } from 'quorate/services';
     import { text } from '../lib/50% (a)/tasks';
     export default defineTask((name) => name + ' ' + text);`,
  );
  app.write(
    'src/actors/room/index.ts',
    `import { defineDurableActor } from 'quorate/services';
     import { urlOf } from '../../lib/50% (a)/tasks';
     import { common } from '../../lib/common.cjs';
     const tasks = { common, own: new URL('../echo.ts', import.meta.url), shared: urlOf('echo') };
     export default defineDurableActor({
       state: [],
       tasks,
       methods: { ask: ({ enqueue }) => Object.keys(tasks).forEach((name) => enqueue(name, name, { reply: 'done', retries: 0 })) },
       replies: { done: ({ state }, reply) => void state.push(reply.ok ? reply.value : reply.error.message) },
     });`,
  );
  app.write('main.mjs', `import { buildModules, embed } from 'quorate/embed'; ${commandLoop}`);
  const server = startServer(app, 'main.mjs');
  await server.run(`await buildModules({ folder: 'src/actors', out: 'dist' }); process.chdir('dist');`);
  rmSync(join(app.folder, 'src'), { recursive: true });
  const replies = await server.run(`
    const { actors } = await embed({ folder: 'src/actors', actors: { room: (await import('./dist/.quorate/room/index.js')).default }, storage: 'memory', nodes: 1 }).open();
    await actors.room.at('a').ask();
    for await (const state of actors.room.watch('a')) if (state.length === 3) return state.toSorted();`);
  expect(replies).toEqual(['common', 'own', 'shared'].map((name) => `${name} import.meta.url`));
});

test('`close` ends the idle connections of a closed server, and no others', async () => {
  const app = emptyApp();
  linkQuorate(app);
  app.write(
    'main.mjs',
    `import { once } from 'node:events';
     import { createServer } from 'node:http';
     import { connect } from 'node:net';
     import { text } from 'node:stream/consumers';
     import { embed } from 'quorate/embed';
     ${commandLoop}`,
  );
  const bytes = 2 ** 24;
  const lengths = await startServer(app, 'main.mjs').run(`
    const [closed, listening] = [0, 1].map(() => createServer({ keepAliveTimeout: 0 }).listen(0, '127.0.0.1'));
    await Promise.all([closed, listening].map((server) => once(server, 'listening')));
    const clients = [];
    for (const server of [closed, closed, closed, listening]) {
      clients.push(connect(server.address().port, '127.0.0.1'));
      await once(server, 'connection');
    }
    const [unused, slow, waiting, other] = clients;
    const ask = async (client, server) => {
      client.write('GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n');
      return (await once(server, 'request'))[1];
    };
    const bodyOf = async (client) => (await text(client)).split('\\r\\n').at(-1);
    const [large, late] = [await ask(slow, closed), await ask(waiting, closed)];
    closed.close();
    large.end('x'.repeat(${bytes}));
    await embed({ storage: 'memory' }).close();
    const bodies = [await bodyOf(unused), await bodyOf(slow)];
    late.end('late');
    (await ask(other, listening)).setHeader('connection', 'close').end('other');
    return [...bodies, await bodyOf(waiting), await bodyOf(other)].map((body) => body.length);`);
  expect(lengths).toEqual([0, bytes, 4, 5]);
});

test('a CommonJS app runs state machines, and tasks on its event loop', async () => {
  const app = emptyApp();
  linkQuorate(app);
  app.write(
    'src/actors/sum.cjs',
    `const { defineStateMachine } = require('quorate');
     module.exports = defineStateMachine({ version: 1 }, () => {
       let sum = 0;
       return { apply: (more) => (sum += more), query: () => sum, snapshot: () => sum, restore: (saved) => void (sum = saved) };
     });`,
  );
  app.write('src/actors/double.js', 'exports.double = (number) => number * 2;');
  app.write(
    'src/actors/math/twice.ts',
    `import { defineTask } from 'quorate/services'; import { double } from '../double'; export default defineTask(double);`,
  );
  app.write(
    'main.cjs',
    `const { embed, buildModules } = require('quorate/embed');
     const sum = require('./src/actors/sum.cjs');
     const quorate = embed({ folder: 'src/actors', stateMachines: { sum }, tasks: { 'math/twice': {} }, jobs: { threads: false }, storage: 'memory', nodes: 1 });
     ${commandLoop}`,
  );
  const results = await startServer(app, 'main.cjs').run(`
    await buildModules({ folder: 'src/actors' });
    const { cluster, jobs, tasks } = await quorate.open();
    const group = await cluster.openGroup('sum', { stateMachine: 'sum' });
    return [await group.propose(3), await jobs.run(tasks['math/twice'], 4)];`);
  expect(results).toEqual([3, 8]);
});

test.each([
  { drainMs: 20_000, finished: 3, eager: false },
  { drainMs: 0, finished: 0, eager: false },
  { drainMs: 20_000, finished: 3, eager: true },
  { drainMs: 0, finished: 0, eager: true },
])(
  "tasks and steps share the app's helpers, and a drain of $drainMs ms fails none, with eager: $eager",
  async ({ drainMs, finished, eager }) => {
    // With such a lease, the run continues only if it has been released.
    const workflowOptions = JSON.stringify({ eager, ttlMs: 3_600_000 });
    const app = roomApp();
    const imports = `import { defineTask, defineWorkflow } from 'quorate/services'; import { shared } from '../lib/shared.mjs';`;
    app.write('lib/shared.mjs', 'export const shared = { work: () => process.exit(1) };');
    app.write('actors/work.mjs', `${imports} export default defineTask(() => shared.work());`);
    app.write(
      'actors/flow.mjs',
      `${imports} export default defineWorkflow({ steps: { work: { retries: 0, run: () => shared.work() } }, run: ({ steps }) => steps.work() });`,
    );
    app.write(
      'main.mjs',
      `import { embed } from 'quorate/embed';
     import room from './.quorate/room.js';
     import flow from './actors/flow.mjs';
     import work from './actors/work.mjs';
     import { shared } from './lib/shared.mjs';
     const quorate = embed({ actors: { room }, tasks: { work }, workflows: { flow }, workflowOptions: ${workflowOptions}, jobs: { threads: false, concurrency: 2 }, storage: { directory: 'data' }, nodes: 1 });
     const ids = ['a', 'b', 'c', 'd', 'e'];
     ${commandLoop}`,
    );
    await app.run('node', quorateCommand, 'build');
    const counts = await startServer(app, 'main.mjs').run(`
    let begun = 0, release, allBegun;
    const [closing, busy] = [new Promise((resolve) => (release = resolve)), new Promise((resolve) => (allBegun = resolve))];
    shared.work = async () => {
      if (++begun === 3) allBegun();
      await closing;
      for (let at = 0; at < 5; at++) await (await quorate.open()).actors.room.at('a').bump(1);
      const { jobs, workflows } = await quorate.open();
      await Promise.all([jobs.get('a'), workflows.flow.get('a')]);
      return 'before';
    };
    const { jobs, tasks, workflows } = await quorate.open();
    for (const id of ids) await jobs.enqueue(id === 'a' ? new URL('file://${app.folder}/actors/work.mjs') : tasks.work, null, { id, retries: 0 });
    await workflows.flow.at('a').start();
    await busy;
    const running = (await jobs.queues()).reduce((sum, queue) => sum + queue.running, 0);
    await Promise.all([quorate.close({ drainMs: ${drainMs} }), release()]);
    return { begun, running };`);
    expect(counts).toEqual({ begun: 3, running: eager ? 2 : 3 });
    const results = await startServer(app, 'main.mjs').run<string[]>(`
    shared.work = () => 'after';
    const { jobs, workflows } = await quorate.open();
    return Promise.all([...ids.map((id) => jobs.wait(id)), workflows.flow.at('a').result()]);`);
    expect(results.filter((result) => result === 'before')).toHaveLength(finished);
  },
);

test('a member keeps running while it lacks a quorum, so that a later one can start', async () => {
  const app = emptyApp();
  linkQuorate(app);
  app.write('actors/.keep', '');
  app.write('main.mjs', `import { buildModules, embed } from 'quorate/embed'; ${commandLoop}`);
  const [a, b] = await freePorts(2);
  const nodes = JSON.stringify({ a: `127.0.0.1:${a}`, b: `127.0.0.1:${b}` });
  const member = `const member = (here, jobs) =>
    embed({ nodes: ${nodes}, here, secret: '${randomBytes(32).toString('base64url')}', storage: { directory: here }, jobs });`;
  const founders = startServer(app, 'main.mjs');
  await founders.run(
    `${member} await buildModules(); await Promise.all([member('a').open(), member('b').open()]);`,
  );
  await founders.end('SIGKILL');

  const results = await startServer(app, 'main.mjs').run(`${member}
    const alone = await member('a', { timeoutMs: 200 }).open().catch((error) => error.code);
    return [alone, (await member('b').open()).cluster.here];`);
  expect(results).toEqual(['ERR_NO_QUORUM', ['b']]);
});

test('an app that does not import quorate/embed loads none of it', async () => {
  const code = `
    import { Session } from 'node:inspector';
    import 'quorate/services';
    const urls = [];
    const session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    session.post('Debugger.enable');
    for (const url of urls) console.log(url);`;
  const loaded = await new App(root).node('--input-type=module', '--eval', code);
  const has = (name: string) => loaded.some((url) => url.includes(`/packages/${name}/`));
  expect({ services: has('services'), web: has('web') }).toEqual({ services: true, web: false });
});
