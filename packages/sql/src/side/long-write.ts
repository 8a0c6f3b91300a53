/** The node's half of a command that outgrows its first attempt. */

import type { Pages } from '@quorate/consensus/state/pages/pages';
import { Deferred, type SideHost } from '@quorate/consensus/state/pages/side-host';
import { invariant } from '@quorate/core';
import type { SqlLimits } from '../engine/limits.ts';
import { firstAttemptOf, forgetCachesOf, outgrown } from '../engine/transaction.ts';
import type { SqlState } from '../sql-state.ts';
import { errorOf } from './failure.ts';
import { callAside } from './side-calls.ts';
import type { LongWrite, Written } from './write-task.ts';

const module = new URL('./write-task.js', import.meta.url);

/** @returns the result of `apply`, or a `Deferred`. A replica that replays its log at a start has no side threads yet */
export function applyOrDefer(
  { home, pages }: SqlState,
  command: unknown,
  { position, timeMs }: LongWrite['context'],
  apply: () => unknown,
): unknown {
  if (home.side === undefined) return apply();
  // The first attempt may count its result before it outgrows its budget in the commit.
  const resultBytes = pages.budget?.resultBytes ?? 0;
  // Every commit has the highest limits, so only those of other commands say what the caller expects.
  const { op, limits } = Object(command) as { op?: string; limits?: SqlLimits };
  const result = firstAttemptOf(apply, op !== 'commit' && (limits?.work ?? 1) > 1);
  if (result !== outgrown) return result;
  const input = { command, context: { position, timeMs }, marks: pages.marks, resultBytes };
  return new Deferred(writeAside(home.side, pages, input));
}

/** The pages change only in the returned function, so a leader's trial of later commands never sees a part of them. */
async function writeAside(host: SideHost, pages: Pages, input: LongWrite): Promise<() => unknown> {
  const stop = new AbortController();
  const changed = new Map<number, Buffer>();
  let outcome: Written | undefined;
  host.calls.set('write', { stop: () => stop.abort() });
  try {
    await callAside<LongWrite, Written>(host, {
      kind: 'write',
      module,
      input,
      image: pages.image(),
      signal: stop.signal,
      written: (number, page) => changed.set(number, Buffer.from(page.buffer)),
      take: (piece) => {
        outcome = piece;
      },
    });
  } catch (error) {
    // Other replicas may succeed, so this must never become the outcome of the command.
    return () => pages.fail(error);
  } finally {
    host.calls.delete('write');
  }
  return () => {
    invariant(outcome !== undefined, 'a task that has ended has yielded its outcome');
    forgetCachesOf(pages);
    for (const [number, page] of changed) pages.adopt(number, page);
    pages.marks = outcome.marks;
    if (pages.budget !== undefined) pages.budget.resultBytes = outcome.resultBytes;
    if ('result' in outcome) return outcome.result;
    throw 'failure' in outcome ? errorOf(outcome.failure) : outcome.error;
  };
}
