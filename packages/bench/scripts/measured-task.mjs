/** The same work as a task of a job, and as a function for bare piscina. */
import { defineTask } from '@quorate/services';

export function work(steps) {
  let state = 1;
  for (let step = 0; step < steps; step++) state = Math.imul(state, 48_271) ^ step;
  return state;
}

export default defineTask(work);
