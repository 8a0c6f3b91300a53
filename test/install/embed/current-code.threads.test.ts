// @module-tag slow
// @module-tag rotating
/** Which code `embed` runs without `reload`: the sources under a test runner, and otherwise the build, wherever it lies. */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import { App } from '../app.ts';
import {
  commandLoop,
  emptyApp,
  installQuorate,
  linkQuorate,
  quorateCommand,
  startServer,
} from './room-app.ts';

const till = (sign: string) => `import { defineDurableActor } from 'quorate/services';
export default defineDurableActor({ state: { cents: 0 }, methods: { pay: ({ state }, cents) => (state.cents ${sign}= cents) } });`;

const task = (body: string, imports = '') =>
  `import { defineTask } from 'quorate/services'; ${imports}\nexport default defineTask(() => ${body});`;

const main = `
  import { embed } from 'quorate/embed';
  const warnings = [];
  process.on('warning', ({ message }) => warnings.push(message));
  const open = (more) => (globalThis.quorate = embed({ nodes: 1, storage: 'memory', tasks: { mail: {} }, jobs: { threads: false }, ...more })).open();
  ${commandLoop}`;

/** Runs the code in a new process of the app, which has ended afterwards. */
async function inProcess(app: App, environment: NodeJS.ProcessEnv, code: string): Promise<unknown> {
  app.write('main.mjs', main);
  const server = startServer(app, 'main.mjs', environment);
  return server.run(code).finally(() => server.end('SIGKILL'));
}

const inTests = { NODE_ENV: 'test' };
const runMail = (options = '') => `
  const { jobs, tasks } = await open({ ${options} });
  return [await jobs.run(tasks.mail), ...warnings.filter((line) => line.includes('out of date'))];`;

function mailApp(): App {
  const app = emptyApp();
  linkQuorate(app);
  app.write('actors/mail.mjs', task('text', `import { text } from '../lib/text.mjs';`));
  app.write('lib/text.mjs', `export const text = 'built';\n`);
  return app;
}

const buildsIn = (app: App) => readdirSync(app.folder).filter((name) => name.startsWith('.quorate'));

test('several test workers build at once, and run the sources as they are', async () => {
  const app = mailApp();
  app.write('actors/till.mjs', till('+'));
  app.write('lib/mail.txt', 'Hello');
  app.write(
    'lib/text.mjs',
    `import { readFileSync } from 'node:fs'; export const text = readFileSync(new URL('./mail.txt', import.meta.url), 'utf8');`,
  );
  app.write('lib/bank.mjs', `export default { charge: () => 'charged' };`);
  app.write(
    'actors/order.mjs',
    `import { defineWorkflow } from 'quorate/services'; import bank from '../lib/bank.mjs';
     export default defineWorkflow({ steps: { charge: () => bank.charge() }, run: ({ steps }) => steps.charge() });`,
  );
  app.write('node_modules/native/index.js', `exports.load = () => require('./addon.node');`);
  app.write('node_modules/native/addon.node', '');
  app.write('actors/resize.mjs', task('load()', `import { load } from 'native';`));
  await app.run('node', quorateCommand, 'build', '--external', 'native');
  const built = () => readFileSync(join(app.folder, '.quorate/till.js'), 'utf8');
  const before = built();
  app.write('actors/till.mjs', till('-'));

  const code = `
    const [till, order, bank] = await Promise.all(['actors/till', 'actors/order', 'lib/bank'].map(async (name) => (await import('./' + name + '.mjs')).default));
    bank.charge = () => 'mocked';
    const { actors, jobs, tasks, workflows } = await open({ actors: { till }, workflows: { order } });
    await workflows.order.at('a').start();
    return [await actors.till.at('a').pay(5), await jobs.run(tasks.mail), await workflows.order.at('a').result()];`;
  app.write('main.mjs', main);
  const workers = [inTests, inTests, { NODE_ENV: undefined, NODE_TEST_CONTEXT: 'child-v8' }].map(
    (environment) => startServer(app, 'main.mjs', environment),
  );
  await Promise.all(workers.map((worker) => worker.run('')));
  const results = await Promise.all(workers.map((worker) => worker.run(code)));
  expect(results).toEqual(workers.map(() => [-5, 'Hello', 'mocked']));
  expect(buildsIn(app)).toEqual(['.quorate', expect.stringMatching(/^\.quorate-test-\w+$/)]);
  expect(built()).toBe(before);
});

test('a job that a test has stored runs the edited task, and unused builds for tests are deleted', async () => {
  const app = mailApp();
  app.write('actors/gone.mjs', task(`'old code'`));
  const stored = `storage: { directory: 'data' }`;
  const enqueue = `await jobs.enqueue(tasks.mail, null, { id: 'one' });`;
  const job = await inProcess(
    app,
    inTests,
    `const { jobs, tasks } = await open({ ${stored}, jobs: { work: [] } }); ${enqueue} return jobs.get('one');`,
  );
  expect(JSON.stringify(job)).toContain('".quorate/mail.js"');
  const [first = ''] = buildsIn(app);
  const [unused = '', foreign = ''] = ['a', 'b'].map((digit) => `.quorate-test-${digit.repeat(12)}`);
  for (const name of ['.quorate', unused, foreign]) await app.run('cp', '-r', first, name);
  app.write(`${foreign}/data/log`, '');
  for (const name of [unused, foreign]) utimesSync(join(app.folder, name), 0, 0);
  app.write('lib/text.mjs', `export const text = 'edited';`);
  rmSync(join(app.folder, 'actors/gone.mjs'));

  const results = await inProcess(
    app,
    inTests,
    `const { jobs, tasks } = await open({ ${stored}, jobs: {} }); ${enqueue}
     return [await jobs.wait('one'), await jobs.run(new URL('./gone.js', tasks.mail)).catch((error) => error.code)];`,
  );
  expect(results).toEqual(['edited', 'ERR_MODULE_INVALID']);
  expect([first, unused, foreign].map((name) => existsSync(join(app.folder, name)))).toEqual([
    true,
    false,
    true,
  ]);
});

test('a server that imports no definitions runs its build, and warns only if the sources beside it differ', async () => {
  const app = mailApp();
  for (const out of ['.', 'dist/server']) await app.run('node', quorateCommand, 'build', '--out', out);
  app.write('lib/text.mjs', `export const text = 'built';\r\n`);
  expect(await inProcess(app, {}, runMail())).toEqual(['built']);

  app.write('lib/text.mjs', `export const text = 'newer';\n`);
  const warned = ['built', expect.stringContaining('lib/text.mjs has changed')];
  expect(await inProcess(app, { NODE_ENV: undefined }, runMail())).toEqual(warned);
  expect(await inProcess(app, inTests, runMail('reload: false'))).toEqual(warned);
  expect(await inProcess(new App(join(app.folder, 'dist/server')), {}, runMail())).toEqual(warned);

  rmSync(join(app.folder, 'actors'), { recursive: true });
  expect(await inProcess(app, inTests, runMail())).toEqual(['built']);
  expect(buildsIn(app)).toEqual(['.quorate']);
});

test.each([
  ['actors', till('+')],
  ['tasks', task('1')],
  [
    'workflows',
    `import { defineWorkflow } from 'quorate/services'; export default defineWorkflow({ run: () => 1 });`,
  ],
  [
    'stateMachines',
    `import { defineStateMachine } from 'quorate'; export default defineStateMachine({ version: 1 }, () => ({ apply() {} }));`,
  ],
])('a build is rejected if the app has imported its %s from the edited sources', async (option, source) => {
  const app = mailApp();
  app.write('actors/own.mjs', source);
  await app.run('node', quorateCommand, 'build');
  app.write('lib/text.mjs', `export const text = 'newer';`);
  const code = `await open({ ${option}: { own: (await import('./actors/own.mjs')).default } });`;
  await expect(inProcess(app, {}, code)).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringContaining('lib/text.mjs has changed: run "quorate build"'),
  });
});

test('a bundle restarts with its build beside newer sources, unless it was made from them', async () => {
  const app = mailApp();
  await app.run('node', quorateCommand, 'build');
  const bundle = () =>
    buildSync({
      entryPoints: [join(app.folder, 'actors/mail.mjs')],
      outfile: join(app.folder, 'dist/bundle.mjs'),
      bundle: true,
      format: 'esm',
      packages: 'external',
      sourcemap: true,
    });
  bundle();
  app.write('lib/text.mjs', `export const text = 'newer';`);
  const withMaps = { NODE_OPTIONS: '--enable-source-maps' };
  const code = runMail(`tasks: { mail: (await import('./dist/bundle.mjs')).default }`);
  expect(await inProcess(app, withMaps, code)).toEqual([
    'built',
    expect.stringContaining('the former code runs'),
  ]);

  bundle();
  await expect(inProcess(app, withMaps, code)).rejects.toMatchObject({ code: 'ERR_MODULE_INVALID' });
});

test('a deployed server that a test starts runs its build', async () => {
  const app = mailApp();
  const output = new App(join(app.folder, 'output'));
  installQuorate(output);
  await app.run('node', quorateCommand, 'build', '--out', 'output');
  output.write('actors/mail.mjs', task(`'without esbuild'`));
  expect(await inProcess(output, inTests, runMail())).toEqual(['built', expect.any(String)]);

  // The server of Nuxt is started from the project, which has the sources and esbuild.
  symlinkSync(join(root, 'node_modules/esbuild'), join(app.folder, 'node_modules/esbuild'));
  expect(await inProcess(output, inTests, `process.chdir('..'); ${runMail()}`)).toEqual(['built']);
  expect([...buildsIn(app), ...buildsIn(output)]).toEqual(['.quorate']);
});

test('a test that can neither build nor find a build says why it cannot build', async () => {
  const workspace = emptyApp();
  installQuorate(workspace);
  const web = new App(join(workspace.folder, 'apps/web'));
  web.write('actors/mail.mjs', task(`'sources'`));
  await expect(inProcess(workspace, inTests, runMail())).rejects.toThrow(
    /no folder .*actors: run the tests in the app's directory.*there is no build/,
  );
  await expect(inProcess(web, inTests, runMail())).rejects.toThrow('npm install --save-dev esbuild');
});

test("a job runs its own app's task if that is there, and otherwise the worker's task of that name", async () => {
  const workspace = emptyApp();
  linkQuorate(workspace);
  const web = new App(join(workspace.folder, 'apps/web'));
  const admin = new App(join(workspace.folder, 'apps/admin'));
  for (const [name, app] of Object.entries({ web, admin })) {
    app.write('actors/mail.mjs', task(`'${name}'`));
    await app.run('node', quorateCommand, 'build');
  }
  const storage = `storage: { directory: ${JSON.stringify(join(workspace.folder, 'data'))} }`;
  const job = await inProcess(
    web,
    {},
    `const { jobs, tasks } = await open({ ${storage}, jobs: { work: [] } });
     for (const id of ['one', 'two', 'three']) await jobs.enqueue(tasks.mail, null, { id, queue: id });
     return jobs.get('one');`,
  );
  expect(JSON.stringify(job)).toContain('"apps/web/.quorate/mail.js"');
  const work = (app: App, id: string, threads: boolean) =>
    inProcess(
      app,
      {},
      `const { jobs } = await open({ ${storage}, jobs: { work: ['${id}'], threads: ${threads} } });
       return jobs.wait('${id}', { timeoutMs: 30_000 });`,
    );
  expect(await work(admin, 'one', false)).toBe('web');

  const deployed = emptyApp();
  linkQuorate(deployed);
  renameSync(join(web.folder, '.quorate'), join(deployed.folder, '.quorate'));
  expect(await work(deployed, 'two', true)).toBe('web');
  expect(await work(admin, 'three', false)).toBe('admin');
});
