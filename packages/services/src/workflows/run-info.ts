/** A run and its history as callers and tools see them. */
import type { CallOptions } from '@quorate/consensus';
import { errorOf } from './failures.ts';
import type { WorkflowEvent, WorkflowInfo } from './run-api.ts';
import { type Entry, fromPayload, type Payload, type RunState, requireKnownFormat } from './run-format.ts';
import type { RunActors } from './run-reader.ts';

/** A large result is read from the history. @returns undefined if the run has been removed meanwhile */
export async function readInfo(
  runs: RunActors,
  id: string,
  state: RunState,
  options: CallOptions,
): Promise<WorkflowInfo | undefined> {
  if (state.end === null || state.end.result !== undefined)
    return infoOf(id, state, state.end?.result?.value);
  const read = await runs.read(id, { history: { from: state.length - 1, limit: 1 } }, options);
  const last = read?.state.runId === state.runId ? read.collections.history.entries[0]?.[1] : undefined;
  return last?.kind === 'ended' ? infoOf(id, state, last.value) : undefined;
}

export function infoOf(id: string, state: RunState, result: Payload): WorkflowInfo {
  requireKnownFormat(id, state);
  const { status, version, waitingFor, problem, startedAtMs, end } = state;
  return {
    id,
    status: status as WorkflowInfo['status'],
    version,
    startedAtMs,
    endedAtMs: end?.atMs,
    waitingFor,
    problem: problem || undefined,
    result: fromPayload(result),
    error: end?.error && errorOf(end.error),
    undoErrors: (end ?? state).undoErrors?.map(errorOf),
  };
}

export function eventOf(entry: Entry): WorkflowEvent {
  const { atMs } = entry;
  switch (entry.kind) {
    case 'started':
      return { atMs, type: 'started', name: 'run', value: fromPayload(entry.value) };
    case 'notified':
      return { atMs, type: 'notified', name: `notice ${entry.key}`, value: fromPayload(entry.value) };
    case 'cancelled':
      return { atMs, type: 'cancelling', name: 'run' };
    case 'asked': {
      const { key: name, dueAtMs, to } = entry;
      return { atMs, type: 'started', name, dueAtMs, target: to && { name: to[0], id: to[1] } };
    }
    case 'settled': {
      const { key: name, tookMs } = entry;
      if (entry.ok) return { atMs, type: 'completed', name, tookMs, value: fromPayload(entry.value) };
      const dueAtMs = entry.retryMs === undefined ? undefined : atMs + entry.retryMs;
      return { atMs, type: 'failed', name, tookMs, error: errorOf(entry.error), dueAtMs };
    }
    case 'ended':
      return { atMs, type: entry.status, name: 'run', value: fromPayload(entry.value) };
  }
}
