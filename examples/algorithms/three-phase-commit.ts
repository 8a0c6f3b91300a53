/** Three-phase commit survives a crash, but not a partition: `node examples/dist/algorithms/three-phase-commit.js`. */
import { ActorSystem, defineActor } from 'quorate/core';
import type { ThreePhaseOutcome, ThreePhaseTransaction } from 'quorate/services';

await using system = await ActorSystem.start({ nodes: ['k', 'a', 'b', 'c'] });
const participants = ['a/participant', 'b/participant', 'c/participant'];
for (const address of participants) await system.spawn(address, new URL('./participant.js', import.meta.url));
const coordinator = await system.spawn<ThreePhaseTransaction, ThreePhaseOutcome>(
  'k/coordinator',
  new URL('./coordinator.js', import.meta.url),
);

/** Runs a transaction in which all vote yes. The fault is injected just before the last vote. */
function transact(id: string, strike?: () => Promise<void>): Promise<string> {
  return new Promise((resolve) => {
    const outcomes: string[] = [];
    let votes = 0;
    const observer = defineActor<string, boolean>(() => ({
      async receive(message) {
        if (message !== 'vote') outcomes.push(message);
        else if (++votes === participants.length) await strike?.();
        if (outcomes.length === participants.length) resolve(outcomes.sort().join(', '));
        return true;
      },
    }));
    const work = system.local.spawn(id, observer).address;
    coordinator.tell({ id, participants, work, delayMsMax: 200 });
  });
}

/** Cuts b and c off from k and a. Only the links to k stay open, for the votes in flight. */
async function partition(): Promise<void> {
  await system.partition([['a'], ['b', 'c']]);
  for (const to of ['b', 'c']) await system.setLink({ from: 'k', to, partitioned: true });
}

console.log(`no fault:         ${await transact('t1')}`);
console.log(`dead coordinator: ${await transact('t2', () => system.kill('k'))}`);
await system.restart('k');
console.log(`partition:        ${await transact('t3', partition)}`);
