/** Sagas in direct turns, one before and one after each commit, and what must become of them after a fault. */
import { Semaphore } from '@quorate/core/internal';
import { expect } from 'vitest';
import type { App, Apps, Point } from './apps.ts';

/** A job would show as `begin`. */
const commits = [
  ...['take', 'ask', 'record', 'record', 'release'],
  ...['take', 'ask', 'record', 'ask', 'record'],
  ...['ask', 'record', 'ask', 'record', 'ask', 'record', 'finish'],
];
export const saga = [
  'book flight',
  'mail',
  'book hotel',
  'book car',
  'unbook car',
  'unbook hotel',
  'unbook flight',
];
export const shortRun = ['book flight', 'mail'];

/** A saga either fails at its last step, or is cancelled after the fault. */
const points = ['fails', 'is cancelled'].flatMap((fate) =>
  commits.flatMap((method, commit) =>
    (['before', 'after'] as const).map((moment) => ({
      id: `${fate} ${moment} ${method} ${commit}`,
      commit,
      moment,
    })),
  ),
);

const isCancelled = ({ id }: Point): boolean => id.startsWith('is cancelled');
const durableOf = ({ commit, moment }: Point): string[] =>
  commits.slice(0, commit + Number(moment === 'after'));
const countOf = (method: string, point: Point): number =>
  durableOf(point).filter((one) => one === method).length;

/** On a busy machine, several tests that start their sagas at once would let each other's leases end. */
const oneAtATime = new Semaphore(1);

/** Also leaves the run `long` in its first step. */
export function holdSagas(apps: Apps, app: App, ttlMs: number): Promise<void> {
  return oneAtATime.run(() => holdSagasNow(apps, app, ttlMs));
}

async function holdSagasNow(apps: Apps, app: App, ttlMs: number): Promise<void> {
  // A worker that cannot read the settings of its queue within a second uses a job.
  const direct = 'the worker has got its direct turns in time';
  // A notice borrows its slot before the earlier turn has returned one.
  await app.ask('work', { ttlMs, concurrency: 2 * points.length });
  expect(await app.ask('rehearse', 'undisturbed'), direct).toEqual(commits);
  await app.ask('startLong', ['long']);
  await app.ask('hold', points);
  await apps.until('all runs are held', () => apps.lines('held').length === points.length);
  for (const { id, commit } of points)
    expect(apps.lines('held', id)[0]?.commits, direct).toEqual(commits.slice(0, commit + 1));
  await app.ask('commit');
}

/** Makes the calls that are not durable yet, as their clients would. No worker should run meanwhile. */
async function repeatCalls(app: App): Promise<void> {
  await Promise.all(
    points.map(async (point) => {
      if (countOf('take', point) === 0) await app.ask('call', 'start', point.id, 'saga');
      if (isCancelled(point)) await app.ask('call', 'cancel', point.id);
      else if (countOf('take', point) < 2) await app.ask('call', 'notify', point.id, 'paid');
    }),
  );
}

async function expectSagasEnd(apps: Apps, app: App): Promise<void> {
  const ends = await app.ask('ends', ['long', ...points.map(({ id }) => id)]);
  const endOf = (point: Point): unknown => {
    if (!isCancelled(point)) return 'failed';
    return apps.trailOf(point.id).includes('book car')
      ? expect.stringMatching(/failed|cancelled/)
      : 'cancelled';
  };
  expect(ends).toEqual(['completed', ...points.map(endOf)]);
}

/** @param unrecorded what happens to a step or an undo that had run, but whose record was held back */
export function expectTrails(apps: Apps, unrecorded: 'runs again' | 'may run again' | 'is recorded'): void {
  expect(apps.trailOf('long')).toEqual(['book flight', ...shortRun]);
  for (const point of points) {
    const { id, moment } = point;
    const trail = apps.trailOf(id);
    const recorded = countOf('record', point);
    // A turn also learns of a commit from its watch, so the next step may have begun although the answer was held back.
    const awaitsRecord = commits[durableOf(point).length] === 'record';
    const hasRepeated = awaitsRecord && trail[recorded] === trail[recorded + 1];
    if (unrecorded === 'is recorded') expect(hasRepeated, id).toBe(false);
    if (unrecorded === 'runs again' && awaitsRecord && moment === 'before' && !isCancelled(point))
      expect(hasRepeated, id).toBe(true);
    const once = hasRepeated ? trail.toSpliced(recorded, 1) : trail;
    expect(once, id).toEqual(isCancelled(point) ? undoneAfter(once) : saga);

    const attempts = apps.lines('attempt', id);
    const steps = new Set(trail.map((what) => what.replace('unbook', 'book')));
    expect(new Set(attempts.map(({ key }) => key)).size, `the keys of ${id}`).toBe(steps.size);
  }
  const inRequests = apps.lines('attempt').filter(({ request }) => request !== undefined);
  expect(inRequests, 'steps in the async context of a request').toEqual([]);
}

/** The trail of a saga that is cancelled after these steps. A drain can leave the next one announced, so it may be undone too. */
function undoneAfter(trail: readonly string[]): string[] {
  const steps = saga.slice(0, trail.filter((what) => !what.startsWith('un')).length);
  const announced = saga.slice(0, steps.length + Number(trail.includes(`un${saga[steps.length]}`)));
  const undos = announced.filter((what) => what.startsWith('book')).map((what) => `un${what}`);
  return [...steps, ...undos.reverse()];
}

/** Another process continues the sagas of one that is gone. */
export async function continueSagas(apps: Apps, app: App): Promise<void> {
  await repeatCalls(app);
  await app.ask('work', { eager: false });
  await expectSagasEnd(apps, app);
}
