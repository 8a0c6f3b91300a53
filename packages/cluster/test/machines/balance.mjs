/**
 * Adds up amounts. Its URL says how, always under version 1.
 * `factor`: what an amount is multiplied by. `from`: the position from which on that is done. `only`: only the
 * thread that creates this file multiplies. `unsaved`: no snapshot succeeds, so a start has to replay the log.
 */
import { closeSync, openSync } from 'node:fs';
import { defineStateMachine } from '@quorate/consensus';

const asked = new URL(import.meta.url).searchParams;
const [factor, from] = [isChanged() ? Number(asked.get('factor') ?? 1) : 1, Number(asked.get('from') ?? 0)];

function isChanged() {
  try {
    if (asked.has('only')) closeSync(openSync(asked.get('only'), 'wx'));
    return true;
  } catch {
    return false;
  }
}

export default defineStateMachine({ version: 1 }, () => {
  let balance = 0;
  return {
    apply(amount, { position }) {
      balance += position >= from ? factor * amount : amount;
      return balance;
    },
    query: () => balance,
    snapshot: () => (asked.has('unsaved') ? undefined : balance),
    restore(saved) {
      balance = saved;
    },
  };
});
