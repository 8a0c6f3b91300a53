/** `@quorate/simulation/internal`: simulations for Quorate's own tests. They may change in any version. */

export { SimulatedEtcd } from './etcd/simulated-etcd.ts';
export { noEtcdFaults, usualEtcdFaults } from './etcd/simulated-store.ts';
export { type MachinesResult, simulateMachines } from './machines/simulate-machines.ts';
export {
  interruptJoins,
  interruptTakeover,
  reloadProcesses,
  simulateProcesses,
  withWorkers,
} from './processes/simulate-processes.ts';
