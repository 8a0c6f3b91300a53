/** `@quorate/simulation/internal`: simulations for Quorate's own tests. They may change in any version. */
export {
  interruptJoins,
  interruptTakeover,
  reloadProcesses,
  simulateProcesses,
  withWorkers,
} from './processes/simulate-processes.ts';
