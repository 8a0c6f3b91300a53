// @module-tag slow
/** No deploy, cancellation or loose end of the code loses a refund silently. */
import { defineWorkflow, type Flow, type StepContext } from '@quorate/services';
import { expect, test } from 'vitest';
import { all } from './contract.ts';
import { onOneNode } from './shop.ts';

function newBank() {
  const log: string[] = [];
  const steps = {
    charge: {
      run: (_: StepContext, hangs = false) => log.push('charge') && hangs && new Promise(() => undefined),
      undo({ attempt }: StepContext) {
        if (attempt === 1) throw new TypeError('fetch failed', { cause: new Error('ECONNRESET') });
        return log.push('refund') && Symbol('a response');
      },
    },
    ship: () => log.push('ship'),
    flaky: () => Promise.reject(new Error('busy')),
  };
  return { log, release: (run: (flow: Flow<typeof steps>) => unknown) => defineWorkflow({ steps, run }) };
}

defineWorkflow({
  // @ts-expect-error An undo gets the arguments of its step, and not its result.
  steps: { charge: { run: (_, cents: number) => ({ cents }), undo: (_, receipt: object) => receipt } },
  run: () => undefined,
});

test.each([
  ['throws before a recorded', false, () => Promise.reject(new Error('no currency'))],
  ['returns before a recorded', false, () => 'nothing to do'],
  ['omits an interrupted', true, ({ waitFor }: Flow) => waitFor('paid')],
] as const)('code that %s charge is stuck, and with force reports the missing refund', (_, hangs, changed) =>
  onOneNode(async (shop) => {
    const { log, release } = newBank();
    const old = await shop.open(
      release(({ steps, waitFor }) => steps.charge(hangs).then(() => waitFor('paid'))),
    );
    await old.at('a').start();
    await shop.sleep(1_000);
    await old.close({ drainMs: 0 });
    const runs = await shop.open(release(changed));
    expect(await all(runs.check())).toMatchObject([
      { problem: expect.stringContaining('has step charge #1') },
    ]);
    await runs.at('a').cancel();
    await shop.until(() => runs.get('a'), { status: 'stuck' });
    await runs.at('a').retry({ force: true });
    await shop.until(() => runs.get('a'), {
      undoErrors: [{ message: expect.stringContaining('charge #1') }],
    });
    expect(log).toEqual(['charge']);
  }),
);

test('a run that is notified and cancelled while it has no worker is refunded, and begins no step', () =>
  onOneNode(async (shop) => {
    const { log, release } = newBank();
    const order = release(({ steps, waitFor }) =>
      steps.charge().then(() => waitFor('paid').then(steps.ship)),
    );
    const [worker, runs] = [await shop.open(order), await shop.open(order, { work: false })];
    await expect(worker.close({ drainMs: Number.NaN })).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    await runs.at('a').start();
    await shop.until(() => runs.get('a'), { waitingFor: ['notice paid'] });
    await worker.close();
    await runs.at('a').notify('paid');
    await runs.at('a').cancel();
    await shop.open(order);
    await shop.until(() => runs.get('a'), { status: 'cancelled', undoErrors: undefined });
    expect(log).toEqual(['charge', 'refund']);
  }));

test('a step that was interrupted before a cancellation runs again, so the undo on its next line is registered', () =>
  onOneNode(async (shop) => {
    const log: string[] = [];
    const order = defineWorkflow({
      steps: { say: (_, word: string) => log.push(word) === 1 && new Promise(() => undefined) },
      run: ({ id, steps, undo }) => steps.say(id).then(() => undo(() => steps.say('undone'))),
    });
    const first = await shop.open(order);
    await first.at('a').start();
    await shop.until(async () => log, ['a']);
    await first.close({ drainMs: 0 });
    const broken = await shop.open(defineWorkflow({ run: () => Object(undefined).missing() }));
    await shop.until(() => broken.get('a'), { status: 'stuck' });
    await broken.close();
    await (await shop.open(order, { work: false })).at('a').cancel();
    await shop.open(order);
    await shop.until(async () => log, ['a', 'a', 'undone']);
  }));

test('force skips an undo that awaits a dropped step, and the earlier ones run', () =>
  onOneNode(async (shop) => {
    const { log, release } = newBank();
    const runs = await shop.open(
      release(async ({ steps, undo }) => {
        await steps.charge();
        const label = steps.flaky();
        undo(() => label);
        await label;
      }),
    );
    await runs.at('a').start();
    await shop.until(() => runs.get('a'), { status: 'waiting' });
    await runs.at('a').cancel();
    await shop.until(() => runs.get('a'), { problem: expect.stringContaining('force skips this undo') });
    await runs.at('a').retry({ force: true });
    await shop.until(() => runs.get('a'), { undoErrors: [{ message: expect.stringContaining('skipped') }] });
    expect(log).toEqual(['charge', 'refund']);
  }));

test('a loop that loses a race ends with the run, and a bug inside Promise.any undoes nothing', () =>
  onOneNode(async (shop) => {
    const runs = await shop.open(
      newBank().release(({ id, steps, sleep }) => {
        const poll = async (): Promise<never> => {
          for (;;) await (id === 'loop' ? steps.ship() : Object(undefined).missing());
        };
        return Promise.any(id === 'loop' ? [poll(), sleep(50)] : [poll()]);
      }),
    );
    for (const id of ['bug', 'loop']) await runs.at(id).start();
    const stuck = { problem: expect.stringMatching(/^TypeError/) };
    await shop.until(() => all(runs.list()), [stuck, { status: 'completed' }]);
  }));
