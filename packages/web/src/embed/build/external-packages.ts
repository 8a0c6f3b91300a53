/** Makes Quorate and the external packages resolve from the output, and reports those that do not. */
import { lstatSync, mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { messageOf } from '@quorate/core';
import type { Metafile, Plugin } from 'esbuild';
import { bundle, packageNameOf } from './bundler.ts';
import type { ExternalImport } from './external-import.ts';
import { ancestorsOf, packageFileIn, packageIn } from './packages.ts';

/**
 * The imports that the output keeps because of `external`. esbuild also keeps a `require` in a `try` block that it cannot
 * resolve, but such a package is optional.
 */
export function externalImportsIn(
  { inputs, outputs }: Metafile,
  external: readonly string[],
): ExternalImport[] {
  const kept = new Set(Object.values(outputs).flatMap(({ imports }) => imports.map(({ path }) => path)));
  const isNamed = (path: string) =>
    /^[\w@][^:]*$/.test(path) && !isBuiltin(path) && external.some((one) => matches(one, path));
  return Object.entries(inputs).flatMap(([file, { imports }]) =>
    imports
      .filter((one) => one.external && kept.has(one.path) && isNamed(one.path))
      .map(({ path, kind }) => ({ path, kind, from: dirname(resolve(file)) })),
  );
}

/** esbuild allows one `*` in the name of an external package. */
function matches(pattern: string, path: string): boolean {
  const [start = '', end] = pattern.split('*');
  if (end === undefined) return packageNameOf(pattern) === packageNameOf(path);
  return path.startsWith(start) && path.endsWith(end);
}

/**
 * @returns a warning for each imported package that will not load, or not in the project's version
 */
export async function providePackages(
  output: string,
  external: readonly string[],
  imports: readonly ExternalImport[],
): Promise<string[]> {
  // Plug'n'Play has no `node_modules`.
  if (process.versions['pnp'] !== undefined) return [];
  const out = realpathSync(dirname(output));
  const imported = new Set(imports.map(({ path }) => packageNameOf(path)));
  const own = ownFoldersOf(out);
  if (own.length === 0)
    return [...imported]
      .filter((name) => packageIn(ancestorsOf(out), name) === undefined)
      .map((name) => `${subjectOf(name)} cannot be found from ${output}: install it where the output runs`);

  const problems = new Map<string, string>();
  // The build does not see an import through `createRequire`, so a package that is only named gets its link too.
  for (const name of new Set([...imported, 'quorate', ...external.map(packageNameOf)])) {
    const importers = imports.filter(({ path }) => packageNameOf(path) === name).map(({ from }) => from);
    // With pnpm, a dependency of a shared package can be found only from that package.
    const installed = packageIn([...new Set([process.cwd(), ...importers])].flatMap(ancestorsOf), name);
    const problem = installed && linkCopy(name, installed, out, own);
    if (problem && imported.has(name)) problems.set(name, problem);
  }
  const root = own.at(-1) ?? out;
  for (const path of await unresolvedIn(root, output, imports)) {
    const name = packageNameOf(path);
    const what = path === name ? 'it' : path;
    if (!problems.has(name)) problems.set(name, `does not resolve inside ${root}: ${cureFor(what)}`);
  }
  return Array.from(problems, ([name, problem]) => `${subjectOf(name)} ${problem}`);
}

function subjectOf(name: string): string {
  return name === 'quorate' ? 'the package quorate' : `the external package ${name}`;
}

function cureFor(what: string): string {
  return (
    `a framework copies only what the server imports and leaves out of its bundle. Import ${what} in the server, for example ` +
    'by listing the task in the option tasks of embed, and make the package external there too. Or install it in the output'
  );
}

/**
 * The folders that are copied with the output, from `out` up to the outermost one that has its own `node_modules`. In a
 * workspace, the server of Next.js lies some levels below that. Empty if the output relies on the project's packages.
 */
function ownFoldersOf(out: string): string[] {
  const shared = ancestorsOf(process.cwd());
  const folders = ancestorsOf(out).filter((folder) => !shared.includes(folder));
  // Turbopack keeps links to the project's packages in `.next/node_modules`, which is not copied with `.next/standalone`.
  const hasPackages = (folder: string) =>
    basename(folder) !== '.next' &&
    lstatSync(join(folder, 'node_modules'), { throwIfNoEntry: false })?.isDirectory();
  return folders.slice(0, folders.findLastIndex(hasPackages) + 1);
}

/**
 * Links `name` to the output's copy of the installed package, unless it already leads to that version. The output may hold
 * several versions, so the copy is looked up by its path: a tracer keeps that, relative to the project or a folder above it.
 * @returns what is wrong, if the name leads to another version or the link cannot be made
 */
function linkCopy(name: string, installed: string, out: string, own: readonly string[]): string | undefined {
  const wanted = packageFileIn(installed);
  const isWanted = (folder: string): boolean => {
    const found = packageFileIn(folder);
    return found !== undefined && found.name === wanted?.name && found.version === wanted?.version;
  };
  const present = packageIn(own, name);
  if (present !== undefined && isWanted(present)) return undefined;
  const copy = ancestorsOf(process.cwd())
    .filter((base) => ancestorsOf(installed).includes(base))
    .flatMap((base) => own.map((folder) => join(folder, relative(base, installed))))
    .find(isWanted);
  if (copy === undefined || packageIn([out], name) !== undefined) {
    const version = present && packageFileIn(present)?.version;
    if (version === undefined) return undefined;
    const cure = copy === undefined ? cureFor('it') : "give the server's own directory as --out";
    return `has the version ${version} in the output, but ${wanted?.version} in the project: ${cure}`;
  }
  const link = join(out, 'node_modules', name);
  try {
    mkdirSync(dirname(link), { recursive: true });
    // Only a link whose target has gone can lie here.
    rmSync(link, { force: true });
    symlinkSync(relative(dirname(link), copy), link, 'dir');
    return undefined;
  } catch (error) {
    return `cannot be linked to its copy in the output: ${messageOf(error)}`;
  }
}

/**
 * The imports whose file does not lie below `root`. A tracer may have copied a package's folder without its code, or only
 * the entry point for `require`. `require.resolve` cannot tell, so this uses esbuild with the conditions of Node.
 */
async function unresolvedIn(
  root: string,
  output: string,
  imports: readonly ExternalImport[],
): Promise<string[]> {
  const distinct = new Map(imports.map((one) => [`${one.kind} ${one.path}`, one]));
  const unresolved: string[] = [];
  const resolving: Plugin = {
    name: 'quorate',
    setup: (build) =>
      build.onStart(async () => {
        for (const { path, kind } of distinct.values()) {
          const found = await build.resolve(path, { kind, resolveDir: output });
          if (!found.external && !ancestorsOf(found.path).includes(root)) unresolved.push(path);
        }
      }),
  };
  await bundle({
    stdin: { contents: '' },
    bundle: true,
    platform: 'node',
    conditions: ['module-sync', 'node-addons'],
    mainFields: ['main'],
    tsconfigRaw: {},
    plugins: [resolving],
  });
  return unresolved;
}
