/** Finds the queues of a group whose oldest message or job does not move. An idle group needs no timer. */

import { describeStalledJob, describeStalledMessage, stallMs } from '@quorate/cluster/format/actor-stalls';
import type { BackgroundHost } from '@quorate/consensus/state/background-work';
import { pause } from '@quorate/core/internal';
import type { GroupState } from '../replicated/group-state.ts';

/** Looks are counted instead of the time, so that a paused process reports nothing. */
const lookEveryMs = 2_000;
const looksMax = stallMs / lookEveryMs;

/** `oldest` names the first item, so it changes when the queue moves. */
type Queue = readonly [oldest: string, problem: string];

export class QueueWatch {
  readonly #host: BackgroundHost<GroupState>;
  /** How many looks in a row have found each oldest item. */
  #looks = new Map<string, number>();
  #isLooking = false;

  constructor(host: BackgroundHost<GroupState>) {
    this.#host = host;
  }

  review(): void {
    if (!this.#isLooking) void this.#keepLooking();
  }

  problems(): string[] {
    return this.#look().flatMap(([oldest, problem]) =>
      (this.#looks.get(oldest) ?? 0) > looksMax ? [problem] : [],
    );
  }

  async #keepLooking(): Promise<void> {
    const { clock, signal } = this.#host;
    this.#isLooking = true;
    do {
      await pause(clock, lookEveryMs, signal);
      if (signal.aborted) return;
      this.#looks = new Map(this.#look().map(([oldest]) => [oldest, (this.#looks.get(oldest) ?? 0) + 1]));
    } while (this.#looks.size > 0);
    this.#isLooking = false;
  }

  #look(): Queue[] {
    try {
      return [...this.#queues()];
    } catch (error) {
      // A damaged page has stopped the replica, which reports that itself.
      if (this.#host.signal.aborted) return [];
      throw error;
    }
  }

  *#queues(): Generator<Queue> {
    const { name } = this.#host;
    const { mail, outbox: jobs } = this.#host.state();
    for (const [to, queue] of [[undefined, mail.inbox] as const, ...mail.outboxes]) {
      const number = queue.firstNumber;
      if (number === undefined) continue;
      const error = to === undefined ? mail.inbox.retries.get(number)?.[0] : queue.error;
      const place = `${to === undefined ? 'to' : 'from'} the actors "${name}"`;
      const message = { number, to: to ?? name, toId: queue.get(number)?.toId, error };
      yield [`message ${number}`, describeStalledMessage(place, message)];
    }
    if (jobs.size > 0) yield [`job ${jobs.firstNumber}`, describeStalledJob(name)];
  }
}
