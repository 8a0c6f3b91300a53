/**
 * Version 2 of the ledger, which counts in tens and saves an object. With `?fails=always` its migration throws, and with
 * `?fails=at-the-stop` it does so after its trial.
 */
import { defineStateMachine } from '@quorate/consensus';
import previous from './ledger.mjs';

const fails = new URL(import.meta.url).searchParams.get('fails');
let migrations = 0;

function migrate(saved) {
  migrations += 1;
  if (fails === 'always' || (fails === 'at-the-stop' && migrations > 1)) throw new Error('not thought of');
  return { counts: saved.map(([id, count]) => [id, 10 * count]) };
}

function create() {
  let counts = new Map();
  return {
    apply(id, { position }) {
      counts.set(id, (counts.get(id) ?? 0) + 10);
      return { id, position };
    },
    query: () => [...counts],
    snapshot: () => ({ counts: [...counts] }),
    restore(saved) {
      counts = new Map(saved.counts);
    },
  };
}

export function upgradedLedger({ servesPrevious }) {
  return defineStateMachine({ version: 2, previous, migrate, servesPrevious }, create);
}

export default upgradedLedger({ servesPrevious: false });
