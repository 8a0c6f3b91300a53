// @module-tag slow
/** An app is killed, edited without a new version, and started again. */
import { crc32 } from 'node:zlib';
import { defineStateMachine, type StateMachineDefinition } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { describe, expect, test } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { storage, type Way, ways } from './ways.ts';

const patient = { timeoutMs: 60_000 };
const url = new URL('simulated:cart');
const shopperUrl = new URL('simulated:shopper');
const shopper = defineDurableActor({
  state: {},
  methods: { shop: ({ send }) => send('cart', 'ada')['add']?.() },
});

class App {
  readonly world = new World({ seed: 1 });
  readonly #way: Way;
  /** Of the current life. */
  warnings = '';

  constructor(way: Way) {
    this.#way = way;
  }

  play(script: (app: App) => Promise<void>): Promise<void> {
    return this.world.complete('the script', script(this), 600_000).finally(() => this.world.end());
  }

  async restart(definition: unknown) {
    this.world.end();
    this.warnings = '';
    const onEvent = ({ event }: Record<string, unknown>, line: string): void => {
      if (event === 'warning') this.warnings += `${line}\n`;
    };
    const starts = this.#way.map(([name, options]) =>
      this.world
        .machine(name)
        .spawn({ modules: { [url.href]: definition, [shopperUrl.href]: shopper }, onEvent })
        .start({ ...options, stateMachines: { cart: url, shopper: shopperUrl } }),
    );
    return (await Promise.all(starts))[0] ?? expect.unreachable();
  }

  /** Restarts, and returns the function that adds to the cart. */
  async run(definition: StateMachineDefinition): Promise<() => Promise<unknown>> {
    const cluster = await this.restart(definition);
    const group = await cluster.openGroup('cart', { stateMachine: url, ...patient });
    return () => group.propose(null, patient);
  }

  async runActor(definition: ReturnType<typeof cart>): Promise<() => Promise<unknown>> {
    const carts = await DurableActors.open(await this.restart(definition), 'cart', definition, patient);
    return () => carts.at('ada', patient).add();
  }

  get snapshots(): string[] {
    return this.world
      .machine('a')
      .disk.content.paths()
      .filter((path) => /\/a\/.*qsnap$/.test(path));
  }
}

type Cart = { state: { n: number } };
const cart = (add: (actor: Cart) => number, state = {}) =>
  defineDurableActor({ version: 1, state: { n: 0, ...state }, methods: { add } });
const [cartOf1, cartOf10] = [cart(({ state }) => (state.n += 1)), cart(({ state }) => (state.n += 10))];

function counter(apply: (this: { n: number }) => number, { hasDigest = true, ballast = '' } = {}) {
  return defineStateMachine({ version: 1 }, () => {
    const machine = {
      n: 0,
      apply,
      query: () => null,
      snapshot: (): unknown => [machine.n, ballast],
      restore(saved: unknown): void {
        [machine.n] = saved as [number];
      },
      ...(hasDigest && { digest: (): number => machine.n }),
    };
    return machine;
  });
}
function addOne(this: { n: number }): number {
  return ++this.n;
}
function addTen(this: { n: number }): number {
  this.n += 10;
  return this.n;
}

describe.each(Object.entries<Way>(ways))('%s', (name, way) => {
  const withoutDigest = { hasDigest: false };
  describe.each([
    [
      'a state machine',
      (app: App, step: number) => app.run(counter(step === 1 ? addOne : addTen, withoutDigest)),
    ],
    ['an actor', (app: App, step: number) => app.runActor(step === 1 ? cartOf1 : cartOf10)],
  ])('%s', (_, run) => {
    // Pauses save nothing on etcd: see `on-etcd/deploys.test.ts`.
    if (name !== 'etcd')
      test('keeps its state over edits that follow a pause', () =>
        new App(way).play(async (app) => {
          for (const [step, sum] of [
            [1, 1],
            [10, 11],
            [1, 12],
          ] as const) {
            expect(await (await run(app, step))()).toBe(sum);
            await app.world.sleep(1_500);
            expect(app.warnings).not.toMatch(/cannot be checked|4096/);
          }
        }));

    test.each([1, 10])('warns of an unchecked command only after an edit (step %i)', (step) =>
      new App(way).play(async (app) => {
        await (await run(app, 1))();
        await (await run(app, step))();
        expect(app.warnings.includes('group cart: the code was edited')).toBe(step === 10);
      }),
    );
  });

  test('a failed replay is explained in the terms of actors', () =>
    new App(way).play(async (app) => {
      const add = await app.runActor(cartOf1);
      for (let count = 0; count < 10; count++) await add().then(() => app.world.sleep(200));
      const message = await app
        .runActor(cartOf10)
        .then((edited) => edited())
        .catch(String);
      expect(message).toMatch(/group cart.*a method or timer \(last run: "add"\).*In development/);
      expect(message).not.toMatch(/: no quorum|group 4096|apply\(|digest\(/);
    }));

  if (name !== 'etcd')
    test('a missing field and the bug that it causes are reported with actor and method', () =>
      new App(way).play(async (app) => {
        await (await app.runActor(cartOf1))();
        await app.world.sleep(1_500);
        const add = await app.runActor(
          cart(({ state }) => Reflect.get(state, 'items').length, { items: [] }),
        );
        for (let count = 0; count < 2; count++) await expect(add()).rejects.toThrow('undefined');
        await app.world.sleep(100);
        expect(app.warnings).toContain('group cart: the stored actor "ada" lacks the field "items"');
        expect(app.warnings).toContain('group cart: the method "add" of the actor "ada" threw');
      }));
});

test('a divergence names the methods that have run, the latest first', () =>
  new App(ways['one process']).play(async (app) => {
    let runs = 0;
    const methods = { look: () => 0, draw: () => ++runs, unused: () => 0 };
    const definition = defineDurableActor({ version: 1, state: {}, methods });
    const carts = await DurableActors.open(await app.restart(definition), 'cart', definition, patient);
    await carts.at('ada', patient).look();
    await expect(async () => {
      for (let count = 0; count < 200; count++) await carts.at('ada', patient).draw();
    }).rejects.toThrow(/^a method or timer .*last run: "draw", "look"\)/);
  }));

test('a state that has turned out large is not saved at further pauses', () =>
  new App(ways['one process']).play(async (app) => {
    const add = await app.run(counter(addOne, { ballast: '.'.repeat(2 ** 20) }));
    const filesAfterCall = () =>
      add()
        .then(() => app.world.sleep(3_000))
        .then(() => app.snapshots);
    expect(await filesAfterCall()).toEqual(await filesAfterCall());
  }));

test('rare commands stop causing a save each, but a long pause and a clean stop still save', () =>
  new App([['a', { storage, nodes: 1, stateMachine: url }]]).play(async (app) => {
    const ballast = '.'.repeat(2 ** 20 - 1_000);
    const cluster = await app.restart(counter(addOne, { ballast }));
    const isSavedAfter = async (pauseMs: number) => {
      const before = app.snapshots.join();
      await cluster.propose(null, patient);
      await app.world.sleep(pauseMs);
      return app.snapshots.join() !== before;
    };
    const saved: boolean[] = [];
    for (let count = 0; count < 24; count++) saved.push(await isSavedAfter(2_000));
    expect([saved.slice(0, 16), saved.slice(19)]).toEqual([Array(16).fill(true), Array(5).fill(false)]);
    expect([await isSavedAfter(65_000), await isSavedAfter(2_000)]).toEqual([true, false]);

    const stoppingAtMs = cluster.clock.nowMs();
    await cluster.stop();
    expect(cluster.clock.nowMs() - stoppingAtMs).toBeLessThan(1_000);
    const edited = await app.restart(counter(addTen, { ballast }));
    expect(await edited.propose(null, patient)).toBe(26 + 10);
  }));

test.runIf(isTurnOf(0))(
  'over twenty minutes, three nodes call snapshot() at most 2.5 times for each rare command',
  async () => {
    const [commands, ballast] = [600, '.'.repeat(330_000)];
    let calls = 0;
    const counting = defineStateMachine({ version: 1 }, () => {
      const machine = counter(addOne, { ballast, hasDigest: false }).create();
      return {
        apply: (command, context) => machine.apply(command, context),
        query: () => null,
        snapshot() {
          calls += 1;
          return machine.snapshot();
        },
        restore: (saved) => machine.restore(saved),
      };
    });
    const app = new App([['a', { storage, nodes: 3, stateMachine: url }]]);
    const script = async () => {
      const cluster = await app.restart(counting);
      for (let count = 0; count < commands; count++)
        await cluster.propose(null, patient).then(() => app.world.sleep(2_000));
    };
    await app.world.complete('the commands', script(), 3_000 * commands).finally(() => app.world.end());
    expect(calls / commands).toBeLessThanOrEqual(2.5);
  },
);

test('1,000 groups are saved within the budget of their node, and then write nothing', () =>
  new App([['a', { storage, nodes: 1, groups: 1_000, stateMachine: url }]]).play(async (app) => {
    const { world } = app;
    const cluster = await app.restart(counter(addOne));
    await world.sleep(3_000);
    expect(app.snapshots).toEqual([]);
    await Promise.all(
      Array.from({ length: 1_000 }, (_, group) => cluster.group(group).propose(null, patient)),
    );
    await world.sleep(10_000);
    expect(app.snapshots.length).toBeLessThanOrEqual(16 + 5 * 10);
    await world.sleep(195_000);
    expect(app.snapshots).toHaveLength(1_000);
    const { content } = world.machine('a').disk;
    const disk = () => content.paths().map((path) => [path, crc32(content.image(path))]);
    const before = disk();
    await world.sleep(20_000);
    expect(disk()).toEqual(before);
  }));

test('a read of an actor that lacks a field warns once', () =>
  new App(ways['one process']).play(async (app) => {
    await (await app.runActor(cartOf1))();
    await app.world.sleep(1_500);
    const edited = cart(() => 0, { total: 0 });
    const carts = await DurableActors.open(await app.restart(edited), 'cart', edited, patient);
    for (let count = 0; count < 2; count++) expect(await carts.get('ada', patient)).toEqual({ n: 1 });
    expect(app.warnings.match(/group cart: .*"ada" lacks the field "total"/g)).toHaveLength(1);
  }));

test('a method with a version still cannot return a dictionary, so old logs replay as they did', () =>
  new App(ways['one process']).play(async (app) => {
    const add = await app.runActor(cart(() => Object.create(Object.create(null))));
    await expect(add()).rejects.toThrow('an instance of a class');
  }));

describe('dropping the version', () => {
  const options = { state: { n: 0 }, methods: { add: ({ state }: Cart) => ++state.n } };
  const upgraded = defineDurableActor({ ...options, previous: cartOf1 });

  describe.each(Object.entries<Way>(ways))('%s', (_, way) => {
    test.for(['the app', 'a courier'])('works if %s opens the receiver first', (first) =>
      new App(way).play(async (app) => {
        await (await app.runActor(cartOf1))();
        const cluster = await app.restart(upgraded);
        const open = () => DurableActors.open(cluster, 'cart', upgraded, { ...patient, version: 1 });
        if (first === 'the app') await (await open()).close();
        const shoppers = await DurableActors.open(cluster, 'shopper', shopper, patient);
        await shoppers.at('ada', patient).shop();
        await app.world.sleep(30_000);
        expect(await (await open()).get('ada', patient)).toEqual({ n: 2 });
      }),
    );
  });

  test.for([
    ['as its option previous', cartOf1, defineDurableActor(options)],
    ['Remove version from the definition', defineDurableActor(options), cartOf1],
  ] as const)('a mistake is explained: %s', ([advice, before, after]) =>
    new App(ways['one process']).play(async (app) => {
      await (await app.runActor(before))();
      await expect(app.runActor(after)).rejects.toThrow(advice);
    }),
  );
});
