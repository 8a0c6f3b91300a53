/** A workflow that books and then pays, or undoes its bookings. Each attempt of a step appends a line to a file. */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineWorkflow, NonRetryableError } from '@quorate/services';

/** The steps take long enough for the faults to meet them. */
async function attempt(id, what) {
  appendFileSync(process.env.ATTEMPTS, `${JSON.stringify([id, what])}\n`);
  await sleep(200);
  if (what === 'book castle') throw new NonRetryableError('no castle is left');
}

export default defineWorkflow({
  keepMs: Number.POSITIVE_INFINITY,
  steps: {
    book: {
      run: (_, id, what) => attempt(id, `book ${what}`),
      undo: (_, id, what) => attempt(id, `unbook ${what}`),
    },
  },
  async run({ id, steps, call }, lodging) {
    await steps.book(id, 'flight');
    await steps.book(id, lodging);
    await call('journal', 'till').book(id, 'pay');
  },
});
