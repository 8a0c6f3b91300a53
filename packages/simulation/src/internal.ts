/** `@quorate/simulation/internal`: simulations for Quorate's own tests. They may change in any version. */

export { type InstancesRun, simulateInstances } from './etcd/simulate-instances.ts';
export { SimulatedEtcd } from './etcd/simulated-etcd.ts';
export type { SimulatedInstance } from './etcd/simulated-instance.ts';
export { noEtcdFaults, usualEtcdFaults } from './etcd/simulated-store.ts';
export { type MachinesResult, simulateMachines } from './machines/simulate-machines.ts';
export {
  interruptJoins,
  interruptTakeover,
  reloadProcesses,
  simulateProcesses,
  withWorkers,
} from './processes/simulate-processes.ts';
