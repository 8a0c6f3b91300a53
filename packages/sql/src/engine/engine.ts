/**
 * One instance of SQLite. It gets pages, time and randomness only from here, so it computes the same on every machine.
 *
 * An exception that passes through SQLite's code, such as that of a budget, leaves the instance unusable.
 */

import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import { mayExpandView, refusalOf, refusalOfFunction } from './allowed.ts';
import {
  asWasmFunction,
  type Callback,
  type Exports,
  instantiate,
  Memory,
  type Signature,
} from './binary.ts';
import { type Budget, budgets, costs, type Limit, readAheadPages } from './limits.ts';
import { MergeReserve } from './merge-reserve.ts';
import { counters } from './metering.ts';

const wasmPageBytes = 65_536;
const growthBytes = 4 * 2 ** 20;
const [ok, denied, notFound, cannotOpen, shortRead] = [0, 1, 12, 14, 522];
/** The last rowid of a call that has inserted no row, from level 4 on. */
export const noRowid: bigint = -(2n ** 63n) + 7n;
const mainDatabase = 0x100;
const julianMsOf1970 = 210_866_760_000_000;

export class Engine {
  readonly c: Exports;
  /** It is replaced when the memory grows, which any call may cause. */
  heap: Buffer;
  /** Eight bytes for the output parameters of a call. */
  readonly out: number;
  /** C pointers to what connections install. */
  readonly pointers: Readonly<
    Record<'name' | 'fts5Type' | 'authorize' | 'refuse' | 'lastId' | 'free', number>
  >;

  // Calls are synchronous, so these fields describe the one connection that is running.
  store!: PageStore;
  timeMs = 0;
  readonly seed = new Float64Array(4);
  /** The first keyword of the running statement; undefined for our own, which are not restricted. */
  keyword: string | undefined;
  /** Why the authorizer has rejected the running statement. */
  refusal: string | undefined;
  /** What SQLite has done since the connection cleared these flags. */
  readonly seen = { randomness: false, view: false };
  /** Whether the store was written to since `allow`. */
  hasWritten = false;
  /** The names, as C strings, and the arities of the functions that connections replace. The first one finds them. */
  readonly refusedFunctions: [name: number, count: number][] = [];

  readonly #memory = new Memory({ initial: 128, maximum: 32_768 });
  #view: DataView;
  #reserve: MergeReserve | undefined;
  #lastRead = 0;
  #memoryBytesMax = 0;
  #isOutOfMemory = false;

  constructor() {
    this.heap = Buffer.from(this.#memory.buffer);
    this.#view = new DataView(this.#memory.buffer);
    this.allow(budgets.ample);
    this.c = instantiate({
      memory: this.#memory,
      emscripten_get_heap_max: () => 2 ** 31,
      emscripten_resize_heap: (bytes: number) => this.#grow(bytes >>> 0),
    });
    // The FTS5 query '*reads' counts reads, which depend on caches. No query matches its name once that has a space.
    this.heap.write(' ', this.heap.indexOf('reads\0'));
    this.c.__wasm_call_ctors();
    this.c.sqlite3_initialize();
    this.out = this.c.sqlite3_malloc(8);
    this.pointers = {
      name: this.textIn('quorate'),
      fts5Type: this.textIn('fts5_api_ptr'),
      authorize: this.pointerTo('iiiiii:i', (_, ...request) => this.#authorize(...request)),
      refuse: this.pointerTo('iii:', (context) => this.#refuse(context)),
      free: this.c.__indirect_function_table.grow(1, this.c.sqlite3_free),
      lastId: this.pointerTo('iii:', (context) => this.#lastId(context)),
    };
    this.c.sqlite3_vfs_register(this.#fileSystem(this.fileMethods()), 1);
  }

  /** To be called when a connection has opened, before it reads a page. */
  connected(): void {
    this.#reserve ??= new MergeReserve(this);
  }

  /** @param hasReserve see `MergeReserve` */
  allow(budget: Budget, hasReserve = false): void {
    if (this.#reserve !== undefined) this.#reserve.work = hasReserve ? budgets.indivisible.work : 0;
    this.workLeft = budget.work;
    this.#view.setUint32(counters.stack, budget.stackBytes, true);
    this.#memoryBytesMax = budget.memoryBytes;
    this.hasWritten = false;
    this.#lastRead = 0;
  }

  /** If it is set below zero, the next function of SQLite traps. */
  get workLeft(): number {
    return this.#view.getInt32(counters.work + 4, true) * 2 ** 32 + this.#view.getUint32(counters.work, true);
  }

  set workLeft(work: number) {
    this.#view.setUint32(counters.work, work >>> 0, true);
    this.#view.setInt32(counters.work + 4, Math.floor(work / 2 ** 32), true);
  }

  /** The part of the budget that has run out, if any. */
  get exceeded(): Limit | undefined {
    if (this.#isOutOfMemory) return 'memory';
    if (this.#view.getInt32(counters.stack + 4, true) < 0) return 'nesting';
    return this.workLeft < 0 ? 'work' : undefined;
  }

  /** The caller frees the result. */
  textIn(text: string): number {
    const bytes = Buffer.byteLength(text);
    const at = this.c.sqlite3_malloc(bytes + 1);
    this.heap[at + this.heap.write(text, at, bytes)] = 0;
    return at;
  }

  textAt(at: number, bytesMax = Number.POSITIVE_INFINITY): string {
    return at === 0 ? '' : this.heap.toString('utf8', at, Math.min(at + bytesMax, this.heap.indexOf(0, at)));
  }

  /** A C array or struct of 32-bit fields. */
  wordsIn(words: readonly number[]): number {
    const at = this.c.sqlite3_malloc(4 * words.length);
    for (const [place, word] of words.entries()) this.heap.writeInt32LE(word, at + 4 * place);
    return at;
  }

  /** An allocation never just fails, because SQLite would continue in a way that depends on what was cached. */
  #grow(bytes: number): number {
    this.#memoryBytesMax = Math.max(this.#memoryBytesMax, this.#reserve?.memoryBytes ?? 0);
    this.#isOutOfMemory = bytes > this.#memoryBytesMax;
    if (this.#isOutOfMemory) throw new Error('SQLite is out of memory');
    const grown = Math.min(this.#memoryBytesMax, bytes + Math.max(growthBytes, bytes / 2));
    this.#memory.grow(Math.ceil((grown - this.heap.length) / wasmPageBytes));
    this.heap = Buffer.from(this.#memory.buffer);
    this.#view = new DataView(this.#memory.buffer);
    return 1;
  }

  #authorize(action: number, ...texts: number[]): number {
    if (this.keyword === undefined) return ok;
    const [first = '', second = '', database = ''] = texts
      .slice(0, 3)
      .map((at) => this.textAt(at).toLowerCase());
    this.workLeft -= 4 * costs.callback + costs.byte * (first.length + second.length);
    const request = { keyword: this.keyword, action, first, second, database, isNested: texts[3] !== 0 };
    this.seen.view ||= mayExpandView(request);
    const refusal = refusalOf(request);
    this.refusal ??= refusal;
    return refusal === undefined ? ok : denied;
  }

  /** Stands in for a function that is not allowed. Its user data is its name. */
  #refuse(context: number): void {
    const name = this.c.sqlite3_user_data(context);
    this.refusal ??= refusalOfFunction(this.textAt(name));
    this.c.sqlite3_result_error(context, name, -1);
  }

  /** Replaces `last_insert_rowid()`, which would return 0 for a row of an earlier call. Its user data is the connection. */
  #lastId(context: number): void {
    this.workLeft -= costs.callback;
    const id = this.c.sqlite3_last_insert_rowid(this.c.sqlite3_user_data(context));
    if (id !== noRowid) return void this.c.sqlite3_result_int64(context, id);
    this.refusal ??=
      'last_insert_rowid() needs an INSERT in the same batch or transaction, because all callers share the database: use lastId or RETURNING';
    this.c.sqlite3_result_error(context, this.pointers.name, -1);
  }

  pointerTo(signature: Signature, run: Callback = () => ok): number {
    return this.c.__indirect_function_table.grow(1, asWasmFunction(signature, run));
  }

  #read(into: number, bytes: number, offset: number): number {
    const { store } = this;
    const [number, from] = [Math.floor(offset / store.pageBytes), offset % store.pageBytes];
    if (number >= store.count) {
      this.heap.fill(0, into, into + bytes);
      return shortRead;
    }
    const page = store.read(number);
    this.heap.set(bytes === page.length ? page : page.subarray(from, from + bytes), into);
    const isNear = number >= this.#lastRead && number <= this.#lastRead + readAheadPages;
    this.workLeft -= costs.pageRead + (isNear ? 0 : costs.seek);
    this.#lastRead = number;
    return ok;
  }

  #write(from: number, bytes: number, offset: number): void {
    // Only the end of a commit writes, and it must not stop halfway.
    this.allow(budgets.ample);
    this.hasWritten = true;
    this.store.write(offset / bytes, new Uint8Array(this.heap.buffer, from, bytes));
  }

  /** A `sqlite3_io_methods`. A callback that returns nothing returns `ok`. */
  fileMethods(overrides: Readonly<Record<string, number>> = {}): number {
    const [ofOne, ofTwo] = [this.pointerTo('i:i'), this.pointerTo('ii:i')];
    const fields = {
      version: 1,
      close: ofOne,
      read: this.pointerTo('iiij:i', (_, into, bytes, offset) => this.#read(into, bytes, Number(offset))),
      write: this.pointerTo('iiij:i', (_, from, bytes, offset) => this.#write(from, bytes, Number(offset))),
      truncate: this.pointerTo('ij:i'),
      sync: ofTwo,
      size: this.pointerTo('ii:i', (_, out) =>
        this.#view.setBigInt64(out, BigInt(this.store.count * this.store.pageBytes), true),
      ),
      lock: ofTwo,
      unlock: ofTwo,
      isReserved: this.pointerTo('ii:i', (_, out) => this.#view.setInt32(out, 0)),
      control: this.pointerTo('iii:i', () => notFound),
      sectorSize: ofOne,
      characteristics: ofOne,
      ...overrides,
    };
    return this.wordsIn(Object.values(fields));
  }

  /** A `sqlite3_vfs`, in which only the database exists. */
  #fileSystem(fileMethods: number): number {
    const fields = {
      ...{ version: 2, fileBytes: 8, pathMax: 64, next: 0, name: this.pointers.name, data: 0 },
      open: this.pointerTo('iiiii:i', (_, _name, file, flags) => {
        this.heap.writeInt32LE(flags & mainDatabase ? fileMethods : 0, file);
        return flags & mainDatabase ? ok : cannotOpen;
      }),
      remove: this.pointerTo('iii:i'),
      exists: this.pointerTo('iiii:i', (_, _name, _flags, out) => this.#view.setInt32(out, 0)),
      fullPath: this.pointerTo('iiii:i', (_, _name, _bytes, out) => void this.heap.write('state\0', out)),
      ...{ openLibrary: 0, libraryError: 0, findSymbol: 0, closeLibrary: 0 },
      randomness: this.pointerTo('iii:i', (_, bytes, out) => {
        this.seen.randomness = true;
        for (let at = 0; at < bytes; at++) this.heap[out + at] = 0;
        for (let at = 0; at < this.seed.length; at++) this.#view.setFloat64(out + 8 * at, this.seed[at] ?? 0);
      }),
      sleep: this.pointerTo('ii:i'),
      julianDay: 0,
      lastError: this.pointerTo('iii:i'),
      time: this.pointerTo('ii:i', (_, out) =>
        this.#view.setBigInt64(out, BigInt(Math.floor(this.timeMs) + julianMsOf1970), true),
      ),
    };
    return this.wordsIn(Object.values(fields));
  }
}
