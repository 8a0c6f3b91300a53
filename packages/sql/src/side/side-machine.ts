/** Moves the long calls of a machine of `statementsOn` to side threads. */
import type { CommandContext, StateMachine } from '@quorate/consensus/state-machine';
import type { SqlStatement } from '../engine/values.ts';
import type { SqlState } from '../sql-state.ts';
import { answerOrOpen } from './cursor.ts';
import { LongTexts } from './long-texts.ts';
import { applyOrDefer } from './long-write.ts';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

/** The new `apply` may return a `Deferred`. */
export function withSideThreads(plain: Machine, state: SqlState): Machine {
  const longTexts = new LongTexts();
  return {
    ...plain,
    apply: (command, context: CommandContext) =>
      applyOrDefer(state, command, context, () => plain.apply(command, context)),
    query: (statement) => answerOrOpen(state, longTexts, statement as SqlStatement, plain.query),
  };
}
