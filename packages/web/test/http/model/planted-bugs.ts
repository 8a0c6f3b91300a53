/** Bugs that the model has to find. They lie inside closures, so each is planted in the text of a copy of the layer. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { expect } from 'vitest';
import type { Layer } from './stage.ts';

interface PlantedBug {
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
  /** The rule that it breaks. */
  readonly finding: string;
}

export const plantedBugs: Record<string, PlantedBug> = {
  "the watcher of a removed run receives another owner's later run": {
    file: 'http/permit.ts',
    right: 'identityOf(run) !== allowed',
    wrong: 'allowed === undefined',
    finding: "no caller sees another's data",
  },
  'the live queries of different callers share one range': {
    file: 'http/ranges.ts',
    right: 'inspect([index, range], inFull)',
    wrong: 'inspect([index, { ...range, prefix: [] }], inFull)',
    finding: "no caller sees another's data",
  },
  "a call that times out in the client's queue lets the next overtake the first": {
    file: 'browser/calls.ts',
    right: 'Promise.allSettled([turn, result])',
    wrong: 'Promise.allSettled([result])',
    finding: "a tab's calls of one actor take effect in order",
  },
  'a repeated call goes out as whoever has logged in meanwhile': {
    file: 'browser/calls.ts',
    right: '(turn || failures > 0)',
    wrong: 'turn',
    finding: 'a call counts only as its author',
  },
  'the other tabs do not hear of a reset': {
    file: 'browser/stores.ts',
    right: "channel?.postMessage('reset');",
    wrong: '',
    finding: 'no tab shows the view of a former user',
  },
  'a refusal ignores the attempt that the browser has made by itself': {
    file: 'http/call.ts',
    right: 'isInDoubt ? error.inDoubt() : error',
    wrong: 'error',
    finding: 'a call that is reported as not sent has no effect',
  },
};

const sources = join(import.meta.dirname, '../../../src');

export async function layerWith({ file, right, wrong }: PlantedBug): Promise<Layer> {
  const text = readFileSync(join(sources, file), 'utf8');
  expect(text.split(right), `the places in ${file} with ${right}`).toHaveLength(2);
  const planting: Plugin = {
    name: 'planting',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) =>
        path === join(sources, file) ? { contents: text.replace(right, wrong), loader: 'ts' } : undefined,
      ),
  };
  const contents = "export * from './http/index.ts'; export * from './browser/index.ts';";
  const { outputFiles, metafile } = await build({
    stdin: { contents, resolveDir: sources },
    plugins: [planting],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'cjs',
    metafile: true,
    write: false,
  });
  // The copy has to share the other packages with the simulation.
  const imported = new Map<string, unknown>();
  for (const { path } of Object.values(metafile.outputs).flatMap(({ imports }) => imports))
    imported.set(path, await import(/* @vite-ignore */ path));
  const module = { exports: {} as Layer };
  new Function('require', 'module', outputFiles[0]?.text ?? '')((path: string) => imported.get(path), module);
  return module.exports;
}
