/** `expose` and its options. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { timeoutMsOf } from '@quorate/consensus/internal';
import { checkFunction, checkWhole, invalid } from '../format/limits.ts';
import { streamMsMin } from './input.ts';
import { kindsOf, type Listings } from './kinds.ts';
import { listen } from './listener.ts';
import type { ActorListings, Caller, Checked, Opened, ReadsOf, Shape, WorkflowListings } from './listing.ts';
import { Routes } from './routes.ts';

/** The options of {@link expose}. */
export interface ExposeOptions<Who = Caller, Actors = unknown, Flows = unknown> {
  /** The whole path under which the handler is mounted, such as `/api`. */
  readonly path: string;
  /**
   * Finds the caller from a cookie or a token. Without one, the answer is 401. It must not read the body.
   * @param context The second argument of `fetch`, or the `IncomingMessage` of `listener`.
   */
  identify(request: Request, context: unknown): Who | undefined | null | Promise<Who | undefined | null>;
  /** For each kind of actor: `allow`, and any of `methods`, `rejections`, `read` and `view`. */
  readonly actors?: Actors;
  /** For each workflow: `allow`, and any of `start`, `notices`, `rounds`, `cancel` and `view`. */
  readonly workflows?: Flows;
  /** The limit for the body of a call. Default: 64 KiB. At most 512 KiB. */
  readonly bodyBytesMax?: number | undefined;
  /** How long a stream lasts at most, and with it a right that the app has revoked. Default: a minute. */
  readonly streamMs?: number | undefined;
  /** How many topics and waits the handler holds. One caller may hold a tenth of them. Default: 20,000. */
  readonly watchesMax?: number | undefined;
  /** Gets each error of which the caller sees only the status 500. Default: `console.error`. */
  readonly onError?: ((error: unknown) => unknown) | undefined;
}

/** What {@link expose} returns. Its type is the type argument of `connect` from `quorate/browser`. */
export interface Api<Types = unknown> {
  /** The Fetch handler. It passes `context` to `identify`, and never rejects. */
  readonly fetch: (request: Request, context?: unknown) => Promise<Response>;
  /** The same handler for `node:http`, Express, Fastify and Nuxt. It resolves when the response has ended. */
  readonly listener: (incoming: IncomingMessage, outgoing: ServerResponse) => Promise<void>;
  /** It exists only for the compiler. */
  readonly types?: Types;
}

const optionNames = 'path identify actors workflows bodyBytesMax streamMs watchesMax onError'.split(' ');

/**
 * Makes an HTTP handler for the listed methods and views of durable actors and workflows. It starts nothing.
 *
 * @param app The result of `embed`, or an object with opened `actors` and `workflows`.
 * @throws `ERR_OPTION_INVALID`, also if something is listed that the app lacks.
 * @example
 * ```ts
 * export const api = expose(quorate, {
 *   path: '/api',
 *   identify: (request) => userOf(request.headers),
 *   actors: {
 *     cart: { allow: ({ caller, id }) => id === caller.id, methods: { add: z.string() }, view: ({ state }) => state },
 *   },
 * });
 * createServer(api.listener).listen(8080);
 * ```
 */
export function expose<
  App extends Opened,
  Who extends Caller = never,
  Reads = unknown,
  Actors = unknown,
  Flows = unknown,
>(
  app: { open(): Promise<App> } | App,
  options: ExposeOptions<
    Who,
    Checked<Actors, ActorListings<App['actors'], Who, Reads>> & ReadsOf<Reads>,
    Checked<Flows, WorkflowListings<App['workflows'], Who>>
  >,
): Api<Shape<App, Actors, Flows>> {
  if (typeof app !== 'object' || app === null || 'then' in app)
    throw invalid('app', app, 'the result of embed, or an object with opened actors and workflows');
  timeoutMsOf(options as object, optionNames);
  const { path, identify, actors = {}, workflows = {}, onError = console.error } = options;
  const { bodyBytesMax = 65_536, streamMs = 60_000, watchesMax = 20_000 } = options;
  if (typeof path !== 'string' || !/^\/[^?#]*$/.test(path))
    throw invalid('path', path, 'a path such as /api');
  checkFunction('identify', identify);
  checkFunction('onError', onError);
  checkWhole('bodyBytesMax', bodyBytesMax, 1, 524_288);
  checkWhole('streamMs', streamMs, streamMsMin, 86_400_000);
  checkWhole('watchesMax', watchesMax, 1);
  const kinds = kindsOf(actors as Listings, workflows as Listings);
  const open = () => ('open' in app ? app.open() : app);
  // The path is encoded as that of a request is.
  const prefix = new URL(`http://localhost${path}`).pathname.replace(/\/?$/, '/');
  const { fetch } = new Routes({
    prefix,
    kinds,
    bodyBytesMax,
    streamMs,
    watchesMax,
    open,
    identify,
    onError,
  });
  return { fetch, listener: (incoming, outgoing) => listen(fetch, incoming, outgoing) };
}
