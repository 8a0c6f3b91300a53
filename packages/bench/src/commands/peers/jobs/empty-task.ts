/** The task of `peers --workload jobs`. It does nothing, so that only the queue is measured. */
import { defineTask } from '@quorate/services';

export default defineTask(() => null);
