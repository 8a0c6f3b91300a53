/**
 * Everything that hosts and nodes need from the operating system. Each thread of a simulation has a platform of its own, so
 * that all code above this interface runs unchanged under a seed.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { chmod, lstat, mkdir, readdir, realpath, rm, stat } from 'node:fs/promises';
import { availableParallelism, hostname, tmpdir } from 'node:os';
import { replaceGlobals } from '@quorate/consensus/ambient';
import { startHandlerWorker } from '@quorate/consensus/handlers/handler-worker';
import type { SimulationHooks } from '@quorate/consensus/replica/simulation-hooks';
import { type Log, systemClock } from '@quorate/core';
import {
  connectTo,
  describeShortage,
  descriptorShortage,
  listenAt,
  type NodeRuntime,
  noteShortage,
  outliveUnhandledRejections,
  pause,
  platformKey,
  shortagePauseMs,
  spareDescriptors,
  type ThreadPlatform,
  threadPump,
  threadRuntime,
  tlsTransport,
  workerThreads,
} from '@quorate/core/internal';
import { type FileSystem, lockDirectory, nodeFileSystem } from '@quorate/storage';
import {
  type DiskThread,
  type NamelessFile,
  openNamelessFile,
  openPlace,
  startPatientDiskThread,
  superblockName,
} from '@quorate/storage/internal';
import { openEtcdStore } from '@quorate/storage/stores/etcd/etcd-store';
import { loadDriver } from '@quorate/storage/stores/postgres/pg-driver';
import { PostgresStore } from '@quorate/storage/stores/postgres/postgres-store';
import type { Store, StoreUse } from '@quorate/storage/stores/store';
import type { StoreOptions } from '@quorate/storage/stores/store-options';
import type { ServiceRegistry } from '../groups/service-registry.ts';
import { ProtocolCode } from './protocol-code.ts';
import { runInPool } from './side-pool.ts';
import type { SideOrder } from './side-task.ts';
import { threadMemory } from './thread-memory.ts';

export interface Platform extends ThreadPlatform, SimulationHooks {
  /** Default: those that this thread has imported. */
  readonly services?: ServiceRegistry;
  readonly pid: number;
  readonly nodeVersion: string;
  hostname(): string;
  randomBytes(count: number): Buffer;
  randomUuid(): string;

  readonly fileSystem: FileSystem;
  readonly lockDirectory: typeof lockDirectory;
  realPath(path: string): Promise<string>;
  /** Rejects with `ENOENT` if nothing has this path. */
  isDirectory(path: string): Promise<boolean>;
  readonly sizeOf: typeof sizeOf;
  /** Removes a file, or a folder with all that it contains, if it exists. */
  removeTree(path: string): Promise<void>;
  /** Creates a folder that only this user may enter. */
  makePrivateFolder(path: string): Promise<void>;
  /** A simulation has no users. */
  readonly tightenNodeFolders?: typeof tightenNodeFolders;
  /** @param directory default: the temporary one */
  readonly openScratchFile: (directory: string | undefined) => Promise<NamelessFile>;

  readonly openPlace: typeof openPlace;
  readonly listenAt: typeof listenAt;
  readonly connectTo: typeof connectTo;
  readonly transport: typeof tlsTransport;
  openStore(options: StoreOptions, use: StoreUse): Promise<Store>;
  lookUp(host: string): Promise<readonly LookupAddress[]>;
  /** Describes a lack of file descriptors or threads. A simulation has none. */
  readonly shortage?: typeof describeShortage;

  /** How many threads can run at once. A simulation lacks this, because starting a thread ahead gains nothing there. */
  readonly cores?: number;

  // The remaining members are for the thread of a node.
  nodeRuntime(): NodeRuntime;
  /** @param mayWait whether a call that gets no file descriptor waits for one, instead of failing */
  nodeDisk(mayWait: () => boolean): FileSystem;
  /** Lets this thread wait for other threads without its event loop, while their messages come in quick succession. */
  allowParking?(): void;
  /** Resolves when there are enough descriptors for an import. */
  untilDescriptorsFree?(signal?: AbortSignal): Promise<void>;
  /** Rejects if the task throws, or if its thread fails or is terminated. */
  runAside(order: SideOrder): Promise<void>;
  /** The thread ends with its node. @throws if it cannot be started */
  readonly startHandlerThread: typeof startHandlerWorker;
  readonly memoryGauge: typeof threadMemory;
  /**
   * Logs a rejected promise or failed timer that the state machine has left behind, which says nothing about the
   * replicated state. If it ended the thread, the same command would end one replica after the other.
   * @returns the code whose errors still end the thread
   */
  outliveAppErrors(log: Log): Pick<ProtocolCode, 'add'>;
  /** A simulation runs in the thread of a test, so it lacks this. */
  readonly replaceGlobals?: typeof replaceGlobals;
}

/** @param carrier the clock of the calling thread, or the options of a call that has no clock yet */
export function platformOf(carrier: unknown): Platform {
  return (carrier as { readonly [platformKey]?: Platform } | undefined)?.[platformKey] ?? realPlatform;
}

let diskThread: DiskThread | undefined;

export const realPlatform: Platform = {
  ...workerThreads,
  pid: process.pid,
  cores: availableParallelism(),
  nodeVersion: process.version,
  hostname,
  randomBytes,
  randomUuid: randomUUID,
  get fileSystem() {
    return nodeFileSystem();
  },
  lockDirectory,
  realPath: (path) => realpath(path),
  isDirectory: async (path) => (await stat(path)).isDirectory(),
  sizeOf,
  // On Windows, a process that is reading one of the files delays the removal.
  removeTree: (path) => rm(path, { recursive: true, force: true, maxRetries: 5 }),
  makePrivateFolder: (path) => mkdir(path, { mode: 0o700 }),
  tightenNodeFolders,
  openScratchFile: (directory) => openNamelessFile(directory ?? tmpdir()),
  openPlace,
  listenAt,
  connectTo,
  transport: tlsTransport,
  async openStore(options, use) {
    if ('etcd' in options) return openEtcdStore(options.etcd);
    const nonce = (): string => randomBytes(9).toString('base64url');
    return new PostgresStore({
      ...use,
      options: options.postgres,
      driver: await loadDriver(),
      clock: systemClock,
      nonce,
    });
  },
  lookUp: (host) => lookup(host, { all: true }),
  shortage: describeShortage,
  nodeRuntime: threadRuntime,
  nodeDisk(mayWait) {
    // Each node's disk has a thread of its own, so that a disk that hangs blocks no other node.
    diskThread ??= startPatientDiskThread(mayWait);
    return diskThread.fileSystem;
  },
  allowParking: () => threadPump.allowParking(),
  async untilDescriptorsFree(signal) {
    for (;;) {
      const shortage = descriptorShortage(spareDescriptors);
      if (shortage === undefined) return;
      noteShortage(shortage);
      await pause(systemClock, shortagePauseMs, signal);
      signal?.throwIfAborted();
    }
  },
  runAside: runInPool,
  startHandlerThread: startHandlerWorker,
  memoryGauge: threadMemory,
  replaceGlobals,
  outliveAppErrors(log) {
    const code = new ProtocolCode();
    outliveUnhandledRejections(
      (error) => log.error('uncaught exception or unhandled promise rejection', { error }),
      (broken) => code.hasThrown(broken),
      (error) => code.isInterruptedBy(error),
    );
    return code;
  },
};

/** What cannot be read, or is removed meanwhile, counts as nothing. */
async function sizeOf(folder: string): Promise<{ files: number; bytes: number }> {
  const size = { files: 0, bytes: 0 };
  for (const name of await readdir(folder, { recursive: true }).catch(() => [])) {
    const found = await lstat(`${folder}/${name}`).catch(() => undefined);
    if (found?.isFile() !== true) continue;
    size.files += 1;
    size.bytes += found.size;
  }
  return size;
}

/**
 * Takes all permissions from other users on each folder of a node, also of one that was removed or set aside. The directory
 * itself keeps its mode, because it may be a volume or the folder of a project.
 */
async function tightenNodeFolders(directory: string): Promise<void> {
  const tighten = async (folder: string): Promise<void> => {
    await stat(`${folder}/${superblockName}`);
    const { mode } = await stat(folder);
    if ((mode & 0o007) !== 0) await chmod(folder, mode & 0o7770);
  };
  // An entry may be no node's folder, belong to another user, or be on a file system without modes.
  await Promise.allSettled(
    (await nodeFileSystem().list(directory)).map((name) => tighten(`${directory}/${name}`)),
  );
}
