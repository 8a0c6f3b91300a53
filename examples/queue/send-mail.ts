/** A task for the queue `mail`. A real one would call a mail server. */
import { defineTask, NonRetryableError } from 'quorate/services';

export default defineTask(({ to }: { to: string }) => {
  if (!to.includes('@')) throw new NonRetryableError(`${to} is not an address`);
  return `sent to ${to}`;
});
