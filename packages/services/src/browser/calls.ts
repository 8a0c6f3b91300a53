/** Calls and reads, which are repeated until the server answers. */
import { type ConnectOptions, type Exchange, exchange, unlessAborted } from './exchange.ts';
import { backoffMs, isTransient, type RequestError, requestErrorOf } from './request-error.ts';

/** The options of `at` and `get`. */
export interface RequestOptions {
  /** It names one submission, whose result or rejection the server keeps. Default: a new key for each call. */
  readonly idempotencyKey?: string | undefined;
  /** The limit for all attempts together. Default: a minute. At most a day. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The server keeps a key for a day. */
const timeoutMsMax = 86_400_000;

/** Only the handler's own 503 promises that nothing has happened. */
const isOutcomeUnknown = ({ status, code }: RequestError): boolean =>
  status === 503 ? !code?.startsWith('ERR_') : status === 0 || status === 408 || status >= 500;

export function callsOf(base: string, options: ConnectOptions) {
  const unfinished = new Set<() => void>();
  const lastCalls = new Map<string, Promise<unknown>>();

  async function repeat(
    request: Exchange,
    limits: RequestOptions,
    turn?: Promise<unknown>,
  ): Promise<unknown> {
    const { timeoutMs = 60_000, signal: given } = limits;
    if (!(timeoutMs > 0 && timeoutMs <= timeoutMsMax))
      throw new RangeError(`timeoutMs has to be above 0, and at most ${timeoutMsMax}.`);
    // No attempt could succeed with an invalid URL, such as a relative one outside of a browser.
    new Request(request.url);
    const ending = new AbortController();
    const { signal } = ending;
    const end = () => ending.abort(given?.reason);
    // Timers stand still while a laptop sleeps, so the clock is checked too.
    const deadlineMs = Date.now() + timeoutMs;
    const timers = [setTimeout(end, timeoutMs)];
    if (given?.aborted) end();
    given?.addEventListener('abort', end);
    unfinished.add(end);
    const wait = (promise: Promise<unknown>) => unlessAborted(signal, promise).catch(() => undefined);
    let error: RequestError | undefined;
    try {
      if (turn) await wait(turn);
      for (let failures = 0; !signal.aborted && Date.now() < deadlineMs; failures++) {
        try {
          return JSON.parse(await exchange(options, request, signal));
        } catch (thrown) {
          const wasUnknown = error?.mayHaveTakenEffect;
          error = requestErrorOf(thrown);
          error.mayHaveTakenEffect = request.body !== undefined && (wasUnknown || isOutcomeUnknown(error));
          if (!isTransient(error)) break;
        }
        await wait(new Promise((resume) => timers.push(setTimeout(resume, backoffMs(failures)))));
      }
      throw error ?? requestErrorOf(signal.reason);
    } finally {
      for (const timer of timers) clearTimeout(timer);
      given?.removeEventListener('abort', end);
      unfinished.delete(end);
    }
  }

  /** The calls of one actor go one at a time, because a repeated one would otherwise be overtaken. */
  function call(topic: string, method: string, input: unknown, limits: RequestOptions): Promise<unknown> {
    // Pages without HTTPS lack `randomUUID`.
    const given = limits.idempotencyKey ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
    // A header carries only printable ASCII, and loses its outer spaces and quotes. No two keys may become the same.
    const key = String(given).replace(/[^ -~]+|^[ "]| $|%(?=[\dA-F]{2})/g, encodeURIComponent);
    const url = `${base}/${topic}/${encodeURIComponent(method)}`;
    const turn = lastCalls.get(topic);
    const result = repeat({ url, body: JSON.stringify(input) ?? '', key }, limits, turn);
    const last: Promise<unknown> = Promise.allSettled([turn, result]).then(
      () => lastCalls.get(topic) === last && lastCalls.delete(topic),
    );
    lastCalls.set(topic, last);
    return result;
  }

  return {
    call,
    get: (topic: string, limits: RequestOptions) => repeat({ url: `${base}/${topic}` }, limits),
    endCalls(): void {
      for (const end of unfinished) end();
    },
  };
}
