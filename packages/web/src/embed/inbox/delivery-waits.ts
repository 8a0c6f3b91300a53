/** The callers of `delivered`. The polls ask for their transactions, so they cost no statement of their own. */
import type { CallOptions } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/client/waiting-call';
import { type Clock, CodedError } from '@quorate/core';
import { Call } from '@quorate/services/client/call';
import { describeEntry, type NamedEntry } from './inbox-entries.ts';
import { unpacked } from './receivers.ts';

/** As `progress` returns it: the first entry that waits, or else the first one that was refused. */
export interface Progress extends NamedEntry {
  readonly state: 'open' | 'gone' | 'waiting' | 'doubtful' | 'refused';
  readonly error: string | null;
  readonly code: string | null;
  readonly details: string | null;
}

/** It outlasts the claim of an instance that was killed. */
const timeoutMsDefault = 10_000;
/** Each takes a lock during the poll. */
const tokensAtOnce = 500;

export class DeliveryWaits {
  readonly #clock: Clock;
  readonly #closed: AbortSignal;
  readonly #waits = new Set<{ readonly token: string; note(progress: Progress): void }>();

  constructor(clock: Clock, closed: AbortSignal) {
    this.#clock = clock;
    this.#closed = closed;
  }

  get size(): number {
    return this.#waits.size;
  }

  /** @param failure why the inbox cannot be read at present */
  async wait(token: string, options: CallOptions, failure: () => string | undefined): Promise<void> {
    timeoutMsOf(options);
    const { timeoutMs = timeoutMsDefault, signal } = options;
    using call = new Call(this.#clock, { timeoutMs, signal }).endsWith(this.#closed);
    let latest: Progress | undefined;
    call.lateError = () => {
      const line = `the calls were not delivered within ${timeoutMs} ms, and may still count: ${failure() ?? reasonIn(latest)}`;
      return new CodedError('ERR_OUTCOME_UNKNOWN', line, {});
    };
    const step = call.beginStep<void>();
    const note = (progress: Progress): void => {
      latest = progress;
      if (progress.state === 'gone') step.resolve();
      if (progress.state === 'refused') step.reject(refusalIn(progress));
    };
    const wait = { token, note };
    this.#waits.add(wait);
    await step.promise.finally(() => this.#waits.delete(wait));
  }

  /** The waits take turns. @returns the tokens to ask for, and what takes the answer */
  next(): [tokens: string[], note: (answers: Readonly<Record<string, Progress>>) => void] {
    const waits = [...this.#waits].slice(0, tokensAtOnce);
    for (const wait of waits) {
      this.#waits.delete(wait);
      this.#waits.add(wait);
    }
    const note = (answers: Readonly<Record<string, Progress>>): void => {
      for (const wait of waits) wait.note(answers[wait.token] as Progress);
    };
    return [waits.map(({ token }) => token), note];
  }
}

function reasonIn(progress: Progress | undefined): string {
  if (progress === undefined) return 'the database has not answered';
  if (progress.state === 'open') return 'the transaction is still open. Await delivered() after its end';
  return `${describeEntry(progress)} waits${progress.error === null ? '' : ` (${progress.error})`}`;
}

function refusalIn(progress: Progress): CodedError {
  const { key, error, code, details } = progress;
  return new CodedError('ERR_COMMAND_FAILED', error ?? '', {
    key,
    code,
    ...(details !== null && { details: unpacked<[unknown]>(details)[0] }),
    call: describeEntry(progress),
  });
}
