/**
 * Linearizability: is there an order of the operations, each at one moment between its invocation and
 * its completion, in which every answer is what a single copy of the data would have given? [HerlihyWing]
 *
 * Each key is checked alone: a history is linearizable if and only if that of each object is
 * (locality, [HerlihyWing §3.1]). Keys whose written values are unique are decided by zones, in
 * time n log n; everything else by a search, whose effort is bounded: it gives up rather than guess.
 */

import { type History, type HistoryOperation, operationAt, placesOf } from './history.ts';
import { type ModelName, requireModel } from './history-models.ts';
import { shownValue } from './history-value.ts';
import { KeyJudge, type Stuck } from './key-judge.ts';

/** `keyCount` counts the keys on which anything may have happened or was seen. */
export type LinearizabilityVerdict =
  | { readonly linearizable: true; readonly operationCount: number; readonly keyCount: number }
  | {
      readonly linearizable: false;
      readonly operationCount: number;
      readonly keyCount: number;
      /** Undefined for the one key of a history without keys. */
      readonly key: string | undefined;
      /**
       * Everything that completed earlier can be ordered, this cannot; the answers of operations that
       * were still under way are known. Of several keys that fail, the one whose operation completed first, as far
       * as is known: see `keysUndecided`.
       */
      readonly firstUnplaceable: HistoryOperation;
      /** Keys that were not searched to the end, because the verdict was known; one may hold an earlier operation. */
      readonly keysUndecided: number;
      /** One line for people: what it saw or did, and what the key must or could have held by then. */
      readonly explanation: string;
    }
  /** The search gave up on `key`, and no other key was found bad. */
  | {
      readonly linearizable: 'unknown';
      readonly operationCount: number;
      readonly keyCount: number;
      readonly key: string | undefined;
      readonly explanation: string;
    };

/** What the search for an order may cost before its verdict is `unknown`. */
export interface LinearizabilityOptions {
  /** How many operations all searches may look at before they give up; default 2,000,000,000: some minutes. */
  readonly inspectionsMax?: number;
  /** How much memory one search may take before it gives up; default 256 MiB. */
  readonly searchBytesMax?: number;
  /** Asked now and then, several times a second; false ends the work, and what is not decided by then is `unknown`. */
  readonly goesOn?: (progress: CheckProgress) => boolean;
}

/** How far a check is. */
export interface CheckProgress {
  readonly keysDecided: number;
  readonly keyCount: number;
}

const inspectionsMaxDefault = 2_000_000_000;
const searchBytesMaxDefault = 2 ** 28;

/**
 * @throws ERR_HISTORY_INVALID naming the line, if the history holds operations that the model has not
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
