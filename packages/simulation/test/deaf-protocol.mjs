/** Raft with a bug that shows only at a proposal. */
import { raft } from '@quorate/consensus';

export default {
  ...raft,
  name: 'deaf',
  step(state, input, ...rest) {
    if (input.type === 'propose') throw new TypeError('a typo');
    raft.step(state, input, ...rest);
  },
};
