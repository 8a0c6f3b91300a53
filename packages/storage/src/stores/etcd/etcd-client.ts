/** A client of etcd. It talks to one member at a time, logs in there, and turns to the next when that one fails. */
import { CodedError, invariant, messageOf, systemClock } from '@quorate/core';
import type { EtcdOptions } from '../etcd-options.ts';
import { requestMsMax } from '../store.ts';
import { passwordOf } from '../store-credentials.ts';
import type { EtcdMethod, KeyValue, RequestOf, ResponseOf, WatchCreateRequest } from './etcd-api.ts';
import { type EtcdChannel, type EtcdChannels, loadEtcdChannels } from './etcd-channel.ts';
import { type EtcdFailure, etcdError, failureOf, saysConnectionEnded } from './etcd-failure.ts';
import { describeWrongScheme } from './wrong-scheme.ts';

type ClientOptions = Omit<EtcdOptions, 'prefix'>;

const bulkMsMax = 60_000;
/** How long a link counts as slow after the last sign of it. */
const slowLinkMs = 60_000;

/** One use of a member, from the first request until it fails. */
interface Visit {
  readonly endpoint: string;
  /** How often the client has been through all endpoints. */
  readonly round: number;
  channel?: EtcdChannel;
  /** Resolves to undefined if no login is needed. */
  token?: Promise<string | undefined> | undefined;
  wrongScheme?: Promise<string | undefined>;
}

/** Its errors are those that the port `Store` describes. */
export class EtcdClient {
  readonly #channels: EtcdChannels;
  readonly #options: ClientOptions;
  #visit: Visit;
  /** The functions that end each watch: with an error, or silently if there is none. */
  readonly #watches = new Set<(why?: CodedError) => void>();
  /** The endpoints with which TLS has failed since the last answer. */
  readonly #failedHandshakes = new Set<string>();
  #visits = 0;
  #slowLink = { timeoutMs: requestMsMax, untilMs: 0 };
  #wasAnswered = false;
  readonly #closing = new AbortController();

  private constructor(channels: EtcdChannels, options: ClientOptions) {
    this.#channels = channels;
    this.#options = options;
    this.#visit = this.#nextVisit();
  }

  /**
   * Sends nothing yet.
   * @throws CodedError ERR_MODULE_INVALID without the peer dependencies; ERR_OPTION_INVALID if a file cannot be used
   */
  static async open(options: ClientOptions): Promise<EtcdClient> {
    const client = new EtcdClient(await loadEtcdChannels(), options);
    try {
      passwordOf(options);
      client.#channelOf(client.#visit);
    } catch (cause) {
      const line = `option storage.etcd: ${messageOf(cause)}`;
      throw new CodedError('ERR_OPTION_INVALID', line, { option: 'storage.etcd' }, { cause });
    }
    return client;
  }

  get endpoint(): string {
    return this.#visit.endpoint;
  }

  async call<Method extends EtcdMethod>(
    method: Method,
    request: RequestOf<Method>,
    timeoutMs = requestMsMax,
  ): Promise<ResponseOf<Method>> {
    const visit = this.#visit;
    for (let isRepeated = false; ; isRepeated = true) {
      const login = this.#tokenOf(visit);
      try {
        const token = await login;
        const response = await this.#channelOf(visit).call(method, request, token, timeoutMs);
        this.#failedHandshakes.clear();
        this.#wasAnswered = true;
        return response;
      } catch (error) {
        let message = messageOf(error);
        if (!this.#wasAnswered && failureOf(message) === 'member' && saysConnectionEnded(message)) {
          visit.wrongScheme ??= describeWrongScheme(visit.endpoint, this.#closing.signal);
          message = (await visit.wrongScheme) ?? message;
        }
        const failure = failureOf(message);
        if ((failure === 'token' || failure === 'denied') && visit.token === login) visit.token = undefined;
        // A request with an expired token was not executed, so sending it again cannot apply it twice.
        if (failure !== 'token' || isRepeated) throw this.#fail(visit, failure, message);
      }
    }
  }

  /** Like {@link call}. A slow read extends the deadline of the next ones, which would otherwise miss it for ever. */
  async readBulk<Method extends EtcdMethod>(
    method: Method,
    request: RequestOf<Method>,
  ): Promise<ResponseOf<Method>> {
    const beganAtMs = systemClock.nowMs();
    if (beganAtMs > this.#slowLink.untilMs) this.#slowLink.timeoutMs = requestMsMax;
    try {
      return await this.call(method, request, this.#slowLink.timeoutMs);
    } finally {
      const nowMs = systemClock.nowMs();
      const ampleMs = Math.min(Math.round(8 * (nowMs - beganAtMs)), bulkMsMax);
      if (ampleMs > requestMsMax)
        this.#slowLink = {
          timeoutMs: Math.max(ampleMs, this.#slowLink.timeoutMs),
          untilMs: nowMs + slowLinkMs,
        };
    }
  }

  /**
   * @param heard is first called without events, when etcd has created the watch
   * @returns a function that cancels the watch; neither callback is called afterwards
   */
  watch(
    create: WatchCreateRequest,
    heard: (events: readonly KeyValue[]) => void,
    ended: (why: CodedError) => void,
  ): () => void {
    const visit = this.#visit;
    let cancel: (() => void) | undefined;
    const end = (why?: CodedError): void => {
      if (!this.#watches.delete(end)) return;
      cancel?.();
      if (why !== undefined) ended(why);
    };
    // The next request finds out whether the member or the login is at fault.
    const broke = (why: string): void => end(etcdError(visit.endpoint, 'member', why));
    const start = (token: string | undefined): void => {
      if (!this.#watches.has(end)) return;
      cancel = this.#channelOf(visit).watch(
        create,
        token,
        ({ canceled, compactRevision, cancelReason, events }) => {
          if (Number(compactRevision) > 0) broke(`revision ${create.startRevision} has been compacted`);
          else if (canceled) broke(`the watch was cancelled: ${cancelReason}`);
          else if (this.#watches.has(end)) heard(events.map(({ kv }) => kv));
        },
        broke,
      );
    };
    if (this.#isClosed) return () => undefined;
    this.#watches.add(end);
    this.#tokenOf(visit)
      .then(start)
      .catch((error: unknown) => broke(messageOf(error)));
    return () => end();
  }

  /** Turns to the next member, and ends all watches. */
  moveOn(why = 'the member seems to be stuck'): void {
    const { endpoint, channel } = this.#visit;
    this.#visit = this.#nextVisit();
    for (const end of [...this.#watches]) end(etcdError(endpoint, 'member', why));
    channel?.close();
  }

  cancelWatches(): void {
    for (const end of [...this.#watches]) end();
  }

  close(): void {
    this.#closing.abort();
    this.cancelWatches();
    this.#channels.cancelCalls();
    this.#visit.channel?.close();
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  #nextVisit(): Visit {
    const at = this.#visits++;
    const { endpoints } = this.#options;
    const endpoint = endpoints[at % endpoints.length];
    invariant(endpoint !== undefined, 'etcd has an endpoint');
    return { endpoint, round: Math.floor(at / endpoints.length) };
  }

  #channelOf(visit: Visit): EtcdChannel {
    if (this.#isClosed || visit !== this.#visit) throw new Error('the client has left this member');
    visit.channel ??= this.#channels.open(visit.endpoint, this.#options.tls, visit.round);
    return visit.channel;
  }

  #tokenOf(visit: Visit): Promise<string | undefined> {
    visit.token ??= this.#logIn(visit);
    return visit.token;
  }

  async #logIn(visit: Visit): Promise<string | undefined> {
    const { user: name } = this.#options;
    if (name === undefined) return undefined;
    try {
      const login = { name, password: passwordOf(this.#options) };
      return (await this.#channelOf(visit).call('Auth/Authenticate', login, undefined, requestMsMax)).token;
    } catch (error) {
      // As with etcd's own client, apps can get their passwords before an operator turns authentication on.
      if (failureOf(messageOf(error)) === 'authDisabled') return undefined;
      throw error;
    }
  }

  #fail(visit: Visit, failure: EtcdFailure, message: string): CodedError {
    const { endpoint } = visit;
    if (this.#isClosed)
      return new CodedError('ERR_STOPPED', `etcd at ${endpoint}: the client is closed`, { endpoint });
    if (failure === 'token' && this.#options.user === undefined)
      return etcdError(endpoint, 'denied', message);
    const isHandshake = failure === 'tls' || failure === 'scheme';
    const isMembersFault = failure === 'member' || isHandshake || failure === 'token';
    if (isMembersFault && visit === this.#visit) this.moveOn(message);
    if (!isHandshake) return etcdError(endpoint, failure, message);
    // One member's certificate may have expired while the others work.
    this.#failedHandshakes.add(endpoint);
    const isEverywhere = this.#failedHandshakes.size === this.#options.endpoints.length;
    return etcdError(endpoint, isEverywhere ? failure : 'member', message);
  }
}
