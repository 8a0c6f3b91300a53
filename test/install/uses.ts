/** What an app does with the installed package. Each function fails the test that calls it if that does not work. */
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../build/workspace.js';
import type { App } from './app.ts';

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

const ofReadme = programsIn('README.md');
const [cart = '', cartMain = ''] = ofReadme;
const swap = ofReadme.find((code) => code?.includes('./counter.ts')) ?? '';
const counter = readFileSync(join(root, 'examples/counter/counter.ts'), 'utf8');
export const [invoice = ''] = programsIn('docs/guides/locks.md');

export async function runsInvoiceOfGuide(app: App): Promise<void> {
  app.write('first.mjs', invoice);
  const data = newData(app);
  expect(await app.node('first.mjs', data)).toEqual(['invoice 1']);
  expect(await app.node('first.mjs', data)).toEqual(['invoice 2']);
}

/** @returns its command */
function linkTsx(app: App): string {
  mkdirSync(join(app.folder, 'node_modules'));
  symlinkSync(ofCheckout('tsx'), join(app.folder, 'node_modules/tsx'));
  return ofCheckout('.bin/tsx');
}

/** In one folder and without arguments, as a reader runs them. */
export async function runsBothExamplesOfReadme(app: App): Promise<void> {
  app.write('package.json', { type: 'module' });
  app.write('cart.ts', cart);
  app.write('main.ts', cartMain);
  app.write('counter.ts', counter);
  app.write('swap.ts', swap);
  const loader = Reflect.get(process.features, 'typescript') ? [] : [linkTsx(app)];
  expect(await app.node(...loader, 'main.ts')).toEqual(['items: 1']);
  app.write('cart.ts', cart.replace('push(item)', 'push(item, item)'));
  expect(await app.node(...loader, 'main.ts')).toEqual(['items: 3']);
  expect(await app.node(...loader, 'swap.ts')).toEqual(['1', '2', 'multi-paxos 2']);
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
