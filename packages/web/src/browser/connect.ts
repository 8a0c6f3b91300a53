/** The client, and the types that it derives from those of the handler. */
import { authorsOf } from './authors.ts';
import { callsOf, type RequestOptions } from './calls.ts';
import { type ConnectOptions, unlessAborted } from './exchange.ts';
import { RequestError } from './request-error.ts';
import { idleStore, type Store, storesOf } from './stores.ts';
import { isOnServer } from './surroundings.ts';

/** A value as it arrives in JSON. */
type Json<Value> = Value extends Date | bigint | Uint8Array
  ? string
  : Value extends ReadonlyMap<infer Key, infer Item>
    ? [Json<Key>, Json<Item>][]
    : Value extends ReadonlySet<infer Item>
      ? Json<Item>[]
      : Value extends object
        ? { [Name in keyof Value]: Json<Value[Name]> }
        : Value;

/** A whole result or view, which is `null` in place of `undefined`. */
type Received<Value> = Value extends void ? null : Json<Value>;

/** One listed kind of actor, or one workflow. An id that is empty, `.` or `..`, gives a `TypeError`. */
export interface Remote<View, Methods> {
  /** The listed methods of one actor or run. A call is repeated with one key, and fails with a {@link RequestError}. */
  at(
    id: string,
    options?: RequestOptions,
  ): {
    readonly [Name in keyof Methods]: Methods[Name] extends (...input: infer Input) => infer Result
      ? (...input: Input) => Promise<Received<Result>>
      : never;
  };
  /** Reads the caller's view, which is `null` if there is nothing to see. */
  get(id: string, options?: Omit<RequestOptions, 'idempotencyKey'>): Promise<Received<View> | null>;
  /** The caller's live view. All stores of a client share one connection. Without an id, it stays `connecting`. */
  watch(id: string | undefined | null): Store<Received<View>>;
}

/** One listed query across actors. Its input is an object, which is empty if the query takes none. */
export interface RemoteQuery<View, Input> {
  /** Reads the caller's view of one page. */
  get(input: Input, options?: Omit<RequestOptions, 'idempotencyKey'>): Promise<Received<View>>;
  /** The caller's live view of one page. Without an input, it stays `connecting`. */
  watch(input: Input | undefined | null): Store<Received<View>>;
}

/** What {@link connect} returns: a {@link Remote} for each listed kind, and a {@link RemoteQuery} for each query. */
export type Client<Api extends { readonly types?: unknown }> = {
  readonly [Kind in keyof NonNullable<Api['types']>]: NonNullable<Api['types']>[Kind] extends {
    view: infer View;
    methods: infer Methods;
  }
    ? Remote<View, Methods>
    : NonNullable<Api['types']>[Kind] extends { view: infer View; input: infer Input }
      ? RemoteQuery<View, Input>
      : never;
} & {
  /** Call it once a login or a logout has been answered. It ends the unfinished calls, and drops the views of all tabs. */
  $reset(): void;
  /** Call it after a change of rights, so that the stream is authorized again at once. */
  $reconnect(): void;
};

/**
 * Makes a client of a handler from `expose`, for one user. It requests nothing until it is used.
 *
 * @param base The `path` of `expose`. Outside of a browser, pass the whole URL.
 * @example
 * ```ts
 * const client = connect<typeof api>('/api');
 * await client.cart.at('ada').add('tea');
 * const unsubscribe = client.cart.watch('ada').subscribe(({ view }) => console.log(view));
 * ```
 */
export function connect<Api extends { readonly types?: unknown }>(
  base: string,
  options: ConnectOptions = {},
): Client<Api> {
  // `fetch` takes an object. Here each attempt would throw, which looks like a lost answer and is repeated.
  if (options.headers && typeof options.headers !== 'function')
    throw new TypeError('headers must be a function.');
  const root = base.replace(/\/$/, '');
  const authors = authorsOf();
  const { call, get, endCalls } = callsOf(root, options, authors);
  const stores = storesOf(root, options, authors);
  const waitsApart = new Set<AbortController>();

  /** The requests of a server may share a client, and a stream has the credentials of the one that has opened it. */
  function watch(topic: string): Store<unknown> {
    const store = stores.watch(topic);
    if (!isOnServer() || !(options.headers || options.fetch)) return store;
    const until: Store<unknown>['until'] = (test, signal) => {
      const wait = new AbortController();
      const found = storesOf(root, options, authors).watch(topic).until(test, wait.signal);
      waitsApart.add(wait);
      return (signal ? unlessAborted(signal, found) : found).finally(
        () => waitsApart.delete(wait) && wait.abort(),
      );
    };
    return { ...store, until };
  }

  const remote = (kind: string) => ({
    at: (id: string, limits: RequestOptions = {}) =>
      byName((method) => async (input: unknown) => {
        const topic = topicOf(kind, id);
        const result = await call(topic, method, input, limits);
        stores.askAgain(topic);
        return result;
      }),
    get: async (id: Named, limits: RequestOptions = {}) => get(topicOf(kind, idOf(id)), limits),
    watch: (id?: Named | null) =>
      id === undefined || id === null ? idleStore : watch(topicOf(kind, idOf(id))),
  });
  function $reset(): void {
    endCalls();
    for (const wait of waitsApart) wait.abort(new RequestError({ status: 0 }));
    authors.forgetUser();
    stores.reset();
  }
  return byName(remote, { $reset, $reconnect: stores.reconnect }) as Client<Api>;
}

/** An id, or the input of a query, whose JSON takes the place of one. */
type Named = string | object;
const idOf = (named: Named): string => (named && typeof named === 'object' ? JSON.stringify(named) : named);

function topicOf(kind: string, id: string): string {
  // A browser or a proxy would turn these into the path of something else.
  if (typeof id !== 'string' || /^\.{0,2}$/.test(id))
    throw new TypeError(`${JSON.stringify(id)} is no id. An id is a text, and not empty, . or ..`);
  // A proxy may decode the path, and must not find a slash then. The mark says that the id is encoded twice.
  const segment = /^\uFEFF|\//.test(id) ? `\uFEFF${encodeURIComponent(id)}` : id;
  return `${encodeURIComponent(kind)}/${encodeURIComponent(segment)}`;
}

/** `await`, `JSON.stringify`, `String` and frameworks look for some names, which must not become requests. */
function byName(make: (name: string) => unknown, own: object = {}): object {
  return new Proxy(own, {
    get: (_, name) =>
      typeof name === 'symbol' || name in own || /^(then$|toJSON$|__|\$)/.test(name)
        ? Reflect.get(own, name)
        : make(name),
  });
}
