/** The workflow of the fixture `workflows`. It has every kind of entry before it waits. */
import { defineWorkflow } from '@quorate/services';

/** @type {string[]} */
export const ran = [];

export const helper = defineWorkflow({ run: ({ waitFor }) => waitFor('done') });

export const booking = defineWorkflow({
  keepMs: Number.POSITIVE_INFINITY,
  steps: {
    book: {
      run({ attempt }, /** @type {unknown} */ trip) {
        if (attempt === 1) throw new Error('busy');
        ran.push('book');
        return trip;
      },
      undo: () => void ran.push('undo'),
      backoff: { delayMs: 1 },
    },
  },
  async run({ steps, sleep, call, child, waitFor }, /** @type {unknown} */ trip) {
    const booked = await steps.book(trip);
    await sleep(1);
    await Promise.race([call('helper', 'nobody')['cancel']?.(), sleep(2 ** 47)]);
    return [booked, await waitFor('early'), await child('helper', undefined, { version: 1 })];
  },
});
