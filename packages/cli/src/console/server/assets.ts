/** The files of the page. They are read once at the start, so no request ever names a path on the disk. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Asset {
  readonly type: string;
  readonly body: Buffer | string;
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** By the path in the URL. */
export function readAssets(): ReadonlyMap<string, Asset> {
  const compiled = dirname(fileURLToPath(new URL('../page/main.js', import.meta.url)));
  const sources = join(compiled, '../../../src/console/page');
  const { resolve } = createRequire(import.meta.url);
  const folders = [compiled, sources];
  const files = [
    ...folders.flatMap((folder) => readdirSync(folder).map((name) => [name, join(folder, name)] as const)),
    ...['uPlot.iife.min.js', 'uPlot.min.css'].map((name) => [name, resolve(`uplot/dist/${name}`)] as const),
  ];
  return new Map(
    files.flatMap(([name, path]) => {
      const type = types[extname(name)];
      if (type === undefined) return [];
      return [[name === 'index.html' ? '/' : `/${name}`, { type, body: readFileSync(path) }] as const];
    }),
  );
}
