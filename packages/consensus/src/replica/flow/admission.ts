/**
 * Keeps batches out of a leader's log that it could not apply soon. Their cost is estimated from the time that earlier
 * commands took, in the group and in the same session. `client/pace.ts` is the client's side.
 */
import type { Clock, Timer } from '@quorate/core';
import { type BatchHeader, commandCountOf, decodePayload, readBatchHeader } from '../../format/payload.ts';
import { busyMessage } from '../../format/recognized-texts.ts';
import { firstCommands, SlowStart } from '../../format/slow-start.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { askToRetry, type Requester, type WaitingClients } from '../clients.ts';

/** Reads wait for the end of an entry. A refusal asks for batches of half this time, so that noise causes no further one. */
const batchMsMax = 300;
/** The work that may be ahead of a batch. The difference is reserved for sessions that have nothing in flight. */
const aheadMsMax = { busySession: 400, idleSession: 800 };
/** An idle session may always be among so many batches, or one that repeats a long command would lock it out. */
const batchesMin = 3;
/** The estimates miss changes of cost and the entries of other proposers, but the age of the oldest entry shows both. */
const waitingMsMax = 1_000;
/** The time of a shorter entry is mostly overhead and noise. */
const measurableMs = 5;
/** The weight that the earlier entries keep in the group's average. */
const decay = 0.75;
/** A batch is held until a cost is known. If applying is what delays that for longer, it is refused. */
const holdMs = 100;
/** No client retries sooner after a refusal, so an earlier copy was sent before it. */
const retryMsMin = 5;
const sessionsMax = 4_096;
const renewalsBytesMax = 64 * 1024;

export interface AdmissionParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly state: Pick<ReplicatedState, 'renewsLease'>;
  readonly clients: Pick<WaitingClients, 'onEnd'>;
  readonly applyQueue: { readonly waitingForMs: number };
  /** The batches that were held should be offered again, in their order. */
  readonly release: () => void;
}

type Verdict = 'admitted' | 'held' | 'refused';

interface SessionLoad {
  batches: number;
  msPerCommand: number;
  /** The refused batches that the client has not given up. `first` is 0 once it has retried one unchanged. */
  refused: { first: number; last: number; readonly atMs: number } | undefined;
}

export class Admission {
  readonly #parts: AdmissionParts;
  readonly #sessions = new Map<number, SessionLoad>();
  readonly #slowStart: SlowStart;
  /** What was admitted and is not applied yet. */
  readonly #pending = { batches: 0, commands: 0, ms: 0 };
  readonly #recent = { commands: 1, ms: 0 };
  /** Set while batches are held. */
  #holding: Timer | undefined;
  /** Their later batches are held too, so that the batches of a session are judged in their order. */
  readonly #heldSessions = new Set<number>();

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
    this.#slowStart = new SlowStart(parts.clock);
  }

  /**
   * Decides on a well-formed batch, whose client waits under `key`. If it is refused, the client has been told.
   * @param handlersMs how long it would wait for the handlers of earlier entries
   */
  offer(requester: Requester, key: string, payload: Uint8Array, handlersMs = 0): Verdict {
    const header = readBatchHeader(payload);
    const commands = commandCountOf(payload);
    const session = this.#sessions.get(header.session) ?? this.#addSession(header.session);
    const msPerCommand = Math.max(session.msPerCommand, this.#recent.ms / this.#recent.commands);
    const ms = commands * msPerCommand;
    const verdict = this.#judge(session, header, commands > 1 && ms > batchMsMax, handlersMs);
    if (verdict === 'admitted' || this.#onlyRenews(payload)) {
      this.#track(key, session, commands, ms);
      return 'admitted';
    }
    if (verdict === 'held') {
      this.#heldSessions.add(header.session);
      this.#holding ??= this.#releaseAfter(holdMs);
    } else {
      session.refused ??= { first: header.batch, last: 0, atMs: this.#parts.clock.nowMs() };
      session.refused.last = Math.max(session.refused.last, header.batch);
      const fitting = Math.min(Math.floor(batchMsMax / 2 / msPerCommand), this.#slowStart.commandsMax);
      askToRetry(requester, 'ERR_OVERLOADED', busyMessage(Math.max(1, fitting)), undefined);
    }
    return verdict;
  }

  #judge(session: SessionLoad, header: BatchHeader, isLong: boolean, handlersMs: number): Verdict {
    if (this.#heldSessions.has(header.session)) return 'held';
    if (session.refused !== undefined && header.acknowledgedBelow > session.refused.last)
      session.refused = undefined;
    const { refused } = session;
    if (refused !== undefined && header.batch <= refused.last) {
      if (this.#parts.clock.nowMs() - refused.atMs < retryMsMin) return 'refused';
      // This client cannot split the batch, because another copy may be in a log.
      refused.first = 0;
    } else if (isLong) return 'refused';
    // The batch would overtake a refused one of its session.
    else if (refused !== undefined && header.acknowledgedBelow <= refused.first) return 'refused';
    const { waitingForMs } = this.#parts.applyQueue;
    if (waitingForMs > waitingMsMax) return 'refused';
    const { batches, commands, ms } = this.#pending;
    const aheadMs = Math.max(handlersMs, ms, (commands * this.#recent.ms) / this.#recent.commands);
    if (session.batches > 0) return aheadMs > aheadMsMax.busySession ? 'refused' : 'admitted';
    const isCrowded = batches >= batchesMin;
    if (isCrowded && aheadMs > aheadMsMax.idleSession) return 'refused';
    if (isCrowded && commands >= firstCommands && commands >= this.#slowStart.commandsMax)
      return waitingForMs >= holdMs && this.#holding === undefined ? 'refused' : 'held';
    return this.#holding === undefined ? 'admitted' : 'held';
  }

  #track(key: string, session: SessionLoad, commands: number, ms: number): void {
    const pending = this.#pending;
    session.batches += 1;
    pending.batches += 1;
    pending.commands += commands;
    pending.ms += ms;
    this.#parts.clients.onEnd(key, (tookMs) => {
      if (tookMs !== undefined && commands > 0) this.#measured(session, commands, tookMs);
      session.batches -= 1;
      pending.batches -= 1;
      pending.commands -= commands;
      pending.ms -= ms;
      if (this.#holding === undefined) return;
      this.#holding.cancel();
      this.#holding = this.#releaseAfter(0);
    });
  }

  #measured(session: SessionLoad, commands: number, tookMs: number): void {
    const recent = this.#recent;
    // A long entry displaces more of the past, so that many quick commands before it do not hide a rise of the cost.
    const kept = decay / (1 + tookMs / measurableMs);
    recent.commands = kept * recent.commands + commands;
    recent.ms = kept * recent.ms + tookMs;
    session.msPerCommand = tookMs >= measurableMs ? tookMs / commands : session.msPerCommand / (1 + commands);
    this.#slowStart.passed(this.#pending.commands);
  }

  #releaseAfter(delayMs: number): Timer {
    return this.#parts.clock.after(delayMs, () => {
      this.#holding = undefined;
      this.#heldSessions.clear();
      this.#parts.release();
    });
  }

  #addSession(id: number): SessionLoad {
    const [oldest] = this.#sessions.keys();
    if (oldest !== undefined && this.#sessions.size >= sessionsMax) this.#sessions.delete(oldest);
    const session = { batches: 0, msPerCommand: 0, refused: undefined };
    this.#sessions.set(id, session);
    return session;
  }

  #onlyRenews(payload: Uint8Array): boolean {
    const { renewsLease } = this.#parts.state;
    if (renewsLease === undefined || payload.byteLength > renewalsBytesMax) return false;
    const batch = decodePayload(payload);
    return batch.type === 'batch' && batch.commands.every(renewsLease);
  }
}
