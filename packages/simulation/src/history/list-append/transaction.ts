/** A history of transactions over lists, and what can be wrong with it. */

/** No value is appended to the same key twice. A key that is missing is read as the empty list. */
export type ListOperation =
  | { readonly f: 'append'; readonly key: string; readonly value: number }
  | { readonly f: 'read'; readonly key: string; readonly value: readonly number[] };

export interface ListTransaction {
  /** In their order. Reads count only if the outcome is `ok`. */
  readonly operations: readonly ListOperation[];
  /** `failed`: it had no effect. `unknown`: it may take effect at any time after its invocation. */
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** On one clock or counter for the whole history. Equal times count as concurrent. */
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** Cycles of dependencies: of ww alone, of ww and wr, with one rw, with several. */
export type CycleAnomaly = 'G0' | 'G1c' | 'G-single' | 'G2';

export type ListAnomaly =
  | CycleAnomaly
  /** The cycle closes only with the order in real time. */
  | `${CycleAnomaly}-realtime`
  /** A read of what a failed transaction appended. */
  | 'G1a'
  /** A read of only a part of what another transaction appended to a key. */
  | 'G1b'
  | 'duplicate'
  /** A read of what nobody appended. */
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
