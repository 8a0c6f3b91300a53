// @module-tag slow
/** What the reference promises of `flow.scope`, and of steps that are `interruptible`. */
import { defineWorkflow, type Flow, type StepContext } from '@quorate/services';
import { expect, test } from 'vitest';
import { range } from '../contract/steps.ts';
import { reasonOf, startTrip, type Trip } from './agency.ts';
import { all, dayMs } from './contract.ts';
import { onOneNode } from './shop.ts';

interface Case {
  readonly trip: Trip;
  /** The run is cancelled after this long. */
  readonly cancelMs?: number;
  readonly log: string;
  readonly status: 'completed' | 'failed' | 'cancelled';
}

const final = { final: true };

const cases: Record<string, Case> = {
  'a scope that throws gets no further step or retry, and throws after its steps in flight and its undos': {
    trip: ({ scope, steps }) =>
      steps
        .book('outside')
        .then(() =>
          scope(async () => {
            await steps.book('first');
            await Promise.all([
              steps.book('slow', 2_000).then(() => steps.book('further')),
              steps.busy(),
              steps.decline(500),
            ]);
          }),
        )
        .catch((error) => steps.say(reasonOf(error))),
    log: '+outside +first busy +slow -slow -first declined',
    status: 'completed',
  },
  'a scope that returns waits for its steps, and not for its sleeps and waits': {
    async trip({ scope, steps, sleep, waitFor }) {
      const result = await scope(() => {
        void steps.book('loose', 2_000);
        void sleep(1_000).then(() => steps.say('woken'));
        void waitFor('never');
        return 'returned';
      });
      await steps.say(result);
    },
    log: '+loose returned',
    status: 'completed',
  },
  "the undos of scopes that have returned stay in the run's common order": {
    async trip({ scope, steps, sleep, undo }) {
      await Promise.all([
        scope(() => steps.book('1').then(() => sleep(2_000).then(() => steps.book('4')))),
        scope(() => sleep(500).then(() => steps.book('2').then(() => undo(() => steps.say('own'))))),
        sleep(1_000).then(() => steps.book('3')),
      ]);
      await steps.decline();
    },
    log: '+1 +2 +3 +4 -4 -3 own -2 -1',
    status: 'failed',
  },
  'a failure in the third month refunds no earlier one': {
    async trip({ scope, steps }) {
      await steps.book('plan');
      for (const month of ['1', '2', '3'])
        await scope(() => scope(() => steps.book(month)).then(() => month === '3' && steps.decline()), final);
    },
    log: '+plan +1 +2 +3 -3 -plan',
    status: 'failed',
  },
  'a final scope stays if a cancellation arrives during its last step': {
    trip: ({ scope, steps }) =>
      steps
        .book('outside')
        .then(() => scope(() => steps.book('paid').then(() => steps.book('shipped', 2_000)), final))
        .then(() => steps.book('further')),
    cancelMs: 1_000,
    log: '+outside +paid +shipped -outside',
    status: 'cancelled',
  },
  'a final scope is undone if a cancellation arrives before its last step': {
    trip: ({ scope, steps }) =>
      scope(() => steps.book('paid', 2_000).then(() => steps.book('shipped')), final),
    cancelMs: 1_000,
    log: '+paid -paid',
    status: 'cancelled',
  },
  'a final scope is undone if the timeout of an outer scope has stopped it': {
    trip: ({ scope, steps }) =>
      scope(() => scope(() => steps.book('visa', 2_000), final), { timeoutMs: 1_000 }).catch(() =>
        steps.book('amex'),
      ),
    log: '+visa -visa +amex',
    status: 'completed',
  },
  'a final scope is undone if its own timeout has stopped it': {
    trip: ({ scope, steps }) =>
      scope(() => steps.book('visa', 2_000), { ...final, timeoutMs: 1_000 }).catch((error) =>
        steps.say(reasonOf(error)),
      ),
    log: '+visa -visa ERR_ASK_TIMEOUT',
    status: 'completed',
  },
  'a final scope is undone if a timeout has stopped it before a cancellation': {
    trip: ({ scope, steps }) =>
      scope(() => scope(() => steps.book('visa', 3_000), final), { timeoutMs: 500 }),
    cancelMs: 1_500,
    log: '+visa -visa',
    status: 'cancelled',
  },
  'a final scope is undone if a failure has stopped it': {
    trip: ({ scope, steps }) =>
      Promise.all([scope(() => steps.book('visa', 2_000), final), steps.decline(500)]),
    log: '+visa -visa',
    status: 'failed',
  },
  'a final scope that loses a race is undone when its surroundings return': {
    trip: ({ scope, steps, sleep }) =>
      Promise.race([scope(() => steps.book('visa', 2_000), final), sleep(500)]),
    log: '+visa -visa',
    status: 'completed',
  },
  'a scope that loses a race continues until its surroundings return, and is then undone': {
    async trip({ scope, steps, sleep, waitFor }) {
      await scope(async () => {
        await steps.book('kept');
        const loser = async () => {
          await sleep(1_000).then(() => steps.book('late'));
          await scope(() => steps.book('inner').then(() => waitFor('never')));
        };
        await Promise.race([scope(loser), sleep(500)]);
        await sleep(2_000);
      });
      await steps.say('after');
    },
    log: '+kept +late +inner -inner -late after',
    status: 'completed',
  },
  'a cancellation stops all scopes, runs no finally, and undoes in the common order': {
    async trip({ scope, steps, sleep }) {
      const branch = async (what: string, ms: number) => {
        try {
          await sleep(ms).then(() => steps.book(what));
          await scope(() => sleep(1_000).then(() => steps.book(what + what).then(() => sleep(3_000))));
          await steps.book('further');
        } finally {
          await steps.say('finally');
        }
      };
      await Promise.all([scope(() => branch('a', 0)), scope(() => branch('b', 500))]);
    },
    cancelMs: 3_000,
    log: '+a +b +aa +bb -bb -aa -b -a',
    status: 'cancelled',
  },
  'a scope that is undoing finishes that before the run is undone': {
    async trip({ scope, steps, sleep }) {
      void sleep(1_000).then(() => steps.book('outside'));
      await scope(async () => {
        await steps.book('a');
        await steps.book('b', 0, 3_000);
        await steps.decline();
      }).catch(() => steps.say('caught'));
    },
    cancelMs: 2_000,
    log: '+a +b +outside -b -a -outside',
    status: 'cancelled',
  },
  'a timeout runs the undos on the lines after a step in flight, and after a scope around that': {
    trip: ({ scope, steps, undo }) =>
      scope(
        async () => {
          await scope(() => steps.book('slow', 2_000).then(() => undo(() => steps.say('inner'))));
          undo(() => steps.say('outer'));
        },
        { timeoutMs: 500 },
      ),
    log: '+slow outer inner -slow',
    status: 'failed',
  },
  'a scope stops no promise from outside': {
    async trip({ scope, steps, sleep }) {
      const outside = sleep(1_000).then(() => steps.book('outside'));
      const inside = () => outside.then(() => steps.book('inside'));
      await scope(inside, { timeoutMs: 500 }).catch((error) => steps.say(reasonOf(error)));
      await outside.then(() => sleep(1_000));
    },
    log: 'ERR_ASK_TIMEOUT +outside',
    status: 'completed',
  },
  'a scope keeps its steps through queueMicrotask and nextTick': {
    trip: ({ scope, steps }) =>
      scope(async () => {
        await new Promise((resolve) => queueMicrotask(() => resolve(steps.book('microtask'))));
        await new Promise((resolve) => process.nextTick(() => resolve(steps.book('tick'))));
        await steps.decline();
      }).catch(() => undefined),
    log: '+microtask +tick -tick -microtask',
    status: 'completed',
  },
  'an undo of the run can use a queue that the function has begun': {
    async trip({ steps, undo }) {
      let add: (text: string) => void = () => undefined;
      const queue = new Promise<string>((resolve) => (add = resolve)).then((text) => steps.say(text));
      undo(() => Promise.all([add('refund'), queue]));
      await steps.decline();
    },
    log: 'refund',
    status: 'failed',
  },
  'an undo can have a scope with a timeout': {
    async trip({ scope, steps, undo, waitFor }) {
      undo(() => scope(() => waitFor('never'), { timeoutMs: 500 }).catch(() => steps.say('given up')));
      await scope(async () => {
        undo(() => scope(() => steps.say('inner')));
        await steps.decline();
      });
    },
    log: 'inner given up',
    status: 'failed',
  },
};

for (const [name, { trip, cancelMs, log: expected, status }] of Object.entries(cases))
  test(name, () =>
    onOneNode(async (shop) => {
      const { log, run, runs, until } = await startTrip(shop, trip);
      const cancelling = cancelMs && shop.sleep(cancelMs).then(run.cancel);
      // The code has to fit its own history at every moment.
      while ((await runs.get('a'))?.endedAtMs === undefined && shop.cluster.clock.nowMs() < 30_000) {
        expect(await all(runs.check())).toEqual([]);
        await shop.sleep(300);
      }
      await cancelling;
      await until({ status, undoErrors: undefined });
      expect(log.join(' ')).toBe(expected);
    }),
  );

test('a scope that throws cancels its children, and throws after they are undone', () =>
  onOneNode(async (shop) => {
    const { log, run } = await startTrip(shop, ({ scope, steps, child }) =>
      scope(() => Promise.all([child('parcel', undefined, { version: 1 }), steps.decline(1_000)])).catch(() =>
        steps.say('caught'),
      ),
    );
    const parcel = defineWorkflow({
      steps: {
        pack: { run: () => log.push('packed'), undo: () => shop.sleep(500).then(() => log.push('unpacked')) },
      },
      run: ({ steps, sleep }) => steps.pack().then(() => sleep(dayMs)),
    });
    await shop.open(parcel, { name: 'parcel' });
    await run.result();
    expect(log).toEqual(['packed', 'unpacked', 'caught']);
  }));

test('a wait of a scope that has returned leaves waitingFor, and still gets its notice', () =>
  onOneNode(async (shop) => {
    const { run, until } = await startTrip(shop, async ({ scope, sleep, waitFor }) => {
      const { stop } = await scope(() => ({ stop: waitFor('stop') }));
      return Promise.race([stop, sleep(dayMs)]);
    });
    await until({ waitingFor: ['sleep #1'] });
    await run.notify('stop', 'stopped');
    expect(await run.result()).toBe('stopped');
  }));

test('a failed undo of a scope is reported while the run continues, and the run is kept', () =>
  onOneNode(async (shop) => {
    const { log, run, runs, until } = await startTrip(shop, async ({ scope, steps, waitFor }) => {
      const trip = () =>
        steps.book('hotel').then(() => steps.bookForGood('visa').then(() => steps.decline()));
      await scope(trip).catch(() => steps.book('amex'));
      await waitFor('end');
    });
    const undoErrors = [{ message: 'no refund' }];
    await until({ status: 'waiting', waitingFor: ['notice end'], undoErrors });
    await shop.until(shop.troubles, { stuck: 0, undoFailed: 1 });
    expect(log).toEqual(['+hotel', '+visa', '-hotel', '+amex']);
    await run.notify('end');
    await run.result();
    await shop.cluster.skip(8 * dayMs);
    expect(await runs.get('a')).toMatchObject({ status: 'completed', undoErrors });
    expect(await shop.troubles()).toEqual({ stuck: 0, undoFailed: 1 });
  }));

test.each<[string, (flow: Flow) => unknown]>([
  ['TypeError', ({ scope }) => scope(() => Object(undefined).missing()).catch(() => undefined)],
  // @ts-expect-error The body is a function, and not its promise.
  ['body', ({ scope, sleep }) => scope(sleep(1)).catch(() => undefined)],
  // @ts-expect-error There is no such option.
  ['timeout', ({ scope }) => scope(() => 1, { timeout: 5 }).catch(() => undefined)],
  // @ts-expect-error The options are an object.
  ['options', ({ scope }) => scope(() => 1, 5_000).catch(() => undefined)],
  ['timeoutMs', ({ scope }) => scope(() => 1, { timeoutMs: Number.NaN }).catch(() => undefined)],
])('a mistake in a scope makes the run stuck, and a cancellation undoes it: %s', (mistake, trip) =>
  onOneNode(async (shop) => {
    const { log, run, until } = await startTrip(shop, (flow) =>
      flow.scope(() => flow.steps.book('hotel').then(() => trip(flow))),
    );
    await until({ status: 'stuck', problem: expect.stringContaining(mistake) });
    expect(log).toEqual(['+hotel']);
    await run.cancel();
    await until({ status: 'cancelled' });
    expect(log).toEqual(['+hotel', '-hotel']);
  }),
);

test('the timeout, the sleep and the retry that a scope has dropped no longer wake the run', () =>
  onOneNode(async (shop) => {
    const { runs, until } = await startTrip(shop, async ({ scope, steps, sleep, waitFor }) => {
      await scope(() => steps.book('hotel', 500), { timeoutMs: 10_000 });
      await scope(() => Promise.all([sleep(10_000), steps.busy(), steps.decline(500)])).catch(
        () => undefined,
      );
      await Promise.race([waitFor('never'), sleep(20_000)]);
    });
    await until({ waitingFor: ['notice never', 'sleep #2'] });
    const { length } = await all(runs.history('a'));
    await until({ status: 'completed' });
    const later = (await all(runs.history('a'))).slice(length);
    expect(later.map(({ name }) => name)).toEqual(['sleep #2', 'run']);
  }));

test.each(['timeout', 'cancellation'])('a %s aborts only the steps that are interruptible', (cause) =>
  onOneNode(async (shop) => {
    const log: string[] = [];
    const run = async ({ signal }: StepContext, what: string): Promise<void> => {
      const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
      await Promise.race([shop.sleep(5_000), aborted]);
      log.push(`${what} ${signal.aborted ? signal.reason.code : 'has ended'}`);
      signal.throwIfAborted();
    };
    const undo = ({ signal }: StepContext, what: string) => log.push(`undo of ${what} ${signal.aborted}`);
    const orders = await shop.open(
      defineWorkflow({
        steps: { patient: { run, undo }, hasty: { run, undo, interruptible: true } },
        run: ({ scope, steps }) =>
          scope(() => Promise.all([steps.patient('patient'), steps.hasty('hasty')]), {
            timeoutMs: cause === 'timeout' ? 1_000 : undefined,
          }),
      }),
    );
    await orders.at('a').start();
    if (cause === 'cancellation') await shop.sleep(1_000).then(orders.at('a').cancel);
    await expect(orders.at('a').result()).rejects.toThrow();
    expect(log).toEqual([
      'hasty ERR_ABORTED',
      'patient has ended',
      'undo of hasty false',
      'undo of patient false',
    ]);
  }),
);

test('the timeout of one scope leaves the interruptible step of another alone', () =>
  onOneNode(async (shop) => {
    const look = ({ signal }: StepContext) => shop.sleep(3_000).then(() => signal.aborted);
    const orders = await shop.open(
      defineWorkflow({
        steps: { look: { run: look, interruptible: true } },
        run: ({ scope, steps }) =>
          Promise.all([scope(steps.look), scope(steps.look, { timeoutMs: 1_000 }).catch(reasonOf)]),
      }),
    );
    await orders.at('a').start();
    expect(await orders.at('a').result()).toEqual([false, 'ERR_ASK_TIMEOUT']);
  }));

test('more scopes than a run has steps in flight each time out by themselves', () =>
  onOneNode(async (shop) => {
    const { log, run } = await startTrip(shop, ({ scope, steps }) =>
      Promise.all(
        range(130).map((at) => scope(() => steps.book(`${at}`, 3_000), { timeoutMs: 1_000 }).catch(reasonOf)),
      ),
    );
    expect(await run.result()).toEqual(range(130).map(() => 'ERR_ASK_TIMEOUT'));
    const linesWith = (sign: string) => log.filter(([first]) => first === sign).map((line) => line.slice(1));
    expect(linesWith('-').sort()).toEqual(linesWith('+').sort());
    expect(linesWith('+').length).toBeGreaterThanOrEqual(100);
  }));
