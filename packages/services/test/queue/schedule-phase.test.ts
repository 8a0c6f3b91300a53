/** The ticks of a schedule whose `runAt` has passed. Stored logs replay under the rule of their own version. */
import { createReadStream } from 'node:fs';
import { newestFormats } from '@quorate/consensus/format/formats';
import { expect, test } from 'vitest';
import type { ScheduleView } from '../../src/format/queue-messages.ts';
import { dayMs, QueueMachine, startMs } from './queue-machine.ts';

/** The next three ticks, in days from the start. */
function nextTicksOf(machine: QueueMachine): number[] {
  return [0, 14, 14].map((days) => {
    machine.pass(days * dayMs);
    const [schedule] = machine.state.query(['schedules', null]) as ScheduleView[];
    return (Number(schedule?.nextAtMs) - startMs) / dayMs;
  });
}

test.each([
  [10, [14, 28, 42]],
  [11, [9, 23, 37]],
])('under version %i, the ticks fall on the days %j', (version, days) => {
  const machine = new QueueMachine(version);
  machine.schedule('wages', 14 * dayMs, startMs - 33 * dayMs);
  expect(nextTicksOf(machine)).toEqual(days);
});

test('the schedule that version 11 has stored makes up for one tick, and keeps its phase', async () => {
  const machine = new QueueMachine(newestFormats.services);
  const stored = new URL('../stored-data/phased-schedule.snapshot', import.meta.url);
  await machine.state.restore(createReadStream(stored));
  machine.pass(0);
  expect(machine.statesOf(`wages@${startMs - 5 * dayMs}`)).toEqual(['waiting']);
  expect(nextTicksOf(machine)).toEqual([9, 23, 37]);
});
