/** A seeded run of the commands of queues, with few ids, so that they meet. */
import { seededRandom } from '@quorate/core';
import { failureOf, type News, type Report, type Taken } from '../../src/format/job-messages.ts';
import { type Command, commandKind } from '../../src/format/message.ts';
import { defaultTerms, type JobOrder, type QueueTerms } from '../../src/format/queue-messages.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { queueLimits } from '../../src/state/queue/queue-table.ts';
import { ServicesState } from '../../src/state/services-state.ts';

/** The state machine has no option for its limits, because all replicas must have the same. */
export function withLimits(limits: Partial<typeof queueLimits>): Disposable {
  const real = { ...queueLimits };
  Object.assign(queueLimits, limits);
  return { [Symbol.dispose]: () => void Object.assign(queueLimits, real) };
}

/** @returns all results and answers */
export async function runRandomQueueCommands(seed: number, restores: boolean, version = 4): Promise<string> {
  // The runs of earlier versions have recorded results, so they must keep their draws.
  const isWide = version >= 9;
  using _limits = withLimits(isWide ? { finishedBytesMax: 5_000, resultBytesMin: 900 } : {});
  const random = seededRandom(seed);
  const below = (count: number): number => Math.floor(random.next() * count);
  const oneOf = <Item>(...items: Item[]): Item => items[below(items.length)] as Item;
  const id = (): string => `job ${below(25)}`;
  const queue = (): string => oneOf('default', 'mail', 'video');
  const someTerms = (): QueueTerms => [
    queue(),
    'task.js',
    below(3),
    below(3),
    below(2) * 50,
    isWide ? oneOf(80, defaultTerms.backOffMsMax) : 80,
    0,
    isWide ? oneOf(400, 3_600_000, defaultTerms.keepMs, defaultTerms.keepMs) : oneOf(0, 400, 9_000),
  ];
  let ms = 1_000;
  const runAtMs = (): number => (isWide ? oneOf(0, 0, 0, 0, ms + 200, ms + 9_000) : 0);
  const order = (): JobOrder => [
    id(),
    'hash',
    Uint8Array.of(below(9)),
    oneOf(0, 0, 300),
    runAtMs(),
    someTerms(),
  ];
  const result = (): number | string => (isWide && below(2) === 0 ? 'x'.repeat(600) : below(9));
  const news = (): News =>
    oneOf<News>(['complete', result(), []], ['fail', failureOf('no')], ['progress', below(9)], ['release']);
  const held: Report[] = [];
  const reports = (): Report[] =>
    held.splice(below(3), 3).map(([job, index, attempt]) => [job, index, attempt, news()]);
  let state = new ServicesState(defaultHistoryLimits, version);
  let lease = 0;
  const told: unknown[] = [];
  for (let step = 0; step < (isWide ? 2_000 : 600); step++, ms += below(60)) {
    if (isWide && step % 150 === 149) ms += step % 900 === 899 ? 31 * 86_400_000 : 3_600_000;
    const entry = { leaseTimeMs: ms, notify: () => undefined };
    state.advanceWallTime({ ms, isAgreed: below(9) > 0 }, entry, below(2) === 0);
    if (state.wakeAtMs() <= ms) state.wake(entry);
    if (step % 30 === 0) lease = state.apply([commandKind.grant, 1_000], entry) as number;
    const work = (): Command => {
      const fields = [lease, reports(), below(4), below(3), oneOf(null, ['mail', 'video'])] as const;
      if (version >= 8 && below(9) > 0)
        return [commandKind.workBeside, ...fields, [], below(3), oneOf(null, 'watch', 'trial', 'trial')];
      return version < 7
        ? [commandKind.workOn, ...fields]
        : [commandKind.workApart, ...fields, [], below(4), false];
    };
    const command = oneOf<() => Command>(
      work,
      work,
      work,
      () => [commandKind.enqueue, [order(), order()]],
      () => [commandKind.changeJob, id(), oneOf('cancel', 'retry', 'remove')],
      () => [
        commandKind.configureQueue,
        queue(),
        { concurrency: below(3), rateLimit: [below(3), 500], paused: below(5) === 0 },
      ],
      () => [
        commandKind.openJob,
        { key: `id "${id()}"`, module: 'task.js', retries: 0, lease: 0, hash: 'hash' },
        [1],
      ],
      () => [
        commandKind.schedule,
        { name: queue(), hash: 'hash', timing: 700, terms: someTerms(), input: 1, delayMs: 0, runAtMs: 0 },
      ],
    )();
    const answer = state.apply(command, entry);
    for (const [job, index, attempt] of (answer as Partial<Taken>)?.assignments ?? [])
      held.push([job, index, attempt, ['release']]);
    told.push(answer, state.wallWakeAtMs());
    if (step % 7 !== 0) continue;
    told.push(
      state.query(['queues']),
      state.query(['jobs', null, null, 0, 99]),
      state.query(['schedules', null]),
    );
    if (!restores || (isWide && step % 28 !== 0)) continue;
    const snapshot = state.snapshot();
    // Nothing of this may get into the snapshot, which is read afterwards.
    for (let number = 0; number < 25; number++)
      state.apply([commandKind.changeJob, `job ${number}`, 'cancel'], entry);
    state = new ServicesState(defaultHistoryLimits, version);
    await state.restore(snapshot);
  }
  // Only queries have these fields, and no log depends on them.
  return JSON.stringify(told, (key, value) => (key === 'dueAtMs' || key === 'losses' ? undefined : value));
}
