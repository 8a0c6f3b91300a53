/** Reports, puts and returns its input. */
import { defineTask } from '@quorate/services';

export default defineTask((value, { jobId, progress, put }) => {
  progress(value);
  if (jobId?.startsWith('task/')) put(jobId, value);
  return value;
});
