import { defineWorkflow } from '@quorate/services';

export default defineWorkflow({ run: async ({ waitFor }, input: unknown) => [input, await waitFor('paid')] });
