// @module-tag slow
/** What a process spends on the outcomes of jobs, and how it finds those that the queues do not list. */
import type { GroupSource } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { all } from '../../../core/test/sequences.ts';
import { actorCommandKind as kind } from '../../src/actors/message.ts';
import { commandKind } from '../../src/format/message.ts';
import { intercepted } from '../intercept.ts';
import { patient } from './auction-house.ts';
import { type Banks, openBank, simulateBanks } from './bank.ts';

const calm = (run: (banks: Banks) => Promise<void>) =>
  simulateBanks({ algorithm: 'raft', seed: 1, faults: false }, (banks) => {
    banks.task((input: string) => input);
    return run(banks);
  });
const tomorrow = { delayMs: 86_400_000 };
const times = (length: number, call: () => Promise<unknown>) => Promise.all(Array.from({ length }, call));
const lost = () => new CodedError('ERR_NO_QUORUM', 'the test has dropped this call', {});

/** Opens the actors with their jobs, in a process whose calls pass through `before`. */
async function openRelay(
  { cluster, open }: Banks,
  before: (call: readonly unknown[]) => void,
  client: GroupSource = cluster,
) {
  await open();
  const watched = { ...intercepted(client, before), spawn: cluster.spawn };
  return openBank(watched, 'left', await open({ threads: false, work: [] }, watched));
}

test('jobs that wait cost a process one page of numbers a second, and delay no outcome', () =>
  calm(async (banks) => {
    const { cluster, left, open, replies } = banks;
    const first = await openBank(cluster, 'left', await open());
    await times(3_000, () => left.at('many', patient).work('', tomorrow));
    await cluster.sleep(5_000);
    await first.close();

    const calls: unknown[] = [];
    await using _relay = await openRelay(banks, ([name]) => calls.push(name));
    const countOf = (name: string) => calls.filter((call) => call === name).length;
    await left.at('a').work('now');
    expect(await replies('a', 1)).toMatchObject([{ value: 'now' }]);
    expect(countOf('unmarkedJobs')).toBeLessThanOrEqual(2);
    await cluster.sleep(20_000);
    expect(['finishedJobs', 'outcomes', 'unmarkedJobs'].map(countOf)).toEqual([0, 2, 3]);
  }));

test('jobs in a row share the commands that release and forget them, which follow within a second', () =>
  calm(async (banks) => {
    const { cluster, left } = banks;
    const [settled, released, forgotten] = [new Set<number>(), new Set<number>(), new Set<number>()];
    await using _relay = await openRelay(banks, ([name, job]) => {
      if (name === commandKind.releaseJob) released.add(cluster.clock.nowMs());
      if (typeof job !== 'number') return;
      if (name === kind.settleJob) settled.add(cluster.clock.nowMs());
      if (name === kind.forgetJob) forgotten.add(job);
    });
    await cluster.sleep(3_000);
    for (let count = 0; count < 20; count++)
      await left
        .at('a')
        .work('now')
        .then(() => cluster.sleep(20));
    await cluster.sleep(1_000);
    expect(released.size).toBeLessThan(settled.size / 2);
    expect(forgotten.size).toBe(20);
  }));

test('a close releases and forgets the jobs whose outcomes it has delivered', () =>
  calm(async (banks) => {
    const { left, replies, counts } = banks;
    const relay = await openRelay(banks, () => undefined);
    await left.at('a').work('last');
    await replies('a', 1);
    await relay.close();
    expect(await counts('left')).toMatchObject({ awaitedJobs: 0 });
  }));

test('a job that is removed before its delivery is found behind several pages of others', () =>
  calm(async (banks) => {
    const { cluster, left, open, replies, counts } = banks;
    const jobs = await open();
    let isCutOff = true;
    await using _relay = await openRelay(banks, ([name]) => {
      if (name === 'outcomes' && isCutOff) throw lost();
    });
    await times(2_048, () => left.at('many', patient).work('', tomorrow));
    await left.at('a').work('removed');
    await cluster.sleep(5_000);
    const [finished] = await all(jobs.list({ state: 'completed' }));
    expect(await jobs.remove(String(finished?.id))).toBe(true);
    isCutOff = false;
    await cluster.sleep(35_000);
    expect(await replies('a', 1)).toMatchObject([{ error: { code: 'ERR_OUTCOME_UNKNOWN' } }]);
    expect(await counts('left')).toMatchObject({ awaitedJobs: 2_048 });
  }));

test.each([
  ['creating it', commandKind.enqueueLocal],
  ['taking it out of the outbox', kind.dropRelayed],
  ['settling it', kind.settleJob],
  ['releasing it', commandKind.releaseJob],
  ['forgetting it', kind.forgetJob],
])('a job is created and answered once, although its process ends before %s', (_, step) =>
  calm(async (banks) => {
    const { cluster, left, open, replies, counts, until } = banks;
    let hasEnded = false;
    const dying = await openRelay(banks, ([name]) => {
      hasEnded ||= name === step;
      if (hasEnded) throw lost();
    });
    await left.at('a').work('once');
    await until(() => hasEnded);
    await dying.close();
    const jobs = await open();
    await using _other = await openBank(cluster, 'left', jobs);
    await cluster.sleep(35_000);
    expect(await counts('left')).toMatchObject({ awaitedJobs: 0, waitingJobs: 0 });
    expect(await all(jobs.list({}))).toMatchObject([{ state: 'completed', attempts: 1 }]);
    expect(await replies('a', 1)).toMatchObject([{ value: 'once' }]);
  }),
);

test.each([
  ['before', 'outcomes'],
  ['after', undefined],
])('a job with a reply is not retried %s its actor gets the failure, and others are', (_, dropped) =>
  calm(async (banks) => {
    const { cluster, left, open, replies } = banks;
    const jobs = await open();
    let isCutOff = true;
    await using _relay = await openRelay(banks, ([name]) => {
      if (name === dropped && isCutOff) throw lost();
    });
    await left.at('a').work('with a reply', tomorrow);
    await left.at('a').work('without', { ...tomorrow, reply: undefined, context: undefined });
    await cluster.sleep(3_000);
    const ids = (await all(jobs.list({}))).map(({ id }) => id);
    expect(await jobs.cancelAll({ queue: 'default', state: 'delayed' })).toBe(2);
    await cluster.sleep(5_000);

    await expect(jobs.retry(String(ids[0]))).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    expect(await jobs.retryAll({ queue: 'default', state: 'cancelled' })).toBe(1);
    isCutOff = false;
    await cluster.sleep(35_000);
    expect(await replies('a', 1)).toMatchObject([{ error: { code: 'ERR_ABORTED' } }]);
    expect(await all(jobs.list({}))).toMatchObject([
      { state: 'cancelled', attempts: 0 },
      { state: 'completed', attempts: 1 },
    ]);
  }),
);

test('a job is forgotten although its settler ends after releasing it', () =>
  calm(async (banks) => {
    const { cluster, left, open, replies, counts } = banks;
    const dying = await openRelay(banks, ([name]) => {
      if (name === kind.forgetJob) throw lost();
    });
    await left.at('a').work('once');
    await replies('a', 1);
    await using _other = await openBank(cluster, 'left', await open());
    await cluster.sleep(200);
    await dying.close();
    expect(await counts('left')).toMatchObject({ awaitedJobs: 1 });
    await cluster.sleep(35_000);
    expect(await counts('left')).toMatchObject({ awaitedJobs: 0 });
    expect(await replies('a', 1)).toMatchObject([{ value: 'once' }]);
  }));

test('a delivery that keeps failing holds up no other', () =>
  calm(async (banks) => {
    const { cluster, left, replies } = banks;
    let isBroken = true;
    await using _relay = await openRelay(banks, ([name, job]) => {
      if (name === kind.settleJob && job === 1 && isBroken) throw lost();
    });
    await left.at('a').work('first');
    await cluster.sleep(10_000);
    await left.at('a').work('second');
    await cluster.sleep(300);
    expect((await left.get('a'))?.replies).toMatchObject([{ value: 'second' }]);
    isBroken = false;
    expect(await replies('a', 2)).toMatchObject([{ value: 'second' }, { value: 'first' }]);
  }));

test('a process stops delivering when the group has been removed', () =>
  calm(async (banks) => {
    const { cluster, left } = banks;
    const calls: unknown[] = [];
    await using _relay = await openRelay(banks, ([name]) => calls.push(name));
    await left.at('a').work('orphan', { delayMs: 5_000 });
    await cluster.sleep(1_000);
    await cluster.removeGroup('left');
    await cluster.sleep(20_000);
    expect(calls.filter((name) => name === 'outcomes').length).toBeLessThanOrEqual(2);
  }));
