/**
 * One `map`: it reads inputs, submits them and receives results concurrently, so that none of these waits for another.
 * Only a window of inputs is between being read and being yielded.
 */
import { type Clock, CodedError, type Timer } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { Source } from '../client/source.ts';
import { bytesOf, fromStored, type StoredValue, sizeOf, toStored } from '../format/value.ts';
import { firstBatch } from '../state/batch.ts';
import type { Finished, JobClient, OnProgress } from './job-client.ts';
import { Wakeup } from './wakeup.ts';

export interface MappingParts {
  readonly job: JobClient;
  readonly call: Call;
  readonly clock: Clock;
  readonly ordered: boolean;
  readonly onProgress: OnProgress | undefined;
  /** Of all nodes together. */
  readonly threads: number;
}

const windowMin = 32;
const windowMax = 2_048;
const windowBytes = 16 * 2 ** 20;
/** The longest that inputs wait for others to be submitted with. */
const lingerMs = 100;

export class Mapping {
  readonly #parts: MappingParts;
  readonly #wakeup = new Wakeup();
  readonly #unsent: StoredValue[] = [];
  /** By their place in what is yielded. */
  readonly #results = new Map<number, Finished[1]>();
  readonly #counts = { read: 0, received: 0, yielded: 0 };
  /** About the size of the largest recent input or result. */
  #largestBytes = 1;
  /** Set when the inputs have ended. Their error is thrown after the results of those before it. */
  #endOfInputs: { readonly error?: unknown } | undefined;

  constructor(parts: MappingParts) {
    this.#parts = parts;
  }

  async *over<Out>(inputs: Source): AsyncGenerator<Out> {
    const { job, call } = this.#parts;
    const counts = this.#counts;
    let cancelled: Promise<void> | undefined;
    // Here and not below, because the loop of the caller may be busy when its signal aborts.
    whenAborted(call.signal, () => {
      cancelled = job.cancel();
      inputs[Symbol.dispose]();
      this.#wakeup.wake();
    });
    void this.#read(inputs);
    for (const loop of [this.#send(), this.#receive()]) loop.catch((error: unknown) => call.abort(error));
    try {
      while (this.#endOfInputs === undefined || counts.yielded < counts.read) {
        call.throwIfAborted();
        const result = this.#results.get(counts.yielded);
        if (result === undefined) await this.#wakeup.changed();
        else if (result instanceof CodedError) throw result;
        else {
          this.#results.delete(counts.yielded++);
          this.#largestBytes = Math.max(1, 0.99 * this.#largestBytes);
          this.#wakeup.wake();
          yield fromStored<Out>(result);
        }
      }
      if ('error' in this.#endOfInputs) throw this.#endOfInputs.error;
    } finally {
      call.abort(new CodedError('ERR_ABORTED', 'the loop has ended', {}));
      await cancelled;
    }
  }

  /** It begins small, because the size of the results is not known before the first. */
  window(): number {
    const least = Math.min(windowMax, Math.max(windowMin, 2 * this.#parts.threads));
    return Math.max(
      least,
      Math.min(least + this.#counts.yielded, windowMax, windowBytes / this.#largestBytes),
    );
  }

  async #read(inputs: Source): Promise<void> {
    const { signal } = this.#parts.call;
    const counts = this.#counts;
    try {
      while (!signal.aborted) {
        const { done, value } = await inputs.next();
        if (done === true) break;
        // As in `for await`, the promises in an array are awaited.
        this.#unsent.push(this.#measured(toStored(inputs.isAsync ? value : await value)));
        counts.read += 1;
        this.#wakeup.wake();
        while (!signal.aborted && counts.read - counts.yielded >= this.window()) await this.#wakeup.changed();
      }
      // An abort closes the source, which must not look like the end of the inputs.
      if (!signal.aborted) this.#endOfInputs = {};
    } catch (error) {
      if (!signal.aborted) this.#endOfInputs = { error };
    }
    this.#wakeup.wake();
  }

  async #send(): Promise<void> {
    const { job, call, clock } = this.#parts;
    let isDue = false;
    let linger: Timer | undefined;
    while (!call.signal.aborted) {
      if (isDue || this.#areInputsNeeded) {
        linger?.cancel();
        [isDue, linger] = [false, undefined];
        // The inputs that are read in this turn go together.
        await new Promise<void>((resolve) => clock.defer(resolve));
        await job.submit(this.#unsent.splice(0, firstBatch(this.#unsent, bytesOf).length));
        continue;
      }
      if (this.#unsent.length > 0 || job.hasRead)
        linger ??= clock.after(lingerMs, () => {
          isDue = true;
          this.#wakeup.wake();
        });
      await this.#wakeup.changed();
    }
    linger?.cancel();
  }

  /** Not while the cluster has many more than there are to send, so that a few do not cost a command. */
  get #areInputsNeeded(): boolean {
    const { read, received } = this.#counts;
    const { length } = this.#unsent;
    return length > 0 && (this.#endOfInputs !== undefined || 4 * length >= read - received);
  }

  async #receive(): Promise<never> {
    const { job, ordered, onProgress } = this.#parts;
    for (;;) {
      for (const [index, result] of await job.read(onProgress)) {
        const place = ordered ? index : this.#counts.received;
        this.#counts.received += 1;
        this.#results.set(place, result instanceof CodedError ? result : this.#measured(result));
      }
      this.#wakeup.wake();
    }
  }

  #measured(value: StoredValue): StoredValue {
    this.#largestBytes = Math.max(sizeOf(value), this.#largestBytes);
    return value;
  }
}
