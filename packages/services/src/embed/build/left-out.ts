/** Warns of files and packages that a source loads in ways which a bundler does not follow. It sees only literal names. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import { sourceExtension } from '../../jobs/built-folders.ts';
import { packageNameOf } from './bundler.ts';

const relativeUrl =
  /\b(?:new URL|taskUrl(?:<[^;\n]*?>)?)\(\s*['"`]([^'"`$:\n]+)['"`]\s*,\s*(?:import\.meta\.url|__filename)/g;
const namedRequire = /\b(\w+)\s*=\s*(?:\w+\.)?createRequire\(/g;
const callWithText = /\b(createRequire\([^()]*\)|\w+)\(\s*['"`]([^'"`$\n]+)['"`]\s*\)/g;

/** @param modules the real paths of the folder's modules */
export function leftOutBy(source: string, modules: readonly string[], external: readonly string[]): string[] {
  if (!sourceExtension.test(source) || !isFile(source)) return [];
  const text = readFileSync(source, 'utf8');
  const warnings: string[] = [];
  const warn = (index: number, line: string) =>
    warnings.push(`${relative('.', source)}:${text.slice(0, index).split('\n').length}: ${line}`);
  for (const { 1: name = '', index } of text.matchAll(relativeUrl)) {
    const path = resolve(dirname(source), name);
    const stem = stemOf(isFile(path) ? realpathSync(path) : path);
    if (sourceExtension.test(path) ? modules.some((one) => stemOf(one) === stem) : !isFile(path)) continue;
    warn(
      index,
      `${name} is not in the build: put a task into the folder, and import or deploy any other file`,
    );
  }
  const requires = Array.from(text.matchAll(namedRequire), ([, name]) => name);
  for (const { 1: callee = '', 2: name = '', index } of text.matchAll(callWithText)) {
    if (!requires.includes(callee) && !callee.startsWith('createRequire(')) continue;
    if (isBuiltin(name) || ['quorate', ...external].includes(packageNameOf(name))) continue;
    warn(
      index,
      `${name} is not in the build, because createRequire loads it: import it, or install it where the output runs and name it as external`,
    );
  }
  return warnings;
}

function stemOf(path: string): string {
  return path.replace(sourceExtension, '');
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
