// @module-tag slow
// @module-tag rotating
/** `quorate build` is safe to repeat, and names the cure for what it cannot compile. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import type { BuildResult } from '../../../packages/web/src/embed/index.ts';
import type { App } from '../app.ts';
import { processesWith } from '../processes.ts';
import { commandLoop, quorateCommand, roomApp, startServer } from './room-app.ts';

function builderOf(app: App) {
  app.write('builder.mjs', `import { buildModules } from 'quorate/embed'; ${commandLoop}`);
  const server = startServer(app, 'builder.mjs');
  const build = (options: object = {}) =>
    server.run<BuildResult>(`return buildModules(${JSON.stringify(options)});`);
  return { build, server };
}

function outputOf(app: App): Record<string, string> {
  const entries = readdirSync(join(app.folder, '.quorate'), { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')]));
}

test('each module of the folder is one file, from wherever it is imported', async () => {
  const app = roomApp();
  // This is the shape of a Nuxt app.
  const references = ['app', 'server'].map((name) => ({ path: `./.nuxt/tsconfig.${name}.json` }));
  app.write('tsconfig.json', `// a comment\n${JSON.stringify({ files: [], references })}`);
  app.write('.nuxt/tsconfig.app.json', { compilerOptions: { paths: { '@/*': ['../app/*'] } } });
  app.write('.nuxt/tsconfig.server.json', { compilerOptions: { paths: { '@/*': ['../*'] } } });
  app.write('actors/deep/(a) #1.mts', 'export const url = import.meta.url;');
  app.write('lib/by-helper.ts', `export { url } from '@/actors/deep/(a) #1.mts';`);
  app.write('actors/deep/near.ts', `export { url } from '../../lib/by-helper';`);
  app.write(
    'actors/far.tsx',
    `import { createRequire } from 'node:module';
     export { url } from '../lib/by-helper';
     const require = createRequire(import.meta.url), __dirname = 'own';
     export const own = [typeof require('node:os').EOL, __dirname];`,
  );
  for (const name of [
    'a.d.ts',
    'a.test.ts',
    'a.spec.mjs',
    '__tests__/a.ts',
    '.#room.ts',
    'node_modules/a.js',
    'a.md',
  ])
    app.write(`actors/${name}`, 'this does not compile');
  const { build, server } = builderOf(app);

  expect(await build()).toEqual({
    output: join(app.folder, '.quorate'),
    modules: ['deep/(a) #1', 'deep/near', 'far', 'greet', 'parts/unit', 'room'],
    warnings: [],
  });
  const loaded = await server.run(`
    const [near, far] = await Promise.all(['deep/near', 'far'].map((name) => import('./.quorate/' + name + '.js')));
    return [near.url, far.url, ...far.own];`);
  const url = expect.stringMatching(/\/\.quorate\/deep\/\(a\)%20%231\.js$/);
  expect(loaded).toEqual([url, url, 'string', 'own']);

  rmSync(join(app.folder, 'actors/far.tsx'));
  await build();
  expect(existsSync(join(app.folder, '.quorate/far.js'))).toBe(false);
});

test('imports run in the order in which Node runs the sources', async () => {
  const app = roomApp();
  const importsByFile = {
    'tasks/main.mjs': [
      '../lib/env.mjs',
      'common',
      'outside',
      './kept.mjs',
      '../lib/a.mjs',
      'modern/index.mjs',
      '../lib/shared.mjs',
      '../lib/back.mjs',
    ],
    'tasks/kept.mjs': [],
    'tasks/other.mjs': ['../lib/shared.mjs', 'polyfill/index.mjs', '../lib/late-shared.mjs'],
    'lib/env.mjs': [],
    'lib/a.mjs': ['./b.mjs'],
    'lib/b.mjs': ['./a.mjs'],
    'lib/back.mjs': ['../tasks/main.mjs'],
    'lib/shared.mjs': [],
    'lib/late.mjs': ['./late-env.mjs', './late-shared.mjs'],
    'lib/late-env.mjs': [],
    'lib/late-shared.mjs': [],
    'node_modules/common/index.js': [],
    'node_modules/outside/index.js': [],
    'node_modules/modern/index.mjs': ['polyfill/index.mjs'],
    'node_modules/polyfill/index.mjs': [],
  };
  for (const [file, imports] of Object.entries(importsByFile)) {
    const end =
      file === 'tasks/main.mjs' ? `import('../lib/late.mjs');` : file.endsWith('.js') ? 'exports.a = 1;' : '';
    app.write(file, `${imports.map((name) => `import '${name}';`).join('')} console.log('${file}'); ${end}`);
  }
  await builderOf(app).build({ folder: 'tasks', external: ['outside'] });
  for (const name of ['main', 'other'])
    expect(await app.node(`.quorate/${name}.js`)).toEqual(await app.node(`tasks/${name}.mjs`));
});

test('a build warns of a task and a package that it leaves out', async () => {
  const app = roomApp();
  app.write(
    'actors/mail.ts',
    `import { createRequire } from 'node:module'; const load = createRequire(import.meta.url);
     export const task = new URL('../lib/step.js', import.meta.url);
     export const { shout } = load('shouting');
     import { taskUrl } from 'quorate/services';
     export const typed = [taskUrl<typeof import('./greet').default>('./gret.ts', import.meta.url), taskUrl('./greet.ts', __filename)];
     export const common = taskUrl('../lib/step.ts', __filename);`,
  );
  expect((await builderOf(app).build()).warnings).toEqual([
    expect.stringContaining('actors/mail.ts:2: ../lib/step.js is not in the build'),
    expect.stringContaining('actors/mail.ts:5: ./gret.ts is not in the build'),
    expect.stringContaining('actors/mail.ts:6: ../lib/step.ts is not in the build'),
    expect.stringContaining('actors/mail.ts:3: shouting is not in the build'),
  ]);
});

test("a build names the features of the app's compiler that it lacks, where the code uses them", async () => {
  const app = roomApp();
  app.write(
    'tasks/mail.ts',
    `/** @param import.meta.env */ export const texts = ['import.meta.env', \` @media\`]; // @see import.meta.glob
     export const url = \`https://\${import.meta.env.HOST}\`;
     export const pages = () => import.meta.glob('./*.md');
     export class User { @Object name!: string }`,
  );
  const options = '"compilerOptions": { "experimentalDecorators": true,\n "emitDecoratorMetadata": true\n}';
  app.write('base.json', `{ ${options} }`);
  app.write('tsconfig.json', { extends: './base.json' });
  const { build } = builderOf(app);
  const warnings = [
    ':2: import.meta.env is',
    ':3: import.meta.glob is',
    ':4: the build ignores emitDecoratorMetadata',
  ].map((text) => expect.stringContaining(`tasks/mail.ts${text}`));
  expect((await build({ folder: 'tasks' })).warnings).toEqual(warnings);
  app.write('base.json', `{ ${options.replace('"emit', '// "emit')} }`);
  expect((await build({ folder: 'tasks' })).warnings).toEqual(warnings.slice(0, 2));
});

test('a build finds import.meta.env in other spellings, after regular expressions, and after a long string', async () => {
  const app = roomApp();
  const uses = {
    cast: 'export const host = (import.meta as any).env.HOST;',
    destructured: 'export const { url, env } = import.meta;',
    generated: `export const wasm = "${'A'.repeat(12_000_000)}", host = import.meta.env.HOST;`,
    quote: "export const quote = /['`]/, host = import.meta.env.HOST, empty = ``;",
    slashes: String.raw`export const isUrl = /^https?:\/\//.test(import.meta.env.HOST);`,
    star: String.raw`export const end = () => /\/*$/, host = import.meta.env.HOST; /** The end. */`,
  };
  for (const [name, code] of Object.entries(uses)) app.write(`tasks/${name}.ts`, code);
  app.write('tasks/other.ts', 'export const { env } = import.meta.url as any, pattern = /import.meta.env/;');
  expect((await builderOf(app).build({ folder: 'tasks' })).warnings.toSorted()).toEqual(
    Object.keys(uses).map((name) => expect.stringContaining(`tasks/${name}.ts:1: import.meta.env is`)),
  );
});

test("a function's text runs elsewhere, and names, texts and stacks are those of the sources", async () => {
  const app = roomApp();
  app.write('lib/user.mjs', 'export class User { static guest() { return new User(); } }');
  app.write('lib/former.mjs', 'export class User {} export function __name(text) { return text + "!"; }');
  app.write('tasks/other.mjs', `export * from '../lib/former.mjs';`);
  app.write(
    'tasks/page.mjs',
    `import { runInNewContext } from 'node:vm';
     import { User as Former, __name as shout } from '../lib/former.mjs';
     import { User } from '../lib/user.mjs';
     function inPage() {
       const tidy = (text) => text.trim();
       function twice(text) { return text + text; }
       class Box { static of = () => new Box(); #__name() { return 1; } __name() { return this.#__name(); } }
       const half = 4 / 2, quote = / __name(")/.source;
       return [
         // a comment with \` and __name(a, "a")
         twice(tidy(' a ')), Box.of().__name(), half, quote, ' __name(', '/* @__PURE__ */ __name(',
         \`a
           __name(\${(() => { const inner = () => \` __name(\`; return inner(); })()}) /* @__PURE__ */ __name(\`,
         String.raw\`\u2028 __name(\`,
       ];
     }
     console.log(JSON.stringify([inPage(), runInNewContext('(' + inPage + ')()')]));
     console.log(/a comment.*/.exec(inPage)[0]);
     const namesOf = () => { const inner = () => {}; class Inner { a = Inner; } return [inner.name, Inner.name]; };
     console.log(User.name, Former.name, shout.name, shout('a'), namesOf());
     const fail = (text, one = () => 1, two = () => 2) => text
       .trim()
       .repeat(-1)
       .trim();
     try { fail(''); } catch ({ stack }) { console.log(/page.mjs:\\d+:\\d+/.exec(stack)[0]); }`,
  );
  await builderOf(app).build({ folder: 'tasks' });
  expect(await app.node('--enable-source-maps', '.quorate/page.js')).toEqual(
    await app.node('tasks/page.mjs'),
  );
});

test("code that the app's own bundler accepts runs", async () => {
  const app = roomApp();
  app.write('tsconfig.json', { compilerOptions: { jsx: 'preserve' } });
  app.write('node_modules/react/jsx-runtime.js', 'exports.jsx = (tag) => tag;');
  app.write('node_modules/server-only/index.js', `throw new Error('not in a server component');`);
  app.write(
    'tasks/mail.tsx',
    `import 'server-only'; function process() { return <b />; } export default process();`,
  );
  const { build, server } = builderOf(app);
  await build({ folder: 'tasks' });
  expect(await server.run(`return (await import('./.quorate/mail.js')).default;`)).toBe('b');
});

test.runIf(existsSync('/proc/self'))(
  "a thread that builds leaves no process behind, and the app's own esbuild keeps running",
  async () => {
    const app = roomApp();
    app.write(
      'thread.mjs',
      `import { buildModules } from 'quorate/embed'; await buildModules(); process.exit();`,
    );
    const { build, server } = builderOf(app);
    await server.run(`
      const { Worker } = await import('node:worker_threads');
      await new Promise((resolve, reject) => new Worker('./thread.mjs').on('exit', resolve).on('error', reject));`);
    expect(processesWith('parent', server.pid)).toEqual([]);

    symlinkSync(join(root, 'node_modules/esbuild'), join(app.folder, 'node_modules/esbuild'));
    await server.run(`globalThis.own = await (await import('esbuild')).context({ write: false });`);
    await build();
    expect(processesWith('parent', server.pid)).toHaveLength(1);
    expect(await server.run('return (await own.rebuild()).errors;')).toEqual([]);
  },
);

test('a build replaces an output that cannot be renamed, as in the lower layer of an image', async () => {
  const app = roomApp();
  const { build, server } = builderOf(app);
  await build();
  await server.run(`
    const { default: fs } = await import('node:fs');
    const { renameSync } = fs;
    fs.renameSync = (from, to) => {
      if (from.endsWith('.quorate')) throw Object.assign(new Error('cross-device link'), { code: 'EXDEV', errno: -18, syscall: 'rename' });
      renameSync(from, to);
    };
    (await import('node:module')).syncBuiltinESMExports();`);
  await build({ folder: 'lib' });
  expect(readdirSync(join(app.folder, '.quorate')).filter((name) => name.endsWith('.js'))).toEqual([
    'step.js',
  ]);
});

test('a failed build names the file and the cure, and leaves the former output whole', async () => {
  const app = roomApp();
  app.write('node_modules/native/index.js', `module.exports = require('./addon.node');`);
  app.write('node_modules/native/addon.node', '');
  const { build } = builderOf(app);
  await build();
  const former = outputOf(app);
  const encoded = [
    ['actors/bad.ts', '\ufeffexport {};', 'utf16le'],
    ['actors/bad.ts', `\nexport default 'café';`, 'latin1'],
    ['actors/bad.ts', 'export const café = 1;', 'latin1'],
    ['lib/mail.txt', 'Hello', 'utf16le'],
  ] as const;
  for (const [file, text, encoding] of encoded) {
    app.write('actors/bad.ts', `export { default } from '../lib/mail.txt'; // é and \ufffd are valid.`);
    writeFileSync(join(app.folder, file), text, encoding);
    await expect(build()).rejects.toThrow(new RegExp(`^${file} is not UTF-8 text; save it as UTF-8$`));
  }
  const mistakes = [
    ['\nconst = 1;', 'actors/bad.ts:2:7: Expected identifier but found "=". Correct the code'],
    [
      `import '@acme/mail/send';`,
      'actors/bad.ts:1:8: Could not resolve "@acme/mail/send". Run "npm install @acme/mail"',
    ],
    [`import './gone';`, 'Could not resolve "./gone". Create the file, or correct the path'],
    [`import '$env/static/private';`, "Only the framework's bundler provides this module"],
    [`import '~/lib/step';`, 'add the alias to "paths" in tsconfig.json'],
    [
      `import { gone } from './parts/unit'; gone();`,
      'No matching export in "actors/parts/unit.ts" for import "gone"',
    ],
    [`import 'native';`, 'Leave the package out of the build with --external native'],
  ] as const;
  for (const [text, message] of mistakes) {
    app.write('actors/bad.ts', text);
    const failure = { code: 'ERR_MODULE_INVALID', message: expect.stringContaining(message) };
    await expect(build()).rejects.toMatchObject(failure);
  }
  app.write('actors/bad.mjs', '');
  await expect(build()).rejects.toThrow('actors/bad.mjs and actors/bad.ts would both be built as bad.js');
  await expect(build({ folder: 'actros' })).rejects.toThrow(`there is no folder ${app.folder}/actros`);
  await expect(build({ external: 'native' })).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  await expect(build({ outdir: 'dist' })).rejects.toThrow('unknown option outdir');
  expect(outputOf(app)).toEqual(former);

  rmSync(join(app.folder, 'actors/bad.mjs'));
  expect((await build({ external: ['native', 'unused'] })).warnings).toEqual([]);
  await expect(build({ external: ['native'], out: 'package.json' })).rejects.toMatchObject({
    code: 'ERR_DISK_FAILED',
  });
});

test('a re-export that would fail to load is rejected, and its cure works', async () => {
  const app = roomApp();
  app.write('actors/deep/50% #1.ts', 'export type Size = number; export const size = 2;');
  const from = `from '@/actors/deep/50% #1';`;
  const { build, server } = builderOf(app);
  app.write('actors/sizes.ts', `export { Size, size } ${from}`);
  await expect(build()).rejects.toThrow(
    /^actors\/sizes.ts takes "Size" from actors\/deep\/50% #1.ts, .* "export type \{ Size \}"/,
  );
  app.write('actors/sizes.ts', `export type { Size } ${from} export * from '../lib/barrel';`);
  app.write('lib/barrel.ts', `export * ${from}`);
  app.write('actors/box.ts', `import { size } from './sizes'; export default size;`);
  await expect(build()).rejects.toThrow(
    /^actors\/box.ts takes "size" from actors\/sizes.ts, .* "export \{ size \}" there/,
  );
  app.write('lib/barrel.ts', `export { size } ${from}`);
  await build();
  expect(await server.run(`return (await import('./.quorate/box.js')).default;`)).toBe(2);
});

test('a build replaces only what a build has made', async () => {
  const app = roomApp();
  const { build } = builderOf(app);
  const output = join(app.folder, '.quorate');
  const rejects = async (reason: string) => {
    const before = outputOf(app);
    await expect(build()).rejects.toMatchObject({
      code: 'ERR_FOREIGN_DATA',
      message: expect.stringContaining(reason),
    });
    expect(outputOf(app)).toEqual(before);
  };
  app.write('.quorate/own.js', '');
  await rejects('no build has made it');
  app.write('.quorate/package.json', { type: 'module' });
  await rejects('no build has made it');
  rmSync(output, { recursive: true });
  mkdirSync(output);
  await build();
  app.write('empty/.keep', '');
  await expect(build({ folder: 'empty' })).rejects.toThrow('empty has no modules');
  app.write('.quorate/mine.js', '');
  await rejects(`no build has written ${output}/mine.js`);
  rmSync(join(output, 'mine.js'));
  app.write('.quorate/data/a/superblock.json', {});
  await rejects(`no build has written ${output}/data/a/superblock.json`);
  renameSync(output, `${output}-moved`);
  symlinkSync(`${output}-moved`, output);
  await rejects('it is a file or a link');
});

test('builds at once leave one whole output, and remove what a killed build has left', async () => {
  const app = roomApp();
  app.write('.quorate-staging-Killed/built/room.js', '');
  utimesSync(join(app.folder, '.quorate-staging-Killed'), 0, 0);
  const builders = ['one', 'two'].map((name) => {
    app.write(`${name}/${name}.ts`, '');
    return { name, ...builderOf(app) };
  });
  await Promise.all(builders.map(({ server }) => server.run('')));
  await Promise.all(
    builders.map(({ name, server }) =>
      server.run(`await Promise.all(Array.from({ length: 30 }, () => buildModules({ folder: '${name}' })));`),
    ),
  );
  const [name] = JSON.parse(readFileSync(join(app.folder, '.quorate/package.json'), 'utf8')).quorate.modules;
  expect(readdirSync(join(app.folder, '.quorate')).sort()).toEqual(
    ['.gitignore', `${name}.js`, `${name}.js.map`, 'package.json'].sort(),
  );
  expect(readdirSync(app.folder).filter((one) => one.startsWith('.quorate'))).toEqual(['.quorate']);
});

test('the command prints warnings, and fails with a line for each error', async () => {
  const app = roomApp();
  app.write('actors/mail.ts', `import 'absent/send';\nimport 'other';`);
  await expect(app.run('node', quorateCommand, 'build')).rejects.toThrow(
    /^quorate: ERR_MODULE_INVALID: actors\/mail.ts:1:8: .*^quorate: ERR_MODULE_INVALID: actors\/mail.ts:2:8: /ms,
  );
  const flags = ['--external', 'absent', '--external', 'other'];
  const { stderr } = await app.run('node', quorateCommand, 'build', 'actors', ...flags);
  expect(stderr.match(/(?<=warning: the external package )\w+/g)).toEqual(['absent', 'other']);
});
