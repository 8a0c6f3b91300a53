/**
 * Adds two counters to a WebAssembly module, one for work and one for the depth of the stack. The module traps when either
 * falls below zero, at the same instruction on every machine.
 *
 * SQLite's own progress handler cannot do this. It counts steps, and one step may scan a table or search a string for
 * hours. The encoding is that of the WebAssembly Core Specification 2.0, chapter 5.
 */
import { invariant } from '@quorate/core';

/** Where the 64-bit counters are in the module's memory. Emscripten leaves the first bytes unused. */
export const counters = { work: 16, stack: 24 } as const;

const sections = { global: 6, code: 10 } as const;
// biome-ignore format: a table
const op = {
  unreachable: 0x00, block: 0x02, loop: 0x03, if: 0x04, end: 0x0b, branchTable: 0x0e, return: 0x0f, call: 0x10,
  callIndirect: 0x11, getGlobal: 0x23, setGlobal: 0x24, load: 0x29, store: 0x37, i32: 0x41, i64: 0x42, f32: 0x43,
  f64: 0x44, isLess: 0x53, subtract: 0x7d, shiftRight: 0x88, extend: 0xad, prefix: 0xfc, copy: 0xfc0a, fill: 0xfc0b,
} as const;
const [noResult, i32Type, mutable, alignment] = [0x40, 0x7f, 1, 3];
/** A long function or loop is mostly branches that one pass does not take. */
const passWorkMax = 60;

class Reader {
  readonly bytes: Uint8Array;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get hasMore(): boolean {
    return this.at < this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.at++] as number;
  }

  number(): number {
    for (let value = 0, shift = 0; ; shift += 7) {
      const byte = this.byte();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  }

  /** Reads a length, and returns so many bytes. */
  part(): Reader {
    const bytes = this.number();
    this.at += bytes;
    return new Reader(this.bytes.subarray(this.at - bytes, this.at));
  }

  /** Skips an instruction, and returns its opcode. */
  instruction(): number {
    const first = this.byte();
    const code = first === op.prefix ? (first << 8) | this.number() : first;
    if (code === op.f32 || code === op.f64) this.at += code === op.f32 ? 4 : 8;
    else
      for (let left = code === op.branchTable ? this.number() + 1 : operandsOf(code); left > 0; left--)
        this.number();
    return code;
  }
}

const withOneOperand = new Set([2, 3, 4, 0x0c, 0x0d, op.call, 0x3f, 0x40, op.i32, op.i64, op.fill]);
const withNoOperand = new Set([0, 1, 5, op.end, op.return, 0x1a, 0x1b]);

function operandsOf(code: number): number {
  const [isVariable, isMemoryAccess] = [code >= 0x20 && code <= 0x24, code >= 0x28 && code <= 0x3e];
  if (isMemoryAccess || code === op.callIndirect || code === op.copy) return 2;
  if (isVariable || withOneOperand.has(code)) return 1;
  const isNumeric = (code >= 0x45 && code <= 0xc4) || (code >= 0xfc00 && code <= 0xfc07);
  invariant(isNumeric || withNoOperand.has(code), 'SQLite uses only instructions that can be metered');
  return 0;
}

/** Signed LEB128, which is also valid where an unsigned number is expected. */
function encoded(value: number): number[] {
  return value >= -64 && value < 64 ? [value & 0x7f] : [(value & 0x7f) | 0x80, ...encoded(value >> 7)];
}

function sized(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Uint8Array.from(encoded(bytes)), ...parts]);
}

const load = (counter: number): number[] => [op.i32, 0, op.load, alignment, counter];
const constant = (value: number): number[] => [op.i64, ...encoded(value)];

function subtract(counter: number, amount: readonly number[]): number[] {
  return [op.i32, 0].concat(load(counter), amount, [op.subtract, op.store, alignment, counter]);
}

function charge(counter: number, amount: readonly number[]): number[] {
  const trapIfNegative = [op.i64, 0, op.isLess, op.if, noResult, op.unreachable, op.end];
  return subtract(counter, amount).concat(load(counter), trapIfNegative);
}

export function metered(module: Uint8Array): Uint8Array {
  const parts = [module.subarray(0, 8)];
  let spareGlobal = 0;
  for (const reader = new Reader(module.subarray(8)); reader.hasMore; ) {
    const [id, section] = [reader.byte(), reader.part()];
    let content = [section.bytes];
    if (id === sections.global) {
      spareGlobal = section.number();
      const added = Uint8Array.of(i32Type, mutable, op.i32, 0, op.end);
      content = [Uint8Array.from(encoded(spareGlobal + 1)), section.bytes.subarray(section.at), added];
    } else if (id === sections.code) {
      content = [Uint8Array.from(encoded(section.number()))];
      while (section.hasMore) content.push(meteredFunction(section.part(), spareGlobal));
    }
    parts.push(Uint8Array.of(id), sized(content));
  }
  return Buffer.concat(parts);
}

/** The compiler leaves a function only by `return` or at its end, so these are where its frame is given back. */
function meteredFunction(body: Reader, spareGlobal: number): Uint8Array {
  const frameBytes = readFrameBytes(body);
  // What is inserted depends on the code that follows, so it is computed at the end.
  const insertions: [at: number, code: () => number[]][] = [];
  let calls = false;
  const newPass = (): { work: number } => {
    const pass = { work: 0 };
    insertions.push([body.at, () => charge(counters.work, constant(Math.min(pass.work, passWorkMax)))]);
    return pass;
  };
  insertions.push([body.at, () => (calls ? charge(counters.stack, constant(frameBytes)) : [])]);
  const blocks = [newPass()];
  for (let pass = blocks.at(-1); pass !== undefined; pass = blocks.at(-1)) {
    const { at } = body;
    const code = body.instruction();
    pass.work += 1;
    if (code === op.loop) blocks.push(newPass());
    else if (code === op.block || code === op.if) blocks.push(pass);
    else if (code === op.end) blocks.pop();
    else if (code === op.call || code === op.callIndirect) calls = true;
    else if (code === op.copy || code === op.fill) insertions.push([at, () => chargeForLength(spareGlobal)]);
    if (code === op.return || blocks.length === 0)
      insertions.push([at, () => (calls ? subtract(counters.stack, constant(-frameBytes)) : [])]);
  }
  const parts: Uint8Array[] = [];
  let from = 0;
  for (const [at, code] of insertions) {
    parts.push(body.bytes.subarray(from, at), new Uint8Array(code()));
    from = at;
  }
  return sized([...parts, body.bytes.subarray(from)]);
}

/** Reads up to the first instruction, and estimates what a call takes of V8's stack and of the module's own. */
function readFrameBytes(body: Reader): number {
  let bytes = 96;
  for (let groups = body.number(); groups > 0; groups--, body.byte()) bytes += 8 * body.number();
  // A function reserves its part of the module's stack by subtracting a constant from global 0.
  const reservesAt = Buffer.from(body.bytes.subarray(0, 256)).indexOf(Uint8Array.of(op.getGlobal, 0, op.i32));
  return reservesAt < 0 ? bytes : bytes + new Reader(body.bytes.subarray(reservesAt + 3)).number();
}

/** Charges half of the length that is on top of the stack, and leaves it there. */
function chargeForLength(spareGlobal: number): number[] {
  const length = [op.getGlobal, spareGlobal];
  const half = [...length, op.extend, ...constant(1), op.shiftRight];
  return [op.setGlobal, spareGlobal, ...charge(counters.work, half), ...length];
}
