/** The public surface of `@quorate/consensus`. */
export { CodedError, type ErrorCode, hasCode } from '@quorate/core';
export { algorithms, loadProtocol } from './algorithm.ts';
export { Client, type ClientOptions } from './client/client.ts';
export type { QueryOptions } from './client/queries.ts';
export { Session } from './client/session.ts';
export { defaultSessionLimitsOfClient, type SessionLimitsOfClient } from './client/session-limits.ts';
export { type CallOptions, timeoutMsOf } from './client/waiting-call.ts';
export { backUp } from './cluster/backup/back-up.ts';
export type { BackupSummary } from './cluster/backup/manifest.ts';
export { type NeededFile, registerNeededFiles } from './cluster/backup/needed-files.ts';
export type {
  BackupOptions,
  BackupProgress,
  RestoreOptions,
  RestoreProgress,
} from './cluster/backup/options.ts';
export type { RestoreSummary } from './cluster/backup/restore.ts';
export { Cluster } from './cluster/cluster.ts';
export { type ControlledService, Controller, registerService } from './cluster/controller.ts';
export type { ClusterFaults, LinkFault } from './cluster/faults.ts';
export { inspectDirectory } from './cluster/inspection/inspect-directory.ts';
export type { DirectoryReport } from './cluster/inspection/report.ts';
export { registerStateMachine } from './cluster/machine-modules.ts';
export type { ClusterEvents } from './cluster/monitoring/cluster-events.ts';
export type { ClusterHealth } from './cluster/monitoring/cluster-health.ts';
export type { ClusterLogger } from './cluster/monitoring/cluster-log.ts';
export type { ClusterMetrics } from './cluster/monitoring/cluster-monitor.ts';
export { nodeArgument } from './cluster/node-argument.ts';
export { NodeLifecycle } from './cluster/node-lifecycle.ts';
export type { ClusterOptions, ClusterStorage } from './cluster/options.ts';
export type { RestartOptions } from './cluster/restart-options.ts';
export { checkSpawn } from './cluster/service-spawner.ts';
export { clockRateRatioMax } from './format/clock-bound.ts';
export type { FirstEpoch } from './format/epoch.ts';
export {
  type ClientMessage,
  type Consistency,
  consistencies,
  type MemberStatus,
  type ReplicaMessage,
  type ReplicaStatus,
} from './format/message.ts';
export { decodeClientMessage, decodeReplicaMessage } from './format/message-codec.ts';
export { nodeActorName, replicaActorName } from './format/names.ts';
export type { NodeMetrics, OperationMetrics } from './format/node-message.ts';
export { decodePayload } from './format/payload.ts';
export { defaultTuning, type ReplicaTuning } from './format/tuning.ts';
export type { ChangeOptions, ChangeProgress } from './groups/change-options.ts';
export { type ClusterStatus, type NodeStatus, statusOf, votersOf } from './groups/cluster-status.ts';
export type { EpochOrder } from './groups/epoch-order.ts';
export type { Group } from './groups/group.ts';
export type { GroupSource } from './groups/group-source.ts';
export { type GroupMachines, NamedGroups, type OpenGroupOptions } from './groups/named-groups.ts';
export {
  type ActorSource,
  defineServiceActor,
  type MemorySaving,
  type ServiceActorDefinition,
  type ServiceActors,
  type ServiceContext,
  type ServiceMemory,
  type SpawnServiceOptions,
  serviceActorsOf,
} from './groups/service-actor.ts';
export type { HandOver, HandOverStep } from './groups/service-hand-over.ts';
export { openClusterDirectory } from './membership/cluster-directory.ts';
export { ClusterRecord } from './membership/cluster-record.ts';
export { EpochControl } from './membership/epoch-control.ts';
export { multiPaxos } from './multi-paxos/multi-paxos.ts';
export { type DiskTraceLine, traceNowMs } from './node/disk-trace.ts';
export { type OpenNodeOptions, openNode } from './node/open-node.ts';
export { ServiceHost } from './node/service-host.ts';
export type * from './protocol.ts';
export { isMajority, majorityReached, majoritySize } from './quorum/majority.ts';
export { raft } from './raft/raft.ts';
export type { OpenedReplica } from './replica/open-replica.ts';
export { SnapshotMap } from './state/snapshot-map.ts';
export { restoreTables, snapshotTables } from './state/snapshot-tables.ts';
export { SortedMap } from './state/sorted-map.ts';
export {
  type AnswerOf,
  type ApplyContext,
  type CommandContext,
  type CommandOf,
  type Digest,
  defineStateMachine,
  NotYet,
  type QueryOf,
  type ResultOf,
  type SnapshotBytes,
  type StateMachine,
  type StateMachineDefinition,
  type StateMachineOptions,
  type Topic,
  type WakeContext,
} from './state-machine.ts';
