/** What a library needs of a cluster to keep its state in a group of its own. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { MemberStatus } from '@quorate/consensus/format/message';
import type { AnyDefinition, StateMachineDefinition } from '@quorate/consensus/state-machine';
import type { Clock } from '@quorate/core';
import type { Group } from './group.ts';
import type { OpenGroupOptions } from './named-groups.ts';

/** What a cluster can do for a service. */
export interface Capabilities {
  /** Whether the nodes have disks, with a reserve that lets a service open when they are full. */
  readonly hasDisks: boolean;
  /** Whether the nodes reach each other, so that data can be placed on some of them. */
  readonly hasPeers: boolean;
  /** Whether a path means the same file to every caller and node. */
  readonly sharesPaths: boolean;
  /** Whether a lease outlasts the processes of the app, because its time passes only while one of them runs. */
  readonly pausesLeases: boolean;
  /** A limit on an encoded command in addition to that on every message, or infinity. */
  readonly commandBytesMax: number;
  /** A fresh random string on each call. */
  nonce(): string;
  /** Emits the cluster's `warning` event. */
  warn(message: string): void;
}

/** A `Cluster`, a simulated one, or an app's wrapper of either. Apps implement this, so new members must be optional. */
export interface GroupSource {
  /** The clock of the client. */
  readonly clock: Clock;
  /** See `Cluster.leaseSlackMs`. Default 0. */
  readonly leaseSlackMs?: number;
  /** Whether etcd or PostgreSQL keeps the log, so that there is one node, without peers or a disk. Default false. */
  readonly isOnStore?: boolean;
  /** Only for what differs from the cluster that `stopped` belongs to. */
  readonly environment?: Partial<Capabilities>;
  /**
   * Aborted when the cluster stops. Its reason is a `CodedError` with the code `ERR_STOPPED`. A wrapper must expose the
   * cluster's own signal, because the services identify the cluster by it.
   */
  readonly stopped: AbortSignal;
  /** The members of the cluster, and for how long each has not taken part. Wakes no idle group. */
  members(options?: CallOptions): Promise<readonly MemberStatus[]>;
  /**
   * Opens the group of this name, and creates it if there is none. The same name gives the same object.
   */
  openGroup<D extends AnyDefinition = StateMachineDefinition>(
    name: string,
    options: OpenGroupOptions,
  ): Promise<Pick<Group<D>, 'propose' | 'query' | 'session' | 'status' | 'reconfigure' | 'followVersion'>>;
}
