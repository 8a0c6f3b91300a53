/** A task for the queue `mail`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTask, NonRetryableError } from 'quorate/services';

export default defineTask(async ({ to }: { to: string }, { put, signal }) => {
  if (!to.includes('@')) throw new NonRetryableError(`${to} is not an address`);
  await sleep(100, undefined, { signal }); // A real task would call a mail server here.
  put(`mailed/${to}`, true);
  return `sent to ${to}`;
});
