/** A backup from the store from its beginning to its end: its deadline, its connection, and the thread for the replay. */

import { callTimeoutMsMax, checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { decodeNextEpoch } from '@quorate/consensus/format/epoch';
import { ActorSystem, CodedError, invariant, silentLog } from '@quorate/core';
import { abortReasonOf, atDeadline, platformKey, whenAborted } from '@quorate/core/internal';
import { engines } from '@quorate/storage/stores/engines';
import { checkStoreOptions, placeOf } from '@quorate/storage/stores/store-options';
import { withRegistered } from '../../app/app-modules.ts';
import type { BackupSummary } from '../../maintenance/backup/manifest.ts';
import {
  type BackupOptions,
  checkPath,
  checkProgressListener,
  type StoreBackupOptions,
} from '../../maintenance/backup/options.ts';
import { checkFlag, checkModule, checkModules } from '../../options/options.ts';
import { type Platform, platformOf } from '../../platform/platform.ts';
import { rowsFormat } from '../../store/format/values.ts';
import type { ReplayedGroup } from '../../store/move/replay-groups.ts';
import type { ReplayAnswer, ReplayArgument } from '../../store/move/replay-messages.ts';
import { StoreCopy } from './store-copy.ts';

export interface StoreSource extends Omit<ReplayArgument, 'prefix' | 'revision' | 'rowMover'> {
  readonly platform: Platform;
  /** Given if a running instance makes the backup. */
  readonly instance?: { readonly clusterId: string; readonly stopped: AbortSignal };
}

const optionNames = ['timeoutMs', 'signal', 'onProgress', 'close'];

/** See the static `Cluster.backup`. */
export async function backUpPrefix(folder: string, options: StoreBackupOptions): Promise<BackupSummary> {
  checkOptionNames(options, [...engines, 'stateMachine', 'stateMachines', ...optionNames]);
  const { stateMachine, stateMachines = {} } = options;
  const others = Object.fromEntries(Object.entries(options).filter(([name]) => optionNames.includes(name)));
  const source = {
    platform: platformOf(options),
    storage: checkStoreOptions(options),
    stateMachine: stateMachine === undefined ? undefined : checkModule('stateMachine', stateMachine).href,
    stateMachines: checkModules(stateMachines),
  };
  return backUpStore(source, folder, others);
}

/** See `Cluster.backup`. */
export async function backUpStore(
  source: StoreSource,
  folder: string,
  options: BackupOptions,
): Promise<BackupSummary> {
  const { platform, instance, ...argument } = source;
  const path = checkPath('folder', folder);
  checkOptionNames(options, optionNames);
  const { timeoutMs = callTimeoutMsMax, signal } = options;
  const closes = checkFlag('close', options.close, false);
  const tell = checkProgressListener(options.onProgress);
  const { name, prefix } = placeOf(source.storage);
  const store = await platform.openStore(source.storage, { access: closes ? 'change' : 'read' });
  const ending = new AbortController();
  const copy = new StoreCopy({
    store,
    prefix,
    clusterId: instance?.clusterId,
    clock: platform.clock,
    fileSystem: platform.fileSystem,
    async *replay(revision, identity) {
      const rows =
        identity.format === rowsFormat ? await import('../../store/rows/move/before-copy.ts') : undefined;
      const rowMover = await rows?.beforeCopy({ ...source, store, folder: path }, identity);
      const stateMachines = withRegistered(source.stateMachines, platform.services);
      yield* replayInThread(
        platform,
        { ...argument, stateMachines, prefix, revision, rowMover },
        ending.signal,
      );
    },
    tell,
  });
  const giveUp = (code: CodedError['code'], why: string, cause?: unknown): void => {
    ending.abort(new CodedError(code, why, { endpoint: store.endpoint }, { cause }));
    void store.close();
  };
  const deadline = atDeadline(platform.clock, timeoutMs, () =>
    giveUp('ERR_ASK_TIMEOUT', `reading from ${name} at ${store.endpoint} took longer than timeoutMs`),
  );
  const unwatch = [
    signal && whenAborted(signal, () => giveUp('ERR_ABORTED', 'aborted', abortReasonOf(signal))),
    instance &&
      whenAborted(instance.stopped, () => {
        // Closing the prefix ends this instance too, and the backup has to outlive that.
        if (!copy.mayHaveClosed) giveUp('ERR_STOPPED', 'the cluster has stopped');
      }),
  ];
  try {
    return await copy.into(path, closes);
  } catch (error) {
    throw noBackup(ending.signal.aborted ? ending.signal.reason : error, copy.mayHaveClosed);
  } finally {
    deadline.cancel();
    for (const stop of unwatch) stop?.();
    await store.close();
  }
}

function noBackup(error: unknown, mayHaveClosed: boolean): unknown {
  if (!(error instanceof CodedError)) return error;
  const advice = mayHaveClosed
    ? '. The prefix may be closed already; its data is intact. Retry with Cluster.backup or `quorate backup`, which need no running instance'
    : '';
  const line = `no backup was made: ${error.message}${advice}`;
  return new CodedError(error.code, line, error.details, { cause: error.cause });
}

/** A replay would block the app's thread. A new thread also starts a state machine's module without any state. */
async function* replayInThread(
  platform: Platform,
  argument: ReplayArgument,
  signal: AbortSignal,
): AsyncGenerator<ReplayedGroup | number> {
  // A failure of the replay reaches the caller as an error, and needs no warning.
  const options = { nodes: ['replay'], log: silentLog, [platformKey]: platform };
  const system = await ActorSystem.start(options);
  try {
    const module = new URL('../../store/node/replay-actor.js', import.meta.url);
    const actor = await system.spawn<null, ReplayAnswer>('replay/groups', module, { argument });
    const next = (): Promise<ReplayAnswer> => actor.ask(null, { timeoutMs: 2 ** 31 - 1, signal });
    async function* snapshot(): AsyncGenerator<Uint8Array> {
      for (let isDone = false; !isDone; ) {
        const part = await next();
        invariant(part !== null && 'bytes' in part, 'a snapshot follows its group');
        isDone = part.isLast;
        yield part.bytes;
      }
    }
    for (let answer = await next(); answer !== null; answer = await next()) {
      invariant(!('bytes' in answer), 'each snapshot is read to its end');
      if ('readBytes' in answer) yield answer.readBytes;
      else yield { ...answer.group, epoch: decodeNextEpoch(answer.epoch, 'epoch'), snapshot: snapshot() };
    }
  } finally {
    // The thread has nothing to save, and may be in the middle of a long replay.
    await system.kill('replay').finally(() => system.stop());
  }
}
