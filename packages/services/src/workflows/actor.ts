/** One run of a workflow, as a durable actor. It holds the history, and knows nothing of the workflow's code. */
import type { StateMachineDefinition } from '@quorate/consensus';
import { plainCallKey } from '@quorate/consensus/internal';
import { CodedError } from '@quorate/core';
import { defineDurableActor } from '../actors/definition.ts';
import type { Reply } from '../actors/handlers.ts';
import { isCall } from '../actors/message.ts';
import { bytesOf, fromStored } from '../format/value.ts';
import { begins, forClients } from './client-methods.ts';
import {
  type End,
  type Entry,
  type Event,
  failureOf,
  type Lease,
  type Outcome,
  outcomeOfValue,
  type Parent,
  type Payload,
  printOf,
  type Report,
  type Request,
  type RunState,
  sleepAfter,
  type Trouble,
  type TurnInput,
  troublesId,
} from './run-format.ts';
import {
  type Appended,
  append,
  appendAndWake,
  appendProgress,
  armDue,
  collections,
  exists,
  holds,
  isOpen,
  pauseStuck,
  type Run,
  remove,
  setAlarm,
  state,
  tasks,
  tellParent,
  update,
  wake,
} from './run-state.ts';

const smallResultBytesMax = 1_024;
const firstEntries = { countMax: 16, bytesMax: 2 ** 16 };
const wakesAtOnce = 100;
const deadlyCode =
  'its workers keep being lost although no step runs, so its function may loop or crash. Only a retry or a cancellation tries it again';

/** These reach other actors, or speak for the code, so a client with restricted rights may not call them. */
const forWorkersAndRuns = {
  /** @param from the number of entries that the worker has. @returns null if the job is no longer wanted */
  begin(
    run: Run,
    [, runId, turn]: TurnInput,
    worker: { readonly name: string; readonly version: number; readonly trace: string },
    from: number,
  ): { state: RunState; isResumed: boolean; entries: [number, Entry][] } | null {
    const { state } = run;
    if (!isOpen(run, runId) || state.turn !== turn || state.job === 'none') return null;
    const isResumed = state.job === 'begun';
    state.isInterrupted ||= isResumed;
    if (isResumed && state.deadly !== undefined) {
      state.deadly = 'code';
      return null;
    }
    state.job = 'begun';
    state.epoch++;
    update(run, { name: worker.name });
    state.version ||= worker.version;
    if (worker.version < state.version) state.isAhead = true;
    else delete state.isAhead;
    state.trace ||= worker.trace;
    const entries: [number, Entry][] = [];
    let bytes = 0;
    for (const entry of run.collections.history.range(from, from + firstEntries.countMax)) {
      bytes += 'value' in entry[1] ? bytesOf(entry[1].value ?? null) : 0;
      if (bytes > firstEntries.bytesMax) break;
      entries.push(entry);
    }
    return { state, isResumed, entries };
  },

  record(run: Run, lease: Lease, event: Extract<Event, { kind: 'settled' }>): Appended {
    if (!holds(run, lease)) return null;
    if (!event.ok && event.retryMs !== undefined)
      setAlarm(run, sleepAfter(event.key), run.nowMs + event.retryMs);
    return appendProgress(run, event);
  },

  /** @param request null for the beginning of a step that has an undo, or is part of one */
  ask(run: Run, lease: Lease, key: string, print: string, request: Request | null): Appended {
    if (!holds(run, lease)) return null;
    if (request === null) return appendProgress(run, { kind: 'asked', key, print });
    if (request.kind === 'sleep') {
      const dueAtMs = Math.max(run.nowMs, request.atMs ?? run.nowMs + request.ms);
      setAlarm(run, key, dueAtMs);
      appendProgress(run, { kind: 'asked', key, print, dueAtMs });
      return [run.state.length - 1, run.nowMs, dueAtMs];
    }
    const { to } = request;
    const { name, runId, trace } = run.state;
    if (request.kind === 'call') {
      const peer = run.send(...to, { reply: 'answered', context: [runId, key] });
      peer[request.method]?.(...fromStored<unknown[]>(request.args));
    } else {
      run.collections.children.set(key, to);
      const child = run.send(...to, { reply: 'childStarted', context: [runId, key] });
      child['startChild']?.([name, run.id, runId, key], request.input, trace);
    }
    return appendProgress(run, { kind: 'asked', key, print, to });
  },

  /** @param keepMs null to keep the run forever */
  finish(run: Run, lease: Lease, end: End, value: Payload, keepMs: number | null): Appended {
    // If the worker has not seen a cancellation yet, the next job undoes the run.
    if (!holds(run, lease) || (end.status === 'completed' && run.state.cancelled !== 'no')) return null;
    const isSmall = bytesOf(value ?? null) <= smallResultBytesMax;
    update(run, {
      status: end.status,
      problem: '',
      waitingFor: [],
      end: { ...end, atMs: run.nowMs, ...(isSmall && { result: { value } }) },
    });
    delete run.state.undoErrors;
    run.collections.due.clear();
    run.setTimer('due', null);
    if (keepMs !== null) run.setTimer('expire', run.nowMs + keepMs);
    return append(run, { kind: 'ended', status: end.status, value });
  },

  startChild(run: Run, parent: Parent, value: Payload, trace: string): void {
    const runId = printOf(parent);
    if (!begins(run, { runId, print: runId, trace, version: 0 }, value))
      throw new CodedError('ERR_CONFLICT', 'another run has the id of the child', {});
    run.state.parent = parent;
  },

  childEnded(run: Run, runId: string, key: string, outcome: Outcome): void {
    if (!isOpen(run, runId) || !run.collections.children.has(key)) return;
    run.collections.children.delete(key);
    appendAndWake(run, { kind: 'settled', key, ...outcome });
  },

  /** For the actor `troublesId`. */
  noteTrouble(
    { collections: { stuck, undoFailed }, remove }: Run,
    id: string,
    trouble: Trouble | null,
  ): void {
    stuck.delete(id);
    undoFailed.delete(id);
    if (trouble !== null) (trouble === 'stuck' ? stuck : undoFailed).set(id, true);
    else if (stuck.size + undoFailed.size === 0) remove();
  },
};

const runActor = defineDurableActor({
  state,
  collections,
  tasks,
  methods: { ...forClients, ...forWorkersAndRuns },
  timers: {
    due(run: Run) {
      let count = 0;
      for (const [alarm] of run.collections.due.range(undefined, [run.nowMs + 1])) {
        run.collections.due.delete(alarm);
        appendAndWake(run, { kind: 'settled', key: alarm[1], ok: true }, 'later');
        if (++count === wakesAtOnce) break;
      }
      armDue(run);
    },
    retry: (run: Run) => wake(run, 'later'),
    /** A run whose undo has failed is the only record of a debt. */
    expire(run: Run) {
      if (run.state.end?.undoErrors === undefined) remove(run);
    },
  },
  replies: {
    answered(run: Run, reply: Reply<unknown, [runId: string, key: string]>) {
      const [runId, key] = reply.context;
      if (!isOpen(run, runId)) return;
      const outcome: Outcome = reply.ok
        ? outcomeOfValue(key, reply.value)
        : { ok: false, error: failureOf(reply.error) };
      appendAndWake(run, { kind: 'settled', key, ...outcome });
    },

    /** A start also fails if an operator drops its message. */
    childStarted(run: Run, reply: Reply<unknown, [runId: string, key: string]>) {
      if (exists(run) && !reply.ok)
        forWorkersAndRuns.childEnded(run, ...reply.context, { ok: false, error: failureOf(reply.error) });
    },

    turned(run: Run, reply: Reply<Report, [runId: string, turn: number]>) {
      const { state } = run;
      if (!exists(run) || state.runId !== reply.context[0] || state.turn !== reply.context[1]) return;
      state.job = 'none';
      state.epoch++;
      // The end is an entry of its own, because the history and the message together could exceed the limit of one.
      if (state.end !== null) return tellParent(run);
      delete state.stuckUndo;
      if (state.deadly === 'code') return pauseStuck(run, deadlyCode);
      if (reply.ok && reply.value !== null) return takeReport(run, reply.value);
      state.isInterrupted = true;
      if (reply.ok) update(run, { status: 'waiting', problem: '' });
      else if (reply.error.code === 'ERR_LEASE_EXPIRED') state.deadly = 'steps';
      else return pauseStuck(run, `its job has ended: ${reply.error.message}`);
      wake(run);
    },
  },
});

export default withClientsConfined(runActor);

/** A client with restricted rights may propose only what this function of the definition accepts. */
function withClientsConfined<Definition extends StateMachineDefinition>(definition: Definition): Definition {
  return {
    ...definition,
    ...(definition.previous && { previous: withClientsConfined(definition.previous) }),
    [plainCallKey]: (command: unknown) =>
      Array.isArray(command) &&
      isCall(command) &&
      command[1] !== troublesId &&
      typeof command[2] === 'string' &&
      Object.hasOwn(forClients, command[2]),
  };
}

function takeReport(run: Run, report: NonNullable<Report>): void {
  const { state } = run;
  if (report.taken !== undefined) state.taken = report.taken;
  if (report.undoErrors !== undefined) update(run, { undoErrors: report.undoErrors });
  if ('problem' in report) {
    const { stuckUndo } = report;
    if (stuckUndo !== undefined) state.stuckUndo = stuckUndo;
    // This turn had begun before the undo was given up.
    if (stuckUndo !== undefined && stuckUndo === state.skippedUndo) wake(run);
    else pauseStuck(run, report.problem);
    return;
  }
  if (report.seen > 0) {
    state.isInterrupted = false;
    delete state.deadly;
  }
  if (report.needless !== undefined) {
    for (const alarm of report.needless) run.collections.due.delete(alarm);
    state.hasDroppedAlarms = true;
    armDue(run);
  }
  // A rollback can take back the end of a scope. An alarm has not gone off if the code has seen the whole history.
  if (report.seen === state.length)
    for (const [atMs, key] of report.needed ?? [])
      if (!run.collections.due.has([atMs, key])) setAlarm(run, key, atMs);
  update(run, { status: 'waiting', problem: '', waitingFor: report.waitingFor });
  if (report.seen < state.length) wake(run);
}
