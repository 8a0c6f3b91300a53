/** The job of `quorate-bench inbox`. */
import { defineTask } from '@quorate/services';

export default defineTask((): null => null);
