/** `expose` and its options. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { checkFunction, checkWhole, invalid } from '@quorate/services/format/limits';
import { definitionsOfEmbedded } from '../embed/definitions-of-embedded.ts';
import { registry } from '../embed/registry.ts';
import { streamMsMin } from './input.ts';
import { kindsOf } from './kinds.ts';
import { listen } from './listener.ts';
import type { ActorsOption, ApiTypes, Caller, Opened, WorkflowsOption } from './listing.ts';
import type { QueriesOption, QueryTypes } from './query-listing.ts';
import { routesOf } from './routes.ts';

/** The options of {@link expose}. */
export interface ExposeOptions<Who = Caller, Actors = unknown, Flows = unknown, Queries = object> {
  /** The whole path under which the handler is mounted, such as `/api`. */
  readonly path: string;
  /**
   * Finds the caller from a cookie or a token. Without one, the answer is 401. It must not read the body.
   * @param context The second argument of `fetch`, or the `IncomingMessage` of `listener`.
   */
  identify(request: Request, context: unknown): Who | undefined | null | Promise<Who | undefined | null>;
  /** For each kind of actor: `allow`, and any of `methods`, `transactions`, `rejections`, `read` and `view`. */
  readonly actors?: Actors;
  /** For each workflow: `allow`, and any of `start`, `notices`, `rounds`, `cancel` and `view`. */
  readonly workflows?: Flows;
  /** For each query across actors: `of`, `allow`, `query` and `view`. */
  readonly queries?: Queries;
  /** The limit for the body of a call. Default: 64 KiB. At most 384 KiB. */
  readonly bodyBytesMax?: number | undefined;
  /** How long a stream lasts at most, and with it a right that the app has revoked. Default: a minute. */
  readonly streamMs?: number | undefined;
  /** How many topics and waits the handler holds. One caller may hold a tenth of them. Default: 20,000. */
  readonly watchesMax?: number | undefined;
  /** How many calls and reads one caller may have in flight. A body counts once more for each 16 KiB. Default: 1,000. */
  readonly callerCallsMax?: number | undefined;
  /** How many bytes of views and results may wait for the connections of one caller. Default: 64 MiB. */
  readonly callerBytesMax?: number | undefined;
  /** How many live queries one caller may hold. Those of one query with equal ranges count once. Default: 50. */
  readonly callerQueriesMax?: number | undefined;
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

const optionNames = [
  ...['path', 'identify', 'actors', 'workflows', 'queries', 'onError', 'bodyBytesMax', 'streamMs'],
  ...['watchesMax', 'callerCallsMax', 'callerBytesMax', 'callerQueriesMax'],
];

/**
 * Makes an HTTP handler for the listed methods, views and queries of durable actors and workflows. It starts nothing.
 *
 * @param app The result of `embed`, or an object with opened `actors` and `workflows`.
 * @throws `ERR_OPTION_INVALID`, also if something is listed that the app lacks.
 */
export function expose<
  App extends Opened,
  Who extends Caller = never,
  Parts = unknown,
  Actors = unknown,
  Flows = unknown,
  Kinds = unknown,
  Inputs = unknown,
  Queries = unknown,
>(
  app: { open(): Promise<App> } | App,
  options: ExposeOptions<
    Who,
    ActorsOption<App, Who, Parts, Actors>,
    WorkflowsOption<App, Who, Flows>,
    QueriesOption<App, Who, Kinds, Inputs, Queries>
  >,
): Api<ApiTypes<App, Actors, Flows, QueryTypes<Queries>>> {
  if (typeof app !== 'object' || app === null || 'then' in app)
    throw invalid('app', app, 'the result of embed, or an object with opened actors and workflows');
  checkOptionNames(options as object, optionNames);
  const { path, identify, actors = {}, workflows = {}, queries = {}, onError = console.error } = options;
  const { bodyBytesMax = 65_536, streamMs = 60_000, watchesMax = 20_000 } = options;
  const { callerCallsMax = 1_000, callerBytesMax = 64 * 2 ** 20, callerQueriesMax = 50 } = options;
  if (!/^\/[^?#]*$/.test(path)) throw invalid('path', path, 'a path such as /api');
  checkFunction('identify', identify);
  checkFunction('onError', onError);
  // A fraction of four characters is stored in nine bytes, so a larger body might not fit into a call.
  checkWhole('bodyBytesMax', bodyBytesMax, 1, 384 * 1_024);
  checkWhole('streamMs', streamMs, streamMsMin, 86_400_000);
  checkWhole('watchesMax', watchesMax, 1);
  checkWhole('callerCallsMax', callerCallsMax, 1);
  checkWhole('callerBytesMax', callerBytesMax, 1);
  checkWhole('callerQueriesMax', callerQueriesMax, 1);
  const kinds = kindsOf(actors, workflows, queries);
  // This finds what is listed but does not exist, without starting an embedded cluster.
  const known = 'open' in app ? definitionsOfEmbedded.get(Reflect.get(app, 'close')) : app;
  if (known !== undefined) for (const kind of kinds.values()) kind.in(known);
  const open = () => ('open' in app ? app.open() : app);
  const limits = { bodyBytesMax, streamMs, watchesMax, callerCallsMax, callerBytesMax, callerQueriesMax };
  const newRoutes = () => routesOf(kinds, { path, ...limits, open, identify, onError });
  const real = newRoutes();
  // The streams that a simulation has left open must not count against their callers in the next one.
  const simulated = new WeakMap<object, Api['fetch']>();
  const fetch: Api['fetch'] = (request, context) => {
    const { simulation } = registry;
    if (simulation === undefined) return real(request, context);
    const routes = simulated.get(simulation) ?? newRoutes();
    simulated.set(simulation, routes);
    return routes(request, context);
  };
  return { fetch, listener: (incoming, outgoing) => listen(fetch, incoming, outgoing) };
}
