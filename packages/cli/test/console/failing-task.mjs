/** A task that throws its input. */
import { defineTask } from '@quorate/services';

export default defineTask((message) => {
  throw new Error(message);
});
