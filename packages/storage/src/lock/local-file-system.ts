/**
 * Whether a directory is on a local file system, which only one kernel at a time can write to. Unknown types count as
 * shared, and so does FUSE, which may lead anywhere.
 */
import { execFile } from 'node:child_process';
import { realpath, statfs } from 'node:fs/promises';
import { promisify } from 'node:util';
import { hasLinuxKernel } from './lock-judgement.ts';

/** File system types of `statfs` on Linux. An overlay is local, because its upper layer belongs to one kernel. */
const localTypes: ReadonlySet<number> = new Set([
  0xef53, // ext2, ext3, ext4
  0x58465342, // xfs
  0x9123683e, // btrfs
  0x2fc12fc1, // zfs
  0xf2f52010, // f2fs
  0xca451a4e, // bcachefs
  0x3153464a, // jfs
  0x3434, // nilfs
  0x24051905, // ubifs
  0x01021994, // tmpfs
  0x858458f6, // ramfs
  0x794c7630, // overlay
]);

/** @param path an existing directory */
export async function isOnLocalFileSystem(path: string): Promise<boolean> {
  if (hasLinuxKernel(process.platform)) {
    const { type } = await statfs(path).catch(() => ({ type: 0 }));
    return localTypes.has(type >>> 0);
  }
  // Other systems have no fixed numbers for the types, but `mount` prints whether a file system is local.
  const mounts = await promisify(execFile)('/sbin/mount').catch(() => ({ stdout: '' }));
  return isMountedLocally(mounts.stdout, await realpath(path));
}

/**
 * @param mounts lines such as `/dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled)`, as macOS and the BSDs
 * print
 */
export function isMountedLocally(mounts: string, path: string): boolean {
  let nearest = { length: -1, isLocal: false };
  for (const line of mounts.split('\n')) {
    const [, printed, flags] = / on (\/.*?)(?: type \S+)? \(([^()]*)\)$/.exec(line) ?? [];
    if (printed === undefined || flags === undefined) continue;
    // On macOS the folders of this volume also appear directly below the root, and paths use that form.
    const point = printed.replace(/^\/System\/Volumes\/Data(?=\/)/, '');
    const isAbove = point === '/' || path === point || path.startsWith(`${point}/`);
    if (isAbove && point.length > nearest.length)
      nearest = { length: point.length, isLocal: flags.split(', ').includes('local') };
  }
  return nearest.isLocal;
}
