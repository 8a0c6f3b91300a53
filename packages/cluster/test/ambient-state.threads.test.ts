// @module-tag slow
/** State machines that reach beyond their instance: for the clock and chance, or for a variable of their module. */
import { expect, test } from 'vitest';
import { eventually, machineUrl, startCluster } from './running-cluster.ts';

const call = { timeoutMs: 20_000 };

test('nodes store the same time and chance, and groups that would share their state are refused', async () => {
  const kept = Date;
  const cluster = await startCluster({
    nodes: 2,
    storage: 'memory',
    stateMachine: machineUrl('stamping'),
    stateMachines: { wallet: machineUrl('wallet') },
  });
  await cluster.propose('stamp', call);
  const [first, second] = await Promise.all(['a', 'b'].map((node) => cluster.query(null, { node, ...call })));
  expect(first).toEqual([{ lagsMs: [0, 0], isDate: true, drawn: expect.any(Number) }]);
  expect(second).toEqual(first);
  await expect(cluster.propose('id', call)).rejects.toThrow('use context.position');
  expect(Date).toBe(kept);

  const open = (name: string) => cluster.openGroup(name, { stateMachine: 'wallet', ...call });
  const [ann, bob] = await Promise.all([open('ann'), open('bob')]);
  await ann.propose(100, call);
  const refusal = { code: 'ERR_MODULE_INVALID', message: expect.stringContaining('move its variables') };
  await expect(ann.propose(1, call)).rejects.toMatchObject(refusal);
  // A follower finds out when it applies the command.
  for (const node of ['a', 'b']) {
    await expect(ann.query(null, { node, ...call })).rejects.toMatchObject(refusal);
    await expect(bob.query(null, { node, ...call })).rejects.toMatchObject(refusal);
  }
  await eventually('the health names it', async () =>
    (await cluster.health(call)).problems.join().includes('move its variables'),
  );
});
