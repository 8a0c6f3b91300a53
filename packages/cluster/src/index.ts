/** The public surface of `quorate`. */
export * from '@quorate/consensus';
export type { EtcdOptions, EtcdTls } from '@quorate/storage/stores/etcd-options';
export type { PostgresOptions } from '@quorate/storage/stores/postgres-options';
export { registerStateMachine } from './app/app-modules.ts';
export type { ClusterEvents } from './app/cluster-events.ts';
export type { ClusterFaults, LinkFault } from './app/faults.ts';
export { Cluster } from './cluster.ts';
export type { ChangeOptions, ChangeProgress } from './groups/change-options.ts';
export type { ClusterStatus, NodeStatus } from './groups/cluster-status.ts';
export type { EpochOrder } from './groups/epoch-order.ts';
export type { Group } from './groups/group.ts';
export type { GroupSource } from './groups/group-source.ts';
export type { OpenGroupOptions } from './groups/named-groups.ts';
export {
  type ActorSource,
  defineServiceActor,
  type MemorySaving,
  type ServiceActorDefinition,
  type ServiceActors,
  type ServiceContext,
  type ServiceMemory,
  type SpawnServiceOptions,
} from './groups/service-actor.ts';
export type { HandOver, HandOverStep } from './groups/service-hand-over.ts';
export {
  type ControlledService,
  type NeededFile,
  registerNeededFiles,
  registerService,
} from './groups/service-registry.ts';
export type { BackupSummary } from './maintenance/backup/manifest.ts';
export type {
  BackupOptions,
  BackupProgress,
  EtcdBackupOptions,
  EtcdRestoreOptions,
  PostgresBackupOptions,
  PostgresRestoreOptions,
  RestoreOptions,
  RestoreProgress,
  StoreBackupOptions,
  StoreRestoreOptions,
} from './maintenance/backup/options.ts';
export type { RestoreSummary } from './maintenance/backup/restore.ts';
export type { SplitSummary } from './maintenance/move/split.ts';
export type { ClusterHealth } from './monitoring/cluster-health.ts';
export type { ClusterMetrics } from './monitoring/cluster-monitor.ts';
export type { ReadyOptions } from './monitoring/readiness.ts';
export type { ConnectOptions } from './options/connect-options.ts';
export type { EtcdStorage, PostgresStorage } from './options/instance-options.ts';
export type { ClusterLogger } from './options/log-option.ts';
export type { NetworkOptions, TlsOptions } from './options/network-options.ts';
export type { ClusterOptions, ClusterStorage } from './options/options.ts';
export type { RestartOptions } from './options/restart-options.ts';
export type { InstanceStatus } from './store/format/messages.ts';
