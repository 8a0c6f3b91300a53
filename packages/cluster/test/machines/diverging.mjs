/**
 * A state machine that is not deterministic. Its URL says how.
 * `in`: `results`: its results are random; `state`: its results are equal, but it stores something random.
 * `mark`: only the first node that creates this file behaves so.
 */
import { randomInt } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { defineStateMachine } from '@quorate/consensus';

const asked = new URL(import.meta.url).searchParams;

function isTheOne() {
  const mark = asked.get('mark');
  if (mark === null) return true;
  try {
    closeSync(openSync(mark, 'wx'));
    return true;
  } catch {
    return false;
  }
}

// This is decided once for the thread, because a node also creates instances to try its snapshots on.
const chance = isTheOne() ? () => randomInt(2 ** 32) / 2 ** 32 : () => 0.5;

export default defineStateMachine({ version: 1 }, () => {
  let state = { applied: 0, remembered: 0 };
  return {
    apply() {
      const drawn = chance();
      state.applied += 1;
      // The rehearsal would refuse a random number in one of the first commands.
      if (asked.get('in') === 'state' && state.applied > 16) state.remembered = drawn;
      return asked.get('in') === 'results' ? drawn : state.applied;
    },
    query: () => state.applied,
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
    digest: () => state.remembered,
  };
});
