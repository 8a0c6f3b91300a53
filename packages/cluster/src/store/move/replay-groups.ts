/** Rebuilds the state of every group as of one revision of the store. It needs no running instance, and delays none. */

import type { NextEpoch } from '@quorate/consensus/format/epoch';
import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import { missingMachineAdvice } from '@quorate/consensus/format/names';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { noMachine } from '@quorate/consensus/state/no-machine';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type Clock, CodedError } from '@quorate/core';
import { type Keys, keysOf } from '@quorate/storage/stores/keys';
import type { StoreRequests } from '@quorate/storage/stores/store';
import { decodeMark, decodeRecord, logStart, type Mark } from '../format/values.ts';
import { passBreaks } from '../log/breaks.ts';
import { openGroup, openPrefix, type Prefix } from '../log/open-prefix.ts';
import { readLog, readRecords } from '../log/read-log.ts';
import { type Scratch, Spool } from '../log/spool.ts';
import { frozenAt } from './frozen-store.ts';

export interface ReplayedGroup {
  readonly number: number;
  /** Undefined for group 0. */
  readonly name: string | undefined;
  readonly isPlaced: boolean;
  readonly index: LogIndex;
  readonly position: number;
  readonly epoch: NextEpoch;
  readonly foundingVersion: number;
  /** To be read before the next group is asked for. */
  readonly snapshot: AsyncIterable<Uint8Array>;
}

export interface ReplayParts {
  readonly store: StoreRequests;
  readonly prefix: string;
  readonly revision: number;
  readonly clock: Clock;
  /** Adds groups for the actors in rows to the catalog of group 0. They are not replayed. */
  readonly rows?: { plan(first: ReplicatedState, prefix: Prefix): Promise<void> } | undefined;
  /** Gives the scratch files for one more group. Default: each state is in memory. */
  newScratch?(): Scratch | undefined;
  /** @param key of a named group's state machine; undefined for that of group 0. @returns undefined if there is none */
  loadMachine(key: string | undefined): Promise<StateMachineDefinition | undefined>;
}

/**
 * Yields the groups by ascending number.
 * @throws CodedError ERR_COMPACTED, ERR_MODULE_INVALID, ERR_STATE_DIVERGED, and as `openGroup` and `readLog`
 */
export async function* replayGroups(parts: ReplayParts): AsyncGenerator<ReplayedGroup> {
  const { clock } = parts;
  const store = frozenAt(parts.store, parts.revision, clock);
  const found = await openPrefix(store, keysOf(parts.prefix));
  // In a closed prefix, opening a group writes nothing.
  const prefix: Prefix = { ...found, identity: { ...found.identity, state: 'closed' } };
  const entries: (CatalogEntry | undefined)[] = [undefined];
  for (const entry of entries) {
    const machine = await parts.loadMachine(entry?.key);
    if (entry !== undefined && machine === undefined) {
      const advice = missingMachineAdvice(
        [entry.key],
        'add it to stateMachines, or import the library that registers it',
      );
      const line = `group ${entry.name} needs the state machine ${entry.key}: ${advice}`;
      throw new CodedError('ERR_MODULE_INVALID', line, { group: entry.name, key: entry.key });
    }
    const keys = keysOf(parts.prefix, entry?.number);
    const { state, firstVersion } = await openGroup(store, keys, prefix, machine ?? noMachine, entry);
    const scratch = parts.newScratch?.();
    if (scratch !== undefined) state.settle({ scratch });
    await replay(store, keys, prefix, state, scratch);
    if (entry === undefined) {
      entries.push(...state.catalog.entries());
      await parts.rows?.plan(state, prefix);
    }
    yield replayedGroupOf(state, entry, firstVersion, clock);
    scratch?.close();
  }
}

/** @param entry undefined for group 0 */
export function replayedGroupOf(
  state: ReplicatedState,
  entry: CatalogEntry | undefined,
  foundingVersion: number,
  clock: Clock,
): ReplayedGroup {
  return {
    number: entry?.number ?? 0,
    name: entry?.name,
    isPlaced: entry?.placement !== undefined,
    index: state.appliedIndex,
    position: state.position,
    epoch: state.epoch,
    foundingVersion,
    snapshot: state.trials.take({ clock, isForBackup: true }),
  };
}

async function replay(
  store: StoreRequests,
  keys: Keys,
  prefix: Prefix,
  state: ReplicatedState,
  scratch: Scratch | undefined,
): Promise<void> {
  const { control, snapshot, places } = await readLog(store, keys, prefix.id, undefined, new Spool(scratch));
  const stored = control.found.get(keys.mark);
  const mark = stored && decodeMark(stored);
  passBreaks(prefix, state, (snapshot?.place ?? logStart).revision);
  if (snapshot !== undefined) await state.restore(snapshot.chunks);
  requireAgreement(keys, mark, (snapshot?.place ?? logStart).count, state);
  for await (const records of readRecords(store, places)) {
    for (const record of records) {
      passBreaks(prefix, state, record.revision);
      for (const entry of decodeRecord(record, state.appliedIndex)) {
        state.apply(entry);
        if (state.isMigrating) await state.migrate();
      }
      requireAgreement(keys, mark, record.count, state);
      if (scratch !== undefined) await scratch.review(state.anyPages);
    }
  }
}

/** A backup that is made with another app's state machine, or a changed one, must not look like a good one. */
function requireAgreement(keys: Keys, mark: Mark | undefined, count: number, state: ReplicatedState): void {
  if (mark?.count !== count || mark.hash === state.stateHash()) return;
  const line = `replaying the log under ${keys.group} gives a different state from that of the instances: use the state machine that they run`;
  throw new CodedError('ERR_STATE_DIVERGED', line, { key: keys.mark });
}
