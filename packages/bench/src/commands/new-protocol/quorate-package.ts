/** The package `quorate` that this command is part of, whether it is a checkout or installed in an app. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CodedError, messageOf } from '@quorate/core';
import { withTemporaryDirectory } from '../../platform/cleanup.ts';

export interface QuoratePackage {
  readonly folder: string;
  readonly manifest: {
    readonly name: string;
    readonly version: string;
    readonly files: readonly string[];
    readonly engines: Readonly<Record<string, string>>;
    readonly devDependencies: Readonly<Record<string, string>>;
  };
}

/** @throws CodedError `ERR_MODULE_INVALID` if the bench was installed on its own, without the examples */
export function quoratePackage(): QuoratePackage {
  const folder = fileURLToPath(new URL('../../../../..', import.meta.url));
  const path = join(folder, 'package.json');
  const manifest: QuoratePackage['manifest'] | undefined = existsSync(path)
    ? JSON.parse(readFileSync(path, 'utf8'))
    : undefined;
  if (manifest?.name === 'quorate') return { folder, manifest };
  const message = 'new-protocol needs the package quorate; the bench on its own does not have the template';
  throw new CodedError('ERR_MODULE_INVALID', message, { module: 'quorate' });
}

/** The package has none of these folders, and a checkout's take long to copy. */
const neverPacked = ['node_modules', 'test'];

/**
 * Returns the package as a tarball, because there is no registry to install it from.
 * @throws CodedError `ERR_MODULE_INVALID` if it cannot be packed, or `ERR_DISK_FAILED`
 */
export function pack({ folder, manifest }: QuoratePackage): Promise<Uint8Array> {
  return withTemporaryDirectory('pack', async (copy) => {
    try {
      const tops = new Set(['README.md', 'LICENSE', ...manifest.files.map((files) => files.split('/')[0])]);
      const filter = (path: string): boolean => !neverPacked.includes(basename(path));
      for (const top of readdirSync(folder).filter((name) => tops.has(name)))
        cpSync(join(folder, top), join(copy, top), { recursive: true, filter });
      // npm 10 runs `prepare` even with --ignore-scripts, and an installed package has no build tools.
      writeFileSync(join(copy, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }, null, 2));
      const options = { cwd: copy, shell: process.platform === 'win32' };
      await promisify(execFile)('npm', ['pack', '--loglevel=error', '--pack-destination=.'], options);
      return readFileSync(join(copy, tarballName(manifest)));
    } catch (cause) {
      const message = `cannot pack Quorate with npm (${messageOf(cause).trim()}); pass a tarball or a git URL with --quorate`;
      throw new CodedError('ERR_MODULE_INVALID', message, { module: 'quorate' }, { cause });
    }
  });
}

export function tarballName({ name, version }: QuoratePackage['manifest']): string {
  return `${name}-${version}.tgz`;
}
