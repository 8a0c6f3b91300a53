import { defineWorkflow } from 'quorate/services';
import { bank } from '../outside.mjs';

export default defineWorkflow({
  steps: {
    charge: { run: ({ signal }, cents) => bank.charge(cents, signal), attemptTimeoutMs: 120_000, retries: 0 },
  },
  async run({ steps, scope, waitFor }, cents) {
    const receipt = await steps.charge(cents);
    return `${receipt}, ${await scope(() => waitFor('shipped'), { timeoutMs: 7 * 86_400_000 })}`;
  },
});
