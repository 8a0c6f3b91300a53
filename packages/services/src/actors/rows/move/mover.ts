/** Backups and restores load this module by its URL. It converts between groups and rows without the app's modules. */
import type { RowMover } from '@quorate/cluster/store/format/moved-rows';
import { defineDurableActor } from '../../definition.ts';
import type { GroupState } from '../../replicated/group-state.ts';
import { groupReader } from './group-reader.ts';
import { groupWriter } from './group-writer.ts';

const mover: RowMover = {
  machine: defineDurableActor({ state: {}, methods: {} }),
  writerOf: (state, group) => groupWriter(state as GroupState, group),
  readerOf: (states, wallMs) => groupReader(states as ReadonlyMap<string, GroupState>, wallMs),
};

export default mover;
