/** Reads that wait for their statement. One is in flight at a time, so they neither crowd out the calls nor pile up in an outage. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import { firstOf, Request } from '../request.ts';
import { Steps } from '../steps.ts';

/** Until when the caller of a query waits. */
export interface Patience {
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
  /** For the error at the deadline. */
  readonly awaits?: 'timer';
}

/** Answers for the first of the needs. The others are passed again. */
type Read<Need, Found> = (needs: readonly Need[]) => Promise<readonly Found[]>;

const readsMax = 1_024;

export class ReadQueue<Need, Found> {
  readonly #host: RowHost;
  readonly #read: Read<Need, Found>;
  readonly #steps: Steps;
  readonly #waiting = new Map<Request<Found>, Need>();

  constructor(host: RowHost, read: Read<Need, Found>) {
    this.#host = host;
    this.#read = read;
    this.#steps = new Steps(host.clock, () => this.#step());
  }

  /** @param delayMs its deadline and signal also end this wait */
  add(need: Need, { deadlineMs, signal, awaits }: Patience, delayMs = 0): Promise<Found> {
    const request: Request<Found> = new Request(
      this.#host,
      deadlineMs,
      () => this.#waiting.delete(request),
      signal,
    );
    const join = (): void => {
      if (request.isSettled) return;
      this.#waiting.set(request, need);
      this.#steps.within(0);
    };
    if (awaits !== undefined) request.awaits = awaits;
    if (delayMs === 0) join();
    else this.#host.clock.after(delayMs, join);
    return request.promise;
  }

  async #step(): Promise<void> {
    const taken = firstOf(this.#waiting, readsMax);
    if (taken.length === 0) return;
    try {
      const found = await this.#read(taken.map(([, need]) => need));
      for (const [at, one] of found.entries()) taken[at]?.[0].resolve(one);
    } catch (error) {
      for (const [request] of taken) request.reject(error);
    }
    if (this.#waiting.size > 0) this.#steps.within(0);
  }
}

export type InTurn = <Found>(patience: Patience, send: () => Promise<Found>) => Promise<Found>;

/** For reads that each need a statement of their own. */
export function takingTurns(host: RowHost): InTurn {
  const queue = new ReadQueue<() => Promise<unknown>, unknown>(host, async ([send]) => [await send?.()]);
  return (patience, send) => queue.add(send, patience) as ReturnType<typeof send>;
}
