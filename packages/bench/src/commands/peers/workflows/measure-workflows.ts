/** The systems for workflows, and the load that the app of each gets. */
import type { JobLoad } from '../jobs/job-system.ts';
import { measureOperation, type Periods } from '../jobs/measure-jobs.ts';
import type { JobRun } from '../jobs/result.ts';
import { dbos } from './dbos.ts';
import { quorateOnLog, quorateOnRows } from './quorate-workflows.ts';
import { restate } from './restate.ts';
import { type RunWorkflow, stepCount } from './workflow-system.ts';

export const workflowSystems = [quorateOnLog, quorateOnRows, dbos, restate];

export type AppRequests = {
  readonly measure: (system: string, place: string, load: JobLoad, periods: Periods) => Promise<JobRun>;
};

/** Runs alone are too few to get the code compiled. */
const warmingClients = 64;

/** @throws CodedError if a run fails or has a wrong result */
export async function measureRuns(
  run: RunWorkflow,
  clients: number,
  { warmUpMs, durationMs }: Periods,
): Promise<JobRun> {
  let count = 0;
  async function runOne(): Promise<void> {
    const input = ++count;
    const result = await run(`run-${input}`, input);
    if (result !== input + stepCount)
      throw new Error(`its result is ${JSON.stringify(result)} instead of ${input + stepCount}`);
  }
  await runOne();
  if (warmUpMs > 0)
    await measureOperation('run', runOne, warmingClients, { warmUpMs: 0, durationMs: 0.75 * warmUpMs });
  return measureOperation('run', runOne, clients, { warmUpMs: 0.25 * warmUpMs, durationMs });
}
