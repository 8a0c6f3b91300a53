/** The state of the services with one worker, for tests that pass hours in a moment. */
import { failureOf, type News, type Report, type Taken } from '../../src/format/job-messages.ts';
import { type Command, commandKind, type Refusal } from '../../src/format/message.ts';
import type { JobView } from '../../src/format/queue-messages.ts';
import type { StoredValue } from '../../src/format/value.ts';
import { type QueuedJobOptions, startOf, termsOf } from '../../src/jobs/queue/queue-options.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { ServicesState } from '../../src/state/services-state.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;
export const startMs = Date.UTC(2030, 0);

const entry = { leaseTimeMs: 0, notify: () => undefined };

/** A job fails if its input begins with `fail`, and otherwise returns its input. */
function newsOf(input: StoredValue): News {
  return String(input).startsWith('fail') ? ['fail', failureOf('no')] : ['complete', input, []];
}

export class QueueMachine {
  readonly state: ServicesState;
  nowMs = startMs;
  #lease: number | undefined;

  constructor(version: number) {
    this.state = new ServicesState(defaultHistoryLimits, version);
    this.pass(0);
  }

  apply<Result>(...command: Command): Result {
    return this.state.apply(command, entry) as Result;
  }

  pass(ms: number): void {
    this.nowMs += ms;
    do this.state.advanceWallTime({ ms: this.nowMs, isAgreed: true }, entry, true);
    while (this.state.wallWakeAtMs() === 0);
  }

  enqueue(id: string, input: string, options: QueuedJobOptions = {}): Refusal | null | undefined {
    const order = [id, 'hash', input, ...startOf(options, this.nowMs), termsOf('task.js', options)] as const;
    return this.apply<(Refusal | null)[]>(commandKind.enqueue, [order])[0];
  }

  schedule(name: string, everyMs: number, runAtMs: number): void {
    const terms = termsOf('task.js', {});
    const order = { name, hash: 'hash', timing: everyMs, terms, input: 'ok', delayMs: 0, runAtMs };
    this.apply(commandKind.schedule, order);
  }

  /** Makes one attempt at each waiting job. */
  work(): void {
    this.#lease ??= this.apply<number>(commandKind.grant, 1_000);
    const { assignments } = this.apply<Taken>(commandKind.workOn, this.#lease, [], 1_000, 1_000, null);
    const reports = assignments.map((one): Report => [one[0], one[1], one[2], newsOf(one[4])]);
    this.apply(commandKind.workOn, this.#lease, reports, 0, 0, null);
  }

  run(id: string, input: string, options: QueuedJobOptions = {}): void {
    this.enqueue(id, input, { retries: 0, ...options });
    this.work();
    this.pass(1);
  }

  get(id: string): JobView | null {
    return this.state.query(['job', id, 'input']) as JobView | null;
  }

  statesOf(...ids: string[]): (string | undefined)[] {
    return ids.map((id) => this.get(id)?.state);
  }
}
