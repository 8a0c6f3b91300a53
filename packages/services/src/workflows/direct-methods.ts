/** The methods and timers of a run's actor for direct turns, which a worker holds under a lease and without a job. */
import { type ClientsNotice, type ClientsStart, forClients, type Verdict } from './client-methods.ts';
import {
  type Direct,
  fromPayload,
  type Lease,
  type Payload,
  type Report,
  type Taken,
  type Taker,
} from './run-format.ts';
import { exists, holds, type Run, type Urgency, wake } from './run-state.ts';
import { beginTurn, closeTurn, endTurn } from './turn-state.ts';

/** The calls after which their process can continue the run itself. */
export type Cause =
  | readonly ['start', ClientsStart]
  | readonly ['notify', ClientsNotice]
  | readonly ['append', [name: string, value: Payload]];

/** What the method of a cause returns. */
export type Answer = Verdict | number;

export const forDirectTurns = {
  /** Makes the call. If that would enqueue a job, the caller gets the run instead. */
  take(run: Run, cause: Cause, worker: Taker, from: number, direct: Direct): [Answer, Taken | null] {
    const { state } = run;
    const { status, length } = state;
    // A child has to tell its parent of the end in an entry of its own, which only the reply of a job provides.
    const isFree = status === 'absent' || (status === 'waiting' && state.parent === null);
    // Code that is too old for the run would make it stuck.
    if (!isFree || worker.version < state.version) return [answerTo(run, cause), null];
    // This keeps the call from enqueuing a job.
    state.job = 'enqueued';
    const answer = answerTo(run, cause);
    state.job = 'none';
    if (state.length === length) return [answer, null];
    // With the number of the last job, a late `begin` of that job would take the run away.
    Object.assign(state, { status: 'running', waitingFor: [], turn: state.turn + 1 });
    const taken = beginTurn(run, worker, from);
    state.direct = direct;
    prolong(run);
    return [answer, taken];
  },

  renew(run: Run, lease: Lease): void {
    const { state } = run;
    if (!holds(run, lease)) return;
    // The lease has ended, but no worker has begun the job, so it can be withdrawn.
    if (state.job === 'enqueued') Object.assign(state, { job: 'begun', turn: state.turn + 1 });
    prolong(run);
  },

  /** Ends the turn as the reply of a job does. @returns whether another worker had taken the run over */
  release(run: Run, lease: Lease, report: Report): boolean {
    if (!holds(run, lease)) return run.state.runId === lease[0];
    endTurn(run, { ok: true, value: report, context: null });
    return false;
  },

  /** For a turn in which no code has run. Its caller may not even know whether `take` has succeeded. */
  giveBack(run: Run, token: string, urgency: Urgency): void {
    if (!exists(run) || run.state.direct?.token !== token) return;
    closeTurn(run);
    wake(run, urgency);
  },
};

export const leaseTimers = {
  /** A lease ends in two halves, so that an outage or a jump of the clocks uses up only one. */
  late: (run: Run) => run.setTimer('lost', afterHalfOfLease(run)),
  /** Only the `begin` of this job fences the worker, so a worker that is merely slow to renew can keep the run. */
  lost(run: Run): void {
    Object.assign(run.state, { job: 'none', isInterrupted: true });
    wake(run, 'overdue');
  },
};

function answerTo(run: Run, [method, args]: Cause): Answer {
  if (method === 'start') return forClients.start(run, ...args);
  if (method === 'notify') return forClients.notify(run, ...args);
  return forClients.append(run, args[0], fromPayload(args[1]));
}

function prolong(run: Run): void {
  run.setTimer('late', afterHalfOfLease(run));
  run.setTimer('lost', null);
}

function afterHalfOfLease({ state, nowMs }: Run): number {
  return nowMs + Math.ceil((state.direct?.ttlMs ?? 0) / 2);
}
