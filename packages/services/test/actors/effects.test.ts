// @module-tag slow
/** The effects of handlers when entries are lost, repeated or too large. */
import type { Exchange } from '@quorate/consensus/handlers/handler-pool';
import { type HandlerServer, handlerServerKey } from '@quorate/consensus/handlers/handler-thread';
import { withdrawn } from '@quorate/consensus/state/effects';
import { wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { isInCi } from '../../../core/test/ci-sample.ts';
import {
  actorCommandKind as kind,
  type OutgoingPage,
  overloaded,
  runAgain,
} from '../../src/actors/message.ts';
import type { PackedState } from '../../src/actors/packed-state.ts';
import { decodeEffects, trafficAt } from '../../src/actors/replicated/effects.ts';
import { loadMax } from '../../src/actors/replicated/message-queue.ts';
import { patched, patchOf } from '../../src/actors/replicated/patch.ts';
import { defineDurableActor } from '../../src/index.ts';
import { account } from './bank.ts';
import { call, Log, type Machine } from './log.ts';

function spin(): void {
  for (;;);
}

const extreme = defineDurableActor({
  state: { text: '', hops: 0 },
  timers: { swell: ({ state }) => (state.text = 'x'.repeat(200_000)) },
  methods: {
    append({ state }, text: string) {
      state.text += text;
      return state.text.length;
    },
    replace: ({ state }, text: string) => (state.text = text),
    swellLater: ({ setTimer }) => setTimer('swell', 0),
    flood({ send }, to: string, count: number, method: string, ...args: unknown[]) {
      const post = send(to, 'b')[method];
      for (let sent = 0; sent < count; sent++) post?.(...args);
    },
    hop({ state, send }, back?: string) {
      state.hops++;
      if (back) send(back, 'b')['hop']?.();
    },
  },
});

test('an entry builds on those in flight, and does not count if one of them is lost', () => {
  const log = new Log([account]);
  const entries = [1, 2, 4, 8].map((amount) => log.prepare(0, call('a', 'credit', amount)));
  expect(entries.toSpliced(2, 1).flatMap((entry) => log.apply(entry))).toEqual([1, 3, runAgain]);
  expect(log.run(call('a', 'credit', 8))).toEqual([11]);
});

test('a rejection that rests on a lost entry does not count either', () => {
  const log = new Log([account]);
  log.prepare(0, call('a', 'freeze', true));
  expect(log.run(call('a', 'credit', 1), call('b', 'credit', 1))).toEqual([runAgain, 1]);
});

test('a message that two entries have handled takes effect once', () => {
  const log = new Log([account, account]);
  log.run(call('a', 'ask', 'left', 'b', 'credit', 5));
  for (const wake of [log.prepare(0), log.prepare(1)]) log.apply(wake);
  expect(log.get('b')).toMatchObject({ balance: 5 });
  expect(log.waiting).toBe(1);
});

test('proposers with 64, 64 and 1 callers take turns on one actor, and carry its messages along', () => {
  const log = new Log([account, account, account]);
  const wins = [0, 0, 0];
  log.run(call('b', 'transfer', 'left', 'a'));
  for (let round = 0; round < 30; round++) {
    const entries = [64, 64, 1].map((count, at) =>
      log.prepare(at, ...Array(count).fill(call('a', 'credit', 1))),
    );
    for (const [at, entry] of entries.entries())
      wins[at] = Number(wins[at]) + Number(log.apply(entry)[0] !== runAgain);
  }
  expect(Math.min(...wins)).toBeGreaterThanOrEqual(9);
  expect(log.waiting).toBe(0);
});

test('two full groups that send to each other reject calls, and drain', ({ onTestFinished }) => {
  const { count: shipped } = loadMax;
  const full = isInCi ? shipped / 10 : shipped;
  Object.assign(loadMax, { count: full });
  onTestFinished(() => void Object.assign(loadMax, { count: shipped }));
  const [left, right] = [new Log([extreme], 'left'), new Log([extreme], 'right')];
  const routes = [
    [left, 'left', right, 'right'],
    [right, 'right', left, 'left'],
  ] as const;
  const carry = ([source, from, target, to]: (typeof routes)[number]): boolean => {
    const page = source.ask<OutgoingPage>('outgoing', to, 0);
    const isAccepted = Array.isArray(page) && target.run([kind.accept, from, ...page])[0] === true;
    if (isAccepted) source.run([kind.confirm, to, page[1].at(-1)?.[0]]);
    return isAccepted;
  };
  for (const route of routes) {
    const [source, from, , to] = route;
    source.run(call('a', 'flood', to, full, 'hop', from));
    while (carry(route));
    const entries = [full, 1].map((count) => source.prepare(0, call('a', 'flood', to, count, 'hop')));
    expect(entries.flatMap((entry) => source.apply(entry))).toMatchObject([null, { code: overloaded }]);
    expect(carry(route)).toBe(false);
  }
  for (let round = 0; round < 400; round++)
    for (const route of routes) {
      route[0].run();
      carry(route);
    }
  expect([left.get('b'), right.get('b')]).toMatchObject([{ hops: 3 * full }, { hops: 3 * full }]);
});

test('the bytes of waiting messages are limited too', () => {
  const log = new Log([extreme]);
  const flood = call('a', 'flood', 'right', 10, 'hop', new Uint8Array(1_000_000));
  const results = Array.from({ length: 27 }, () => log.run(flood)[0]);
  expect(results.slice(-2)).toMatchObject([null, { code: overloaded }]);
});

test('an entry holds patches and no arguments, and a turn that fits into no entry fails alone', () => {
  const log = Object.assign(new Log([extreme]), { bytesMax: 1.25 * 2 ** 20 });
  const text = 'x'.repeat(900_000);
  expect(
    log.run(call('c', 'replace', text), call('a', 'append', text), call('b', 'append', text)),
  ).toMatchObject([{ message: expect.stringContaining('too large') }, 900_000, runAgain]);
  const entry = log.prepare(0, call('a', 'append', 'y', text));
  expect(entry.effects.length + JSON.stringify(entry.commands).length).toBeLessThan(1_000);
  log.apply(entry);
  expect(log.get('a')).toEqual({ text: `${text}y`, hops: 0 });
});

test('a patch reproduces any edit', () => {
  const part = fc.string({ maxLength: 2_000, size: 'max' });
  fc.assert(
    fc.property(part, part, part, part, (head, removed, added, tail) => {
      const [before, after] = [head + removed + tail, (head + added + tail + head) as PackedState];
      expect(patched(before, patchOf(before, after))).toBe(after);
    }),
  );
});

test('an actor is migrated once, and code without that migration rejects its calls', () => {
  const log = new Log([
    defineDurableActor({ state: { sum: 0 }, methods: { add: ({ state }) => ++state.sum } }),
    defineDurableActor({
      state: { sum: 0, step: 100 },
      migrations: [({ sum }) => ({ sum: sum * 100 })],
      methods: { add: ({ state }) => (state.sum += state.step) },
    }),
  ]);
  const results = [0, 1, 0, 1].flatMap((proposer) => log.apply(log.prepare(proposer, call('a', 'add'))));
  expect(results).toMatchObject([1, 200, { message: expect.stringContaining('has had migration 1') }, 300]);
});

test('a wake begins with the actor that a read waits for', () => {
  const log = new Log([account]);
  log.run(...Array.from({ length: 4_000 }, (_, at) => call(`${at}`, 'payInterestAt', 1)));
  log.get('999');
  log.run();
  expect([log.get('998'), log.get('999')]).toMatchObject([{ balance: 0 }, { balance: 1 }]);
});

test('a snapshot keeps tags, stuck lanes, outboxes and awaited jobs', async () => {
  const log = new Log([account, account]);
  log.run(
    call('b', 'freeze', true),
    call('a', 'work', 'x'),
    ...['left', 'left', 'right'].map((to) => call('a', 'transfer', to, 'b')),
  );
  log.run();
  const [original, copy] = log.machines as [Machine, Machine];
  await copy.restore(original.snapshot());
  expect(copy.query(['messages', 0])).toEqual(original.query(['messages', 0]));
  expect(copy[wallTimeKey].wakeAtMs()).toBe(2_000);
  log.stamp.ms = 2_000;
  for (const commands of [[call('b', 'freeze', false)], [], []]) log.run(...commands);
  expect(copy.query(['counts'])).toMatchObject({ waitingMessages: 1, awaitedJobs: 1 });
  expect(copy.digest?.()).toBe(original.digest?.());
});

test('a reply to a message that was dropped while a courier had it is ignored', () => {
  const [left, right] = [new Log([account], 'left'), new Log([account], 'right')];
  left.run(call('a', 'ask', 'right', 'b', 'credit', 1));
  right.run([kind.accept, 'left', ...left.ask<OutgoingPage>('outgoing', 'right', 0)]);
  right.run();
  left.run([kind.dropMessage, 1], [kind.accept, 'right', ...right.ask<OutgoingPage>('outgoing', 'left', 0)]);
  left.run();
  expect(left.get('a')).toMatchObject({ replies: [{ error: { code: 'ERR_OUTCOME_UNKNOWN' } }] });
});

test('a message that is dropped after its reply has arrived gets no second reply', () => {
  const [left, right] = [new Log([account], 'left'), new Log([account], 'right')];
  left.run(call('a', 'ask', 'right', 'b', 'credit', 1));
  right.run([kind.accept, 'left', ...left.ask<OutgoingPage>('outgoing', 'right', 0)]);
  right.run();
  left.run([kind.accept, 'right', ...right.ask<OutgoingPage>('outgoing', 'left', 0)], [kind.dropMessage, 1]);
  left.run();
  expect(left.get('a')).toMatchObject({ replies: [{ value: 1 }] });
});

test('malformed commands fail alone', () => {
  const malformed = [
    null,
    [kind.call],
    [kind.call, 'a', 'credit', 5],
    [kind.accept, 'x', 'y', [[1, []]]],
    [kind.settleJob, 1],
  ];
  expect(new Log([account]).run(...malformed, call('a', 'credit', 1))).toMatchObject([
    ...malformed.map(() => ({ message: expect.any(String) })),
    1,
  ]);
});

test('a wake leaves the messages to a wake in flight, and takes them if that one is lost', () => {
  const log = new Log([account]);
  log.run(call('a', 'transfer', 'left', 'b'));
  log.prepare(0);
  const second = log.prepare(0);
  expect(decodeEffects(second.effects)[2]).toEqual([]);
  log.apply(second);
  log.run();
  expect(log.waiting).toBe(0);
});

test('the slow outcome of a message does not overtake an earlier message whose entry is lost', async () => {
  const log = new Log([account]);
  // Neither message changes the state, so the tag alone would accept the outcome.
  log.run(
    call('b', 'credit', 1),
    call('a', 'ask', 'left', 'b', 'freeze', false),
    call('a', 'ask', 'left', 'b', 'freeze', false),
  );
  const server = Reflect.get(account, handlerServerKey)() as HandlerServer;
  let nowMs = 0;
  const run = (exchange: Exchange): void => {
    const send = (piece: unknown) => exchange.received(piece, false);
    const last = server.serve(exchange.request, { nowMs: () => (nowMs += 10), mark() {}, ask() {}, send });
    exchange.slowed(1, 0);
    exchange.received(last, true);
  };
  await Object.assign(log, { threads: { run } }).prepare(0);
  Object.assign(log, { threads: undefined });
  // The first wake only shows that the entry is lost.
  log.run();
  const [change] = decodeEffects(log.prepare(0).effects)[2];
  expect(change?.[5]?.[trafficAt.handled]).toEqual([1, 2]);
});

test('a turn is measured by its patch and by the real bytes of its messages', () => {
  const log = Object.assign(new Log([extreme]), { bytesMax: 1.25 * 2 ** 20 });
  const text = 'x'.repeat(700_000);
  log.run(call('a', 'append', text));
  expect(log.run(call('a', 'replace', `${text}y`))[0]).toHaveLength(700_001);
  const flood = (count: number) => log.prepare(0, call('s'.repeat(72), 'flood', 'right', count, 'hop'));
  expect(log.apply(flood(6_000))).toEqual([null]);
  expect(log.apply(flood(16_000))).toMatchObject([{ message: expect.stringContaining('too large') }]);
});

test('the turns behind a rejected one are discarded', () => {
  const log = Object.assign(new Log([extreme]), { bytesMax: 100_000 });
  const results = log.run(call('a', 'replace', 'x'.repeat(60_000)), call('a', 'hop'));
  expect(results).toMatchObject([{ message: expect.stringContaining('too large') }, runAgain]);
  expect(log.get('a')).toBeUndefined();
});

test('a timer whose turn fits into no entry fails, and the call behind it runs', () => {
  const log = Object.assign(new Log([extreme]), { bytesMax: 100_000 });
  log.run(call('a', 'swellLater'));
  expect(log.run(call('a', 'append', 'x'))).toEqual([1]);
  expect(log.warnings.join()).toMatch(/timer "swell" .* too large/);
});

test('while memory is short, the outcomes of calls decide whether their entry is proposed', () => {
  const log = new Log([extreme]);
  log.run(call('a', 'append', 'long'));
  const admits = vi.fn((adding: readonly boolean[]) => !adding.includes(true));
  Object.assign(log, { admits });
  expect(log.prepare(0, call('a', 'replace', ''), call('b', 'hop'))).toBe(withdrawn);
  expect(admits).toHaveBeenCalledWith([false, true], { bytes: expect.any(Number), rows: expect.any(Number) });
  expect(log.run(call('a', 'replace', 'x'))).toEqual(['x']);
});

test.for<(state: Record<string, unknown>) => unknown>([
  (state) => (state['tags'] = []),
  (state) => (state['address'] ??= { city: '' }),
  (state) => delete state['old'],
  (state) => Promise.resolve(state),
  () => null,
])('a migration that does not return the state erases nothing: %s', (migration) => {
  const log = new Log([
    extreme,
    defineDurableActor({ state: { text: '' }, migrations: [migration], methods: { touch() {} } }),
  ]);
  log.run(call('a', 'append', 'kept'));
  expect(log.apply(log.prepare(1, call('a', 'touch')))).toMatchObject([
    { message: expect.stringContaining('migrations[0] failed') },
  ]);
  expect(log.get('a')).toMatchObject({ text: 'kept' });
});

test('a callback that outlives its handler gets an error', () => {
  const callbacks: (() => void)[] = [];
  const careless = defineDurableActor({
    state: {},
    timers: { spin },
    tasks: { work: new URL(import.meta.url) },
    methods: {
      leave({ send, enqueue, setTimer, remove }) {
        const other = send('left', 'b');
        callbacks.push(
          () => other['leave']?.(),
          () => enqueue('work', 0),
          () => setTimer('spin', 0),
          remove,
        );
      },
    },
  });
  expect(new Log([careless]).run(call('a', 'leave'))).toEqual([null]);
  for (const callback of callbacks) expect(callback).toThrow('after its handler had returned');
});
