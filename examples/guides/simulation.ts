/** Your own state machine under the faults of a seed: `node examples/dist/guides/simulation.js`. */
import assert from 'node:assert/strict';
import { simulateCluster } from 'quorate/simulation';
import counter from '../counter/counter.ts';

for (let seed = 1; seed <= 3; seed++) {
  const run = await simulateCluster({ seed, stateMachine: counter }, async (cluster) => {
    for (let count = 1; count <= 20; count++) {
      assert.equal(await cluster.propose({ add: 1 }, { timeoutMs: 60_000 }), count);
      await cluster.sleep(500);
    }
    await cluster.faults.kill(await cluster.leader());
    return cluster.query('value', { timeoutMs: 60_000 });
  });
  console.log(`seed ${seed}: ${run.value} after ${run.leaderChanges} changes of leader`);
}
