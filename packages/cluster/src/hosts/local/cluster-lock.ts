/**
 * Locks the storage of a cluster for this process: before anything is read, and until nothing can write there any more.
 */

import { fsyncSync } from 'node:fs';
import { swapAdvice } from '@quorate/consensus/algorithm';
import { readClientList } from '@quorate/consensus/format/client-list';
import { versionsOf } from '@quorate/consensus/state/machine-versions';
import { noMachine } from '@quorate/consensus/state/no-machine';
import { type ActorSystem, CodedError, hasCode, type NodeId, systemClock } from '@quorate/core';
import { abortedBy, CertificateFiles, inTime, whenAborted } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { DiskReserve, privateMode } from '@quorate/storage/internal';
import type { App } from '../../app/app.ts';
import { importMachine } from '../../app/app-modules.ts';
import {
  type ClusterIdentity,
  nodesOf,
  openClusterDirectory,
  withdrawIdentity,
} from '../../membership/cluster-directory.ts';
import { silenceMsOf } from '../../node/network/greeting.ts';
import type { CheckedNetwork } from '../../options/network-options.ts';
import type { CheckedOptions, StoredSetting } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import { foundOrJoin } from '../machines/founder.ts';

type LockingApp = Pick<App, 'runtime' | 'stopped' | 'emit'>;

export interface LockedStorage {
  /** The storage with its real path, which no later change of a symbolic link can redirect. */
  readonly storage: CheckedOptions['storage'];
  readonly identity: ClusterIdentity;
  /** Whether the threads of all earlier holders are known to have ended. */
  readonly haveHoldersEnded: boolean;
  readonly release: () => Promise<void>;
  /**
   * For a start that failed: removes what was written for the cluster, unless a node has data already, and releases.
   */
  readonly abandon: () => Promise<void>;
  readonly warnings: readonly string[];
}

/**
 * With addresses, a blank directory waits here until it has founded or joined a cluster.
 * @throws CodedError ERR_DIRECTORY_IN_USE, ERR_LOG_CORRUPT, ERR_FOREIGN_DATA, ERR_DISK_FAILED, and as `foundOrJoin`
 */
export async function lockStorage(options: CheckedOptions, app: LockingApp): Promise<LockedStorage> {
  const { storage, network } = options;
  const platform = platformOf(app.runtime.clock);
  const wanted = newIdentity(options, platform.randomUuid());
  const nothing = async (): Promise<void> => undefined;
  if (storage === 'memory')
    return {
      storage,
      identity: wanted,
      haveHoldersEnded: true,
      release: nothing,
      abandon: nothing,
      warnings: [],
    };
  requireSync(storage.directory);
  const { takeOverLock = false } = storage;
  const { fileSystem } = platform;
  const clients =
    network?.clientsFile === undefined ? undefined : await readClientList(fileSystem, network.clientsFile);
  const placeOf = async (path: string): Promise<string> => {
    await fileSystem.makeDirectory(path, privateMode);
    return platform.realPath(path);
  };
  const directory = await placeOf(storage.directory);
  const lock = await platform.lockDirectory(directory, { takeOverLock }).catch(async (error: unknown) => {
    if (hasCode(error, 'ERR_DIRECTORY_IN_USE') && storage.shared !== true)
      throw withSharingHint(error as CodedError);
    if (!hasCode(error, 'ERR_DISK_FULL')) throw error;
    await releaseReserves(fileSystem, directory);
    return platform.lockDirectory(directory, { takeOverLock });
  });
  try {
    const warnings = lock.warning === undefined ? [] : [lock.warning];
    const { identity, isNew } =
      network === undefined
        ? await openClusterDirectory(fileSystem, directory, wanted)
        : {
            identity: await untilAborted(options.signal, app.stopped, (stopped) =>
              foundOrJoin({
                ...founderOf(options, network, { ...app, stopped }),
                keyIds: clients?.keyIds,
                fileSystem,
                directory,
                stopped,
              }),
            ),
            isNew: false,
          };
    await platform.tightenNodeFolders?.(directory);
    const isGiven = (name: StoredSetting): boolean => options.omitted?.includes(name) !== true;
    const wantsSwap = isGiven('algorithm') && identity.algorithm !== wanted.algorithm;
    const isDifferent =
      wantsSwap ||
      (isGiven('acceptQuorum') && identity.acceptQuorum !== wanted.acceptQuorum) ||
      (isGiven('nodes') && !isOn(identity, wanted.members)) ||
      (isGiven('groups') && identity.groups !== wanted.groups);
    const advice = wantsSwap ? `. ${swapAdvice(identity.algorithm, wanted.algorithm)}` : '';
    if (isDifferent)
      warnings.push(
        `the directory holds a cluster of ${saidOf(identity)}: the stored settings take precedence over the options${advice}`,
      );
    const traceDirectory =
      storage.traceDirectory === undefined ? undefined : await placeOf(storage.traceDirectory);
    const release = (): Promise<void> => lock.release();
    const withdraw = isNew ? () => withdrawIdentity(fileSystem, directory, identity) : nothing;
    return {
      storage: { ...storage, directory, ...(traceDirectory === undefined ? {} : { traceDirectory }) },
      identity,
      // The option counts even without a warning, because the holder that was forced out may be the one before the last.
      haveHoldersEnded: !takeOverLock && lock.warning === undefined,
      release,
      abandon: () => withdraw().finally(release),
      warnings,
    };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

function founderOf(options: CheckedOptions, network: CheckedNetwork, { runtime, emit, stopped }: LockingApp) {
  const warn = (message: string): void => emit('warning', { message });
  const platform = platformOf(runtime.clock);
  const files = network.tls && new CertificateFiles(network.tls, { signal: stopped, warn });
  const { members, algorithm, acceptQuorum, groups, stateMachine } = options;
  return {
    ...{ runtime, network, timeoutMs: options.startTimeoutMs, silenceMs: silenceMsOf(options.tuning) },
    transport: platform.transport(network.secrets, files),
    terms: { members, algorithm, acceptQuorum, groups },
    loadVersions: async () =>
      versionsOf(
        stateMachine === undefined
          ? noMachine
          : await importMachine(stateMachine.href, options.startTimeoutMs, runtime.clock),
      ),
    newDiskId: () => platform.randomBytes(16).toString('hex'),
    warn,
  };
}

/** Gives `work` a signal that also aborts with the app's `signal`, which may not be a native one, and when it ends. */
async function untilAborted<Result>(
  signal: AbortSignal | undefined,
  stopped: AbortSignal,
  work: (ended: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const aborted = new AbortController();
  const stopListening = signal && whenAborted(signal, () => aborted.abort(abortedBy(signal)));
  return work(AbortSignal.any([stopped, aborted.signal])).finally(() => {
    stopListening?.();
    aborted.abort();
  });
}

/** A reserve holds no data, so it is safe to shrink one without the lock. */
export async function releaseReserves(fileSystem: FileSystem, directory: string): Promise<void> {
  for (const name of await fileSystem.list(directory))
    await new DiskReserve(fileSystem, `${directory}/${name}`).release();
}

function withSharingHint(error: CodedError): CodedError {
  if (error.details['isKnown'] !== true) return error;
  const line = `${error.message}. To use it from several processes, start each with storage.shared: true`;
  return new CodedError(error.code, line, { ...error.details, option: 'storage.shared' });
}

function newIdentity(
  { algorithm, acceptQuorum, groups, members }: CheckedOptions,
  clusterId: string,
): ClusterIdentity {
  const quorum = acceptQuorum === undefined ? {} : { acceptQuorum };
  return { clusterId, epoch: 1, algorithm, ...quorum, groups, members, joining: [] };
}

/** Rejects a directory if nothing written there could be made durable. */
function requireSync(directory: string): void {
  try {
    // The descriptor is invalid on purpose: only the error tells whether fsync is allowed.
    fsyncSync(-1);
  } catch (cause) {
    if ((cause as { readonly code?: unknown }).code !== 'ERR_ACCESS_DENIED') return;
    const why =
      'data on disk needs fsync, which Node disables in a process that was started with --permission';
    const line = `${why}: start it without that flag, or keep the data in memory`;
    throw new CodedError('ERR_DISK_FAILED', line, { path: directory }, { cause });
  }
}

/** `joining` may contain members: one that is being replaced is listed there, like a new node. */
function isOn(identity: ClusterIdentity, members: readonly NodeId[]): boolean {
  const nodes = nodesOf(identity);
  return (
    identity.members.every((node) => members.includes(node)) && members.every((node) => nodes.includes(node))
  );
}

function saidOf({ algorithm, acceptQuorum, members, joining, groups }: ClusterIdentity): string {
  const quorum = acceptQuorum === undefined ? '' : `, acceptQuorum ${acceptQuorum}`;
  const joiners = joining.length === 0 ? '' : ` with ${joining.join(', ')} joining`;
  return `${algorithm} on ${members.join(', ')}${joiners}${quorum}${groups === 1 ? '' : `, ${groups} groups`}`;
}

/** What may still write to the directory after the system was stopped. */
export interface Writers {
  readonly system: Pick<ActorSystem, 'hanging' | 'threadsEnded'>;
  /** Resolves when the app's thread writes nothing more. */
  readonly ownWrites: Promise<void>;
}

/**
 * Releases the directory once nothing can write there any more. Does not wait for threads that hang, and at most
 * `withinMs` for the app's own thread. @returns whose disks hang
 */
export async function releaseAfter(
  { system, ownWrites }: Writers,
  release: () => Promise<void>,
  withinMs: number,
  clock = systemClock,
): Promise<readonly string[]> {
  const { hanging } = system;
  const released = Promise.all([system.threadsEnded(), ownWrites]).then(release);
  if (hanging.length > 0) {
    released.catch(() => undefined);
    return hanging;
  }
  const all = released.then((): readonly string[] => []);
  return inTime(clock, withinMs, all, () => ['the directory itself']);
}
