/**
 * What the rules of scopes say about each part of a trace. The function is the outermost scope.
 *
 * The rules leave open in which order things happen that follow from the same entry, so each time here is a position in
 * the history, and a tie allows both outcomes.
 */
import type { WorkflowEvent } from '@quorate/services';
import { bodyOf, rootPath } from './interpret.ts';
import type { EndedRun } from './play.ts';
import type { Trace } from './trace.ts';

export const never = Number.POSITIVE_INFINITY;

export type Fate = 'kept' | 'undone' | 'either';

export interface Scope {
  readonly path: string;
  /** From then on, its code gets nothing further. */
  readonly closedAt: number;
  /** It has certainly been stopped by then, so its steps are not retried. A return does not stop it. */
  readonly stoppedAt: number;
  /** It cannot have been stopped before. */
  readonly stoppableAt: number;
  readonly timedOutAt: number;
  /** Of the effects of its own steps. */
  readonly fate: Fate;
}

/** The position of the entry that ends a step's attempt, a sleep, a call or a child. */
export function settledAt(history: readonly WorkflowEvent[], key: string | undefined): number {
  const at = history.findIndex(({ type, name }) => name === key && type !== 'started');
  return at < 0 ? never : at;
}

export function cancellationOf({ history }: EndedRun): number {
  const at = history.findIndex(({ type }) => type === 'cancelling');
  return at < 0 ? never : at;
}

/** The innermost scope that contains a part. */
export function scopeAround(run: EndedRun, trace: Trace, path: string): Scope {
  return scopeAt(run, trace, path.slice(0, path.lastIndexOf('/')));
}

export function scopeAt(run: EndedRun, trace: Trace, path: string): Scope {
  const cancelledAt = cancellationOf(run);
  const body = trace.get(bodyOf(path))?.end;
  const returnedAt = body !== undefined && body.error === undefined ? body.at : never;
  const threwAt = body?.error === undefined ? never : body.at;
  if (path === rootPath) {
    const stoppedAt = Math.min(threwAt, cancelledAt);
    const fate = run.info.status === 'completed' ? 'kept' : 'undone';
    const closedAt = Math.min(returnedAt, stoppedAt);
    return { path, closedAt, stoppedAt, stoppableAt: stoppedAt, timedOutAt: never, fate };
  }

  const outer = scopeAround(run, trace, path);
  const part = trace.get(path);
  const isFinal = part?.plan.kind === 'scope' && part.plan.options.final === true;
  const timedOutAt = settledAt(run.history, part?.key);
  const endsAt = Math.min(threwAt, timedOutAt, outer.closedAt);
  const common = { path, timedOutAt, closedAt: Math.min(returnedAt, endsAt) };
  const fateOfReturn = isFinal ? 'kept' : outer.fate;
  const { stoppedAt, stoppableAt } = outer;

  // Its surroundings may have ended first, unless they have seen it return.
  const seenRank = part?.end?.rank ?? never;
  const isOvertaken = [...trace.values()].some(
    ({ path: around, end }) =>
      around.endsWith('/') && path.startsWith(around) && end && end.at <= returnedAt && end.rank < seenRank,
  );
  const fate = isOvertaken && fateOfReturn === 'kept' ? 'either' : fateOfReturn;
  if (returnedAt <= endsAt && returnedAt !== never)
    return {
      ...common,
      stoppedAt,
      stoppableAt: isOvertaken ? Math.min(stoppableAt, endsAt) : stoppableAt,
      fate,
    };
  const returnsAfterCancellation = returnedAt !== never && endsAt === cancelledAt;
  return {
    ...common,
    stoppedAt: endsAt,
    stoppableAt: endsAt,
    fate: returnsAfterCancellation ? fate : 'undone',
  };
}
