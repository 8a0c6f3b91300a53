/**
 * The queries of a session: collected until the end of the turn, sent together, and answered from a state that includes
 * everything the session has seen.
 *
 * A query changes nothing, so it can be retried, and its outcome is never unknown.
 */
import { CodedError, invariant, type NodeId, optionInvalid } from '@quorate/core';
import { type Consistency, consistencies } from '../format/message.ts';
import { fittingCount, outcomesBytesMax } from '../format/outcomes.ts';
import type { LogIndex } from '../protocols/protocol.ts';
import type { Answer, ClientRequest, ClientRequests } from './client-requests.ts';
import type { Traffic } from './traffic.ts';
import {
  type CallOptions,
  callOptionNames,
  encodeTogether,
  expire,
  fail,
  isEncodable,
  refusalError,
  refuseSize,
  settleFirst,
  type WaitingCall,
} from './waiting-call.ts';

/** How recent the state has to be, and which node answers. */
export interface QueryOptions extends CallOptions {
  /** Default `linearizable`. */
  readonly consistency?: Consistency;
  /**
   * The node that answers. For a linearizable read a follower first asks the leader for the commit index. Default: the
   * leader for `linearizable` and `lease`, any node for the weaker levels.
   */
  readonly node?: string;
  /**
   * Whether to spread these reads over all members instead of sending them to the leader. A follower asks the leader
   * only for the index that it must apply first, so this helps when `query` is expensive. It cannot be combined with
   * `node` or `wait`. Default: false.
   */
  readonly spread?: boolean;
  /**
   * Whether to wait while the state machine answers `NotYet`. Such a call has no deadline unless `timeoutMs` gives one, and
   * goes to the leader at every level unless `node` is given.
   */
  readonly wait?: boolean;
}

/** The names of {@link QueryOptions}. */
export const queryOptionNames: readonly string[] = [
  ...callOptionNames,
  'consistency',
  'node',
  'wait',
  'spread',
];

const aloneKey = Symbol.for('quorate.query-alone');

/** The queries of a request are answered together, so one that may take long gets a request of its own. */
export function alone(options: QueryOptions): QueryOptions {
  return { ...options, [aloneKey]: true } as QueryOptions;
}

const leaderKey = Symbol.for('quorate.query-leader');

/** Sends a weak read to the node that is believed to lead. That node answers without confirming that it still does. */
export function atLeader(options: QueryOptions): QueryOptions {
  return { ...options, [leaderKey]: true } as QueryOptions;
}

/** How a read is sent; without a node, to any that can answer it. */
export interface ReadRoute {
  readonly consistency: Consistency;
  readonly node: NodeId | undefined;
  readonly waits: boolean;
  readonly spreads: boolean;
  readonly isAlone: boolean;
  readonly needsLeader: boolean;
}

/** @throws CodedError ERR_OPTION_INVALID */
export function routeOf(options: QueryOptions, nodes: readonly NodeId[]): ReadRoute {
  const consistency = options.consistency ?? 'linearizable';
  if (!consistencies.includes(consistency)) {
    throw optionInvalid('consistency', consistency, consistencies.join(', '));
  }
  const node = options.node as NodeId | undefined;
  if (node !== undefined && !nodes.includes(node)) throw optionInvalid('node', node, nodes.join(', '));
  const { wait = false, spread = false } = options;
  if (typeof wait !== 'boolean') throw optionInvalid('wait', wait, 'true, false');
  if (typeof spread !== 'boolean') throw optionInvalid('spread', spread, 'true, false');
  if (spread && (wait || node !== undefined))
    throw optionInvalid('spread', spread, 'false, with node or wait');
  const isWeak = consistency === 'session' || consistency === 'eventual';
  // A follower that is cut off would keep a query that waits and never have its answer; a leader notices that.
  const needsLeader = !spread && (!isWeak || wait || leaderKey in options);
  return {
    consistency,
    node,
    waits: wait,
    spreads: spread,
    isAlone: wait || aloneKey in options,
    needsLeader,
  };
}

function isSameRoute(one: ReadRoute, other: ReadRoute): boolean {
  return (
    one.consistency === other.consistency &&
    one.node === other.node &&
    one.waits === other.waits &&
    one.isAlone === other.isAlone &&
    one.needsLeader === other.needsLeader &&
    one.spreads === other.spreads
  );
}

/** With fewer queries than this, a second message costs more than it saves. */
const halvedFromQueries = 512;
/** One slow query must not make the quick ones that follow travel singly. */
const countMaxFloor = 64;

export class Queries {
  readonly #requests: ClientRequests;
  readonly #traffic: Traffic | undefined;
  /** Approximate size of the queries in one message, and of their answers. */
  readonly #bytesMax: number;
  /** The queries of this turn, by route. */
  #waiting: { readonly route: ReadRoute; readonly calls: WaitingCall[] }[] = [];
  /** The queries that have a signal. Tracking all queries would take a third of the client's time. */
  readonly #abortable = new WeakSet<WaitingCall>();
  /** Ends the request of a query that waits. */
  readonly #giveUp = new WeakMap<WaitingCall, () => void>();
  #averageAnswerBytes = 16;
  /** A replica answers only as many queries as it has time for, and the others have to be encoded and sent again. */
  #countMax = Number.POSITIVE_INFINITY;
  #seen = 0 as LogIndex;

  constructor(requests: ClientRequests, batchBytesMax: number, traffic: Traffic | undefined) {
    this.#traffic = traffic;
    this.#requests = requests;
    this.#bytesMax = 2 * batchBytesMax;
  }

  /** Whether some queries were not sent yet. */
  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether a call that was aborted is a query, and so cannot have changed anything. */
  has(call: WaitingCall): boolean {
    return this.#abortable.has(call);
  }

  add(call: WaitingCall, route: ReadRoute): void {
    if (call.signal !== undefined) this.#abortable.add(call);
    for (const waiting of this.#waiting) {
      if (isSameRoute(waiting.route, route)) return void waiting.calls.push(call);
    }
    this.#waiting.push({ route, calls: [call] });
  }

  /** Notes that the session has seen the state at `index`. */
  saw(index: LogIndex): void {
    if (index > this.#seen) this.#seen = index;
  }

  /**
   * Sends the queries of this turn. If there are many and none is in flight, half of them wait for the next turn. The
   * app then handles the answers to one half while the node works on the other.
   */
  send(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { route, calls } of waiting) {
      if (calls.length >= halvedFromQueries && this.#requests.size === 0)
        this.#waiting.push({ route, calls: calls.splice(calls.length >> 1) });
      // Each query that waits is answered at its own time, so it is a request of its own.
      const requests = route.isAlone ? calls.length : route.spreads ? this.#requests.nodes.length : 1;
      const share = Math.ceil(calls.length / requests);
      for (let from = 0; from < calls.length; from += share)
        this.#ask(route, calls.slice(from, from + share));
    }
  }

  /** The call was aborted: no replica has to keep its query. */
  giveUp(call: WaitingCall): void {
    this.#giveUp.get(call)?.();
  }

  /** Rejects the queries that were not sent yet. */
  drop(error: Error): void {
    for (const { calls } of this.#waiting) for (const call of calls) fail(call, error);
    this.#waiting = [];
  }

  /** Sends as many queries as fit one message, and the others when these are answered. */
  #ask(route: ReadRoute, calls: readonly WaitingCall[]): void {
    let waiting = calls.filter((call) => !call.isSettled);
    while (waiting.length > 0) {
      const together = this.#encodeSome(waiting);
      if (together !== undefined) {
        const giveUp = this.#requests.start(this.#request(route, waiting, together));
        if (route.waits) this.#giveUp.set(waiting[0] as WaitingCall, giveUp);
        return;
      }
      waiting = waiting.filter((call) => !call.isSettled);
    }
  }

  /** The first queries that fit one message; undefined when one of them was rejected. */
  #encodeSome(calls: readonly WaitingCall[]): Together | undefined {
    const bytesMax = this.#bytesMax;
    const answersMax = Math.max(1, Math.floor(bytesMax / this.#averageAnswerBytes));
    const most = Math.min(calls.length, answersMax, this.#countMax);
    let count = fittingCount((at) => calls[at]?.input, { most, bytesMax });
    for (;;) {
      const asked = calls.slice(0, count);
      const queries = encodeTogether(asked);
      if (queries !== undefined) return { asked, queries };
      if (!asked.every(isEncodable)) return undefined;
      if (count === 1) {
        refuseSize(asked[0] as WaitingCall);
        return undefined;
      }
      count >>= 1;
    }
  }

  #request(route: ReadRoute, waiting: readonly WaitingCall[], { asked, queries }: Together): ClientRequest {
    const { consistency, node, waits, spreads, needsLeader } = route;
    const isLocal = node !== undefined || spreads;
    const atLeast = this.#seen;
    let earliestMs = 0;
    // The time for which a query waits says nothing about the cluster.
    const noteAnswered = waits ? undefined : this.#traffic?.sending('reads');
    return {
      target: node ?? (needsLeader ? 'leader' : 'any'),
      waitsUntilMs: waits ? waiting[0]?.deadlineMs : undefined,
      message: (requestId, version) => ({
        type: 'read',
        version,
        request: requestId,
        consistency,
        isLocal,
        atLeast,
        queries,
        waits,
      }),
      answered: (answer: Answer) => {
        invariant(answer.type === 'answers', 'a read is answered by answers');
        this.saw(answer.index);
        const count = settleFirst(asked, answer.answers, { tooLarge: answerTooLarge, areQueries: true });
        noteAnswered?.(count);
        this.#averageAnswerBytes = answer.answers.byteLength / Math.max(1, count);
        const reached = Math.max(countMaxFloor, count);
        if (reached < asked.length) this.#countMax = reached;
        else if (count >= this.#countMax) this.#countMax = count + (count >> 3);
        this.#ask(route, waiting);
      },
      rejected: (refusal) => {
        const error = refusalError(refusal.code, refusal.message, false);
        for (const call of waiting) fail(call, error);
      },
      tick: (nowMs, progress) => {
        if (nowMs < earliestMs) return true;
        // An unanswered read has changed nothing.
        earliestMs = expire(waiting, nowMs, { ...progress, mayHappen: false });
        return waiting.some((call) => !call.isSettled);
      },
    };
  }
}

/** Queries that go in one message. */
interface Together {
  readonly asked: readonly WaitingCall[];
  readonly queries: Uint8Array;
}

function answerTooLarge(): CodedError {
  const allowed = `at most ${outcomesBytesMax} bytes encoded`;
  return new CodedError('ERR_OVERLOADED', `the answer is too large for a message; allowed: ${allowed}`, {
    allowed,
  });
}
