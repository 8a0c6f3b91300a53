/** Opens the directory whose data a split or a recovery moves on. */

import { basename, dirname, join, sep } from 'node:path';
import { CodedError, optionInvalid } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import {
  type ClusterIdentity,
  identityName,
  ownNodesOf,
  type Retirement,
  readRetirable,
  retiredError,
} from '../../membership/cluster-directory.ts';
import type { Platform } from '../../platform/platform.ts';
import { checkPath } from '../backup/options.ts';

export interface Move {
  readonly platform: Platform;
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly out: string;
  /** As it was before the directory was retired. */
  readonly identity: ClusterIdentity;
  /** Set if an earlier attempt with the same arguments has retired the directory. */
  readonly retirement: Retirement | undefined;
}

/**
 * Runs `work` while the directory is locked.
 * @throws CodedError ERR_OPTION_INVALID, ERR_NOT_FOUND, ERR_DIRECTORY_IN_USE, ERR_FOREIGN_DATA, ERR_LOG_CORRUPT
 */
export async function withSource<Result>(
  platform: Platform,
  given: Pick<Retirement, 'by' | 'out'> & {
    readonly directory: string;
    readonly again?: boolean | undefined;
  },
  work: (move: Move) => Promise<Result>,
): Promise<Result> {
  const { fileSystem } = platform;
  const directory = await realPathOf(platform, checkPath('directory', given.directory));
  const out = await realPathOf(platform, checkPath('out', given.out));
  if (!(await fileSystem.list(directory)).includes(identityName)) {
    const line = `${directory} is not the directory of a cluster: it has no ${identityName}`;
    throw new CodedError('ERR_NOT_FOUND', line, { directory });
  }
  const lock = await platform.lockDirectory(directory);
  try {
    const { identity, retirement: earlier } = await readRetirable(fileSystem, `${directory}/${identityName}`);
    const isRedone = given.again === true && earlier?.by === 'recover';
    if (isRedone && (await fileSystem.list(earlier.out)).includes(identityName)) {
      const line = `the result of the earlier recovery still exists in ${earlier.out}: start the member on that directory`;
      throw new CodedError('ERR_FOREIGN_DATA', line, { directory, out: earlier.out });
    }
    const retirement = isRedone ? undefined : earlier;
    if (retirement !== undefined && (retirement.by !== given.by || retirement.out !== out))
      throw retiredError(directory, retirement);
    if (
      out === directory ||
      ownNodesOf(identity).some((node) => (out + sep).startsWith(join(directory, node, sep)))
    )
      throw optionInvalid(
        'out',
        out,
        'a path other than the directory itself and the folders of its members',
      );
    // An attempt that was killed may have retired the directory without syncing it.
    await fileSystem.syncDirectory(directory);
    return await work({ platform, fileSystem, directory, out, identity, retirement });
  } finally {
    await lock.release();
  }
}

/** The same for every spelling of a path, whether or not it exists yet. */
export async function realPathOf(platform: Platform, path: string): Promise<string> {
  try {
    return await platform.realPath(path);
  } catch {
    return path === dirname(path) ? path : join(await realPathOf(platform, dirname(path)), basename(path));
  }
}
