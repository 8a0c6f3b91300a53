/** The entry of the thread that runs `planted-task.ts`. */
import { register } from 'node:module';
import { workerData } from 'piscina';

register('./source-hooks.mjs', import.meta.url, { data: workerData });

export default (await import('./planted-task.ts')).simulateWith;
