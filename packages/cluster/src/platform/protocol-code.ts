/**
 * Tells errors of the protocol's code from errors of the state machine's. State machines may use `invariant` too, and
 * one that breaks there says nothing about the state of the protocol.
 */
import {
  codeFoldersOf,
  type InvariantError,
  placeOfError as placeOf,
  placeUrlOf,
} from '@quorate/core/internal';

/** Packages that ours call. The app may call the same copies, which a stack does not tell apart. */
const dependencies = /\/node_modules\/(comlink|msgpackr)\//;

export class ProtocolCode {
  readonly #folders = ['core', 'storage', 'consensus', 'cluster', 'sql'].flatMap((name) =>
    codeFoldersOf(new URL(`../../../${name}/`, import.meta.url)),
  );

  /** Adds the folder of a protocol that is loaded from a URL. */
  add(algorithm: string): void {
    if (URL.canParse(algorithm)) this.#folders.push(new URL('.', algorithm).href);
  }

  /** Whether the invariant broke in the protocol's code. True also when the stack does not tell. */
  hasThrown(broken: InvariantError): boolean {
    const place = placeOf(broken);
    return place === undefined || this.#has(place);
  }

  /** Whether an uncaught error may have interrupted the protocol's code. True also when the stack does not tell. */
  isInterruptedBy(error: unknown): boolean {
    // Our code throws only errors.
    if (!(error instanceof Error)) return false;
    const stack = String(error.stack);
    // A failed asynchronous system call has no frames either. It is the app's, since ours run in the disk's thread.
    if (!stack.includes('\n    at ')) return !('syscall' in error);
    return stack.split('\n').some((line) => {
      const place = placeOf({ stack: line });
      return place !== undefined && this.#has(place);
    });
  }

  #has(place: string): boolean {
    const url = placeUrlOf(place);
    return dependencies.test(url) || this.#folders.some((folder) => url.startsWith(folder));
  }
}
