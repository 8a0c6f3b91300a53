/**
 * Linearizability: is there an order of the operations, each at one moment between its invocation and
 * its completion, in which every answer is what a single copy of the data would have given? [HerlihyWing]
 *
 * Each key is checked alone: a history is linearizable if and only if that of each object is
 * (locality, [HerlihyWing §3.1]). Keys whose written values are unique are decided by zones, in
 * time n log n; everything else by a search, whose effort is bounded: it stops without a verdict rather than guess.
 */

import { type History, type HistoryOperation, operationAt, placesOf } from './history.ts';
import { type ModelName, requireModel } from './history-models.ts';
import { shownValue } from './history-value.ts';
import { KeyJudge, type Stuck } from './key-judge.ts';

/** The result of {@link checkLinearizability}. `keyCount` counts the keys that were read or may have been changed. */
export type LinearizabilityVerdict =
  | { readonly linearizable: true; readonly operationCount: number; readonly keyCount: number }
  | {
      readonly linearizable: false;
      readonly operationCount: number;
      readonly keyCount: number;
      /** The key with the violation, or `undefined` in a history without keys. */
      readonly key: string | undefined;
      /**
       * The first operation that cannot be linearized, taking into account the results of operations that were still
       * in flight. All operations that completed earlier can be. If several keys fail, this is the earliest such
       * operation that was found; see `keysUndecided`.
       */
      readonly firstUnplaceable: HistoryOperation;
      /**
       * The number of keys whose search stopped early because the verdict was known. They may have earlier
       * violations.
       */
      readonly keysUndecided: number;
      /** A one-line explanation of what the operation did or saw, and what the key could have held at the time. */
      readonly explanation: string;
    }
  /** The search was abandoned for `key`, and no violation was found on any other key. */
  | {
      readonly linearizable: 'unknown';
      readonly operationCount: number;
      readonly keyCount: number;
      readonly key: string | undefined;
      readonly explanation: string;
    };

/** Limits on the search for a linearization. If one is reached, the verdict is `unknown`. */
export interface LinearizabilityOptions {
  /**
   * The maximum number of operations that all searches may inspect. Default: 2,000,000,000, which takes a few
   * minutes.
   */
  readonly inspectionsMax?: number;
  /** The maximum memory of one search. Default: 256 MiB. */
  readonly searchBytesMax?: number;
  /** Called several times per second. Return `false` to stop the check; undecided keys are then `unknown`. */
  readonly goesOn?: (progress: CheckProgress) => boolean;
}

/** The progress of a linearizability check. */
export interface CheckProgress {
  readonly keysDecided: number;
  readonly keyCount: number;
}

const inspectionsMaxDefault = 2_000_000_000;
const searchBytesMaxDefault = 2 ** 28;

/**
 * Checks whether a history is linearizable with respect to a model.
 * @throws CodedError `ERR_HISTORY_INVALID`, with the line, if the model does not support one of the operations.
 * @example
 * ```ts
 * import { checkLinearizability, readHistoryFile } from 'quorate/simulation/histories';
 *
 * const verdict = checkLinearizability(await readHistoryFile('history.jsonl'), 'cas-register');
 * if (verdict.linearizable !== true) console.log(verdict.explanation);
 * ```
 */
export function checkLinearizability(
  history: History,
  model: ModelName,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  requireModel(model, history);
  const judge: KeyJudge = new KeyJudge(history, model, {
    inspectionsMax: options.inspectionsMax ?? inspectionsMaxDefault,
    searchBytesMax: options.searchBytesMax ?? searchBytesMaxDefault,
    goesOn: () => options.goesOn?.(progressOf(judge)) ?? true,
  });
  judge.judge();
  const { keyCount, undecidedCount, undecidedOperation, worst } = judge;
  const counts = { operationCount: history.kinds.length, keyCount };
  if (worst !== undefined) {
    const { explanation, ...first } = explain(history, worst);
    const undecided = undecidedCount === 1 ? 'one key is' : `${undecidedCount} keys are`;
    const reservation =
      undecidedCount === 0
        ? ''
        : `; ${undecided} not searched to the end, so something earlier may be wrong too`;
    return {
      linearizable: false,
      ...counts,
      ...first,
      keysUndecided: undecidedCount,
      explanation: explanation + reservation,
    };
  }
  if (undecidedOperation === undefined) return { linearizable: true, ...counts };
  const { key } = operationAt(history, undecidedOperation);
  const explanation = `the search for an order on ${nameOfKey(key)} gave up`;
  return { linearizable: 'unknown', ...counts, key, explanation };
}

function progressOf({ keyCount, undecidedCount }: KeyJudge): CheckProgress {
  return { keyCount, keysDecided: keyCount - undecidedCount };
}

function explain(history: History, { operation, reason }: Stuck) {
  const firstUnplaceable = operationAt(history, operation);
  const { process, f, key, value, result, invokedAtLine, completedAtLine } = firstUnplaceable;
  const did = {
    read: `saw ${shownValue(result)} in`,
    write: `wrote ${shownValue(value)} to`,
    cas: `did a cas of ${shownValue(value)}, which returned ${result}, on`,
    append: `appended ${shownValue(value)} to`,
  };
  const { unit } = placesOf(history);
  const who = `${unit}s ${invokedAtLine} to ${completedAtLine}: process ${process}`;
  return { key, firstUnplaceable, explanation: `${who} ${did[f]} ${nameOfKey(key)}, ${reason()}` };
}

function nameOfKey(key: string | undefined): string {
  return key === undefined ? 'the register' : `key ${JSON.stringify(key)}`;
}
