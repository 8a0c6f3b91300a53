/** What an app does with the installed package. Each function fails the test that calls it if that does not work. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect } from 'vitest';
import { root } from '../../build/workspace.js';
import { freePorts } from '../../packages/bench/dist/platform/free-ports.js';
import type { App } from './app.ts';
import { blockIn } from './page-files.ts';

const ofCheckout = (path: string): string => join(root, 'node_modules', path);
export const tsc = ofCheckout('typescript/bin/tsc');
export const esbuild = ofCheckout('.bin/esbuild');
const vite = ofCheckout('vite/bin/vite.js');

const modules = ['main', 'counter', 'square'];
const newData = (app: App): string => mkdtempSync(join(app.folder, 'data-'));

function programsIn(page: string): (string | undefined)[] {
  return Array.from(
    readFileSync(join(root, page), 'utf8').matchAll(/^```ts\n(.*?)^```/gms),
    ([, code]) => code,
  );
}

/** It needs neither a build nor another package. */
export const invoice = `
  import { Cluster } from 'quorate';
  import { Kv, Locks } from 'quorate/services';

  const cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
  const kv = await Kv.open(cluster);
  const locks = await Locks.open(cluster);
  await locks.using('invoices', async (lock) => {
    const next = Number((await kv.get('invoices/last'))?.value ?? 0) + 1;
    await kv.put('invoices/last', next, { lock });
    console.log('invoice', next);
  });
  await cluster.stop();`;

export async function issuesInvoices(app: App): Promise<void> {
  app.write('first.mjs', invoice);
  const data = newData(app);
  expect(await app.node('first.mjs', data)).toEqual(['invoice 1']);
  expect(await app.node('first.mjs', data)).toEqual(['invoice 2']);
}

/** The programs of the README, in the order in which it shows them. */
const readmeFiles = ['counter.ts', 'add.ts', 'swap.ts', 'actors/note.ts', 'server.ts', 'page.ts'];

/** In one folder and without arguments, as a reader runs them. Only the server's port is replaced. */
export async function runsProgramsOfReadme(app: App): Promise<void> {
  const [port] = await freePorts(1);
  const programs = programsIn('README.md');
  expect(programs).toHaveLength(readmeFiles.length);
  for (const [at, name] of readmeFiles.entries())
    app.write(name, programs[at]?.replaceAll('8080', `${port}`) ?? '');
  app.write('package.json', { type: 'module' });
  mkdirSync(join(app.folder, 'node_modules/@types'), { recursive: true });
  for (const name of ['tsx', 'esbuild', 'zod', '@types/node'])
    symlinkSync(ofCheckout(name), join(app.folder, 'node_modules', name));
  const loader = Reflect.get(process.features, 'typescript') ? [] : ['--import=tsx'];
  expect(await app.node(...loader, 'add.ts')).toEqual(['1']);
  expect(await app.node(...loader, 'add.ts')).toEqual(['2']);
  expect(await app.node(...loader, 'swap.ts')).toEqual(['1', '2', 'multi-paxos 2']);

  app.write('tsconfig.json', blockIn('docs/start/install.md', 'json'));
  await app.run('node', tsc, '--noEmit', '--skipLibCheck');
  await app.node(join(app.folder, '../node_modules/quorate/packages/cli/bin/quorate.js'), 'build');
  await app.run(esbuild, 'page.ts', '--bundle', '--outfile=page.js');
  const server = app.start('node', ...loader, 'server.ts');
  const closed = once(server, 'close');
  try {
    const { value: url } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
    expect(await (await fetch(url)).text()).toContain(readFileSync(join(app.folder, 'page.js'), 'utf8'));
    for (const id of ['1', '2']) {
      const request = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: `"Note ${id}"`,
      };
      expect((await fetch(`${url}/api/note/${id}/post`, request)).status).toBe(200);
    }
    expect(await (await fetch(`${url}/api/latest/{}`)).json()).toEqual(['Note 2', 'Note 1']);
  } finally {
    server.kill('SIGKILL');
    await closed;
  }
}

/** Runs a build of `app/main.ts`; `times` on the same data. */
export async function runsMain(app: App, program: readonly string[], times = 1): Promise<void> {
  const data = newData(app);
  for (let count = 1; count <= times; count++)
    expect(await app.node(...program, data)).toEqual([
      `count ${count}`,
      'refused true',
      'buy milk',
      'square 49',
    ]);
}

export interface Compilation {
  /** The program `tsc`. */
  readonly compiler: string;
  readonly type: 'module' | 'commonjs';
  /** The option `module`. */
  readonly module: string;
}

/** Compiles the app and an import of every entry point, with the libraries checked and no DOM. @returns the program */
export async function compile(app: App, { compiler, type, module }: Compilation): Promise<string> {
  const name = `tsc-${type}-${module}`;
  app.addSources(name, type);
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entries = Object.keys(exports).filter((entry) => entry !== './package.json');
  const lines = entries.map((entry, at) => `export * as entry${at} from 'quorate${entry.slice(1)}';`);
  app.write(`${name}/entries.ts`, lines.join('\n'));
  const checks = { strict: true, skipLibCheck: false, lib: ['ES2022'], types: [], declaration: true };
  app.write(`${name}/tsconfig.json`, {
    compilerOptions: { ...checks, module, target: 'ES2022', esModuleInterop: true, outDir: 'out' },
  });
  await app.run('node', compiler, '-p', name);
  return `${name}/out/main.js`;
}

/** @returns the program */
export async function bundleWithEsbuild(
  app: App,
  format: 'esm' | 'cjs',
  ...settings: readonly string[]
): Promise<string> {
  const name = `esbuild-${format}`;
  app.addSources(name, format === 'esm' ? 'module' : 'commonjs');
  const entries = modules.map((module) => `${name}/${module}.ts`);
  const flags = ['--bundle', '--platform=node', `--format=${format}`, `--outdir=${name}/out`];
  await app.run(esbuild, ...entries, ...flags, ...settings);
  return `${name}/out/main.js`;
}

/** @param ssr the option of that name @returns the program */
export async function bundleWithVite(app: App, ssr: object): Promise<string> {
  app.addSources('vite', 'module');
  const input = modules.map((module) => join(app.folder, `vite/${module}.ts`));
  const config = { ssr, build: { ssr: true, outDir: 'out', rollupOptions: { input } } };
  app.write('vite/vite.config.js', `export default ${JSON.stringify(config)};`);
  await app.run('node', vite, 'build', 'vite');
  return 'vite/out/main.js';
}

export async function failsNamingTheSetting(app: App, program: string): Promise<void> {
  await expect(app.node(program, newData(app))).rejects.toThrow(
    /^CodedError: quorate is bundled .* --external:quorate for esbuild, ssr: { external: \['quorate'\] }/m,
  );
}
