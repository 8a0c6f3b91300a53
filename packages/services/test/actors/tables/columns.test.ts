/** The checks of a table, which hold on every storage. */
import { describe, expect, test } from 'vitest';
import { World } from '../../../../simulation/src/world/world.ts';
import { cellOf } from '../../../src/actors/tables/cells.ts';
import { type ColumnType, DurableActors, defineDurableActor } from '../../../src/index.ts';
import { storage } from '../ways.ts';

const state = {
  id: '',
  user: '',
  name: '',
  cents: 0,
  at: new Date(0),
  note: null as string | null,
  tags: [''],
};
const define = (table: unknown, more = {}) =>
  defineDurableActor({ state, methods: {}, table: table as never, ...more });

test('the compiler checks the fields and types of columns', () => {
  const methods = {};
  const table = { name: 'date', cents: 'numeric', at: 'timestamptz', note: 'text', tags: 'jsonb' } as const;
  defineDurableActor({ state, methods, table: { ...table, user: { type: 'text', as: 'user_id' } } });
  const mistakes = [
    // @ts-expect-error The state has no such field.
    () => defineDurableActor({ state, methods, table: { name: 'text', price: 'integer' } }),
    // @ts-expect-error A number is no text.
    () => defineDurableActor({ state, methods, table: { cents: 'text' } }),
    // @ts-expect-error The day of a Date depends on a zone.
    () => defineDurableActor({ state, methods, table: { at: { type: 'date', as: 'day' } } }),
    // @ts-expect-error There is no such type.
    () => defineDurableActor({ state, methods, table: { name: 'varchar' } }),
    // @ts-expect-error SQL reads this name as a function.
    () => defineDurableActor({ state, methods, table: { user: 'text' } }),
  ];
  for (const mistake of mistakes)
    expect(mistake).toThrow(expect.objectContaining({ code: 'ERR_OPTION_INVALID' }));
});

test.for<[unknown, RegExp]>([
  [{}, /1 to 100 fields/],
  [['name'], /1 to 100 fields/],
  [{ id: 'text' }, /another column has.*as: 'NAME'/],
  [{ name: { type: 'text', as: 'ID' } }, /another column has/],
  [{ name: 'text', note: { type: 'text', as: 'Name' } }, /another column has/],
  [{ name: { type: 'text', as: 'Current_Date' } }, /as a function/],
  [{ name: { type: 'text', as: 'localtime' } }, /as a function/],
  [{ name: { type: 'text', as: '_problem' } }, /begins with a letter/],
  [{ name: { type: 'text', as: 'a"b' } }, /begins with a letter/],
  [{ name: { type: 'text', as: 'a'.repeat(64) } }, /up to 63/],
  [{ name: { type: 'text', name: 'title' } }, /\{ type, as \}/],
  [{ name: 'toString' }, /one of text/],
])('the table %j is rejected', ([table, reason]) => expect(() => define(table)).toThrow(reason));

test('a table needs a definition without version', () => {
  expect(() => define({ name: 'text' }, { version: 1 })).toThrow(/table cannot be used with version/);
});

describe('a value', () => {
  test.for<[ColumnType, unknown[]]>([
    ['text', [1, {}]],
    ['boolean', [0, 'true']],
    ['integer', [19.99 * 100, 2 ** 31, -(2 ** 31) - 1, Number.NaN, '1']],
    ['bigint', [2 ** 53, 2n ** 63n]],
    ['numeric', ['1,5', '1e3', ' 1', true]],
    ['float8', [1n, '1']],
    ['date', [new Date(0), '2030-02-30', '0000-01-01', '2030-1-1', '2030-01-01T00:00Z']],
    [
      'timestamptz',
      [0.5, new Date(Number.NaN), 3e14, '2030-01-01T00:00', '2030-02-30T00:00Z', '2030-01-01T00:00+16:00'],
    ],
    ['jsonb', [Number.NaN, { deep: [Number.POSITIVE_INFINITY] }, new Date(Number.NaN)]],
  ])('that %s cannot hold exactly does not fit', ([type, values]) => {
    expect(values.map((value) => cellOf(type, value))).toEqual(values.map(() => undefined));
  });

  test('loses only U+0000 and lone surrogates', () => {
    expect(JSON.parse(cellOf('text', '\\u0000\0\ud800😀\x01') ?? '')).toBe('\\u0000\ufffd\ufffd😀\x01');
  });
});

test('on the log, a misfit fails its handler or its whole transaction', async () => {
  const definition = defineDurableActor({
    state: { name: '', cents: 0 },
    table: { name: 'text', cents: 'integer' },
    methods: { set: ({ state }, fields: object) => void Object.assign(state, fields) },
    transactions: {
      split([one, other], cents: number) {
        one.state.cents = cents;
        other.state.cents = cents / 2;
      },
    },
  });
  const [world, url] = [new World({ seed: 1 }), new URL('simulated:items')];
  async function script(): Promise<void> {
    const process = world.machine('a').spawn({ modules: { [url.href]: definition } });
    const items = await DurableActors.open(
      await process.start({ storage, stateMachines: { items: url } }),
      'items',
      definition,
    );
    await items.transact(['a', 'b']).split(4);
    await expect(items.transact(['a', 'b']).split(3)).rejects.toThrow(
      /state\.cents.*column cents has the type integer/,
    );
    await expect(items.at('a').set({ cents: 3e9 })).rejects.toMatchObject({ code: 'ERR_COMMAND_FAILED' });
    await expect(items.at('a').set({ name: 'é'.repeat(2 ** 16) })).rejects.toThrow(
      /state\.name is too large/,
    );
    expect(await Promise.all([items.get('a'), items.get('b')])).toEqual([
      { name: '', cents: 4 },
      { name: '', cents: 2 },
    ]);
  }
  await world.complete('the script', script(), 600_000).finally(() => world.end());
});
