/** Finds installed packages, and tells which of them have native code. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageOf } from './bundler.ts';

/** The fields of a `package.json` that the build reads. */
interface PackageFile {
  readonly name?: string;
  readonly version?: string;
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
}

/** The packages with which others find their addon at run time, where no bundler can follow. */
const addonLoader = /^(bindings|node-gyp-build.*|prebuild-install|(@mapbox\/)?node-pre-gyp)$/;
/** A package with prebuilt binaries depends on one package for each platform. */
const platformPackage = /\b(linux|darwin|win32)-(x64|arm64)\b/;

/** The folder and those above it, the nearest first. */
export function ancestorsOf(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/**
 * The real path of the package in the first `node_modules` of these folders that has it. `require.resolve.paths` would
 * also search `NODE_PATH`, which pnpm sets for each command, but which `import` ignores.
 */
export function packageIn(folders: readonly string[], name: string): string | undefined {
  const found = folders.map((folder) => join(folder, 'node_modules', name)).find((path) => existsSync(path));
  return found && realpathSync(found);
}

/** Undefined if the folder has no readable `package.json`. */
export function packageFileIn(folder: string): PackageFile | undefined {
  try {
    return Object(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8').trim()));
  } catch {
    return undefined;
  }
}

/** @param inlined the files in the output, as esbuild names them @returns a warning for each package with native code */
export function nativePackagesAmong(inlined: readonly string[]): string[] {
  const names = new Map<string, string>();
  for (const file of inlined) {
    const name = packageOf(file);
    if (name !== undefined)
      names.set(`${file.slice(0, file.lastIndexOf('node_modules/'))}node_modules/${name}`, name);
  }
  const native = new Set([...names].filter(([folder]) => hasNativeCode(folder)).map(([, name]) => name));
  return Array.from(
    native,
    (name) =>
      `the package ${name} has native code, which is not in the build: leave the package out with --external ${name}, ` +
      'and with the option external of embed',
  );
}

function hasNativeCode(folder: string): boolean {
  const { dependencies, optionalDependencies } = packageFileIn(folder) ?? {};
  return (
    existsSync(join(folder, 'binding.gyp')) ||
    Object.keys(dependencies ?? {}).some((name) => addonLoader.test(name)) ||
    Object.keys(optionalDependencies ?? {}).some((name) => platformPackage.test(name))
  );
}
