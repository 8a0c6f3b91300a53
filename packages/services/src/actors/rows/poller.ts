/** Claims the due wakes and lanes of all definitions, sweeps them and looks for their jobs, with one statement at a time. */
import type { RowHost, RowPoll, RowPollResult } from '@quorate/consensus/internal';
import { messageOf } from '@quorate/core';
import { textOf } from '../replicated/pages/bytes.ts';
import type { AgreedTime } from './agreed-time.ts';
import type { JobOutbox } from './job-outbox.ts';
import { Steps } from './steps.ts';
import type { WakeQueue } from './wake-queue.ts';

export interface Polled {
  readonly name: string;
  readonly kind: number;
  readonly wakes: Pick<WakeQueue, 'hasRoomForTimers' | 'hasRoomForMail'>;
  /** Whether its code has lately been too old for an actor. */
  readonly yields: boolean;
  readonly outbox: Pick<JobOutbox, 'isAwaited' | 'notePoll'>;
  wake(ids: readonly string[]): void;
  deliver(id: string): void;
  noteFailure(line: string): void;
}

/** The first three are agreed times, and the others are by the monotonic clock. */
interface Cursors {
  wakesFromMs: number;
  lanesFromMs: number;
  keysFromMs: number;
  sweepAtMs: number;
  rewindAtMs: number;
}

/** An instance knows when its own timers are due, so this delays only those of one that has ended. */
const pollEveryMs = 500;
/** Timers that are due close together share a poll. */
const pollMsMin = 5;
const sweepEveryMs = 2_000;
/** A commit that an outage has delayed can add rows behind the cursors. */
const rewindEveryMs = 30_000;
const rewound = { wakesFromMs: 0, lanesFromMs: 0, keysFromMs: 0 };

export class Poller {
  readonly #host: RowHost;
  readonly #time: AgreedTime;
  readonly #steps: Steps;
  /** The one that has waited longest comes first, because a slow poll leaves the last ones out. */
  readonly #cursors = new Map<Polled, Cursors>();

  constructor(host: RowHost, time: AgreedTime) {
    this.#host = host;
    this.#time = time;
    this.#steps = new Steps(host.clock, () => this.#step());
  }

  add(polled: Polled): void {
    this.#cursors.set(polled, { ...rewound, sweepAtMs: 0, rewindAtMs: 0 });
    this.#steps.within(0);
  }

  remove(polled: Polled): void {
    this.#cursors.delete(polled);
  }

  /** The definition with this name, if this instance runs it. */
  find(name: string): Polled | undefined {
    for (const polled of this.#cursors.keys()) if (polled.name === name) return polled;
    return undefined;
  }

  /** @param dueMs an agreed time at which a wake is due */
  expect(dueMs: number): void {
    if (Number.isFinite(dueMs))
      this.#steps.within(Math.min(pollEveryMs, Math.max(pollMsMin, dueMs - this.#time.now().nowMs)));
  }

  async #step(): Promise<void> {
    const { rows, ended } = this.#host;
    if (ended.aborted) return;
    this.#steps.within(pollEveryMs);
    const { startMs, isAgreed } = this.#time.now();
    const polled = [...this.#cursors];
    try {
      const results = await rows.poll(
        startMs,
        polled.map((one) => this.#requestOf(...one, isAgreed)),
      );
      for (const [at, result] of results.entries()) this.#note(...(polled[at] as [Polled, Cursors]), result);
    } catch (error) {
      for (const [one] of polled) one.noteFailure(messageOf(error));
    }
  }

  /** As on the log, messages and jobs move even while the clocks do not agree. */
  #requestOf({ kind, wakes, yields, outbox }: Polled, cursors: Cursors, isAgreed: boolean): RowPoll {
    const nowMs = this.#host.clock.nowMs();
    if (nowMs >= cursors.rewindAtMs)
      Object.assign(cursors, { ...rewound, rewindAtMs: nowMs + rewindEveryMs });
    if (!wakes.hasRoomForMail || !wakes.hasRoomForTimers) this.#steps.within(pollEveryMs / 10);
    return {
      kind,
      yields,
      wantsJobs: outbox.isAwaited,
      lanesFromMs: wakes.hasRoomForMail ? cursors.lanesFromMs : null,
      wakesFromMs: isAgreed && wakes.hasRoomForTimers ? cursors.wakesFromMs : null,
      keysFromMs: isAgreed && nowMs >= cursors.sweepAtMs ? cursors.keysFromMs : null,
    };
  }

  #note(polled: Polled, cursors: Cursors, { wakes, lanes, keys, jobs, hasGarbage }: RowPollResult): void {
    if (!this.#cursors.delete(polled)) return;
    this.#cursors.set(polled, cursors);
    if (keys !== null) {
      cursors.keysFromMs = keys.fromMs;
      if (keys.hasMore || hasGarbage) this.#steps.within(pollMsMin);
      else cursors.sweepAtMs = this.#host.clock.nowMs() + sweepEveryMs;
    }
    if (jobs !== null) polled.outbox.notePoll(jobs);
    if (lanes !== null) {
      cursors.lanesFromMs = lanes.fromMs;
      for (const id of lanes.ids) polled.deliver(textOf(id));
      if (lanes.nextMs !== null && !polled.yields) this.#steps.within(pollMsMin);
    }
    if (wakes === null) return;
    cursors.wakesFromMs = wakes.fromMs;
    if (wakes.ids.length > 0) polled.wake(wakes.ids.map(textOf));
    // Work for newer code comes back, and must not keep the database busy.
    if (wakes.nextMs !== null && !polled.yields) this.expect(wakes.nextMs);
  }
}
