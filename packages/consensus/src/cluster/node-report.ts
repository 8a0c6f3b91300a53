/** What a node tells about itself when it is asked. Asking wakes no group, and the node prepares nothing for it. */
import type { Clock, ErrorCode } from '@quorate/core';
import { majoritySize } from '../quorum/majority.ts';
import type { OpenedReplica } from '../replica/open-replica.ts';
import { Meter, type OperationMetrics } from './meter.ts';

/** The numbers of one node, over all of its groups. Totals begin anew when its thread does. */
export interface NodeMetrics {
  readonly replicas: number;
  /** Replicas that lead their group. */
  readonly leaders: number;
  /** Replicas that have stopped for good. */
  readonly failedReplicas: number;
  /** Commands in the states of its replicas, from all clients and all earlier runs; after a restore, those since. */
  readonly appliedCommands: number;
  /** Messages that wait for its replicas. */
  readonly mailboxDepth: number;
  /** Committed, and not applied yet. */
  readonly unappliedBytes: number;
  /** Appended to the log, and not durable yet. */
  readonly unsyncedBytes: number;
  /** How long the write under way has taken so far; 0 if there is none. */
  readonly syncingForMs: number;
  /** The writes to the log, each with its `fdatasync`. */
  readonly syncs: OperationMetrics;
}

/** The part that a node takes in each group. */
export interface NodeRoles {
  /** Groups in which it has a vote and has not failed. */
  readonly voting: readonly number[];
  /** Groups that it leads, each with the number of voters that a commit needs, and the version in force. */
  readonly leading: readonly (readonly [group: number, quorum: number, version: number])[];
  /** Groups in which it has no vote. */
  readonly learning: readonly number[];
  readonly failed: readonly number[];
  /** Of the first replica that has failed. */
  readonly failure: { readonly code: ErrorCode; readonly message: string } | null;
  readonly syncingForMs: number;
}

/** The answer to each question. */
export interface NodeReports {
  readonly 'report-metrics': NodeMetrics;
  readonly 'report-roles': NodeRoles;
}

/** From the app's thread to a node. */
export interface ReportMessage {
  readonly type: keyof NodeReports;
}

export class NodeReporter {
  readonly #clock: Clock;
  readonly #countFrom: number;
  readonly #syncs: Meter;
  readonly #replicas = new Map<number, OpenedReplica>();

  /** @param countFrom the position at which the groups of a restored cluster begin */
  constructor(clock: Clock, countFrom = 0) {
    this.#clock = clock;
    this.#countFrom = countFrom;
    this.#syncs = new Meter(clock.nowMs());
  }

  opened(replica: OpenedReplica): void {
    this.#replicas.set(replica.group, replica);
  }

  closed(group: number): void {
    this.#replicas.delete(group);
  }

  synced(durationMs: number): void {
    this.#syncs.record(this.#clock.nowMs(), durationMs, 1);
  }

  get replicas(): Iterable<OpenedReplica> {
    return this.#replicas.values();
  }

  answer({ type }: ReportMessage): NodeMetrics | NodeRoles {
    return type === 'report-metrics' ? this.#metrics() : this.#roles();
  }

  /** All groups share it, and every node has group 0. */
  get #log(): OpenedReplica['log'] | undefined {
    return this.#replicas.get(0)?.log;
  }

  #metrics(): NodeMetrics {
    const sums = { leaders: 0, failedReplicas: 0, appliedCommands: 0, mailboxDepth: 0, unappliedBytes: 0 };
    for (const { replica } of this.#replicas.values()) {
      const { role, position, mailboxDepth } = replica.status();
      if (role === 'leader') sums.leaders += 1;
      if (role === 'failed') sums.failedReplicas += 1;
      sums.appliedCommands += Math.max(0, position - this.#countFrom);
      sums.mailboxDepth += mailboxDepth;
      sums.unappliedBytes += replica.unappliedBytes;
    }
    return {
      replicas: this.#replicas.size,
      ...sums,
      unsyncedBytes: this.#log?.status.pendingBytes ?? 0,
      syncingForMs: this.#log?.writingForMs ?? 0,
      syncs: this.#syncs.read(this.#clock.nowMs()),
    };
  }

  #roles(): NodeRoles {
    const [voting, learning, failed]: [number[], number[], number[]] = [[], [], []];
    const leading: [number, number, number][] = [];
    let failure: NodeRoles['failure'] = null;
    for (const [group, { replica, state }] of this.#replicas) {
      const status = replica.status();
      const { role, acceptQuorum, members } = status;
      (role === 'failed' ? failed : role === 'learner' ? learning : voting).push(group);
      if (role === 'leader')
        leading.push([group, acceptQuorum ?? majoritySize(members.length), state.version]);
      failure ??= status.failure ?? null;
    }
    return { voting, leading, learning, failed, failure, syncingForMs: this.#log?.writingForMs ?? 0 };
  }
}
