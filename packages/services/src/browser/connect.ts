/** The client, and the types that it derives from those of the handler. */
import { callsOf, type RequestOptions } from './calls.ts';
import type { ConnectOptions } from './exchange.ts';
import { type Store, storesOf } from './stores.ts';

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

/** One listed kind of actor, or one workflow. An id that has a slash, or is empty, `.` or `..`, gives a `TypeError`. */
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
  /** The caller's live view. All stores of a client share one connection. */
  watch(id: string): Store<Received<View>>;
}

/** What {@link connect} returns: a {@link Remote} for each kind that the handler lists. */
export type Client<Api extends { readonly types?: unknown }> = {
  readonly [Kind in keyof NonNullable<Api['types']>]: NonNullable<Api['types']>[Kind] extends {
    view: infer View;
    methods: infer Methods;
  }
    ? Remote<View, Methods>
    : never;
} & {
  /** Call it at a login or a logout. It ends the unfinished calls, drops all views and reconnects. */
  $reset(): void;
  /** Call it after a change of rights, so that the stream is authorized again at once. */
  $reconnect(): void;
};

/**
 * Makes a client of a handler from `expose`. It requests nothing until it is used.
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
  const root = base.replace(/\/$/, '');
  const { call, get, endCalls } = callsOf(root, options);
  const { watch, reconnect, dropViews } = storesOf(root, options);
  const remote = (kind: string) => ({
    at: (id: string, limits: RequestOptions = {}) =>
      byName((method) => async (input: unknown) => call(topicOf(kind, id), method, input, limits)),
    get: async (id: string, limits: RequestOptions = {}) => get(topicOf(kind, id), limits),
    watch: (id: string) => watch(topicOf(kind, id)),
  });
  function $reset(): void {
    endCalls();
    dropViews();
    reconnect();
  }
  return byName(remote, { $reset, $reconnect: reconnect }) as Client<Api>;
}

function topicOf(kind: string, id: string): string {
  // A browser or a proxy would turn these into the path of something else.
  if (typeof id !== 'string' || /^\.{0,2}$|\//.test(id))
    throw new TypeError(
      `${JSON.stringify(id)} is no id. An id is a text without a slash, and not empty, . or ..`,
    );
  return `${encodeURIComponent(kind)}/${encodeURIComponent(id)}`;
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
