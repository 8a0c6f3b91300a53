/** The app of one system. It has a process of its own, because the async hooks of one library would slow the others. */
import { invariant } from '@quorate/core';
import { answerRequests } from '../../../platform/called-process.ts';
import { type AppRequests, measureRuns, workflowSystems } from './measure-workflows.ts';

answerRequests({
  async measure(name, place, { operation, clients }, periods) {
    const system = workflowSystems.find((one) => one.name === name);
    invariant(system !== undefined, 'both processes have the same systems');
    return measureRuns(await system.openApp(place, operation), clients, periods);
  },
} satisfies AppRequests);
