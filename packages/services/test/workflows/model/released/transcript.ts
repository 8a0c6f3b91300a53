/** Draws a history from what a release asks for, and notes what it asks for after each entry. It does no I/O. */
import { setImmediate } from 'node:timers';
import { type Clock, type Random, seededRandom } from '@quorate/core';
import type { Execution } from '../../../../src/workflows/execution.ts';
import type { PendingOperation } from '../../../../src/workflows/pending-operations.ts';
import type { Entry, Event, RunState } from '../../../../src/workflows/run-format.ts';
import type { newExecution } from '../../../../src/workflows/run-reader.ts';
import type { codeOf } from '../../../../src/workflows/workflow-code.ts';
import { drawProgram, notices } from './programs.ts';

export interface Release {
  readonly newExecution: typeof newExecution;
  readonly codeOf: typeof codeOf;
}

const entriesMax = 400;
const microtasksMax = 30;
const clock = { defer: (then: () => void) => void setImmediate(then) } as Clock;

/** In a quarter of the seeds, other code takes the run over, mostly with `force`. */
export async function transcriptOf(release: Release, seed: number, hasScopes: boolean): Promise<string[]> {
  const random = seededRandom(seed);
  const history = new DrawnHistory(random.fork('history'));
  const lines: string[] = [];
  let elapsed = 0;
  const countMicrotasks = async (): Promise<void> => {
    for (elapsed = 0; elapsed < microtasksMax; elapsed++) await undefined;
  };
  const execute = async (isForced: boolean, lengthMax: number, changedAt?: number): Promise<void> => {
    const code = release.codeOf(
      'order',
      drawProgram(random.fork('program'), hasScopes, () => elapsed, changedAt),
    );
    const state = { runId: 'unique', version: 1, cancelled: 'no', isForced } as RunState;
    const execution = release.newExecution(code, 'run', state, clock);
    history.changeWorker();
    while (execution.seen < lengthMax) {
      const entry = history.entries[execution.seen] ?? history.append(execution);
      if (entry === undefined || (isForced && changedAt !== undefined && isUnaskedPause(entry, execution)))
        return;
      void countMicrotasks();
      await execution.take(entry);
      lines.push(describe(entry, execution, history.takeFresh(entry, execution)));
    }
  };
  const isTakenOver = random.chance(0.25);
  await execute(random.chance(0.1), isTakenOver ? 1 + random.below(20) : entriesMax);
  if (isTakenOver) await execute(random.chance(0.8), entriesMax, random.below(20));
  return lines;
}

/** In a forced run that has stopped, 0.7.0 forgets such an entry, and waits for ever if the code asks for it later. */
function isUnaskedPause(entry: Entry, { operations }: Execution): boolean {
  return (
    entry.kind === 'settled' && entry.key.startsWith('sleep after') && operations.get(entry.key) === undefined
  );
}

function describe(entry: Entry, execution: Execution, fresh: readonly PendingOperation[]): string {
  const { end, problem, objection, waitingFor, operations } = execution;
  return JSON.stringify({
    after: `${entry.kind} ${'key' in entry ? entry.key : ''}`,
    open: Array.from(operations, ({ key, print, isAsked }) => `${key} ${print} ${isAsked}`),
    mayBegin: fresh.map(({ key, work }) =>
      // Whether the first attempt of a step in an undo is announced is the one allowed difference.
      work.kind === 'step'
        ? [key, work.idempotencyKey, work.attempt, work.isUndoing || `announced: ${work.isAnnounced}`]
        : [key, work.kind === 'sleep' ? work.ms : work.to],
    ),
    waitingFor,
    // An objection stops a run without changing what it asks for.
    isStuck: problem !== objection,
    end: end && [end.status, end.result, end.error?.message, end.undoErrors?.map(({ message }) => message)],
  });
}

/** Stands for the workers, the actor and the callers of a run, which add entries in any order that is possible. */
class DrawnHistory {
  readonly entries: Entry[] = [];
  readonly #random: Random;
  /** What a worker may have begun. */
  #begun: PendingOperation[] = [];
  /** The keys of the sleeps, calls and children that the actor has. It does not learn that a sleep was dropped. */
  readonly #asked: string[] = [];
  readonly #fromCallers: Event[];

  constructor(random: Random) {
    this.#random = random;
    this.#fromCallers = notices.map((key) => ({ kind: 'notified', key, value: key }));
    if (random.chance(0.5))
      this.#fromCallers.splice(Math.min(random.below(4), 2), 0, {
        kind: 'cancelled',
        isQuiet: random.chance(0.6),
      });
  }

  changeWorker(): void {
    this.#begun = [];
  }

  takeFresh(entry: Entry, { operations }: Execution): PendingOperation[] {
    if (entry.kind === 'cancelled' && entry.isQuiet)
      this.#begun = this.#begun.filter((operation) => operations.get(operation.key) === operation);
    else if (entry.kind === 'asked' || entry.kind === 'settled')
      this.#begun = this.#begun.filter(({ key }) => key !== entry.key);
    const fresh = operations.takeFresh();
    this.#begun.push(...fresh);
    return fresh;
  }

  append(execution: Execution): Entry | undefined {
    const event = this.entries.length === 0 ? ({ kind: 'started' } as const) : this.#draw(execution);
    if (event !== undefined) this.entries.push({ ...event, atMs: this.entries.length });
    return event && this.entries.at(-1);
  }

  #draw({ end, problem }: Execution): Event | undefined {
    const random = this.#random;
    const begun = end === undefined && problem === undefined ? this.#begun : [];
    const choices = begun.length + this.#asked.length;
    // Notices and cancellations often come in quick succession.
    const callerChance = this.entries.at(-1)?.kind === 'notified' ? 0.5 : 0.1;
    if (choices === 0 || (this.#fromCallers.length > 0 && random.chance(callerChance)))
      return this.#fromCallers.shift();
    // A cancellation of the run also comes just as one of a child is about to be sent.
    const cancellation = this.#fromCallers.findIndex(({ kind }) => kind === 'cancelled');
    if (cancellation >= 0 && begun.some(({ key }) => key.startsWith('cancel of')) && random.chance(0.5))
      return this.#fromCallers.splice(cancellation, 1)[0];
    const at = random.below(choices);
    const operation = begun[at];
    if (operation !== undefined) return this.#carryOut(operation);
    const [key = ''] = this.#asked.splice(at - begun.length, 1);
    if (key.startsWith('sleep')) return { kind: 'settled', key, ok: true };
    return random.chance(0.9)
      ? { kind: 'settled', key, ok: true, value: key }
      : { kind: 'settled', key, ok: false, error: { message: key } };
  }

  #carryOut({ key, print, work, isAsked }: PendingOperation): Event {
    const random = this.#random;
    if (work.kind !== 'step') {
      this.#asked.push(key);
      return { kind: 'asked', key, print };
    }
    // The workers of both releases can take turns in a run, so an undo is announced or not.
    const isAnnounced = work.isUndoing ? work.attempt === 1 && random.chance(0.5) : work.isAnnounced;
    if (isAnnounced && !isAsked) return { kind: 'asked', key, print };
    if (random.chance(0.8)) return { kind: 'settled', key, print, ok: true, value: key };
    const failed = { kind: 'settled', key, print, ok: false, error: { message: key } } as const;
    if (random.chance(0.3)) return failed;
    this.#asked.push(`sleep after ${key}`);
    return { ...failed, retryMs: 100 };
  }
}
