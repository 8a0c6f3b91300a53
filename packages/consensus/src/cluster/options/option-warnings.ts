/** Warns of options that probably do not mean what they say. They are not rejected, because a cluster may run on them. */
import { secretWarning } from '@quorate/core/internal';
import { credentialWarnings } from '../../platform/stores/store-credentials.ts';
import type { CheckedOptions } from './options.ts';

/** Whether a shell would have replaced a part of the path: `~`, `$NAME`, `${NAME}` or `%NAME%`. */
export function isUnexpanded(path: string): boolean {
  return /(^|[\\/])(~|\$([A-Z_][A-Z_\d]*|[Ee]nv:\w+)([\\/]|$)|%[A-Za-z_]\w{2,}%)|\$\{/.test(path);
}

export function optionWarnings({ storage, network, store }: CheckedOptions): string[] {
  const folders = storage === 'memory' ? [] : [storage.directory, storage.traceDirectory ?? ''];
  return [
    ...folders
      .filter(isUnexpanded)
      .map(
        (path) =>
          `~ and variables are not expanded in option storage, so the folder is literally ${path}. If you meant another, stop the process, move the folder and write the full path`,
      ),
    ...new Set(network?.secrets.flatMap((secret) => secretWarning(secret) ?? [])),
    ...(store !== undefined && 'etcd' in store ? credentialWarnings(store.etcd) : []),
  ];
}
