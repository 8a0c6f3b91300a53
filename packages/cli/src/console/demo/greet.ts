/** The task of the demo's sample jobs. */
import { defineTask } from '@quorate/services';

export default defineTask((name: string) => `Hello, ${name}!`);
