/** Where an embedded cluster keeps its data. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { ClusterOptions } from '@quorate/cluster';
import { checkOptions } from '@quorate/cluster/options/options';
import { optionInvalid } from '@quorate/core';
import { outputName } from './build/output-folder.ts';

/** The builds of Next.js and Nuxt delete these. The standalone server of Next.js even changes into its own. */
const frameworkOutputs = ['.next', '.output'];

/** Equal for all options that lead to the same data. @throws CodedError ERR_OPTION_INVALID */
export function storageKeyOf(options: ClusterOptions): string {
  const { storage, store } = checkOptions(options);
  if (store !== undefined)
    return JSON.stringify(
      'etcd' in store
        ? [store.etcd.endpoints.toSorted(), store.etcd.prefix]
        : [store.postgres.url, store.postgres.schema, store.postgres.prefix],
    );
  if (storage === 'memory') return storage;
  const output = buildOutputAround(storage.directory);
  if (output === undefined) return storage.directory;
  const allowed = `an absolute path outside of ${output}, which the next build deletes`;
  throw optionInvalid('storage.directory', storage.directory, allowed);
}

/** No build deletes a framework's output that was copied away from its project. */
function buildOutputAround(path: string): string | undefined {
  const [parent, name] = [dirname(path), basename(path)];
  if (name === outputName && (parent === process.cwd() || existsSync(join(path, 'package.json'))))
    return path;
  if (frameworkOutputs.includes(name) && existsSync(join(parent, 'package.json'))) return path;
  return parent === path ? undefined : buildOutputAround(parent);
}

/** Takes the place of `'memory'`, so that the data outlasts a reload. */
export class TemporaryDirectory {
  readonly path = mkdtempSync(join(tmpdir(), 'quorate-embed-'));

  constructor() {
    process.on('exit', this.remove);
  }

  readonly remove = (): void => {
    process.off('exit', this.remove);
    rmSync(this.path, { recursive: true, force: true, maxRetries: 3 });
  };
}
