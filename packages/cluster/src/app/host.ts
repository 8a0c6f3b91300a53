/** The nodes of a cluster as an app sees them, whether they run in its own process or in another. */

import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { SpawnMessage } from '@quorate/consensus/format/node-message';
import type { Addresses } from '@quorate/consensus/format/roster';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import type { CodedError, NodeId, NodeInspection } from '@quorate/core';
import type { GuestVersions } from '../format/guest-versions.ts';
import type { AdminOperation } from '../groups/admin-operation.ts';
import type { ChangeOptions } from '../groups/change-options.ts';
import type { NodeThreads } from '../groups/cluster-status.ts';
import type { Environment } from '../groups/environment.ts';
import type { ServiceMemory } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import type { ClusterIdentity } from '../membership/cluster-directory.ts';
import type { Change } from '../membership/member-change.ts';
import type { Nodes } from '../membership/nodes.ts';
import type { CheckedNetwork } from '../options/network-options.ts';
import type { FaultsParts } from './faults.ts';
import type { MemorySources } from './service-memories.ts';

/** One `Cluster.spawn`: what the nodes run, and the parts that run in the caller's process. */
export interface Service {
  readonly message: SpawnMessage;
  readonly handOver: HandOverStep | undefined;
  readonly memory: ServiceMemory | undefined;
}

export type { Change };

/** The calls that need the process with the nodes. */
export interface HostCalls {
  /** Runs the actor on every node. If the name runs already, it keeps its module and argument. */
  spawn(service: Service, operation: AdminOperation): Promise<void>;
  /** What a backup has to save of the memory of service actors. */
  memories(): Promise<MemorySources>;
  /** @returns the number of the new epoch */
  change(change: Change, options: ChangeOptions): Promise<number>;
  inspect(node: string): Promise<NodeInspection>;
}

/** The part that a process takes in a cluster with addresses. */
export interface ProcessRole
  extends Pick<Environment, 'hasNamedClients' | 'restriction' | 'lacksOnServices' | 'revocation'> {
  /** The members that run in this process, or in the owner of its shared directory. A client has none. */
  readonly ownMembers: readonly NodeId[];
  readonly hasClientSecret: boolean;
}

/** What is known of the cluster without asking anyone. */
export interface HostView {
  readonly identity: Pick<
    ClusterIdentity,
    'clusterId' | 'groups' | 'epoch' | 'algorithm' | 'members' | 'addresses'
  >;
  readonly tuning: Pick<ReplicaTuning, 'electionTimeoutMs' | 'heartbeatMs' | 'isNetworked'>;
  readonly nodes: NodeThreads & Pick<Nodes, 'isOpen' | 'outageOf'> & { readonly blocked?: readonly NodeId[] };
  /** The nodes that run in this process. */
  readonly here: readonly NodeId[];
  /** The URLs of the state machines that the nodes have, by key. */
  readonly modules: ReadonlyMap<string, string>;
  /** Whether this process has no directory, and so cannot give any node a module. Default false. */
  readonly isOnlyClient?: boolean;
  /** Whether this instance on a store runs a command, and not the app. Default false. */
  readonly isTool?: boolean;
  /** Set if the nodes of this directory are members with addresses. */
  readonly network?:
    | Pick<CheckedNetwork, 'addresses' | 'here' | 'secrets' | 'tls' | 'clientsFile'>
    | undefined;
  /** Set if this process reaches members by their addresses. */
  readonly role?: ProcessRole | undefined;
  /** With addresses: what an unfinished change of members has left, in sentences for `health()`. */
  problems?(): readonly string[];
  /** What to do, while this process is only a client and reaches no member. */
  readonly isolationNote?: string | undefined;
}

export interface Host extends HostView, HostCalls {
  /** Undefined unless real threads run the nodes in this process. */
  readonly faults?: FaultsParts | undefined;
  /** In the owner of a shared directory: the names of the service actors, including those that guests have spawned. */
  readonly sharedActors?: readonly string[] | undefined;
  /** Whether all nodes and all callers are in this process. Default false. */
  readonly isSelfContained?: boolean;
  /** See `Environment.loadingNote`. */
  readonly loadingNote?: string | undefined;
  /** For the nodes of a shared directory, which upgrade nothing before the first call. */
  noteGuests?(guests: GuestVersions): void;
  /** Called when a replica has failed. */
  replicaFailed?(): void;
  /** Called with each status that a replica of group 0 reports. */
  firstGroupReported?(status: ReplicaStatus): void;
  /** Called with each status of any group. */
  groupReported?(status: ReplicaStatus): void;
  /** Called with the addresses of all nodes, whenever a member has told them. */
  addressesLearned?(addresses: Addresses): void;
  /** Loads a state machine to learn the versions that it serves, its own last. @throws CodedError ERR_MODULE_INVALID */
  versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]>;
  /** Lets the nodes open the groups with this key. If they have a module for it already, they keep that one. */
  supply(key: string, module: string): void;
  /** Cancels the changes in progress before it returns its promise. */
  stop(error: CodedError): Promise<void>;
}
