/** What the replicated state keeps of jobs, and for how long. */
import { expect, test } from 'vitest';
import { modulePathOf, moduleUrlOf } from '../../src/jobs/module-path.ts';
import { JobTable } from '../../src/state/job-table.ts';
import { MachineContext } from '../../src/state/machine-context.ts';

const worker = 7;

function tableWithJob(lease: number): { context: MachineContext; table: JobTable; job: number } {
  const context = new MachineContext();
  const table = new JobTable(context, () => undefined);
  const job = Number(table.open({ key: 'key', module: 'task.js', retries: 0, lease, hash: '' }, ['input']));
  table.take(worker, 1);
  table.report([job, 0, 1, ['complete', 'result', []]]);
  return { context, table, job };
}

test('a result goes when it is read, and the job when it is ended', () => {
  const { table, job } = tableWithJob(1);
  expect(table.eventsAfter(job, 0)).toEqual([[1, 0, 'result', 'result']]);
  table.submit(job, 1, [], 1);
  expect(Array.from(table.rows(), ([type]) => type)).toEqual(['job']);
  table.end(job);
  expect([...table.rows()]).toEqual([]);
});

test('the result of a job with an id cannot be cancelled, and goes after an hour', () => {
  const { context, table, job } = tableWithJob(0);
  table.end(job);
  expect([table.endedAmong([job]), table.wakeAtMs]).toEqual([[], 3_600_000]);
  context.entry = { ...context.entry, leaseTimeMs: table.wakeAtMs };
  table.dropDueResults();
  expect([[...table.rows()], table.wakeAtMs]).toEqual([[], Number.POSITIVE_INFINITY]);
});

test('inputs that are submitted twice are tasks once', () => {
  const { table, job } = tableWithJob(1);
  for (const _ of [1, 2]) table.submit(job, 1, ['a', 'b'], 0);
  expect(table.take(worker, 9).assignments.map(([, , , , input]) => input)).toEqual(['a', 'b']);
});

test('a task that does not fit into one take is left for the next', () => {
  const { table, job } = tableWithJob(1);
  table.submit(job, 1, Array(2).fill('x'.repeat(2 ** 20)), 0);
  expect([1, 2].map(() => table.take(worker, 9))).toMatchObject([
    { assignments: [{ 1: 1 }], hasMore: true },
    { assignments: [{ 1: 2 }], hasMore: false },
  ]);
});

test('the log names a module without the place of the app', () => {
  const url = new URL('./a task%25.js?v=2', import.meta.url);
  expect(modulePathOf(url)).toBe('packages/services/test/state/a%20task%25.js?v=2');
  for (const one of [url, new URL('file:///elsewhere/task.js')])
    expect(moduleUrlOf(modulePathOf(one))).toBe(one.href);
});

test('a suspended job gets no turn until it is resumed, also after a snapshot, and a job with an id runs on', () => {
  const { context, table: saved, job } = tableWithJob(1);
  saved.submit(job, 1, ['taken', 'queued'], 1);
  saved.take(worker, 1);
  saved.open({ key: 'id', module: 'task.js', retries: 0, lease: 0, hash: 'hash' }, ['with an id']);
  saved.suspendAll();
  const table = new JobTable(context, () => undefined);
  for (const row of saved.rows()) table.add(row);
  table.leaseEnded(worker, 'expired');
  const take = () => table.take(worker + 1, 9).assignments.map(([, , , , input]) => input);
  expect([take(), table.eventsAfter(job, 1)]).toEqual([['with an id'], 'suspended']);
  table.resume(job);
  expect(take()).toEqual(['taken', 'queued']);
  table.suspendAll();
  table.leaseEnded(1, 'expired');
  expect(Array.from(table.rows(), ([type]) => type)).toEqual(['job', 'record', 'task']);
});
