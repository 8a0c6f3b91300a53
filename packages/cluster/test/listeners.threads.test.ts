// @module-tag slow
/** Listeners of the app that throw or reject do not disturb the cluster. */
import { once } from 'node:events';
import { CodedError, hasCode } from '@quorate/consensus';
import { invariant } from '@quorate/core';
import { expect, test, vi } from 'vitest';
import { uncaughtErrors } from '../../core/test/uncaught-errors.ts';
import { leaderOf, startLedger, temporaryDirectory } from './running-cluster.ts';

const throwers = {
  'an error': (message: string): void => {
    throw new Error(message);
  },
  'a broken invariant': (message: string): void => invariant(false, message),
};

test.each(Object.entries(throwers))(
  'a member is replaced although every listener throws %s, and those beside them hear of it',
  async (_, fail) => {
    const uncaught = uncaughtErrors();
    const cluster = await startLedger({ nodes: 3, storage: { directory: temporaryDirectory() } });
    const heard = new Set<string>();
    for (const name of ['warning', 'node-down', 'node-up', 'leader'] as const) {
      cluster.on(name, () => fail(`${name}: not now`));
      cluster.on(name, async () => {
        heard.add(name);
        fail(`${name}: not later either`);
      });
    }
    const leader = await leaderOf(cluster);
    const [replaced, other] = cluster.status().members.filter((node) => node !== leader) as [string, string];
    expect(await cluster.replace(replaced, { timeoutMs: 30_000 })).toBe(2);
    await cluster.faults.kill(other);
    await cluster.propose('with the replaced one', { timeoutMs: 10_000 });
    expect([...heard].sort()).toEqual(['leader', 'node-down', 'node-up', 'warning']);
    const messages = [...heard].flatMap((name) => [`${name}: not now`, `${name}: not later either`]);
    await vi.waitFor(() => {
      const seen = new Set(uncaught.map((error) => (error as Error).message));
      expect([...seen].sort()).toEqual(messages.sort());
    });
  },
);

test('a listener of `once` hears one event, also through `node:events`', async () => {
  const cluster = await startLedger({ nodes: 3, storage: 'memory' });
  const heard: string[] = [];
  cluster.once('node-down', ({ node }) => heard.push(node));
  for (const node of ['a', 'b']) {
    const [[event]] = await Promise.all([once(cluster, 'node-down'), cluster.faults.kill(node)]);
    expect(event).toMatchObject({ node });
  }
  expect(heard).toEqual(['a']);
});

test('the package of the cluster has the means to tell its errors', async () => {
  const cluster = await startLedger({ nodes: 1, storage: 'memory' });
  const error = await cluster.faults.kill('nobody').catch((thrown: unknown) => thrown);
  expect([error instanceof CodedError, hasCode(error, 'ERR_OPTION_INVALID')]).toEqual([true, true]);
});
