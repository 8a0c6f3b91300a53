/** The releases of the model's app. */
import { defineDurableActor } from '../../../../src/index.ts';
import { methods, timers } from '../tickets.mjs';

export type State = Record<string, unknown>;

export interface Release {
  readonly state: State;
  readonly migrations: readonly ((old: State) => State)[];
  readonly indexes: Readonly<Record<string, readonly string[]>>;
}

const first = { owner: '', rank: 0, tags: [], note: '' };
const second = { ...first, priority: 'low' };
const third = { ...second, team: '' };
/** It throws for a note of null, which makes that actor a broken one. */
const trimNote = (old: State): State => ({ ...old, note: (old['note'] as string).trim() });
const addTeam = (old: State): State => ({ ...old, team: old['owner'] === 'ada' ? 'red' : 'blue' });
const renameOwner = (old: State): State => ({ ...old, owner: old['owner'] === 'ada' ? 'bo' : old['owner'] });
const [byOwner, byTag] = [
  ['owner', 'rank'],
  ['tags', 'rank'],
];

export const releases: readonly Release[] = [
  { state: first, migrations: [], indexes: {} },
  { state: first, migrations: [], indexes: { byOwner, byTag } },
  { state: second, migrations: [], indexes: { byOwner, byPriority: ['priority', 'rank'] } },
  { state: second, migrations: [trimNote], indexes: { byOwner, byTag, byPriority: ['priority', 'rank'] } },
  {
    state: third,
    migrations: [trimNote, addTeam],
    indexes: { byOwner: ['owner', 'tags', 'rank'], byTag, byTeam: ['team', 'rank'] },
  },
  { state: third, migrations: [trimNote, addTeam], indexes: {} },
  { state: third, migrations: [trimNote, addTeam, renameOwner], indexes: { byTag } },
  {
    state: third,
    migrations: [trimNote, addTeam, renameOwner],
    indexes: { byOwner, byTag, byOwnerAndTag: ['owner', 'tags', 'rank'] },
  },
];

/**
 * This release deletes the indexes of a field and migrates it, and the next declares them again. Any of the earlier ones can
 * follow any other, or run beside it, and so can these two.
 */
export const deletingRelease = 6;

export const definitions = releases.map((release) =>
  defineDurableActor({ ...release, methods, timers } as never),
);

/** What the fields can hold. */
export const valuesOf: Readonly<Record<string, readonly unknown[]>> = {
  owner: ['ada', 'ada', 'adam', 'bo', 'nobody', null],
  rank: [-1, 0, 1, 2, 3, 4, 'a', null],
  tags: ['x', 'y', 'z'],
  priority: ['low', 'high'],
  team: ['red', 'blue'],
};
