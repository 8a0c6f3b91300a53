/**
 * Keeps out of the tarball what no entry point, command or URL reaches. Tests and tools of a checkout load those files,
 * so they stay in `dist/`, and a `.npmignore` there lists them. If a package manager ignores it, it only ships more.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { formerPaths } from './former-paths.js';
import { root, workspacePackages } from './workspace.js';

/** The URL of a module in a bundle is itself a `new URL`, which is then the base of the path. */
const pathsInCode = /["'`](\.\.?\/[\w./-]+\.c?js)["'`?](?:, \(new URL\("(.*?)")?/g;
const subpathImports = /"#(\w+)\/([\w./-]+)"/g;
const pathsInDeclarations = /(?:\bfrom |\bimport |\bimport\()["'](\.\.?\/[\w./-]+)\.[jt]s["']/g;

export function ignoreUnreachableFiles() {
  const folders = workspacePackages().map(({ folder }) => folder);
  const reached = reachableFiles();
  for (const dist of folders.map((folder) => join(folder, 'dist'))) {
    const lines = readdirSync(dist, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(js|d\.ts)$/.test(name) && !reached.has(join(dist, name)))
      .map((name) => `/${name.replaceAll(sep, '/')}\n`);
    writeFileSync(join(dist, '.npmignore'), lines.join(''));
  }
}

function reachableFiles() {
  const { exports = {}, bin = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entries = Object.values(exports).flatMap((entry) =>
    entry.types ? [entry.types, entry.default] : [],
  );
  const roots = [...entries, ...Object.values(bin), ...formerPaths];
  const files = new Set(roots.map((path) => join(root, path)));
  for (const file of files) for (const other of namedBy(file)) files.add(other);
  return files;
}

/** @param {string} file */
function namedBy(file) {
  // A message or a comment can name a module of the app, such as './task.js'.
  if (!existsSync(file)) return [];
  const text = readFileSync(file, 'utf8');
  const folder = dirname(file);
  if (file.endsWith('.d.ts'))
    return Array.from(text.matchAll(pathsInDeclarations), ([, path]) => join(folder, `${path}.d.ts`));
  return [
    ...Array.from(text.matchAll(pathsInCode), ([, path = '', base]) =>
      base === undefined ? [join(folder, path)] : [join(folder, base), join(folder, dirname(base), path)],
    ),
    ...Array.from(text.matchAll(subpathImports), ([, name = '', path]) =>
      ['stub', 'module'].map((form) => join(root, 'packages', name, 'dist', `${path}.${form}.js`)),
    ),
  ].flat();
}
