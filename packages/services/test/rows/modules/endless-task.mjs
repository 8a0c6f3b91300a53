/** A task that ends only when it is aborted. */
import { once } from 'node:events';
import { defineTask } from '@quorate/services';

export default defineTask(async (_, { signal }) => void (await once(signal, 'abort')));
