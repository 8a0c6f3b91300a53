/** Finds the `paths` of an app whose `tsconfig.json` only refers to other projects, which esbuild does not follow. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

export interface Tsconfig {
  /** The file that esbuild has to be given. Undefined if it finds the right one by itself. */
  readonly override: string | undefined;
  /** The files that decide how imports are resolved. Some may not exist. */
  readonly files: readonly string[];
}

/** The files may have comments, so they are searched and not parsed. */
export function tsconfigOf(folder: string): Tsconfig {
  const usual = ['tsconfig.json', 'jsconfig.json', 'package.json'].map((name) => resolve(name));
  const nearest = nearestTo(resolve(folder));
  if (nearest === undefined) return { override: undefined, files: usual };
  const text = readFileSync(nearest, 'utf8');
  const referred = Array.from(text.matchAll(/"path"\s*:\s*"([^"]+)"/g), ([, path = '']) =>
    resolve(dirname(nearest), path, path.endsWith('.json') ? '' : 'tsconfig.json'),
  );
  const withPaths = /"(paths|extends)"\s*:/.test(text)
    ? []
    : referred.filter((file) => existsSync(file) && /"paths"\s*:/.test(readFileSync(file, 'utf8')));
  // Nuxt has one project for the browser and one for the server.
  const override = withPaths.find((file) => /server[^/\\]*$/.test(file)) ?? withPaths[0];
  return { override, files: [...usual, nearest, ...referred] };
}

function nearestTo(folder: string): string | undefined {
  const file = join(folder, 'tsconfig.json');
  if (existsSync(file)) return file;
  return dirname(folder) === folder ? undefined : nearestTo(dirname(folder));
}
