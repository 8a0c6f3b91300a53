/** Which nested defaults a definition has, and which of them its handlers rely on. */
import { expect, test } from 'vitest';
import { handlersOf } from '../../src/actors/definition.ts';
import { nestedDefaultsOf } from '../../src/actors/nested-defaults.ts';
import { defineDurableActor } from '../../src/index.ts';

test('the paths leave out what no dot can name, and all kinds of handlers count', () => {
  const { paths, migrations, isReliedOn } = handlersOf(
    defineDurableActor({
      state: {
        on: { method: 0, timer: 0, reply: 0, transaction: 0, '2030-01-01': 0 },
        list: [{ item: 0 }],
        map: new Map([['a', 0]]),
      },
      migrations: [() => {}],
      methods: { read: ({ state }) => state.on.method },
      timers: { due: ({ state }) => void state.on.timer++ },
      replies: { done: ({ state }) => void state.on.reply++ },
      transactions: { both: ([one]) => one?.state.on.transaction },
    }),
  ).nestedDefaults();
  const nested = ['on.method', 'on.timer', 'on.reply', 'on.transaction'];
  expect([migrations, paths]).toEqual([1, ['on', ...nested, 'list', 'map']]);
  expect(nested.filter(isReliedOn)).toEqual(nested);
});

test.each([
  ['cents > state.limits.daily', ['limits.daily']],
  ['cents > limits?.daily', ['limits.daily']],
  ['cents > state.limits\n  .daily.max', ['limits.daily', 'limits.daily.max']],
  ['cents > state.limits.daily?.max', ['limits.daily.max']],
  ['cents > state["limits"]?.[\'daily\']', ['limits.daily']],
  ['const { single, daily } = state.limits; cents > daily', ['limits.daily']],
  ['let{daily:d}=e.state.limits,x=1', ['limits.daily']],
  ['const {\n  max,\n} = state.limits.daily\nreturn max', ['limits.daily', 'limits.daily.max']],
  ['const { daily = 5 } = state.limits', []],
  ['const { daily: cap } = state.limits; cents > (cap ?? 5)', []],
  ['const { daily } = state.limits; cents > daily?.max', ['limits.daily.max']],
  ['const { daily } = state.limits[plan]', []],
  ['const { daily } = limits(plan)', []],
  ['const { daily } = { daily: 5, ...state.limits }', []],
  ['const { ...daily } = state.limits', []],
  ['cents > (state.limits.daily ?? 5)', []],
  ['cents > (state.limits["daily"] ?? 5)', []],
  ['cents > (state.limits.daily?.max ?? 5)', []],
  ['state.limits.daily ??= { max: 5 }; cents > state.limits.daily.max', []],
  ['state.limits[period] + state.limits.dailyTotal + state.speedlimits.daily', []],
])('%j relies on %j', (handler, relied) => {
  const { isReliedOn } = nestedDefaultsOf({}, 0, [handler]);
  expect(['limits.daily', 'limits.daily.max'].filter(isReliedOn)).toEqual(relied);
});
