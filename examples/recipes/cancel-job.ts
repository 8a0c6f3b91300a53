/** Runs the jobs of reports, and cancels one whether or not its task has begun. */
import type { ActorSource } from 'quorate';
import { DurableActors, defineTask, Jobs } from 'quorate/services';
import report, { renderUrl } from './report.ts';

type Render = (id: string, signal: AbortSignal) => Promise<void>;

export async function openReports(cluster: ActorSource, render: Render) {
  const jobs = await Jobs.open(cluster, { work: [] });
  const reports = await DurableActors.open(cluster, 'report', report, { jobs });

  const task = defineTask(async (id: string, { jobId = '', signal }) => {
    if (await reports.at(id).begin(jobId)) await render(id, signal);
  });
  await Jobs.open(cluster, { work: ['reports'], threads: false, modules: { [renderUrl.href]: task } });

  async function cancel(id: string): Promise<void> {
    const jobId = await reports.at(id).cancel();
    if (jobId !== '') await jobs.cancel(jobId);
  }
  return { jobs, reports, cancel };
}
