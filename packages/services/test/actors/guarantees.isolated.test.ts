// @module-tag slow
/** The guarantees of durable actors in the simulation, and planted bugs which show that these tests can fail. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { all, upTo } from '../../../core/test/sequences.ts';
import { Scheduler } from '../../src/actors/replicated/scheduler.ts';
import { HandlerRun } from '../../src/actors/turns/handler-run.ts';
import { commandKind } from '../../src/format/message.ts';
import { DurableActors, defineDurableActor, serviceStateMachines } from '../../src/index.ts';
import { QueueClient } from '../../src/jobs/queue/queue-client.ts';
import { Hold, intercepted } from '../intercept.ts';
import { largeTuning } from '../jobs/simulated-jobs.ts';
import {
  type AuctionHouse,
  auction,
  openAuctions,
  outage,
  patient,
  simulateAuctions,
} from './auction-house.ts';

const dayMs = 86_400_000;

async function throwChangesNothing({ cluster, auctions, open, mails, until }: AuctionHouse) {
  await using _relay = await openAuctions(cluster, await open());
  await auctions.at('old').bid();
  const outcomes = await Promise.allSettled(['old', 'new'].map((id) => auctions.at(id).changeAllAndThrow()));
  await auctions.at('old').mail('last');
  await until(() => mails.length > 0);
  expect(await all(auctions.list()), 'a handler that threw has left changes').toMatchObject([
    { id: 'old', state: { bids: 1, closings: [] } },
  ]);
  expect(mails).toMatchObject([{ to: 'last' }]);
  const reason = { code: 'ERR_COMMAND_FAILED', message: 'changed my mind' };
  expect(outcomes).toMatchObject([{ reason }, { reason }]);
}

async function timersSurviveAnOutage(house: AuctionHouse) {
  const { auctions, after } = house;
  // One entry runs fewer timers than these, so the calls arrive before the backlog is gone.
  const ids = upTo(1_000).map(String);
  const atMs = after(5_000);
  await Promise.all(ids.map((id) => auctions.at(id).closeAt(atMs)));
  await outage(house, 10_000);
  const late = await Promise.allSettled([auctions.at('999', patient).bid(), auctions.get('998', patient)]);
  expect(late, 'a call has overtaken a timer').toMatchObject([
    { reason: { message: 'closed' } },
    { value: { closings: [expect.any(Number)] } },
  ]);
  const { closeAt, bid } = auctions.at('in the same entry');
  expect(await Promise.allSettled([closeAt(atMs), bid()]), 'a call has overtaken a timer').toMatchObject([
    { status: 'fulfilled' },
    { reason: { message: 'closed' } },
  ]);
  const closed = (await all(auctions.list())).map(({ state }) => state.closings.map((ms) => ms >= atMs));
  expect(closed).toEqual(Array(1_001).fill([true]));
}

async function lateRelayRepeatsNothing(house: AuctionHouse) {
  const { cluster, auctions, open, mails, until } = house;
  const hold = new Hold();
  const client = cluster.addClient('slow');
  const holding = intercepted(client, (call) => call[0] === commandKind.enqueueFrom && hold.pass());
  const slow = { ...holding, spawn: client.spawn.bind(client) };
  await auctions.at('a').mail('ann');
  await using _slow = await openAuctions(slow, await open({}, slow));
  await hold.reached;
  const jobs = await open();
  const fast = await openAuctions(cluster, jobs);
  await until(() => mails.length > 0);
  await jobs.wait(String(mails[0]?.jobId));
  expect(await jobs.remove(String(mails[0]?.jobId))).toBe(true);
  await fast.close();
  hold.release();
  await auctions.at('a').mail('bob');
  await until(() => mails.length > 1);
  expect(mails, 'a job was created twice').toMatchObject([{ to: 'ann' }, { to: 'bob' }]);
}

describe.each(oneInCi(['raft', 'multi-paxos']))('under %s', (algorithm) => {
  const calm = (run: (house: AuctionHouse) => Promise<void>) =>
    simulateAuctions({ algorithm, seed: 1, faults: false, tuning: largeTuning }, run);

  test.each([2])(
    'with the faults of seed %i, each call, timer and job takes effect once, and no watch goes back',
    (seed) =>
      simulateAuctions({ algorithm, seed }, async ({ cluster, auctions, open, after, mails, until }) => {
        const jobs = await open();
        await using _relay = await openAuctions(cluster, jobs);
        await using other = await openAuctions(cluster, jobs);
        const seen: number[] = [];
        const watching = (async () => {
          for await (const state of other.watch('lot'))
            if (seen.push(state?.bids ?? 0) && state?.bids === 20) return;
        })();
        for (const count of upTo(20)) {
          expect(await auctions.at('lot', patient).bid()).toBe(count);
          expect(await other.get('lot', patient)).toMatchObject({ bids: count });
          await auctions.at(`timed/${count}`, patient).closeAt(after(1_000));
          await cluster.sleep(500);
        }
        await cluster.faults.stop();
        await watching;
        expect(seen).toEqual([...new Set(seen)].sort((one, next) => one - next));
        await until(() => new Set(mails.map(({ to }) => to)).size === 20);
        const timed = await all(auctions.list('timed/', patient));
        expect(timed.map(({ state }) => state.closings.length)).toEqual(Array(20).fill(1));
        expect(new Set(mails.map(({ jobId }) => jobId)).size).toBe(20);
      }),
  );

  describe('calls', () => {
    test('a handler that throws changes no state, timer or job', () => calm(throwChangesNothing));

    test('values keep their types, also through a restart', () =>
      calm(async (house) => {
        const typed = { at: new Date(5), tags: new Set([1n]), bytes: Buffer.from([0, 255]), text: 'é😀' };
        for (const value of [undefined, null, 'text', typed])
          expect(await house.auctions.at('a').note(value)).toStrictEqual(value);
        await outage(house, 100);
        expect((await house.auctions.get('a', patient))?.note).toStrictEqual(typed);
      }));

    test('a mistake gets an error that says what is allowed, and changes nothing', () =>
      calm(async ({ auctions }) => {
        const lot = await auctions.at('a');
        await expect(lot.bidLater()).rejects.toThrow('returned a promise; allowed: a synchronous function');
        await expect(lot.note('x'.repeat(2 ** 20))).rejects.toThrow(/the state .* at most 1048576 bytes/);
        await expect(lot.closeAt(1.5)).rejects.toThrow('allowed: whole milliseconds');
        await expect(lot.mail('ann', { id: 'own' })).rejects.toThrow('queue, delayMs');
        await expect(auctions.at('').bid()).rejects.toThrow('1 to 1024 bytes');
        // @ts-expect-error there is no such method
        await expect(lot.bidd()).rejects.toThrow('no method "bidd"; allowed: closeAt, bid');
        expect(await auctions.get('a')).toBeUndefined();
        expect(await lot.bid()).toBe(1);
      }));

    test('a watch follows creation and removal across a failover, and ends with close()', () =>
      calm(async ({ cluster, auctions }) => {
        const states = auctions.watch('a');
        expect(await states.next()).toEqual({ done: false, value: undefined });
        await auctions.at('a').bid();
        expect(await states.next()).toMatchObject({ value: { bids: 1 } });
        await cluster.faults.kill(await cluster.leader('auction'));
        await auctions.at('a', patient).remove();
        expect(await states.next()).toEqual({ done: false, value: undefined });
        const waiting = states.next();
        await auctions.close();
        expect(await waiting).toMatchObject({ done: true });
        await expect(auctions.at('a').bid()).rejects.toMatchObject({ code: 'ERR_STOPPED' });
      }));
  });

  describe('timers', () => {
    test('run once after an outage, and before any later call', () => calm(timersSurviveAnOutage));

    test('one that repeats makes up for every missed run, in order, before the next call', () =>
      calm(async (house) => {
        const lot = house.auctions.at('a', patient);
        const startMs = house.after(1_000);
        await lot.tickUntil(startMs, 1, startMs + 9_000);
        await outage(house, 11_000);
        await expect(lot.bid()).rejects.toThrow('closed');
        expect((await house.auctions.get('a'))?.note).toMatchObject({ atMs: startMs + 9_001 });
      }));

    test('a call that cannot wait for a timer to catch up has no effect', () =>
      calm(async ({ auctions, after }) => {
        const { tickUntil, bid } = auctions.at('a', { timeoutMs: 300 });
        const calls = Promise.all([tickUntil(after(-5_000), 1, after(-1_000)), bid()]);
        await expect(calls).rejects.toMatchObject({ code: 'ERR_OVERLOADED' });
        expect(await auctions.get('a')).toMatchObject({ bids: 0, closings: [expect.any(Number)] });
      }));

    test.each([0, 1])('one that cannot catch up in steps of %i ms does not hold up the others', (everyMs) =>
      calm(async ({ auctions, after }) => {
        await auctions.at('a').tickUntil(0, everyMs, after(-1_000));
        await expect(auctions.at('a').bid()).rejects.toThrow('closed');
      }),
    );

    test('can be moved, cancelled and removed, and need no disk until they are due', () =>
      calm(async ({ cluster, auctions, after }) => {
        for (const id of ['moved', 'cancelled', 'removed']) await auctions.at(id).closeAt(after(2_000));
        await auctions.at('moved').closeAt(after(7 * dayMs));
        await auctions.at('cancelled').closeAt(null);
        await auctions.at('removed').remove();
        await cluster.sleep(1_000);
        const entries = vi.spyOn(Scheduler.prototype, 'advance');
        await cluster.sleep(60_000);
        expect(entries).not.toHaveBeenCalled();
        for (const node of cluster.nodes) cluster.faults.jumpClock(node, 7 * dayMs);
        expect(await all(auctions.list())).toMatchObject([
          { id: 'cancelled', state: { closings: [] } },
          { id: 'moved', state: { closings: [expect.any(Number)] } },
        ]);
      }));

    test('one that throws changes nothing, and is retried after a minute', () =>
      calm(async ({ cluster, auctions }) => {
        await auctions.at('a').setBroken(true);
        await auctions.at('a').closeAt(0);
        await auctions.at('a').setBroken(false);
        await cluster.sleep(59_000);
        expect((await auctions.get('a'))?.closings).toHaveLength(0);
        await cluster.sleep(2_000);
        expect((await auctions.get('a'))?.closings).toHaveLength(1);
      }));

    test('are not early by the clock of a wrong leader, or after all clocks were set back', () =>
      calm(async ({ cluster, auctions, after }) => {
        const lot = auctions.at('a');
        for (const byMs of [dayMs, -dayMs]) {
          for (const node of cluster.nodes) cluster.faults.jumpClock(node, byMs);
          await cluster.sleep(3_000);
          expect(Math.abs((await lot.now()) - after(Math.max(0, byMs)))).toBeLessThan(3_000);
        }
        await lot.closeAt(after(10_000));
        cluster.faults.jumpClock(await cluster.leader('auction'), dayMs);
        await cluster.sleep(9_000);
        expect(await lot.bid()).toBe(1);
        await cluster.sleep(2_000);
        await expect(lot.bid()).rejects.toThrow('closed');
      }));

    test('while the clocks disagree, only the calls that depend on the time wait', () =>
      calm(async ({ cluster, auctions, after }) => {
        await auctions.at('a').closeAt(after(4_000));
        cluster.faults.jumpClock('a', dayMs);
        cluster.faults.jumpClock('b', -dayMs);
        await cluster.sleep(10_000);
        expect(await auctions.at('untimed').bid()).toBe(1);
        await expect(auctions.at('untimed').now()).rejects.toThrow('no majority of the clocks');
        await expect(auctions.at('a').bid()).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
        cluster.clock.after(2_000, () => cluster.faults.jumpClock('a', -dayMs));
        await expect(auctions.at('a', patient).bid()).rejects.toThrow('closed');
      }));
  });

  describe('jobs', () => {
    test('a late relay does not repeat a job that has finished and was removed', () =>
      calm(lateRelayRepeatsNothing));

    test('keep their options, and a group that was removed and created again loses none', () =>
      calm(async ({ cluster, open, mails, until }) => {
        const jobs = await open();
        for (const count of [1, 2]) {
          await using auctions = await openAuctions(cluster, jobs);
          // The clocks of simulated nodes are up to two seconds apart.
          const dueMs = cluster.clock.nowMs() + 3_000;
          await auctions.at('a').mail('ann', { queue: 'post', delayMs: 5_000 });
          await until(() => mails.length === count);
          expect(cluster.clock.nowMs()).toBeGreaterThan(dueMs);
          await cluster.removeGroup('auction');
        }
        expect(await all(jobs.list())).toMatchObject(
          mails.map(({ jobId }) => ({ id: jobId, queue: 'post' })),
        );
      }));

    test('a call that would overfill the outbox fails', () =>
      calm(async ({ auctions }) => {
        await expect(auctions.at('a').mail('ann', {}, 100_001)).rejects.toMatchObject({
          details: { code: 'ERR_OVERLOADED' },
        });
        expect(await auctions.get('a')).toBeUndefined();
      }));
  });

  test('an upgrade converts each state, and keeps timers, jobs and watches', () =>
    calm(async (house) => {
      const { cluster, auctions, open, after, mails, until } = house;
      const next = defineDurableActor({
        version: 2,
        previous: auction,
        servesPrevious: true,
        migrate: ({ bids }, id) => ({ label: `${id}: ${bids}` }),
        state: { label: '' },
        timers: { close: ({ remove }) => remove() },
        methods: { bid: ({ state }) => state.label },
      });
      await auctions.at('a').bid();
      await auctions.at('a').mail('ann');
      await auctions.at('a').closeAt(after(30_000));
      const states = auctions.watch('a');
      await states.next();
      cluster.deploy({ stateMachines: { ...serviceStateMachines, auction: next } });
      await outage(house, 100);
      const client = cluster.addClient('new');
      await using upgraded = await DurableActors.open(client, 'auction', next, {
        ...patient,
        jobs: await open({}, client),
      });
      expect(await upgraded.at('a', patient).bid()).toBe('a: 1');
      await expect(auctions.at('a').now()).rejects.toThrow('no method "now"; allowed: bid');
      expect((await states.next()).value).toEqual({ label: 'a: 1' });
      expect(await states.next()).toEqual({ done: false, value: undefined });
      await until(() => mails.length === 1);
    }));

  test('after an upgrade without migrate, a timer runs its new handler although nobody calls', () =>
    calm(async (house) => {
      const { cluster, auctions, after } = house;
      const next = defineDurableActor({
        version: 2,
        previous: auction,
        servesPrevious: true,
        state: { note: 0 },
        timers: { close: ({ state, nowMs }) => Object.assign(state, { note: nowMs }) },
        methods: {},
      });
      const atMs = after(20_000);
      await auctions.at('a').bid();
      await auctions.at('a').closeAt(atMs);
      cluster.deploy({ stateMachines: { ...serviceStateMachines, auction: next } });
      await outage(house, 100);
      await cluster.sleep(60_000);
      expect(await auctions.get('a')).toMatchObject({ bids: 1, note: expect.closeTo(atMs, -3) });
    }));

  describe('a planted bug is found:', () => {
    test('the changes before a throw are committed', async () => {
      const { run } = HandlerRun.prototype;
      vi.spyOn(HandlerRun.prototype, 'run').mockImplementation(function (this: HandlerRun, ...given) {
        try {
          return run.apply(this, given);
        } catch {
          return run.call(this, () => undefined);
        }
      });
      await expect(calm(throwChangesNothing)).rejects.toThrow('a handler that threw has left changes');
    });

    test('a call does not notice that a timer is due', async () => {
      const { call } = Scheduler.prototype;
      vi.spyOn(Scheduler.prototype, 'call').mockImplementation(function (this: Scheduler, ...given) {
        Object.defineProperty(this.state.wall, 'startMs', { value: 1 });
        return call.apply(this, given);
      });
      await expect(calm(timersSurviveAnOutage)).rejects.toThrow('a call has overtaken a timer');
    });

    test('only its id keeps a job from being created again', async () => {
      const { enqueueFrom } = QueueClient.prototype;
      let calls = 0;
      vi.spyOn(QueueClient.prototype, 'enqueueFrom').mockImplementation(function (
        this: QueueClient,
        _,
        ...rest
      ) {
        return enqueueFrom.call(this, `outbox ${++calls}`, ...rest);
      });
      await expect(calm(lateRelayRepeatsNothing)).rejects.toThrow('a job was created twice');
    });
  });
});

afterEach(() => void vi.restoreAllMocks());
