/** `@quorate/simulation/internal`: simulations for Quorate's own tests. They may change in any version. */

export { networkedAlgorithm } from './algorithms.ts';
export { drawWeighted, oneOf } from './cluster/fault-plan.ts';
export { SimulatedDisk } from './cluster/simulated-disk.ts';
export type { SimulatedInstance } from './etcd/instance.ts';
export { type InstancesRun, simulateInstances } from './etcd/simulate-instances.ts';
export { type MachinesResult, simulateMachines } from './machines/simulate-machines.ts';
export {
  interruptJoins,
  interruptTakeover,
  reloadProcesses,
  simulateProcesses,
  withWorkers,
} from './processes/simulate-processes.ts';
export type { Machine } from './world/machine.ts';
export type { Process, ProcessOptions } from './world/process.ts';
export { SimulatedEtcd } from './world/simulated-etcd.ts';
export { simulatedPostgresUrl } from './world/simulated-postgres.ts';
export { noEtcdFaults, usualEtcdFaults } from './world/simulated-store.ts';
export { World } from './world/world.ts';
