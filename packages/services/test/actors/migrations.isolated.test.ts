/** A migration has one result, and code that is too old leaves an actor to newer code. */
import { builtInKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { systemClock } from '@quorate/core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { handlersOf } from '../../src/actors/definition.ts';
import { codeTooOld } from '../../src/actors/message.ts';
import { decodeEffects } from '../../src/actors/replicated/effects.ts';
import { type DurableActor, defineDurableActor } from '../../src/index.ts';
import { call, Log, type Machine } from './log.ts';
import { asOf } from './releases.ts';

// biome-ignore lint/suspicious/noExplicitAny: each release has another state
type Step = (state: any, id: string) => unknown;
const methods = { touch() {} };
const release = (state: object, ...migrations: Step[]) => defineDurableActor({ state, migrations, methods });
const toCents: Step = ({ price, ...rest }) => ({ ...rest, cents: price * 100 });
const run = (log: Log, proposer: number, ...commands: unknown[]) =>
  log.apply(log.prepare(proposer, ...commands));
const wakeAtMs = (log: Log, at: number) => log.machines[at]?.[wallTimeKey].wakeAtMs();
const problem = (log: Log, at: number) => log.machines[at]?.[builtInKey].problem?.();

describe('defaults', () => {
  test('an actor has the same state whichever releases it has slept through', async () => {
    const releases = [
      release({ name: '' }),
      release({ name: '', price: 5 }),
      release({ name: '', price: 7 }),
      release({ name: '', cents: 0, count: 2 }, toCents),
      release({ name: '', total: 0 }, toCents, ({ name, cents, count }) => ({ name, total: cents * count })),
    ];
    const log = new Log(releases);
    const ids = Array.from({ length: 8 }, (_, usedUnder) => `${usedUnder}`);
    run(log, 0, ...ids.map((id) => call(id, 'touch')));
    for (const at of [1, 2, 3]) {
      if (wakeAtMs(log, at) === 0) run(log, at);
      expect(wakeAtMs(log, at)).toBe(Number.POSITIVE_INFINITY);
      run(log, at, ...ids.filter((id) => Number(id) & (1 << (at - 1))).map((id) => call(id, 'touch')));
    }
    const [first, last] = [log.machines[0], log.machines[4]] as [Machine, Machine];
    await last.restore(first.snapshot());
    expect(last.digest?.()).toBe(first.digest?.());
    run(log, 4, ...ids.map((id) => call(id, 'touch')));
    for (const id of ids) expect(log.get(id)).toEqual({ name: '', total: 1_000 });
  });

  test('they have fixed bytes, are logged once, and not beside a member of 0.3.0', () => {
    const definition = release({ price: 5 });
    const logged = (log: Log) => {
      const entry = log.prepare(0, call('a', 'touch'));
      log.apply(entry);
      return decodeEffects(entry.effects)[3];
    };
    const log = new Log([definition]);
    expect(wakeAtMs(log, 0)).toBe(Number.POSITIVE_INFINITY);
    expect([logged(log), logged(log)]).toEqual([[[0, 'price', Uint8Array.of(5)]], undefined]);
    expect(logged(new Log([asOf('0.3.0', definition)]))).toBeUndefined();
  });

  test.for<Step[]>([[], [() => undefined]])('that of a dropped field does not return: %#', async (steps) => {
    const log = new Log([release({ credit: 50 }), release({}), release({ credit: 0 }, ...steps)]);
    run(log, 0, call('first', 'touch'));
    run(log, 1, call('a', 'touch'));
    await (log.machines[2] as Machine).restore((log.machines[0] as Machine).snapshot());
    run(log, 2, call('a', 'touch'));
    expect(log.get('a')).toEqual({ credit: 0 });
  });

  test('that of a new field outlasts old code that creates actors during the rollout', () => {
    const log = new Log([release({}), release({ price: 5 }), release({ cents: 0 }, toCents)]);
    for (const [at, id] of ['a', 'b', 'c', 'd'].entries()) run(log, at < 3 ? 1 : 0, call(id, 'touch'));
    expect(wakeAtMs(log, 1)).toBe(0);
    run(log, 1);
    run(log, 2, call('d', 'touch'));
    expect(log.get('d')).toEqual({ cents: 500 });
  });

  /** Migrates an actor of a group that has recorded nothing, as under 0.3.0. */
  function migrateUnrecorded(step: Step, name = 'tea', more = {}) {
    const definitions = [release({ name }), release({ name: '', cents: 0, ...more }, step)];
    const log = new Log(definitions.map((definition) => asOf('0.3.0', definition)));
    run(log, 0, call('a', 'touch'));
    return { outcome: run(log, 1, call('a', 'touch'))[0], state: log.get('a'), warnings: log.warnings };
  }

  test.for<Step>([
    toCents,
    ({ price, ...rest }) => ({ ...rest, cents: price }),
    (state) => Object.assign(state, { label: `${state.price} EUR` }),
    (state) => ({ ...structuredClone(state), history: new Map([[1, new Date(state.price)]]) }),
    ({ price }) => ({ cents: price.toFixed(2) }),
  ])('without a record, an error names the field: %s', (step) => {
    const { outcome, state } = migrateUnrecorded(step);
    expect(outcome).toMatchObject({ message: expect.stringContaining('it reads "price", which the actor') });
    expect(state).toEqual({ name: 'tea' });
  });

  test.for<Step>([
    ({ price = 5, ...rest }) => ({ ...rest, cents: price * 100 }),
    (state) => Object.assign(state, { tags: state.tags ?? [] }),
    ({ nick, ...rest }) => ({ ...rest, alias: nick }),
    ({ nick, name }) => ({ name, shown: nick ?? name }),
  ])('a migration may allow for an absent field: %s', (step) => {
    expect(migrateUnrecorded(step, 'BaNaNa')).toMatchObject({ outcome: null, warnings: [] });
  });

  test('a nested field that would be undefined is an error too', () => {
    const { outcome } = migrateUnrecorded(({ price }) => ({ billing: { price } }), 'tea', {
      billing: { price: 5 },
    });
    expect(outcome).toMatchObject({ message: expect.stringContaining('it reads "price"') });
  });

  const unrated = Number.NaN;
  test.for<Step>([
    ({ stars }) => ({ rating: stars ?? Number.NaN }),
    ({ stars = Number.NaN }) => ({ rating: stars }),
    ({ stars }) => ({ rating: stars ?? unrated }),
    ({ name, stars }) => ({ size: Number(name), rating: stars ?? 0 }),
    ({ stars }) => ({ reviews: [{ stars }] }),
    ({ score }) => ({ isGood: score > 3 }),
  ])('a doubtful read of an absent field succeeds with a warning: %s', (step) => {
    const warnings = [expect.stringMatching(/migrations\[0\] reads "(stars|score)"/)];
    expect(migrateUnrecorded(step, 'tea', { last: { score: 1 } })).toMatchObject({ outcome: null, warnings });
  });

  test('a slow migration runs only once', () => {
    let spentMs = 0;
    const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => spentMs);
    onTestFinished(() => clock.mockRestore());
    const { outcome } = migrateUnrecorded(() => {
      spentMs += 600;
    });
    expect([outcome, spentMs]).toEqual([null, 600]);
  });
});

test('a read makes the health name a migrated actor, until newer code proposes', () => {
  const log = new Log([release({}), release({}, () => undefined)]);
  run(log, 1, call('new', 'touch'));
  log.get('new');
  run(log, 0, call('old', 'touch'));
  expect(problem(log, 0)).toMatch(/^[^(]*\(the actor "new" has had migration 1.*\)$/);
  run(log, 1, call('other', 'touch'));
  expect(problem(log, 0)).toBeUndefined();
});

describe.each([
  ['a migration', 'has had migration 1', { migrations: [() => undefined] }, 'ring'],
  [
    'a timer',
    'the timer "chime" of the actor "new" is due, but this code has no handler for it. Deploy code that has one. To retire a timer, keep an empty handler',
    {},
    'chime',
  ],
])('code that lacks %s', (_, reason, addition, timer) => {
  type Actor = DurableActor<{ seen: string[] }>;
  const ring = ({ state }: Actor) => void state.seen.push('timer');
  const shared = {
    state: { seen: [] as string[] },
    methods: {
      set: ({ setTimer }: Actor, name: string) => setTimer(name, 2_000),
      note: ({ state }: Actor, text: string) => void state.seen.push(text),
      tell: ({ send }: Actor & { send: CallableFunction }, id: string, text: string) =>
        send('left', id).note(text),
    },
  };
  const older = defineDurableActor({ ...shared, timers: { ring } });
  const newer = defineDurableActor({ ...shared, ...addition, timers: { ring, chime: ring } });

  /** The older code proposes until it has nothing left to do. */
  function drain(log: Log): void {
    for (let wakes = 0; wakes < 5; wakes++) if (Number(wakeAtMs(log, 0)) <= log.stamp.ms) run(log, 0);
    expect(wakeAtMs(log, 0)).toBe(Number.POSITIVE_INFINITY);
  }

  function rolledBack(): Log {
    const log = new Log([older, newer]);
    run(log, 1, call('new', 'set', timer));
    run(log, 0, call('old', 'set', 'ring'));
    log.stamp.ms = 2_000;
    run(log, 0, ...['new', 'old'].flatMap((id) => ['1', '2'].map((text) => call('x', 'tell', id, text))));
    drain(log);
    return log;
  }

  test('fails only for that actor, stores nothing about it, and names it', () => {
    const log = rolledBack();
    expect(log.get('old')).toEqual({ seen: ['timer', '1', '2'] });
    expect(run(log, 0, call('new', 'note', 'early'), call('old', 'tell', 'new', '3'))).toMatchObject([
      { code: codeTooOld, message: expect.stringContaining(reason) },
      null,
    ]);
    drain(log);
    expect(log.ask('inspect', 'new')).toMatchObject({ timers: [{ retryAtMs: null }] });
    expect(log.ask('counts')).toMatchObject({ actorsWithTimers: 1, waitingMessages: 3, stuckMessages: 0 });
    expect([problem(log, 0), problem(log, 1)]).toEqual([expect.stringContaining(reason), undefined]);
    expect(log.ask<unknown[]>('get', 'new')[3]).toContain(reason);
  });

  test('leaves the timer and the messages to the next entry of newer code', () => {
    const log = rolledBack();
    expect(wakeAtMs(log, 1)).toBe(0);
    run(log, 1);
    expect([problem(log, 0), log.waiting]).toEqual([undefined, 0]);
    expect(log.get('new')).toEqual({ seen: ['timer', '1', '2'] });
  });

  test('takes the messages up again once it can', () => {
    const log = rolledBack();
    run(log, 1, call('new', 'note', 'call'));
    drain(log);
    const seen = timer === 'chime' ? ['timer', 'call', '1', '2'] : ['timer', 'call'];
    expect(log.get('new')).toEqual({ seen });
  });
});

test('a migration that reads Temporal.Now varies, although two runs agree', () => {
  const Temporal = { Now: { plainDateISO: () => '2030-01-01' } };
  const stamp: Step = (state) => ({ ...state, since: Temporal.Now.plainDateISO() });
  const actor = { id: 'a', applied: 0, load: () => ({ price: 1 }), defaults: { at: () => undefined } };
  const varies = (step: Step) => {
    const { migrations = expect.unreachable() } = handlersOf(release({}, step));
    const converted = migrations.read(actor, () => undefined);
    return migrations.varies(converted, actor);
  };
  expect([stamp, toCents].map(varies)).toEqual([true, false]);
});
