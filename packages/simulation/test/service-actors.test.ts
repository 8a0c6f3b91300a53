/** Actors on every node of a simulated cluster. */
import { defineServiceActor } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { simulateCluster } from '../src/index.ts';

const counter = defineStateMachine<null, null, number>({ version: 1 }, () => {
  let count = 0;
  return {
    apply: () => ++count,
    query: () => count,
    snapshot: () => count,
    restore(saved) {
      count = saved as number;
    },
  };
});

const counting = defineServiceActor<null, unknown>(({ cluster, peers }) => ({
  async receive() {
    const group = await cluster.openGroup('counter', { stateMachine: 'counter' });
    return [await group.propose(null), peers.nodes.length];
  },
}));

test.each(['raft', 'multi-paxos'])(
  '%s: they use a group, also after a restart and on a new node',
  async (algorithm) => {
    const options = { algorithm, seed: 1, faults: false, stateMachines: { counter }, actors: { counting } };
    const { value } = await simulateCluster(options, async (cluster) => {
      const actors = await cluster.spawn('counting', new URL('simulated:counting'));
      const ask = (node: string) => actors.at(node).ask(null, { timeoutMs: 5_000 });
      const answers = [await ask('a')];
      await cluster.faults.restart(await cluster.leader('counter'));
      await cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] });
      await cluster.sleep(1_000);
      for (const node of actors.nodes) answers.push(await ask(node));
      return answers;
    });
    expect(value).toEqual([
      [1, 3],
      [2, 4],
      [3, 4],
      [4, 4],
      [5, 4],
    ]);
  },
);

test('a large command of an actor on the leader stays whole in the log after it is answered', async () => {
  const writing = defineServiceActor<null, unknown>(({ cluster }) => ({
    async receive() {
      const group = await cluster.openGroup('counter', { stateMachine: 'counter' });
      return group.propose(new Uint8Array(300_000));
    },
  }));
  const tuning = { snapshotEveryBytes: 2 ** 30 };
  const options = { seed: 1, faults: false, tuning, stateMachines: { counter }, actors: { writing } };
  const { value } = await simulateCluster(options, async (cluster) => {
    const actors = await cluster.spawn('writing', new URL('simulated:writing'));
    const group = await cluster.openGroup('counter', { stateMachine: 'counter' });
    const leader = await cluster.leader('counter');
    const node = actors.nodes.find((other) => other !== leader) as string;
    await cluster.faults.kill(node);
    await actors.at(leader).ask(null, { timeoutMs: 5_000 });
    await cluster.faults.restart(node);
    return group.query(null, { node });
  });
  expect(value).toBe(1);
});
