/** A next version of the services, with the real one as `previous`: the same rules, in a snapshot of its own form. */
import { defineStateMachine } from '@quorate/consensus';
import previous from '../dist/machine.js';

async function* withPrefix(saved) {
  yield Uint8Array.of(2);
  yield* saved;
}

async function* withoutPrefix(saved) {
  let isFirst = true;
  for await (const chunk of saved) {
    if (isFirst && chunk[0] !== 2) throw new Error('this is no snapshot of the next version');
    yield isFirst ? chunk.subarray(1) : chunk;
    isFirst = false;
  }
}

export default defineStateMachine(
  { version: previous.version + 1, previous, migrate: withPrefix, servesPrevious: 'all' },
  () => {
    const machine = previous.create();
    return {
      ...machine,
      snapshot: () => withPrefix(machine.snapshot()),
      restore: (saved) => machine.restore(withoutPrefix(saved)),
    };
  },
);
