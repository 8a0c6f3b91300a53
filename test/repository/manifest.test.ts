/** The root is the package `quorate`. Its manifest repeats what the packages of the workspace say, and has to agree. */

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { root, workspacePackages } from '../../build/workspace.js';
import { release } from '../../packages/core/src/release.ts';

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const packages = workspacePackages();

function fromRoot(name: string, paths: object = {}): Record<string, unknown> {
  const moved = (path: string | object) =>
    typeof path === 'string' ? `./${posix.join('packages', name, path)}` : fromRoot(name, path);
  return Object.fromEntries(Object.entries(paths).map(([key, path]) => [key, moved(path)]));
}

test('each package is named as its folder, which the relative imports rely on, and has the version of the root', () => {
  expect(packages.map((one) => `${one.manifest.name} ${one.manifest.version}`)).toEqual(
    packages.map(({ name }) => `@quorate/${name} ${manifest.version}`),
  );
});

test('members tell each other the version of the root', () => {
  expect(release).toBe(manifest.version);
});

test('no pattern of files is negated, because Yarn 1 would then pack the whole repository', () => {
  expect(manifest.files.filter((pattern: string) => pattern.startsWith('!'))).toEqual([]);
});

test('the root has the commands of all packages', () => {
  const commands = packages.flatMap((one) => Object.entries(fromRoot(one.name, one.manifest.bin)));
  expect(manifest.bin).toEqual(Object.fromEntries(commands));
});

test('the root has their imports and side effects, because the tarball omits their manifests', () => {
  const imports = packages.flatMap((one) => Object.entries(fromRoot(one.name, one.manifest.imports)));
  expect(manifest.imports).toEqual(Object.fromEntries(imports));
  const withEffects = packages.filter((one) => one.manifest.sideEffects !== false);
  expect(manifest.sideEffects).toEqual(withEffects.map(({ name }) => `./packages/${name}/**`));
});

test.each(['dependencies', 'peerDependencies'] as const)('the root has their %s, and no others', (kind) => {
  const listed = (names: Readonly<Record<string, string>> = {}): string[] =>
    Object.entries(names).map(([name, version]) => `${name} ${version}`);
  const theirs = packages.flatMap((one) => listed(one.manifest[kind]));
  expect(new Set(listed(manifest[kind]))).toEqual(
    new Set(theirs.filter((one) => !one.startsWith('@quorate/'))),
  );
});

test('no peer dependency can block an install', () => {
  for (const [name, range] of Object.entries(manifest.peerDependencies))
    expect([name, range, manifest.peerDependenciesMeta[name]]).toEqual([name, '*', { optional: true }]);
});

test('`@quorate/cluster` is `quorate`, and each other library is a subpath of its name', () => {
  const libraries = packages.filter(
    ({ name }) => ['consensus', 'cluster', 'web'].includes(name) || `./${name}` in manifest.exports,
  );
  const entries = libraries.flatMap((one) =>
    Object.entries(one.manifest.exports ?? {}).flatMap(([subpath, targets]) => {
      // The internals of a package are reached by relative imports only.
      if (/\/(internal|\*)$/.test(subpath) || (subpath === '.' && one.name === 'consensus')) return [];
      const isAtTop =
        ['consensus', 'cluster'].includes(one.name) ||
        /\/(adapters|embed|http|browser)\//.test(targets['default'] ?? '');
      const entry = isAtTop ? subpath : `./${one.name}${subpath.slice(1)}`;
      return [[entry, fromRoot(one.name, targets)] as const];
    }),
  );
  expect(manifest.exports).toEqual({ ...Object.fromEntries(entries), './package.json': './package.json' });

  // For compilers that do not read `exports`.
  const types = entries.map(([entry, targets]) => [entry.slice(2), [targets['types']]]);
  expect({ '': [manifest.types], ...manifest.typesVersions['*'] }).toEqual(Object.fromEntries(types));
});

// The package asks for Node 22 because of its JavaScript, but the build only copies its WebAssembly.
test('the lock file omits the engines of SQLite, or `npm ci` would warn on Node 20', () => {
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  expect(lock.packages['node_modules/@sqlite.org/sqlite-wasm'].engines).toBeUndefined();
});
