/** A task that waits, as one that calls an API does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTask } from '@quorate/services';

export default defineTask((input, { signal }) => sleep(10, input, { signal }));
