/** The three requests of the protocol: a call, a read and a watch. */
import { systemClock } from '@quorate/core';
import { pause, whenAborted } from '@quorate/core/internal';
import { keyOf, readJson, readWatch, requireJson, validate, waitMsOf } from './input.ts';
import type { Kind, Run } from './kinds.ts';
import type { Caller, Opened } from './listing.ts';
import { answer } from './output.ts';
import { type Address, addressOf, Permit } from './permit.ts';
import { notFound, Problem, problemOf, problemOfCall, problemOfRejection } from './problems.ts';
import { follow, type Reading } from './source.ts';
import { type Subscribe, type Update, ViewStream } from './stream.ts';
import { WatchLimit } from './watch-limit.ts';

export interface Settings {
  /** It ends with a slash. */
  readonly prefix: string;
  readonly kinds: ReadonlyMap<string, Kind>;
  readonly bodyBytesMax: number;
  readonly streamMs: number;
  readonly watchesMax: number;
  readonly open: () => Promise<Opened> | Opened;
  readonly identify: (request: Request, context: unknown) => unknown;
  readonly onError: (error: unknown) => unknown;
}

export class Routes {
  readonly #settings: Settings;
  readonly #limit: WatchLimit;

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#limit = new WatchLimit(settings.watchesMax, (error) => this.#report(error));
  }

  readonly fetch = (request: Request, context?: unknown): Promise<Response> =>
    this.#route(request, context).catch((error: unknown) => answer(this.#explain(error)));

  async #route(request: Request, context: unknown): Promise<Response> {
    const { prefix, kinds, identify } = this.#settings;
    const { pathname } = new URL(request.url);
    const segments = pathname.slice(prefix.length).split('/');
    const isWatch = pathname === `${prefix}watch`;
    if (!pathname.startsWith(prefix) || !(isWatch || segments.length === 2 || segments.length === 3))
      throw notFound();
    const verb = segments.length === 2 ? 'GET' : 'POST';
    if (request.method !== verb)
      return answer(new Problem(405, 'ERR_NOT_ALLOWED', `Use ${verb}.`), { allow: verb });
    if (verb === 'POST') requireJson(request);
    const caller = await identify(request, context);
    if (!caller) throw new Problem(401, 'ERR_NOT_ALLOWED', 'The caller is unknown.');
    if (!isCaller(caller))
      throw new TypeError('identify has to return an object whose id is a nonempty string');
    if (isWatch) return this.#watch(request, caller);
    const address = addressOf(kinds, segments, request, caller);
    return answer(await (verb === 'GET' ? this.#read(address) : this.#call(address)));
  }

  async #call(address: Address): Promise<unknown> {
    const { kind, access } = address;
    const { request, caller, id, method } = access;
    const key = keyOf(request, caller);
    // The body comes first, or a caller could obtain a permit, and use it much later by sending slowly.
    const body = await readJson(request, this.#settings.bodyBytesMax);
    const { permit, run } = await Permit.obtain(address, await this.#settings.open());
    // `allow` has seen no run, so the call must not reach one that somebody else starts meanwhile.
    if (permit.target.readRun && run === undefined && method !== 'start') throw notFound();
    const { schema = true, args: makeArgs } = kind.methods.get(method) ?? {};
    const input = await validate(schema, body);
    try {
      const args = makeArgs ? await makeArgs(input[0], access) : input;
      if (!Array.isArray(args))
        throw new TypeError(`withArgs of ${access.kind}.${method} has to return an array`);
      return await permit.target.call(id, method, args, key).catch((error: unknown) => {
        throw problemOfCall(error) ?? error;
      });
    } catch (error) {
      throw problemOfRejection(error, kind.rejections) ?? error;
    }
  }

  async #read(address: Address): Promise<unknown> {
    const { request, id } = address.access;
    const { permit, run } = await Permit.obtain(address, await this.#settings.open());
    const read = async () => (await permit.viewOf(await permit.target.read(id)))();
    if (!permit.target.readRun) return read();
    const view = (await permit.viewOf(run))();
    // A wait would reveal a run that the view hides.
    if (view === null || run?.endedAtMs !== undefined || waitMsOf(request) === 0) return view;
    await this.#untilEnded(address, permit);
    return read();
  }

  async #untilEnded({ access: { request, caller, id } }: Address, permit: Permit): Promise<void> {
    const waiting = new AbortController();
    const end = () => waiting.abort();
    this.#limit.take(caller.id, waiting.signal);
    const endUnlessRunning = (reading: Reading): void => {
      const run = reading instanceof Problem ? undefined : (reading.seen as Run | undefined);
      if (run === undefined || run.endedAtMs !== undefined) end();
    };
    const leave = follow(permit.target, id, endUnlessRunning, this.#explain);
    const stopListening = whenAborted(request.signal, end);
    await pause(systemClock, waitMsOf(request), waiting.signal);
    for (const release of [end, leave, stopListening]) release();
  }

  async #watch(request: Request, caller: Caller): Promise<Response> {
    const { topics, streamMs } = await readWatch(request);
    const app = await this.#settings.open();
    const subscribe: Subscribe = (topic, deliver) => {
      const leaving = new AbortController();
      const { signal } = leaving;
      const deliverUnlessLeft = (update: Update) => signal.aborted || deliver(update);
      const fail = (error: unknown) => signal.aborted || deliver(this.#explain(error));
      const begin = async (): Promise<void> => {
        const segments = topic.split('/');
        if (segments.length !== 2) throw notFound();
        const address = addressOf(this.#settings.kinds, segments, request, caller);
        // The limit comes before `allow`, so that it also bounds the reads of runs for that.
        this.#limit.take(caller.id, signal);
        const { permit } = await Permit.obtain(address, app);
        if (signal.aborted) return;
        // The chain keeps the readings in order while `allow` is asked about a new run, and ends with a refusal.
        let chain: Promise<unknown> = Promise.resolve();
        const watcher = (reading: Reading): void => {
          chain = chain.then(async () =>
            deliverUnlessLeft(reading instanceof Problem ? reading : await permit.viewOf(reading.seen)),
          );
          chain.catch(fail);
        };
        whenAborted(signal, follow(permit.target, address.access.id, watcher, this.#explain));
      };
      begin().catch(fail);
      // With a reason, no exception and no stack is created for each topic.
      return () => leaving.abort(null);
    };
    const lifeMs = Math.min(streamMs, this.#settings.streamMs);
    return new ViewStream(topics, subscribe, lifeMs, request.signal, this.#explain).response;
  }

  readonly #explain = (error: unknown): Problem => {
    const problem = problemOf(error);
    if (problem === undefined) this.#report(error);
    return problem ?? new Problem(500, 'ERR_COMMAND_FAILED', 'The server has failed.');
  };

  /** A logger that fails must not end a stream or the process. */
  #report(error: unknown): void {
    const { onError } = this.#settings;
    (async () => onError(error))().catch(console.error);
  }
}

function isCaller(caller: unknown): caller is Caller {
  const { id } = Object(caller);
  return typeof id === 'string' && id !== '';
}
