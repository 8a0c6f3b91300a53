/**
 * A history: what clients asked of the system and what it answered, in real-time order.
 *
 * It is kept in columns, one slot per operation in order of invocation, so that millions of them cost
 * some thirty bytes each and no object. Every invocation and every completion is one *event*; events
 * are numbered from 0; event `n` is line `n + 1` of the history's file, unless `places` says otherwise.
 */
import { invariant } from '@quorate/core';
import { consecutiveLines, type EventPlaces } from './event-places.ts';
import { type HistoryValue, type KeyTable, NO_VALUE, type ValueTable } from './history-value.ts';

/** What an operation does; its place in this list is its code in {@link History.kinds}. */
export const operationKinds = ['read', 'write', 'cas', 'append'] as const;
/** The kind of an operation; `cas` is compare-and-set. */
export type OperationKind = (typeof operationKinds)[number];

/** How an operation ended; its place in this list is its code in {@link History.outcomes}. */
export const operationOutcomes = ['open', 'ok', 'fail', 'info'] as const;
/** The outcome of an operation: still `open`, `ok`, `fail` (no effect) or `info` (unknown). */
export type OperationOutcome = (typeof operationOutcomes)[number];

export const READ = 0;
export const WRITE = 1;
export const CAS = 2;
export const APPEND = 3;

/** No completion was seen: the outcome is unknown, as with {@link INFO}. */
export const OPEN = 0;
/** It took effect between its invocation and its completion. */
export const OK = 1;
/** It did not happen. */
export const FAIL = 2;
/** The client stopped waiting: the operation may have taken effect, may take effect at any later time, or never. */
export const INFO = 3;

/** Later than every event. */
export const NEVER = 0x7fff_ffff;

/** A history in columnar form. Each column has one element per operation, sorted by `invokedAt`. */
export interface History {
  readonly eventCount: number;
  readonly processes: Int32Array;
  readonly kinds: Uint8Array;
  readonly outcomes: Uint8Array;
  readonly keyIds: Int32Array;
  /** The value that is written or appended, or that a compare-and-set expects. `NO_VALUE` for a read. */
  readonly inputs: Int32Array;
  /** The value that a compare-and-set writes. `NO_VALUE` for other operations. */
  readonly targets: Int32Array;
  /**
   * For an `ok` read, the value read. For an `ok` compare-and-set, 1 if it took effect and 0 if not. Otherwise
   * `NO_VALUE`.
   */
  readonly results: Int32Array;
  readonly invokedAt: Int32Array;
  /**
   * The event that completed the operation, with any outcome, or `NEVER` if there is none. Always after `invokedAt`.
   */
  readonly completedAt: Int32Array;
  readonly values: ValueTable;
  readonly keys: KeyTable;
  /** The positions of the events in their source file. Default: consecutive lines. */
  readonly places?: EventPlaces;
}

export function placesOf({ places = consecutiveLines }: History): EventPlaces {
  return places;
}

/** One operation, with the field names of a history file. */
export interface HistoryOperation {
  readonly process: number;
  readonly f: OperationKind;
  readonly key: string | undefined;
  readonly value: HistoryValue | readonly [from: HistoryValue, to: HistoryValue] | undefined;
  readonly result: HistoryValue | undefined;
  readonly outcome: OperationOutcome;
  /** The line of the invocation, counted from 1. If the history is a JSON array, the position in that array. */
  readonly invokedAtLine: number;
  /** The line of the completion, or `undefined` if the operation never completed. */
  readonly completedAtLine: number | undefined;
}

/**
 * Returns one operation of a history as an object.
 * @param operation The index of the operation in the history's columns.
 */
export function operationAt(history: History, operation: number): HistoryOperation {
  const f = operationKinds[history.kinds[operation] ?? -1];
  const outcome = operationOutcomes[history.outcomes[operation] ?? -1];
  invariant(f !== undefined && outcome !== undefined, 'an operation has its place in the columns');
  const places = placesOf(history);
  const completedAt = history.completedAt[operation] as number;
  return {
    process: history.processes[operation] as number,
    f,
    key: history.keys.nameOf(history.keyIds[operation] as number),
    value: inputOf(history, operation),
    result: resultOf(history, operation),
    outcome,
    invokedAtLine: places.placeOf(history.invokedAt[operation] as number),
    completedAtLine: completedAt === NEVER ? undefined : places.placeOf(completedAt),
  };
}

function inputOf(history: History, operation: number): HistoryOperation['value'] {
  const input = history.inputs[operation] as number;
  if (input === NO_VALUE) return undefined;
  const value = history.values.valueOf(input);
  const target = history.targets[operation] as number;
  return target === NO_VALUE ? value : [value, history.values.valueOf(target)];
}

function resultOf(history: History, operation: number): HistoryOperation['result'] {
  const result = history.results[operation] as number;
  if (result === NO_VALUE) return undefined;
  return history.kinds[operation] === CAS ? result === 1 : history.values.valueOf(result);
}
