/** Claims the due wakes and lanes of all definitions, sweeps them and looks for their jobs, with one statement at a time. */
import { createHash } from 'node:crypto';
import type { MailCursor, RowClaims, RowHost, RowPoll, RowPollResult } from '@quorate/consensus/internal';
import { messageOf } from '@quorate/core';
import type { Message } from '../message.ts';
import { textKey, textOf } from '../replicated/pages/bytes.ts';
import type { AgreedTime } from './agreed-time.ts';
import type { Claim } from './batch-contents.ts';
import type { JobOutbox } from './job-outbox.ts';
import { Steps } from './steps.ts';
import type { WakeQueue } from './wake-queue.ts';

export interface Polled {
  readonly name: string;
  readonly kind: number;
  readonly wakes: WakeQueue;
  /** Whether its code has lately been too old for an actor. */
  readonly yields: boolean;
  readonly outbox: Pick<JobOutbox, 'isAwaited' | 'newJobsFrom' | 'notePoll'>;
  /** @param ahead counts the messages of the same commit to each slow handler */
  claimOf(message: Message, ahead: Map<string, number>): Claim;
  wake(ids: readonly string[]): void;
  deliver(id: string, found?: MailCursor): void;
  noteFailure(line: string): void;
}

/** They are agreed times. */
interface ClaimCursors {
  wakesFromMs: number;
  lanesFromMs: number;
}

interface Cursors extends ClaimCursors {
  keysFromMs: number;
  /** Whether the next search for new jobs begins at the start. */
  rewindsJobs: boolean;
  /** The handlers of which this instance has shed work, until none of that is left. */
  readonly shed: Map<string, ClaimCursors>;
  /** These two are by the monotonic clock. */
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
const rewound = { wakesFromMs: 0, lanesFromMs: 0, keysFromMs: 0, rewindsJobs: true };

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
    this.#cursors.set(polled, { ...rewound, shed: new Map(), sweepAtMs: 0, rewindAtMs: 0 });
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
      const polls = polled.map((one) => this.#requestOf(...one, isAgreed));
      for (const [at, result] of (await rows.poll(startMs, polls)).entries())
        this.#note(...(polled[at] as [Polled, Cursors]), result);
    } catch (error) {
      for (const [one] of polled) one.noteFailure(messageOf(error));
    }
  }

  /** As on the log, messages and jobs move even while the clocks do not agree. */
  #requestOf({ kind, wakes, yields, outbox }: Polled, cursors: Cursors, isAgreed: boolean): RowPoll {
    const nowMs = this.#host.clock.nowMs();
    if (nowMs >= cursors.rewindAtMs) {
      Object.assign(cursors, { ...rewound, rewindAtMs: nowMs + rewindEveryMs });
      for (const handler of cursors.shed.keys())
        cursors.shed.set(handler, { wakesFromMs: 0, lanesFromMs: 0 });
    }
    const unmarked = wakes.takeShed();
    for (const handler of unmarked.keys())
      if (!cursors.shed.has(handler))
        cursors.shed.set(handler, { wakesFromMs: cursors.wakesFromMs, lanesFromMs: cursors.lanesFromMs });
    if (!wakes.hasRoomForMail || !wakes.hasRoomForTimers) this.#steps.within(pollEveryMs / 10);
    if (wakes.hasShedMany) this.#steps.within(pollMsMin);
    const claimsFrom = ({ wakesFromMs, lanesFromMs }: ClaimCursors, hasRoom: boolean) => ({
      lanesFromMs: hasRoom && wakes.hasRoomForMail ? lanesFromMs : null,
      wakesFromMs: hasRoom && isAgreed && wakes.hasRoomForTimers ? wakesFromMs : null,
    });
    return {
      kind,
      yields,
      ...claimsFrom(cursors, true),
      wantsJobs: outbox.isAwaited,
      newJobsFrom: cursors.rewindsJobs ? 0 : outbox.newJobsFrom,
      keysFromMs: isAgreed && nowMs >= cursors.sweepAtMs ? cursors.keysFromMs : null,
      shed: Array.from(cursors.shed, ([handler, from]) => {
        const [needs, most] = [unmarked.get(handler) ?? [], wakes.roomOf(handler)];
        return {
          mark: markOf(handler),
          most,
          ...claimsFrom(from, most > 0),
          wakes: needs.flatMap(({ id, isWoken }) => (isWoken ? [textKey(id)] : [])),
          lanes: needs.flatMap(({ id, mail }) => (mail ? [{ ...mail, id: textKey(id) }] : [])),
        };
      }),
    };
  }

  #note(polled: Polled, cursors: Cursors, result: RowPollResult): void {
    if (!this.#cursors.delete(polled)) return;
    this.#cursors.set(polled, cursors);
    const { wakes, lanes, keys, jobs, hasGarbage } = result;
    if (keys !== null) {
      cursors.keysFromMs = keys.fromMs;
      if (keys.hasMore || hasGarbage) this.#steps.within(pollMsMin);
      else cursors.sweepAtMs = this.#host.clock.nowMs() + sweepEveryMs;
    }
    if (jobs !== null) {
      cursors.rewindsJobs = false;
      polled.outbox.notePoll(jobs);
    }
    passOn(polled, cursors, result);
    this.#noteShed(polled, cursors, result);
    // Work for newer code comes back, and must not keep the database busy.
    if (polled.yields) return;
    if (lanes !== null && lanes.nextMs !== null) this.#steps.within(pollMsMin);
    this.expect(wakes?.nextMs ?? Number.POSITIVE_INFINITY);
  }

  #noteShed(polled: Polled, { shed }: Cursors, result: RowPollResult): void {
    for (const [at, [handler, cursors]] of [...shed].entries()) {
      const claims = result.shed[at];
      for (const id of claims?.wakes?.ids ?? []) polled.wakes.noteRecalled(handler, textOf(id), true);
      for (const id of claims?.lanes?.ids ?? []) polled.wakes.noteRecalled(handler, textOf(id), false);
      if (claims !== undefined) passOn(polled, cursors, claims);
      if (claims === undefined || (claims.wakes?.nextMs === null && claims.lanes?.nextMs === null)) {
        shed.delete(handler);
        polled.wakes.noteDrained(handler);
      }
    }
  }
}

function passOn(polled: Polled, cursors: ClaimCursors, { wakes, lanes }: RowClaims): void {
  if (lanes !== null) {
    cursors.lanesFromMs = lanes.fromMs;
    for (const [at, id] of lanes.ids.entries()) polled.deliver(textOf(id), lanes.found[at]);
  }
  if (wakes === null) return;
  cursors.wakesFromMs = wakes.fromMs;
  if (wakes.ids.length > 0) polled.wake(wakes.ids.map(textOf));
}

/** All instances give a handler the same mark. It is a hash, because PostgreSQL's text cannot hold every name. */
export function markOf(handler: string): string {
  return `shed ${createHash('sha256').update(handler).digest('hex').slice(0, 12)}`;
}
