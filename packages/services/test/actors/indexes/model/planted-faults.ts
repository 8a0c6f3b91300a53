/** Faults that the model has to find. Each lasts until its result is disposed. */
import { NotYet } from '@quorate/consensus';
import { TreeIndexes } from '../../../../src/actors/indexes/tree-indexes.ts';
import { GroupState } from '../../../../src/actors/replicated/group-state.ts';
import { replace } from '../../../replace.ts';

interface PlantedFault {
  plant(): Disposable;
  /** Matches the first line of what the model reports. */
  readonly finding: RegExp;
}

export const plantedFaults: Record<string, PlantedFault> = {
  'a stale actor is ignored': {
    finding: /an answer equals no scan/,
    plant: () =>
      replace(
        TreeIndexes.prototype,
        'query',
        (query) =>
          function (this: TreeIndexes, ...given) {
            const page = query.apply(this, given);
            return page instanceof NotYet ? page : { ...page, stale: new Uint8Array(0) };
          },
      ),
  },
  // The entry counts, has no actor to show, or belongs to none of the keys of the actor's successor.
  'a removal leaves an entry': {
    finding: /an answer equals no scan|query has failed|an entry was wrong/,
    plant: () =>
      replace(
        GroupState.prototype,
        'put',
        (put) =>
          function (this: GroupState, ...given) {
            const isRemoval = given[1] === undefined;
            using _ = replace(TreeIndexes.prototype, 'noteChange', (note) =>
              isRemoval ? () => undefined : note,
            );
            put.apply(this, given);
          },
      ),
  },
  'a backfill overwrites a newer record': {
    finding: /an answer equals no scan|an entry was wrong/,
    plant: () =>
      replace(
        TreeIndexes.prototype,
        'change',
        (change) =>
          function (this: TreeIndexes, { heads, actors }, context) {
            const renewed = actors.map(([id, revision, records]) => {
              const [found] = this.scan({ from: id }).actors;
              return [id, found?.[1] === id ? found[2] : revision, records] as const;
            });
            return change.call(this, { heads, actors: renewed }, context);
          },
      ),
  },
  'a change wakes no live query': {
    finding: /a live query has missed a change/,
    plant: () =>
      replace(
        TreeIndexes.prototype,
        'noteChange',
        (note) =>
          function (this: TreeIndexes, id, records, context) {
            note.call(this, id, records, { ...context, notify: () => undefined });
          },
      ),
  },
};
