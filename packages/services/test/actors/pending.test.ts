// @module-tag slow
/** What an actor waits for, on a simulated cluster. */
import { expect, test } from 'vitest';
import { ActorInspector } from '../../src/inspection/actor-inspector.ts';
import { patient } from './auction-house.ts';
import { type Banks, openBank, simulateBanks } from './bank.ts';

const calm = (run: (banks: Banks) => Promise<void>) =>
  simulateBanks({ algorithm: 'raft', seed: 1, faults: false }, run);
const times = (length: number, call: () => Promise<unknown>) => Promise.all(Array.from({ length }, call));
const nothing = { timers: [], messages: [], jobs: [], hasMore: false };

test('an actor has its own timers, messages and awaited jobs, and keeps the jobs after its removal', () =>
  calm(async ({ cluster, left, group }) => {
    const atMs = Date.UTC(2100, 0);
    const a = left.at('a');
    await left.at('b').work('of another actor');
    await a.work('not awaited', { reply: undefined, context: undefined });
    await Promise.all([a.work('awaited'), a.payInterestAt(atMs), a.freeze(true)]);
    for (const from of ['b', 'b', 'c']) await left.at(from).transfer('left', 'a');
    await cluster.sleep(100);

    const pending = await left.pending('a');
    expect(pending).toMatchObject({
      timers: [{ name: 'interest', atMs, retryAtMs: null }],
      messages: [
        { kind: 'call', from: 'left', fromId: 'b', handler: 'credit', error: 'it is frozen' },
        { fromId: 'c', error: 'it is frozen' },
        { fromId: 'b', args: [expect.any(Number), 'b', 2], error: null },
      ],
      jobs: [{ id: expect.stringMatching(/^left-\w+-3$/), reply: 'keep' }],
      hasMore: false,
    });
    expect(await left.pending('unknown')).toEqual(nothing);
    expect(await left.read('unknown', {})).toBeUndefined();

    await a.remove();
    expect(await left.pending('a')).toMatchObject({ timers: [], jobs: pending.jobs });
    const inspector = new ActorInspector('left', await group('left'), patient);
    const ids = ['1', '2', '3'].map((number) => pending.jobs[0]?.id.replace(/3$/, number) ?? '');
    const owners = [...ids, 'left-00000000-3'].map((id) => inspector.ownerOf(id));
    expect(await Promise.all(owners)).toEqual(['b', undefined, 'a', undefined]);
  }));

test('the stuck outcome of a job names an id that finds the job', () =>
  calm(async ({ cluster, left, group, open, task }) => {
    task((input: string) => input);
    const jobs = await open();
    await using _relay = await openBank(cluster, 'left', jobs);
    await left.at('a').freeze(true);
    await left.at('a').work('paid', { reply: 'keepUnlessFrozen' });
    await cluster.sleep(3_000);
    const { messages } = await left.pending('a');
    expect(messages).toMatchObject([{ kind: 'reply', error: 'it is frozen' }]);
    expect(await jobs.get(String(messages[0]?.jobId))).toMatchObject({ result: 'paid' });
    const inspector = new ActorInspector('left', await group('left'), patient);
    expect((await inspector.messages(10)).items).toMatchObject([{ jobId: messages[0]?.jobId }]);
  }));

test('the lists end at 100, and jobs are found behind several batches of others', () =>
  calm(async ({ left }) => {
    const countsOf = async (id: string) => {
      const { jobs, messages, hasMore } = await left.pending(id);
      return [jobs.length, messages.length, hasMore];
    };
    for (let round = 0; round < 2; round++) {
      await times(1_100, () => left.at('busy', patient).work(''));
      await times(50, () => left.at('a').work(''));
    }
    expect(await countsOf('busy')).toEqual([100, 0, true]);
    await left.at('a').freeze(true);
    await times(100, () => left.at('b').transfer('left', 'a'));
    expect(await countsOf('a')).toEqual([100, 100, false]);
    await left.at('b').transfer('left', 'a');
    expect(await countsOf('a')).toEqual([100, 100, true]);
  }));
