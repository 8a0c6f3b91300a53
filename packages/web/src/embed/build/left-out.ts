/**
 * Warns of what a source needs and the build lacks: files and packages that it loads in ways which a bundler does not
 * follow, and features of the app's own compiler. It sees only literal names.
 */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import { sourceExtension } from '@quorate/services/jobs/built-folders';
import { packageNameOf } from './bundler.ts';
import type { Tsconfig } from './tsconfig.ts';

const relativeUrl =
  /\b(?:new URL|taskUrl(?:<[^;\n]*?>)?)\(\s*['"`]([^'"`$:\n]+)['"`]\s*,\s*(?:import\.meta\.url|__filename)/g;
const namedRequire = /\b(\w+)\s*=\s*(?:\w+\.)?createRequire\(/g;
const callWithText = /\b(createRequire\([^()]*\)|\w+)\(\s*['"`]([^'"`$\n]+)['"`]\s*\)/g;
/**
 * Each pattern takes a run of ordinary characters in one step. Otherwise a generated file with a string of some megabytes
 * would overflow the stack of the matcher.
 */
const commentOrText = new RegExp(
  [
    /\/\*[\s\S]*?\*\/|\/\/.*/,
    /'[^'\\\n]*(?:\\.[^'\\\n]*)*'/,
    /"[^"\\\n]*(?:\\.[^"\\\n]*)*"/,
    /`[^`\\]*(?:\\[\s\S][^`\\]*)*`/,
    // Where no division can stand, a slash begins a regular expression, which may contain quotes and slashes.
    /\/(?<=(?:[=(,:;!&|?[{]|=>|\breturn)\s*\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/[\\\n])+\//,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

const features = [
  {
    use: useOfMeta('env'),
    line: 'import.meta.env is undefined in the build: read process.env, and set the variable where the server runs',
  },
  { use: useOfMeta('glob'), line: 'import.meta.glob is undefined in the build: import each file' },
];
const decoratorMetadata = {
  use: /(?<![^\s(,{;])@[A-Za-z_$]/,
  line:
    'the build ignores emitDecoratorMetadata, so this decorator gets no types: if it needs them, name them in its ' +
    'arguments, or import the class from a package that tsc has compiled',
};

/** @param modules the real paths of the folder's modules */
export function leftOutBy(source: string, modules: readonly string[], external: readonly string[]): string[] {
  if (!sourceExtension.test(source) || !isFile(source)) return [];
  const text = readFileSync(source, 'utf8');
  const warnings: string[] = [];
  const warn = (index: number, line: string) => warnings.push(`${placeOf(source, text, index)}: ${line}`);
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

/** Warns of the first use of each feature that esbuild lacks. */
export function featuresMissedBy(source: string, { emitsDecoratorMetadata }: Tsconfig): string[] {
  if (!sourceExtension.test(source) || !isFile(source)) return [];
  const whole = readFileSync(source, 'utf8');
  const missed = [...features, ...(emitsDecoratorMetadata ? [decoratorMetadata] : [])];
  if (!missed.some(({ use }) => use.test(whole))) return [];
  // Of comments and strings, only the line ends and the expressions of templates remain.
  const code = whole.replace(commentOrText, (text) =>
    (text.match(text.startsWith('`') ? /\$\{[^}]*\}|\n/g : /\n/g) ?? [' ']).join(''),
  );
  return missed.flatMap(({ use, line }) => {
    const index = code.search(use);
    return index < 0 ? [] : `${placeOf(source, code, index)}: ${line}`;
  });
}

/** Matches a property of `import.meta`, also after a cast or where it is destructured. */
function useOfMeta(name: string): RegExp {
  const property = String.raw`(?:\s+as\s[^()]*\))?\s*\??\.${name}\b`;
  const destructured = String.raw`(?<=[{,]\s*${name}\b[^{}]*\}\s*=\s*import\.meta)(?!\s*\??\.)`;
  return new RegExp(String.raw`\bimport\.meta(?:${property}|${destructured})`);
}

function placeOf(source: string, text: string, index: number): string {
  return `${relative('.', source)}:${text.slice(0, index).split('\n').length}`;
}

function stemOf(path: string): string {
  return path.replace(sourceExtension, '');
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
