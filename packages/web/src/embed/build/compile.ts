/** Compiles the modules of a folder, in memory, into files that need nothing but Node and Quorate. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, posix, relative, resolve, sep } from 'node:path';
import type { BuildOptions, Metafile, Plugin } from 'esbuild';
import { type Bundle, bundle, describe, filterOf, isOwnFile } from './bundler.ts';
import { requireUtf8 } from './encoding.ts';
import type { ExternalImport } from './external-import.ts';
import { externalImportsIn } from './external-packages.ts';
import { guardNameCalls } from './function-texts.ts';
import { locating, usesOwnLocation } from './helper-locations.ts';
import { importOrdersIn, starterOf, starting } from './import-order.ts';
import { featuresMissedBy, leftOutBy } from './left-out.ts';
import { requireLinked } from './link-check.ts';
import { outputName } from './output-folder.ts';
import { nativePackagesAmong } from './packages.ts';
import { changedAtMsOf, foldersIn } from './source-folder.ts';
import type { Tsconfig } from './tsconfig.ts';

interface Compilation {
  /** The text of each by its path in the output. */
  readonly files: ReadonlyMap<string, string>;
  /** The app's own files that were read. */
  readonly sources: readonly string[];
  /** The folders that an import with a variable searches. */
  readonly searched: readonly string[];
  readonly externalImports: readonly ExternalImport[];
  readonly warnings: readonly string[];
  readonly developmentId: string | undefined;
}

interface Order {
  /** The real path of each by its name. */
  readonly modules: ReadonlyMap<string, string>;
  readonly external: readonly string[];
  readonly tsconfig: Tsconfig;
  readonly isDevelopment: boolean;
}

/** Stands for the output folder in a URL, until it is known in which file the URL ends up. */
const outputMark = 'quorate-output:';

/** Inlined CommonJS code expects `require`. This uses no global, because a module may declare its name. */
const banner =
  "import { createRequire as __quorateRequire } from 'node:module'; const require = __quorateRequire(import.meta.url);";

/** @throws CodedError ERR_MODULE_INVALID */
export async function compile({ modules, external, tsconfig, isDevelopment }: Order): Promise<Compilation> {
  // The source maps lead from here to the sources, so stacks name the same files wherever the output is put.
  const outdir = resolve(outputName);
  const entryPoints = Array.from(modules, ([name, path]) => ({ in: path, out: name }));
  const options: BuildOptions = {
    absWorkingDir: process.cwd(),
    entryPoints,
    outdir,
    ...(tsconfig.override !== undefined && { tsconfig: tsconfig.override }),
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    // Otherwise a class that refers to itself is renamed, and with it an error or the table of an ORM.
    keepNames: true,
    sourcemap: true,
    sourcesContent: false,
    external: ['quorate', ...external],
    // Helpers in Next.js import this marker, which throws outside of that bundler. Threads are a part of the server.
    alias: { 'server-only': 'node:process' },
    // A `tsconfig.json` with `"jsx": "preserve"` leaves the choice to the bundler.
    jsx: 'automatic',
    banner: { js: banner },
    define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' },
  };
  // Only a bundle without kept modules checks the imports between them, and tells what each one leads to.
  const whole = await bundle(options);
  const { inputs, outputs } = whole.metafile;
  const ownInputs = Object.keys(inputs).filter(isOwnFile);
  requireUtf8(ownInputs.filter((name) => inputs[name]?.with?.['type'] !== 'bytes').map(fileOf));
  const sources = ownInputs.map(fileOf);
  const developmentId = isDevelopment ? hashOf(whole, sources) : undefined;
  const query = queryOf(developmentId);
  const kept = keptImportsIn(inputs, modules);
  const modulePaths = new Set(modules.values());
  const located = sources.filter((path) => !modulePaths.has(path) && usesOwnLocation(path));
  const { preludes, starters } = preludesOf(whole.metafile, modules, query);
  const plugins = [
    ...(starters.length > 0 ? [starting] : []),
    ...(kept.size > 0 ? [keeping(kept, query)] : []),
    ...(located.length > 0 ? [locating(located, sourceUrlOf)] : []),
  ];
  const { outputFiles, metafile } =
    plugins.length === 0
      ? whole
      : await bundle({ ...options, entryPoints: [...entryPoints, ...starters], plugins });

  const files = new Map<string, string>();
  for (const { path, text } of outputFiles) {
    const name = relative(outdir, path).replaceAll(sep, '/');
    const toOutput = posix.relative(`/${posix.dirname(name)}`, '/') || '.';
    const { entryPoint = '' } = metafile.outputs[`${outputName}/${name}`] ?? {};
    // It shares the line of the banner, so that the source map stays valid.
    const ordered = text.replace(banner, () => (preludes.get(entryPoint) ?? '') + banner);
    if (/\.js(\.map)?$/.test(name)) files.set(name, ordered.replaceAll(outputMark, toOutput));
  }
  if (kept.size > 0) await requireLinked(files, modules);
  await guardNameCalls(files);
  if (isDevelopment) addQueryToChunks(files, modules, query);
  const inlined = Object.values(outputs).flatMap((output) => Object.keys(output.inputs));
  return {
    files,
    sources,
    searched: ownInputs.flatMap((name) => searchedBy(name, inputs)),
    externalImports: externalImportsIn(whole.metafile, ['quorate', ...external]),
    warnings: [
      ...whole.warnings.map(describe),
      ...sources.flatMap((path) => leftOutBy(path, [...modulePaths], external)),
      ...sources.flatMap((path) => featuresMissedBy(path, tsconfig)),
      ...nativePackagesAmong(inlined),
    ],
    developmentId,
  };
}

/** The imports with which each entry point has to begin, and the starters among them. See `import-order.ts`. */
function preludesOf(metafile: Metafile, modules: Order['modules'], query: string) {
  const names = new Map(Array.from(modules, ([name, path]) => [path, name]));
  const started = new Set<string>();
  function urlOf(input: string): string {
    const name = names.get(resolve(input));
    if (name !== undefined) return `${outputMark}/${urlPathOf(name)}.js${query}`;
    started.add(input);
    return `${outputMark}/${starterOf(input).out}.js`;
  }
  const preludes = new Map<string, string>();
  for (const [entry, order] of importOrdersIn(metafile)) {
    const urls = order
      .map(({ path, external }) => (external ? path : urlOf(path)))
      .filter((url) => !isBuiltin(url));
    preludes.set(entry, Array.from(new Set(urls), (url) => `import ${JSON.stringify(url)}; `).join(''));
  }
  return { preludes, starters: Array.from(started, starterOf) };
}

/** esbuild lists an import with a variable as a pattern. A new file changes the time of its folder. */
function searchedBy(input: string, inputs: Metafile['inputs']): string[] {
  return (inputs[input]?.imports ?? [])
    .filter(({ path }) => path.includes('*'))
    .flatMap(({ path }) => foldersIn(resolve(dirname(input), path.replace(/[^/*]*\*.*/, ''))));
}

/** esbuild's name for an input may end in the query or the attributes of the import, as in `mail.txt?raw`. */
function fileOf(input: string): string {
  return resolve(existsSync(input) ? input : input.replace(/([?#][^/]*| with \{.*\})$/, ''));
}

/** It lies beside the output, wherever that is put. `builtUrlOf` leads from the folder's sources there to the build. */
function sourceUrlOf(path: string): string {
  return `${outputMark}/${urlPathOf(relative(outputName, path).replaceAll(sep, '/'))}`;
}

/** Node never imports a URL twice, so each development build has its own URLs. */
export function queryOf(developmentId: string | undefined): string {
  return developmentId === undefined ? '' : `?build=${developmentId}`;
}

/** Node would otherwise remember that code which several modules share has failed to load. */
function addQueryToChunks(files: Map<string, string>, modules: Order['modules'], query: string): void {
  const withQuery = (path: string, name: string): string =>
    files.has(`${name}.js`) && !modules.has(name) ? path + query : path;
  for (const [name, text] of files)
    if (name.endsWith('.js')) files.set(name, text.replace(/\.\/([^/"\n]+)\.js(?=")/g, withQuery));
}

/** The name of the module that an import leads to, by the text of the import and by the path of its file. */
type KeptImports = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** A module of the folder stays a file, so that it exists once and its `import.meta.url` keeps its meaning. */
function keptImportsIn(inputs: Metafile['inputs'], modules: Order['modules']): KeptImports {
  const names = new Map(Array.from(modules, ([name, path]) => [path, name]));
  const kept = new Map<string, Map<string, string>>();
  for (const [importer, { imports }] of Object.entries(inputs))
    for (const { path, original = path } of imports) {
      const name = names.get(resolve(path));
      // An ES module cannot offer the named exports of a CommonJS module, so that is inlined like a package.
      if (name === undefined || inputs[path]?.format === 'cjs') continue;
      kept.set(original, (kept.get(original) ?? new Map()).set(resolve(importer), name));
    }
  return kept;
}

function keeping(kept: KeptImports, query: string): Plugin {
  const filter = filterOf(kept.keys());
  return {
    name: 'quorate',
    setup: (build) =>
      build.onResolve({ filter }, ({ path, importer, kind }) => {
        const name = kept.get(path)?.get(importer);
        if (name === undefined) return undefined;
        // `require` takes a path, and `import` a URL.
        const file = kind.startsWith('require') ? `${name}.js` : `${urlPathOf(name)}.js${query}`;
        return { path: `${outputMark}/${file}`, external: true };
      }),
  };
}

export function urlPathOf(name: string): string {
  return name.replace(/[%#?]/g, encodeURIComponent);
}

/** It includes the times of the sources, so that saving a module that has failed to load makes Node load it again. */
function hashOf({ outputFiles }: Bundle, sources: readonly string[]): string {
  const hash = createHash('sha256').update(sources.map(changedAtMsOf).join());
  for (const { path, contents } of outputFiles) hash.update(path).update(contents);
  return hash.digest('hex').slice(0, 12);
}
