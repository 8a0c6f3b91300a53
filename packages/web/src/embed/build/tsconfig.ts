/** Reads what esbuild ignores in the app's `tsconfig.json`, such as the `paths` of the projects that it refers to. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';

export interface Tsconfig {
  /** The file that esbuild has to be given. Undefined if it finds the right one by itself. */
  readonly override: string | undefined;
  /** The files that decide how imports are resolved. Some may not exist. */
  readonly files: readonly string[];
  readonly emitsDecoratorMetadata: boolean;
}

/** The files may have comments, so they are searched and not parsed. */
export function tsconfigOf(folder: string): Tsconfig {
  const usual = ['tsconfig.json', 'jsconfig.json', 'package.json'].map((name) => resolve(name));
  const nearest = nearestTo(resolve(folder));
  if (nearest === undefined)
    return { override: undefined, files: withExtended(usual), emitsDecoratorMetadata: false };
  const text = readFileSync(nearest, 'utf8');
  const referred = Array.from(text.matchAll(/"path"\s*:\s*"([^"]+)"/g), ([, path = '']) =>
    resolve(dirname(nearest), path, path.endsWith('.json') ? '' : 'tsconfig.json'),
  );
  const withPaths = /"(paths|extends)"\s*:/.test(text)
    ? []
    : referred.filter((file) => existsSync(file) && /"paths"\s*:/.test(readFileSync(file, 'utf8')));
  // Nuxt has one project for the browser and one for the server.
  const override = withPaths.find((file) => /server[^/\\]*$/.test(file)) ?? withPaths[0];
  return {
    override,
    files: withExtended([...usual, nearest, ...referred]),
    emitsDecoratorMetadata: emitsDecoratorMetadata(withExtended([nearest, ...referred])),
  };
}

/** The first file that has the option decides. `tsc --init` writes it in a comment. */
function emitsDecoratorMetadata(files: readonly string[]): boolean {
  const text = files
    .filter(isFile)
    .map((file) => readFileSync(file, 'utf8').replace(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\//g, '$1'))
    .join();
  return /"emitDecoratorMetadata"\s*:\s*(\w+)/.exec(text)?.[1] === 'true';
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

function withExtended(files: readonly string[]): string[] {
  const all = new Set(files);
  // The loop also visits what it adds.
  for (const file of all) {
    if (!isFile(file)) continue;
    for (const [, list = ''] of readFileSync(file, 'utf8').matchAll(/"extends"\s*:\s*("[^"]*"|\[[^\]]*\])/g))
      for (const [, name = ''] of list.matchAll(/"([^"]+)"/g))
        for (const path of placesOf(name, file)) if (existsSync(path)) all.add(path);
  }
  return [...all];
}

/** The name is a path or a package, such as one of the same workspace. */
function placesOf(name: string, file: string): string[] {
  const names = name.endsWith('.json') ? [name] : [`${name}.json`, `${name}/tsconfig.json`];
  const folders = createRequire(file).resolve.paths(name) ?? [];
  return folders.flatMap((folder) => names.map((one) => resolve(folder, one)));
}

function nearestTo(folder: string): string | undefined {
  const file = join(folder, 'tsconfig.json');
  if (existsSync(file)) return file;
  return dirname(folder) === folder ? undefined : nearestTo(dirname(folder));
}
