/** The three requests of the protocol: a call, a read and a watch. */
import { systemClock } from '@quorate/core';
import { keyOf, readJson, readWatch, requireJson, validate, waitMsOf } from './input.ts';
import type { Kind } from './kinds.ts';
import type { Caller, Opened } from './listing.ts';
import { answer } from './output.ts';
import { type Address, type Asker, addressOf, permitFor } from './permit.ts';
import { explainerOf, malformed, notFound, Problem, problemOfCall, problemOfRejection } from './problems.ts';
import { streamOf } from './stream.ts';
import { watchesOf } from './watches.ts';

interface Settings extends Readonly<Record<'bodyBytesMax' | 'streamMs' | 'watchesMax', number>> {
  readonly path: string;
  readonly open: () => Promise<Opened> | Opened;
  readonly identify: (request: Request, context: unknown) => Promise<Caller | Nobody> | Caller | Nobody;
  readonly onError: (error: unknown) => unknown;
}
type Nobody = undefined | null;

export function routesOf(kinds: ReadonlyMap<string, Kind>, settings: Settings) {
  const { open, identify, onError } = settings;
  // The path is encoded as that of a request is.
  const prefix = new URL(`http://localhost${settings.path}`).pathname.replace(/\/?$/, '/');
  // A logger that fails must not end a stream or the process.
  const report = (error: unknown): void => void (async () => onError(error))().catch(console.error);
  const explain = explainerOf(report);
  const watches = watchesOf(settings.watchesMax, explain, report);

  async function route(request: Request, context: unknown): Promise<Response> {
    const { pathname } = new URL(request.url);
    const segments = pathname.slice(prefix.length).split('/');
    const isWatch = pathname === `${prefix}watch`;
    if (!pathname.startsWith(prefix) || !(isWatch || [2, 3].includes(segments.length))) throw notFound();
    const verb = segments.length === 2 ? 'GET' : 'POST';
    if (request.method !== verb)
      return answer(new Problem(405, 'ERR_NOT_ALLOWED', `Use ${verb}.`), { allow: verb });
    if (verb === 'POST') requireJson(request);
    const caller = await identify(request, context);
    if (!caller) throw new Problem(401, 'ERR_NOT_ALLOWED', 'The caller is unknown.');
    if (typeof caller.id !== 'string' || caller.id === '')
      throw new TypeError('identify has to return an object whose id is a nonempty string');
    if (isWatch) return watch({ request, caller });
    const address = addressOf(kinds, segments, { request, caller });
    return verb === 'GET' ? await read(address) : answer(await call(address));
  }

  /** What `identify` has found holds for `streamMs`, which a caller must not prolong by sending slowly. */
  async function inTime<Body>(reading: Promise<Body>): Promise<[Body, leftMs: number]> {
    const untilMs = systemClock.nowMs() + settings.streamMs;
    const body = await reading;
    const leftMs = untilMs - systemClock.nowMs();
    if (leftMs <= 0) throw malformed('The body has taken too long.', 408);
    return [body, leftMs];
  }

  async function call({ kind, access }: Address): Promise<unknown> {
    const { request, caller, id, method } = access;
    const key = keyOf(request, caller);
    // The body comes first, or a caller could obtain a permit, and use it much later by sending slowly.
    const [body] = await inTime(readJson(request, settings.bodyBytesMax));
    const { target, run } = await permitFor({ kind, access }, await open());
    // `allow` has seen no run, so the call must not reach one that somebody else starts meanwhile.
    if (kind.isWorkflow && run === undefined && method !== 'start') throw notFound();
    const { schema = true, args: argsOf } = kind.methods.get(method) ?? {};
    const input = await validate(schema, body);
    try {
      const args = argsOf ? await argsOf(input[0], access) : input;
      if (!Array.isArray(args)) throw new TypeError(`withArgs of ${method} has to return an array`);
      return await target.call(id, method, args, key).catch((error) => Promise.reject(problemOfCall(error)));
    } catch (error) {
      throw problemOfRejection(error, kind.rejections) ?? error;
    }
  }

  async function read(address: Address): Promise<Response> {
    const permit = await permitFor(address, await open());
    const { kind, access, target, run, viewOf } = permit;
    if (kind.isWorkflow) {
      const [view, waitMs] = [(await viewOf(run))(), waitMsOf(access.request)];
      const first = answer(view);
      // A wait would reveal a run that the view hides.
      if (view === null || run?.endedAtMs !== undefined || waitMs === 0) return first;
      await watches.untilEnded(permit, Math.min(waitMs, settings.streamMs));
    }
    return answer((await viewOf(await target.read(access.id)))());
  }

  async function watch(asker: Asker): Promise<Response> {
    const [{ topics, streamMs }, leftMs] = await inTime(readWatch(asker.request));
    const subscribe = watches.subscriberOf(kinds, asker, await open());
    return streamOf(topics, subscribe, Math.min(streamMs, leftMs), asker.request.signal, explain);
  }

  const refuse = (error: unknown): Response => answer(explain(error));
  // The first refusal fails if the details of a rejection cannot be written as JSON.
  return (request: Request, context?: unknown) => route(request, context).catch(refuse).catch(refuse);
}
