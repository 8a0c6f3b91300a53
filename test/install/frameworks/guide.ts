/** The app of the guide on frameworks: its files and its scripts. */
import { expect } from 'vitest';
import type { App } from '../app.ts';
import { blockIn, pageFiles } from '../page-files.ts';
import { type Framework, frameworks, sharedFiles } from './table.ts';

export const blockOf = (name: string): string => pageFiles().get(name) ?? expect.fail(`No block is ${name}.`);

/** The first block in that language after a heading. */
export const blockUnder = (heading: string, language: string): string =>
  blockIn('docs/guides/frameworks.md', language, heading);

export function scriptsOf(heading: string): Record<'dev' | 'build' | 'start', string> {
  const entry = frameworks.find(({ name }) => name === heading)?.entry;
  const block =
    entry === undefined
      ? blockUnder(heading, 'json')
      : blockUnder('Fastify', 'json').replaceAll('server', entry);
  return JSON.parse(`{${block}}`).scripts;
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
    dependencies: { ...versions([...framework.dependencies, 'pretty-ms@9', 'zod@4']), ...dependencies },
    devDependencies: versions([...framework.devDependencies, 'esbuild@*', '@types/node@24']),
  });
  for (const [name, content] of Object.entries(framework.template)) app.write(name, content);
  for (const name of framework.files) app.write(name, blockOf(name));
  for (const name of sharedFiles) writeShared(app, framework, name);
}
