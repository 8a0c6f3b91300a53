/** Its key commits with the completion of the job, so an order has as many keys as completed jobs. */
import { randomUUID } from 'node:crypto';
import { defineTask, NonRetryableError } from '@quorate/services';

export default defineTask(({ id, fate }, context) => {
  if (fate === 'undeliverable') throw new NonRetryableError(fate);
  context.put(`parcels/${randomUUID()}`, id);
});
