/**
 * Version 2 of the ledger, which counts in tens and saves an object. With `?fails=always` its migration throws, and with
 * `?fails=at-the-stop` it does so after its trial. With `?serves` it also serves callers of version 1.
 */
import { defineStateMachine } from '@quorate/consensus';
import previous from './ledger.mjs';

const asked = new URL(import.meta.url).searchParams;
const [fails, servesPrevious] = [asked.get('fails'), asked.has('serves')];
let migrations = 0;

function migrate(saved) {
  migrations += 1;
  if (fails === 'always' || (fails === 'at-the-stop' && migrations > 1)) throw new Error('not thought of');
  return { counts: saved.map(([id, count]) => [id, 10 * count]) };
}

export default defineStateMachine({ version: 2, previous, migrate, servesPrevious }, () => {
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
});
