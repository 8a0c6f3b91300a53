/** Tells which build has run it. In the build that writes the data, the input `hang` waits until the worker is lost. */
import { once } from 'node:events';
import { defineTask, NonRetryableError } from '@quorate/services';

export const writer = { release: undefined, hanging: 0 };

export default defineTask(async (input, { signal }) => {
  if (writer.release === undefined) return 'a later release';
  // A stack would put the writer's path into the data.
  if (input === 'throw')
    throw Object.assign(new NonRetryableError('declined'), { code: 'E_DECLINED', stack: '' });
  if (input === 'hang') {
    writer.hanging += 1;
    await once(signal, 'abort');
    throw signal.reason;
  }
  return writer.release;
});
