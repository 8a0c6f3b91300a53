/** A session whose replicas and clock are played by the test. */
import {
  type ActorRef,
  type Clock,
  type CodedError,
  encodeValue,
  type NodeId,
  seededRandom,
} from '@quorate/core';
import { ClientRequests } from '../../src/client/client-requests.ts';
import { LeaderView } from '../../src/client/leader-view.ts';
import { Session, type SessionParts } from '../../src/client/session.ts';
import { defaultSessionLimitsOfClient } from '../../src/client/session-limits.ts';
import type { ClientMessage, ReplicaMessage } from '../../src/format/message.ts';
import { decodeReplicaMessage } from '../../src/format/message-codec.ts';
import { decodePayload, type Payload } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';

/** A clock that the test moves. */
class HandClock implements Clock {
  #nowMs = 0;
  #timers: { atMs: number; run: () => void }[] = [];
  #deferred: (() => void)[] = [];
  nowMs = (): number => this.#nowMs;
  wallMs = (): number => this.#nowMs;
  after(delayMs: number, run: () => void): { cancel(): void } {
    const timer = { atMs: this.#nowMs + delayMs, run };
    this.#timers.push(timer);
    return {
      cancel: () => {
        this.#timers = this.#timers.filter((other) => other !== timer);
      },
    };
  }
  get timersSet(): number {
    return this.#timers.length;
  }
  defer(run: () => void): void {
    this.#deferred.push(run);
  }
  endTurn(): void {
    for (let run = this.#deferred.shift(); run !== undefined; run = this.#deferred.shift()) run();
  }
  advance(byMs: number): void {
    const endMs = this.#nowMs + byMs;
    for (;;) {
      this.endTurn();
      const next = this.#timers.filter(({ atMs }) => atMs <= endMs).sort((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined) break;
      this.#timers = this.#timers.filter((timer) => timer !== next);
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.run();
    }
    this.#nowMs = endMs;
    this.endTurn();
  }
  /** The timers that are due fire after this, before anything else happens. */
  busy(forMs: number): void {
    this.endTurn();
    this.#nowMs += forMs;
    const due = this.#timers.filter(({ atMs }) => atMs <= this.#nowMs);
    this.#timers = this.#timers.filter((timer) => !due.includes(timer));
    for (const { run } of due) run();
  }
}

interface Asked {
  readonly node: string;
  readonly message: ReplicaMessage;
}

/** A message to a replica, which the test answers. */
export interface Question extends Asked {
  readonly request: number;
  readonly payload: Payload | undefined;
}

type Refusal = ClientMessage & { readonly type: 'refused' };

export const index = 7 as LogIndex;

export class SessionByHand {
  readonly clock = new HandClock();
  readonly view = new LeaderView(['a', 'b', 'c'] as NodeId[]);
  readonly unsent: SessionParts['unsent'] = new Set();
  readonly requests: ClientRequests;
  readonly session: Session<string, string, unknown, unknown>;
  asked: Asked[] = [];
  failure: CodedError | undefined;

  constructor(name?: string, batchesInFlightMax = 2, more: Partial<SessionParts> = {}) {
    const { clock, view, unsent } = this;
    let nonces = 0;
    const replica = (node: NodeId): ActorRef => ({
      address: `${node}/replica`,
      tell: (wire) => void this.asked.push({ node, message: decodeReplicaMessage(wire) }),
      ask: () => Promise.reject(new Error('nobody asks here')),
    });
    const pace = { firstRequestId: 1, random: seededRandom(1), retryAfterMs: 600, backOffMs: 25 };
    this.requests = new ClientRequests({ clock, view, replica, ...pace });
    this.session = new Session(name, {
      clock,
      requests: this.requests,
      nonce: () => `nonce ${++nonces}`,
      limits: { ...defaultSessionLimitsOfClient, batchesInFlightMax },
      failure: () => this.failure,
      unsent,
      ...more,
    });
  }

  leads(node: string, reign = 1): void {
    const news = this.view.heard({
      node: node as NodeId,
      role: 'leader',
      leader: node as NodeId,
      epoch: 1,
      algorithm: 'raft',
      acceptQuorum: undefined,
      members: this.view.nodes,
      reign: reign as Reign,
      commitIndex: index,
      appliedIndex: index,
      position: 0,
      mailboxDepth: 0,
      failure: undefined,
    });
    if (news) this.requests.leaderChanged();
  }

  /** The thread of a node has ended. */
  ends(node: string): void {
    this.view.wentDown(node as NodeId);
    this.requests.nodeDown(node as NodeId);
  }

  /** Removes the oldest unanswered message. */
  next(): Question {
    this.clock.endTurn();
    const first = this.asked.shift();
    if (first === undefined) throw new Error('nothing was asked');
    const { message } = first;
    if (message.type !== 'propose' && message.type !== 'read') throw new Error(`unexpected ${message.type}`);
    return {
      ...first,
      request: message.request,
      payload: message.type === 'propose' ? decodePayload(message.payload) : undefined,
    };
  }

  /** Answers the oldest message, which has to open a session. */
  answerOpening(session = 1): void {
    const { node, request, payload } = this.next();
    if (payload?.type !== 'open') throw new Error(`asked for ${payload?.type}, and not to be opened`);
    this.requests.received({ type: 'opened', request, index, session }, node as NodeId);
  }

  answerBatch({ request, node }: Question, results: unknown[]): void {
    const encoded = encodeValue([results, null]);
    this.requests.received({ type: 'results', request, index, results: encoded }, node as NodeId);
  }

  /** Answers the commands from `from` on, one for each result. */
  answerPart({ request, node }: Question, from: number, results: unknown[]): void {
    const encoded = encodeValue([results, null]);
    this.requests.received({ type: 'results-part', request, index, from, results: encoded }, node as NodeId);
  }

  /** Answers the first queries. A number instead of answers means that so many are too large for a message. */
  answerQueries({ request, node }: Question, answers: unknown[] | number): void {
    const encoded = encodeValue([answers, null]);
    this.requests.received({ type: 'answers', request, index, answers: encoded }, node as NodeId);
  }

  /** Refuses with an error that is not final. */
  refuse(
    { request, node }: Question,
    code: 'ERR_NOT_LEADER' | 'ERR_OUTCOME_UNKNOWN' | 'ERR_OVERLOADED',
    leader?: string,
  ): void {
    this.#refuse(node, { request, code, leader: leader as NodeId | undefined, isFinal: false });
  }

  /** Answers that the session is unknown or belongs to another holder. */
  expire({ request, node }: Question): void {
    this.#refuse(node, { request, code: 'ERR_SESSION_EXPIRED', leader: undefined, isFinal: true });
  }

  #refuse(node: string, refusal: Pick<Refusal, 'request' | 'code' | 'leader' | 'isFinal'>): void {
    this.requests.received({ type: 'refused', message: 'no', ...refusal }, node as NodeId);
  }
}
