/** The workflow of the fixtures `rounds-RELEASE`. */
import { defineWorkflow } from '@quorate/services';

export const inbox = defineWorkflow({
  steps: {},
  run: ({ waitForRound }) => Promise.all([0, 1, 2].map((round) => waitForRound('message', round))),
});
