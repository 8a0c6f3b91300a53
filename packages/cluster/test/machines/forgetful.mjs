/** A sum whose `snapshot` and `restore` lose it in the way that its URL names: `forgetful.mjs?restore throws`. */
import { randomBytes } from 'node:crypto';
import { defineStateMachine } from '@quorate/consensus';

const flaw = decodeURIComponent(new URL(import.meta.url).search.slice(1));

export default defineStateMachine({ version: 1 }, () => {
  const state = { sum: 0 };
  const machine = {
    apply(amount) {
      state.sum += amount;
      return state.sum;
    },
    query: () => state.sum,
    snapshot: () => state.sum,
    restore: () => undefined,
  };
  const digest = () => state.sum;
  const flawed = {
    'restore does nothing': {},
    'restore throws': {
      restore() {
        throw new Error('not written yet');
      },
    },
    'snapshot gives null': { snapshot: () => null },
    'snapshot lacks what the digest covers': { snapshot: () => ({}), digest },
    'a stream lacks what the digest covers': { snapshot: () => [Uint8Array.of(1)].values(), digest },
    'snapshot has a salt': { snapshot: () => ({ salt: randomBytes(8) }), digest },
  };
  return { ...machine, ...flawed[flaw] };
});
