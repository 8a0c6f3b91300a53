// @module-tag slow
/** Steps and undos that keep failing or kill their workers: the run is reported, and an operator can get it past them. */
import {
  defineWorkflow,
  NonRetryableError,
  type StepContext,
  type WorkflowDefinition,
  Workflows,
} from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { reasonOf, startTrip } from './agency.ts';
import { all, dayMs, type Shop } from './contract.ts';
import { onOneNode } from './shop.ts';

const quickly = { retries: 1, backoff: { delayMs: 10 } };
const stuckAt = (text: string) => ({ status: 'stuck', problem: expect.stringContaining(text) });

/** The undo of each part in `down` fails. */
function newBank(...down: string[]) {
  const bank = { down: new Set(down), refunded: [] as string[], tries: 0 };
  const charge = {
    ...quickly,
    run: (_: StepContext, _what: string) => undefined,
    undo(_: StepContext, what: string) {
      bank.tries++;
      if (bank.down.has(what)) throw new Error(`404 for ${what}`);
      bank.refunded.push(what);
    },
  };
  const order = defineWorkflow({
    keepMs: 1_000,
    steps: { charge },
    async run({ steps, waitFor, scope }, isInScope: boolean) {
      const body = async () => {
        for (const what of ['flight', 'hotel', 'car']) await steps.charge(what);
        await waitFor('fail');
        throw new Error('too late');
      };
      await (isInScope ? scope(body) : body());
    },
  });
  return { bank, order };
}

test.each([false, true])(
  'an undo that keeps failing is reported, and tried until it works (scope: %s)',
  (isInScope) =>
    onOneNode(async (shop) => {
      const { bank, order } = newBank('hotel');
      const runs = await shop.open(order);
      await runs.at('a').start(isInScope);
      await runs.at('a').notify('fail');
      await shop.until(() => runs.get('a'), stuckAt('404 for hotel'));
      await shop.until(shop.troubles, { stuck: 1 });
      const [history, { tries }] = [await all(runs.history('a')), bank];
      await shop.sleep(10_000);
      expect(bank.tries).toBeGreaterThan(tries);
      expect([await all(runs.history('a')), bank.refunded]).toEqual([history, ['car']]);
      bank.down.clear();
      await shop.until(() => runs.get('a'), { status: 'failed', undoErrors: undefined });
      expect(bank.refunded).toEqual(['car', 'hotel', 'flight']);
      await shop.until(shop.troubles, { stuck: 0, undoFailed: 0 });
    }),
);

test.each([false, true])(
  'force skips only the undo at hand, and the run outlasts its keepMs (scope: %s)',
  (isInScope) =>
    onOneNode(async (shop) => {
      const { bank, order } = newBank('car', 'hotel');
      const runs = await shop.open(order);
      await runs.at('a').start(isInScope);
      await runs.at('a').notify('fail');
      await shop.until(() => runs.get('a'), stuckAt('404 for car'));
      await runs.at('a').retry({ force: true });
      await shop.sleep(10_000);
      expect(await runs.get('a')).toMatchObject(stuckAt('404 for hotel'));
      bank.down.clear();
      await runs.at('a').retry();
      await expect(runs.at('a').result()).rejects.toThrow('too late');
      await shop.cluster.skip(dayMs);
      expect(await runs.get('a')).toMatchObject({ undoErrors: [{ message: '404 for car' }] });
      expect([bank.refunded, await shop.troubles()]).toEqual([
        ['hotel', 'flight'],
        { stuck: 0, undoFailed: 1 },
      ]);
    }),
);

test('a run that is stuck and has undoErrors counts as both', () =>
  onOneNode(async (shop) => {
    const { bank, order } = newBank('car', 'hotel');
    const runs = await shop.open(order);
    await runs.at('a').start(true);
    await runs.at('a').notify('fail');
    await shop.until(() => runs.get('a'), stuckAt('404 for car'));
    await runs.at('a').retry({ force: true });
    await shop.until(() => runs.get('a'), { ...stuckAt('404 for hotel'), undoErrors: { length: 1 } });
    await shop.until(shop.troubles, { stuck: 1, undoFailed: 1 });
    bank.down.clear();
    await runs.at('a').retry();
    await shop.until(shop.troubles, { stuck: 0, undoFailed: 1 });
  }));

test('a run that was forced earlier keeps retrying an undo', () =>
  onOneNode(async (shop) => {
    const { bank, order } = newBank('car');
    const runs = await shop.open(order);
    await runs.at('a').start(false);
    await shop.until(() => runs.get('a'), { status: 'waiting' });
    await runs.at('a').retry({ force: true });
    await runs.at('a').cancel();
    await shop.sleep(10_000);
    expect([await runs.get('a'), bank.refunded]).toMatchObject([stuckAt('404 for car'), []]);
  }));

test('force applies to a waiting run, and is rejected for a running one, whose step begins once', () =>
  onOneNode(async (shop) => {
    const ran: string[] = [];
    const release = (word: string) =>
      defineWorkflow({
        steps: { say: (_, text: string) => ran.push(text) && shop.sleep(2_000) },
        run: ({ steps, waitFor }) => steps.say(word).then(() => waitFor('go')),
      });
    const old = await shop.open(release('old'));
    await old.at('a').start();
    await shop.sleep(1_000);
    await expect(old.at('a').retry({ force: true })).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    await shop.until(() => old.get('a'), { status: 'waiting' });
    await old.close();
    const runs = await shop.open(release('new'));
    expect(await all(runs.check())).toHaveLength(1);
    await runs.at('a').retry({ force: true });
    await runs.at('a').notify('go', 'went');
    await shop.until(() => runs.get('a'), { result: 'went' });
    expect(ran).toEqual(['old']);
  }));

test("a step with exhausted: 'stuck' waits for the end of an outage, unless it is stopped or not retryable", () =>
  onOneNode(async (shop) => {
    const undone: string[] = [];
    let isDown = true;
    const order = defineWorkflow({
      steps: {
        charge: {
          ...quickly,
          exhausted: 'stuck',
          run(_, id: string) {
            if (id === 'declined') throw new NonRetryableError('declined');
            if (isDown) throw new Error('the bank is down');
            return 'charged';
          },
          undo: (_, id: string) => undone.push(id),
        },
      },
      run: ({ id, scope, steps }) =>
        scope(() => steps.charge(id), { timeoutMs: id === 'timed' ? 5_000 : undefined }).catch(reasonOf),
    });
    const runs = await shop.open(order);
    for (const id of ['cancelled', 'declined', 'patient', 'timed']) await runs.at(id).start();
    const stuck = stuckAt('the bank is down');
    await shop.until(() => all(runs.list()), [stuck, { result: 'declined' }, stuck, stuck]);
    await runs.at('cancelled').cancel();
    await shop.until(
      () => all(runs.list()),
      [{ status: 'cancelled' }, {}, stuck, { result: 'ERR_ASK_TIMEOUT' }],
    );
    isDown = false;
    expect(await runs.at('patient').result()).toBe('charged');
    expect(undone).toEqual(['declined', 'cancelled', 'timed']);
  }));

test('retryAfterMs only lengthens a pause, up to delayMsMax', () =>
  onOneNode(async (shop) => {
    const asked = [700.5, 0, 1e9, '900', Number.NaN];
    const order = defineWorkflow({
      steps: {
        call: {
          backoff: { delayMs: 10, delayMsMax: 2_000 },
          run({ attempt }) {
            if (attempt <= asked.length)
              throw Object.assign(new Error('429'), { retryAfterMs: asked[attempt - 1] });
          },
        },
      },
      run: ({ steps }) => steps.call(),
    });
    const runs = await shop.open(order);
    await runs.at('a').start().then(runs.at('a').result);
    const pauses = (await all(runs.history('a'))).flatMap(({ atMs, dueAtMs }) =>
      dueAtMs ? dueAtMs - atMs : [],
    );
    expect(pauses).toEqual([701, 20, 2_000, 80, 160]);
  }));

test('a failure in a scope that is not caught fails the run with that error', () =>
  onOneNode(async (shop) => {
    const { run } = await startTrip(shop, ({ scope, waitFor }) =>
      scope(() => waitFor('never'), { timeoutMs: 5 }),
    );
    await expect(run.result()).rejects.toMatchObject({ cause: { code: 'ERR_ASK_TIMEOUT' } });
  }));

/** Starts a worker again whenever it has died, as a service manager does. */
class Supervisor {
  deaths = 0;
  isFixed = false;
  readonly #shop: Shop<WorkloadCluster>;
  #definition: WorkflowDefinition<void> | undefined;

  constructor(shop: Shop<WorkloadCluster>) {
    this.#shop = shop;
  }

  async start(definition: WorkflowDefinition<void>): Promise<Workflows<void>> {
    this.#definition = definition;
    const runs = await this.#shop.open(definition, { work: false });
    await runs.at('a').start();
    this.#restart();
    return runs;
  }

  readonly crash = (): Promise<void> | undefined => {
    if (this.isFixed) return undefined;
    void this.#shop.cluster.faults.kill(`worker-${this.deaths++}`);
    this.#restart();
    return new Promise(() => undefined);
  };

  #restart(): void {
    const client = this.#shop.cluster.addClient(`worker-${this.deaths}`);
    if (this.#definition)
      Workflows.open(client, 'order', this.#definition, { ttlMs: 1_000 }).catch(() => undefined);
  }
}

const long = { virtualMsMax: 3_600_000 };

test.each(['failed', 'cancelled'])(
  'a step that kills its workers does so ten times, and its run is %s',
  (status) =>
    onOneNode(async (shop) => {
      const supervisor = new Supervisor(shop);
      let refunds = 0;
      const runs = await supervisor.start(
        defineWorkflow({
          steps: { charge: { run: () => undefined, undo: () => refunds++ }, render: supervisor.crash },
          run: ({ steps }) => steps.charge().then(steps.render),
        }),
      );
      await shop.until(async () => [supervisor.deaths], [3]);
      if (status === 'cancelled') await runs.at('a').cancel();
      const code = status === 'failed' ? 'ERR_LEASE_EXPIRED' : 'ERR_ABORTED';
      await shop.until(() => runs.get('a'), { status, error: { code }, undoErrors: undefined });
      expect([supervisor.deaths, refunds]).toEqual([10, 1]);
    }, long),
);

test.each([false, true])('an undo that kills its workers is stuck until a retry (force: %s)', (force) =>
  onOneNode(async (shop) => {
    const supervisor = new Supervisor(shop);
    let refunds = 0;
    const run = () => undefined;
    const runs = await supervisor.start(
      defineWorkflow({
        steps: { charge: { run, undo: () => refunds++ }, render: { run, undo: supervisor.crash } },
        async run({ steps }) {
          await steps.charge().then(steps.render);
          throw new Error('too late');
        },
      }),
    );
    await shop.until(() => runs.get('a'), stuckAt('undo of step render #1'));
    await shop.sleep(20_000);
    expect([supervisor.deaths, refunds, await shop.troubles()]).toEqual([10, 0, { stuck: 1, undoFailed: 0 }]);
    supervisor.isFixed = !force;
    await runs.at('a').retry({ force });
    const undoErrors = force ? [{ code: 'ERR_LEASE_EXPIRED' }] : undefined;
    await shop.until(() => runs.get('a'), { status: 'failed', undoErrors });
    expect([supervisor.deaths, refunds]).toEqual([10, 1]);
  }, long),
);

test.each(['retry', 'cancel'] as const)(
  'the other branches of a run that is stuck at a deadly step wait for %s',
  (cure) =>
    onOneNode(async (shop) => {
      const supervisor = new Supervisor(shop);
      let mails = 0;
      const runs = await supervisor.start(
        defineWorkflow({
          steps: {
            render: { run: supervisor.crash, exhausted: 'stuck' },
            mail: () => mails++,
            charge: { run: () => undefined, undo: () => undefined },
          },
          async run({ steps, sleep, waitFor }) {
            const others = () => Promise.all([steps.mail(), steps.charge(), sleep(1)]);
            await Promise.all([steps.render(), waitFor('paid').then(others)]);
          },
        }),
      );
      await shop.until(() => runs.get('a'), stuckAt('step render #1'));
      await runs.at('a').notify('paid');
      await shop.sleep(20_000);
      expect([supervisor.deaths, mails, await runs.get('a')]).toMatchObject([
        10,
        0,
        stuckAt('step render #1'),
      ]);
      supervisor.isFixed = cure === 'retry';
      await runs.at('a')[cure]();
      await shop.until(() => runs.get('a'), { status: cure === 'retry' ? 'completed' : 'cancelled' });
      expect([supervisor.deaths, mails]).toEqual([10, cure === 'retry' ? 1 : 0]);
    }, long),
);

test.each(['retry', 'cancel'] as const)(
  'a loop that repeats a deadly step is stuck at the third, until %s',
  (cure) =>
    onOneNode(async (shop) => {
      const supervisor = new Supervisor(shop);
      const runs = await supervisor.start(
        defineWorkflow({
          steps: { render: supervisor.crash },
          async run({ steps, sleep }) {
            while (
              await steps.render().then(
                () => false,
                () => true,
              )
            )
              await sleep(1_000);
          },
        }),
      );
      const expectDeaths = async (count: number) => {
        while (supervisor.deaths < count && (await runs.get('a'))?.endedAtMs === undefined)
          await shop.sleep(1_000);
        await shop.until(() => runs.get('a'), stuckAt('three of its jobs'));
        await shop.sleep(20_000);
        expect([supervisor.deaths, await shop.troubles()]).toEqual([count, { stuck: 1, undoFailed: 0 }]);
      };
      await expectDeaths(30);
      await runs.at('a')[cure]();
      if (cure === 'retry') return await expectDeaths(60);
      await shop.until(() => runs.get('a'), { status: 'cancelled' });
      expect(supervisor.deaths).toBe(30);
    }, long),
);

test('a function that kills its workers is stuck until a retry, and a cancellation tries it once', () =>
  onOneNode(async (shop) => {
    const supervisor = new Supervisor(shop);
    let refunds = 0;
    const runs = await supervisor.start(
      defineWorkflow({
        steps: { charge: { run: () => undefined, undo: () => refunds++ } },
        run: ({ steps }) => steps.charge().then(supervisor.crash),
      }),
    );
    await shop.until(() => runs.get('a'), stuckAt('may loop or crash'));
    const { deaths } = supervisor;
    expect(deaths).toBeLessThanOrEqual(12);
    await runs.at('a').notify('anything');
    await shop.sleep(20_000);
    expect([supervisor.deaths, await shop.troubles()]).toEqual([deaths, { stuck: 1, undoFailed: 0 }]);
    await runs.at('a').cancel();
    await shop.sleep(20_000);
    expect([supervisor.deaths, await runs.get('a')]).toMatchObject([deaths + 1, { status: 'stuck' }]);
    supervisor.isFixed = true;
    await runs.at('a').retry();
    await shop.until(() => runs.get('a'), { status: 'cancelled', undoErrors: undefined });
    expect(refunds).toBe(1);
  }, long));
