/**
 * Copies any value into data that both a port and the codec accept, for errors and log lines, which must never fail to be
 * sent. A part that cannot be sent is replaced by a short text in brackets, and the rest is kept.
 */
import { types } from 'node:util';

export interface PortableLimits {
  /** The limit for the sum of all items, characters and bytes. */
  readonly sizeMax: number;
  /** Whether a `Date`, `Map`, `Set`, `bigint` or `Buffer` must become plain data. */
  readonly isPlain?: boolean;
  /** Whether a value beyond `sizeMax` becomes undefined, instead of losing its large parts. */
  readonly isAllOrNothing?: boolean;
}

/** Leaves room for the error and the message around the value, within the depth that the codec allows. */
const depthMax = 48;
const tooLarge = '[too large]';
/** Other fields of an error are left out, because libraries put whole requests there, with their credentials. */
const errorFields = ['name', 'message', 'code', 'details', 'stack', 'cause', 'errors'];

/** Never throws. An instance of a class becomes a plain object with its fields. */
export function portable(value: unknown, limits: PortableLimits): unknown {
  const copy = new Copy(limits);
  const copied = copy.of(() => value, 0);
  return copy.isCut && limits.isAllOrNothing === true ? undefined : copied;
}

/** Also recognizes a `DOMException`, and an error of another realm. */
export function isError(value: unknown): value is Error {
  return types.isNativeError(value) || value instanceof Error;
}

/** Replaces lone surrogates and removes leading byte order marks, which the plain codec rejects. */
export function portableText(text: string): string {
  return wellFormed(text).replace(/^\uFEFF+/, '');
}

function wellFormed(text: string): string {
  return (text as string & { toWellFormed(): string }).toWellFormed();
}

class Copy {
  isCut = false;
  readonly #isPlain: boolean;
  readonly #ancestors = new Set<object>();
  #sizeLeft: number;

  constructor({ sizeMax, isPlain = false }: PortableLimits) {
    this.#sizeLeft = sizeMax;
    this.#isPlain = isPlain;
  }

  /** @param read may throw, as a getter or a proxy can */
  of(read: () => unknown, depth: number): unknown {
    try {
      const value = read();
      switch (typeof value) {
        case 'string':
          return this.#spend(value.length) ? this.#text(value) : tooLarge;
        case 'bigint':
          if (!this.#spend(String(value).length)) return tooLarge;
          return this.#isPlain ? String(value) : value;
        case 'function':
        case 'symbol':
          return `[${typeof value}]`;
        case 'object':
          return value === null ? null : this.#object(value, depth);
        default:
          return value;
      }
    } catch {
      return '[unreadable]';
    }
  }

  #object(value: object, depth: number): unknown {
    if (types.isUint8Array(value)) {
      if (!this.#spend(value.length)) return tooLarge;
      return Buffer.isBuffer(value) && !this.#isPlain ? Buffer.from(value) : new Uint8Array(value);
    }
    if (types.isDate(value)) {
      const date = new Date(value);
      if (Number.isNaN(date.getTime())) return '[invalid Date]';
      return this.#isPlain ? date.toISOString() : date;
    }
    if (this.#ancestors.has(value)) return '[circular]';
    if (depth >= depthMax) return '[too deep]';
    this.#ancestors.add(value);
    try {
      return this.#container(value, depth + 1);
    } finally {
      this.#ancestors.delete(value);
    }
  }

  #container(value: object, depth: number): unknown {
    if (Array.isArray(value) || types.isTypedArray(value)) {
      if (!this.#spend(value.length)) return tooLarge;
      return Array.from({ length: value.length }, (_, at) => this.of(() => value[at], depth));
    }
    if (types.isSet(value)) {
      if (!this.#spend(value.size)) return tooLarge;
      const items = [...value].map((item) => this.of(() => item, depth));
      return this.#isPlain ? items : new Set(items);
    }
    if (types.isMap(value)) {
      if (!this.#spend(2 * value.size)) return tooLarge;
      const copyOf = (item: unknown): unknown => this.of(() => item, depth + 1);
      const pairs = [...value].map(([key, item]) => [copyOf(key), copyOf(item)] as const);
      return this.#isPlain ? pairs : new Map(pairs);
    }
    const keys = isError(value)
      ? errorFields.filter((key) => key in value)
      : Object.keys(value).filter((key) => portableText(key) !== '__proto__');
    const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
    if (keys.length === 0 && kind !== 'Object') return `[${wellFormed(kind.slice(0, 40))}]`;
    if (!this.#spend(keys.reduce((sum, key) => sum + key.length + 2, 0))) return tooLarge;
    return Object.fromEntries(
      keys.map((key) => [this.#text(key), this.of(() => Reflect.get(value, key), depth)]),
    );
  }

  #text(text: string): string {
    return this.#isPlain ? portableText(text) : wellFormed(text);
  }

  #spend(size: number): boolean {
    const fits = size <= this.#sizeLeft;
    if (fits) this.#sizeLeft -= size;
    else this.isCut = true;
    return fits;
  }
}
