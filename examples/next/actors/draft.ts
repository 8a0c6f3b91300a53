/** A draft waits up to an hour for its author's decision, and five more seconds before the room gets it. */
import { defineWorkflow } from 'quorate/services';
import type room from './room';

export default defineWorkflow({
  steps: {},
  async run({ scope, waitFor, sleep, call }, draft: { owner: string; author: string; text: string }) {
    if (!(await scope(() => waitFor<boolean>('publish'), { timeoutMs: 3_600_000 }))) return 'discarded';
    await sleep(5_000);
    await call<typeof room>('room', 'lobby').say(draft.author, draft.text);
    return 'published';
  },
});
