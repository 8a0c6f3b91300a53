// @module-tag slow
import { seededRandom, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { newestLevel } from '../../consensus/dist/format/level.js';
import { pagedKey } from '../../consensus/dist/state/machine-extensions.js';
import { Deferred } from '../../consensus/dist/state/pages/side-host.js';
import definition from '../dist/database-machine.js';
import { contextAt, withRows } from './replica.ts';
import { statementOf } from './twins.ts';

function replicaAt(level: number, side?: object) {
  const machine = definition.create();
  const state = Reflect.get(machine, pagedKey);
  state.home = { side };
  state.pages.marks = { ...state.pages.marks, level };
  return async (statements: unknown[], position: number) => {
    state.beginBatch();
    let [outcome, wasDeferred]: [unknown, boolean] = [undefined, false];
    try {
      outcome = machine.apply(statements as never, contextAt(position));
      if (outcome instanceof Deferred) {
        wasDeferred = true;
        await outcome.ended;
        outcome = outcome.conclude?.();
      }
    } catch (error) {
      outcome = { ...(error as object), text: String(error) };
    }
    const { marks, budget, count } = state.pages;
    return { outcome, marks, budget, count, wasDeferred };
  };
}

test.each([1, newestLevel])(
  'at level %i, a command has the same outcome in a side thread, down to where its work runs out',
  async (level) => {
    const random = seededRandom(level);
    const [inline, aside] = [
      replicaAt(level),
      replicaAt(level, { clock: systemClock, queue: new Set(), calls: new Map() }),
    ];
    const ballast = [`${withRows(100_000)} select count(*) from n`];
    const compare = async (statements: unknown[], position: number) => {
      const expected = await inline(statements, position);
      expect(await aside(statements, position)).toEqual({
        ...expected,
        wasDeferred: statements[0] === ballast || expect.any(Boolean),
      });
      return expected.outcome;
    };
    for (let position = 1; position <= 200; position++) {
      const isLong = position % 20 === 0;
      const statement = statementOf(position <= 25 ? 'CREATE' : isLong ? 'WRITE' : 'STATEMENT', random);
      await compare(isLong ? [ballast, statement] : [statement], position);
    }
    await compare(
      [ballast, ['create table z as select randomblob(2000000) b'], ['select hex(randomblob(999))']],
      201,
    );
    await compare([['select hex(substr(b, -9)) from z']], 202);
    const exhausting = [ballast, ['pragma integrity_check'], ...Array(150_000).fill(['select 1 where 0'])];
    expect(await compare(exhausting, 203)).toHaveProperty(
      'text',
      expect.stringMatching(/statement \d+ .* work limit/),
    );
  },
  120_000,
);
