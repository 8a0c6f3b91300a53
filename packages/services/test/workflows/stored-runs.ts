/** What must become of the runs that `../stored-data/write-runs.mjs` has stored. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '@quorate/cluster';
import { DurableActors, Workflows, workflowActorUrl } from '@quorate/services';
import { expect } from 'vitest';
import { type Attempt, defineTrip, parts } from '../stored-data/trip.mjs';
import { all, stock } from './contract.ts';

export const stored = join(import.meta.dirname, '../stored-data');
export const releases = ['0.7.0', '0.8.0', '0.9.0'];

export const stateMachines = {
  ...Object.fromEntries([...parts, 'later'].map((name) => [name, workflowActorUrl])),
  stock: new URL('./stock.mjs', import.meta.url),
};

const patient = { timeoutMs: 60_000 };
const stepped = ['old book a', 'new book held', 'new book c'];
const raced = ['notice', '2', '1', '0'].map((branch) => `mail ${branch} held`);

/** A result says whether the old or the new build has run its step. */
const endsWithoutScopes = {
  completed: 'old book a',
  stepping: stepped,
  retrying: 'new dial',
  sleeping: 'new book b',
  waiting: 'went',
  undoing: 'ERR_TASK_FAILED',
  cancelling: 'ERR_ABORTED',
  cancelledLater: 'ERR_ABORTED',
  stuck: 'new book b',
  parent: stepped,
  startingChild: 'new book a',
  calling: 5,
  branching: ['new mail first held', 'new mail second held'],
  twins: ['old draw', 'new draw'],
  racing: raced.map((what) => `new ${what}`),
};

/** All that may still run, in its order. A recorded step or undo is never among it. */
const remainingWithoutScopes = {
  stepping: ['book held', 'book c'],
  child: ['book held', 'book c'],
  'late child': ['book a'],
  retrying: ['dial'],
  sleeping: ['book b'],
  undoing: ['unbook undo held', 'unbook a'],
  cancelling: ['unbook undo held', 'unbook a'],
  cancelledLater: ['unbook b', 'mail sorry', 'unbook a'],
  stuck: ['book b'],
  branching: ['mail second held', 'mail first held'],
  twins: ['draw'],
  racing: ['0', 'notice', '1', '2'].map((branch) => `mail ${branch} held`),
};

/** 0.7.0 has no scopes. */
const scoped = {
  ends: {
    scoped: ['NonRetryableError', 402, 7n, 'again'],
    undoingScope: 'new book c',
    timingOut: 'ERR_ASK_TIMEOUT',
  },
  remaining: {
    scoped: ['unbook b'],
    undoingScope: ['unbook undo held', 'unbook a', 'book c'],
    timingOut: ['unbook a'],
  },
};

/** An undo has the key of its step. */
const stepOf = ({ run, what }: Attempt): string => `${run}: ${what.replace(/^unbook/, 'book')}`;

/** @param writing names the file with the attempts that the writer has begun */
export async function expectRunsFinish(
  cluster: Cluster,
  release: string,
  writing: 'directory' | 'log' | 'rows',
): Promise<void> {
  const hasScopes = release !== '0.7.0';
  const ends = { ...endsWithoutScopes, ...(hasScopes && scoped.ends) };
  const remaining = { ...remainingWithoutScopes, ...(hasScopes && scoped.remaining) };
  const attempts: Attempt[] = [];
  const trip = defineTrip(attempts);
  await using _later = await Workflows.open(cluster, 'later', trip, patient);
  await using shelves = await DurableActors.open(cluster, 'stock', stock, patient);

  async function finish(part: string): Promise<void> {
    {
      await using readers = await Workflows.open(cluster, part, trip, { ...patient, work: false });
      expect(await all(readers.check('', patient))).toEqual([]);
      expect(await readers.get('stuck', patient)).toMatchObject({
        status: 'stuck',
        problem: expect.stringContaining('a bug that a later deploy fixes'),
      });
      expect(await readers.get('waiting', patient)).toMatchObject({ waitingFor: ['notice go', 'sleep #1'] });
    }
    await using runs = await Workflows.open(cluster, part, trip, patient);
    await runs.at('stepping', patient).start([part, 'stepping']);
    await runs.at('racing', patient).notify('early');
    await runs.at('waiting', patient).notify('go', 'went');
    await runs.at('cancelledLater', patient).cancel();
    if (hasScopes) await runs.at('scoped', patient).append('message', 'again');
    for (const [id, end] of Object.entries(ends)) {
      const ending = runs.at(id, patient).result();
      expect(await ending.catch(({ code }) => code), `${part} ${id}`).toEqual(end);
    }
    const ended = await all(runs.list('', patient));
    expect(ended.filter(({ endedAtMs, undoErrors }) => endedAtMs === undefined || undoErrors)).toEqual([]);
    expect(ended).toHaveLength(Object.keys(ends).length + 1);
    expect(await shelves.get(part, patient)).toMatchObject({ count: 5 });
  }
  await Promise.all(parts.map(finish));

  const performed: Record<string, string[]> = {};
  for (const { run, what } of attempts) performed[run] = [...(performed[run] ?? []), what];
  expect(performed).toEqual(
    Object.fromEntries(
      parts.flatMap((part) => Object.entries(remaining).map(([id, steps]) => [`${part} ${id}`, steps])),
    ),
  );
  expectSameKeys(JSON.parse(readFileSync(join(stored, `runs-${release}/${writing}.json`), 'utf8')), attempts);
}

function expectSameKeys(before: readonly Attempt[], after: readonly Attempt[]): void {
  // Of the twins, this keeps the second, which was interrupted.
  const keys = new Map(before.map((attempt) => [stepOf(attempt), attempt.key]));
  const used = new Set(before.map(({ key }) => key));
  for (const one of after) {
    const step = stepOf(one);
    if (keys.has(step)) expect(one.key, step).toBe(keys.get(step));
    else expect([...used], step).not.toContain(one.key);
    used.add(one.key);
    expect(one.attempt, step).toBe(one.what === 'dial' ? 2 : 1);
  }
}
