// @module-tag slow
// @module-tag rotating
/** With `reload`, the next `open` after an edit has the new code. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isInCi } from '../../../packages/core/test/ci-sample.ts';
import type { App } from '../app.ts';
import { commandLoop, greet, room, roomApp, type Server, startServer } from './room-app.ts';

/** @param more further options of `embed` */
function startDevelopment(app: App, more: string): Server {
  app.write(
    'main.mjs',
    `import { embed } from 'quorate/embed';
     const options = { actors: { room: {} }, tasks: { greet: {} }, nodes: 1, ${more} };
     const quorate = embed(options);
     ${commandLoop}`,
  );
  app.write('tmp/.keep', '');
  return startServer(app, 'main.mjs', { NODE_ENV: 'development', TMPDIR: join(app.folder, 'tmp') });
}

const bumpAndGreet = `
  const { actors, jobs, tasks } = await quorate.open();
  return [await actors.room.at('a').bump(1), await jobs.run(tasks.greet, 'Ann')];`;

test('edits of an actor, a helper and a task take effect, and data in memory stays', async () => {
  const app = roomApp();
  const server = startDevelopment(app, `storage: 'memory'`);
  expect(await server.run(bumpAndGreet)).toEqual([1, 'Hello, Ann!']);
  app.write('lib/step.ts', 'export const step = 10;');
  app.write('actors/greet.ts', greet.replace('Hello', 'Hi'));
  expect(await server.run(bumpAndGreet)).toEqual([11, 'Hi, Ann!']);

  // The app's thread has to import the second file again too, or it would not know the method.
  app.write('actors/more.ts', 'export default {};');
  app.write('actors/room.ts', `import more from './more';\n${room.replace('// more methods', '...more,')}`);
  await server.run('await quorate.open();');
  app.write('actors/more.ts', `export default { ping: () => 'pong' };`);
  const ping = `return (await quorate.open()).actors.room.at('a').ping();`;
  expect(await server.run(ping)).toBe('pong');

  await server.run('globalThis.former = await quorate.open();');
  const mistakes = [
    ['export default {', 'actors/more.ts:1:17: Expected identifier but found end of file'],
    [`throw new Error('at the top');\nexport default {};`, 'actors/more.ts:1:7'],
  ] as const;
  for (const [text, message] of mistakes) {
    app.write('actors/more.ts', text);
    await expect(server.run(ping)).rejects.toThrow(message);
    expect(await server.run(`return former.actors.room.at('a').ping();`)).toBe('pong');
  }
  app.write('actors/more.ts', `export default { ping: () => 'pong' };`);
  await server.run('globalThis.former = await quorate.open();');
  rmSync(join(app.folder, '.quorate'), { recursive: true });
  expect(await server.run('return former === (await quorate.open());')).toBe(true);
  expect(await server.run(bumpAndGreet)).toEqual([21, 'Hi, Ann!']);

  const afterNewKey = await server.run(`
    const newer = await embed({ ...options, actors: { room: {}, 'room.1': {} } }).open();
    return [Object.keys(newer.actors), newer === (await quorate.open())];`);
  expect(afterNewKey).toEqual([['room', 'room.1'], true]);

  const temporary = () =>
    readdirSync(join(app.folder, 'tmp')).filter((name) => name.startsWith('quorate-embed'));
  expect(temporary()).toHaveLength(1);
  await server.run('await quorate.close();');
  expect(temporary()).toEqual([]);
  expect(server.stderr()).toBe('');
});

test('a module that has failed to load is loaded again after it is saved unchanged', async () => {
  const app = roomApp();
  const reading = (file: string) => `import { readFileSync } from 'node:fs'; readFileSync('${file}');`;
  // Two modules import the helper, so it is built into a file of its own.
  const step = `${reading('for-helper')} export const step = 1;`;
  const task = `import '../lib/step'; ${reading('for-task')} ${greet}`;
  app.write('lib/step.ts', step);
  app.write('actors/greet.ts', task);
  const server = startDevelopment(app, `storage: 'memory', jobs: { threads: false }`);
  const once = bumpAndGreet.replace(`'Ann'`, `'Ann', { retries: 0 }`);
  await expect(server.run(once)).rejects.toThrow('for-helper');
  app.write('for-helper', '');
  app.write('lib/step.ts', step);
  await expect(server.run(once)).rejects.toThrow('for-task');
  app.write('for-task', '');
  app.write('actors/greet.ts', task);
  expect(await server.run(once)).toEqual([2, 'Hello, Ann!']);
});

test('an edit of a text takes effect, and neither a task nor another folder starts a second cluster', async () => {
  const app = roomApp();
  app.write('lib/text.txt', 'one');
  app.write(
    'actors/greet.ts',
    `import { embed } from 'quorate/embed';
     import { defineTask } from 'quorate/services';
     import text from '../lib/text.txt?raw';
     export default defineTask((opens) => (opens ? embed({ storage: 'memory' }).open().then(() => 'open') : text));`,
  );
  const server = startDevelopment(app, `storage: 'memory'`);
  const run = (opens: boolean) =>
    server.run(
      `const { jobs, tasks } = await quorate.open(); return jobs.run(tasks.greet, ${opens}, { retries: 0 });`,
    );
  await expect(run(true)).rejects.toThrow("a task cannot open the app's cluster");
  await expect(
    server.run(`await embed({ folder: 'lib', storage: { directory: 'data' } }).open();`),
  ).rejects.toThrow('another call of embed uses the folder actors');
  expect(await run(false)).toBe('one');
  app.write('lib/text.txt', 'two');
  expect(await run(false)).toBe('two');
});

test('a reload lets calls and tasks in flight finish, and reloads tasks on the event loop', async () => {
  const app = roomApp();
  const slow = 'slow() { for (const end = Date.now() + 400; Date.now() < end; ); return 1; },';
  app.write('actors/room.ts', room.replace('// more methods', slow));
  app.write(
    'actors/greet.ts',
    greet.replace('(name: string) => {', 'async (name) => { await globalThis.hold?.();'),
  );
  const server = startDevelopment(app, `storage: { directory: 'data' }, jobs: { threads: false }`);
  await server.run('globalThis.former = await quorate.open();');
  app.write('actors/greet.ts', greet.replace('Hello', 'Hi'));
  app.write('lib/step.ts', 'globalThis.onLoad?.(); export const step = 1;');
  const results = await server.run(`
    const { actors, jobs, tasks } = former;
    const calls = [];
    // The new code is loaded just before the reload begins to stop the cluster.
    const loaded = new Promise((resolve) => (globalThis.onLoad = resolve));
    const keepCalling = async (call) => { for (;;) await call(); };
    const ends = [() => actors.room.at('b').slow(), () => actors.room.get('b')].map((call) =>
      keepCalling(call).catch((error) => error.message));
    // A second slow call could wait for a thread, and so outlast the two seconds of the drain.
    const work = () => new Promise((resolve) => setTimeout(resolve, 400));
    await new Promise((begun) => {
      globalThis.hold = () => (begun(), loaded.then(work).then(() => actors.room.get('c')));
      calls.push(jobs.run(tasks.greet, 'Ann'));
    });
    const reloaded = await quorate.open();
    return [...(await Promise.all([...calls, ...ends])), await reloaded.jobs.run(tasks.greet, 'Ann')];`);
  const closed = 'this DurableActors is closed';
  expect(results).toEqual(['Hello, Ann!', closed, closed, 'Hi, Ann!']);
});

test('code that does not load leaves the former build in use, and does not delay `close`', async () => {
  const app = roomApp();
  app.write('actors/greet.ts', `import '../lib/step'; ${greet}`);
  const server = startDevelopment(app, `storage: 'memory'`);
  await server.run('globalThis.former = await quorate.open();');
  app.write('lib/step.ts', 'export const step = oops;');
  await expect(server.run('await quorate.open();')).rejects.toThrow('oops');
  expect(await server.run(`return former.jobs.run(former.tasks.greet, 'Ann', { retries: 0 });`)).toBe(
    'Hello, Ann!',
  );
  app.write('lib/step.ts', 'export const step = await new Promise(() => globalThis.onLoad());');
  const tookMs = await server.run(`
    await new Promise((resolve) => ((globalThis.onLoad = resolve), quorate.open().catch(() => {})));
    const beganAtMs = Date.now();
    await quorate.close();
    return Date.now() - beganAtMs;`);
  expect(tookMs).toBeLessThan(10_000);
});

test('a waiting run of a workflow continues with the edited code', async () => {
  const app = roomApp();
  const approval = (word: string) => `import { defineWorkflow } from 'quorate/services';
    export default defineWorkflow({ run: async ({ waitFor }) => \`${word} by \${await waitFor('answer')}\` });`;
  app.write('actors/approval.ts', approval('Seen'));
  const server = startDevelopment(app, `storage: 'memory', workflows: { approval: {} }`);
  await server.run(`
    globalThis.former = await quorate.open();
    await former.workflows.approval.at('a').start();`);
  app.write('actors/approval.ts', approval('Seen').replace('run:', 'version: 0, run:'));
  const afterMistake = await server.run(`
    const code = await quorate.open().catch(({ code }) => code);
    return [code, (await former.workflows.approval.get('a')).id];`);
  expect(afterMistake).toEqual(['ERR_OPTION_INVALID', 'a']);
  app.write('actors/approval.ts', approval('Approved'));
  const result = await server.run(`
    const run = (await quorate.open()).workflows.approval.at('a');
    await run.notify('answer', 'Ann');
    return run.result();`);
  expect(result).toBe('Approved by Ann');
});

test('a start waits for the former server to release the directory', async () => {
  const app = roomApp();
  const former = startDevelopment(app, `storage: { directory: 'data' }`);
  expect(await former.run(bumpAndGreet)).toEqual([1, 'Hello, Ann!']);
  const next = startDevelopment(app, `storage: { directory: 'data' }`);
  await next.run(`
    const { Cluster } = await import('quorate');
    const { start } = Cluster;
    await new Promise((rejected) => {
      Cluster.start = (options) => start(options).finally(rejected);
      globalThis.opening = quorate.open();
    });`);
  await former.run('await quorate.close();');
  expect(await next.run(`return (await opening).actors.room.get('a');`)).toMatchObject({ count: 1 });
});

test('a newer thread takes the directory over from one that still serves a stream', async () => {
  const app = roomApp();
  app.write(
    'thread.mjs',
    `import { parentPort } from 'node:worker_threads';
     import { embed } from 'quorate/embed';
     const quorate = embed({ actors: { room: {} }, nodes: 1, storage: { directory: 'data' } });
     const { room } = (await quorate.open()).actors;
     await room.at('a').bump(1);
     for await (const { count } of room.watch('a')) parentPort.postMessage(count);
     await quorate.open().catch(({ message }) => parentPort.postMessage(message));`,
  );
  const messages = await startDevelopment(app, `storage: 'memory'`).run(`
    const [{ Worker }, { once }] = await Promise.all([import('node:worker_threads'), import('node:events')]);
    const older = new Worker('./thread.mjs');
    const first = await once(older, 'message');
    return Promise.all([first, once(older, 'message'), once(new Worker('./thread.mjs'), 'message')]);`);
  expect(messages).toEqual([[1], ['a newer thread of this process has opened the directory'], [2]]);
});

test('a guest of a shared directory warns that the code of the owner applies', async () => {
  const app = roomApp();
  const options = `storage: { directory: 'data', shared: true }`;
  const owner = startDevelopment(app, options);
  expect(await owner.run(bumpAndGreet)).toEqual([1, 'Hello, Ann!']);
  app.write('lib/step.ts', 'export const step = 10;');
  const guest = startDevelopment(app, options);
  expect(await guest.run(bumpAndGreet)).toEqual([2, 'Hello, Ann!']);
  await expect.poll(guest.stderr).toContain('another process owns the shared directory, so its code applies');
  expect(await owner.run(bumpAndGreet)).toEqual([12, 'Hello, Ann!']);
});

test.runIf(existsSync('/proc/self'))(
  'edits leave no threads or descriptors behind',
  { timeout: 600_000 },
  async () => {
    const app = roomApp();
    const server = startDevelopment(app, `storage: { directory: 'data' }, jobs: { concurrency: 1 }`);
    const counts = () => ['task', 'fd'].map((name) => readdirSync(`/proc/${server.pid}/${name}`).length);
    let count = 0;
    const edit = async (step: number) => {
      app.write('lib/step.ts', `export const step = ${step};`);
      count += step;
      expect(await server.run(bumpAndGreet)).toEqual([count, 'Hello, Ann!']);
    };
    await edit(1);
    await edit(2);
    const [threads = 0, descriptors = 0] = counts();
    for (let step = 3; step <= (isInCi ? 7 : 51); step++) await edit(step);
    await expect.poll(() => counts()[0]).toBeLessThanOrEqual(threads);
    await expect.poll(() => counts()[1]).toBeLessThanOrEqual(descriptors);
  },
);
