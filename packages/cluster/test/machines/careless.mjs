/** A state machine that leaves rejected promises behind which nobody handles. */
import { defineStateMachine } from '@quorate/consensus';
import { invariant } from '@quorate/core';

export default defineStateMachine({ version: 1 }, () => ({
  apply(command) {
    void Promise.reject(new Error(`left behind by ${command}`));
    void (async () => invariant(false, `broken at once by ${command}`))();
    void Promise.resolve().then(() => invariant(false, `broken later by ${command}`));
    return command;
  },
  query: () => null,
  snapshot: () => ({}),
  restore: () => undefined,
}));
