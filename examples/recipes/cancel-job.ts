/** Cancels a report, whether or not its task has begun. */
import { quorate } from './quorate.ts';

export async function cancelReport(id: string): Promise<void> {
  const { actors, jobs } = await quorate.open();
  const jobId = await actors.report.at(id).cancel();
  if (jobId !== '') await jobs.cancel(jobId);
}
