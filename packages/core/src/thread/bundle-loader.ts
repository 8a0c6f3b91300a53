/**
 * Runs our large bundles as scripts, because Node has no code cache for ES modules that threads could share. The app's
 * thread compiles each bundle once, and its other threads take the result from memory. Hooks such as those of tsx never
 * see the code either. `build/bundle-stubs.js` writes the callers, and `docs/design/tooling.md` gives the reasons.
 */
import { readFileSync } from 'node:fs';
import { runInThisContext, Script } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { crc32 } from 'node:zlib';

type Bindings = Readonly<Record<string, unknown>>;
type Body = (...bindings: unknown[]) => Bindings;

/** What this thread has compiled from its text, by the key under which other threads look for it. */
const unshared = new Map<string, Script>();

/**
 * Node applies source maps to evaluated code, but not to a script. A script also cannot run in the context that a test
 * runner has made for this module.
 */
const needsEval =
  /--enable[-_]source[-_]maps/.test(`${process.execArgv} ${process.env['NODE_OPTIONS']}`) ||
  runInThisContext('globalThis') !== globalThis;

/**
 * @param bindings what the bundle imports, and `$import` in place of the keyword
 * @returns its exports, by their names inside the bundle
 */
export function runBundle(url: URL, bindings: Bindings): Bindings {
  const bytes = readFileSync(url);
  const source = asFunction(bytes.toString(), Object.keys(bindings));
  // V8 compares only the length of the source, and the files can be replaced while the process runs.
  const body = evaluate(source, url) ?? compile(source, url, `quorate ${url} ${crc32(bytes)}`);
  return body(...Object.values(bindings));
}

/** Gives what this thread has compiled to the threads that it starts from now on, and to theirs. */
export function shareCompiledBundles(): void {
  for (const [key, script] of unshared) {
    const cache = script.createCachedData();
    const shared = new Uint8Array(new SharedArrayBuffer(cache.length));
    shared.set(cache);
    setEnvironmentData(key, shared);
  }
  unshared.clear();
}

/** No line moves, so stacks and source maps fit the file. */
function asFunction(module: string, names: readonly string[]): string {
  const imports = /^(import .*\r?\n)*/.exec(module)?.[0] ?? '';
  const exportsAt = module.lastIndexOf('\nexport {');
  const code = module.slice(imports.length, exportsAt).replaceAll('import/**/', '$import   ');
  const exports = module
    .slice(exportsAt)
    .replace('export', 'return')
    .replaceAll(/ as [\w$]+/g, '');
  return `(function (${names}) { 'use strict';${imports.replaceAll(/.+/g, '')}${code}${exports}\n})`;
}

function evaluate(source: string, url: URL): Body | undefined {
  try {
    // biome-ignore lint/security/noGlobalEval: the source is a file of this package
    return needsEval ? globalThis.eval(`${source}\n//# sourceURL=${url}`) : undefined;
  } catch (error) {
    // The process has `--disallow-code-generation-from-strings`, and does without source maps for our code.
    if (error instanceof EvalError) return undefined;
    throw error;
  }
}

function compile(source: string, url: URL, key: string): Body {
  const cachedData = getEnvironmentData(key) as Uint8Array | undefined;
  const script = new Script(source, { filename: url.href, cachedData });
  if (cachedData === undefined) unshared.set(key, script);
  return script.runInThisContext();
}
