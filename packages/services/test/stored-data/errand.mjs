/** The workflow of the runs in `direct-turns`. */
import { defineWorkflow } from '@quorate/services';

/** @param {(id: string, what: string) => unknown} perform */
export function defineErrand(perform) {
  return defineWorkflow({
    steps: {
      book: {
        run: (_, /** @type {string} */ id, /** @type {string} */ what) => perform(id, `book ${what}`),
        undo: (_, /** @type {string} */ id, /** @type {string} */ what) => perform(id, `unbook ${what}`),
      },
    },
    async run({ id, steps }) {
      for (const what of ['flight', 'hotel', 'car']) await steps.book(id, what);
    },
  });
}
