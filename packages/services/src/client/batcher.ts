/**
 * Sends the calls that are made together as one command or query, which costs the client and each replica more than most
 * calls do. Many callers that were answered together call again together.
 *
 * Calls stay in their order. They share a batch only if they have one signal and nearly one deadline, so whatever the
 * session says of the batch is true of each.
 */
import { type CallOptions, defaultSessionLimitsOfClient } from '@quorate/consensus';
import { type Clock, CodedError, type Timer } from '@quorate/core';
import { endlessMs } from './call.ts';
import { accepted } from './refusals.ts';

const callsMax = 1_024;
const bytesMax = 64 * 1024;
/** By so much at most does a batch outlast the deadline of one of its calls. A session looks at deadlines no more often. */
const slackMsMax = 10;
/** With fewer calls under way, waiting would cost more than a larger batch saves. */
const holdsFromCalls = 8;
const holdMsMax = 50;
const { outstandingMax } = defaultSessionLimitsOfClient;

export interface BatcherParts<Item, Field> {
  readonly clock: Clock;
  /** Whether a batch also waits until the last is answered: for shards, over which the callers scatter. */
  readonly holds: boolean;
  /** Appends the fields of a call. @returns about how many bytes they have */
  readonly write: (item: Item, fields: Field[]) => number;
  /** @returns a result or a refusal for each call */
  readonly send: (fields: readonly Field[], options: CallOptions) => Promise<readonly unknown[]>;
}

interface Batch<Field> {
  readonly signal: AbortSignal | undefined;
  readonly slackMs: number;
  readonly fields: Field[];
  readonly results: Promise<readonly unknown[]>;
  readonly sent: (results: Promise<readonly unknown[]>) => void;
  /** Gives each call its result: reactions to a promise run in the order in which they were added. */
  readonly nextResult: (results: readonly unknown[]) => unknown;
  earliestMs: number;
  latestMs: number;
  calls: number;
  bytes: number;
}

export class Batcher<Item, Field = unknown> {
  readonly #parts: BatcherParts<Item, Field>;
  #open: Batch<Field> | undefined;
  #outstanding = 0;
  /** Set while the open batch waits for the last. */
  #hold: Timer | undefined;
  readonly #flushOpen = (): void => {
    this.flush();
  };

  constructor(parts: BatcherParts<Item, Field>) {
    this.#parts = parts;
  }

  /** Rejects with the code of a refusal, or with ERR_OVERLOADED. */
  add<Result>(item: Item, deadlineMs: number, signal?: AbortSignal): Promise<Result> {
    if (this.#outstanding >= outstandingMax) {
      const line = `${outstandingMax} calls are outstanding`;
      return Promise.reject(new CodedError('ERR_OVERLOADED', line, { outstandingMax }));
    }
    const open = this.#open;
    let batch = open !== undefined && fits(open, deadlineMs, signal) ? open : this.#begin(deadlineMs, signal);
    const from = batch.fields.length;
    const bytes = this.#parts.write(item, batch.fields);
    // A large call goes alone, so that no other is refused for its size.
    if (bytes >= bytesMax && batch.calls > 0) {
      batch.fields.length = from;
      batch = this.#begin(deadlineMs, signal);
      this.#parts.write(item, batch.fields);
    }
    this.#outstanding += 1;
    batch.calls += 1;
    batch.bytes += bytes;
    batch.earliestMs = Math.min(batch.earliestMs, deadlineMs);
    batch.latestMs = Math.max(batch.latestMs, deadlineMs);
    if (batch.calls === callsMax || batch.bytes >= bytesMax) this.flush();
    return batch.results.then(batch.nextResult) as Promise<Result>;
  }

  /** To be called before a command that goes alone, so that commands are sent in the order of their calls. */
  flush(): void {
    if (this.#open === undefined) return;
    const { clock, send } = this.#parts;
    const { fields, calls, latestMs, signal, sent } = this.#open;
    this.#open = undefined;
    this.#hold?.cancel();
    this.#hold = undefined;
    const timeoutMs = Math.min(Math.max(1, latestMs - clock.nowMs()), endlessMs);
    sent(
      send(fields, signal === undefined ? { timeoutMs } : { timeoutMs, signal }).finally(() => {
        this.#outstanding -= calls;
        // After the callers of this turn's answers have called again.
        if (this.#hold !== undefined) clock.defer(this.#flushOpen);
      }),
    );
  }

  #begin(deadlineMs: number, signal: AbortSignal | undefined): Batch<Field> {
    this.flush();
    const { clock, holds } = this.#parts;
    const spareMs = Math.max(0, deadlineMs - clock.nowMs()) / 20;
    if (holds && this.#outstanding >= holdsFromCalls)
      this.#hold = clock.after(Math.min(holdMsMax, spareMs), this.#flushOpen);
    else void Promise.resolve().then(this.#flushOpen);
    let sent: Batch<Field>['sent'] = () => undefined;
    const results = new Promise<readonly unknown[]>((resolve) => {
      sent = resolve;
    });
    let answered = 0;
    this.#open = {
      signal,
      slackMs: Math.min(slackMsMax, spareMs),
      fields: [],
      results,
      sent,
      nextResult: (all) => accepted(all[answered++]),
      earliestMs: deadlineMs,
      latestMs: deadlineMs,
      calls: 0,
      bytes: 0,
    };
    return this.#open;
  }
}

function fits(batch: Batch<unknown>, deadlineMs: number, signal: AbortSignal | undefined): boolean {
  const spanMs = Math.max(batch.latestMs, deadlineMs) - Math.min(batch.earliestMs, deadlineMs);
  return batch.signal === signal && spanMs <= batch.slackMs;
}
