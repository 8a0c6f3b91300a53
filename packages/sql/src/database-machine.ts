/** The state machine of `Database`. Version 2 adds the commands and queries that have an `op`. */

import { checkCommandKey, renewsLeaseKey } from '@quorate/consensus/state/machine-extensions';
import { checkCommand } from './database-shapes.ts';
import { statementsOn } from './database-statements.ts';
import type { SqlStatement } from './engine/values.ts';
import { withSideThreads } from './side/side-machine.ts';
import { type BuiltInOptions, defineSqlMachine } from './sql-machine.ts';
import { isRenewal } from './transactions/tickets.ts';
import { type WriterQuery, WriterQueue } from './transactions/writer-queue.ts';

const first: BuiltInOptions = {
  version: 1,
  wrap: (plain, state) => ({ ...withSideThreads(plain, state), [checkCommandKey]: checkCommand }),
};

const second: BuiltInOptions = {
  version: 2,
  previous: defineSqlMachine(first, statementsOn),
  servesPrevious: true,
  wrap(plain, state) {
    const { apply, query } = withSideThreads(plain, state);
    const writers = new WriterQueue(state, apply);
    return {
      [checkCommandKey]: checkCommand,
      [renewsLeaseKey]: isRenewal,
      apply: writers.apply.bind(writers),
      query: (asked: SqlStatement | WriterQuery) => ('op' in asked ? writers.query(asked) : query(asked)),
      digest: () => writers.digest(),
    };
  },
};

export default defineSqlMachine(second, statementsOn);
