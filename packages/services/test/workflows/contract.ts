/** What the reference promises of the runs of a workflow, in every way to run. */
import type { ActorSource } from '@quorate/cluster';
import { pause } from '@quorate/core/internal';
import {
  DurableActors,
  defineWorkflow,
  type Flow,
  Jobs,
  NonRetryableError,
  type WorkflowDefinition,
  Workflows,
  type WorkflowsOptions,
} from '@quorate/services';
import { expect, expectTypeOf } from 'vitest';
import type runActor from '../../src/workflows/actor.ts';
import { troublesId } from '../../src/workflows/run-format.ts';
import { Hold } from '../intercept.ts';
import stock from './stock.mjs';

export { stock };
export const patient = { timeoutMs: 120_000 };
export const dayMs = 86_400_000;
const code = (code: string) => ({ code });

export async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** What a case sees of a cluster. It has a workflow of its own, and shares `parcel` and `stock`. */
export class Shop<Source extends ActorSource = ActorSource> implements AsyncDisposable {
  readonly cluster: Source;
  readonly name: string;
  readonly #processes: readonly Source[];
  readonly #actor: typeof runActor;
  readonly #opened: { close(): Promise<void> }[] = [];
  readonly #isEager: boolean;

  constructor(processes: readonly Source[], name: string, actor: object, isEager = false) {
    this.#isEager = isEager;
    this.cluster = processes[0] as Source;
    this.name = name;
    this.#processes = processes;
    this.#actor = actor as typeof runActor;
  }

  /** The processes take turns. */
  readonly open = async <Input, Result>(
    definition: WorkflowDefinition<Input, Result>,
    { name = this.name, ...options }: WorkflowsOptions & { readonly name?: string } = {},
  ): Promise<Workflows<Input, Result>> => {
    const process = this.#processes[this.#opened.length % this.#processes.length] as Source;
    const eager = this.#isEager && options.work !== false;
    const opened = await Workflows.open(process, name, definition, { ...patient, eager, ...options });
    this.#opened.push(opened);
    return opened;
  };

  readonly troubles = async (): Promise<{ stuck: number; undoFailed: number }> => {
    await using runs = await DurableActors.open(this.cluster, this.name, this.#actor, patient);
    const listed = (await runs.read(troublesId, { stuck: {}, undoFailed: {} }))?.collections;
    return { stuck: listed?.stuck.size ?? 0, undoFailed: listed?.undoFailed.size ?? 0 };
  };

  sleep(ms: number): Promise<void> {
    return pause(this.cluster.clock, ms);
  }

  async until(read: () => Promise<unknown>, expected: object): Promise<void> {
    for (let looks = 1; ; looks++) {
      try {
        return expect(await read()).toMatchObject(expected);
      } catch (error) {
        if (looks === 600) throw error;
        await this.sleep(100);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#opened.map((one) => one.close()));
  }
}

export const contract: Record<string, (shop: Shop) => Promise<void>> = {
  async 'a run takes steps, retries, calls, sleeps and notices, and another worker continues it without repeating any'(
    shop,
  ) {
    const attempts: [string, number][] = [];
    const order = defineWorkflow({
      steps: {
        charge: {
          backoff: { delayMs: 50 },
          run({ key, attempt }, cents: number) {
            attempts.push([key, attempt]);
            if (attempt < 3) throw new Error('the bank is busy');
            return { cents, at: new Date(7) };
          },
        },
      },
      async run({ steps, call, sleep, waitFor }, count: number) {
        const receipt = await steps.charge(await call<typeof stock>('stock', 'tea').add(count));
        const parcel = await Promise.race([waitFor<string>('shipped'), sleep(7 * dayMs)]);
        await sleep(100);
        return { receipt, parcel };
      },
    });
    const first = await shop.open(order);
    await using jobs = await Jobs.open(shop.cluster, { ...patient, threads: false, work: [] });
    await Promise.all([first.at('o1').start(3), first.at('o1').start(3)]);
    await shop.until(() => first.get('o1'), {
      status: 'waiting',
      waitingFor: ['notice shipped', 'sleep #1'],
    });
    const queue = (await jobs.queues()).find(({ name }) => name.endsWith(`/${shop.name}`));
    expect(queue).toMatchObject({ waiting: 0, running: 0, delayed: 0, failedAttempts: 0 });
    await first.close();

    const client = await shop.open(order, { work: false });
    await client.at('o1').notify('shipped', 'parcel 5');
    await shop.open(order);
    const result = await client.at('o1').result();
    expectTypeOf(result.receipt.at).toEqualTypeOf<Date>();
    expect(result).toEqual({ receipt: { cents: 3, at: new Date(7) }, parcel: 'parcel 5' });
    expect(attempts).toEqual([1, 2, 3].map((attempt) => [attempts[0]?.[0], attempt]));
    expect((await all(client.history('o1'))).at(-1)).toMatchObject({ type: 'completed', name: 'run' });

    await expect(client.at('o1').start(4)).rejects.toMatchObject(code('ERR_CONFLICT'));
    await client.at('o1').notify('shipped', 'parcel 5');
    await expect(client.at('o1').notify('late')).rejects.toMatchObject(code('ERR_CONFLICT'));
    const unknown = client.at('unknown');
    for (const use of [unknown.result, unknown.cancel, unknown.retry, () => unknown.notify('a')])
      await expect(use()).rejects.toMatchObject(code('ERR_NOT_FOUND'));
    expect((await all(client.list())).map(({ id }) => id)).toEqual(['o1']);
    await client.at('o1').remove();
    expect(await client.get('o1')).toBeUndefined();
  },

  async 'a failure undoes every step that has begun and every registered undo, the latest first'(shop) {
    const undone: string[] = [];
    const keys = new Map<string, string>();
    const order = defineWorkflow({
      steps: {
        book: {
          async run({ key }, what: string) {
            keys.set(key, what);
            await shop.sleep(50);
            if (what === 'car') throw new Error('the answer was lost');
          },
          undo({ key }, what: string) {
            undone.push(`${what} ${keys.get(key)}`);
            if (what === 'hotel') throw new NonRetryableError('no refund');
          },
        },
        note: (_, text: string) => void undone.push(text),
      },
      async run({ steps, call, undo }) {
        await steps.book('flight');
        undo(() => steps.note('noted'));
        // The rejection is there before the code awaits it, in a promise of the workflow's own.
        const early = (async () => call<typeof stock>('stock', 'tea').refuse())();
        await steps.book('train');
        await call<typeof stock>('stock', 'tea').add(0);
        await Promise.all([steps.book('hotel'), steps.book('car'), early]);
      },
    });
    const orders = await shop.open(order);
    await orders.at('o').start();
    await expect(orders.at('o').result()).rejects.toMatchObject({
      code: 'ERR_TASK_FAILED',
      cause: { message: 'sold out', code: 'SOLD_OUT' },
    });
    expect(undone).toEqual(['car car', 'hotel hotel', 'train train', 'noted', 'flight flight']);
    expect((await orders.get('o'))?.undoErrors).toMatchObject([{ message: 'no refund' }]);
    await shop.until(shop.troubles, { stuck: 0, undoFailed: 1 });
    await orders.at('o').remove();
    await shop.until(shop.troubles, { stuck: 0, undoFailed: 0 });
  },

  async 'a cancellation lets the hundred steps in flight end, drops the others, and throws nothing into the code'(
    shop,
  ) {
    const [begun, undone] = [new Set<number>(), new Set<number>()];
    let hasLeft = false;
    const hold = new Hold();
    const order = defineWorkflow({
      steps: {
        book: {
          run: (_, seat: number) => begun.add(seat) && hold.pass(),
          undo: (_, seat: number) => void undone.add(seat),
        },
      },
      async run({ steps }) {
        try {
          await Promise.all(Array.from({ length: 130 }, (_, seat) => steps.book(seat)));
        } finally {
          hasLeft = true;
        }
      },
    });
    const orders = await shop.open(order);
    await orders.at('o').start();
    await hold.reached;
    await orders.at('o').cancel();
    hold.release();
    await expect(orders.at('o').result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect([begun.size, hasLeft]).toEqual([100, false]);
    expect(undone).toEqual(begun);
  },

  async 'a scope that times out is undone before its fallback, and a final one outlasts a cancellation'(
    shop,
  ) {
    const log: string[] = [];
    const order = defineWorkflow({
      steps: {
        charge: {
          interruptible: true,
          async run({ signal }, card: string) {
            log.push(`+${card}`);
            if (card === 'visa') await pause(shop.cluster.clock, dayMs, signal);
            return card.length;
          },
          undo: (_, card: string) => void log.push(`-${card}`),
        },
      },
      async run({ scope, steps, waitFor }) {
        await scope(() => steps.charge('deposit'));
        const paying = scope(() => steps.charge('visa'), { timeoutMs: 300 }).catch((error) => {
          if (error.code !== 'ERR_ASK_TIMEOUT') throw error;
          return scope(() => steps.charge('amex'), { final: true });
        });
        expectTypeOf(paying).toEqualTypeOf<Promise<number>>();
        await waitFor(`receipt ${await paying}`);
      },
    });
    const first = await shop.open(order);
    await first.at('o').start();
    await shop.until(() => first.get('o'), { waitingFor: ['notice receipt 4'] });
    await first.close();
    const orders = await shop.open(order);
    await orders.at('o').cancel();
    await expect(orders.at('o').result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect(log).toEqual(['+deposit', '+visa', '-visa', '+amex', '-deposit']);
  },

  async 'each append is a round, except a repeated one with a key, and a history and a watch follow the run'(
    shop,
  ) {
    const chat = defineWorkflow({
      async run({ waitForRound }) {
        const texts: string[] = [];
        while (texts.at(-1) !== 'bye') texts.push(await waitForRound<string>('message', texts.length));
        return texts;
      },
    });
    const [chats, client] = [await shop.open(chat), await shop.open(chat, { work: false })];
    await chats.at('ann').start();
    const events = all(client.history('ann', { follow: true }));
    const say = (runs: typeof chats, text: string, idempotencyKey?: string) =>
      runs.at('ann', { ...patient, idempotencyKey }).append('message', text);
    expect((await Promise.all([say(chats, 'hi'), say(client, 'hi')])).sort()).toEqual([0, 1]);
    expect([await say(chats, 'tea?', 'k1'), await say(client, 'tea?', 'k1')]).toEqual([2, 2]);
    for await (const info of client.watch('ann')) {
      if (info?.waitingFor.includes('notice message #3')) await say(chats, 'bye', 'k2');
      if (info?.status === 'completed') break;
    }
    expect(await say(client, 'bye', 'k2')).toBe(3);
    await expect(say(client, 'late')).rejects.toMatchObject(code('ERR_CONFLICT'));
    const texts = ['hi', 'hi', 'tea?', 'bye'];
    expect((await events).map(({ value }) => value)).toEqual([undefined, ...texts, texts]);
  },

  async 'a message start needs a version if its receiver is a workflow, and only then'(shop) {
    const orders = await shop.open(
      defineWorkflow({
        version: 2,
        async run({ call, version }, to: string) {
          await call(to, 'called')['start']?.('tea');
          return version;
        },
      }),
    );
    await using stocks = await DurableActors.open(shop.cluster, 'stock', stock, patient);
    const sender = stocks.at('launcher', patient);
    const cure = 'start(input, { version: 1 })';
    for (const options of [[], [{}]])
      await expect(sender.launch(shop.name, 'stock', ...options)).rejects.toMatchObject({
        code: 'ERR_COMMAND_FAILED',
        details: code('ERR_OPTION_INVALID'),
        message: expect.stringContaining(cure),
      });
    expect(await stocks.get('launcher')).toBeUndefined();
    await sender.launch('stock', 'coffee');
    await shop.until(() => stocks.get('launched'), { notes: ['coffee'] });
    await sender.launch(shop.name, 'stock', { version: 1 });
    await shop.until(() => orders.get('launched'), { status: 'completed' });
    expect(await orders.at('launched').result()).toBe(1);
    await orders.at('a').start(shop.name);
    await shop.until(() => orders.get('a'), { status: 'stuck', problem: expect.stringContaining(cure) });
    expect(await orders.get('called')).toBeUndefined();
  },

  async 'a schedule starts runs, and a run starts another again after its removal, with new keys'(shop) {
    const report = defineWorkflow({
      steps: { key: ({ key }) => key },
      async run({ id, steps, call }, day: Date): Promise<string> {
        if (id !== 'copy') await call<WorkflowDefinition<Date>>(shop.name, 'copy').start(day, { version: 1 });
        return steps.key();
      },
    });
    const [client, reports] = [await shop.open(report, { work: false }), await shop.open(report)];
    await client.schedule('often', new Date(7), { ...patient, everyMs: 1_000 });
    const keys = new Set<unknown>();
    for (const _ of ['first', 'second']) {
      await shop.until(() => reports.get('copy'), { status: 'completed' });
      keys.add(await reports.at('copy').result());
      await reports.at('copy').remove();
    }
    expect([await reports.unschedule('often', patient), keys.size]).toEqual([true, 2]);
    const [{ id } = { id: '' }] = await all(reports.list('often'));
    expect(id).toMatch(/^often@\d+$/);
    expect((await all(reports.history(id)))[0]?.value).toEqual(new Date(7));
  },

  async 'a run is removed only after its end or with force, and the keys of its rounds go with it'(shop) {
    const refund = new Hold();
    const order = defineWorkflow({
      steps: { charge: { run: () => undefined, undo: () => refund.pass() } },
      run: ({ steps, waitFor }) => steps.charge().then(() => waitFor('never')),
    });
    const orders = await shop.open(order);
    const run = orders.at('o', patient);
    const pay = (cents: number) =>
      orders.at('o', { ...patient, idempotencyKey: 'event' }).append('payment', cents);
    const unfinished = { code: 'ERR_CONFLICT', message: expect.stringContaining('remove({ force: true })') };
    await run.start();
    expect([await pay(5), await pay(5)]).toEqual([0, 0]);
    await expect(pay(6)).rejects.toMatchObject(code('ERR_CONFLICT'));
    await shop.until(() => orders.get('o'), { status: 'waiting' });
    await expect(run.remove()).rejects.toMatchObject(unfinished);
    await run.cancel();
    await refund.reached;
    await expect(run.remove()).rejects.toMatchObject(unfinished);
    refund.release();
    await expect(run.result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect(await pay(5)).toBe(0);
    await run.remove();
    await expect(pay(5)).rejects.toMatchObject(code('ERR_NOT_FOUND'));

    await run.start();
    expect([await run.append('payment', 5), await pay(6), await pay(6)]).toEqual([0, 1, 1]);
    await run.remove({ force: true });
    expect(await orders.get('o')).toBeUndefined();
  },

  async 'a child gives its result, and is cancelled if it loses a race or its parent is removed'(shop) {
    const parcel = defineWorkflow({
      run: async ({ sleep }, ms: number) => sleep(ms).then(() => 'x'.repeat(2_000)),
    });
    const order = defineWorkflow({
      run: ({ child, sleep }, [childMs, patienceMs]: [number, number]) =>
        Promise.race([child<typeof parcel>('parcel', childMs, { version: 1 }), sleep(patienceMs)]),
    });
    const [orders, parcels] = [await shop.open(order), await shop.open(parcel, { name: 'parcel' })];
    await orders.at('quick').start([10, dayMs]);
    await orders.at('slow').start([dayMs, 1_000]);
    await orders.at('removed').start([dayMs, dayMs]);
    expect(await orders.at('quick').result()).toHaveLength(2_000);
    expect(await orders.at('slow').result()).toBeUndefined();
    const statuses = async () => (await all(parcels.list())).map(({ status }) => status).sort();
    await shop.until(statuses, ['cancelled', 'completed', 'waiting']);
    await orders.at('removed').remove({ force: true });
    await shop.until(statuses, ['cancelled', 'cancelled', 'completed']);
  },

  async 'code that does not fit runs no step, and a version, a rollback or force continues the run'(shop) {
    const ran: string[] = [];
    const release = (version: number, first: (flow: Flow) => string) =>
      defineWorkflow({
        version,
        steps: { say: (_, word: string) => void ran.push(word) },
        async run(flow) {
          await flow.steps.say(first(flow));
          await flow.waitFor('go');
          await flow.steps.say('last');
        },
      });
    const old = await shop.open(release(1, () => 'old'));
    for (const id of ['a', 'b']) await old.at(id).start();
    await shop.until(() => all(old.list()), [{ status: 'waiting' }, { status: 'waiting' }]);
    await old.close();

    const versioned = release(2, ({ version }) => (version < 2 ? 'old' : 'new'));
    expect(await all((await shop.open(versioned, { work: false })).check())).toEqual([]);
    const careless = await shop.open(release(1, () => 'new'));
    const problem = 'step say #1 now has other arguments than in the history';
    expect(await all(careless.check('a'))).toEqual([{ id: 'a', problem }]);
    for (const id of ['a', 'b']) await careless.at(id).notify('go');
    await shop.until(shop.troubles, { stuck: 2, undoFailed: 0 });
    expect(await careless.get('a')).toMatchObject({ status: 'stuck', problem });
    expect(ran).toEqual(['old', 'old']);
    await careless.at('a').retry({ force: true });
    await careless.at('a').result();
    await careless.close();

    await (await shop.open(versioned)).at('b').result();
    expect(ran).toEqual(['old', 'old', 'last', 'last']);
    await shop.until(shop.troubles, { stuck: 0, undoFailed: 0 });
  },

  async 'mistakes make a run stuck instead of undoing it, and a result that cannot be stored fails its step'(
    shop,
  ) {
    let undos = 0;
    const order = defineWorkflow({
      steps: {
        book: { run: () => undefined, undo: () => void undos++ },
        fragile: { run: () => undefined, undo: () => Object(undefined).missing() },
        odd: () => () => undefined,
      },
      async run({ steps, sleep }, mistake: string) {
        await steps.book();
        if (mistake === 'typo') Object(undefined).missing();
        if (mistake === 'sleep') await sleep(Number.NaN).catch(() => undefined);
        if (mistake === 'foreign') await new Promise(() => undefined);
        if (mistake === 'undo') await steps.fragile().then(() => Promise.reject(new Error('too late')));
        if (mistake === 'step') return steps.odd().catch((error) => error.code);
        return Symbol();
      },
    });
    const orders = await shop.open(order);
    const problems = {
      typo: /^TypeError.*contract\.ts/,
      sleep: /a sleep is invalid/,
      foreign: /not from its flow/,
      undo: /undo of step fragile #1 has thrown TypeError/,
      result: /the result is invalid/,
    };
    for (const id of [...Object.keys(problems), 'step']) await orders.at(id).start(id);
    expect(await orders.at('step').result()).toBe('ERR_VALUE_INVALID');
    for (const [id, problem] of Object.entries(problems))
      await shop.until(() => orders.get(id), {
        status: 'stuck',
        problem: expect.stringMatching(problem),
      });
    expect(undos).toBe(0);
    await orders.at('typo').cancel();
    await expect(orders.at('typo').result()).rejects.toMatchObject(code('ERR_ABORTED'));
    expect(undos).toBe(1);
  },
};
