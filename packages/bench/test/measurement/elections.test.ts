import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import { watchElections } from '../../src/measurement/elections.ts';
import { ManualClock } from '../manual-clock.ts';

test('an election of the group counts when it is won, or when a whole timeout passes without a leader', async () => {
  const clock = new ManualClock();
  const cluster = Object.assign(new EventEmitter(), { clock });
  const a = { role: 'leader' };
  const group = { number: 0, status: () => ({ nodes: { a } }) };
  const ended = new AbortController();
  const watch = { beganMs: 0, timeoutMs: 100, signal: ended.signal };
  const timesMs = watchElections(cluster as never, group as never, watch);

  await clock.advanceTo(150);
  cluster.emit('leader', { group: 1 });
  a.role = 'candidate';
  await clock.advanceTo(450);
  a.role = 'leader';
  cluster.emit('leader', { group: 0 });
  await clock.advanceTo(700);
  ended.abort();
  expect(await timesMs).toEqual([300, 400, 450]);
});
