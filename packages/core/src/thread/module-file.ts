/**
 * Finds the file that the URL of a module stands for.
 *
 * The compiler does not rewrite `new URL('./task.js', import.meta.url)`. Under tsx or vitest only `task.ts` exists, and
 * after a build perhaps only `task.js`. URLs are also stored, in jobs and as the algorithm of a cluster, so either
 * spelling has to find either file.
 */
import { statSync } from 'node:fs';
import { posix } from 'node:path';

const otherExtensions: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx'],
  '.mjs': ['.mts'],
  '.cjs': ['.cts'],
  '.ts': ['.js'],
  '.tsx': ['.js'],
  '.mts': ['.mjs'],
  '.cts': ['.cjs'],
};

/** `url` itself, unless its file is missing and its source or its compiled form exists. */
export function existingModuleUrl(url: string): string {
  const named = new URL(url);
  const extension = posix.extname(named.pathname);
  const others = (otherExtensions[extension] ?? []).map((other) => {
    const candidate = new URL(named);
    candidate.pathname = named.pathname.slice(0, -extension.length) + other;
    return candidate;
  });
  try {
    return exists(named) ? url : (others.find(exists)?.href ?? url);
  } catch {
    // It is not the URL of a file, or the file may not be read. The import then succeeds or names the cause.
    return url;
  }
}

function exists(file: URL): boolean {
  return statSync(file, { throwIfNoEntry: false }) !== undefined;
}
