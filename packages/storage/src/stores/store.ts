/** What the shared log needs from an external store: a small part of etcd's API. `etcd/` and `postgres/` implement it. */
import type { CodedError } from '@quorate/core';
import type { Connection } from './postgres/connection.ts';

/** etcd's default limit on the operations of one transaction, and separately on its guards. */
export const operationsMax = 128;
/** etcd's default limit on the size of one request, including its keys and framing. */
export const requestBytesMax = 1.5 * 2 ** 20;
/** How long a key of {@link Store.showPresence} outlives the last call. */
export const presenceMs = 10_000;
/** How long a request waits for one member before it fails and the store turns to the next. */
export const requestMsMax = 3_000;

export interface Stored {
  readonly key: string;
  readonly value: Uint8Array;
  /** The revision of the store at which the key was last written. */
  readonly revision: number;
  /** How often the key was written since it was created. */
  readonly version: number;
}

/** One write of a key. */
export type Written = Pick<Stored, 'key' | 'revision'>;

/** Holds if the key was last written at this revision; with 0, if it does not exist. */
export interface Guard {
  readonly key: string;
  readonly revision: number;
}

/** A transaction may not put a key twice, or put one that it removes. `until` is exclusive. `atRevision` reads the past. */
export type Operation =
  | { readonly put: string; readonly value: Uint8Array }
  | { readonly get: string; readonly atRevision?: number }
  | { readonly remove: string; readonly until?: string };

/** A place at which the store has lost acknowledged writes, or may have. See `postgres/continuity.ts`. */
export interface Break {
  /** The last one before the break. */
  readonly revision: number;
  readonly timeMs: number;
  readonly isCertain: boolean;
}

/** Who opens a store. On etcd it makes no difference. */
export interface StoreUse {
  /** Only `create` may set up a database that was never used, and `read` leaves no trace at all. */
  readonly access: 'read' | 'change' | 'create';
  /** Set for the node of an instance. */
  readonly instance?: {
    /** Outlives the thread: see `lasting-value.ts`. */
    readonly seen: SharedArrayBuffer;
    /** Set if it runs a command, and not the app. */
    readonly isTool?: boolean;
    /** Those that were given. The log and the rows share it, because one cause often stops both replacements. */
    readonly routineWarnings?: Set<string>;
    warn(message: string): void;
  };
  /** @internal Set if the instance also keeps actors in rows. A loss of either theirs or the log's stops both. */
  readonly rows?:
    | {
        /** Whether that server has all commits that the rows have seen. */
        isContinuedBy(server: Pick<Connection, 'send'>): Promise<boolean>;
        end(reason: CodedError): void;
      }
    | undefined;
}

export interface Outcome {
  /** The oldest first. A new one makes every open store that may write fail with `ERR_STATE_DIVERGED`. */
  readonly breaks?: readonly Break[];
  readonly succeeded: boolean;
  /** The revision of the store after the transaction. It advances by one if a key was put or removed. */
  readonly revision: number;
  readonly clusterId: string;
  /** What the `get`s found, by key. They see earlier operations of the transaction, and also run if a guard fails. */
  readonly found: ReadonlyMap<string, Stored>;
}

export interface ReadOptions {
  /** The answer may have megabytes, so it gets more time after such a read has missed its deadline. */
  readonly isBulk?: boolean;
}

export interface ScanOptions extends ReadOptions {
  readonly pageKeys: number;
  /** Leaves the values empty. */
  readonly keysOnly?: boolean;
  /** Skips the keys that were last written at this revision or earlier. */
  readonly afterRevision?: number;
  /** Reads all pages as of this revision. */
  readonly atRevision?: number;
}

export interface Space {
  /** The size of the database, which is what counts towards the quota. */
  readonly sizeBytes: number;
  /** Without the pages that compaction has freed, which etcd reuses. */
  readonly usedBytes: number;
  readonly quotaBytes: number;
  /** If not, `quotaBytes` is etcd's default. */
  readonly isQuotaKnown: boolean;
  readonly revision: number;
  /** Whether `oldRevision` is no longer in the history. */
  readonly wasCompacted: boolean;
}

/**
 * A write that rejects may have taken effect, or may still do so. No request is ever sent twice.
 *
 * Every error is a `CodedError` that names the endpoint in its message and in `details.endpoint`:
 * - `ERR_NO_QUORUM`: the member failed or did not answer in time. The next request goes to the next member.
 * - `ERR_DISK_FULL`: the quota is exceeded. Until an operator clears the alarm, every transaction that contains a put
 *   fails, even if its guards do not hold. Reads still work; removals may fail.
 * - `ERR_NOT_ALLOWED`: a wrong password, a missing permission, or a TLS handshake that failed with every member. This
 *   fails a start. A running instance should keep trying, because an operator can correct it.
 * - `ERR_OPTION_INVALID`: the request exceeds a limit of the store, and had no effect.
 * - `ERR_COMPACTED`: the store no longer has the revision `atRevision`.
 * - `ERR_STATE_DIVERGED`: the store has lost writes, and stays unusable.
 * - `ERR_STOPPED`: the store was closed.
 */
export interface Store {
  /** The member that gets the next request. */
  readonly endpoint: string;
  /** Atomic and linearizable; it needs at least one operation. Two transactions in flight may take effect in either order. */
  transact(
    guards: readonly Guard[],
    operations: readonly Operation[],
    options?: ReadOptions,
  ): Promise<Outcome>;
  /** The keys with this prefix in key order. Each page is a linearizable read of its own. */
  scan(prefix: string, options: ScanOptions): AsyncIterable<Stored>;
  /**
   * A cheaper way to read many values whose revisions an earlier request has returned. It resolves with those of the first
   * few writes, or with none if the first is missing or in doubt. The caller then has to ask by `transact`.
   */
  fetch?(writes: readonly Written[]): Promise<readonly Uint8Array[]>;
  /** Whether a watch ends rather than leaving out the latest put of a key or falling silent. Default false. */
  readonly hasReliableWatches?: boolean;
  /** For a store whose watches poll: a call is waiting for the next write of another instance. */
  expectNews?(): void;
  /**
   * Reports the puts from revision `from` on. It is only a hint: it may lose and repeat them, or fall silent.
   * @param ended called at most once, when the watch breaks: for example, `from` is compacted or the member changes
   * @returns a function that cancels the watch; neither callback is called afterwards
   */
  watch(
    prefix: string,
    from: number,
    heard: (puts: readonly Stored[]) => void,
    ended: (why: CodedError) => void,
  ): () => void;
  /**
   * Writes a key that disappears when this store is closed, or {@link presenceMs} after the last call. Call it
   * repeatedly with the same key, one call at a time. It writes again only if the value differs or the key has expired.
   */
  showPresence(key: string, value: Uint8Array): Promise<void>;
  /** For a store without history that is opened to `read`: every later read is as of the returned revision. */
  freeze?(): Promise<number>;
  /** For the rows of a backup or a restore on PostgreSQL, while no other request is in flight. @returns the first value */
  select?(statement: string, values: unknown[]): Promise<string | null>;
  /** The wall clock of the server, if the store can tell it. */
  wallMs?(): Promise<number>;
  /** Measures the current member, if the store can. @param key any key that may be read */
  space?(key: string, oldRevision: number): Promise<Space>;
  /** etcd reports the space that a compaction has freed only after further writes. This makes one that takes no space. */
  refreshSpace?(): Promise<void>;
  /** Turns to the next member because the current one seems stuck. This ends all watches. */
  moveOn(): void;
  /** Cancels the watches and removes the presence key. It never rejects. */
  close(): Promise<void>;
}

/** What it takes to read and write keys, without following them. */
export type StoreRequests = Pick<Store, 'transact' | 'scan' | 'fetch'>;

/** The first key after all keys with this prefix. */
export function endOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}
