// @module-tag slow
/** In whatever form a state machine saves its state, each command is in it once after a restart. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  eventually,
  freshIds,
  machineUrl,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const timeoutMs = 20_000;

test.each([
  ['generator', undefined],
  ['nothing', 'snapshot() of the state machine cannot be saved: nothing was returned'],
  ['hole', 'snapshot().counts[1] of the state machine cannot be saved: a hole in an array'],
])('snapshot() gives a %s', async (way, warning) => {
  const stateMachine = machineUrl('counter');
  stateMachine.searchParams.set('snapshot', way);
  const directory = join(temporaryDirectory(), 'data');
  const options = { nodes: 1, stateMachine, storage: { directory }, snapshotEveryBytes: 4_096 };
  const cluster = await startLedger(options);
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  const ids = freshIds(1_000);
  await withOutstanding(ids, 64, (id) => cluster.propose(id, { timeoutMs }));
  if (warning === undefined) {
    const folder = join(directory, 'a', 'snapshots');
    await eventually('there is a snapshot', () => existsSync(folder) && readdirSync(folder).length > 0);
  } else {
    await eventually('the place is named', () => warnings.some((message) => message.includes(warning)));
  }
  await cluster.stop();
  const again = await startLedger(options);
  expect(await again.query('all', { timeoutMs })).toBe(ids.length);
});
