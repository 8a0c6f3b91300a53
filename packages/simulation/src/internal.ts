/** `@quorate/simulation/internal`: simulations for Quorate's own tests. They may change in any version. */

export type { Algorithm } from './algorithms.ts';
export { algorithmSource, loadAlgorithm, networkedAlgorithm } from './algorithms.ts';
export { calmable } from './cluster/circumstances.ts';
export { drawWeighted, oneOf, strikeKinds } from './cluster/fault-plan.ts';
export { SimulatedDisk } from './cluster/simulated-disk.ts';
export type { History } from './history/history.ts';
export { operationAt } from './history/history.ts';
export { HistoryBuilder } from './history/history-event.ts';
export { historyText, writeHistoryFile } from './history/history-file.ts';
export { modelNames } from './history/history-models.ts';
export { HistoryRecorder } from './history/history-recorder.ts';
export type { ValueTable } from './history/history-value.ts';
export { NULL_VALUE, numberedKeys } from './history/history-value.ts';
export { type MachinesResult, simulateMachines } from './machines/simulate-machines.ts';
export { readScenario, rewriteScenario, scenarioNames } from './scenario/catalogue.ts';
export { firstDifference, playTranscript } from './scenario/play.ts';
export type { Transcript } from './scenario/transcript.ts';
export type { PlantedBug } from './seeds/planted-bugs.ts';
export { plantedBugs } from './seeds/planted-bugs.ts';
export type { Shrunk } from './seeds/shrink.ts';
export { shrink } from './seeds/shrink.ts';
export type { Machine } from './world/machine.ts';
export type { Process, ProcessOptions } from './world/process.ts';
export { simulatedPostgresUrl } from './world/simulated-postgres.ts';
export { noEtcdFaults, usualEtcdFaults } from './world/simulated-store.ts';
export { World } from './world/world.ts';
