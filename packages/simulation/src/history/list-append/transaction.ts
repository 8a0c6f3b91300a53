/** A history of transactions over lists, and what can be wrong with it. */

/** An append to a list, or a read of one. Values must be unique per key. A missing key reads as an empty list. */
export type ListOperation =
  | { readonly f: 'append'; readonly key: string; readonly value: number }
  | { readonly f: 'read'; readonly key: string; readonly value: readonly number[] };

export interface ListTransaction {
  /** The operations in order. Reads are checked only if the outcome is `ok`. */
  readonly operations: readonly ListOperation[];
  /** `failed`: it had no effect. `unknown`: it may take effect at any time after its invocation. */
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** The start time, on a clock or counter that the whole history shares. Equal times count as concurrent. */
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** Cycles of dependencies: of ww alone, of ww and wr, with one rw, with several. */
export type CycleAnomaly = 'G0' | 'G1c' | 'G-single' | 'G2';

export type ListAnomaly =
  | CycleAnomaly
  /** A cycle that exists only when real-time order is included. */
  | `${CycleAnomaly}-realtime`
  /** An aborted read: a read of a value that a failed transaction appended. */
  | 'G1a'
  /** An intermediate read: a read of only some of the values that another transaction appended to a key. */
  | 'G1b'
  | 'duplicate'
  /** A read of a value that was never appended. */
  | 'garbage'
  | 'incompatible-order'
  /** A read that contradicts the other operations of its own transaction. */
  | 'internal'
  | 'lost-append';

export interface Finding {
  readonly anomaly: ListAnomaly;
  /** Plain sentences. `T7` is the transaction with the index 7 in the history. */
  readonly explanation: string;
}

export const quoted = (key: string): string => JSON.stringify(key);
