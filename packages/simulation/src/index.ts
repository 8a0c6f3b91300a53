/** The public surface of `@quorate/simulation`. */
import {
  checkInvariants,
  InvariantMemory,
  type NodeView,
  type SafetyProperty,
  safetyProperties,
} from '@quorate/consensus/conformance';

export {
  type ActorSimulation,
  type ActorSimulationOptions,
  type ActorSimulationResult,
  simulateActors,
} from './actors/simulate-actors.ts';
export { type Algorithm, algorithmSource, loadAlgorithm } from './algorithms.ts';
export { type Calmable, calmable } from './cluster/circumstances.ts';
export type { StrikeCounts } from './cluster/fault-injector.ts';
export { type StrikeKind, strikeKinds } from './cluster/fault-plan.ts';
export type { FaultCounts } from './cluster/simulated-cluster.ts';
export type { NetworkCounts } from './cluster/simulated-network.ts';
export * from './histories.ts';
export {
  type History,
  type HistoryOperation,
  type OperationKind,
  type OperationOutcome,
  operationAt,
} from './history/history.ts';
export { HistoryBuilder, type HistoryEvent } from './history/history-event.ts';
export { historyText, writeHistoryFile } from './history/history-file.ts';
export { HistoryRecorder, type HistoryRecorderOptions } from './history/history-recorder.ts';
export {
  type HistoryValue,
  InternedKeys,
  InternedValues,
  integerValues,
  type KeyTable,
  NULL_VALUE,
  numberedKeys,
  type ValueTable,
} from './history/history-value.ts';
export { readScenario, rewriteScenario, scenarioNames } from './scenario/catalogue.ts';
export { firstDifference, type PlayedTranscript, playTranscript } from './scenario/play.ts';
export type { Transcript } from './scenario/transcript.ts';
export { commandForms } from './scenario/vocabulary.ts';
export { type PlantedBug, plantedBugs } from './seeds/planted-bugs.ts';
export { type Shrunk, shrink } from './seeds/shrink.ts';
export { type SimulationOptions, type SimulationResult, simulate } from './seeds/simulate.ts';
export type { CountsByLevel } from './seeds/simulated-workload.ts';
export type { ClusterSimulationOptions } from './workload/options.ts';
export type { Release } from './workload/releases.ts';
export type { ScriptedFaults } from './workload/scripted-faults.ts';
export {
  type ClusterSimulationResult,
  SimulationFailure,
  simulateCluster,
} from './workload/simulate-cluster.ts';
export type { WorkloadClient } from './workload/workload-client.ts';
export type { WorkloadCluster } from './workload/workload-cluster.ts';
export { checkInvariants, InvariantMemory, type NodeView, type SafetyProperty, safetyProperties };
