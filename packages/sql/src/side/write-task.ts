/** Applies one command in a side thread, like a replica that was restored just before it. */
import type { SideLink } from '@quorate/cluster/platform/side-task';
import { pagedKey } from '@quorate/consensus/state/machine-extensions';
import type { Marks } from '@quorate/consensus/state/pages/page-format';
import type { CommandContext } from '@quorate/consensus/state-machine';
import { statementsOn, type Write } from '../database-statements.ts';
import { SqlError } from '../engine/sql-error.ts';
import { secondAttemptOf } from '../engine/transaction.ts';
import { EntryBudget } from '../entry-budget.ts';
import { defineSqlMachine } from '../sql-machine.ts';
import type { SqlState } from '../sql-state.ts';
import { type Failure, failureOf } from './failure.ts';
import { type PageRequest, type SharedImage, ThreadPages } from './thread-pages.ts';

/** What a command reads and changes beside the pages. */
interface Counts {
  readonly marks: Marks;
  readonly resultBytes: number;
}

export interface LongWrite extends Counts {
  readonly command: unknown;
  readonly context: Pick<CommandContext, 'position' | 'timeMs'>;
}

type Outcome = { readonly result: unknown } | { readonly failure: Failure } | { readonly error: unknown };
export type Written = Counts & Outcome;

const definition = defineSqlMachine({ version: 1 }, statementsOn);

export default function* write(
  input: LongWrite & SharedImage,
  link: SideLink<PageRequest>,
): Generator<Written> {
  const [pages, entry] = [new ThreadPages(input, link), new EntryBudget()];
  const machine = definition.create();
  const state = Reflect.get(machine, pagedKey) as SqlState;
  entry.resultBytes = input.resultBytes;
  pages.budget = entry;
  pages.marks = input.marks;
  state.pages = pages;
  let outcome: Outcome;
  try {
    outcome = {
      result: secondAttemptOf(() => machine.apply(input.command as Write, input.context as CommandContext)),
    };
  } catch (error) {
    outcome = error instanceof SqlError ? { failure: failureOf(error) } : { error };
  }
  if (state.fault !== undefined) throw state.fault.cause ?? state.fault;
  pages.flush();
  yield { ...outcome, marks: pages.marks, resultBytes: entry.resultBytes };
}
