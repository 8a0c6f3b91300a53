/** Feeds the entries of a history to a `Program`, and finds out whether its code fits them. It does no I/O. */
import { bytesOf } from '../format/value.ts';
import { Program, type ProgramHost, undoErrorsMax } from './program.ts';
import { guarded } from './rejections.ts';
import { type Entry, type RunState, sleepAfter } from './run-format.ts';
import { type Wish, Wishes } from './wishes.ts';
import type { WorkflowCode } from './workflow-code.ts';

export type RunTerms = Pick<RunState, 'runId' | 'version' | 'isForced' | 'cancelled'>;

type Answer = Extract<Entry, { kind: 'asked' | 'settled' }>;

const shownWaitsMax = 20;
/** About what the code and its promises keep for an entry, beside its value. */
const entryBytes = 256;
const foreignAwait = 'something that is not from its flow: do that in a step';
const lostUndo = `an undo awaits work that was dropped when the run stopped, or ${foreignAwait}. A retry with force skips this undo`;

export class Execution implements ProgramHost {
  readonly id: string;
  readonly run: RunTerms;
  readonly wishes = new Wishes();
  nowMs = 0;
  /** The number of entries that it has taken. */
  seen = 0;
  /** An estimate of the memory that the code can hold on to. */
  bytes = 0;
  /** Why the code does not fit the history. The execution is then of no further use. */
  mismatch: string | undefined;
  /** Called if the code continues by itself. */
  onStray: (() => void) | undefined;
  readonly #program: Program;
  readonly #drain: () => Promise<void>;
  /** In a forced run, the entries that the code has not asked for yet. */
  readonly #spare = new Map<string, Answer>();
  #isTaking = false;

  /** @param drain resolves when no microtask is left */
  constructor(code: WorkflowCode, id: string, run: RunTerms, drain: () => Promise<void>) {
    this.id = id;
    this.run = run;
    this.#program = new Program(code, this);
    this.#drain = drain;
    if (run.version > code.version && !run.isForced)
      this.mismatch = `the run has version ${run.version}, and this code has only version ${code.version}`;
  }

  /** It means something only when the whole history has been taken. */
  get end(): Program['end'] {
    const { end } = this.#program;
    if (end === undefined || end.status === 'completed') return end;
    const forgotten = [...this.#spare.keys()]
      .filter((key) => /^(step|call|child) .*#\d+$/s.test(key))
      .map((key) => ({
        message: `${key} may not have been undone, because the forced code has not reached it`,
      }));
    if (forgotten.length === 0) return end;
    return { ...end, undoErrors: [...(end.undoErrors ?? []), ...forgotten].slice(0, undoErrorsMax) };
  }

  get waitingFor(): string[] {
    const names: string[] = [];
    for (const name of this.#program.awaitedNotices)
      if (names.push(`notice ${name}`) === shownWaitsMax) return names;
    for (const { key, work } of this.wishes)
      if (names.push('to' in work ? `${key} (${work.to[1]})` : key) === shownWaitsMax) break;
    return names;
  }

  /** Why the run cannot continue. It means something only when the whole history has been taken. */
  get problem(): string | undefined {
    const { bug, isLost, phase } = this.#program;
    const lost = phase === 'undoing' ? lostUndo : `the code awaits ${foreignAwait}`;
    return this.mismatch ?? bug ?? (isLost ? lost : undefined);
  }

  /** The code gets one entry at a time, and runs until it waits again. So every replay sees the same order. */
  async take(entry: Entry): Promise<void> {
    this.seen++;
    this.bytes += entryBytes + ('value' in entry ? bytesOf(entry.value ?? null) : 0);
    if (this.mismatch !== undefined) return;
    this.nowMs = entry.atMs;
    this.#isTaking = true;
    let next: (() => void) | undefined = () => this.#deliver(entry);
    for (; next !== undefined; next = this.#program.takeContinuation()) await guarded(next, this.#drain);
    this.#isTaking = false;
  }

  add(wish: Wish): void {
    this.wishes.add(wish);
    const spare = this.#spare.get(wish.key);
    this.#spare.delete(wish.key);
    if (spare !== undefined) this.#match(spare);
  }

  noteUse(what: string): void {
    if (this.#isTaking || this.mismatch !== undefined || this.#program.end !== undefined) return;
    this.mismatch = `the code has reached ${what} after awaiting ${foreignAwait}`;
    this.onStray?.();
  }

  #deliver(entry: Entry): void {
    if (entry.kind === 'started') {
      if (this.run.cancelled !== 'early') this.#program.start(entry.value);
    } else if (entry.kind === 'cancelled') this.#program.cancel(entry.isQuiet === true);
    else if (entry.kind === 'notified') this.#program.notify(entry.key, entry.value);
    else if (entry.kind !== 'ended') this.#match(entry);
  }

  #match(entry: Answer): void {
    const wish = this.wishes.get(entry.key);
    if (wish === undefined) this.#noteUnasked(entry);
    else if (entry.print !== undefined && entry.print !== wish.print && !this.run.isForced)
      this.mismatch = `${entry.key} now has other arguments than in the history`;
    else if (entry.kind === 'asked') this.wishes.noteAsked(wish);
    else this.wishes.settle(wish, entry);
  }

  #noteUnasked(entry: Answer): void {
    const { phase, bug, end } = this.#program;
    // The actor also pauses after an attempt that fails during a halt.
    const isNeedlessPause =
      (phase === 'halting' || phase === 'undoing') && entry.key.startsWith(sleepAfter(''));
    if (isNeedlessPause || this.wishes.droppedSleeps.has(entry.key)) return;
    if (this.run.isForced) return void this.#spare.set(entry.key, entry);
    const failure = bug ?? end?.error?.message;
    const instead =
      failure === undefined ? `asks for ${this.waitingFor.join(', ') || 'nothing'}` : `fails: ${failure}`;
    this.mismatch = `the history has ${entry.key}, where the code ${instead}`;
  }
}
