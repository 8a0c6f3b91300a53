/** Faults that the model has to find. Each lasts until its result is disposed. */

import { Doubts } from '../../../src/workflows/doubts.ts';
import { PendingOperations } from '../../../src/workflows/pending-operations.ts';
import type { Entry } from '../../../src/workflows/run-format.ts';
import { Scope } from '../../../src/workflows/scope.ts';
import { replace } from '../../replace.ts';
import { together, wrap } from './actor-methods.ts';

interface PlantedFault {
  plant(): Disposable;
  /** Matches the first line of what the model reports. */
  readonly finding: RegExp;
}

const ofReplay = /fails to fit|recorded twice|its arguments|as without crashes/;

export const plantedFaults: Record<string, PlantedFault> = {
  // A replay gets the notices first, which is a possible order, but not the one that the first execution had.
  'a replay has another order than the history': {
    finding: ofReplay,
    plant: () =>
      wrap('begin', (begin) => (...given) => {
        const begun = begin(...given);
        if (begun?.entries[0]?.[0] !== 0) return begun;
        const rankOf = ({ kind }: Entry) => ['notified', 'started'].indexOf(kind);
        const entries = begun.entries
          .map(([, entry]) => entry)
          .sort((one, other) => rankOf(other) - rankOf(one));
        return { ...begun, entries: [...entries.entries()] };
      }),
  },
  'a former worker is not fenced': {
    finding: ofReplay,
    plant: () =>
      wrap(
        'record',
        (record) =>
          (run, [runId], event) =>
            record(run, [runId, run.state.epoch], event),
      ),
  },
  'a direct turn is not fenced': {
    finding: ofReplay,
    plant() {
      const direct = new Set<string>();
      const taking = wrap('take', (take) => (...given) => {
        const [answer, taken] = take(...given);
        if (taken !== null) direct.add(`${taken.state.runId},${taken.state.epoch}`);
        return [answer, taken];
      });
      const recording = wrap(
        'record',
        (record) => (run, lease, event) =>
          record(run, direct.has(lease.join()) ? [lease[0], run.state.epoch] : lease, event),
      );
      return together(taking, recording);
    },
  },
  'a direct turn has the number of the last job': {
    finding: /each run ends/,
    plant: () =>
      wrap('take', (take) => (run, ...given) => {
        const [answer, taken] = take(run, ...given);
        if (taken !== null) run.state.turn--;
        return [answer, taken];
      }),
  },
  'arguments are not checked': {
    finding: ofReplay,
    plant: () =>
      wrap(
        'record',
        (record) =>
          (run, lease, { print: _, ...event }) =>
            record(run, lease, event),
      ),
  },
  "the starter's version is ignored": {
    finding: /the version of the code that wrote its input/,
    plant: () =>
      wrap(
        'start',
        (start) =>
          (run, ...given) =>
            start(run, ...given.slice(0, 4)),
      ),
  },
  "a child's version is ignored": {
    finding: /the version of the code that wrote its input/,
    plant: () =>
      wrap(
        'startChild',
        (start) =>
          (run, ...given) =>
            start(run, ...given.slice(0, 3)),
      ),
  },
  "a caught step's effect is not reported": {
    finding: /may have taken effect is undone, repeated or reported/,
    plant: () => replace(Doubts.prototype, 'add', () => () => undefined),
  },
  'an inner scope is not stopped': {
    finding:
      /closed scope|stopped scope|its scope|unless it was stopped|after a stop|is undone|each run ends/,
    plant: () =>
      replace(
        Scope.prototype,
        'withInner',
        () =>
          function (this: Scope) {
            return new Set([this]);
          },
      ),
  },
  'an undo that keeps failing is not reported': {
    finding: /an undo that keeps failing is reported/,
    plant: () =>
      replace(
        PendingOperations.prototype,
        'add',
        (add) =>
          function (this: PendingOperations, operation) {
            const { work } = operation;
            if (work.kind === 'step' && work.isUndoing)
              Object.assign(work, { step: { ...work.step, retries: Number.POSITIVE_INFINITY } });
            add.call(this, operation);
          },
      ),
  },
};
