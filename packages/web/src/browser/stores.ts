/** The stores of a page, and the one stream that feeds them. To watch other things, the page asks for a new stream. */
import type { Authors } from './authors.ts';
import { type ConnectOptions, exchange, unlessAborted } from './exchange.ts';
import { backoffMs, isTransient, RequestError, requestErrorOf } from './request-error.ts';
import { type Channel, channelOf, page } from './surroundings.ts';

/** The state of a {@link Store}. It is the same object until something changes. */
export interface Snapshot<View> {
  /** It is `undefined` before the first answer and after a refusal, and `null` if there is nothing to see. */
  readonly view: View | null | undefined;
  /** While it is `connecting`, `view` is the last one known. A store that has `failed` keeps trying too. */
  readonly status: 'connecting' | 'live' | 'failed';
  /** Why the store has `failed`. */
  readonly error?: RequestError;
}

/** A live view. It fits React's `useSyncExternalStore` and Svelte's `$`, and requests nothing until it has a subscriber. */
export interface Store<View> {
  /** Calls the listener at once and after each change, and returns a function that unsubscribes. */
  readonly subscribe: (listener: (snapshot: Snapshot<View>) => void) => () => void;
  readonly getSnapshot: () => Snapshot<View>;
  /** Resolves with the first live view that passes the test. It rejects if the store fails, or the signal aborts. */
  readonly until: (test: (view: View | null) => unknown, signal?: AbortSignal) => Promise<View | null>;
}

interface Watched {
  snapshot: Snapshot<unknown>;
  /** The data of the last event, so that a view which a new stream repeats renders nothing. */
  data?: string | undefined;
  /** Runs while the topic is live, but no new stream has confirmed that. */
  doubt?: ReturnType<typeof setTimeout> | undefined;
  /** Whether a call has caused a new stream since the topic was last live. */
  hasAskedAgain?: boolean;
  /** A call has succeeded before the stream's answer, which may thus be outdated. That too is `heeded` only once. */
  earlyCall?: 'made' | 'heeded' | undefined;
  readonly listeners: Set<(snapshot: Snapshot<unknown>) => void>;
}

const initial: Snapshot<never> = { view: undefined, status: 'connecting' };
const topicsMax = 200;
const gatherMs = 10;
const pollMs = 2_000;
const confirmMs = 5_000;

/** The store of an id that is not known yet. */
export const idleStore: Store<unknown> = {
  subscribe(listener) {
    listener(initial);
    return () => undefined;
  },
  getSnapshot: () => initial,
  until: () => Promise.reject(new TypeError('until needs a store with an id.')),
};

const isLive = (topic?: Watched): boolean => topic?.snapshot.status === 'live';

function endDoubt(topic: Watched): void {
  clearTimeout(topic.doubt);
  topic.doubt = undefined;
}

function forgetCalls(topic: Watched): void {
  topic.hasAskedAgain = false;
  topic.earlyCall = undefined;
}

function update(topic: Watched, snapshot: Snapshot<unknown>, data?: string): void {
  endDoubt(topic);
  topic.snapshot = snapshot;
  topic.data = data;
  // A listener that throws must not break the stream of the others.
  for (const listener of topic.listeners)
    queueMicrotask(() => topic.listeners.has(listener) && listener(topic.snapshot));
}

/** A refusal takes the view away. After any other error, the page keeps what it has. */
function lose(topic: Watched, error?: RequestError): void {
  const { view, status } = topic.snapshot;
  if (error && error.status < 500 && !isTransient(error))
    update(topic, { view: undefined, status: 'failed', error });
  else if (status === 'live') update(topic, { view, status: 'connecting' });
}

export function storesOf(base: string, options: ConnectOptions, authors: Authors) {
  const watched = new Map<string, Watched>();
  let stream: AbortController | undefined;
  let retry: ReturnType<typeof setTimeout> | undefined;
  /** It is open only while something is watched, so that an unused client can be collected. */
  let tabs: Channel | undefined;
  let isGathering = false;
  let requested = new Set<Watched>();
  let failures = 0;
  /** Behind a proxy that holds an answer back until its end, short streams amount to polling. */
  let mayBeBuffered = false;

  function receive(event: string): void {
    const field = (name: string) => new RegExp(`\n${name}: ([^\n]*)`).exec(`\n${event}`)?.[1];
    const [type, data] = [field('event'), field('data')];
    if (type === 'renew') return reconnect();
    if (data === undefined || (type !== 'view' && type !== 'problem')) return;
    const { topic: name, view, problem } = JSON.parse(data);
    const topic = watched.get(name);
    if (topic === undefined) return;
    if (problem?.status === 403 && topic.earlyCall === 'made') {
      topic.earlyCall = 'heeded';
      return reconnect();
    }
    if (type === 'problem') return lose(topic, new RequestError(problem));
    failures = 0;
    forgetCalls(topic);
    endDoubt(topic);
    if (data !== topic.data) update(topic, { view, status: 'live' }, data);
  }

  function reconnect(): void {
    stream?.abort();
    clearTimeout(retry);
    requested = new Set(watched.values());
    for (const topic of requested) if (topic.earlyCall === 'made') topic.earlyCall = undefined;
    const listen = watched.size > 0 ? 'addEventListener' : 'removeEventListener';
    page.document?.[listen]('visibilitychange', reconnect);
    page[listen]?.('online', reconnect);
    listenToTabs();
    if (page.document?.hidden && !options.whileHidden) for (const topic of requested) lose(topic);
    else if (watched.size > 0) {
      for (const topic of requested) if (isLive(topic)) topic.doubt ??= setTimeout(lose, confirmMs, topic);
      stream = new AbortController();
      void read(stream.signal);
    }
  }

  function listenToTabs(): void {
    if (watched.size === 0) tabs?.close();
    tabs = watched.size === 0 ? undefined : (tabs ?? channelOf(base));
    if (tabs) tabs.onmessage = restart;
    // In a test of components, Node's channel would keep the process alive.
    tabs?.unref?.();
  }

  async function read(signal: AbortSignal): Promise<void> {
    let heardAtMs: number | undefined;
    const consume = (text: string): string => {
      const events = text.split('\n\n');
      const rest = events.pop() ?? '';
      // Only a pause within a stream shows that nothing buffers it. The first bytes are also late if the server is busy.
      if (Date.now() - (heardAtMs ?? Date.now()) >= pollMs / 2) mayBeBuffered = false;
      // A proxy that buffers also passes on bytes early if its buffer is full, but cuts them anywhere.
      if (rest === '') heardAtMs ??= Date.now();
      for (const event of events) if (!signal.aborted) receive(event);
      return rest;
    };
    for (const topic of [...watched.values()].slice(topicsMax))
      lose(topic, new RequestError({ status: 400, detail: `A client watches at most ${topicsMax} topics.` }));
    const topics = [...watched.keys()].slice(0, topicsMax);
    // On a slow link, the topics that the last stream has not reached go first.
    topics.sort((one, other) => Number(isLive(watched.get(one))) - Number(isLive(watched.get(other))));
    const body = JSON.stringify({ topics, streamMs: mayBeBuffered ? pollMs : undefined });
    const request = { url: `${base}/watch`, body, consume, onMark: authors.beginRequest() };
    const error = await exchange(options, request, signal).then(() => undefined, requestErrorOf);
    if (signal.aborted) return;
    mayBeBuffered ||= error?.status === 0;
    for (const topic of watched.values()) lose(topic, error);
    // All clients of an instance come back together, so even the first attempt waits up to a second.
    retry = setTimeout(reconnect, backoffMs(2 + failures++));
  }

  /** The components of one render share a request, and one that React mounts twice causes none. */
  function gather(): void {
    if (isGathering) return;
    isGathering = true;
    setTimeout(() => {
      isGathering = false;
      for (const [name, topic] of watched)
        if (topic.listeners.size === 0 && watched.delete(name)) endDoubt(topic);
      if (watched.size !== requested.size || [...watched.values()].some((one) => !requested.has(one)))
        reconnect();
    }, gatherMs);
  }

  function watch(name: string): Store<unknown> {
    const subscribe: Store<unknown>['subscribe'] = (listener) => {
      const topic = watched.get(name) ?? { snapshot: initial, listeners: new Set() };
      // One function may be subscribed twice.
      const own = (snapshot: Snapshot<unknown>) => listener(snapshot);
      watched.set(name, topic);
      gather();
      own(topic.snapshot);
      topic.listeners.add(own);
      return () => {
        topic.listeners.delete(own);
        gather();
      };
    };
    const until: Store<unknown>['until'] = (test, signal) => {
      let leave: () => void;
      const found = new Promise((resolve, reject) => {
        leave = subscribe(({ view, status, error }) => {
          try {
            if (error) throw error;
            if (status === 'live' && test(view)) resolve(view);
          } catch (thrown) {
            reject(thrown);
          }
        });
      });
      return (signal ? unlessAborted(signal, found) : found).finally(() => leave());
    };
    return { subscribe, until, getSnapshot: () => watched.get(name)?.snapshot ?? initial };
  }

  function restart(): void {
    for (const topic of watched.values()) {
      forgetCalls(topic);
      update(topic, initial);
    }
    reconnect();
  }

  /** The other tabs have the same cookie, and so have the new user too. */
  function reset(): void {
    const channel = tabs ?? channelOf(base);
    channel?.postMessage('reset');
    if (!tabs) channel?.close();
    restart();
  }

  /** A call such as `start` may have earned the right that was refused. One that has not costs only one stream. */
  function askAgain(name: string): void {
    const topic = watched.get(name);
    if (topic?.snapshot.status === 'connecting') topic.earlyCall ??= 'made';
    if (topic?.snapshot.error?.status !== 403 || topic.hasAskedAgain) return;
    topic.hasAskedAgain = true;
    update(topic, initial);
    reconnect();
  }

  return { watch, reconnect, reset, askAgain };
}
