/**
 * Calls between the owner of a directory and a guest, in both directions. Unlike an ask, such a call can be aborted on the
 * other side, and the callee can call back while it runs: to report progress, or to stream data.
 */
import {
  type ActorRef,
  type Clock,
  CodedError,
  defineActor,
  type ErrorData,
  integer,
  type NodeId,
  type Random,
  text,
  tuple,
} from '@quorate/core';
import {
  anything,
  delayMsMax,
  errorFromData,
  errorToData,
  NodeRuntime,
  nodeOf,
  plainErrorData,
  whenAborted,
} from '@quorate/core/internal';

/** A call as its handler sees it. */
export interface IncomingCall {
  readonly peer: NodeId;
  /** Aborts when the caller does, or when its link is lost. */
  readonly signal: AbortSignal;
  /** Resolves with what the caller's `onCallback` returns. */
  callBack(value: unknown): Promise<unknown>;
}

export interface OutgoingCall {
  /** Is passed on to the handler. The call still waits for its answer. */
  readonly signal?: AbortSignal | undefined;
  readonly onCallback?: (value: unknown) => unknown;
}

/** Arguments come from another process, so a handler checks what it keeps. What it throws is its answer. */
export type Handlers = Readonly<Record<string, (argument: unknown, call: IncomingCall) => unknown>>;

type Outcome = readonly [isOk: true, value: unknown] | readonly [isOk: false, error: ErrorData];

const actorName = 'calls';
/** The method is a handler's name, or one of the two below. */
const messageSchema = tuple(text(64), integer(), anything);
const [abortMethod, callbackMethod] = ['!abort', '!callback'];

export class RemoteCalls {
  /** A runtime of its own, so that the other process can reach no other actor of the app. */
  readonly runtime: NodeRuntime;
  readonly #handlers: Handlers;
  /** By `peer id`. */
  readonly #incoming = new Map<string, AbortController>();
  readonly #callbacks = new Map<string, OutgoingCall['onCallback']>();
  #nextId = 1;

  /** @param guestLeft is called when the link of a guest has closed and all its calls have been passed to the handlers */
  constructor(
    self: { readonly node: NodeId; readonly clock: Clock; readonly random: Random },
    handlers: Handlers,
    guestLeft: (guest: NodeId) => void = () => undefined,
  ) {
    this.runtime = new NodeRuntime(self);
    this.#handlers = handlers;
    const receive = (message: unknown, from: ActorRef): Promise<Outcome> =>
      this.#receive(message, nodeOf(from)).then(
        (value) => [true, value ?? null],
        (error: unknown) => [false, errorForPeer(error)],
      );
    this.runtime.spawn(
      actorName,
      defineActor(() => ({ receive, guestLeft })),
      { mailbox: { capacity: 100_000 } },
    );
  }

  /** It has no deadline. @throws CodedError what the handler threw; ERR_STOPPED, ERR_DEAD_LETTER without a link */
  async call(
    peer: NodeId,
    method: string,
    argument: unknown,
    { signal, onCallback }: OutgoingCall = {},
  ): Promise<unknown> {
    const id = this.#nextId++;
    this.#callbacks.set(`${peer} ${id}`, onCallback);
    const answer = this.#ask(peer, [method, id, argument]);
    const stopListening =
      signal && whenAborted(signal, () => this.#actorOf(peer).tell([abortMethod, id, null]));
    try {
      return await answer;
    } finally {
      stopListening?.();
      this.#callbacks.delete(`${peer} ${id}`);
    }
  }

  /** A call whose answer is of no interest. */
  notify(peer: NodeId, method: string, argument: unknown): void {
    this.#actorOf(peer).tell([method, this.#nextId++, argument]);
  }

  /** Aborts the calls of a peer whose link was lost. */
  unlinked(peer: NodeId): void {
    for (const [key, call] of this.#incoming) if (key.startsWith(`${peer} `)) call.abort(aborted());
  }

  stop(): void {
    for (const call of this.#incoming.values()) call.abort(aborted());
    void this.runtime.stop();
  }

  async #receive(message: unknown, peer: NodeId): Promise<unknown> {
    const [method, id, argument] = messageSchema(message, 'call');
    const key = `${peer} ${id}`;
    if (method === abortMethod) return this.#incoming.get(key)?.abort(aborted());
    if (method === callbackMethod) return this.#callbacks.get(key)?.(argument);
    const handler = Object.hasOwn(this.#handlers, method) ? this.#handlers[method] : undefined;
    if (handler === undefined)
      throw new CodedError(
        'ERR_INCOMPATIBLE',
        `the release of Quorate in the other process has no call ${method}`,
      );
    const call = new AbortController();
    this.#incoming.set(key, call);
    try {
      const callBack = (value: unknown) => this.#ask(peer, [callbackMethod, id, value]);
      return await handler(argument, { peer, signal: call.signal, callBack });
    } finally {
      this.#incoming.delete(key);
    }
  }

  async #ask(peer: NodeId, message: unknown): Promise<unknown> {
    const outcome = (await this.#actorOf(peer).ask(message, { timeoutMs: delayMsMax })) as Outcome;
    if (outcome[0]) return outcome[1];
    throw errorFromData(outcome[1]);
  }

  #actorOf(peer: NodeId): ActorRef {
    return this.runtime.ref(`${peer}/${actorName}`);
  }
}

/** The peer may be a client, and only the messages of our own errors are known to be free of secrets. */
function errorForPeer(error: unknown): ErrorData {
  return plainErrorData({ ...errorToData(error), cause: undefined });
}

function aborted(): CodedError {
  return new CodedError('ERR_ABORTED', 'the calling process has aborted the call, or is gone');
}
