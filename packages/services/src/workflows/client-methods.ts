/**
 * The methods of a run's actor that any client may call.
 *
 * Actors and other runs send `start` and `notify` with plain values, and so with at most two arguments. Their forms throw,
 * because a sender may ignore what is returned. `Workflows` passes more arguments, and gets a verdict.
 */
import { timeoutMsOf } from '@quorate/consensus/internal';
import { CodedError } from '@quorate/core';
import { nonceKey } from '../actors/workflow-marks.ts';
import { checkName, checkWhole, invalid } from '../format/limits.ts';
import {
  fromPayload,
  labelBytesMax,
  type Payload,
  printOf,
  type RunState,
  roundKeyOf,
  toPayload,
} from './run-format.ts';
import { appendAndWake, exists, type Run, remove, wake } from './run-state.ts';

/** What a call of a client has found. */
export type Verdict = 'ok' | 'absent' | 'conflict';

export type ClientsStart = [
  runId: string,
  print: string,
  value: Payload,
  trace: string,
  version?: number | undefined,
];
export type ClientsNotice = [key: string, print: string, value: Payload];

export const conflicts = {
  start: 'has been started with another input',
  notify: (name: string) => `has ended, or has another value for the notice ${JSON.stringify(name)}`,
  append: 'has ended, or was cancelled',
  force: 'is running, and only a run that is waiting or stuck can be forced',
};

export const forClients = {
  start(run: Run, ...args: ClientsStart | [input?: unknown, options?: unknown]): Verdict {
    if (args.length <= 2) return startBySender(run, ...(args as [unknown]));
    const [runId, print, value, trace, version = 0] = args as ClientsStart;
    requirePrint('start', print, value);
    checkWhole('version', version, 0);
    return begins(run, { runId, print, trace, version }, value) ? 'ok' : 'conflict';
  },

  notify(run: Run, ...args: ClientsNotice | [name: string, value?: unknown]): Verdict {
    if (args.length <= 2) return notifyBySender(run, ...(args as [string]));
    const [key, print, value] = args as ClientsNotice;
    requirePrint('notify', print, value);
    return notify(run, key, print, value);
  },

  /** It throws for every caller, because a returned verdict would be kept under an idempotency key. */
  append(run: Run, name: string, given?: unknown): number {
    checkName('name', name, 1, labelBytesMax);
    const value = toPayload(given);
    const { end, cancelled } = run.state;
    requireOk(
      run,
      !exists(run) ? 'absent' : end === null && cancelled === 'no' ? 'ok' : 'conflict',
      conflicts.append,
    );
    const round = run.collections.rounds.get(name) ?? 0;
    run.collections.rounds.set(name, round + 1);
    appendAndWake(run, { kind: 'notified', key: roundKeyOf(name, round), round, value });
    return round;
  },

  cancel(run: Run): Verdict {
    if (!exists(run)) return 'absent';
    const { state } = run;
    if (state.end !== null || state.cancelled !== 'no') return 'ok';
    state.cancelled = state.name === '' ? 'early' : 'yes';
    if (state.deadly === 'code') state.deadly = 'steps';
    appendAndWake(run, { kind: 'cancelled', isQuiet: state.job !== 'begun' && !state.isInterrupted });
    return 'ok';
  },

  /** For a run that is only waiting, a turn changes nothing. */
  retry(run: Run, isForced: boolean): Verdict {
    if (!exists(run)) return 'absent';
    const { state } = run;
    if (state.end !== null) return 'ok';
    if (isForced && state.status === 'stuck' && state.stuckUndo !== undefined)
      state.skippedUndo = state.stuckUndo;
    else {
      if (isForced && !state.isForced) {
        // Fencing a worker that makes progress would begin its steps a second time.
        if (state.status === 'running') return 'conflict';
        force(state);
      }
      if (state.status === 'stuck') delete state.deadly;
    }
    wake(run);
    return 'ok';
  },

  remove,
};

/** @returns false if the run exists with another input */
export function begins(
  run: Run,
  terms: Pick<RunState, 'runId' | 'print' | 'trace' | 'version'>,
  value: Payload,
): boolean {
  if (run.state.status !== 'absent') return run.state.print === terms.print;
  Object.assign(run.state, terms, { startedAtMs: run.nowMs });
  appendAndWake(run, { kind: 'started', value }, 'later');
  return true;
}

function startBySender(run: Run, input: unknown, options: unknown = {}): 'ok' {
  timeoutMsOf(options as object, ['version']);
  const { version } = options as { readonly version?: number };
  if (version !== undefined) checkWhole('version', version, 1);
  if (run.id.startsWith('\0'))
    throw invalid('id', run.id, 'a text that does not begin with a null character');
  const value = toPayload(input);
  // The keys of the steps come from this, so it differs between groups, and between two runs with one id.
  const runId = printOf([run.id, run.nowMs, Reflect.get(run, nonceKey)]);
  const terms = { runId, print: printOf(fromPayload(value)), trace: '', version: version ?? 0 };
  return requireOk(run, begins(run, terms, value) ? 'ok' : 'conflict', conflicts.start);
}

function notifyBySender(run: Run, name: string, given?: unknown): 'ok' {
  checkName('name', name, 1, labelBytesMax);
  const value = toPayload(given);
  return requireOk(run, notify(run, name, printOf(fromPayload(value)), value), conflicts.notify(name));
}

function notify(run: Run, key: string, print: string, value: Payload): Verdict {
  if (!exists(run)) return 'absent';
  const former = run.collections.notices.get(key);
  if (former !== undefined || run.state.end !== null) return former === print ? 'ok' : 'conflict';
  run.collections.notices.set(key, print);
  appendAndWake(run, { kind: 'notified', key, value });
  return 'ok';
}

function force(state: RunState): void {
  state.isForced = true;
  // A job that has begun without the force would find the same problem.
  state.isInterrupted ||= state.job === 'begun';
  state.job = 'none';
  state.epoch++;
}

function requireOk({ id }: Run, verdict: Verdict, conflict: string): 'ok' {
  if (verdict === 'ok') return verdict;
  const run = `the run ${JSON.stringify(id)}`;
  if (verdict === 'conflict') throw new CodedError('ERR_CONFLICT', `${run} ${conflict}`, { id });
  throw new CodedError('ERR_NOT_FOUND', `${run} does not exist, or is no longer kept`, { id });
}

/** A sender with too many arguments would pass its value in the place of the print, and so lose it. */
function requirePrint(method: string, print: string, value: Payload): void {
  if (
    typeof print === 'string' &&
    /^[0-9a-f]{32}$/.test(print) &&
    (value !== undefined || print === printOf(undefined))
  )
    return;
  const line = `${method} of a workflow's run takes at most two arguments`;
  throw new CodedError('ERR_OPTION_INVALID', line, { option: 'method' });
}
