/** The demo's workflow. Its first charge fails, so that the timeline has a retry. */
import { defineWorkflow } from '@quorate/services';

export default defineWorkflow({
  steps: {
    charge: {
      run({ attempt }, cents: number) {
        if (attempt === 1) throw new Error('the demo lets the first charge fail');
        return `charged ${cents} cents`;
      },
      undo: (_, cents: number) => `refunded ${cents} cents`,
    },
  },
  async run({ steps, waitFor }, order: { cents: number }) {
    await steps.charge(order.cents);
    return waitFor<string>('shipped');
  },
});
