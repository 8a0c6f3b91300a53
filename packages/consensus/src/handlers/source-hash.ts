/** Shows whether two threads have loaded the same code. A deploy may replace the files of a running process. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { existingModuleUrl } from '@quorate/core/internal';

const relativeImport = /\b(?:from|import|require)[\s(]*['"](\.\.?\/[^'"\n]*)['"]/g;
/** CommonJS and tsx complete a path with these. */
const suffixes = ['', '.js', '.json', '/index.js'];

/** Covers the module and all that it imports by relative paths, but no packages. */
export function sourceHashOf(module: string): string {
  const hash = createHash('sha256');
  const urls = new Set([module]);
  for (const named of urls) {
    const source = sourceAt(named);
    if (source === undefined) continue;
    hash.update(source.text);
    for (const [, path = ''] of source.text.matchAll(relativeImport))
      urls.add(new URL(path, source.url).href);
  }
  return hash.digest('base64');
}

function sourceAt(named: string): { readonly url: URL; readonly text: string } | undefined {
  for (const suffix of suffixes) {
    try {
      const url = new URL(existingModuleUrl(named + suffix));
      return { url, text: readFileSync(url, 'utf8') };
    } catch {
      // The path needs another suffix, or it stood in a comment.
    }
  }
  return undefined;
}
