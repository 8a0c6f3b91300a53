/** An unrestricted SQLite database in a scratch folder. Its journal and sorts are files too, which bounds its memory. */
import { getRandomValues } from 'node:crypto';
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { systemClock } from '@quorate/core';
import { asWasmFunction, type Callback, type Signature } from '../engine/binary.ts';
import { Engine } from '../engine/engine.ts';

const [ok, cannotOpen, shortRead] = [0, 14, 522];
const [readWriteCreate, mainDatabase] = [6, 0x100];
/** The offset of `xOpen` in `sqlite3_vfs`. */
const openOffset = 24;

export class ScratchDatabase implements Disposable {
  readonly #engine = new Engine();
  readonly #descriptors = new Set<number>();
  readonly #db: number;
  /** The only database that SQLite may open next. */
  #expected: readonly [path: string, flags: string] | undefined;

  /** @param flags those of `fs.open`; by default the file is created */
  constructor(path: string, flags: 'wx+' | 'r+' = 'wx+') {
    this.#expected = [path, flags];
    const { c, out, pointers, seed } = this.#engine;
    this.#engine.timeMs = systemClock.wallMs();
    seed.set(getRandomValues(new Uint32Array(seed.length)));
    this.#useFiles(path);
    c.sqlite3_open_v2(pointers.name, out, readWriteCreate, pointers.name);
    this.#db = this.#engine.heap.readInt32LE(out);
    this.run('pragma locking_mode = exclusive; pragma temp_store = file');
  }

  get isInTransaction(): boolean {
    return this.#engine.c.sqlite3_get_autocommit(this.#db) === 0;
  }

  run(text: string): void {
    if (text.includes('\0')) throw new Error('the statement contains a NUL character');
    const { c } = this.#engine;
    const at = this.#engine.textIn(text);
    const code = c.sqlite3_exec(this.#db, at, 0, 0, 0);
    c.sqlite3_free(at);
    if (code !== ok) throw new Error(this.#engine.textAt(c.sqlite3_errmsg(this.#db), 200));
  }

  /** Writes a new file that has only the present rows. Unlike a plain VACUUM, this keeps implicit rowids. */
  compactInto(path: string): void {
    this.#expected = [path, 'wx+'];
    this.run("vacuum into 'copy'");
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.#descriptors) closeSync(descriptor);
  }

  /** The names that SQLite asks for are ignored, so ATTACH and VACUUM INTO in a dump reach no file. */
  #useFiles(path: string): void {
    const engine = this.#engine;
    const pointerTo = (signature: Signature, run: Callback) =>
      engine.c.__indirect_function_table.grow(1, asWasmFunction(signature, run));
    const descriptorOf = (file: number) => engine.heap.readInt32LE(file + 4);
    const methods = engine.fileMethods({
      close: pointerTo('i:i', (file) => {
        this.#descriptors.delete(descriptorOf(file));
        closeSync(descriptorOf(file));
      }),
      read: pointerTo('iiij:i', (file, into, bytes, offset) => {
        const read = readSync(descriptorOf(file), engine.heap, into, bytes, Number(offset));
        engine.heap.fill(0, into + read, into + bytes);
        return read < bytes ? shortRead : ok;
      }),
      write: pointerTo('iiij:i', (file, from, bytes, offset) => {
        for (let done = 0; done < bytes; )
          done += writeSync(
            descriptorOf(file),
            engine.heap,
            from + done,
            bytes - done,
            Number(offset) + done,
          );
      }),
      truncate: pointerTo('ij:i', (file, size) => ftruncateSync(descriptorOf(file), Number(size))),
      size: pointerTo('ii:i', (file, out) => {
        engine.heap.writeBigInt64LE(BigInt(fstatSync(descriptorOf(file)).size), out);
      }),
    });
    let count = 0;
    const open = pointerTo('iiiii:i', (_, _name, file, flags) => {
      const isDatabase = (flags & mainDatabase) !== 0;
      const wanted = isDatabase ? this.#expected : ([`${path}.${++count}`, 'wx+'] as const);
      if (wanted === undefined) return cannotOpen;
      const descriptor = openSync(...wanted, 0o600);
      this.#descriptors.add(descriptor);
      if (isDatabase) this.#expected = undefined;
      else rmSync(wanted[0]);
      engine.heap.writeInt32LE(methods, file);
      engine.heap.writeInt32LE(descriptor, file + 4);
      return ok;
    });
    engine.heap.writeInt32LE(open, engine.c.sqlite3_vfs_find(engine.pointers.name) + openOffset);
  }
}
