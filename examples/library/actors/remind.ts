/** Reminds a reader of an overdue book. */
import { defineTask } from 'quorate/services';

export default defineTask(async ({ to, book }: { to: string; book: string }) => {
  // A real task would call a mail server here.
  return `reminded ${to} of ${book}`;
});
