/**
 * A new user's first minutes, in empty folders: each package manager installs the tarball and the git URL, and each
 * Node runs what was installed. Needs git and the npm registry. `npm run test:install` runs it.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { root, workspacePackages } from '../../build/workspace.js';
import { App } from './app.ts';
import { brokenReferences, filesIn } from './references.ts';
import { bareRepository, installTool, pack, serveRepository } from './sources.ts';
import {
  bundleWithEsbuild,
  bundleWithVite,
  compile,
  esbuild,
  failsNamingTheSetting,
  issuesInvoices,
  runsMain,
  runsProgramsOfReadme,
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
  npm: { from: [], command: 'npm', add: 'install' },
  'npm 12': { from: ['npm@12'], command: 'npm', add: 'install' },
  'pnpm 10': { from: ['pnpm@10'], command: 'pnpm', add: 'add' },
  'pnpm 11': { from: ['pnpm@11'], command: 'pnpm', add: 'add' },
  'pnpm 12': { from: ['pnpm@12'], command: 'pnpm', add: 'add' },
  'Yarn 1': { from: ['yarn@1'], command: 'yarn', add: 'add' },
  'Yarn 4': { from: ['@yarnpkg/cli-dist@4'], command: 'yarn', add: 'add' },
  Bun: { from: ['bun@1'], command: 'bun', add: 'add' },
} as const;
type Manager = keyof typeof managers;

/** The folder `name`, with that Node and those tools on the `PATH`. */
async function appOn(node: NodeVersion, name: string, specifiers: readonly string[] = []): Promise<App> {
  const ofNode = process.version.startsWith(`v${node}.`) ? [] : [`node@${node}`];
  const { stdout: registry } = await new App(folder).run('npm', 'config', 'get', 'registry');
  const app = new App(join(folder, name), await Promise.all([...ofNode, ...specifiers].map(tool)), {
    // Yarn and Bun have their own settings for the registry. Nothing is left in the stores of the user.
    YARN_REGISTRY: registry.trim(),
    YARN_NPM_REGISTRY_SERVER: registry.trim(),
    YARN_CACHE_FOLDER: join(folder, 'yarn-cache'),
    YARN_GLOBAL_FOLDER: join(folder, 'yarn-global'),
    YARN_ENABLE_TELEMETRY: '0',
    BUN_CONFIG_REGISTRY: registry.trim(),
    BUN_INSTALL_CACHE_DIR: join(folder, 'bun-cache'),
    XDG_DATA_HOME: join(folder, 'pnpm-store'),
    XDG_CACHE_HOME: join(folder, 'pnpm-cache'),
    XDG_STATE_HOME: join(folder, 'pnpm-state'),
  });
  expect(await app.node('--version')).toEqual([expect.stringMatching(`^v${node}\\.`)]);
  return app;
}

/** An empty project, with that package manager on the `PATH`. */
async function newProject(node: NodeVersion, name: string, manager: Manager): Promise<App> {
  const app = await appOn(node, name, managers[manager].from);
  app.write('package.json', { name: 'app', private: true });
  return app;
}

const sources = { tarball: '', git: '' };
let commit = '';
let served = '';
beforeAll(async () => {
  sources.tarball = await pack(folder);
  const repository = await bareRepository(folder);
  sources.git = `git+${pathToFileURL(repository)}`;
  commit = (await new App(repository).run('git', 'rev-parse', 'HEAD')).stdout.trim();
  const server = await serveRepository(repository);
  served = server.url;
  return server.close;
});

const page = readFileSync(join(root, 'docs/start/install.md'), 'utf8');

/** The block of settings on the install page that contains `text`, with the placeholders filled in. */
function settingsOnPage(text: string, url = sources.git): string {
  const blocks = Array.from(page.matchAll(/^```(?:yaml|ini)\n(.*?)^```/gms), ([, block = '']) => block);
  const block = blocks.find((one) => one.includes(text));
  if (block === undefined) throw new Error(`The install page has no settings with ${text}`);
  return block.replace(/(git\+)?https:\/\/example\.com\/quorate\.git/, url).replace('COMMIT', commit);
}

/** Follows the install page. */
async function install(app: App, manager: Manager, source: keyof typeof sources): Promise<void> {
  const { command, add } = managers[manager];
  const fromGit = source === 'git';
  if (manager === 'npm 12' && fromGit) app.write('.npmrc', settingsOnPage('allow-git'));
  if (manager === 'pnpm 10' && fromGit)
    app.write('pnpm-workspace.yaml', settingsOnPage('onlyBuiltDependencies'));
  if (manager === 'pnpm 11' || manager === 'pnpm 12')
    app.write('pnpm-workspace.yaml', settingsOnPage(fromGit ? '#COMMIT": true' : 'msgpackr-extract'));
  if (manager === 'Yarn 4') {
    // The server of this test has no TLS.
    const forGit = `${settingsOnPage('approvedGitRepositories', served)}unsafeHttpWhitelist: [127.0.0.1]\n`;
    app.write('.yarnrc.yml', settingsOnPage('nodeLinker') + (fromGit ? forGit : ''));
  }
  await app.run(command, add, manager === 'Yarn 4' && fromGit ? `quorate@${served}` : sources[source]);
}

/** @param runner what runs a command of an installed package */
async function runsCommands(app: App, ...[runner, ...flags]: [string, ...string[]]): Promise<void> {
  const run = (...args: string[]) => app.run(runner, ...flags, ...args);
  for (const command of workspacePackages().flatMap(({ manifest }) => Object.keys(manifest.bin ?? {})))
    expect((await run(command, '--help')).stdout).toContain(`Usage: ${command}`);
  rmSync(join(app.folder, 'report.html'), { force: true });
  const { stdout } = await run('quorate-bench', 'run', '--duration', '1s', '--report', 'report.html');
  expect(stdout).toMatch(/raft.*multi-paxos/s);
  expect(existsSync(join(app.folder, 'report.html'))).toBe(true);
}

/** pnpm 12 downloads the npm that the manifest names, and runs it only if the registry has a signature for it. */
async function registrySignsNpm(): Promise<boolean> {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { stdout } = await new App(folder).run('npm', 'view', packageManager, 'dist.signatures');
  return stdout.trim() !== '';
}

// A git URL builds with the Node that installs it, so each Node installs with one of the package managers at least.
describe.each([
  ['npm', 'tarball', 20],
  ['npm 12', 'tarball', 24],
  ['pnpm 10', 'tarball', 20],
  ['pnpm 11', 'tarball', 22],
  ['pnpm 12', 'tarball', 20],
  ['Yarn 1', 'tarball', 20],
  ['Yarn 4', 'tarball', 20],
  ['Bun', 'tarball', 20],
  ['npm', 'git', 24],
  ['npm 12', 'git', 24],
  ['pnpm 10', 'git', 20],
  ['pnpm 11', 'git', 22],
  ['pnpm 12', 'git', 20],
  ['Yarn 1', 'git', 22],
  ['Yarn 4', 'git', 20],
] as const)('%s, %s, installed on Node %i', (manager, source, installer) => {
  const name = `${manager.replace(' ', '-')}-${source}`;
  const { from, command, add } = managers[manager];
  let installable = true;

  beforeAll(async () => {
    if (manager === 'pnpm 12' && source === 'git') installable = await registrySignsNpm();
    if (installable) await install(await newProject(installer, name, manager), manager, source);
  });
  beforeEach(({ skip }) => skip(!installable, 'the registry serves no signature for npm'));

  test('the links of the installed manual work, and the tests of the packages are left out', () => {
    const installed = join(folder, name, 'node_modules/quorate');
    const files = filesIn(installed);
    expect(files).toContain('docs/start/install.md');
    expect(brokenReferences(installed, files)).toEqual([]);
    expect(files.filter((file) => file.includes('/test/'))).toEqual([]);
  });

  test.runIf(source === 'git' && command !== 'yarn')('it has the same code as the tarball', async () => {
    const isBuilt = (file: string) => /^packages\/\w+\/dist\//.test(file);
    const { stdout } = await new App(folder).run('tar', '-tzf', sources.tarball);
    const packed = stdout.split('\n').map((file) => file.replace('package/', ''));
    const installed = filesIn(join(folder, name, 'node_modules/quorate'));
    // pnpm reads no nested .npmignore when it packs a git dependency, so it also installs the files that nothing loads.
    const compared = installed.filter((file) => command === 'npm' || packed.includes(file));
    expect(compared.filter(isBuilt).sort()).toEqual(packed.filter(isBuilt).sort());
  });

  test.runIf(manager === 'npm')('the programs of the README run', async () => {
    await runsProgramsOfReadme(new App(join(folder, name, 'readme')));
  });

  // The files are the same whichever package manager installed them, so only npm's are run on every Node.
  test.each(manager === 'npm' ? nodes : [installer])(
    'a program with a lock and the commands run on Node %i',
    async (node) => {
      const app = await appOn(node, name);
      await issuesInvoices(app);
      // `--no`: never a package of that name from the registry.
      await runsCommands(app, 'npx', '--no', '--');
    },
  );

  test('its types hold, and a state machine, files and jobs run', async () => {
    const app = await appOn(installer, name, from);
    await app.run(command, add, '@types/node@20');
    await runsMain(app, [await compile(app, { compiler: tsc, type: 'module', module: 'nodenext' })]);
  });
});

describe("Yarn 4 with Plug'n'Play, its default", () => {
  const name = 'plug-n-play';

  beforeAll(async () => {
    const app = await newProject(20, name, 'Yarn 4');
    await app.run('yarn', 'add', sources.tarball);
    app.addSources('app', 'module');
    await app.run(esbuild, 'app/main.ts', 'app/counter.ts', 'app/square.ts', '--outdir=app');
  });

  test.each(nodes)('a state machine, files, jobs and the commands run on Node %i', async (node) => {
    const app = await appOn(node, name, managers['Yarn 4'].from);
    expect(existsSync(join(app.folder, 'node_modules'))).toBe(false);
    const { stdout } = await app.run('yarn', 'node', 'app/main.js', `data-${node}`);
    expect(stdout).toBe('count 1\nrefused true\nbuy milk\nsquare 49\n');
    await runsCommands(app, 'yarn');
  });

  test('tasks are named relative to the project, and not to the cache', async () => {
    const app = await appOn(20, name, managers['Yarn 4'].from);
    app.write(
      'missing.mjs',
      `import { Cluster } from 'quorate';
      import { Jobs } from 'quorate/services';
      const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
      const jobs = await Jobs.open(cluster);
      await jobs.run(new URL('./app/none.js', import.meta.url), 0).catch(({ details }) => console.log(details.module));
      await cluster.stop();`,
    );
    expect((await app.run('yarn', 'node', 'missing.mjs')).stdout).toBe('app/none.js\n');
  });
});

describe('the failures that the install page describes', () => {
  test.each([
    ['pnpm 11', 'tarball', 'ERR_PNPM_IGNORED_BUILDS'],
    ['pnpm 12', 'tarball', 'ERR_PNPM_IGNORED_BUILDS'],
    ['pnpm 12', 'git', 'ERR_PNPM_GIT_DEP_PREPARE_NOT_ALLOWED'],
  ] as const)('%s, %s, without allowBuilds: %s', async (manager, source, code) => {
    const app = await newProject(22, `${manager.replace(' ', '-')}-${source}-not-allowed`, manager);
    await expect(app.run('pnpm', 'add', sources[source])).rejects.toThrow(code);
    expect(page).toContain(code);
  });

  test('npm 12 rejects a git URL without allow-git', async () => {
    const app = await newProject(24, 'npm-12-not-allowed', 'npm 12');
    await expect(app.run('npm', 'install', sources.git)).rejects.toThrow('EALLOWGIT');
    expect(page).toContain('EALLOWGIT');
  });

  test('Yarn 4 rejects a git+file: URL', async () => {
    const app = await newProject(20, 'yarn-git-file', 'Yarn 4');
    await expect(app.run('yarn', 'add', `quorate@${sources.git}`)).rejects.toThrow('Invalid URL');
  });

  test('Bun installs no code from a git URL, and cannot build it when trusted', async () => {
    const app = await newProject(20, 'bun-git', 'Bun');
    await app.run('bun', 'add', sources.git);
    await expect(issuesInvoices(app)).rejects.toThrow('ERR_MODULE_NOT_FOUND');
    await expect(app.run('bun', 'pm', 'trust', 'quorate')).rejects.toThrow(
      'prepare script from "quorate" exited',
    );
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
