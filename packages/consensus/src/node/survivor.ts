/**
 * Reads the folder of a member that has outlived the majority of its cluster.
 *
 * Each state is rebuilt as at a start. Then the rest of the log is applied too, because the member may be the only one left
 * that has accepted an entry, and it cannot learn any more whether that entry was committed.
 */
import { type Clock, CodedError, invariant, type NodeId, seededRandom } from '@quorate/core';
import { type FileSystem, readSealed } from '@quorate/storage';
import type { Part } from '../format/backup-message.ts';
import { type EpochRecord, firstEpochRecord, type NextEpoch, recoverEpochRecord } from '../format/epoch.ts';
import type { CatalogEntry } from '../format/group-catalog.ts';
import { requireKnownLevel } from '../format/level.ts';
import { encodeStop } from '../format/payload.ts';
import { defaultTuning } from '../format/tuning.ts';
import type { LogIndex, Reign } from '../protocol.ts';
import { recoverState } from '../replica/snapshots/recover-state.ts';
import { firstVersionOf, versionsOf } from '../state/machine-versions.ts';
import { noMachine } from '../state/no-machine.ts';
import { ReplicatedState } from '../state/replicated-state.ts';
import { defaultSessionLimits } from '../state/session-table.ts';
import type { StateMachineDefinition } from '../state-machine.ts';
import { rolledBackName } from './node-network.ts';
import { type NodeStore, openNodeStore } from './node-store.ts';
import { partsOfFiles } from './part-stream.ts';

export interface SurvivorParts {
  readonly fileSystem: FileSystem;
  /** The folder of the node. No process may run it. */
  readonly directory: string;
  readonly clusterId: string;
  readonly node: NodeId;
  readonly diskId: string | undefined;
  /** How many numbered groups there are. */
  readonly groups: number;
  readonly countFrom: number | undefined;
  readonly clock: Clock;
  /** @param key of a named group's state machine; undefined for the numbered groups. @returns undefined if there is none */
  loadMachine(key: string | undefined): Promise<StateMachineDefinition | undefined>;
}

export interface SurvivingGroup {
  readonly number: number;
  /** Undefined for a numbered group. */
  readonly name: string | undefined;
  readonly isPlaced: boolean;
  /** Whether the member has none of the data. The snapshot is then that of a state which rejects every call. */
  readonly isLost: boolean;
  readonly index: LogIndex;
  readonly position: number;
  /** The time of the last command; 0 without one. */
  readonly timeMs: number;
  readonly epoch: NextEpoch;
  readonly foundingVersion: number;
  /** To be read before the next group is asked for. */
  readonly snapshot: AsyncIterable<Uint8Array>;
}

/**
 * Yields the groups by ascending number.
 * @throws CodedError ERR_DATA_LOST, ERR_MODULE_INVALID, and what a start of the node throws
 */
export async function* survivingGroups(parts: SurvivorParts): AsyncGenerator<SurvivingGroup> {
  const { clock } = parts;
  const store = await openStore(parts);
  try {
    const wanted: { number: number; entry?: CatalogEntry }[] = Array.from(
      { length: parts.groups },
      (_, number) => ({ number }),
    );
    for (const { number, entry } of wanted) {
      const { state, record, isLost } = await stateOf(number, entry, store, parts);
      if (number === 0)
        for (const named of state.catalog.entries()) wanted.push({ number: named.number, entry: named });
      // The catalog accepts only a placement that is later than its own, which this member may not have reached.
      while (state.epoch.number < (entry?.placement?.number ?? 0))
        append(state, encodeStop({ ...state.epoch, number: state.epoch.number + 1 }, 'recovered'));
      yield {
        ...{ number, name: entry?.name, isPlaced: entry?.placement !== undefined, isLost },
        ...{ index: state.appliedIndex, position: state.position, timeMs: state.timeMs },
        epoch: { ...state.epoch, level: Math.max(state.epoch.level, record.epoch.level) },
        foundingVersion: record.machineVersion,
        snapshot: state.trials.take({ clock }),
      };
      store.log.forgetRecovered((group) => group === number);
    }
  } finally {
    await store.close();
  }
}

/** The snapshot of one group, for which `loadMachine` gives the state machine. @throws CodedError as `survivingGroups` */
export async function survivingState(
  parts: SurvivorParts,
  group: number,
): Promise<AsyncIterable<Uint8Array>> {
  const store = await openStore(parts);
  try {
    return (await stateOf(group, undefined, store, parts)).state.trials.take({ clock: parts.clock });
  } finally {
    await store.close();
  }
}

/** The disk has its id, so nothing is drawn; and a log that fails was only read. */
function openStore(parts: SurvivorParts): Promise<NodeStore> {
  const { segmentBytes } = defaultTuning;
  return openNodeStore({ ...parts, segmentBytes, random: seededRandom(0), onFailure: () => undefined });
}

/** @throws CodedError ERR_FOREIGN_DATA if the member has been told that another one was recovered */
export async function requireNotReplaced({ fileSystem, directory }: SurvivorParts): Promise<void> {
  const path = `${directory}/${rolledBackName}`;
  const verdict = await readSealed(fileSystem, path);
  if (verdict?.['isReplaced'] !== true) return;
  const line = `${String(verdict['reason'])}, so another recovery would make a second cluster. Only if the recovered cluster is permanently lost too, remove ${path} and retry`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
}

/** The files of the service actors. */
export function survivingFiles({ fileSystem, directory }: SurvivorParts): AsyncIterable<Part> {
  return partsOfFiles(fileSystem, `${directory}/services`);
}

async function stateOf(
  group: number,
  entry: CatalogEntry | undefined,
  { log, snapshots }: NodeStore,
  parts: SurvivorParts,
): Promise<{ readonly state: ReplicatedState; readonly record: EpochRecord; readonly isLost: boolean }> {
  const { node, clock, countFrom } = parts;
  const logs = log.recovered.filter((one) => one.group === group);
  const found = recoverEpochRecord(logs, group);
  const isBlank = logs.every(({ entries, snapshot }) => entries.length === 0 && snapshot.index === 0);
  const machine = await machineOf(entry, found, parts);
  if (found === undefined || (isBlank && found.votingRole === 'learner')) {
    if (entry !== undefined) return lostState(entry, machine, countFrom);
    const line = `${node} has no data of group ${group}, because it had not caught up: recover from another member, or restore a backup`;
    throw new CodedError('ERR_DATA_LOST', line, { node, group });
  }
  requireKnownLevel(found.epoch.level);
  const record = { ...found, machineVersion: firstVersionOf(found, machine, isBlank) };
  const { state, recovered } = await recoverState({
    ...{ node, clock, group, epochRecord: record, log, snapshots, machine, countFrom },
    sessionLimits: defaultSessionLimits,
    warn: () => undefined,
  });
  for (const next of recovered.entries) {
    if (next.index <= state.appliedIndex) continue;
    // Multi-Paxos may have left a gap, and nothing after a STOP counts.
    if (next.index > state.appliedIndex + 1 || state.epoch.number !== record.epoch.number) break;
    state.apply(next);
    if (state.isMigrating) await state.migrate();
  }
  return { state, record, isLost: false };
}

async function machineOf(
  entry: CatalogEntry | undefined,
  record: EpochRecord | undefined,
  parts: SurvivorParts,
): Promise<StateMachineDefinition> {
  const machine = await parts.loadMachine(entry?.key);
  if (machine !== undefined) return machine;
  const version = record?.epoch.machineVersion ?? record?.machineVersion ?? noMachine.version;
  if (entry === undefined && version === noMachine.version) return noMachine;
  const line =
    entry === undefined
      ? "replaying the log needs the app's state machine: pass a configuration file with stateMachine"
      : `replaying group ${entry.name} needs the state machine ${entry.key}: pass a configuration file that has it in stateMachines`;
  throw new CodedError('ERR_MODULE_INVALID', line, { group: entry?.name, key: entry?.key });
}

function lostState(
  { placement, firstEpoch, version }: CatalogEntry,
  machine: StateMachineDefinition,
  countFrom = 0,
): Awaited<ReturnType<typeof stateOf>> {
  const last = placement ?? firstEpoch;
  const inForce = last.machineVersion ?? version;
  const machineVersion = versionsOf(machine).includes(inForce) ? inForce : machine.version;
  const epoch = { ...last, base: 0 as LogIndex, machineVersion: undefined };
  const record = firstEpochRecord(epoch, 'voter', machineVersion);
  const state = new ReplicatedState(machine, record.epoch, defaultSessionLimits, record.machineVersion);
  state.countFrom(countFrom);
  state.markLost();
  // Only a snapshot carries the mark, and a state that has applied nothing gets none.
  append(state, new Uint8Array(0));
  return { state, record, isLost: true };
}

function append(state: ReplicatedState, payload: Uint8Array): void {
  state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 0, payload });
  invariant(!state.isMigrating, 'an entry of a recovery changes no version');
}
