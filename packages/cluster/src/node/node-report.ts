/** What a node tells about itself when it is asked. Asking wakes no group, and the node prepares nothing for it. */

import { Meter } from '@quorate/consensus/client/meter';
import { clientNodeName, controllerActorName } from '@quorate/consensus/format/names';
import type {
  Doubts,
  ModulesMessage,
  ModulesReport,
  NodeFindings,
  NodeMetrics,
  NodeReports,
  NodeRoles,
  ProblemsMessage,
  ReportMessage,
  ServiceFindings,
  SlowSync,
} from '@quorate/consensus/format/node-message';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { unappliedProblem } from '@quorate/consensus/format/unapplied-entry';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import { pageBytes } from '@quorate/consensus/state/pages/page-format';
import { type ActorContext, type Clock, optional, text } from '@quorate/core';
import { errorToData, finite, release } from '@quorate/core/internal';
import { platformOf } from '../platform/platform.ts';
import type { NodeMachines } from './node-machines.ts';
import { Surveyor } from './surveyor.ts';

const controllerMsMax = 60_000;
const slowSyncMsMin = 25;
/** So many last at least 1.6 s, so whoever asks once a second misses none. */
const slowSyncsMax = 64;

/** Adds to the health and the metrics of a node. It is called for each report, so it has to be cheap. */
export type NodeCheck = () => NodeFindings &
  Pick<NodeRoles, 'unheard' | 'hasUnfitDisk' | 'slowness' | 'newGroupsFrom' | 'clients'> & {
    readonly metrics?: Partial<NodeMetrics>;
  };

export class NodeReporter {
  readonly #clock: Clock;
  readonly #countFrom: number;
  readonly #syncs: Meter;
  readonly #slowSyncs: SlowSync[] = [];
  readonly #surveyor = new Surveyor();
  readonly #replicas = new Map<number, OpenedReplica>();
  readonly #checks: NodeCheck[] = [];

  /** @param countFrom the position at which the groups of a restored cluster begin */
  constructor(clock: Clock, countFrom = 0) {
    this.#clock = clock;
    this.#countFrom = countFrom;
    this.#syncs = new Meter(clock.nowMs());
  }

  addCheck(check: NodeCheck): void {
    this.#checks.push(check);
  }

  opened(replica: OpenedReplica): void {
    this.#replicas.set(replica.group, replica);
  }

  closed(group: number): void {
    this.#replicas.delete(group);
  }

  synced(durationMs: number): void {
    this.#syncs.record(this.#clock.nowMs(), durationMs, 1);
    if (durationMs < slowSyncMsMin) return;
    this.#slowSyncs.push([this.#clock.wallMs(), durationMs]);
    if (this.#slowSyncs.length > slowSyncsMax) this.#slowSyncs.shift();
  }

  replicaOf(group: number): OpenedReplica | undefined {
    return this.#replicas.get(group);
  }

  get replicas(): Iterable<OpenedReplica> {
    return this.#replicas.values();
  }

  answer({ type, groups, withSlowSyncs }: ReportMessage): NodeReports['report-metrics'] | NodeRoles {
    if (type === 'report-roles') {
      for (const { replica } of this.#replicas.values()) replica.announceProgress();
      return this.#roles();
    }
    if (withSlowSyncs === true) return { ...this.#metrics(), slowSyncs: [...this.#slowSyncs] };
    if (groups === undefined) return this.#metrics();
    const statuses = Array.from(this.#replicas, ([group, { replica }]) => [group, replica.status()] as const);
    const actorsOf = (group: number) => this.#replicas.get(group)?.state.actorTotals();
    const run = this.#replicas.get(0)?.replica.run;
    const sent = run && { epoch: run.epoch.number, algorithm: run.epoch.algorithm, counts: [...run.sent] };
    const formats = this.#replicas.get(0)?.decision.inUse;
    return {
      ...this.#metrics(),
      survey: {
        ...this.#surveyor.survey(statuses, groups, actorsOf),
        release,
        ...(sent && { sent }),
        sentByType: this.#sentByType(),
        ...(formats && { formats }),
      },
    };
  }

  #sentByType(): [type: string, messages: number, bytes: number][] {
    const sums = new Map<string, [string, number, number]>();
    for (const { replica } of this.#replicas.values()) {
      for (const [type, tally] of replica.run.tallies) {
        const [, messages = 0, bytes = 0] = sums.get(type) ?? [];
        sums.set(type, [type, messages + tally.messages, bytes + tally.bytes]);
      }
    }
    return [...sums.values()];
  }

  /** All groups share it, and every node has group 0. */
  get #log(): OpenedReplica['log'] | undefined {
    return this.#replicas.get(0)?.log;
  }

  #metrics(): NodeMetrics {
    const sums = { leaders: 0, failedReplicas: 0, appliedCommands: 0, mailboxDepth: 0, unappliedBytes: 0 };
    const onDisk = { databaseBytes: 0, databaseUnsavedBytes: 0 };
    for (const { replica, state } of this.#replicas.values()) {
      onDisk.databaseBytes += (state.pages?.count ?? 0) * pageBytes;
      onDisk.databaseUnsavedBytes += state.pages?.unmergedBytes ?? 0;
      const { role, position, mailboxDepth } = replica.status();
      if (role === 'leader') sums.leaders += 1;
      if (role === 'failed') sums.failedReplicas += 1;
      sums.appliedCommands += Math.max(0, position - this.#countFrom);
      sums.mailboxDepth += mailboxDepth;
      sums.unappliedBytes += replica.unappliedBytes;
    }
    const metrics: NodeMetrics = {
      replicas: this.#replicas.size,
      ...sums,
      ...(onDisk.databaseBytes > 0 && onDisk),
      unsyncedBytes: this.#log?.status.pendingBytes ?? 0,
      syncingForMs: this.#log?.writingForMs ?? 0,
      syncs: this.#syncs.read(this.#clock.nowMs()),
    };
    for (const check of this.#checks) Object.assign(metrics, check().metrics);
    return metrics;
  }

  #roles(): NodeRoles {
    const [voting, learning, failed]: [number[], number[], number[]] = [[], [], []];
    const leading: NodeRoles['leading'][number][] = [];
    const progress: [number, number, number][] = [];
    let failure: NodeRoles['failure'] = null;
    let machineProblem: string | undefined;
    let conversionProblem: string | undefined;
    let applyProblem: string | undefined;
    let saveFailure: string | undefined;
    let receiveFailure: string | undefined;
    for (const [group, { replica, state }] of this.#replicas) {
      const status = replica.status();
      const { role, acceptQuorum, members } = status;
      (role === 'failed' ? failed : role === 'learner' ? learning : voting).push(group);
      progress.push([group, status.appliedIndex, lastIndexWithoutGap(replica.run)]);
      if (role === 'leader')
        leading.push([
          group,
          acceptQuorum ?? majoritySize(members.length),
          state.version,
          state.servedVersions,
          members,
        ]);
      failure ??= status.failure ?? null;
      if (role === 'leader') machineProblem ??= state.machineProblem;
      if (role === 'leader')
        applyProblem ??= unappliedProblem(group, state.appliedIndex, replica.applyQueue.waitingForMs);
      conversionProblem ??= state.conversionProblem;
      saveFailure ??= replica.saveFailure;
      receiveFailure ??= replica.exchange.receiveFailure;
    }
    const found = this.#checks.map((check) => check());
    found.push({ problems: shortageProblems(this.#clock) });
    if (machineProblem !== undefined) found.push({ problems: [machineProblem] });
    if (conversionProblem !== undefined) found.push({ problems: [conversionProblem] });
    if (applyProblem !== undefined) found.push({ problems: [applyProblem] });
    if (saveFailure !== undefined) found.push({ problems: [`cannot save a database (${saveFailure})`] });
    if (receiveFailure !== undefined)
      found.push({ problems: [`has failed to receive a snapshot that it needs (${receiveFailure})`] });
    const newGroupsFrom = found.find((one) => one.newGroupsFrom !== undefined)?.newGroupsFrom;
    const slowness = found.find((one) => one.slowness !== undefined)?.slowness;
    const [quorumRoundTripMs] = found.flatMap(({ metrics }) => metrics?.quorumRoundTripMs ?? []);
    const clients = found.find((one) => one.clients !== undefined)?.clients;
    const troubledRuns = leading.flatMap(
      ([group]) => this.#replicas.get(group)?.state.actorTotals()?.troubledRuns ?? [],
    );
    return {
      voting,
      leading,
      learning,
      failed,
      failure,
      progress,
      wallMs: this.#clock.wallMs(),
      syncingForMs: this.#log?.writingForMs ?? 0,
      unheard: found.flatMap(({ unheard = [] }) => unheard),
      ...(found.some(({ hasUnfitDisk }) => hasUnfitDisk) && { hasUnfitDisk: true }),
      ...(newGroupsFrom !== undefined && { newGroupsFrom }),
      ...(slowness !== undefined && { slowness }),
      ...(quorumRoundTripMs !== undefined && { quorumRoundTripMs }),
      ...(clients !== undefined && { clients }),
      ...(troubledRuns.length > 0 && { troubledRuns }),
      problems: found.flatMap(({ problems = [] }) => problems),
      warnings: found.flatMap(({ warnings = [] }) => warnings),
    };
  }
}

/** For the health of the node that has this clock. */
export function shortageProblems(clock: Clock): string[] {
  const shortage = platformOf(clock).shortage?.();
  return shortage === undefined ? [] : [shortage];
}

/** @throws CodedError ERR_FRAME_INVALID */
export async function modulesOf(
  message: ModulesMessage,
  {
    machines,
    protocols,
  }: {
    readonly machines?: Pick<NodeMachines, 'keys' | 'versionsOf'> | undefined;
    readonly protocols?: ReadonlyMap<string, string> | undefined;
  },
  rest: () => Pick<ModulesReport, 'actors' | 'failure'>,
): Promise<ModulesReport> {
  const key = optional(text(128))(message.key, 'key');
  const versions = key === undefined ? null : await machines?.versionsOf(key);
  const asked = message.withProtocols === true && protocols && { protocols: [...protocols.keys()] };
  return { keys: machines?.keys() ?? null, versions: versions ?? null, ...asked, ...rest() };
}

/** Asks the controller in the app's thread, which other processes cannot reach. @throws CodedError as an ask */
export async function problemsOf(
  message: ProblemsMessage,
  context: Pick<ActorContext, 'actor'>,
): Promise<unknown> {
  const timeoutMs = Math.min(Math.max(1, finite(message.timeoutMs, 'timeoutMs')), controllerMsMax);
  // The services may use all the time that they get, and the answer still has to travel.
  const found = await context
    .actor<number, ServiceFindings | null>(`${clientNodeName}/${controllerActorName}`)
    .ask(timeoutMs / 2, { timeoutMs });
  return found;
}

/** The answer of a node. */
export function doubtsOf(opened: Iterable<OpenedReplica>): Doubts {
  const running = [...opened].filter(({ replica }) => !replica.hasFailed);
  const mismatch = running
    .map(({ group, replica }) => (group < groupsMax ? replica.repair.leftOutFor : undefined))
    .find((error) => error !== undefined);
  return {
    mismatch: mismatch && errorToData(mismatch),
    isAnyInDoubt: running.some(({ replica }) => replica.repair.isInDoubt),
  };
}

/** Under Multi-Paxos a replica accepts new entries while it lacks earlier ones, without which it can apply none. */
function lastIndexWithoutGap({ protocol, protocolState }: OpenedReplica['replica']['run']): number {
  const { commitIndex, lastIndex } = protocol.status(protocolState);
  if (lastIndex <= commitIndex) return lastIndex;
  const held = protocol.inspect(protocolState).entriesAbove(commitIndex);
  return held.length < lastIndex - commitIndex ? commitIndex : lastIndex;
}
