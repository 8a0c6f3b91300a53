// @module-tag slow
/** Operators and watchdogs that act on the same cluster at the same time neither block it nor leave anything behind. */
import { expect } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { test } from './platforms/both-platforms.ts';
import { algorithms, startLedger, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };

test.each(oneInCi(algorithms, 1))(
  'an app that restarts every node that is down may let members go and replace them, under %s',
  async (algorithm) => {
    const cluster = await startLedger({ algorithm, nodes: 4, storage: { directory: temporaryDirectory() } });
    await cluster.propose('first');
    const restarts: Promise<unknown>[] = [];
    cluster.on('node-down', ({ node }) => {
      restarts.push(cluster.faults.restart(node).catch((error: unknown) => error));
    });
    expect(await cluster.reconfigure({ members: ['a', 'b', 'c'] }, patient)).toBe(2);
    expect(await cluster.replace('a', patient)).toBe(3);
    expect(await cluster.replace('b', patient)).toBe(4);
    const [left, ...replaced] = await Promise.all(restarts);
    expect(left).toMatchObject({ code: expect.stringMatching(/ERR_STOPPED|ERR_OPTION_INVALID/) });
    expect(replaced).toEqual([undefined, undefined]);
    expect(Object.keys(cluster.status().nodes)).toEqual(['a', 'b', 'c']);
    expect(await cluster.propose('last', patient)).toMatchObject({ position: 2 });
  },
);

test('faults are healed though a paused member has left the cluster', { realInCi: true }, async () => {
  const cluster = await startLedger({ nodes: 4, storage: { directory: temporaryDirectory() } });
  await cluster.faults.pause('d');
  await cluster.reconfigure({ members: ['a', 'b', 'c'] }, patient);
  await cluster.faults.pause('c');
  await cluster.faults.heal();
  expect(await cluster.query('size', { node: 'c', ...patient })).toBe(0);
});

test('a former member that knows none of the present ones finds them when it is called back', async () => {
  const cluster = await startLedger({ nodes: ['a', 'b'], storage: { directory: temporaryDirectory() } });
  await cluster.propose('first');
  await cluster.reconfigure({ members: ['b', 'c'] }, patient);
  await cluster.reconfigure({ members: ['d', 'e'] }, patient);
  expect(await cluster.reconfigure({ members: ['a', 'd', 'e'] }, patient)).toBe(4);
  expect(await cluster.query('size', { node: 'a', ...patient })).toBe(1);
});
