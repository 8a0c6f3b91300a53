// @module-tag slow
/** The mistakes that make a run stuck although its code fits its history, and the right programs that resemble them. */
import { RareWarnings } from '@quorate/core/internal';
import { defineWorkflow, type Flow, NonRetryableError, type StepContext } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startTrip, type Trip } from './agency.ts';
import { all, dayMs, type Shop } from './contract.ts';
import { onOneNode } from './shop.ts';

const stuckAt = (text: string) => ({ status: 'stuck', problem: expect.stringContaining(text) });
const ignore = () => undefined;

/** The bank takes the money of a card that is `lost` or `flaky`, but loses its answers, for `flaky` only the first two. */
function newBank() {
  const charged = new Set<string>();
  let answers = 0;
  const charge = {
    retries: 1,
    backoff: { delayMs: 10 },
    run(_: StepContext, card: string) {
      if (card === 'declined') throw new NonRetryableError('declined');
      charged.add(card);
      if (card === 'lost' || (card === 'flaky' && answers++ < 2)) throw new Error('socket hang up');
      return card === 'odd' ? Symbol() : undefined;
    },
    undo: (_: StepContext, card: string) => charged.delete(card),
  };
  return { charged, steps: { charge, mail: { run: charge.run, retries: 0 } } };
}

type Payment = (flow: Flow<ReturnType<typeof newBank>['steps']>) => unknown;

async function startPayment(shop: Shop, run: Payment) {
  const { charged, steps } = newBank();
  const runs = await shop.open(defineWorkflow({ steps, run }));
  await runs.at('a').start();
  return { charged, runs };
}

const fallback: Payment = ({ steps }) => steps.charge('lost').catch(() => steps.charge('good'));

test.each<[string, Payment]>([
  ['is caught', fallback],
  ['is not awaited', ({ steps }) => void steps.charge('lost')],
  ['is caught inside a final scope', (flow) => flow.scope(() => fallback(flow), { final: true })],
  ['has a result that cannot be stored', ({ steps }) => steps.charge('odd').catch(ignore)],
])('a run is stuck at its end if a step with an undo has failed, and %s', (_, payment) =>
  onOneNode(async (shop) => {
    const { runs } = await startPayment(shop, payment);
    await shop.until(() => runs.get('a'), stuckAt('step charge #1 has failed but may have taken effect'));
    expect(await all(runs.check())).toMatchObject([{ id: 'a' }]);
  }),
);

test.each([
  ['force', 'completed', ['lost', 'good']],
  ['cancel', 'cancelled', []],
])('after %s, such a run is %s', (cure, status, cards) =>
  onOneNode(async (shop) => {
    const { runs, charged } = await startPayment(shop, fallback);
    await shop.until(() => runs.get('a'), { status: 'stuck' });
    await shop.sleep(5_000);
    expect(await runs.get('a')).toMatchObject(stuckAt('only for a new version of the workflow'));
    await (cure === 'force' ? runs.at('a').retry({ force: true }) : runs.at('a').cancel());
    await shop.until(() => runs.get('a'), { status });
    expect([...charged]).toEqual(cards);
  }),
);

test.each<[string, Payment, string[]]>([
  ['is refused', ({ steps }) => steps.charge('declined').catch(() => steps.charge('good')), ['good']],
  ['has no undo', ({ steps }) => steps.mail('lost').catch(ignore), ['lost']],
  ['is repeated', ({ steps }) => steps.charge('flaky').catch(() => steps.charge('flaky')), ['flaky']],
  [
    'has a scope',
    ({ scope, steps }) => scope(() => steps.charge('lost')).catch(() => steps.charge('good')),
    ['good'],
  ],
  [
    'is in a scope that the return stops',
    ({ scope, steps, sleep }) =>
      Promise.race([scope(() => steps.charge('lost').catch(() => sleep(dayMs))), sleep(2_000)]),
    [],
  ],
])('a run completes if its failed step %s', (_, payment, cards) =>
  onOneNode(async (shop) => {
    const { runs, charged } = await startPayment(shop, payment);
    await shop.until(() => runs.get('a'), { status: 'completed' });
    expect([...charged]).toEqual(cards);
  }),
);

async function broken({ steps }: Parameters<Trip>[0]): Promise<void> {
  await 'a plain value';
  Object(await steps.say('loaded')).customer.mail;
}

test.each<[string, Trip]>([
  ['before the return', (flow) => [broken(flow), flow.sleep(1_000)][1]],
  ['after the return', (flow) => void broken(flow)],
  ['in a scope', (flow) => flow.scope(() => void broken(flow))],
  ['behind a then', (flow) => void broken(flow).then(ignore).finally(ignore)],
])('a bug in a branch that nothing awaits makes the run stuck: %s', (_, trip) =>
  onOneNode(async (shop) => {
    const { run, until } = await startTrip(shop, trip);
    await until(stuckAt('a branch that nothing awaits has thrown TypeError'));
    await run.retry({ force: true });
    await until({ status: 'completed' });
  }),
);

test.each<[string, Trip]>([
  ['catch', (flow) => broken(flow).catch(ignore)],
  ['allSettled', (flow) => Promise.allSettled([broken(flow), broken(flow)]).then(ignore)],
  ['race', (flow) => Promise.race([broken(flow), 'first'])],
  ['return', (flow) => (async () => broken(flow))().catch(ignore)],
  ['a handler that never ends', (flow) => void broken(flow).catch(() => flow.waitFor('never'))],
  [
    'a later await',
    async (flow) => {
      const branch = broken(flow);
      await flow.sleep(1_000);
      await branch.catch(ignore);
    },
  ],
  [
    'for await',
    async (flow) => {
      try {
        for await (const _ of [broken(flow)]);
      } catch {}
    },
  ],
])('a run completes if its bug is handled by %s', (_, trip) =>
  onOneNode(async (shop) => {
    const { until } = await startTrip(shop, trip);
    await until({ status: 'completed' });
  }),
);

test('sleepUntil with a delay or with seconds makes the run stuck, unlike a time that has passed', () =>
  onOneNode(async (shop) => {
    const runs = await shop.open(defineWorkflow({ run: ({ sleepUntil }, atMs: number) => sleepUntil(atMs) }));
    const nowMs = shop.cluster.clock.wallMs();
    const times = { delay: dayMs, passed: nowMs - dayMs, seconds: Math.round(nowMs / 1_000), zero: 0 };
    for (const [id, atMs] of Object.entries(times)) await runs.at(id).start(atMs);
    const [stuck, completed] = [stuckAt('Math.max(flow.nowMs, atMs)'), { status: 'completed' }];
    await shop.until(() => all(runs.list()), [stuck, completed, stuck, completed]);
    await runs.at('delay').retry({ force: true });
    await runs.at('seconds').cancel();
    await shop.until(() => all(runs.list()), [completed, completed, { status: 'cancelled' }, completed]);
  }));

const parcel = defineWorkflow({ version: 2, run: ({ version }, _cents: number) => version });

test('a child keeps the version that its parent names, whichever worker begins it', () =>
  onOneNode(async (shop) => {
    const first = defineWorkflow({ run: (_, cents: number) => cents });
    const { run, until } = await startTrip(shop, ({ child }) =>
      Promise.all([
        child<typeof first>('parcel', 900, { version: 1 }),
        child<typeof parcel>('parcel', 900, { version: 2 }),
        // @ts-expect-error The definition has another version.
        child<typeof parcel>('parcel', 900, { version: 1 }),
      ]),
    );
    await until({ status: 'waiting' });
    await shop.open(parcel, { name: 'parcel' });
    expect(await run.result()).toEqual([1, 2, 1]);
  }));

test('a child without a version is not started until the code names one', () =>
  onOneNode(async (shop) => {
    const parcels = await shop.open(parcel, { name: 'parcel' });
    // @ts-expect-error The version is missing.
    const { runs, until } = await startTrip(shop, ({ child }) => child('parcel', 900));
    await until(stuckAt('child parcel #1 names no version'));
    expect(await all(parcels.list())).toEqual([]);
    await runs.close();
    const fixed = await shop.open(
      defineWorkflow({ run: ({ child }) => child('parcel', 900, { version: 1 }) }),
    );
    expect(await fixed.at('a').result()).toBe(1);
  }));

test('a child that has begun without a version causes no warning about start', () =>
  onOneNode(async (shop) => {
    const warn = vi.spyOn(RareWarnings.prototype, 'warn');
    onTestFinished(() => warn.mockRestore());
    await shop.open(parcel, { name: 'parcel' });
    // @ts-expect-error The version is missing.
    const { run, until } = await startTrip(shop, ({ child }) => child('parcel', 900));
    await until({ status: 'stuck' });
    await run.retry({ force: true });
    expect(await run.result()).toBe(2);
    expect(warn.mock.calls.filter(([topic]) => topic === 'version')).toEqual([]);
  }));

test('a run starts another without a version only once its code names one', () =>
  onOneNode(async (shop) => {
    const parcels = await shop.open(parcel, { name: 'parcel' });
    const { runs, until } = await startTrip(shop, ({ call }) => call('parcel', 'b')['start']?.(900));
    await until(stuckAt('call parcel.start #1 names no version'));
    expect(await all(parcels.list())).toEqual([]);
    await runs.close();
    const fixed = await shop.open(
      defineWorkflow({ run: ({ call }) => call('parcel', 'b')['start']?.(900, { version: 1 }) }),
    );
    await fixed.at('a').result();
    expect(await parcels.at('b').result()).toBe(1);
  }));

test("a forced start without a version gets the worker's, with a warning", () =>
  onOneNode(async (shop) => {
    const warn = vi.spyOn(RareWarnings.prototype, 'warn');
    onTestFinished(() => warn.mockRestore());
    const parcels = await shop.open(parcel, { name: 'parcel' });
    // @ts-expect-error The version is missing.
    const { run, until } = await startTrip(shop, ({ call }) => call<typeof parcel>('parcel', 'b').start(900));
    await until({ status: 'stuck' });
    await run.retry({ force: true });
    await run.result();
    expect(await parcels.at('b').result()).toBe(2);
    expect(warn).toHaveBeenCalledWith('version', expect.stringContaining('start(input, { version: 2 })'));
  }));
