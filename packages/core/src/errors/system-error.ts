/** Errors of the operating system: their names and what they mean. */
import { constants } from 'node:os';

/** The name in the `code` of an error, such as `ENOSPC`; undefined when it has none. */
export function systemErrorName(error: unknown): string | undefined {
  const { code } = (error ?? {}) as { readonly code?: unknown };
  if (typeof code !== 'string') return undefined;
  // Node has no name for some errors, such as an exceeded quota, and reports their number instead.
  const number = /^Unknown system error -(\d+)$/.exec(code)?.[1];
  if (number === undefined) return code;
  const names = Object.entries(constants.errno);
  return names.find(([, value]) => value === Number(number))?.[0] ?? code;
}

const meanings: Readonly<Record<string, string>> = {
  EACCES: 'permission denied for this user',
  EDQUOT: 'the disk quota of this user is exceeded: free some space, or raise the quota',
  EIO: 'the device failed',
  EMFILE: 'too many files are open in this process: raise its limit (ulimit -n), or open fewer files',
  ENFILE: 'too many files are open on this machine',
  ENOSPC: 'no space is left on the device',
  ENOTDIR: 'a part of the path is not a directory',
  EROFS: 'the file system is read-only',
  ESTALE: 'the file handle on the network file system is stale',
};

/** What the error means and what can be done about it; undefined for names that need no explanation. */
export function systemErrorMeaning(errno: string): string | undefined {
  return meanings[errno];
}
