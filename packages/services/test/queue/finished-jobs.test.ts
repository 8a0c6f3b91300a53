/** What version 10 keeps of finished jobs, and how it answers a repetition, beside version 9, which replays still follow. */
import { createReadStream } from 'node:fs';
import { newestFormats } from '@quorate/consensus/format/formats';
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { defaultTerms, type QueueView, type ScheduleView } from '../../src/format/queue-messages.ts';
import { type QueuedJobOptions, termsOf } from '../../src/jobs/queue/queue-options.ts';
import { queueLimits } from '../../src/state/queue/queue-table.ts';
import { dayMs, hourMs, QueueMachine, startMs } from './queue-machine.ts';
import { withLimits } from './random-queue-commands.ts';

test.each([
  [9, undefined],
  [10, 'failed'],
])('under version %i, a failed job is %s until its 30th day, unless it has a keepMs', (version, state) => {
  const machine = new QueueMachine(version);
  machine.run('default', 'fail');
  machine.run('hour', 'fail', { keepMs: hourMs });
  machine.run('lookalike', 'fail', { keepMs: defaultTerms.keepMs });
  machine.run('completed', 'ok');
  const statesAfter = (ms: number) => {
    machine.pass(ms);
    return machine.statesOf('default', 'hour', 'lookalike', 'completed');
  };
  expect(statesAfter(hourMs - 1_000)).toEqual(['failed', 'failed', 'failed', 'completed']);
  expect(statesAfter(2_000)).toEqual([state, undefined, undefined, undefined]);
  expect([statesAfter(30 * dayMs - 2 * hourMs)[0], statesAfter(hourMs)[0]]).toEqual([state, undefined]);
});

test('a failed job holds its id for an hour, and then enqueue and run replace it', () => {
  const machine = new QueueMachine(10);
  for (const id of ['enqueued', 'ran', 'retried']) machine.run(id, 'fail');
  expect([machine.enqueue('enqueued', 'fail'), machine.get('enqueued')?.state]).toEqual([null, 'failed']);
  machine.pass(hourMs);
  machine.apply(commandKind.changeJob, 'retried', 'retry');
  for (const id of ['enqueued', 'retried']) machine.enqueue(id, 'new');
  machine.apply(
    commandKind.openJob,
    { key: 'id "ran"', module: 'task.js', retries: 0, lease: 0, hash: 'other' },
    ['new'],
  );
  expect(['enqueued', 'ran', 'retried'].map((id) => machine.get(id))).toMatchObject([
    { state: 'waiting', input: 'new', attempts: 0 },
    { state: 'waiting', input: 'new', attempts: 0 },
    { state: 'waiting', input: 'fail', attempts: 1 },
  ]);
  expect(machine.state.query(['queues'])).toMatchObject([{ counts: { failed: 0 } }]);
});

test('records are evicted first, then large results, and an id only if nothing else is left', () => {
  using _limits = withLimits({ finishedBytesMax: 6_000, resultBytesMin: 1_500 });
  const machine = new QueueMachine(10);
  const large = 'x'.repeat(1_000);
  machine.run('record', `fail${large}`);
  machine.pass(hourMs);
  machine.run('invoice', 'ok');
  machine.run('failed', 'fail');
  for (const id of 'abcd') machine.run(id, large);
  expect([machine.get('record'), machine.get('a')?.result]).toEqual([null, large]);
  expect(machine.state.trimCommands({ bytesMax: 0, includesResults: true })).toEqual([]);
  for (const id of 'efgh') machine.run(id, large);
  expect(['invoice', 'failed', 'a', 'h'].map((id) => machine.get(id))).toMatchObject([
    { result: 'ok' },
    { state: 'failed' },
    { state: 'completed', result: null, lacksResult: true },
    { result: large },
  ]);
  for (let at = 0; at < 20; at++) machine.run(`small ${at}`, 'ok');
  expect(machine.statesOf('invoice', 'failed', 'small 19')).toEqual([undefined, 'failed', 'completed']);
});

test('a store whose quota is full gives up the records', () => {
  const machine = new QueueMachine(10);
  machine.run('record', 'fail');
  machine.pass(hourMs);
  expect(machine.state.trimCommands({ bytesMax: 0, includesResults: true })).toEqual([
    [commandKind.changeJob, 'record', 'remove'],
  ]);
});

test('the record and the evicted result that version 10 has stored open as such', async () => {
  const machine = new QueueMachine(newestFormats.services);
  await machine.state.restore(createReadStream(new URL('../stored-data/remnants.snapshot', import.meta.url)));
  expect(['record', 'evicted', 'kept'].map((id) => machine.get(id))).toMatchObject([
    { state: 'failed', input: 'fail' },
    { state: 'completed', lacksResult: true },
    { state: 'completed', result: 'x'.repeat(900) },
  ]);
  for (const id of ['record', 'evicted']) machine.enqueue(id, 'new');
  expect(machine.statesOf('record', 'evicted')).toEqual(['waiting', 'completed']);
});

test.each([
  [9, undefined],
  [10, 'ERR_CONFLICT'],
])('version %i answers a repetition that no job will carry out with %s', (version, code) => {
  const machine = new QueueMachine(version);
  const repeat = (id: string, hours?: number) =>
    machine.enqueue(id, 'ok', hours === undefined ? {} : { runAt: new Date(startMs + hours * hourMs) })
      ?.refused;
  for (const id of ['cancelled', 'delayed']) repeat(id, 2);
  repeat('completed', -1);
  machine.work();
  machine.apply(commandKind.changeJob, 'cancelled', 'cancel');
  expect([repeat('cancelled'), repeat('delayed', 1), repeat('delayed', 3), repeat('completed', 3)]).toEqual(
    Array(4).fill(code),
  );
  expect([repeat('delayed', 2), repeat('delayed'), repeat('completed', -1)]).toEqual(
    Array(3).fill(undefined),
  );
});

function schedule(machine: QueueMachine, options: QueuedJobOptions): void {
  const order = { name: 'tick', hash: 'hash', timing: 10_000, input: 'fail', delayMs: 0, runAtMs: 0 };
  machine.apply(commandKind.schedule, { ...order, terms: termsOf('task.js', options) });
}

test.each([
  [9, {}, 0],
  [10, {}, 2],
  [10, { retries: 50 }, 2],
  [10, { retries: 50, backoff: { delayMsMax: 60_000 } }, 0],
])('under version %i with %j, the ticks of a failing schedule fail %i jobs', (version, options, failed) => {
  const machine = new QueueMachine(version);
  schedule(machine, options);
  for (let second = 0; second < 35; second++) {
    machine.pass(1_000);
    machine.work();
  }
  expect(machine.state.query(['queues'])).toMatchObject([{ counts: { failed, delayed: 1 } }]);
});

test.each([
  [9, 'failed'],
  [10, 'delayed'],
])(
  'under version %i, a stored schedule keeps its ticks, and with new defaults its job is %s',
  (version, state) => {
    const machine = new QueueMachine(version);
    schedule(machine, { retries: 0 });
    machine.pass(4_000);
    schedule(machine, {});
    machine.pass(6_000);
    machine.work();
    const lastJob = (machine.state.query(['schedules', null]) as ScheduleView[])[0]?.lastJob;
    expect([lastJob, machine.get(lastJob ?? '')?.state]).toEqual([`tick@${startMs + 10_000}`, state]);
  },
);

// With a hundredth of the limits, this stands for 100 failing jobs a second.
test('a failing job a second for three hours stays within the limits, and holds up no other queue', {
  tags: ['slow'],
}, async () => {
  const scaled = Object.entries(queueLimits).map(([name, limit]) => [name, Math.floor(limit / 100)]);
  using _limits = withLimits(Object.fromEntries(scaled));
  const machine = new QueueMachine(10);
  const input = `fail${'x'.repeat(500)}`;
  for (let second = 0; second < 3 * 3_600; second++) {
    const refusals = [
      machine.enqueue(`poison ${second}`, input, { queue: 'poison' }),
      machine.enqueue(`mail ${second}`, 'ok', { queue: 'mail' }),
    ];
    machine.work();
    expect([...refusals, machine.get(`mail ${second}`)?.state]).toEqual([null, null, 'completed']);
    machine.pass(1_000);
  }
  const [mail, poison] = (machine.state.query(['queues']) as QueueView[]).map(({ counts }) => counts);
  const { delayed = 0, waiting = 0, failed = 0 } = poison ?? {};
  // The retries of a job take 7,023 seconds.
  expect(delayed + waiting).toBeCloseTo(7_023, -1);
  expect(failed).toBeGreaterThan(1_000);
  expect(failed * (256 + input.length) + (mail?.completed ?? 0) * 256).toBeLessThan(
    queueLimits.finishedBytesMax,
  );
  let bytes = 0;
  for await (const chunk of machine.state.snapshot()) bytes += chunk.length;
  expect(bytes).toBeLessThan(queueLimits.unfinishedBytesMax + queueLimits.finishedBytesMax);
});
