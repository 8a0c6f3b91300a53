/**
 * Gives each inlined helper the `import.meta` and the `__dirname` of its source. Those of the built file would make a
 * relative URL depend on which modules import the helper.
 *
 * esbuild has one `define` for all files, but looks its replacement up in the scope of each use. So `import.meta` becomes a
 * variable of the built file, which a helper shadows with its own.
 */
import { existsSync, readFileSync } from 'node:fs';
import { sourceExtension } from '@quorate/services/jobs/built-folders';
import type { Plugin } from 'esbuild';
import { filterOf } from './bundler.ts';

const define = {
  'import.meta': '__quorateMeta',
  __dirname: '__quorateMeta.dirname',
  __filename: '__quorateMeta.filename',
};

/** It uses `var`, because esbuild leaves a helper's variable this name if nothing else in the file refers to it. */
const banner = `
var __quorateMeta = import.meta;
function __quorateMetaOf(path) {
  const { URL, fileURLToPath } = require('node:url');
  const url = new URL(path, import.meta.url).href, filename = fileURLToPath(url);
  const resolve = (name) => import.meta.resolve(name.startsWith('.') ? new URL(name, url).href : name);
  return { url, filename, dirname: require('node:path').dirname(filename), resolve };
}`;

export function usesOwnLocation(path: string): boolean {
  if (!sourceExtension.test(path) || !existsSync(path)) return false;
  return /\b(import\s*\.\s*meta|__dirname|__filename)\b/.test(readFileSync(path, 'utf8'));
}

/** @param urlOf gives the URL of a helper's source, relative to the built file */
export function locating(helpers: readonly string[], urlOf: (path: string) => string): Plugin {
  return {
    name: 'quorate-locations',
    setup({ initialOptions, onLoad }) {
      initialOptions.define = { ...initialOptions.define, ...define };
      initialOptions.banner = { js: (initialOptions.banner?.['js'] ?? '') + banner };
      onLoad({ filter: filterOf(helpers) }, ({ path, with: attributes }) => {
        // The file is imported as data.
        if (attributes?.['type'] !== undefined) return undefined;
        // It shares the first line, so that the others keep their numbers.
        const own = `const __quorateMeta = __quorateMetaOf(${JSON.stringify(urlOf(path))});`;
        return { contents: own + readFileSync(path, 'utf8').replace(/^#!/, '//'), loader: 'default' };
      });
    },
  };
}
