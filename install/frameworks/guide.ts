/** The app of the guide on frameworks: its files, its scripts and its routes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../build/workspace.js';
import type { App } from '../app.ts';
import { pageFiles } from '../page-files.ts';
import type { Server } from './server.ts';
import { type Framework, sharedFiles } from './table.ts';

export interface Room {
  readonly count: number;
  readonly last: string;
}

const guide = readFileSync(join(root, 'docs/guides/frameworks.md'), 'utf8');

export const blockOf = (name: string): string => pageFiles().get(name) ?? expect.fail(`No block is ${name}.`);

/** The first block in that language after a heading. */
export function blockUnder(heading: string, language: string): string {
  const [, section = ''] = guide.split(`\n## ${heading}\n`);
  const [, block] = section.match(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms')) ?? [];
  return block ?? expect.fail(`${heading} has no block of ${language}.`);
}

export function scriptsOf(heading: string): Record<'dev' | 'build' | 'start', string> {
  return JSON.parse(`{${blockUnder(heading, 'json')}}`).scripts;
}

/** Saves a shared file as the framework's section says, after `edit`. */
export function writeShared(
  app: App,
  framework: Framework,
  name: string,
  edit = (code: string) => code,
): void {
  const { usesSrc, importOf = (path) => path } = framework;
  const code = edit(blockOf(name)).replaceAll(/(?<= from ')(@\/|\.)[^']+/g, importOf);
  if (usesSrc) app.write(`src/${name}`, code.replace("folder: 'actors'", "folder: 'src/actors'"));
  else app.write(name, code);
}

/** Saves the framework's template, and the files of the guide. */
export function writeProject(app: App, framework: Framework, dependencies: Record<string, string>): void {
  const versions = (specifiers: readonly string[]) =>
    Object.fromEntries(specifiers.map((specifier) => specifier.split(/(?<=.)@/)));
  app.write('package.json', {
    private: true,
    type: 'module',
    ...framework.manifest,
    dependencies: { ...versions([...framework.dependencies, 'pretty-ms@9']), ...dependencies },
    devDependencies: versions([...framework.devDependencies, 'esbuild@*', '@types/node@24']),
  });
  for (const [name, content] of Object.entries(framework.template)) app.write(name, content);
  for (const name of framework.files) app.write(name, blockOf(name));
  for (const name of sharedFiles) writeShared(app, framework, name);
}

export async function say(server: Server, id: string, text: string): Promise<number> {
  return JSON.parse(await server.request('POST', `/rooms/${id}`, JSON.stringify({ text }))).count;
}

export async function stateOf(server: Server, id: string): Promise<Room> {
  for await (const state of server.events<Room>(`/rooms/${id}`)) return state;
  throw new Error('The stream ended without an event.');
}
