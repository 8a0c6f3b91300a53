/** Charges a customer, and refunds the charge unless the parcel is shipped within a week. */
import { defineWorkflow } from 'quorate/services';
import { bank } from '../bank.ts';

export default defineWorkflow({
  steps: {
    charge: {
      run: (_, payment: string, cents: number) => bank.charge(cents, { key: payment }),
      undo: (_, payment: string) => bank.void(payment, { key: `${payment}-undo` }),
      attemptTimeoutMs: 10_000,
    },
  },
  async run({ id, steps, scope, waitFor }, order: { cents: number }) {
    await steps.charge(`${id}/payment`, order.cents);
    return scope(() => waitFor<string>('shipped'), { timeoutMs: 7 * 86_400_000 });
  },
});
