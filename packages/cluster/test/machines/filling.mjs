/** Returns the number of each command, with as much text as the command asks for. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => ({
  apply: ({ number, length }) => ({ number, text: 'x'.repeat(length) }),
  query: ({ number, length }) => ({ number, text: 'x'.repeat(length) }),
  snapshot: () => ({}),
  restore: () => undefined,
}));
