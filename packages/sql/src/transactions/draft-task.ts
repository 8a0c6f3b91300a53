/** Runs the statements of one transaction in a side thread, and yields an answer for each. */
import { deserialize } from 'node:v8';
import type { SideLink } from '@quorate/cluster/platform/side-task';
import { budgetOf, budgets, limitsOfTransaction } from '../engine/limits.ts';
import { type PageRequest, type SharedImage, ThreadPages } from '../side/thread-pages.ts';
import { Draft, isSpoiled, type Seed, type StepAnswer, type StepQuery } from './draft.ts';

export default function* runDraft(
  input: Seed & SharedImage,
  link: SideLink<PageRequest | 'next'>,
): Generator<StepAnswer> {
  const pages = new ThreadPages(input, link);
  for (let draft = new Draft(pages); ; ) {
    const query: StepQuery | undefined = deserialize(link.ask('next') as Uint8Array);
    if (query === undefined) return;
    const work = Math.min(budgets.ample.work, Math.ceil(query.timeoutMs * link.instructionsPerMs));
    const read = { ...budgetOf(limitsOfTransaction(query.limits)), work };
    const answer = draft.step(query, input, { read, write: budgetOf(query.limits) });
    if (isSpoiled(answer)) draft = new Draft(pages);
    yield answer;
  }
}
