/** The name service as the app uses it: a tree of small files with advisory locks, as in Chubby. */
import type { CallOptions, GroupSource } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import type { CallLimits } from '../client/call.ts';
import { conditionsOf, type GuardOptions } from '../client/conditions.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import { pagesOf } from '../client/pages.ts';
import { callOptionsOf, type ServiceGroup } from '../client/service-group.ts';
import type { LeaseOptions } from '../lease/lease.ts';
import { LeaseKeeper, ttlMsOf } from '../lease/lease-keeper.ts';
import { checkFlag, checkWhole, invalid } from '../limits.ts';
import { type AcquireOptions, type Lock, wishOf } from '../lock/lock.ts';
import { LockRequests } from '../lock/lock-requests.ts';
import { type Conditions, commandKind, type LockWish, type NodeRow, type Page } from '../message.ts';
import { isSharded, openRoot } from '../shard/layout.ts';
import { checkPath, lastNameOf, rootPath } from '../state/path.ts';
import { fromStored, type StoredValue, toStored } from '../value.ts';
import type { Subscription } from '../watch/subscription.ts';
import { type NameEvent, watchName } from './watch-name.ts';

/** A file or directory, without its contents. */
export interface NodeInfo {
  readonly path: string;
  /** The last part of the path. */
  readonly name: string;
  readonly type: 'file' | 'directory';
  /** Grows with each write, also when the file was deleted in between. */
  readonly generation: number;
  readonly ephemeral: boolean;
}

/** A lock on a path. */
export interface NameLock extends Lock {
  /** Mode, token and path as one text, for the servers that the holder talks to: see `Names.check`. */
  readonly sequencer: string;
}

/** The terms of a session. */
export interface NamesOptions extends LeaseOptions {
  /** How long a session in jeopardy tries to reach a leader before it counts as expired: 0 to 3,600,000. Default 45,000. */
  readonly graceMs?: number;
}

/** What has to hold for a change of a file. */
export interface NodeOptions extends GuardOptions {
  /** The generation that it has to have, or 0 if it must not exist; otherwise `ERR_CONFLICT`. */
  readonly ifGeneration?: number;
}

/** How a file is written. */
export interface WriteOptions extends NodeOptions {
  /** Whether it goes with this session. Each write decides that anew. Default false. */
  readonly ephemeral?: boolean;
}

/** As for `Locks`, but `lockDelayMs` is 60,000 by default. */
export type NameLockOptions = Omit<AcquireOptions, 'value'>;

const allowed = {
  open: optionNames('ttlMs', 'graceMs'),
  write: optionNames('ephemeral', 'ifGeneration', 'lock'),
  delete: optionNames('ifGeneration', 'lock'),
  lock: optionNames('mode', 'lockDelayMs'),
};

/**
 * One session of the name service. All reads are linearizable. Once the session has expired, locks and ephemeral writes
 * throw `ERR_LEASE_EXPIRED`: open another one.
 */
export class Names implements AsyncDisposable {
  readonly #group: ServiceGroup;
  readonly #lifetime: Lifetime;
  readonly #session: LeaseKeeper;
  readonly #locks: LockRequests;

  static async open(cluster: GroupSource, options: NamesOptions = {}): Promise<Names> {
    using call = openingCall(cluster, options, allowed.open);
    const ttlMs = ttlMsOf(options);
    const { graceMs = 45_000 } = options;
    checkWhole('graceMs', graceMs, 0, 3_600_000);
    const root = await openRoot(cluster, call);
    return new Names(new Lifetime(root, 'Names'), await LeaseKeeper.grant(root, { ttlMs, graceMs }, call));
  }

  private constructor(lifetime: Lifetime, session: LeaseKeeper) {
    this.#group = lifetime.group;
    this.#lifetime = lifetime;
    this.#session = session;
    this.#locks = new LockRequests(lifetime.group, session);
  }

  /**
   * Replaces the contents of a file, a MessagePack value of at most 1 MiB. Makes the file and the directories above it.
   * @throws CodedError `ERR_CONFLICT` also if it is a directory, or lies below a file
   */
  async write(path: string, contents: unknown, options: WriteOptions = {}): Promise<NodeInfo> {
    this.#lifetime.admit(options, allowed.write);
    const conditions = this.#conditionsOf(path, options);
    return infoOf(
      await this.#group.propose(
        [commandKind.writeNode, path, toStored(contents), conditions],
        callOptionsOf(options),
      ),
    );
  }

  /** The contents of a directory are null. */
  async read<T = unknown>(
    path: string,
    options: CallOptions = {},
  ): Promise<{ readonly contents: T; readonly info: NodeInfo } | undefined> {
    this.#lifetime.admit(options);
    checkPath(path);
    const node = await this.#group.query<readonly [NodeRow, StoredValue] | null>(['node', path], options);
    return node === null ? undefined : { contents: fromStored(node[1]), info: infoOf(node[0]) };
  }

  /**
   * The children in the order of their names, read in pages as by `Kv.list`.
   * @throws CodedError `ERR_NOT_FOUND`; `ERR_CONFLICT` if it is a file
   */
  async list(directory: string, options: CallOptions = {}): Promise<readonly NodeInfo[]> {
    const timeoutMs = this.#lifetime.admit(options);
    checkPath(directory);
    using call = this.#lifetime.call({ ...options, timeoutMs });
    const ask = (after: string | null): Promise<Page<NodeRow>> =>
      call.step((limits) => this.#group.query(['children', directory, after], limits));
    const children: NodeInfo[] = [];
    for await (const { rows } of pagesOf(ask)) children.push(...rows.map(infoOf));
    return children;
  }

  /** Resolves with whether there was one. @throws CodedError `ERR_CONFLICT` also for a directory that is not empty */
  async delete(path: string, options: NodeOptions = {}): Promise<boolean> {
    this.#lifetime.admit(options, allowed.delete);
    return this.#group.propose(
      [commandKind.deleteNode, path, this.#conditionsOf(path, options)],
      callOptionsOf(options),
    );
  }

  /** The events of a path, which need not exist, from this call on; each once and in order, as with `Kv.watch`. */
  watch(path: string, options: CallOptions = {}): Subscription<NameEvent> {
    this.#lifetime.admit(options);
    checkPath(path);
    return watchName(this.#lifetime, this.#session, path, options);
  }

  /** As `Locks.acquire`. The lock is advisory: the path need not exist, and others may write it. */
  async lock(path: string, options: NameLockOptions = {}): Promise<NameLock> {
    this.#lifetime.admit(options, allowed.lock);
    return (await this.#request(nameWishOf(path, options), options)) as NameLock;
  }

  /** Undefined where {@link lock} would have to wait. */
  async tryLock(path: string, options: NameLockOptions = {}): Promise<NameLock | undefined> {
    const timeoutMs = this.#lifetime.admit(options, allowed.lock);
    return this.#request({ ...nameWishOf(path, options), waits: false }, { ...options, timeoutMs });
  }

  /** Whether the lock of this sequencer is still held. @throws CodedError `ERR_OPTION_INVALID` if it is none */
  async check(sequencer: string, options: CallOptions = {}): Promise<boolean> {
    this.#lifetime.admit(options);
    const match =
      typeof sequencer === 'string' ? /^(exclusive|shared):([1-9]\d{0,15}):(\/.*)$/s.exec(sequencer) : null;
    if (match === null || !Number.isSafeInteger(Number(match[2])))
      throw invalid('sequencer', sequencer, 'the sequencer of a lock on a path');
    const [, mode = '', token, path] = match;
    checkPath(path);
    return this.#group.query(['sequencer', path, mode, Number(token)], options);
  }

  /** Ends the session: its ephemeral files go, its locks are released without a lock-delay, and its watches end. */
  async close(options: CallOptions = {}): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    await this.#session.revoke(options);
  }

  /** As {@link close}, but throws nothing: a session that could not be ended expires. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close().catch(() => undefined);
  }

  #conditionsOf(path: string, { ephemeral = false, ifGeneration, lock }: WriteOptions): Conditions {
    checkPath(path);
    if (path === rootPath) throw invalid('path', path, 'a path below the root');
    checkFlag('ephemeral', ephemeral);
    if (ifGeneration !== undefined) checkWhole('ifGeneration', ifGeneration, 0);
    if (ephemeral) this.#session.ended.throwIfAborted();
    const conditions = conditionsOf({
      ifRevision: ifGeneration,
      lock,
      lease: ephemeral ? this.#session : undefined,
    });
    if (lock !== undefined && !lock.name.startsWith(rootPath) && isSharded(this.#group))
      throw invalid(
        'lock',
        lock.name,
        'a lock of `names`: in a sharded store the others are in other groups',
      );
    return conditions;
  }

  async #request(wish: LockWish, limits: CallLimits): Promise<NameLock | undefined> {
    using call = this.#lifetime.call(limits);
    const lock = await this.#locks.acquire(wish, call);
    return lock && Object.assign(lock, { sequencer: `${wish.mode}:${lock.token}:${wish.name}` });
  }
}

function nameWishOf(path: string, { lockDelayMs = 60_000, ...options }: NameLockOptions): LockWish {
  checkPath(path);
  return wishOf('names', path, { ...options, lockDelayMs });
}

function infoOf([path, generation, isDirectory, ephemeral]: NodeRow): NodeInfo {
  return { path, name: lastNameOf(path), type: isDirectory ? 'directory' : 'file', generation, ephemeral };
}
