/**
 * The rules that make a run stuck although its code fits its history. They judge only a request that the history lacks, or
 * a completion, and never change what the code asks for. So stored runs replay as before, and `force` can pass them.
 */
import { lacksVersion, startNamesNoVersion } from '../actors/workflow-starts.ts';
import { looksLikeDelay } from '../format/limits.ts';
import { fromStored } from '../format/value.ts';
import { describeBug } from './failures.ts';
import type { PendingOperation } from './pending-operations.ts';
import type { Program } from './program.ts';

/** Whether this process knows the name as that of a workflow. */
export type IsWorkflow = (name: string) => boolean;

export function objectionToRequests(
  fresh: Iterable<PendingOperation>,
  nowMs: number,
  isWorkflow: IsWorkflow | undefined,
): string | undefined {
  for (const { key, work } of fresh) {
    if (work.kind === 'child' && work.version === undefined)
      return `${key} names no version. Pass that of the workflow for which the input is written, as in child(name, input, { version: 1 })`;
    const isStart = work.kind === 'call' && work.method === 'start' && isWorkflow?.(work.to[0]);
    if (isStart && lacksVersion(fromStored(work.args))) return `${key} ${startNamesNoVersion}`;
    if (work.kind === 'sleep' && looksLikeDelay(work.atMs ?? 0, nowMs))
      return `${key} would end at once, because sleepUntil has got ${work.atMs} ms after 1970. Pass a time in milliseconds, or use sleep for a delay. For a time that may be so early, pass Math.max(flow.nowMs, atMs)`;
  }
  return undefined;
}

/** By the end, the steps that the code has not awaited have ended too, and its unfinished scopes are undone. */
export function objectionToEnd({ end, doubts, root }: Program): string | undefined {
  if (end?.status !== 'completed') return undefined;
  const ways = 'A cancellation undoes this run, and a retry with force completes it';
  if (doubts.first !== undefined)
    return `${doubts.first} has failed but may have taken effect, and the code has returned without undoing it. ${ways}. Call the step in a scope, which undoes it before it throws, but only for a new version of the workflow, because that does not fit this run`;
  const [bug] = root.unhandledBugs;
  return bug && `a branch that nothing awaits has thrown ${describeBug(bug)}. Fix or catch that. ${ways}`;
}
