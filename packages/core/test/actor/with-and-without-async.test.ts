/** An actor behaves the same whether or not its handlers are async. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, test } from 'vitest';
import {
  type ActorContext,
  type ActorDefinition,
  type ActorRef,
  CodedError,
  type DeadLetter,
  defineActor,
  encodeValue,
  type Signal,
  silentLog,
} from '../../src/index.ts';
import { outcomeOf } from '../outcomes.ts';
import { nodes } from './nodes.ts';

const restart = { max: 5, withinMs: 1_000 };

function setUp() {
  const [lost, errors]: [DeadLetter[], string[]] = [[], []];
  const world = nodes(['a', 'b'], {
    isStandalone: true,
    log: { ...silentLog, error: (line) => errors.push(line) },
    onDeadLetter: (letter) => lost.push(letter),
  });
  const sleep = (ms: number) => new Promise<void>((resolve) => world.clock.after(ms, resolve));
  return { ...world, a: world.node('a'), b: world.node('b'), lost, errors, sleep };
}

type Handler = (message: string, context: ActorContext) => unknown;

describe.each(['plain', 'async'])('with a %s receive', (form) => {
  const actor = (make: () => Handler, stopped?: () => void) =>
    defineActor<string, unknown>((context) => {
      const handle = make();
      const receive = (message: string): unknown => handle(message, context);
      return {
        receive: form === 'plain' ? receive : async (message) => receive(message),
        ...(stopped && { stopped }),
      };
    });

  test('a stashed ask is answered when it is handled', async () => {
    const { a, clock } = setUp();
    const store = actor(() => {
      let isOpen = false;
      return (message, { stash, unstashAll }) => {
        isOpen ||= message === 'open';
        if (message === 'open') return unstashAll();
        return isOpen ? 'the row' : stash();
      };
    });
    const ref = a.spawn('store', store);
    const asked = ref.ask('select');
    ref.tell('open');
    await clock.settle();
    expect(await asked).toBe('the row');
  });

  test('a message that is stashed and then rejected is not handled again', async () => {
    const { a, clock } = setUp();
    const seen: string[] = [];
    const picky = actor(() => (message, { stash, unstashAll }) => {
      seen.push(message);
      if (message === 'open') return unstashAll();
      stash();
      throw new CodedError('ERR_CONFLICT', 'not now');
    });
    const ref = a.spawn('picky', picky);
    const asked = outcomeOf(ref.ask('pay'));
    ref.tell('open');
    await clock.settle();
    expect([await asked, seen]).toEqual(['ERR_CONFLICT', ['pay', 'open']]);
  });

  test('the message that stops the actor is answered, and the later ones are reported', async () => {
    const { a, clock, lost } = setUp();
    const ref = a.spawn(
      'leaver',
      actor(() => (_, { stop }) => {
        stop();
        return 'bye';
      }),
    );
    const asks = [ref.ask('first'), ref.ask('second')].map(outcomeOf);
    ref.tell('third');
    await clock.settle();
    expect(await Promise.all(asks)).toEqual(['bye', 'ERR_STOPPED']);
    expect(lost).toMatchObject([{ message: 'third', reason: 'stopped' }]);
  });

  test('the messages behind a failure are handled by the next life', async () => {
    const { a, clock } = setUp();
    const ref = a.spawn(
      'fragile',
      actor(() => (message) => (message === 'bad' ? JSON.parse('') : message)),
      { restart },
    );
    const asks = [ref.ask('bad'), ref.ask('good')].map(outcomeOf);
    await clock.advance(100);
    expect(await Promise.all(asks)).toEqual(['ERR_ACTOR_FAILED', 'good']);
  });

  test('a turn ends after the handler that exceeds turnMs', async () => {
    const { a, clock } = setUp();
    let handled = 0;
    const ref = a.spawn(
      'slow',
      actor(() => () => {
        handled++;
        clock.busy(6);
      }),
    );
    for (let count = 0; count < 60; count++) ref.tell('work');
    let handledInFirstTurn = 0;
    clock.defer(() =>
      clock.defer(() => {
        handledInFirstTurn = handled;
      }),
    );
    await clock.settle();
    expect(handled).toBe(60);
    expect(handledInFirstTurn).toBeLessThanOrEqual(4);
  });

  test('a message of this thread runs in the context of its sender, and any other in none', async () => {
    const { a, b, clock } = setUp();
    const tenants = new AsyncLocalStorage<string>();
    const audit = actor(() => (message) => {
      const seen = tenants.getStore() ?? 'none';
      tenants.enterWith(`set by ${message}`);
      return seen;
    });
    const local = a.spawn('audit', audit);
    const remote = b.ref('a/audit');
    const asks = [remote, local, local, remote].map((ref, at) => tenants.run(`t${at}`, () => ref.ask('who')));
    await tenants.run('driver', () => clock.settle());
    tenants.disable();
    expect(await Promise.all(asks)).toEqual(['none', 't1', 't2', 'none']);
  });

  test.each([
    ['an ERR_OVERLOADED of its own', () => new CodedError('ERR_OVERLOADED', 'busy'), 'ERR_OVERLOADED'],
    ['an ERR_DEAD_LETTER of its own', () => new CodedError('ERR_DEAD_LETTER', 'gone'), 'ERR_ACTOR_FAILED'],
    ['a code of the app', () => new CodedError('NO_FUNDS' as never, 'broke'), 'NO_FUNDS'],
    ['an error of the codec', () => encodeValue(Symbol()), 'ERR_VALUE_INVALID'],
  ])('%s is a reply, and the actor continues', async (_, make, code) => {
    const { a, b, clock } = setUp();
    a.spawn(
      'thrower',
      actor(() => () => {
        throw make();
      }),
    );
    const asked = outcomeOf(b.ref('a/thrower').ask('go'));
    await clock.settle();
    expect(await asked).toBe(code);
    expect(a.inspect().actors).toMatchObject([{ state: 'running', restarts: 0 }]);
  });
});

test('work after an await that waits for nothing counts towards the turn', async () => {
  const { a, clock } = setUp();
  let [handled, handledInFirstTurn] = [0, 0];
  const parser = defineActor(() => ({
    async receive() {
      await null;
      handled++;
      clock.busy(100);
    },
  }));
  const ref = a.spawn('parser', parser);
  for (let count = 0; count < 60; count++) ref.tell('file');
  clock.defer(() =>
    clock.defer(() => {
      handledInFirstTurn = handled;
    }),
  );
  await clock.settle();
  expect(handledInFirstTurn).toBeLessThanOrEqual(2);
});

test('a delivery code of another ask does not reach the caller as its own', async () => {
  const { a, clock } = setUp();
  const shop = defineActor((context) => ({ receive: () => context.actor('b/nobody').ask('mail') }));
  const asked = a
    .spawn('shop', shop)
    .ask('buy')
    .catch((error: unknown) => error);
  await clock.settle();
  expect(await asked).toMatchObject({ code: 'ERR_ACTOR_FAILED', details: { code: 'ERR_DEAD_LETTER' } });
});

test('an open ask does not get the code of the message that failed its actor', async () => {
  const { a, clock, sleep } = setUp();
  const users = defineActor<number, unknown>(() => ({
    receive: (id) => (id === 1 ? sleep(50) : Promise.reject(new CodedError('ERR_NOT_FOUND', 'no user'))),
  }));
  const ref = a.spawn('users', users, { restart });
  const asked = ref.ask(1).catch((error: unknown) => error);
  ref.tell(2);
  await clock.advance(100);
  expect(await asked).toMatchObject({ code: 'ERR_ACTOR_FAILED', details: { code: 'ERR_NOT_FOUND' } });
});

test('a handler that fails after its life has ended is reported', async () => {
  const { a, clock, sleep, errors } = setUp();
  const late = defineActor<number>(() => ({ receive: (ms) => sleep(ms).then(() => JSON.parse('')) }));
  const ref = a.spawn('late', late, { restart });
  for (const ms of [50, 1]) ref.tell(ms);
  await clock.advance(100);
  expect(errors).toEqual([expect.stringContaining('a/late failed after')]);
});

test('a stop waits for handlers and the timers that they need, but not for periodic work', async () => {
  const { a, clock, sleep } = setUp();
  const steps: string[] = [];
  const writer = defineActor((context) => {
    context.timers.every(10, () => sleep(25));
    return {
      async receive() {
        context.stop();
        await new Promise<void>((resolve) => context.timers.after(50, resolve));
        steps.push('written');
      },
      stopped: () => void steps.push('closed'),
    };
  });
  a.spawn('writer', writer).tell('total');
  await clock.advance(100);
  expect(steps).toEqual(['written', 'closed']);
  expect(clock.timerCount).toBe(0);
});

test('a stop soon calls `stopped` beside a loop that only this ends, and then waits for the loop', async () => {
  const { a, clock, sleep, errors } = setUp();
  const steps: string[] = [];
  const poller = defineActor((context) => {
    let isOn = true;
    steps.push('started');
    context.timers.after(0, async () => {
      while (isOn) await sleep(300);
      steps.push('loop ended');
    });
    return {
      receive: context.stop,
      stopped() {
        isOn = false;
      },
    };
  });
  const ref = a.spawn('poller', poller);
  await clock.advance(0);
  ref.tell('quit');
  await clock.advance(1_000);
  a.spawn('poller', poller);
  await clock.advance(300);
  expect([steps, errors]).toEqual([['started', 'loop ended', 'started'], []]);
});

test('the reasons of an AggregateError reach the caller, also as a cause', async () => {
  const { a, b, clock } = setUp();
  const reasons = new AggregateError([new Error('refused')]);
  a.spawn(
    'x',
    defineActor(() => ({
      receive: () => Promise.reject(new AggregateError(reasons.errors, 'all', { cause: reasons })),
    })),
  );
  const asked = b
    .ref('a/x')
    .ask('go')
    .catch((error: unknown) => error);
  await clock.settle();
  const errors = [{ message: 'refused' }];
  expect(await asked).toMatchObject({ details: { errors }, cause: { errors } });
});

test('a stop gives up a handler that never settles, and says so', async () => {
  const { a, clock, errors } = setUp();
  const stuck = defineActor((context) => ({ receive: () => new Promise<void>(context.stop) }));
  const asked = outcomeOf(a.spawn('stuck', stuck).ask('wait', { timeoutMs: 60_000 }));
  await clock.advance(8_000);
  expect(await asked).toBe('ERR_STOPPED');
  expect(errors).toEqual([expect.stringContaining('a/stuck was stopped with 1 of its handlers')]);
});

test.each([false, true])(
  'a successor starts after the cleanup; its predecessor is still busy: %s',
  async (isBusy) => {
    const { a, clock, sleep } = setUp();
    let saved = 0;
    const room = defineActor<number, unknown>((context) => {
      let score = saved;
      return {
        async receive(points) {
          context.stop();
          await sleep(20);
          score += points;
          return score;
        },
        async stopped() {
          await sleep(20);
          saved = score;
        },
      };
    });
    a.spawn('room', room).tell(42);
    await clock.advance(isBusy ? 10 : 30);
    const asked = a.spawn('room', room).ask(0);
    await clock.advance(100);
    expect(await asked).toBe(42);
  },
);

test.each(['a', 'b'])('a watch from node %s of a successor is a new one', async (node) => {
  const { node: nodeNamed, a, clock, link } = setUp();
  const heard: Signal[] = [];
  const room = defineActor<string>((context) => ({
    receive: (message) => (message === 'close' ? context.stop() : JSON.parse('')),
  }));
  let release = (): void => {};
  const lobby = defineActor(
    (context) => {
      const watch = (): void => context.watch(context.actor('a/room'));
      release = watch;
      watch();
      return {
        receive: () => new Promise<void>((done) => clock.after(50, done)),
        signal: (signal) => void heard.push(signal),
      };
    },
    { turns: 'sequential' },
  );
  const first = a.spawn('room', room);
  // The first signal waits in the mailbox, or on the link, while the successor is watched.
  nodeNamed(node).spawn('lobby', lobby).tell('be busy');
  link('a', 'b').setConditions({ delayMs: [20, 20] });
  await clock.settle();
  first.tell('close');
  await clock.settle();
  const second = a.spawn('room', room);
  release();
  await clock.advance(100);
  second.tell('fail');
  await clock.advance(100);
  expect(heard).toMatchObject([{ reason: 'stopped' }, { reason: 'failed' }]);
});

test('a parent whose child escalates inside its plain factory restarts', async () => {
  const { a, clock } = setUp();
  let starts = 0;
  const child = defineActor(() => (++starts === 1 ? JSON.parse('') : { receive() {} }));
  const parent = defineActor((context) => {
    context.spawn(child, { restart: { max: 0, withinMs: 1, beyond: 'escalate' } });
    return { receive: () => 'served' };
  });
  const asked = a.spawn('parent', parent, { restart }).ask('request');
  await clock.advance(100);
  expect(await asked).toBe('served');
});

test.each([0, 2_000])('a factory that always fails after %i ms is given up', async (failsAfterMs) => {
  const { a, clock, sleep } = setUp();
  const broken = defineActor(() => sleep(failsAfterMs).then(() => JSON.parse('')));
  a.spawn('broken', broken, { restart: { max: 10, withinMs: 1_000 } });
  const started = a.started('broken').catch((error: Error) => error.name);
  await clock.advance(30_000);
  expect(await Promise.race([started, 'pending'])).toBe('SyntaxError');
});

test('unnamed children get new names that fit at any depth, and stop in order after their messages', async () => {
  const { a, clock, sleep } = setUp();
  const steps: string[] = [];
  const node: ActorDefinition<string> = defineActor<string, unknown>((context) => {
    const depth = context.argument as number;
    const child: ActorRef<string> | undefined =
      depth < 2 ? context.spawn(node, { argument: depth + 1 }) : undefined;
    return {
      async receive(message) {
        if (message !== 'prune') return void steps.push(`${depth} ${await sleep(5).then(() => message)}`);
        child?.tell('last');
        await (child && context.stopChild(child));
        expect(() => context.stopChild(context.self)).toThrow('allowed: a child of');
        return context.spawn(node, { argument: 2 }).address;
      },
      stopped: () => sleep(5).then(() => void steps.push(`${depth} stopped`)),
    };
  });
  const name = 'n'.repeat(128);
  const asked = a.spawn(name, node, { argument: 0 }).ask('prune');
  await clock.advance(100);
  expect(steps).toEqual(['1 last', '2 stopped', '1 stopped']);
  expect(await asked).toBe(`a/${name.slice(2)}~3`);
});

const idle = () => ({ receive() {} });

test.each([
  [{ turn: 'sequential' }, 'unknown option turn; allowed: argument, mailbox, restart, resume, turns'],
  [{ mailbox: { size: 1 } }, 'unknown option mailbox.size; allowed: capacity, overflow'],
  [{ restart: { ...restart, delay: 1 } }, 'unknown option restart.delay; allowed: max'],
  [{ turns: 'serial' }, `"serial" is not allowed; allowed: 'interleaved' or 'sequential'`],
  [{ resume: 1 }, 'true or false'],
])('spawn rejects %o, and says what is allowed', (options, message) => {
  expect(() => setUp().a.spawn('x', defineActor(idle), options as never)).toThrow(message);
});

test('defineActor and ask reject options that would have no effect', async () => {
  expect(() => defineActor(idle, { restart } as never)).toThrow(
    'unknown option restart; allowed: accepts, turns',
  );
  expect(() => defineActor(idle, { turns: 'serial' } as never)).toThrow('option turns');
  const asked = setUp()
    .a.spawn('x', defineActor(idle))
    .ask('hello', { timeout: 1 } as never);
  await expect(asked).rejects.toThrow('unknown option timeout; allowed: timeoutMs, signal');
});
