/**
 * Reads the folders of the members that have outlived the majority of their cluster, or of one of its groups.
 *
 * Each state is rebuilt as at a start. Then the rest of the logs is applied too, because a survivor may be the only one
 * left that has accepted an entry, and it cannot learn any more whether that entry was committed.
 */

import {
  type EpochRecord,
  firstEpochRecord,
  isBuiltInAlgorithm,
  type NextEpoch,
  recoverEpochRecord,
  votingRoleIn,
} from '@quorate/consensus/format/epoch';
import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import { requireKnownLevel } from '@quorate/consensus/format/level';
import { describeGroup, hasForeignName } from '@quorate/consensus/format/names';
import { encodeStop } from '@quorate/consensus/format/payload';
import { defaultTuning } from '@quorate/consensus/format/tuning';
import type { LogIndex, Reign } from '@quorate/consensus/protocols/protocol';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { recoverState } from '@quorate/consensus/replica/snapshots/recover-state';
import { latestMark } from '@quorate/consensus/replica/state-marks';
import { firstVersionOf, versionsOf } from '@quorate/consensus/state/machine-versions';
import { noMachine } from '@quorate/consensus/state/no-machine';
import { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { defaultSessionLimits } from '@quorate/consensus/state/session-table';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import {
  type Clock,
  CodedError,
  hasCode,
  invariant,
  messageOf,
  type NodeId,
  seededRandom,
} from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { readSealed } from '@quorate/storage/internal';
import type { Part } from '../format/backup-message.ts';
import { rolledBackName } from './node-network.ts';
import { type NodeStore, openNodeStore } from './node-store.ts';
import { partsOfFile, partsOfFiles } from './part-stream.ts';
import { type SurvivingLog, survivingEntries } from './surviving-entries.ts';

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
  /** See `hasForeignName`. */
  readonly isForeign: boolean;
  readonly isPlaced: boolean;
  /** Whether no survivor has any of the data. The snapshot is then that of a state which rejects every call. */
  readonly isLost: boolean;
  /** Whether so many of its voters have survived that no acknowledged write can be missing. */
  readonly isComplete: boolean;
  readonly index: LogIndex;
  readonly position: number;
  /** The time of the last command; 0 without one. */
  readonly timeMs: number;
  readonly epoch: NextEpoch;
  readonly foundingVersion: number;
  /** To be read before the next group is asked for. */
  readonly snapshot: AsyncIterable<Uint8Array>;
}

interface OpenSurvivor {
  readonly parts: SurvivorParts;
  readonly store: NodeStore;
}

/** What one survivor has of a group. */
interface StoredReplica extends OpenSurvivor {
  readonly record: EpochRecord;
  readonly isBlank: boolean;
  /** The log of the record's epoch. */
  readonly log: SurvivingLog | undefined;
  /** The highest index that it has certainly applied. */
  readonly appliedIndex: number;
}

interface RebuiltGroup extends Pick<SurvivingGroup, 'isLost' | 'isComplete'> {
  readonly state: ReplicatedState;
  readonly record: EpochRecord;
}

/**
 * Yields the groups by ascending number.
 * @param onDamaged is told of each damaged folder or replica that is skipped in favor of another
 * @throws CodedError ERR_DATA_LOST, ERR_MODULE_INVALID, and what a start of a node throws
 */
export async function* survivingGroups(
  survivors: readonly SurvivorParts[],
  onDamaged: (problem: string) => void,
): AsyncGenerator<SurvivingGroup> {
  const opened: OpenSurvivor[] = [];
  try {
    for (const parts of survivors) {
      try {
        opened.push({ parts, store: await openStore(parts) });
      } catch (error) {
        if (!isDamage(error) || (opened.length === 0 && parts === survivors.at(-1))) throw error;
        onDamaged(`${parts.node}: ${messageOf(error)}`);
      }
    }
    invariant(opened[0] !== undefined, 'a recovery has a survivor');
    const { parts } = opened[0];
    const { clock } = parts;
    const wanted: { number: number; entry?: CatalogEntry }[] = Array.from(
      { length: parts.groups },
      (_, number) => ({ number }),
    );
    for (const { number, entry } of wanted) {
      const { state, record, isLost, isComplete } =
        (await stateOf(number, entry, opened, onDamaged)) ?? (await lostState(number, entry, parts));
      if (number === 0)
        for (const named of state.catalog.entries()) wanted.push({ number: named.number, entry: named });
      // The catalog accepts only a placement that is later than its own, which the survivors may not have reached.
      while (state.epoch.number < (entry?.placement?.number ?? 0))
        append(state, encodeStop({ ...state.epoch, number: state.epoch.number + 1 }, 'recovered'));
      yield {
        ...{ number, name: entry?.name, isPlaced: entry?.placement !== undefined, isLost, isComplete },
        isForeign: entry !== undefined && hasForeignName(entry),
        ...{ index: state.appliedIndex, position: state.position, timeMs: state.timeMs },
        epoch: { ...state.epoch, level: Math.max(state.epoch.level, record.epoch.level) },
        foundingVersion: record.machineVersion,
        snapshot: state.trials.take({ clock }),
      };
      for (const { store } of opened) store.log.forgetRecovered((group) => group === number);
    }
  } finally {
    await Promise.all(opened.map(({ store }) => store.close()));
  }
}

/**
 * Rebuilds one group, for which `loadMachine` gives the state machine. Its pages are readable until `use` settles.
 * @throws CodedError as `survivingGroups`
 */
export async function withSurvivingState<Result>(
  parts: SurvivorParts,
  group: number,
  use: (state: ReplicatedState) => Promise<Result>,
): Promise<Result> {
  const store = await openStore(parts);
  try {
    const { state } =
      (await stateOf(group, undefined, [{ parts, store }])) ?? (await lostState(group, undefined, parts));
    return await use(state);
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

/** Reads the files of the service actors below `root`: all of them, or the one at `path` if it exists. */
export function serviceFiles(fileSystem: FileSystem, root: string, path?: string): AsyncIterable<Part> {
  return path === undefined ? partsOfFiles(fileSystem, root) : partsOfFile(fileSystem, root, path);
}

function isDamage(error: unknown): boolean {
  return hasCode(error, 'ERR_LOG_CORRUPT') || hasCode(error, 'ERR_STATE_DIVERGED');
}

/** The replicas that have data of the group, beginning with the one that has applied most. */
function replicasOf(group: number, survivors: readonly OpenSurvivor[]): StoredReplica[] {
  const replicas = survivors.flatMap((survivor) => {
    const logs = survivor.store.log.recovered.filter((one) => one.group === group);
    const record = recoverEpochRecord(logs, group);
    const isBlank = logs.every(({ entries, snapshot }) => entries.length === 0 && snapshot.index === 0);
    if (record === undefined || (isBlank && record.votingRole === 'learner')) return [];
    const log = logs.find(({ epoch }) => epoch === record.epoch.number) as SurvivingLog | undefined;
    const appliedIndex = Math.max(log?.snapshot.index ?? 0, latestMark(logs)?.index ?? 0);
    return [{ ...survivor, record, isBlank, log, appliedIndex }];
  });
  return replicas.sort(
    (one, other) =>
      other.record.epoch.number - one.record.epoch.number ||
      other.appliedIndex - one.appliedIndex ||
      Number(one.isBlank) - Number(other.isBlank),
  );
}

/** @returns undefined if no survivor has data of the group */
async function stateOf(
  group: number,
  entry: CatalogEntry | undefined,
  survivors: readonly OpenSurvivor[],
  onDamaged?: (problem: string) => void,
): Promise<RebuiltGroup | undefined> {
  const replicas = replicasOf(group, survivors);
  for (const [at, replica] of replicas.entries()) {
    try {
      const { state, record } = await replay(group, entry, replica, replicas);
      const isLatest = state.epoch.number >= (entry?.placement?.number ?? 0);
      const isComplete = isLatest && meetsEveryQuorum(replicas.slice(at), state);
      return { state, record, isLost: false, isComplete };
    } catch (error) {
      if (!isDamage(error) || at === replicas.length - 1) throw error;
      onDamaged?.(`${describeGroup(entry?.name ?? group)} on ${replica.parts.node}: ${messageOf(error)}`);
    }
  }
  return undefined;
}

/** Whether the other voters are too few to have committed anything alone. The quorums of an app's own protocol are unknown. */
function meetsEveryQuorum(replicas: readonly StoredReplica[], { epoch }: ReplicatedState): boolean {
  const { algorithm, members, acceptQuorum = majoritySize(members.length) } = epoch;
  const voters = replicas
    .map(({ parts, store, record }) => ({
      node: parts.node,
      diskId: store.diskId,
      before: record.votingRole,
    }))
    .filter((replica) => votingRoleIn(epoch, replica) === 'voter');
  const missing = members.filter((member) => !voters.some(({ node }) => node === member));
  return isBuiltInAlgorithm(algorithm) && missing.length < acceptQuorum;
}

/** Rebuilds the state of one replica, and continues it with the logs of all that are in the same epoch. */
async function replay(
  group: number,
  entry: CatalogEntry | undefined,
  { parts, store: { log, snapshots, pages }, record: found, isBlank }: StoredReplica,
  all: readonly StoredReplica[],
): Promise<Pick<RebuiltGroup, 'state' | 'record'>> {
  const { node, clock, countFrom } = parts;
  const machine = await machineOf(entry, found, parts);
  requireKnownLevel(found.epoch.level);
  const record = { ...found, machineVersion: firstVersionOf(found, machine, isBlank) };
  const { state } = await recoverState({
    ...{ node, clock, group, epochRecord: record, log, snapshots, machine, countFrom },
    sessionLimits: defaultSessionLimits,
    folder: pages.of(group),
    warn: () => undefined,
  });
  const { number, algorithm } = record.epoch;
  const logs = all.flatMap((one) => (one.record.epoch.number === number ? (one.log ?? []) : []));
  for (const next of survivingEntries(algorithm, logs, state.appliedIndex)) {
    // Nothing after a STOP counts.
    if (state.epoch.number !== number) break;
    state.apply(next);
    if (state.isMigrating) await state.migrate();
  }
  return { state, record };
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

/** @throws CodedError ERR_DATA_LOST for a numbered group, without which there is no cluster */
async function lostState(
  group: number,
  entry: CatalogEntry | undefined,
  parts: SurvivorParts,
): Promise<RebuiltGroup> {
  const { node, countFrom = 0 } = parts;
  if (entry === undefined) {
    const line = `${node} has no data of ${describeGroup(group)}, because it had not caught up: recover from another member, or restore a backup`;
    throw new CodedError('ERR_DATA_LOST', line, { node, group });
  }
  const { placement, firstEpoch, version } = entry;
  const machine = await machineOf(entry, undefined, parts);
  const last = placement ?? firstEpoch;
  const inForce = last.machineVersion ?? version;
  const machineVersion = versionsOf(machine).includes(inForce) ? inForce : machine.version;
  const epoch = { ...last, base: 0 as LogIndex, machineVersion: undefined };
  const record = firstEpochRecord(epoch, 'voter', machineVersion);
  const state = new ReplicatedState(
    machine,
    record.epoch,
    defaultSessionLimits,
    record.machineVersion,
    group,
  );
  state.countFrom(countFrom);
  state.markLost();
  // Only a snapshot carries the mark, and a state that has applied nothing gets none.
  append(state, new Uint8Array(0));
  return { state, record, isLost: true, isComplete: false };
}

function append(state: ReplicatedState, payload: Uint8Array): void {
  state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 0, payload });
  invariant(!state.isMigrating, 'an entry of a recovery changes no version');
}
