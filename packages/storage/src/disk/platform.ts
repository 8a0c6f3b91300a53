/**
 * How file systems differ between platforms, and the source of each assumption. The rest of the package asks these
 * rules. The disk thread loads this module, so it imports no package.
 *
 * macOS needs no rule for syncs: libuv asks for `F_FULLFSYNC`, which flushes the drive's cache (`uv__fs_fsync` in
 * libuv's `src/unix/fs.c`).
 */
import { constants } from 'node:fs';

/** A lock that is taken by opening a file, and that the kernel releases when the process ends. */
export interface KernelLockRules {
  readonly flags: number;
  /** The error of an open while someone has the lock. */
  readonly busyErrno: string;
}

export interface PlatformRules {
  /** The flags with which a directory is opened to sync it. */
  readonly directoryFlags: string;
  /** Errors that may only mean that someone has the file open for a moment. */
  readonly transientErrnos: readonly string[];
  /** Whether a file loses its name, by a removal or a rename onto it, while it is still open. */
  readonly removesOpenFiles: boolean;
  /** Where an open file cannot lose its name: the flags with which the system removes it once it is closed. */
  readonly removeOnCloseFlags?: number;
  readonly hasSocketFiles: boolean;
  readonly kernelLock?: KernelLockRules;
  readonly names?: { readonly forbidden: RegExp; readonly allowed: string };
}

const posix: PlatformRules = {
  directoryFlags: 'r',
  transientErrnos: [],
  removesOpenFiles: true,
  hasSocketFiles: true,
};

/**
 * `O_EXLOCK` and `O_SHLOCK` of macOS and the BSDs, for which Node has no names (Apple's `bsd/sys/fcntl.h`). They have the
 * semantics of `flock`, and fail with `EOPNOTSUPP` on a file system without locks (Apple's open(2)).
 */
export const bsdLockFlags = { exclusive: 0x20 | constants.O_NONBLOCK, shared: 0x10 | constants.O_NONBLOCK };

export const linuxRules = {
  /** `O_TMPFILE`, for which Node has no name, creates a file that never has a name (open(2), `asm-generic/fcntl.h`). */
  namelessFlags: 0o2000_0000 | constants.O_DIRECTORY,
  /** The types that statfs(2) reports for tmpfs and ramfs. */
  memoryTypes: [0x01021994, 0x858458f6],
};

const macOs: PlatformRules = {
  ...posix,
  // This is `UV_FS_O_EXLOCK` (libuv's `include/uv/unix.h`). `EWOULDBLOCK` of Apple's flock(2) is `EAGAIN` in Node.
  kernelLock: { flags: bsdLockFlags.exclusive, busyErrno: 'EAGAIN' },
};

const windows: PlatformRules = {
  // libuv syncs with `FlushFileBuffers` (`fs__sync_impl` in `src/win/fs.c`), whose handle "must have the GENERIC_WRITE
  // access right" (Microsoft, "FlushFileBuffers function"). Only NTFS then persists the directory, according to
  // Microsoft's test model of MS-FSA, "Server Requests Flushing Cached Data".
  directoryFlags: 'r+',
  // A rename fails while its target, or a file in a renamed folder, is open (Microsoft, "FILE_RENAME_INFORMATION"). libuv
  // reports `ERROR_ACCESS_DENIED` and `ERROR_SHARING_VIOLATION` by these names (`src/win/error.c`).
  transientErrnos: ['EPERM', 'EBUSY'],
  // Not every version of Windows and every file system deletes as POSIX does (`fs__unlink_rmdir` in `src/win/fs.c`).
  removesOpenFiles: false,
  // `UV_FS_O_TEMPORARY` (`include/uv/win.h`) sets `FILE_FLAG_DELETE_ON_CLOSE` (`fs__open` in `src/win/fs.c`). The system
  // closes the handles of a process however that ends (Microsoft, "Terminating a Process").
  removeOnCloseFlags: 0x40,
  // libuv listens on named pipes instead (`pipe_alloc_accept` in `src/win/pipe.c`).
  hasSocketFiles: false,
  // `UV_FS_O_EXLOCK` (`include/uv/win.h`) sets the sharing mode to zero (`fs__open` in `src/win/fs.c`). Such a file cannot
  // be opened again until its handle is closed (Microsoft, "Creating and Opening Files"), not even to remove it.
  kernelLock: { flags: 0x1000_0000, busyErrno: 'EBUSY' },
  // Microsoft, "Naming Files, Paths, and Namespaces".
  names: {
    forbidden: /[<>:"\\|?*]|[^ -\uffff]|[. ]$|^(con|prn|aux|nul|(com|lpt)[1-9¹²³])(\.|$)/i,
    allowed:
      'on Windows, names without < > : " \\ | ? *, without a final dot or space, and other than devices such as con or nul',
  },
};

export function rulesOf(platform: NodeJS.Platform = process.platform): PlatformRules {
  if (platform === 'win32') return windows;
  return platform === 'darwin' ? macOs : posix;
}
