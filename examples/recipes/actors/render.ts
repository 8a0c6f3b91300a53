/** Renders a report, unless that has been cancelled. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTask } from 'quorate/services';
import { quorate } from '../quorate.ts';

export default defineTask(async (id: string, { jobId = '', signal }) => {
  const { actors } = await quorate.open();
  if (!(await actors.report.at(id).begin(jobId))) return;
  await sleep(600_000, undefined, { signal }); // A real task would render the report here.
});
