/** A seeded run of all kinds of commands on the state of the services, with few names, so that they meet. */
import { seededRandom } from '@quorate/core';
import { failureOf, type News, type Report, type Taken } from '../src/format/job-messages.ts';
import {
  type Command,
  type Conditions,
  commandKind,
  isRefusal,
  type LockWish,
} from '../src/format/message.ts';
import { ServicesState } from '../src/state/services-state.ts';

export const newState = (): ServicesState => new ServicesState({ changesMax: 50, bytesMax: 450 });

/** Every result, and every change. @param between may put another state in the place of the present one */
export async function runRandomCommands(
  seed: number,
  between = async (state: ServicesState): Promise<ServicesState> => state,
  stepsBetween = 10,
): Promise<string[]> {
  const random = seededRandom(seed);
  const oneOf = <T>(...items: T[]): T => items[random.below(items.length)] as T;
  const leases = [1];
  const told: string[] = [];
  const context = { leaseTimeMs: 0, notify: () => undefined };
  let state = newState();
  for (let step = 0; step < 1_000; step++) {
    const lease = oneOf(...leases.slice(-3));
    const name = oneOf('/a', '/b', '/a/b', '/b/c/d');
    const value = oneOf<string | Uint8Array | null>('text', Uint8Array.of(0x91, 1), null);
    const recent = state.revision - random.below(3);
    const conditions = oneOf<Conditions>(
      {},
      { lease },
      { lease },
      { ifRevision: oneOf(0, recent) },
      { lock: [name, recent] },
    );
    const mode = oneOf<LockWish['mode']>('exclusive', 'shared', 'semaphore', 'barrier');
    const space = mode === 'barrier' ? mode : oneOf<'lock' | 'names'>('lock', 'names');
    const count = mode === 'barrier' || mode === 'semaphore' ? oneOf(2, 2, 3) : 0;
    const wish: LockWish = {
      space,
      name,
      mode,
      count,
      lockDelayMs: oneOf(0, 300),
      waits: random.chance(0.8),
      value,
    };
    const acquire: Command = [commandKind.acquire, lease, 1 + random.below(12), wish];
    const command = oneOf<Command>(
      [commandKind.put, name, value, conditions],
      oneOf<Command>(
        [commandKind.putAll, [name, '/a'], [value, step]],
        [commandKind.delete, name, conditions],
        [commandKind.deleteNode, name, conditions],
      ),
      [
        commandKind.commit,
        { keys: [], ranges: [['/b/', null, null, 0, recent]] },
        [[name], [`k${random.below(9)}`, value, lease]],
        conditions,
      ],
      oneOf<Command>(
        [commandKind.grant, 1_000],
        [commandKind.grant, 500],
        [commandKind.renew, lease],
        [commandKind.revoke, lease],
      ),
      acquire,
      acquire,
      acquire,
      [commandKind.release, lease, 1 + random.below(12)],
      [commandKind.writeNode, name, value, conditions],
    );
    context.leaseTimeMs += random.below(30);
    if (state.wakeAtMs() <= context.leaseTimeMs) state.wake(context);
    const result = state.apply(command, context);
    if (command[0] === commandKind.grant) leases.push(result as number);
    told.push(JSON.stringify([result, state.revision, state.wakeAtMs()]));
    if (step % stepsBetween !== 0) continue;
    state = await between(state);
    for (const history of ['kv', 'names'] as const) {
      const [end] = state.query(['position', history, '']) as [number];
      const { rows, details } = state.query([
        'changes',
        history,
        '',
        Math.max(0, end - oneOf(20, 60)),
      ]) as Record<string, unknown[]>;
      told.push(JSON.stringify(details ?? rows ?? []));
    }
  }
  return told;
}

/** As `runRandomCommands`, for the commands of jobs. Those came later, and the run above has to stay as it was. */
export async function runRandomJobCommands(
  seed: number,
  between = async (state: ServicesState): Promise<ServicesState> => state,
  stepsBetween = 10,
): Promise<string[]> {
  const random = seededRandom(seed);
  const recent = <T>(items: T[], count = items.length): T =>
    items.at(-1 - random.below(Math.min(count, items.length))) as T;
  const [leases, jobs] = [[1], [1]];
  const attempts: (readonly [job: number, index: number, attempt: number])[] = [[1, 0, 1]];
  const submitted = new Map<number, number>();
  const told: string[] = [];
  const context = { leaseTimeMs: 0, notify: () => undefined };
  const report = (): Report => [
    ...recent(attempts, 8),
    recent<News>([
      ['complete', Uint8Array.of(0x91, 1), []],
      ['complete', 'text', [[`k${random.below(9)}`, 1]]],
      [recent<'fail' | 'invalid'>(['fail', 'fail', 'invalid']), failureOf('no')],
      ['progress', random.below(9)],
      ['release'],
    ]),
  ];
  let state = newState();
  for (let step = 0; step < 1_000; step++) {
    const [lease, job] = [recent(leases, 3), recent(jobs, 4)];
    const owner = recent([
      { key: `lease ${lease} ${random.below(3)}`, lease, hash: '' },
      { key: `id ${random.below(30)}`, lease: 0, hash: recent(['a', 'a', 'b']) },
    ]);
    const first = submitted.get(job) ?? 1;
    const work: Command = [commandKind.work, lease, [report(), report()], random.below(4)];
    const command = recent<Command>([
      [commandKind.grant, 1_000],
      recent<Command>([
        [commandKind.revoke, lease],
        [commandKind.renew, lease],
        [commandKind.endJob, job],
      ]),
      [commandKind.openJob, { ...owner, module: 'task.js', retries: 1 }, [step]],
      [commandKind.submit, job, first, [step, Uint8Array.of(0x91, 1)], random.below(4)],
      work,
      work,
      work,
    ]);
    context.leaseTimeMs += step % 300 === 299 ? 3_599_000 : random.below(60);
    if (state.wakeAtMs() <= context.leaseTimeMs) state.wake(context);
    const result = state.apply(command, context);
    if (command[0] === commandKind.grant) leases.push(Number(result));
    else if (command[0] === commandKind.openJob && !isRefusal(result) && command[1].lease !== 0)
      jobs.push(Number(result));
    else if (command[0] === commandKind.submit) submitted.set(job, first + 2);
    else if (command === work && !isRefusal(result))
      for (const [number, index, attempt] of (result as Taken).assignments)
        attempts.push([number, index, attempt]);
    const events = state.query(['jobEvents', recent(attempts, 20)[0], 0]);
    told.push(JSON.stringify([result, state.revision, state.wakeAtMs(), events]));
    if (step % stepsBetween === 0) state = await between(state);
  }
  return told;
}
