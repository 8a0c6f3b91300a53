/**
 * The log of one group in the store, as one instance follows it and appends to it.
 *
 * Instances append without coordination, and the store's revisions order the records. Each append also writes `head`, whose
 * version therefore counts the records and reveals every gap. Whenever something is in doubt, the instance *joins* again:
 * it reads what it lacks from the existing keys, and watches from there.
 */

import { type Clock, CodedError, hasCode, type Random, type Timer } from '@quorate/core';
import { atDeadline, backoffMs } from '@quorate/core/internal';
import type { Keys } from '@quorate/storage/stores/keys';
import type { Guard, Operation, Outcome, Stored } from '@quorate/storage/stores/store';
import {
  decodeMark,
  decodeSnapshots,
  encodeJson,
  encodeRecord,
  type Gate,
  logStart,
  type Mark,
  type Place,
  type SnapshotInfo,
} from '../format/values.ts';
import { type Prefix, requireOwnCluster } from '../log/open-prefix.ts';
import {
  anchorOf,
  type LoadedSnapshot,
  type LogRecord,
  type LogView,
  readLog,
  readRecords,
} from '../log/read-log.ts';
import type { SeenRecord } from '../log/seen-record.ts';
import { type Scratch, Spool } from '../log/spool.ts';
import { LoadProgress } from './load-progress.ts';
import { LogCursor } from './log-cursor.ts';
import { isTemporary, type WatchedStore } from './watched-store.ts';

/** What a replica has to handle in this order. */
export type LogItem =
  | { readonly type: 'record'; readonly record: LogRecord; readonly isOwn: boolean }
  | { readonly type: 'snapshot'; readonly snapshot: LoadedSnapshot }
  | { readonly type: 'mark'; readonly mark: Mark; readonly revision: number }
  | { readonly type: 'joined'; readonly connection: Connection };

/** Lasts from a join until the next doubt. The gate stays the same during that time. */
export interface Connection {
  readonly gate: LogView['gate'];
  readonly isOpen: boolean;
}

interface OwnConnection extends Connection {
  isOpen: boolean;
  /** The revision up to which the join has read. */
  readonly revision: number;
  /** So many records are known to exist. */
  knownCount: number;
  hasHeard: boolean;
  endWatch?: () => void;
  stall?: Timer | undefined;
}

export interface LogReader {
  /** Only queues the item. */
  add(item: LogItem): void;
  /** Whether so much is queued that no more should be read. */
  readonly isFull: boolean;
  /** Resolves when more may be read. */
  room(): Promise<void>;
}

export interface SharedLogParts {
  readonly store: WatchedStore;
  readonly keys: Keys;
  readonly group: number;
  readonly prefix: Prefix;
  readonly seen: Pick<SeenRecord, 'note' | 'requireKept'>;
  /** Differs at each start of a node. */
  readonly writer: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly reader: LogReader;
  readonly scratch?: Scratch | undefined;
  readonly replica: {
    /** The connection has ended. What was sent may still be appended. */
    lost(): void;
    damaged(snapshot: SnapshotInfo): void;
    fail(error: unknown): void;
  };
}

/** The latest write of `saving`. */
export interface Claim {
  /** Empty if no snapshot is being saved. */
  readonly writer: string;
  readonly revision: number;
  readonly seenAtMs: number;
}

/** A watch that reports nothing for this long, although records are known to exist, has fallen silent. */
const stallMs = 1_000;
const retryMsMin = 10;
const retryMsMax = 1_000;

export class SharedLog {
  /** Of the latest join. */
  readonly progress = new LoadProgress();
  readonly #parts: SharedLogParts;
  readonly #cursor = new LogCursor();
  #connection: OwnConnection | undefined;
  #firstMarkCount = 0;
  /** Of the last mark that the reader was given. */
  #markRevision = 0;
  #saved: { readonly newest: SnapshotInfo | undefined; readonly revision: number } = {
    newest: undefined,
    revision: 0,
  };
  #claim: Claim = { writer: '', revision: 0, seenAtMs: 0 };
  /** Part of the name under which records are appended: see `trimmed-records.ts`. */
  #connections = 0;
  #sent = 0;
  /** Joins since the last sign that one has worked. */
  #attempts = 0;
  #retry: Timer | undefined;
  /** Joins share it until one has passed its snapshot to the reader, so that a failed join leaves no file open. */
  #spool: Spool | undefined;
  #isStopped = false;

  constructor(parts: SharedLogParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#join().catch((error: unknown) => {
      if (this.#isStopped) return;
      if (isTemporary(error) || hasCode(error, 'ERR_CONFLICT')) this.#joinLater();
      else this.#parts.replica.fail(error);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
    if (this.#connection !== undefined) this.#leave(this.#connection);
  }

  /** No mark that the reader gets has a lower count. It is known before the first record. */
  get firstMarkCount(): number {
    return this.#firstMarkCount;
  }

  /** The newest snapshot that is known, and the revision of the key that lists it. */
  get saved(): { readonly newest: SnapshotInfo | undefined; readonly revision: number } {
    return this.#saved;
  }

  get claim(): Claim {
    return this.#claim;
  }

  /** Never rejects. If the outcome is unknown, the connection ends. @param gate is written in the same transaction */
  async append(value: Uint8Array, gate?: Gate): Promise<void> {
    const { keys } = this.#parts;
    const connection = this.#connection;
    const { key, puts } = this.#newRecord(value);
    if (gate !== undefined) puts.push({ put: keys.gate, value: encodeJson(gate) });
    const outcome = await this.#request([{ key, revision: 0 }], puts);
    if (outcome === undefined || connection === undefined) return;
    if (gate !== undefined) return this.#lose(connection);
    // The answer usually comes before the watch reports the record.
    const count = outcome.found.get(keys.head)?.version ?? 0;
    if (this.#cursor.judgeRecord(count) === 'next')
      this.#take({ key, value, count, revision: outcome.revision });
    this.#expect(connection, count);
  }

  /** Never rejects. The connection ends in any case. */
  async changeGate(gate: Gate): Promise<void> {
    const connection = this.#connection;
    await this.#request([], [{ put: this.#parts.keys.gate, value: encodeJson(gate) }]);
    if (connection !== undefined) this.#lose(connection);
  }

  /** The number of records, by a linearizable read; undefined if the connection has ended. */
  async count(): Promise<number | undefined> {
    const connection = this.#connection;
    const outcome = await this.#request([], []);
    if (outcome === undefined || connection === undefined) return undefined;
    const count = outcome.found.get(this.#parts.keys.head)?.version ?? 0;
    this.#expect(connection, count);
    return count;
  }

  /**
   * A transaction whose failure does not end the connection. What it reads of `saving` and `snapshot` is noted.
   * @throws CodedError the errors of the store
   */
  async write(guards: readonly Guard[], operations: readonly Operation[]): Promise<Outcome> {
    const { store, prefix } = this.#parts;
    const outcome = await store.transact([prefix.id, ...guards], operations);
    // Under another `id` the keys belong to another log.
    if (outcome.succeeded) for (const stored of outcome.found.values()) this.#noteSaving(stored);
    return outcome;
  }

  #newRecord(value: Uint8Array): { readonly key: string; readonly puts: Operation[] } {
    const { keys, writer } = this.#parts;
    const key = `${keys.log}${writer}.${this.#connections}.${++this.#sent}`;
    return {
      key,
      puts: [
        { put: key, value },
        { put: keys.head, value: new Uint8Array(0) },
      ],
    };
  }

  /** Adds the guards that every request of a connection has, and reads `head`. Undefined if the connection has ended. */
  async #request(guards: readonly Guard[], operations: readonly Operation[]): Promise<Outcome | undefined> {
    const { keys } = this.#parts;
    const connection = this.#connection;
    if (connection === undefined) return undefined;
    const gate = { key: keys.gate, revision: connection.gate.revision };
    const anchor = anchorOf(this.#cursor.last ?? logStart);
    try {
      const outcome = await this.write([gate, ...anchor, ...guards], [...operations, { get: keys.head }]);
      if (outcome.succeeded && connection.isOpen) {
        this.#attempts = 0;
        return outcome;
      }
    } catch {
      // The store has reported the error, and the next join finds out whether it is permanent.
    }
    this.#lose(connection);
    return undefined;
  }

  // --- joining ------------------------------------------------------------------------------------

  async #join(): Promise<void> {
    const { store, keys, prefix, seen, reader, replica } = this.#parts;
    await reader.room();
    this.#spool ??= new Spool(this.#parts.scratch);
    const { control, gate, snapshot, damaged, places } = await readLog(
      this.progress.counting(store, keys),
      keys,
      prefix.id,
      this.#cursor.last,
      this.#spool,
    );
    if (this.#isStopped) return;
    requireOwnCluster(keys, prefix, control.clusterId);
    if (gate.revision === 0)
      throw new CodedError('ERR_LOG_CORRUPT', `${keys.gate} was deleted from the store`, { key: keys.gate });
    if (this.#connections === 0) await seen.requireKept(store);
    if (this.#isStopped) return;
    if (damaged !== undefined) replica.damaged(damaged);
    const mark = control.found.get(keys.mark);
    if (mark !== undefined && this.#markRevision === 0) this.#firstMarkCount = decodeMark(mark).count;
    for (const stored of control.found.values()) this.#noteSaving(stored);
    if (snapshot !== undefined) reader.add({ type: 'snapshot', snapshot });
    else this.#spool.clear();
    this.#spool = undefined;
    this.#moveTo(snapshot?.place ?? this.#cursor.last ?? logStart);
    for await (const records of readRecords(store, places)) {
      for (const record of records) this.#take(record);
      await reader.room();
      if (this.#isStopped) return;
    }
    if (mark !== undefined) this.#takeMark(mark);
    const head = { key: keys.head, revision: control.found.get(keys.head)?.revision ?? 0 };
    if (prefix.breaks.some(({ revision }) => revision >= head.revision)) {
      // An empty record carries the state past the break, so that its counts do not jump while it is in use.
      await this.write(
        [head, { key: keys.gate, revision: gate.revision }],
        this.#newRecord(encodeRecord([])).puts,
      );
      return this.#join();
    }
    this.#connect({ gate, isOpen: true, revision: control.revision, knownCount: 0, hasHeard: false });
  }

  #connect(connection: OwnConnection): void {
    const { store, keys, reader } = this.#parts;
    this.#connection = connection;
    this.#connections += 1;
    reader.add({ type: 'joined', connection });
    connection.endWatch = store.watch(
      keys.live,
      connection.revision + 1,
      (puts) => this.#guarded(() => this.#watched(connection, puts)),
      () => this.#lose(connection),
    );
    this.#poll(connection).catch((error: unknown) => this.#parts.replica.fail(error));
  }

  #lose(connection: OwnConnection): void {
    if (!connection.isOpen) return;
    this.#leave(connection);
    this.#parts.replica.lost();
    this.#joinLater();
  }

  #leave(connection: OwnConnection): void {
    this.#connection = undefined;
    connection.isOpen = false;
    connection.stall?.cancel();
    connection.endWatch?.();
  }

  #joinLater(): void {
    const { clock, random } = this.#parts;
    // The first attempt follows without a pause.
    const pauseMs = backoffMs([retryMsMin, retryMsMax + retryMsMin], this.#attempts++) - retryMsMin;
    this.#retry = clock.after((pauseMs * (1 + random.next())) / 2, () => this.start());
  }

  // --- following ----------------------------------------------------------------------------------

  #watched(connection: OwnConnection, puts: readonly Stored[]): void {
    const { keys, reader } = this.#parts;
    let record: Stored | undefined;
    connection.hasHeard = true;
    for (const put of puts) {
      if (put.revision <= connection.revision) continue;
      if (put.key.startsWith(keys.log)) record = put;
      else if (!this.#heard(put, record) || reader.isFull) return this.#lose(connection);
    }
  }

  /** @param record the last one that the watch has reported. @returns false if something may have been left out */
  #heard(put: Stored, record: Stored | undefined): boolean {
    const { keys } = this.#parts;
    // A gate does not show whether the watch has left out a record before it.
    if (put.key === keys.gate) return false;
    if (put.key === keys.mark) return this.#takeMark(put);
    this.#noteSaving(put);
    if (put.key !== keys.head) return true;
    const verdict = this.#cursor.judgeRecord(put.version);
    if (verdict === 'known') return true;
    if (verdict === 'gap' || record?.revision !== put.revision) return false;
    this.#take({ key: record.key, value: record.value, revision: put.revision, count: put.version });
    return true;
  }

  #take(record: LogRecord): void {
    const { keys, writer, reader } = this.#parts;
    const { count, revision, key } = record;
    this.#moveTo({ count, revision, key });
    reader.add({ type: 'record', record, isOwn: key.startsWith(`${keys.log}${writer}.`) });
  }

  #moveTo(place: Place): void {
    this.#cursor.last = place;
    this.#parts.seen.note(this.#parts.group, place);
  }

  /** @returns false if it is ahead of the records that were read */
  #takeMark(stored: Stored): boolean {
    const { revision } = stored;
    if (revision <= this.#markRevision) return true;
    const mark = decodeMark(stored);
    if (!this.#cursor.covers(mark)) return false;
    this.#markRevision = revision;
    this.#parts.reader.add({ type: 'mark', mark, revision });
    return true;
  }

  #noteSaving(stored: Stored): void {
    const { keys, clock } = this.#parts;
    const { key, revision, value } = stored;
    if (key === keys.snapshot && revision > this.#saved.revision)
      this.#saved = { newest: decodeSnapshots(stored)[0], revision };
    if (key === keys.saving && revision > this.#claim.revision)
      this.#claim = { writer: Buffer.from(value).toString(), revision, seenAtMs: clock.nowMs() };
  }

  /** A watch may fall silent without an error. The guards of the poll also find a changed gate or `id`. */
  async #poll(connection: OwnConnection): Promise<void> {
    const { keys, store } = this.#parts;
    const gets = [keys.mark, keys.saving, keys.snapshot].map((get) => ({ get }));
    for (let polledAt: number | undefined; ; ) {
      const seen = await store.nextLook();
      if (!connection.isOpen) return;
      if (seen === undefined) return this.#lose(connection);
      if (seen === polledAt) continue;
      const outcome = await this.#request([], gets);
      if (outcome === undefined || !connection.isOpen) return;
      this.#expect(connection, outcome.found.get(keys.head)?.version ?? 0);
      const mark = outcome.found.get(keys.mark);
      polledAt = mark === undefined || this.#takeMark(mark) ? seen : undefined;
    }
  }

  /** The watch has to make progress until it has reported `count` records. */
  #expect(connection: OwnConnection, count: number): void {
    const { clock, store } = this.#parts;
    const before = this.#cursor.count;
    connection.knownCount = Math.max(connection.knownCount, count);
    if (connection.knownCount <= before || connection.stall !== undefined || !connection.isOpen) return;
    connection.stall = atDeadline(clock, stallMs, () => {
      connection.stall = undefined;
      if (this.#cursor.count > before) return this.#expect(connection, 0);
      this.#lose(connection);
      // A member on which even a new watch reports nothing is stuck.
      if (!connection.hasHeard) store.moveOn();
    });
  }

  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#parts.replica.fail(error);
    }
  }
}
