/** The public surface of `@quorate/consensus`. */
export { CodedError, type ErrorCode, hasCode } from '@quorate/core';
export { algorithms, loadProtocol } from './cluster/algorithm.ts';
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
export type { ChangeOptions, ChangeProgress } from './cluster/change-options.ts';
export { Client, type ClientOptions } from './cluster/client.ts';
export { Cluster } from './cluster/cluster.ts';
export { openClusterDirectory } from './cluster/cluster-directory.ts';
export type { ClusterEvents } from './cluster/cluster-events.ts';
export type { ClusterHealth } from './cluster/cluster-health.ts';
export type { ClusterLogger } from './cluster/cluster-log.ts';
export type { ClusterMetrics } from './cluster/cluster-monitor.ts';
export { ClusterRecord } from './cluster/cluster-record.ts';
export { type ClusterStatus, type NodeStatus, statusOf, votersOf } from './cluster/cluster-status.ts';
export { type ControlledService, Controller, registerService } from './cluster/controller.ts';
export { type DiskTraceLine, traceNowMs } from './cluster/disk-trace.ts';
export { EpochControl } from './cluster/epoch-control.ts';
export type { EpochOrder } from './cluster/epoch-order.ts';
export type { ClusterFaults, LinkFault } from './cluster/faults.ts';
export type { Group } from './cluster/group.ts';
export type { GroupSource } from './cluster/group-source.ts';
export type { HandOver, HandOverStep } from './cluster/hand-over.ts';
export { inspectDirectory } from './cluster/inspection/inspect-directory.ts';
export type { DirectoryReport } from './cluster/inspection/report.ts';
export { registerStateMachine } from './cluster/machine-modules.ts';
export type { OperationMetrics } from './cluster/meter.ts';
export { type GroupMachines, NamedGroups, type OpenGroupOptions } from './cluster/named-groups.ts';
export { nodeArgument } from './cluster/node-argument.ts';
export { NodeLifecycle } from './cluster/node-lifecycle.ts';
export type { NodeMetrics } from './cluster/node-report.ts';
export type { ClusterOptions, ClusterStorage } from './cluster/options.ts';
export type { QueryOptions } from './cluster/queries.ts';
export type { RestartOptions } from './cluster/restart-options.ts';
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
} from './cluster/service-actor.ts';
export { ServiceHost } from './cluster/service-host.ts';
export { checkSpawn } from './cluster/service-spawner.ts';
export { Session } from './cluster/session.ts';
export { defaultSessionLimitsOfClient, type SessionLimitsOfClient } from './cluster/session-limits.ts';
export { type CallOptions, timeoutMsOf } from './cluster/waiting-call.ts';
export { multiPaxos } from './multi-paxos/multi-paxos.ts';
export type * from './protocol.ts';
export { isMajority, majorityReached, majoritySize } from './quorum/majority.ts';
export { raft } from './raft/raft.ts';
export { clockRateRatioMax } from './replica/clock-bound.ts';
export {
  type ClientMessage,
  type Consistency,
  consistencies,
  type MemberStatus,
  type ReplicaMessage,
  type ReplicaStatus,
} from './replica/message.ts';
export { decodeClientMessage, decodeReplicaMessage } from './replica/message-codec.ts';
export { nodeActorName, type OpenNodeOptions, openNode } from './replica/open-node.ts';
export { type FirstEpoch, type OpenedReplica, replicaActorName } from './replica/open-replica.ts';
export { decodePayload } from './replica/payload.ts';
export { defaultTuning, type ReplicaTuning } from './replica/tuning.ts';
export { SnapshotMap } from './snapshot-map.ts';
export { restoreTables, snapshotTables } from './snapshot-tables.ts';
export { SortedMap } from './sorted-map.ts';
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
