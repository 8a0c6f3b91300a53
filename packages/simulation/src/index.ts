/** The public surface of `@quorate/simulation`. */
import {
  checkInvariants,
  InvariantMemory,
  type NodeView,
  type SafetyProperty,
  safetyProperties,
} from '@quorate/consensus/conformance';

export { type Algorithm, algorithmSource, loadAlgorithm } from './algorithms.ts';
export { type Calmable, calmable } from './circumstances.ts';
export type { StrikeCounts } from './fault-injector.ts';
export { type StrikeKind, strikeKinds } from './fault-plan.ts';
export * from './histories.ts';
export {
  type History,
  type HistoryOperation,
  type OperationKind,
  type OperationOutcome,
  operationAt,
} from './history.ts';
export { HistoryBuilder, type HistoryEvent } from './history-event.ts';
export { historyText, writeHistoryFile } from './history-file.ts';
export { HistoryRecorder, type HistoryRecorderOptions } from './history-recorder.ts';
export {
  type HistoryValue,
  InternedKeys,
  InternedValues,
  integerValues,
  type KeyTable,
  NULL_VALUE,
  numberedKeys,
  type ValueTable,
} from './history-value.ts';
export { type PlantedBug, plantedBugs } from './planted-bugs.ts';
export { readScenario, rewriteScenario, scenarioNames } from './scenario/catalogue.ts';
export { firstDifference, type PlayedTranscript, playTranscript } from './scenario/play.ts';
export type { Transcript } from './scenario/transcript.ts';
export { commandForms } from './scenario/vocabulary.ts';
export { type Shrunk, shrink } from './shrink.ts';
export { type SimulationOptions, type SimulationResult, simulate } from './simulate.ts';
export type { FaultCounts } from './simulated-cluster.ts';
export type { NetworkCounts } from './simulated-network.ts';
export type { CountsByLevel } from './simulated-workload.ts';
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
