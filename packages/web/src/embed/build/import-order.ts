/**
 * Makes the built files run their imports in the order of the sources. esbuild would run shared chunks and external
 * imports before all inlined code, such as a helper that sets the environment for them.
 *
 * Each helper and each package gets a starter, which is an entry point that only imports it. That puts it into a chunk of
 * its own. A built module then begins by importing the starters in the order in which Node would run their sources.
 */
import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { sourceExtension } from '@quorate/services/jobs/built-folders';
import type { Metafile, Plugin } from 'esbuild';
import { isOwnFile, packageOf } from './bundler.ts';

type Import = Metafile['inputs'][string]['imports'][number];

const namespace = 'quorate-starter';

/** What has to run before each entry point, by esbuild's name for its source. */
export function importOrdersIn({ inputs, outputs }: Metafile): Map<string, Import[]> {
  const files = Object.values(outputs);
  // The inputs also list what the build has dropped, such as imports of types.
  const used = new Set(
    files.flatMap((file) => [...Object.keys(file.inputs), ...file.imports.map(({ path }) => path)]),
  );
  const runs = (one: Import): boolean =>
    used.has(one.path) && one.with === undefined && (one.external || sourceExtension.test(one.path));
  const entries = files.flatMap(({ entryPoint }) => entryPoint ?? []);
  return new Map(entries.map((entry) => [entry, orderOf(entry, inputs).filter(runs)]));
}

/**
 * A cycle has to be entered where the sources enter it, so only that file stands for it. The cycles are found as in
 * Tarjan, "Depth-first search and linear graph algorithms" (1972).
 */
function orderOf(entry: string, inputs: Metafile['inputs']): Import[] {
  const order: Import[] = [];
  const seen = new Set<string>();
  const unfinished: string[] = [];
  /** @returns the lowest position in `unfinished` to which the file leads back */
  function visit(file: string): number {
    if (seen.has(file)) return unfinished.includes(file) ? unfinished.indexOf(file) : unfinished.length;
    seen.add(file);
    const position = unfinished.push(file) - 1;
    let lowest = position;
    for (const one of inputs[file]?.imports ?? []) {
      if (one.kind !== 'import-statement') continue;
      if (!one.external) lowest = Math.min(lowest, visit(one.path));
      const isInsidePackage = !isOwnFile(file) && packageOf(file) === packageOf(one.path);
      if (!isInsidePackage && !unfinished.includes(one.path)) order.push(one);
    }
    if (lowest === position) unfinished.length = position;
    return lowest;
  }
  visit(entry);
  return order;
}

/** @param input as esbuild names it */
export function starterOf(input: string): { in: string; out: string } {
  const hash = createHash('sha256').update(input).digest('hex').slice(0, 12);
  return { in: `${namespace}:${encodeURIComponent(input)}`, out: `start-${hash}` };
}

export const starting: Plugin = {
  name: namespace,
  setup({ onResolve, onLoad }) {
    onResolve({ filter: new RegExp(`^${namespace}:`) }, ({ path }) => ({
      path: path.slice(`${namespace}:`.length),
      namespace,
    }));
    onLoad({ filter: /^/, namespace }, ({ path }) => ({
      contents: `import ${JSON.stringify(resolve(decodeURIComponent(path)))};`,
      resolveDir: process.cwd(),
    }));
  },
};
