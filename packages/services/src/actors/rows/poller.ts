/** Claims the due wakes and lanes of all definitions, sweeps them and looks for their jobs, with one statement at a time. */
import { createHash } from 'node:crypto';
import {
  type RowClaims,
  type RowHost,
  type RowPoll,
  type RowPollResult,
  rowClaimsPerPoll,
} from '@quorate/cluster/store/format/actor-rows';
import type { MailCursor } from '@quorate/cluster/store/format/row-contents';
import { messageOf } from '@quorate/core';
import { textKey, textOf } from '../replicated/pages/bytes.ts';
import type { AgreedTime } from './agreed-time.ts';
import type { Claims } from './batch-contents.ts';
import type { JobOutbox } from './job-outbox.ts';
import type { Need } from './loader.ts';
import { Steps } from './steps.ts';
import type { WakeQueue } from './wake-queue.ts';

export interface Polled {
  readonly name: string;
  readonly kind: number;
  readonly wakes: WakeQueue;
  /** Whether its code has lately been too old for an actor. */
  readonly yields: boolean;
  readonly outbox: Pick<JobOutbox, 'isAwaited' | 'newJobsFrom' | 'notePoll'>;
  /** For the messages of one commit to this definition. */
  newClaims(): Claims;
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
  /** False if the routines have turned out to be too old for a `ShedPoll`. They may have been replaced by the next rewind. */
  takesLimits: boolean;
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
const rewound = { wakesFromMs: 0, lanesFromMs: 0, keysFromMs: 0, rewindsJobs: true, takesLimits: true };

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

  /** A commit of this instance has left messages to this definition in the tables, for lack of room. */
  noteUnclaimed(name: string): void {
    const wakes = this.find(name)?.wakes;
    if (wakes === undefined) return;
    wakes.isBehind.mail = true;
    if (wakes.canCatchUp) this.#steps.within(0);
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
        this.#note(...(polled[at] as [Polled, Cursors]), polls[at] as RowPoll, result, startMs);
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
    for (const [handler, from] of cursors.shed) {
      if (unmarked.has(handler)) continue;
      // The handler is quick again, and the ordinary search has passed its marked rows.
      cursors.shed.delete(handler);
      cursors.wakesFromMs = Math.min(cursors.wakesFromMs, from.wakesFromMs);
      cursors.lanesFromMs = Math.min(cursors.lanesFromMs, from.lanesFromMs);
    }
    if (wakes.hasShedMany) this.#steps.within(pollMsMin);
    const [forTimers, forMail] = [isAgreed ? wakes.roomForPoll('timers') : 0, wakes.roomForPoll('mail')];
    // A claim with a limit cannot skip marked rows.
    const isLimited = (room: number): boolean =>
      room > 0 && room < rowClaimsPerPoll && cursors.takesLimits && cursors.shed.size === 0;
    const limited = { mark: null, wakes: [], lanes: [], wakesFromMs: null, lanesFromMs: null };
    const { wakesFromMs, lanesFromMs } = cursors;
    return {
      kind,
      yields,
      wakesFromMs: forTimers > 0 && !isLimited(forTimers) ? wakesFromMs : null,
      lanesFromMs: forMail > 0 && !isLimited(forMail) ? lanesFromMs : null,
      wantsJobs: outbox.isAwaited,
      newJobsFrom: cursors.rewindsJobs ? 0 : outbox.newJobsFrom,
      keysFromMs: isAgreed && nowMs >= cursors.sweepAtMs ? cursors.keysFromMs : null,
      shed: [
        ...shedPolls(wakes, cursors, unmarked, isAgreed),
        ...(isLimited(forTimers) ? [{ ...limited, most: forTimers, wakesFromMs }] : []),
        ...(isLimited(forMail) ? [{ ...limited, most: forMail, lanesFromMs }] : []),
      ],
    };
  }

  #note(polled: Polled, cursors: Cursors, poll: RowPoll, result: RowPollResult, polledAtMs: number): void {
    if (!this.#cursors.delete(polled)) return;
    this.#cursors.set(polled, cursors);
    const { keys, jobs, hasGarbage } = result;
    if (keys !== null) {
      cursors.keysFromMs = keys.fromMs;
      if (keys.hasMore || hasGarbage) this.#steps.within(pollMsMin);
      else cursors.sweepAtMs = this.#host.clock.nowMs() + sweepEveryMs;
    }
    if (jobs !== null) {
      cursors.rewindsJobs = false;
      polled.outbox.notePoll(jobs);
    }
    if (result.shed.length < poll.shed.length) cursors.takesLimits = false;
    const ordinary = [result, ...result.shed.filter((_, at) => poll.shed[at]?.mark === null)];
    const wakes = ordinary.find((one) => one.wakes !== null)?.wakes ?? null;
    const lanes = ordinary.find((one) => one.lanes !== null)?.lanes ?? null;
    passOn(polled, cursors, { wakes, lanes });
    this.#noteShed(polled, cursors, result);
    const { isBehind } = polled.wakes;
    // Work for newer code comes back, and must not keep the database busy.
    if (polled.yields) return void Object.assign(isBehind, { timers: false, mail: false });
    const nextMs = wakes?.nextMs ?? Number.POSITIVE_INFINITY;
    isBehind.timers = wakes === null ? this.#time.now().isAgreed : nextMs <= polledAtMs;
    isBehind.mail = lanes === null || lanes.nextMs !== null;
    if (polled.wakes.canCatchUp) this.#steps.within(pollMsMin);
    if (nextMs > polledAtMs) this.expect(nextMs);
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

function shedPolls(
  wakes: WakeQueue,
  { shed }: Cursors,
  unmarked: ReadonlyMap<string, readonly Need[]>,
  isAgreed: boolean,
): RowPoll['shed'] {
  return Array.from(shed, ([handler, { wakesFromMs, lanesFromMs }]) => {
    const [needs, most] = [unmarked.get(handler) ?? [], wakes.roomOf(handler)];
    return {
      mark: markOf(handler),
      most,
      wakesFromMs: most > 0 && isAgreed ? wakesFromMs : null,
      lanesFromMs: most > 0 ? lanesFromMs : null,
      wakes: needs.flatMap(({ id, isWoken }) => (isWoken ? [textKey(id)] : [])),
      lanes: needs.flatMap(({ id, mail }) => (mail ? [{ ...mail, id: textKey(id) }] : [])),
    };
  });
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
