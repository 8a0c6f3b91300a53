/** A task that waits, as one that calls an API does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { defineTask } from '@quorate/services';

export default defineTask((waitMs, { signal }) => sleep(waitMs, { waitMs, isMainThread }, { signal }));
