/** One HTTP request that cannot hang. */
import { RequestError } from './request-error.ts';

/** The options of {@link connect}. */
export interface ConnectOptions {
  /** It is called for each attempt, so a token is always the current one. */
  readonly headers?: (() => HeaderFields | Promise<HeaderFields>) | undefined;
  /** Replaces the global `fetch`, for example to send cookies to another origin. On the server, pass `api.fetch`. */
  readonly fetch?: ((request: Request) => Promise<Response>) | undefined;
  /** An attempt that gets no bytes for this long is given up and repeated. Default: 25 s. */
  readonly silenceMs?: number | undefined;
  /** Whether a hidden tab keeps its stream. Over HTTP/1.1, six streams block the site. Default: `false`. */
  readonly whileHidden?: boolean | undefined;
}

type HeaderFields = ConstructorParameters<typeof Headers>[0];

/** Settles as the promise does, but rejects as soon as the signal aborts. */
export function unlessAborted<Value>(signal: AbortSignal, promise: Promise<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

const lastSegmentOf = (url: string) => new URL(url).pathname.split('/').pop();

export interface Exchange {
  readonly url: string;
  /** With a body, the request is a POST. */
  readonly body?: string;
  readonly key?: string;
  /** Gets the mark of the caller for whom the handler has answered. */
  readonly onMark: (mark: string) => void;
  /** Gets the text of a successful answer while it arrives, and returns the part that is incomplete. */
  readonly consume?: (text: string) => string;
}

/** @returns the text of a successful answer @throws RequestError, or whatever has kept the answer from coming */
export async function exchange(
  options: ConnectOptions,
  { url, body, key, onMark, consume = (text) => text }: Exchange,
  ended: AbortSignal,
): Promise<string> {
  const attempt = new AbortController();
  const { signal } = attempt;
  let watchdog: ReturnType<typeof setTimeout> | undefined;
  const heard = (): void => {
    signal.throwIfAborted();
    clearTimeout(watchdog);
    watchdog = setTimeout(() => attempt.abort(), options.silenceMs ?? 25_000);
  };

  async function run(): Promise<string> {
    heard();
    const headers = new Headers(await options.headers?.());
    if (body !== undefined) headers.set('content-type', 'application/json');
    if (key !== undefined) headers.set('idempotency-key', key);
    // After `$reset`, these may be the headers of another user.
    for (const one of [ended, signal]) one.throwIfAborted();
    const method = body === undefined ? 'GET' : 'POST';
    const request = new Request(url, { method, headers, body: body ?? null, signal });
    const response = await (options.fetch ?? fetch)(request);
    const mark = response.headers.get('quorate-caller');
    if (mark && !ended.aborted) onMark(mark);
    const type = response.headers.get('content-type') ?? '';
    if (!response.ok) {
      const problem = type.includes('problem+json') ? await response.json() : {};
      const error = new RequestError({ ...Object(problem), status: response.status });
      error.mayHaveTakenEffect = Object(problem).mayHaveTakenEffect === true;
      throw error;
    }
    // A redirect may move the API, but one to a login changes the end of the path.
    if (response.redirected && !mark && lastSegmentOf(response.url) !== lastSegmentOf(request.url))
      throw new TypeError(`The request was redirected to ${response.url}.`);
    // A login page or a captive portal answers with 200 too.
    if (!response.body || !/json|event-stream/.test(type))
      throw new TypeError(`The answer has the type ${type}.`);
    const reader = response.body.pipeThrough(new TextDecoderStream(), { signal }).getReader();
    for (let text = ''; ; ) {
      const { done, value } = await reader.read();
      heard();
      if (done) return text;
      text = consume(text + value);
    }
  }

  try {
    return await unlessAborted(ended, unlessAborted(signal, run()));
  } finally {
    clearTimeout(watchdog);
    attempt.abort();
  }
}
