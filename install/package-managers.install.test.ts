/**
 * A new user's first minutes, in empty folders: each package manager installs the tarball and the git URL, and each
 * Node runs what was installed. Needs git and the npm registry. `npm run test:install` runs it.
 */
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { root, workspacePackages } from '../build/workspace.js';
import { App } from './app.ts';
import { bareRepository, installTool, pack } from './sources.ts';
import {
  bundleWithEsbuild,
  bundleWithVite,
  compile,
  failsNamingTheSetting,
  runsFirstExampleOfReadme,
  runsMain,
  tsc,
} from './uses.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-install-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const nodes = [20, 22, 24] as const;
type NodeVersion = (typeof nodes)[number];

/** Each is installed when a test first needs it. */
const tools = new Map<string, Promise<string>>();
function tool(specifier: string): Promise<string> {
  const installed = tools.get(specifier) ?? installTool(folder, specifier);
  tools.set(specifier, installed);
  return installed;
}

const managers = {
  npm: { from: [], add: 'install' },
  pnpm: { from: ['pnpm@10'], add: 'add' },
  yarn: { from: ['yarn@1'], add: 'add' },
} as const;

/** The folder `name`, with that Node and those tools on the `PATH`. */
async function appOn(node: NodeVersion, name: string, specifiers: readonly string[] = []): Promise<App> {
  const ofNode = process.version.startsWith(`v${node}.`) ? [] : [`node@${node}`];
  const { stdout: registry } = await new App(folder).run('npm', 'config', 'get', 'registry');
  const app = new App(join(folder, name), await Promise.all([...ofNode, ...specifiers].map(tool)), {
    // Yarn has a registry of its own. Nothing is left in the stores of the user.
    YARN_REGISTRY: registry.trim(),
    YARN_CACHE_FOLDER: join(folder, 'yarn-cache'),
    XDG_DATA_HOME: join(folder, 'pnpm-store'),
  });
  expect(await app.node('--version')).toEqual([expect.stringMatching(`^v${node}\\.`)]);
  return app;
}

const sources = { tarball: '', git: '' };
beforeAll(async () => {
  sources.tarball = await pack(folder);
  sources.git = await bareRepository(folder);
});

async function runsCommands(app: App): Promise<void> {
  // `--no`: never a package of that name from the registry.
  const npx = (...args: string[]) => app.run('npx', '--no', '--', ...args);
  for (const command of workspacePackages().flatMap(({ manifest }) => Object.keys(manifest.bin ?? {})))
    expect((await npx(command, '--help')).stdout).toContain(`Usage: ${command}`);
  rmSync(join(app.folder, 'report.html'), { force: true });
  const { stdout } = await npx('quorate-bench', 'run', '--duration', '1s', '--report', 'report.html');
  expect(stdout).toMatch(/raft.*multi-paxos/s);
  expect(existsSync(join(app.folder, 'report.html'))).toBe(true);
}

// A git URL builds with the Node that installs it, so each Node installs with one of the package managers at least.
describe.each([
  ['npm', 'tarball', 20],
  ['pnpm', 'tarball', 20],
  ['yarn', 'tarball', 20],
  ['npm', 'git', 24],
  ['pnpm', 'git', 20],
  ['yarn', 'git', 22],
] as const)('%s, %s, installed on Node %i', (manager, source, installer) => {
  const name = `${manager}-${source}`;
  const { from, add } = managers[manager];

  beforeAll(async () => {
    const app = await appOn(installer, name, from);
    app.write('package.json', { name: 'app', private: true });
    if (manager === 'pnpm' && source === 'git') {
      const [commit] = (
        await app.run('git', 'ls-remote', sources.git.replace('git+', ''), 'HEAD')
      ).stdout.split('\t');
      app.write('pnpm-workspace.yaml', `onlyBuiltDependencies:\n  - "quorate@${sources.git}#${commit}"\n`);
    }
    await app.run(manager, add, sources[source]);
  });

  test.each(nodes)('the first example of the README and the commands run on Node %i', async (node) => {
    const app = await appOn(node, name);
    await runsFirstExampleOfReadme(app);
    await runsCommands(app);
  });

  test('its types hold, and a state machine, files and jobs run', async () => {
    const app = await appOn(installer, name, from);
    await app.run(manager, add, '@types/node@20');
    await runsMain(app, [await compile(app, { compiler: tsc, type: 'module', module: 'nodenext' })]);
  });
});

describe('compilers and bundlers', () => {
  const name = 'builds';
  let tsc5 = '';

  beforeAll(async () => {
    const app = await appOn(20, name);
    await app.run('npm', 'init', '--yes');
    await app.run('npm', 'install', sources.tarball, '@types/node@20', 'typescript@5', 'tsx@4');
    tsc5 = join(app.folder, 'node_modules/typescript/bin/tsc');
  });

  test('neither gRPC nor a package of the workspace is installed', () => {
    const installed = readdirSync(join(folder, name, 'node_modules'));
    expect(installed.filter((one) => /grpc|etcd|nats|quorate/.test(one))).toEqual(['quorate']);
  });

  test.each([
    ['module', 'nodenext'],
    ['commonjs', 'commonjs'],
  ] as const)('TypeScript 5 in a package of type %s, with --module %s', async (type, module) => {
    const app = await appOn(20, name);
    await runsMain(app, [await compile(app, { compiler: tsc5, type, module })]);
  });

  test.each(nodes)('TypeScript compiled to CommonJS runs, and runs again, on Node %i', async (node) => {
    const app = await appOn(node, name);
    await runsMain(app, [await compile(app, { compiler: tsc, type: 'commonjs', module: 'nodenext' })], 2);
  });

  test.each([
    ['module', 20],
    ['commonjs', 20],
    ['commonjs', 24],
  ] as const)('tsx runs the sources in a package of type %s, on Node %i', async (type, node) => {
    const app = await appOn(node, name);
    app.addSources(`tsx-${type}`, type);
    await runsMain(app, ['node_modules/tsx/dist/cli.mjs', `tsx-${type}/main.ts`]);
  });

  test.each(['esm', 'cjs'] as const)('esbuild to %s needs its one setting', async (format) => {
    const app = await appOn(20, name);
    await runsMain(app, [await bundleWithEsbuild(app, format, '--external:quorate')]);
    await failsNamingTheSetting(app, await bundleWithEsbuild(app, format));
  });

  test('vite needs its one setting only when told to bundle dependencies', async () => {
    const app = await appOn(20, name);
    await runsMain(app, [await bundleWithVite(app, {})]);
    await runsMain(app, [await bundleWithVite(app, { noExternal: true, external: ['quorate'] })]);
    await failsNamingTheSetting(app, await bundleWithVite(app, { noExternal: true }));
  });
});

test.each([
  ['core storage consensus', `import { Cluster } from '@quorate/consensus'; const Kv = undefined;`],
  [
    'core storage consensus services',
    `import { Cluster } from '@quorate/consensus'; import { Kv } from '@quorate/services';`,
  ],
])('`@quorate/*` works from the tarballs of %s', async (names, imports) => {
  const app = await appOn(20, names.replaceAll(' ', '-'));
  const workspaces = names.split(' ').map((name) => `--workspace=packages/${name}`);
  await new App(root).run('npm', 'pack', ...workspaces, `--pack-destination=${app.folder}`);
  const tarballs = readdirSync(app.folder).map((name) => `./${name}`);
  app.write('package.json', { type: 'module' });
  await app.run('npm', 'install', ...tarballs);
  app.write(
    'echo.js',
    `import { defineStateMachine } from '@quorate/consensus';
    export default defineStateMachine({ version: 1 }, () => ({
      apply: (command) => command, query: () => 0, snapshot: () => 0, restore() {},
    }));`,
  );
  app.write(
    'main.js',
    `${imports}
    const stateMachine = new URL('./echo.js', import.meta.url);
    const cluster = await Cluster.start({ nodes: 3, stateMachine, storage: { directory: './data' } });
    await (await Kv?.open(cluster))?.put('key', 1);
    console.log(await cluster.propose('hello'));
    await cluster.stop();`,
  );
  expect(await app.node('main.js')).toEqual(['hello']);
});
