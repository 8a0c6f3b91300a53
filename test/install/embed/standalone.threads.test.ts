// @module-tag slow
// @module-tag rotating
/** An output with its own `node_modules` runs without its project, or the build says what it lacks. */
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import { App } from '../app.ts';
import { commandLoop, emptyApp, installQuorate, startServer } from './room-app.ts';

/** A relative link, as pnpm and the frameworks write them. */
function link(app: App, path: string, target: string): void {
  const from = join(app.folder, path);
  mkdirSync(dirname(from), { recursive: true });
  symlinkSync(relative(dirname(from), join(app.folder, target)), from);
}

function addPackage(app: App, folder: string, name: string, version: string, more: object = {}): void {
  app.write(`${folder}/package.json`, { name, version, ...more });
  app.write(`${folder}/index.js`, `module.exports = '${name} ${version}';`);
}

const inStore = (name: string, version: string) =>
  `node_modules/.pnpm/${name.replace('/', '+')}@${version}/node_modules/${name}`;

/** The checkout's build runs in the app's directory, and resolves with its warnings. */
function builderOf(app: App, environment: NodeJS.ProcessEnv = {}) {
  const embed = pathToFileURL(join(root, 'packages/web/dist/embed/index.js'));
  app.write('builder.mjs', `import { buildModules } from '${embed}'; ${commandLoop}`);
  const server = startServer(app, 'builder.mjs', environment);
  return (out: string, ...external: string[]) =>
    server.run<string[]>(`return (await buildModules(${JSON.stringify({ out, external })})).warnings;`);
}

test('the output of a pnpm workspace runs after it was copied and the project deleted', async () => {
  const workspace = emptyApp();
  const web = new App(join(workspace.folder, 'apps/web'));
  const standalone = new App(join(web.folder, '.next/standalone'));
  const quorate = inStore('quorate', '0.7.0');
  for (const app of [workspace, standalone]) {
    installQuorate(app, dirname(quorate));
    for (const version of ['1.0.0', '2.0.0', '3.0.0'])
      for (const name of ['resizer', '@acme/codec']) addPackage(app, inStore(name, version), name, version);
    addPackage(app, 'packages/fonts', 'fonts', '0.0.0');
  }
  link(workspace, 'apps/web/node_modules/quorate', quorate);
  link(workspace, 'apps/web/node_modules/resizer', inStore('resizer', '2.0.0'));
  link(workspace, 'apps/web/node_modules/fonts', 'packages/fonts');
  link(workspace, 'apps/web/node_modules/shared', 'packages/shared');
  // Only the shared package depends on the codec.
  link(workspace, 'packages/shared/node_modules/@acme/codec', inStore('@acme/codec', '2.0.0'));
  workspace.write('packages/shared/index.ts', `export { default as codec } from '@acme/codec';`);
  web.write(
    'actors/versions.ts',
    `import { createRequire } from 'node:module';
     import { defineTask } from 'quorate/services';
     import resizer from 'resizer';
     import { codec } from 'shared';
     export default defineTask(() => [resizer, codec, createRequire(import.meta.url)('fonts')].join());`,
  );
  link(standalone, 'apps/web/.next/node_modules/quorate-24a7', quorate);
  // The framework's own version lies above the server, and a former build has left a link to a version that has gone.
  link(standalone, 'node_modules/resizer', inStore('resizer', '1.0.0'));
  link(standalone, 'apps/web/node_modules/resizer', inStore('resizer', '1.9.0'));
  standalone.write(
    'apps/web/.next/server.mjs',
    `import { embed } from 'quorate-24a7/embed';
     const quorate = embed({ nodes: 1, storage: 'memory', tasks: { versions: {} }, jobs: { threads: false } });
     ${commandLoop}`,
  );

  const build = builderOf(web);
  for (const _ of ['links', 'finds its links'])
    expect(await build('.next/standalone/apps/web', 'resizer', '@acme/*', 'fonts')).toEqual([]);
  const host = emptyApp();
  const flags = ['-r', '-a'];
  for (const flag of flags) await host.run('cp', flag, standalone.folder, `copy${flag}`);
  rmSync(workspace.folder, { recursive: true });

  for (const flag of flags) {
    const copy = new App(join(host.folder, `copy${flag}/apps/web`));
    expect(realpathSync(join(copy.folder, 'node_modules/quorate'))).toBe(
      realpathSync(join(copy.folder, '.next/node_modules/quorate-24a7')),
    );
    const versions = await startServer(copy, '.next/server.mjs').run(`
      const { jobs, tasks } = await quorate.open();
      return jobs.run(tasks.versions, null, { retries: 0 });`);
    expect(versions).toBe('resizer 2.0.0,@acme/codec 2.0.0,fonts 0.0.0');
  }
});

test('the build reports each package that only the project has', async () => {
  const app = emptyApp();
  const output = new App(join(app.folder, '.next/standalone'));
  const dual = { exports: { import: './index.mjs', require: './index.js' } };
  const names = ['absent', 'empty', 'escaping', 'older', 'required', 'whole'];
  for (const name of names) addPackage(app, `node_modules/${name}`, name, '2.0.0');
  addPackage(app, 'node_modules/quorate', 'quorate', '0.7.0');
  output.write('node_modules/empty/package.json', { name: 'empty', version: '2.0.0' });
  link(app, '.next/standalone/node_modules/escaping', 'node_modules/escaping');
  link(app, '.next/node_modules/whole-24a7', 'node_modules/whole');
  addPackage(output, 'node_modules/older', 'older', '1.0.0');
  addPackage(output, 'node_modules/required', 'required', '2.0.0', dual);
  // A tracer copies only the entry point that the server uses.
  output.write('node_modules/whole/package.json', { name: 'whole', version: '2.0.0', ...dual });
  output.write('node_modules/whole/index.mjs', '');
  app.write('actors/all.ts', [...names, 'quorate/services'].map((name) => `import '${name}';`).join(''));
  app.write('actors/optional.cjs', `try { require('not-installed'); } catch {}`);
  const build = builderOf(app);

  const unresolved = `does not resolve inside ${output.folder}: .* Import`;
  expect((await build('.next/standalone', ...names, 'unused')).toSorted()).toEqual(
    [
      `the external package absent ${unresolved} it in the server, for example by listing the task`,
      `the external package empty ${unresolved}`,
      `the external package escaping ${unresolved}`,
      'the external package older has the version 1.0.0 in the output, but 2.0.0 in the project',
      `the external package required ${unresolved}`,
      `the package quorate ${unresolved} quorate/services in the server`,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
  // These outputs stay in the project.
  expect([await build('.', ...names), await build('dist', ...names)]).toEqual([[], []]);
  expect(existsSync(join(app.folder, 'dist/node_modules'))).toBe(false);
});

test('a package on NODE_PATH, which pnpm sets, does not count as installed', async () => {
  const app = emptyApp();
  addPackage(app, 'hoisted/resizer', 'resizer', '1.0.0');
  app.write('actors/resize.ts', `import 'resizer';`);
  expect(await builderOf(app, { NODE_PATH: join(app.folder, 'hoisted') })('.', 'resizer')).toEqual([
    expect.stringContaining('the external package resizer cannot be found'),
  ]);
});

test('the build warns of each inlined package with native code', async () => {
  const app = emptyApp();
  const packages = {
    '@acme/prebuilt': { optionalDependencies: { '@acme/prebuilt-linux-x64': '1' } },
    compiled: {},
    loading: { dependencies: { 'node-gyp-build': '4' } },
    plain: { optionalDependencies: { colors: '1' } },
  };
  for (const [name, fields] of Object.entries(packages)) {
    addPackage(app, inStore(name, '1.0.0'), name, '1.0.0', fields);
    link(app, `node_modules/${name}`, inStore(name, '1.0.0'));
    app.write(`actors/${name}.ts`, `export { default } from '${name}';`);
  }
  app.write('node_modules/compiled/binding.gyp', '');
  const build = builderOf(app);
  const native = ['@acme/prebuilt', 'compiled', 'loading'];
  expect((await build('.')).toSorted()).toEqual(
    native.map((name) => expect.stringMatching(`${name} has native code.* --external ${name},`)),
  );
  expect(await build('.', ...native)).toEqual([]);
});
