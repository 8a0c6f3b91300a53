/**
 * The nodes and leaders of a cluster, played by the test, for reconfigurations. Every step is recorded, and a test can
 * make steps fail or hang.
 */
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { CodedError, type ErrorCode, type NodeId, seededRandom, systemClock } from '@quorate/core';
import { openNodeDirectory } from '@quorate/storage';
import { MemoryFileSystem, readNodeDirectory } from '@quorate/storage/internal';
import type { CallOptions } from '../../consensus/src/client/waiting-call.ts';
import type { EpochChange, ReplicaStatus } from '../../consensus/src/format/message.ts';
import type { LogIndex, Reign } from '../../consensus/src/protocols/protocol.ts';
import type { GroupClient } from '../src/groups/confirmed-epoch.ts';
import { NodeLifecycle } from '../src/hosts/local/node-lifecycle.ts';
import { type ClusterIdentity, openClusterDirectory } from '../src/membership/cluster-directory.ts';
import { ClusterRecord } from '../src/membership/cluster-record.ts';
import { EpochControl } from '../src/membership/epoch-control.ts';

export const directory = '/cluster';

/**
 * Resolves when no promise can make progress. The nodes and their disk use neither timers nor I/O, so a step that has not
 * been taken by then is waiting for something.
 */
export const idle = (): Promise<void> => setImmediate();

/** One group: its epoch, and how its leader answers. */
class ScriptedGroup implements GroupClient {
  readonly #steps: Steps;
  readonly #number: number;
  /** Members without a vote, because the epoch does not know their disks. */
  readonly learners = new Set<NodeId>();
  readonly silent = new Set<NodeId>();
  /** Whether the last caller that waited for a report has stopped waiting. */
  readonly signals = new Map<string, AbortSignal | undefined>();
  /** The timeout of the last barrier. */
  barrierTimeoutMs: number | undefined;
  /** The last change that the leader was asked for. */
  change: EpochChange | undefined;
  epoch: NonNullable<GroupClient['epoch']>;

  constructor(number: number, steps: Steps, members: readonly NodeId[]) {
    this.#number = number;
    this.#steps = steps;
    this.epoch = { epoch: 1, algorithm: 'raft', acceptQuorum: undefined, members };
  }

  get statuses(): ReadonlyMap<NodeId, ReplicaStatus> {
    const told = this.epoch.members.filter((node) => !this.silent.has(node));
    return new Map(told.map((node) => [node, this.#status(node)]));
  }

  #status(node: NodeId): ReplicaStatus {
    const role = this.learners.has(node) ? 'learner' : 'follower';
    const [leader] = this.epoch.members;
    const index = 0 as LogIndex;
    const reign = 1 as Reign;
    const place = { reign, commitIndex: index, appliedIndex: index, position: 0, mailboxDepth: 0 };
    return { ...this.epoch, ...place, node, role, leader, failure: undefined };
  }

  outages(): readonly string[] {
    return [];
  }

  leaderIn(_epoch: number, _deadlineMs: number, signal?: AbortSignal): Promise<void> {
    return this.#news(`leader ${this.#number}`, signal);
  }

  establishedIn(_epoch: number, _deadlineMs: number, signal?: AbortSignal): Promise<void> {
    return this.#news(`established ${this.#number}`, signal);
  }

  #news(step: string, signal: AbortSignal | undefined): Promise<void> {
    this.signals.set(step, signal);
    return this.#steps.take(step);
  }

  barrier({ timeoutMs }: CallOptions): Promise<LogIndex> {
    this.barrierTimeoutMs = timeoutMs;
    return this.#steps.take(`barrier ${this.#number}`).then(() => 0 as LogIndex);
  }

  async reconfigure(change: EpochChange): Promise<number> {
    const { epoch, algorithm, acceptQuorum, members } = this.epoch;
    const { disks: _, ...wanted } = change;
    const isNeedless = isDeepStrictEqual(wanted, {
      fromEpoch: epoch,
      algorithm,
      acceptQuorum,
      members,
      renewed: [],
    });
    if (isNeedless) {
      await this.#steps.take(`nothing under way ${this.#number}`);
      return this.epoch.epoch;
    }
    this.change = change;
    const renewed = change.renewed.map((node) => ` ${node} anew`).join('');
    await this.#steps.take(`change ${this.#number}${renewed}`);
    return this.enter(change);
  }

  /** Carries out the change. */
  enter({ algorithm, acceptQuorum, members, renewed }: EpochChange): number {
    const epoch = this.epoch.epoch + 1;
    const joined = members.filter((node) => !this.epoch.members.includes(node));
    this.epoch = { epoch, algorithm, acceptQuorum, members };
    for (const node of [...joined, ...renewed]) this.learners.delete(node);
    return epoch;
  }
}

/** The steps so far, and what happens to the next ones. */
class Steps {
  readonly taken: string[] = [];
  readonly #plans = new Map<string, () => Promise<void>>();
  readonly #awaited = new Map<string, () => void>();

  async take(step: string): Promise<void> {
    this.taken.push(step);
    this.#awaited.get(step)?.();
    await this.#plans.get(step)?.();
  }

  /** Resolves when that step is among those taken, and everything that follows from it at once has happened. */
  async reached(step: string): Promise<void> {
    if (!this.taken.includes(step)) await new Promise<void>((resolve) => this.#awaited.set(step, resolve));
    await idle();
  }

  /** Makes that step fail from now on. */
  fails(step: string, code: ErrorCode): void {
    this.#plans.set(step, () => Promise.reject(new CodedError(code, `${step} fails`, {})));
  }

  /** Makes that step hang from now on. @returns a function that ends it */
  lasts(step: string): { end: () => void; fail: (code: ErrorCode) => void } {
    let end: () => void = () => undefined;
    let reject: (error: unknown) => void = () => undefined;
    const over = new Promise<void>((resolve, fail) => {
      end = resolve;
      reject = fail;
    });
    over.catch(() => undefined);
    this.#plans.set(step, () => over);
    return { end, fail: (code) => reject(new CodedError(code, `${step} was ended`, {})) };
  }

  /** Calls a function at that step from now on. */
  meets(step: string, event: () => void): void {
    this.#plans.set(step, async () => event());
  }

  succeeds(step: string): void {
    this.#plans.delete(step);
  }

  /** The steps since the last call of this. */
  fresh(): string[] {
    return this.taken.splice(0);
  }
}

/** Renames a folder with everything in it, as a disk does. */
class FolderFileSystem extends MemoryFileSystem {
  readonly #steps: Steps;

  constructor(steps: Steps) {
    super();
    this.#steps = steps;
  }

  override async rename(from: string, to: string): Promise<void> {
    const inside = this.paths().filter((path) => path.startsWith(`${from}/`));
    if (inside.length > 0) await this.#steps.take(`set aside ${from.slice(directory.length + 1)}`);
    for (const path of inside) await super.rename(path, `${to}${path.slice(from.length)}`);
    const isFolder = inside.length > 0 || !this.paths().includes(from);
    if (!isFolder) await super.rename(from, to);
  }
}

/** Members a, b and c with so many groups, and a record in a directory in memory. */
export async function scriptedNodes(groups = 1) {
  const [a, b, c] = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId];
  const members = [a, b, c];
  const steps = new Steps();
  const fileSystem = new FolderFileSystem(steps);
  const up = new Set<NodeId>(members);
  const warnings: string[] = [];
  let disks = 0;
  const clients = Array.from({ length: groups }, (_, number) => new ScriptedGroup(number, steps, members));
  const openDisk = (node: NodeId) => {
    disks += 1;
    const where = { fileSystem, directory: `${directory}/${node}`, clusterId: 'one', node };
    return openNodeDirectory({ ...where, random: seededRandom(disks) });
  };
  const begun = { clusterId: 'one', epoch: 1, algorithm: 'raft', groups, members, joining: [] };
  const { identity } = await openClusterDirectory(fileSystem, directory, begun);
  const record = new ClusterRecord(identity, { fileSystem, directory });
  const warn = (message: string): void => void warnings.push(message);
  const lifecycle = new NodeLifecycle({
    system: {
      get nodes() {
        return [...up];
      },
      isUp: (node) => up.has(node as NodeId),
      async kill(node) {
        await steps.take(`kill ${node}`);
        up.delete(node as NodeId);
      },
      async restart(node) {
        await steps.take(`restart ${node}`);
        up.add(node as NodeId);
        for (const client of clients) client.silent.add(node as NodeId);
      },
      async addNode(node) {
        up.add(node as NodeId);
        await steps.take(`add ${node}`);
      },
      async removeNode(node) {
        await steps.take(`remove ${node}`);
        up.delete(node as NodeId);
      },
    },
    record,
    storage: { fileSystem, directory },
    async openReplicas(node) {
      await steps.take(`open ${node}`);
      const expected = record.identity.disks?.[node];
      const found = await readNodeDirectory({ fileSystem, directory: `${directory}/${node}` });
      if (expected !== undefined && expected !== found?.diskId)
        throw new CodedError('ERR_LOG_CORRUPT', 'it is blank, or another disk', {});
      await openDisk(node);
      for (const client of clients) {
        client.silent.delete(node);
        if (record.identity.joining.includes(node) && expected === undefined) client.learners.add(node);
      }
      await record.noteDisk(node);
    },
    nodeRemoved: (node) => void steps.take(`forget ${node}`),
    warn,
  });
  const epochs = new EpochControl({
    client: (group) => clients[group] as ScriptedGroup,
    record,
    lifecycle,
    clock: systemClock,
    electionTimeoutMs: 300,
    warn,
  });
  for (const node of members) await lifecycle.open(node);
  steps.fresh();
  return {
    epochs,
    steps,
    clients: clients as readonly ScriptedGroup[],
    lifecycle,
    up,
    warnings,
    fileSystem,
    /** The content of `cluster.json`. */
    record: async (): Promise<ClusterIdentity> =>
      (await openClusterDirectory(fileSystem, directory, identity)).identity,
    /** The folders of the nodes, also those that were renamed. */
    folders: async () => (await fileSystem.list(directory)).filter((name) => name !== 'cluster.json').sort(),
  };
}
