/** Loads SQLite's own WebAssembly build, without its JavaScript, and declares the part of its C interface that we call. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import { shortageIn } from '@quorate/core/internal';
import { metered } from './metering.ts';

// biome-ignore format: a list
type IntegerFunction =
  | '_wasm_db_config_ip' | 'bind_blob' | 'bind_double' | 'bind_int64' | 'bind_null' | 'bind_parameter_count'
  | 'bind_pointer' | 'bind_text' | 'changes' | 'clear_bindings' | 'close_v2' | 'column_blob' | 'column_bytes'
  | 'column_count' | 'column_double' | 'column_name' | 'column_type' | 'create_function' | 'drop_modules' | 'errmsg'
  | 'exec' | 'extended_errcode' | 'file_control' | 'finalize' | 'free' | 'get_autocommit' | 'initialize' | 'limit' | 'malloc'
  | 'open_v2' | 'prepare_v2' | 'randomness' | 'reset' | 'result_error' | 'set_authorizer' | 'set_last_insert_rowid'
  | 'step' | 'stmt_readonly' | 'total_changes' | 'result_int64' | 'user_data' | 'vfs_find' | 'vfs_register';

export type Exports = Readonly<
  Record<`sqlite3_${IntegerFunction}`, (...values: (number | bigint)[]) => number>
> & {
  sqlite3_column_int64(statement: number, place: number): bigint;
  sqlite3_last_insert_rowid(db: number): bigint;
  __wasm_call_ctors(): void;
  readonly __indirect_function_table: {
    grow(count: number, value: unknown): number;
    get(at: number): Callback;
  };
};

/** Node's types do not declare it. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new <T>(module: object, imports: object) => { readonly exports: T };
  Memory: new (pages: {
    initial: number;
    maximum: number;
  }) => { buffer: ArrayBuffer; grow(pages: number): void };
};

export const { Memory } = WebAssembly;

let compiled: object | undefined;

/** The build puts the metered module next to this one. Only the sources take it from the package, and meter it. */
function readBinary(): Uint8Array {
  const copy = new URL('./sqlite3-metered.wasm', import.meta.url);
  if (existsSync(copy)) return readFileSync(copy);
  return metered(
    readFileSync(createRequire(import.meta.url).resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm')),
  );
}

/** A node reads it together with this module, because no descriptor may be free when it creates a database. */
let binary: Uint8Array | undefined;
try {
  if (!isMainThread) binary = readBinary();
} catch (error) {
  // A thread that only sends queries does not need the file.
  if (shortageIn(error) !== undefined) throw error;
}

/** @param ofNode spares a side thread from compiling it again */
export function compiledModule(ofNode?: object): object {
  compiled ??= ofNode ?? new WebAssembly.Module(binary ?? readBinary());
  binary = undefined;
  return compiled;
}

/** Every system call that is not provided fails, so SQLite has no files, no clock and no time zone. */
export function instantiate(provided: Readonly<Record<string, unknown>>): Exports {
  const env = new Proxy(provided, { get: (_, name: string) => provided[name] ?? (() => -1) });
  return new WebAssembly.Instance<Exports>(compiledModule(), { env, wasi_snapshot_preview1: env }).exports;
}

/** The parameters and the result of a C function, with `i` for 32 bits and `j` for 64, which arrive as a bigint. */
export type Signature = `${string}:${'i' | ''}`;
export type Callback = (a: number, b: number, c: number, d: number, e: number) => unknown;

const wrappers = new Map<Signature, object>();

/** A table holds only WebAssembly functions, so `run` is passed through a module that exports what it imports. */
export function asWasmFunction(signature: Signature, run: Callback): unknown {
  let wrapper = wrappers.get(signature);
  if (wrapper === undefined) {
    const listOf = (kinds: string) => [
      kinds.length,
      ...[...kinds].map((kind) => (kind === 'j' ? 0x7e : 0x7f)),
    ];
    const types = [1, 0x60, ...signature.split(':').flatMap(listOf)];
    const [magic, importsEF, exportsF] = [
      [0, 97, 115, 109, 1, 0, 0, 0],
      [2, 7, 1, 1, 101, 1, 102, 0, 0],
      [7, 5, 1, 1, 102, 0, 0],
    ];
    wrapper = new WebAssembly.Module(
      Uint8Array.of(...magic, 1, types.length, ...types, ...importsEF, ...exportsF),
    );
    wrappers.set(signature, wrapper);
  }
  return new WebAssembly.Instance<{ f: unknown }>(wrapper, { e: { f: run } }).exports.f;
}
