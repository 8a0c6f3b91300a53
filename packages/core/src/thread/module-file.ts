/**
 * Finds the file that the URL of a module stands for.
 *
 * The compiler does not rewrite `new URL('./task.js', import.meta.url)`. Under tsx or vitest only `task.ts` exists, and
 * after a build perhaps only `task.js`. URLs are also stored, in jobs and as the algorithm of a cluster, so either
 * spelling has to find either file.
 */
import { statSync } from 'node:fs';
import { posix } from 'node:path';

/** In the order of preference. tsdown emits `.mjs` for any source, and `quorate build` emits `.js`. */
const otherExtensions: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx', '.mjs'],
  '.mjs': ['.mts', '.js'],
  '.cjs': ['.cts', '.js'],
  '.ts': ['.js', '.mjs'],
  '.tsx': ['.js', '.mjs'],
  '.mts': ['.mjs', '.js'],
  '.cts': ['.cjs', '.js'],
};

/** `url` itself, unless its file is missing and its source or its compiled form exists. */
export function existingModuleUrl(url: string): string {
  const named = new URL(url);
  try {
    return exists(named) ? url : (otherFormsOf(named).find(exists)?.href ?? url);
  } catch {
    // It is not the URL of a file, or the file may not be read. The import then succeeds or names the cause.
    return url;
  }
}

/** A checkout or a copy writes both files at about the same time, in any order. */
const sameTimeMs = 2_000;

/** The URL of the source beside the compiled file at `url`, if it was edited after the compilation. */
export function newerSourceOf(url: string): string | undefined {
  const compiled = new URL(url);
  if (!compiled.pathname.endsWith('js') || compiled.pathname.includes('/node_modules/')) return undefined;
  try {
    const source = otherFormsOf(compiled).find((form) => !form.pathname.endsWith('js') && exists(form));
    if (source === undefined) return undefined;
    return statSync(source).mtimeMs > statSync(compiled).mtimeMs + sameTimeMs ? source.href : undefined;
  } catch {
    // The import reports a file that cannot be read.
    return undefined;
  }
}

function otherFormsOf(named: URL): URL[] {
  const extension = posix.extname(named.pathname);
  return (otherExtensions[extension] ?? []).map((other) => {
    const candidate = new URL(named);
    candidate.pathname = named.pathname.slice(0, -extension.length) + other;
    return candidate;
  });
}

function exists(file: URL): boolean {
  return statSync(file, { throwIfNoEntry: false }) !== undefined;
}
