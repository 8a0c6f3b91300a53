/** Delivers a reminder. */
import { defineTask } from 'quorate/services';

export default defineTask(({ to, text }: { to: string; text: string }) => console.log(`To ${to}: ${text}`));
