/** The keys and revisions of a simulated etcd, with its limits, quota and compaction. It has no time and no faults. */

import { CodedError, invariant } from '@quorate/core';
import {
  endOf,
  type Guard,
  type Operation,
  type Outcome,
  operationsMax,
  requestBytesMax,
  type Stored,
} from '@quorate/storage/stores/store';

export const simulatedEndpoint = 'simulated:etcd';

/** Like the real client's errors, these name the endpoint. */
export function etcdError(code: CodedError['code'], what: string): CodedError {
  return new CodedError(code, `etcd at ${simulatedEndpoint}: ${what}`, { endpoint: simulatedEndpoint });
}

/** What `etcdctl snapshot save` keeps. */
export interface EtcdBackup {
  readonly keys: ReadonlyMap<string, Stored>;
  readonly revision: number;
}

/** The puts of one revision. */
export type Change = readonly [Stored, ...Stored[]];

/** An estimate of the framing of one guard or operation in a request. */
const framingBytes = 16;

export class EtcdData {
  clusterId = '1';
  /** Old values count against it until {@link compact} is called. */
  quotaBytes = Number.POSITIVE_INFINITY;
  /** Set when a write exceeds the quota. As in etcd, it stays set until an operator clears it. */
  hasAlarm = false;
  #keys = new Map<string, Stored>();
  #revision = 1;
  #compactedRevision = 0;
  #history: Change[] = [];
  /** What each put and removal since the last compaction has replaced, oldest first. */
  #replaced: { readonly key: string; readonly revision: number; readonly before: Stored | undefined }[] = [];
  #usedBytes = 0;
  readonly #changed: (change: Change) => void;

  constructor(changed: (change: Change) => void) {
    this.#changed = changed;
  }

  get revision(): number {
    return this.#revision;
  }

  get history(): readonly Change[] {
    return this.#history;
  }

  get(key: string): Stored | undefined {
    return this.#keys.get(key);
  }

  /** In key order. @throws CodedError ERR_COMPACTED */
  under(prefix: string, atRevision?: number): Stored[] {
    return this.between(prefix, endOf(prefix), atRevision);
  }

  /** @throws CodedError ERR_OPTION_INVALID, ERR_DISK_FULL */
  transact(guards: readonly Guard[], operations: readonly Operation[]): Outcome {
    checkRequest(guards, operations);
    const hasPut = operations.some((operation) => 'put' in operation);
    if (hasPut && this.hasAlarm) throw etcdError('ERR_DISK_FULL', 'database space exceeded');
    const succeeded = guards.every(({ key, revision }) => (this.#keys.get(key)?.revision ?? 0) === revision);
    const revision = this.#revision + 1;
    const found = new Map<string, Stored>();
    const puts: Stored[] = [];
    for (const operation of operations) {
      if ('get' in operation) {
        const stored = this.#keysAt(operation.atRevision).get(operation.get);
        if (stored !== undefined) found.set(stored.key, stored);
      } else if (succeeded && 'put' in operation) {
        puts.push(this.#put(operation.put, operation.value, revision));
      } else if (succeeded && 'remove' in operation && this.#remove(operation, revision)) {
        this.#revision = revision;
      }
    }
    const [first, ...others] = puts;
    if (first !== undefined) this.#publish([first, ...others]);
    // etcd too can apply the write that exceeds its quota, and still report an error.
    if (hasPut && this.#usedBytes > this.quotaBytes) {
      this.hasAlarm = true;
      throw etcdError('ERR_DISK_FULL', 'database space exceeded');
    }
    return { succeeded, revision: this.#revision, clusterId: this.clusterId, found };
  }

  /** Undefined if that revision is compacted. */
  changesFrom(revision: number): Change[] | undefined {
    if (revision < this.#compactedRevision) return undefined;
    return this.#history.filter(([first]) => first.revision >= revision);
  }

  /** Drops the history before the current revision, and frees its space. */
  compact(): void {
    this.#compactedRevision = this.#revision;
    this.#history = this.#history.filter(([first]) => first.revision >= this.#revision);
    this.#replaced = [];
    this.#usedBytes = 0;
    for (const { key, value } of this.#keys.values()) this.#usedBytes += key.length + value.byteLength;
  }

  /** Removes a key without a revision, as PostgreSQL does with one that has expired. */
  forget(key: string): void {
    this.#keys.delete(key);
  }

  save(): EtcdBackup {
    return { keys: new Map(this.#keys), revision: this.#revision };
  }

  /** Goes back to a backup, so revisions repeat. */
  restore({ keys, revision }: EtcdBackup): void {
    this.#keys = new Map(keys);
    this.#revision = revision;
    this.#history = this.#history.filter(([first]) => first.revision <= revision);
    this.compact();
  }

  #put(key: string, value: Uint8Array, revision: number): Stored {
    const stored = { key, value, revision, version: (this.#keys.get(key)?.version ?? 0) + 1 };
    this.#replaced.push({ key, revision, before: this.#keys.get(key) });
    this.#keys.set(key, stored);
    this.#usedBytes += key.length + value.byteLength;
    return stored;
  }

  /** @returns whether a key was removed */
  #remove({ remove, until }: Extract<Operation, { remove: string }>, revision: number): boolean {
    const removed = until === undefined ? [this.#keys.get(remove) ?? []].flat() : this.between(remove, until);
    for (const before of removed) {
      this.#replaced.push({ key: before.key, revision, before });
      this.#keys.delete(before.key);
    }
    return removed.length > 0;
  }

  #publish(change: Change): void {
    this.#revision = change[0].revision;
    this.#history.push(change);
    this.#changed(change);
  }

  #keysAt(atRevision: number | undefined): ReadonlyMap<string, Stored> {
    if (atRevision === undefined) return this.#keys;
    if (atRevision < this.#compactedRevision)
      throw etcdError('ERR_COMPACTED', 'required revision has been compacted');
    const keys = new Map(this.#keys);
    for (const { key, before } of this.#replaced.filter(({ revision }) => revision > atRevision).reverse()) {
      if (before === undefined) keys.delete(key);
      else keys.set(key, before);
    }
    return keys;
  }

  between(from: string, until: string, atRevision?: number): Stored[] {
    return [...this.#keysAt(atRevision).values()]
      .filter(({ key }) => key >= from && key < until)
      .sort((one, other) => (one.key < other.key ? -1 : 1));
  }
}

function checkRequest(guards: readonly Guard[], operations: readonly Operation[]): void {
  invariant(operations.length > 0, 'a transaction has an operation');
  if (Math.max(guards.length, operations.length) > operationsMax)
    throw etcdError('ERR_OPTION_INVALID', 'too many operations in txn request');
  const puts = operations.filter((operation) => 'put' in operation);
  const removals = operations.filter((operation) => 'remove' in operation);
  const isRemoved = (key: string): boolean =>
    removals.some(({ remove, until = `${remove}\0` }) => key >= remove && key < until);
  if (new Set(puts.map(({ put }) => put)).size < puts.length || puts.some(({ put }) => isRemoved(put)))
    throw etcdError('ERR_OPTION_INVALID', 'duplicate key given in txn request');
  const sizes = [
    ...guards.map(({ key }) => key.length),
    ...puts.map(({ put, value }) => put.length + value.byteLength),
    ...removals.map(({ remove, until = '' }) => remove.length + until.length),
  ];
  if (sizes.reduce((sum, size) => sum + size + framingBytes, 0) > requestBytesMax)
    throw etcdError('ERR_OPTION_INVALID', 'request is too large');
}
