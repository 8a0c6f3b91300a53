/** `buildModules`, which `quorate build` calls. */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { CodedError, optionInvalid } from '@quorate/core';
import { optionUnknown } from '@quorate/core/internal';
import { compile } from './compile.ts';
import type { ExternalImport } from './external-import.ts';
import { providePackages } from './external-packages.ts';
import { type Manifest, manifestIn, outputName, replaceOutput } from './output-folder.ts';
import { modulesIn } from './source-folder.ts';
import { hashesOf } from './source-hashes.ts';
import { tsconfigOf } from './tsconfig.ts';

/** Options for {@link buildModules}. Paths are relative to the working directory. */
export interface BuildOptions {
  /** The folder with the modules of actors, tasks and state machines. Default: `'actors'`. */
  readonly folder?: string | undefined;
  /** The directory that receives the folder `.quorate`. Default: the working directory. */
  readonly out?: string | undefined;
  /** Packages that stay imports, such as those with native code. They have to be installed where the output runs. */
  readonly external?: readonly string[] | undefined;
}

/** What {@link buildModules} has written. */
export interface BuildResult {
  /** The absolute path of the folder `.quorate`. */
  readonly output: string;
  /** The path of each module in its folder, without the extension. */
  readonly modules: readonly string[];
  /** What may fail when the output runs, such as an `external` package that cannot be found from there. */
  readonly warnings: readonly string[];
}

export interface CheckedBuildOptions {
  readonly folder: string;
  readonly out: string;
  readonly external: readonly string[];
}

/**
 * Compiles each module of a folder, with the helpers and packages that it imports, to `.quorate/NAME.js`, where
 * {@link embed} finds it. It needs the package `esbuild`. A build that fails leaves the former output as it was.
 *
 * @throws `ERR_MODULE_INVALID` if esbuild or the folder is missing, or a module does not compile. The message names the file.
 * @throws `ERR_FOREIGN_DATA` if `.quorate` holds anything that no build has written.
 * @throws `ERR_OPTION_INVALID`, `ERR_DISK_FULL`, `ERR_DISK_FAILED`.
 *
 * @example
 * ```ts
 * import { buildModules } from 'quorate/embed';
 *
 * const { warnings } = await buildModules({ out: '.next/standalone', external: ['sharp'] });
 * for (const warning of warnings) console.warn(warning);
 * ```
 */
export async function buildModules(options: BuildOptions = {}): Promise<BuildResult> {
  const { output, manifest, warnings } = await build(checkBuildOptions(options), false);
  return { output, modules: manifest.modules, warnings };
}

export interface Build {
  readonly output: string;
  readonly manifest: Manifest;
  readonly files: ReadonlyMap<string, string>;
  readonly inputs: readonly string[];
  readonly warnings: readonly string[];
}

export async function build(options: CheckedBuildOptions, isDevelopment: boolean): Promise<Build> {
  const { folder, out, external } = options;
  const output = resolve(out, outputName);
  if (!isDevelopment && modulesIn(folder).size === 0 && hasModules(output)) {
    const line = `${resolve(folder)} has no modules, but ${output} has: name the folder that has them, or delete that build`;
    throw new CodedError('ERR_MODULE_INVALID', line, { folder });
  }
  const { manifest, files, inputs, externalImports, warnings } = await compileFolder(options, isDevelopment);
  replaceOutput(output, files, manifest);
  const missing = await providePackages(output, external, externalImports);
  return { output, manifest, files, inputs, warnings: [...warnings, ...missing] };
}

/** Writes nothing. @throws CodedError ERR_MODULE_INVALID */
export async function compileFolder(
  { folder, out, external }: CheckedBuildOptions,
  isDevelopment: boolean,
): Promise<Omit<Build, 'output'> & { readonly externalImports: readonly ExternalImport[] }> {
  const modules = modulesIn(folder);
  const tsconfig = tsconfigOf(folder);
  const { files, sources, searched, externalImports, warnings, developmentId } = await compile({
    modules,
    external,
    tsconfig,
    isDevelopment,
  });
  const toProject = relative(out, '.').split(sep);
  const manifest: Manifest = {
    folder: relative('.', folder).replaceAll(sep, '/') || '.',
    app: appName(),
    modules: [...modules.keys()],
    files: [...files.keys()],
    external,
    developmentId,
    hashes: isDevelopment ? undefined : hashesOf(sources),
    project: toProject.every((name) => name === '..') ? toProject.join('/') : undefined,
  };
  return { manifest, files, inputs: [...sources, ...searched, ...tsconfig.files], externalImports, warnings };
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkBuildOptions(options: BuildOptions): CheckedBuildOptions {
  const names = 'folder, out, external';
  if (typeof options !== 'object' || options === null)
    throw optionInvalid('options', options, `an object with ${names}`);
  const { folder = 'actors', out = '.', external = [], ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw optionUnknown(unknown, names);
  if (!isText(folder)) throw optionInvalid('folder', folder, 'a path');
  if (!isText(out)) throw optionInvalid('out', out, 'a path');
  if (!Array.isArray(external) || !external.every(isText))
    throw optionInvalid('external', external, 'an array with the names of packages');
  return { folder, out, external: [...external] };
}

/** The build records it, because a framework's output has a `package.json` of its own. */
function appName(): string | undefined {
  try {
    const { name } = JSON.parse(readFileSync('package.json', 'utf8'));
    return isText(name) ? name : undefined;
  } catch {
    return undefined;
  }
}

function hasModules(output: string): boolean {
  return existsSync(join(output, 'package.json')) && (manifestIn(output)?.modules.length ?? 0) > 0;
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}
