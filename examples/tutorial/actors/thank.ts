/** The task of docs/start/tutorial.md. */
import { defineTask } from 'quorate/services';

export default defineTask((name) => console.log(`Thank you for coming, ${name}`));
