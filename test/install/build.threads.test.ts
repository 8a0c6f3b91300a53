// @module-tag slow
// @module-tag nightly
/** The build scripts, with the real turbo, compiler and bundler, on a workspace of a few lines. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-build-'));
const ownCache = { TURBO_CACHE_DIR: join(folder, '.turbo/cache') };
const workspace = new App(folder, [join(root, 'node_modules/.bin')], ownCache);
const env = { ...process.env, ...ownCache };
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const projects = [
  { project: 'packages/services', sources: 'src' },
  { project: 'packages/simulation', sources: 'src' },
  { project: 'examples', sources: '.' },
];

function useBundles(bundles: Record<string, string[]>): void {
  workspace.write(
    'build/libraries.js',
    `export const libraries = ['services'], bundles = ${JSON.stringify(bundles)};`,
  );
}

beforeAll(() => {
  for (const name of ['build', 'turbo.json', 'packages/simulation/turbo.json', 'turbo.env', '.gitignore'])
    cpSync(join(root, name), join(folder, name), { recursive: true });
  useBundles({});
  // This workspace has no package with SQLite.
  workspace.write('build/sqlite-binary.js', 'export function writeSqliteBinary() {}');
  workspace.write(
    'turbo.json',
    readFileSync(join(root, 'turbo.json'), 'utf8').replaceAll(/(sql|web)(?=#build)/g, 'services'),
  );
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const { type, packageManager, workspaces, scripts } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  workspace.write('package.json', { name: 'workspace', type, packageManager, workspaces, scripts });
  for (const name of ['services', 'simulation'])
    workspace.write(`packages/${name}/package.json`, {
      name: `@quorate/${name}`,
      type,
      scripts: JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8')).scripts,
    });
  for (const { project, sources } of projects) {
    const compilerOptions = {
      composite: true,
      emitDeclarationOnly: project === 'packages/services',
      skipLibCheck: true,
      lib: ['ES5'],
      rootDir: sources,
      outDir: 'dist',
    };
    workspace.write(`${project}/tsconfig.json`, {
      compilerOptions: { ...compilerOptions, tsBuildInfoFile: 'tsconfig.tsbuildinfo' },
    });
  }
});

/** Builds with one source file in each project, in the subfolder `name`. @returns what each `dist/` then holds */
async function buildWithSourcesIn(name: string): Promise<string[][]> {
  const subfolders = projects.map(({ project, sources }) => join(project, sources, name));
  for (const subfolder of subfolders) workspace.write(`${subfolder}/one.ts`, 'export const one = 1;');
  await workspace.run('node', 'build/build.js');
  for (const subfolder of subfolders) rmSync(join(folder, subfolder), { recursive: true });
  return projects.map(({ project }) =>
    readdirSync(join(folder, project, 'dist'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file !== '.npmignore')
      .sort(),
  );
}

test('the prepare script builds nothing for npm pack --ignore-scripts', async () => {
  await new App(folder, [], { npm_command: 'pack', npm_config_ignore_scripts: 'true' }).node(
    'build/build.js',
  );
  expect(existsSync(join(folder, '.turbo'))).toBe(false);
});

test('after a source has moved, dist/ holds only its new output, whether compiled or restored', async () => {
  const outputsIn = (name: string) => projects.map(() => [name, `${name}/one.d.ts`, `${name}/one.js`]);
  // Turbo may leave temporary files beside its archives.
  const cached = () => readdirSync(join(folder, '.turbo/cache')).filter((name) => name.endsWith('.tar.zst'));
  expect(await buildWithSourcesIn('old')).toEqual(outputsIn('old'));
  expect(await buildWithSourcesIn('new')).toEqual(outputsIn('new'));
  const before = cached();
  expect(await buildWithSourcesIn('old')).toEqual(outputsIn('old'));
  expect(cached()).toEqual(before);
});

test('the compiler leaves the bundles alone, and each task restores only its own files', async () => {
  const project = 'packages/services';
  useBundles({ 'services/dist/all': ['services/src/main.ts'] });
  workspace.write(
    `${project}/src/main.ts`,
    `import { word } from './words.js'; declare const console: { log(line: string): void }; console.log(word);`,
  );
  workspace.write(`${project}/src/words.ts`, `export { word } from './word.js';`);
  workspace.write(`${project}/src/word.ts`, `export const word: string = 'old';`);
  for (const other of ['packages/simulation/src', 'examples'])
    workspace.write(`${other}/none.ts`, 'export {};');
  await workspace.run('node', 'build/build.js');
  expect(readFileSync(join(folder, project, 'dist/all.bundle.js'), 'utf8')).toContain('old');
  expect(await workspace.node(`${project}/dist/main.js`)).toEqual(['old']);

  const dist = join(folder, project, 'dist');
  const bundled = readFileSync(join(dist, 'word.js'), 'utf8');
  rmSync(join(folder, project, 'tsconfig.tsbuildinfo'));
  await workspace.run('tsc', '-p', project);
  expect(readFileSync(join(dist, 'word.js'), 'utf8')).toBe(bundled);

  const restoredBy = async (task: string) => {
    rmSync(dist, { recursive: true });
    const turbo = ['--env-file=turbo.env', 'node_modules/turbo/bin/turbo'];
    expect((await workspace.run('node', ...turbo, 'run', task)).stdout).not.toContain('cache miss');
    return readdirSync(dist).filter((name) => /^(word|all)\./.test(name));
  };
  expect(await restoredBy('build')).toEqual(['word.d.ts']);
  expect(await restoredBy('build:bundles')).toEqual(['all.bundle.js', 'all.bundle.js.map', 'word.js']);
  await workspace.run('node', 'build/build.js');
});

test('a build does nothing until a source or an output has changed', async () => {
  const main = join(folder, 'packages/services/dist/main.js');
  const build = async () => {
    await workspace.run('node', 'build/build.js');
    return statSync(main).mtimeMs;
  };
  expect(await build()).toBe(await build());

  workspace.write('packages/services/src/word.ts', `export const word: string = 'now';`);
  await build();
  expect(await workspace.node(main)).toEqual(['now']);

  // Turbo restores the first package. The second has a new source, so the compiler must write its lost output.
  const lost = join(folder, 'packages/simulation/dist/none.js');
  rmSync(main);
  rmSync(lost);
  workspace.write('packages/simulation/src/other.ts', 'export {};');
  await build();
  expect(await workspace.node(main)).toEqual(['now']);
  expect(existsSync(lost)).toBe(true);
});

test('of several builds at once only one runs, also after a builder was killed', async () => {
  const { pid } = spawnSync(process.execPath, ['--eval', '']);
  workspace.write(`.turbo/builders/${pid}`, '');
  workspace.write('packages/services/src/word.ts', `export const word: string = 'once';`);
  const build = () => promisify(execFile)(process.execPath, ['build/build.js'], { cwd: folder, env });
  const outputs = await Promise.all([build(), build(), build()]);
  expect(
    outputs
      .map(({ stderr }) => stderr)
      .join('')
      .match(/Building/g),
  ).toHaveLength(1);
  expect(await workspace.node('packages/services/dist/main.js')).toEqual(['once']);
  expect(readdirSync(join(folder, '.turbo/builders'))).toEqual([]);
});

test('Vitest builds before each run, and in watch mode survives a failed build', async ({
  onTestFinished,
}) => {
  const setWord = (word: string) =>
    workspace.write('packages/services/src/word.ts', `export const word = ${word};`);
  const test = {
    include: ['word.test.js'],
    globalSetup: 'build/before-tests.js',
    setupFiles: 'build/require-build.ts',
  };
  workspace.write('vitest.config.js', `export default ${JSON.stringify({ test })};`);
  workspace.write(
    'word.test.js',
    `import { execFileSync } from 'node:child_process';
    import { test } from 'vitest';
    test('word', () => console.log('ran with ' + execFileSync(process.execPath, ['packages/services/dist/main.js'])));`,
  );
  setWord(`'first'`);
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', '--watch'], { cwd: folder, env });
  onTestFinished(() => void vitest.kill());
  let output = '';
  for (const stream of [vitest.stdout, vitest.stderr]) stream.on('data', (chunk) => (output += chunk));
  const nextRun = async (): Promise<string> => {
    output = '';
    await expect.poll(() => output, { timeout: 60_000 }).toMatch(/(Waiting|Watching) for file changes/);
    return output;
  };
  expect(await nextRun()).toContain('ran with first');
  setWord('(');
  const failed = await nextRun();
  expect(failed).toContain('the build has failed');
  expect(failed).not.toContain('ran with');
  setWord(`'second'`);
  expect(await nextRun()).toContain('ran with second');
});

test('installing other versions of the dependencies changes the inputs of the build', async () => {
  // The workspace itself shares its `node_modules` with the repository.
  const other = new App(join(folder, 'other'), []);
  cpSync(join(root, 'build/stamp.js'), join(folder, 'other/build/stamp.js'));
  cpSync(join(root, 'build/workspace.js'), join(folder, 'other/build/workspace.js'));
  other.write('package.json', { type: 'module' });
  other.write('packages/one/package.json', { name: 'one' });
  other.write('inputs.js', `console.log((await import('./build/stamp.js')).hashInputs());`);
  const inputsWith = (version: string) => {
    other.write('node_modules/.package-lock.json', { packages: { 'node_modules/rolldown': { version } } });
    return other.node('inputs.js');
  };
  const before = await inputsWith('1.0.0');
  expect(await inputsWith('1.0.0')).toEqual(before);
  expect(await inputsWith('1.0.1')).not.toEqual(before);
});
