/** Waits for a reservation to end: `node examples/dist/reservations/main.js`. */
import { Cluster } from 'quorate';
import type { CodedError } from 'quorate/core';
import type seats from './seats.ts';

const stateMachine = new URL('./seats.js', import.meta.url);
await using cluster = await Cluster.start<typeof seats>({ nodes: 3, stateMachine, storage: 'memory' });

await cluster.propose({ type: 'hold', seat: '12A', forMs: 1_000 });
await cluster.propose({ type: 'hold', seat: '12A', forMs: 1_000 }).catch((error: CodedError) => {
  console.log(error.code, error.details); // ERR_COMMAND_FAILED { code: 'TAKEN', details: { seat: '12A' } }
});

console.log('free:', await cluster.query({ type: 'whenFree', seat: '12A' }, { wait: true })); // free: true
