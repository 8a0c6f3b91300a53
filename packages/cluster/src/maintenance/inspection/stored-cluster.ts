/** Reads the named groups of a backup or of a stopped directory, without the app's modules and without changing a byte. */

import { firstEpochRecord } from '@quorate/consensus/format/epoch';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { PageFolder } from '@quorate/consensus/state/pages/page-folder';
import { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { CodedError, type NodeId } from '@quorate/core';
import { type FileSystem, nodeFileSystem } from '@quorate/storage';
import { inspectLock, inspectLog, unknownHolderError } from '@quorate/storage/internal';
import { checkedChunks, pathOf } from '../../app/content.ts';
import { type ClusterIdentity, identityName, manifestName } from '../../membership/cluster-directory.ts';
import { withSurvivingState } from '../../node/survivor.ts';
import { type Platform, realPlatform } from '../../platform/platform.ts';
import { readManifest } from '../backup/manifest.ts';
import { withoutHeader } from '../backup/needed-files.ts';
import { inspectDirectoryOn } from './inspect-directory.ts';
import type { GroupReport, NodeReport } from './report.ts';
import { CopyOnWriteFiles, unpackedInPlace } from './unchanged-files.ts';

type UseQueries<Result> = (ask: (query: unknown) => unknown) => Promise<Result>;

export interface StoredCluster {
  /** Set if this is the directory of some members only, which may lack the latest writes. */
  readonly partOf: readonly string[] | undefined;
  /** For each named group, the version of its state machine that is in force. */
  readonly versions: ReadonlyMap<string, number>;
  /** The bytes that `snapshot` of the group's state machine gives; undefined if no replica of it is stored here. */
  stateOf(name: string, machine: StateMachineDefinition): Promise<AsyncIterable<Uint8Array> | undefined>;
  /** Answers queries until `use` settles, and leaves a state of pages on the disk. @returns undefined as `stateOf` */
  withQueries<Result>(
    name: string,
    machine: StateMachineDefinition,
    use: UseQueries<Result>,
  ): Promise<Result | undefined>;
  /** Where the copies of a service actor's file may be. @param path below the folder `services` of a node */
  placesOf(path: string): readonly string[];
}

/** Whether a process runs the nodes in this directory. @throws CodedError ERR_DIRECTORY_IN_USE if that cannot be known */
export async function isDirectoryInUse(directory: string): Promise<boolean> {
  const lock = await inspectLock(nodeFileSystem(), directory).catch(() => undefined);
  if (lock === undefined) return false;
  if (lock.isRunning === undefined) throw unknownHolderError(directory, lock);
  return lock.isRunning;
}

/** @throws CodedError ERR_NOT_FOUND; ERR_LOG_CORRUPT */
export async function readStoredCluster(
  directory: string,
  platform: Platform = realPlatform,
): Promise<StoredCluster> {
  const { fileSystem } = platform;
  const names = await fileSystem.list(directory);
  if (names.includes(manifestName) && !names.includes(identityName)) return ofBackup(fileSystem, directory);
  const report = await inspectDirectoryOn(platform, directory);
  if (report.kind !== 'cluster' && report.kind !== 'backup') {
    const line = `${directory} is neither the directory of a cluster nor a backup`;
    throw new CodedError('ERR_NOT_FOUND', line, { directory });
  }
  // A damaged node may be the one with the latest writes.
  if (report.kind === 'backup' || report.identity === undefined || report.problems.length > 0) {
    const line = `${directory} cannot be read: ${report.problems.join('; ') || `it has no ${identityName}`}`;
    throw new CodedError('ERR_LOG_CORRUPT', line, { directory });
  }
  return new StoppedDirectory(platform, report.path, report.identity, report.nodes);
}

async function ofBackup(fileSystem: FileSystem, folder: string): Promise<StoredCluster> {
  const { groups, files } = await readManifest(fileSystem, folder);
  const places = new Map<string, string[]>();
  for (const file of files) places.set(file.path, [...(places.get(file.path) ?? []), pathOf(folder, file)]);
  return {
    partOf: undefined,
    versions: versionsByName(
      groups.map(({ name, epoch, foundingVersion }) => ({
        name,
        version: epoch.machineVersion ?? foundingVersion,
      })),
    ),
    async stateOf(name) {
      const group = groups.find((one) => one.name === name);
      return group && withoutHeader(checkedChunks(fileSystem, pathOf(folder, group), group));
    },
    async withQueries(name, machine, use) {
      const group = groups.find((one) => one.name === name);
      if (group === undefined) return undefined;
      const path = pathOf(folder, group);
      const { epoch } = firstEpochRecord({ ...group.epoch, base: 0 as LogIndex }, 'voter', machine.version);
      const state = new ReplicatedState(machine, epoch, undefined, machine.version, group.number);
      const file = await fileSystem.open(path, 'read');
      try {
        state.settle({
          folder: new PageFolder(unpackedInPlace(file, group.sizeBytes), folder, group.number),
        });
        await state.restore(checkedChunks(fileSystem, path, group), false);
        return await use((query) => state.ask(query));
      } finally {
        await file.close();
      }
    },
    placesOf: (path) => places.get(path) ?? [],
  };
}

function versionsByName(groups: readonly Pick<GroupReport, 'name' | 'version'>[]): Map<string, number> {
  return new Map(
    groups.flatMap(({ name, version }) => (name === undefined ? [] : [[name, version] as const])),
  );
}

class StoppedDirectory implements StoredCluster {
  readonly partOf: readonly string[] | undefined;
  readonly #fileSystem: FileSystem;
  readonly #clock: Platform['clock'];
  readonly #directory: string;
  readonly #identity: ClusterIdentity;
  readonly #nodes: readonly NodeReport[];
  /** Opening a log repairs it, which must not reach the disk. */
  readonly #copy: FileSystem;
  /** A node's log can be open only once. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(
    { fileSystem, clock }: Platform,
    directory: string,
    identity: ClusterIdentity,
    nodes: readonly NodeReport[],
  ) {
    this.partOf = identity.here;
    this.#fileSystem = fileSystem;
    this.#copy = new CopyOnWriteFiles(fileSystem);
    this.#clock = clock;
    this.#directory = directory;
    this.#identity = identity;
    this.#nodes = nodes.filter(({ role }) => role !== 'former');
  }

  get versions(): ReadonlyMap<string, number> {
    const replicas = this.#nodes.flatMap(({ groups }) => groups);
    return versionsByName(
      replicas.sort((one, other) => one.number - other.number || one.epoch - other.epoch),
    );
  }

  stateOf(name: string, machine: StateMachineDefinition): Promise<AsyncIterable<Uint8Array> | undefined> {
    return this.#replay(name, machine, (state) => withoutHeader(state.trials.take({ clock: this.#clock })));
  }

  withQueries<Result>(
    name: string,
    machine: StateMachineDefinition,
    use: UseQueries<Result>,
  ): Promise<Result | undefined> {
    return this.#replay(name, machine, (state) => use((query) => state.ask(query)));
  }

  placesOf(path: string): readonly string[] {
    return this.#nodes.map(({ name }) => `${this.#directory}/${name}/services/${path}`);
  }

  #replay<Result>(
    name: string,
    machine: StateMachineDefinition,
    use: (state: ReplicatedState) => Promise<Result>,
  ): Promise<Result | undefined> {
    // A group that was removed and created again has a higher number.
    const numbers = this.#nodes.flatMap(({ groups }) => groups.filter((one) => one.name === name));
    const group = Math.max(-1, ...numbers.map(({ number }) => number));
    const result = this.#turn.then(async () => {
      const node = await this.#freshest(group);
      if (node === undefined) return undefined;
      const { clusterId, groups, countFrom } = this.#identity;
      const survivor = {
        ...{
          fileSystem: this.#copy,
          directory: `${this.#directory}/${node.name}`,
          clusterId,
          groups,
          countFrom,
        },
        ...{
          clock: this.#clock,
          node: node.name as NodeId,
          diskId: node.diskId,
          loadMachine: async () => machine,
        },
      };
      return withSurvivingState(survivor, group, use);
    });
    this.#turn = result.catch(() => undefined);
    return result;
  }

  /** The node that would win an election, which has every acknowledged write. */
  async #freshest(group: number): Promise<NodeReport | undefined> {
    const ranked: { readonly node: NodeReport; readonly rank: readonly number[] }[] = [];
    for (const node of this.#nodes) {
      const replica = node.groups.find(({ number }) => number === group);
      if (replica === undefined || node.diskId === undefined) continue;
      const directory = `${this.#directory}/${node.name}/log`;
      const log = await inspectLog({ fileSystem: this.#fileSystem, directory, diskId: node.diskId });
      const present = (await log.entriesOf(group)).find(({ epoch }) => epoch === replica.epoch);
      const { reign = 0 } = present?.entries.at(-1) ?? present?.snapshot ?? {};
      ranked.push({ node, rank: [replica.epoch, reign, replica.lastIndex] });
    }
    const lead = (one: readonly number[], other: readonly number[]): number =>
      one.map((value, at) => value - (other[at] ?? 0)).find((difference) => difference !== 0) ?? 0;
    return ranked.sort((one, other) => lead(other.rank, one.rank))[0]?.node;
  }
}
