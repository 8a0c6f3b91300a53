/** Reads the states of actors by their ids, and runs the migrations that they lack. */
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { CallOptions } from '@quorate/consensus';
import { alone } from '@quorate/consensus/client/queries';
import { CodedError, hasCode } from '@quorate/core';
import type { Lifetime } from '../../client/lifetime.ts';
import { callOptionsOf } from '../../client/service-group.ts';
import { checkName } from '../../format/limits.ts';
import { withUnreadable } from '../../format/value.ts';
import { type Subscription, subscribe } from '../../watch/subscription.ts';
import type { Handlers } from '../handlers.ts';
import {
  type ActorGroup,
  type ActorQuery,
  type ActorView,
  actorCommandKind,
  type CallCommand,
  type ListedActor,
  migrateMethod,
  type SliceRange,
} from '../message.ts';
import type { Unconverted } from '../migrations.ts';
import { describeMissingField } from '../missing-field.ts';
import { decodeState } from '../packed-state.ts';
import { Defaults } from '../replicated/defaults.ts';
import { ActorCall, type CallQueues } from './call-queue.ts';
import type { SharedViews } from './shared-views.ts';

interface StateParts extends Pick<Handlers, 'migrations' | 'fields'> {
  readonly lifetime: Lifetime<GroupSource>;
  readonly group: ActorGroup;
  readonly views: SharedViews;
  readonly queues: CallQueues;
  /** It drops a line that it has had before. */
  readonly warn: (line: string) => void;
}

/** Stands for a state that has to be converted first. */
const unconverted = Symbol('unconverted');
/** A read does not fail for these errors of the call that stores its migrations. */
const lastingRefusals = ['ERR_COMMAND_FAILED', 'ERR_NOT_ALLOWED', 'ERR_DISK_FULL'] as const;
const unstoredWarning =
  'the result of a migration varies, and a read could not store it, so reads of an actor can differ until its next ' +
  'call. The leader runs older code, the disk is full, or this client may not write';

export class StateReader<State> {
  readonly #lifetime: Lifetime<GroupSource>;
  readonly #group: ActorGroup;
  readonly #views: SharedViews;
  readonly #queues: CallQueues;
  readonly #migrations: Handlers['migrations'];
  readonly #warn: (line: string) => void;
  /** Those that reads check; none after the first warning. */
  #fields: Handlers['fields'];

  constructor({ lifetime, group, views, queues, migrations, fields, warn }: StateParts) {
    this.#lifetime = lifetime;
    this.#group = group;
    this.#views = views;
    this.#queues = queues;
    this.#migrations = migrations;
    this.#fields = fields;
    this.#warn = warn;
  }

  async get(id: string, options: CallOptions): Promise<State | undefined> {
    checkName('id', id);
    const view = await this.#view(id, options, this.#lifetime.admit(options));
    const state = this.#stateOf(id, view);
    if (state !== unconverted) return state;
    return (await this.#migrated(id, view, options))[1];
  }

  /** @returns the state, and the view to which it belongs */
  async read(
    id: string,
    ranges: readonly SliceRange[],
    options: CallOptions,
  ): Promise<[ActorView, State | undefined]> {
    const view = await this.#view(id, options, this.#lifetime.admit(options), ranges);
    const state = view[1] === null ? undefined : this.#stateOf(id, view);
    return state === unconverted ? this.#migrated(id, view, options, ranges) : [view, state];
  }

  watch(id: string, options: CallOptions): Subscription<State | undefined> {
    this.#lifetime.admit(options);
    checkName('id', id);
    return subscribe(this.#lifetime, options, async (feed) => {
      const { call } = feed;
      let view = await call.step((limits) => this.#view(id, limits, this.#lifetime.admit(limits)));
      for (;;) {
        let state = await feed.inSlice(() => this.#stateOf(id, view));
        if (state === unconverted) {
          const recorded = (await call.step((limits) =>
            this.#group.query(defaultsQuery(id), limits),
          )) as ActorView;
          state = await feed.inSlice(() => this.#converted(id, view, recorded));
          if (state === unconverted) {
            view = await call.step((limits) => this.storeMigrations(id, limits));
            state = await feed.inSlice(() => this.#finalStateOf(id, view, recorded));
          }
        }
        feed.push([state], 1);
        // A slow consumer skips states instead of piling them up.
        await feed.drained(0);
        view = await this.#views.next(id, view[0], call);
      }
    });
  }

  async *list(prefix: string, options: CallOptions): AsyncIterable<{ id: string; state: State }> {
    checkName('prefix', prefix, 0);
    for (let from = prefix; ; ) {
      this.#lifetime.admit(options);
      const page = (await this.#group.query(['list', prefix, from], alone(options))) as ListedActor[];
      const last = page.at(-1);
      if (last === undefined) return;
      let recorded: ActorView | undefined;
      for (const actor of page) {
        const [id] = actor;
        let read = attempt(() => this.#stateOf(id, actor));
        if (read.state === unconverted) {
          recorded ??= await this.#query<ActorView>(defaultsQuery(id), options);
          read = attempt(() => this.#converted(id, actor, recorded as ActorView));
        }
        if (read.state === unconverted) {
          const view = await this.storeMigrations(id, options);
          if (view[1] === null) continue;
          read = attempt(() => this.#finalStateOf(id, view, recorded as ActorView));
        }
        const listed = { id, state: read.state as State };
        yield 'error' in read ? withUnreadable(listed, 'state', read.error) : listed;
      }
      from = `${last[0]}\0`;
    }
  }

  revisions(id: string, signal: AbortSignal): Subscription<number> {
    const revisionOf = ([revision]: ActorView): number => revision;
    this.#lifetime.admit({ signal });
    return subscribe(this.#lifetime, { signal }, async (feed) => {
      const { call } = feed;
      let revision = await call.step((limits) =>
        this.#view(id, limits, this.#lifetime.admit(limits)).then(revisionOf),
      );
      for (;;) {
        feed.push([revision], 1);
        await feed.drained(0);
        revision = await this.#views.next(id, revision, call).then(revisionOf);
      }
    });
  }

  /** A read that has to wait for a slow timer is repeated alone, so that it delays no reads of other actors. */
  async #view(
    id: string,
    options: CallOptions,
    timeoutMs: number,
    ranges?: readonly SliceRange[],
  ): Promise<ActorView> {
    const { clock } = this.#lifetime.group;
    const own = callOptionsOf(options);
    const beganAtMs = clock.nowMs();
    const view = await this.#group.query(viewQuery(id, true, ranges), options);
    if (view !== null) return view as ActorView;
    const rest = { ...own, timeoutMs: Math.max(1, timeoutMs - (clock.nowMs() - beganAtMs)) };
    return this.#group.query(viewQuery(id, false, ranges), alone(rest)) as Promise<ActorView>;
  }

  /** Each call returns a copy of its own. */
  #stateOf(id: string, view: ActorView | ListedActor): State | undefined | typeof unconverted {
    const { 1: stored, 2: applied = 0, 3: obstacle } = view;
    if (obstacle !== undefined) throw new CodedError('ERR_UPGRADE_PENDING', obstacle, {});
    const state = stored === null ? undefined : (decodeState(stored) as State);
    if (stored === null || this.#migrations === undefined) return this.#checked(id, state);
    return this.#migrations.accepts(state, applied) ? state : unconverted;
  }

  /** For a view whose state is `unconverted`. @returns the state, and the view to which it belongs */
  async #migrated(
    id: string,
    view: ActorView,
    options: CallOptions,
    ranges?: readonly SliceRange[],
  ): Promise<[ActorView, State | undefined]> {
    const recorded = await this.#query<ActorView>(defaultsQuery(id), options);
    const state = this.#converted(id, view, recorded);
    if (state !== unconverted) return [view, state];
    const stored = await this.storeMigrations(id, options, ranges);
    return [stored, this.#finalStateOf(id, stored, recorded)];
  }

  /** A result that varies stays `unconverted`, because the next call would store another. */
  #converted(id: string, view: ActorView | ListedActor, recorded: ActorView): State | typeof unconverted {
    const actor = unconvertedOf(id, view, recorded);
    const state = this.#migrations?.read(actor, this.#warn) as State;
    return this.#migrations?.varies(state, actor) ? unconverted : state;
  }

  /** Lets the proposer migrate the actor, and reads it again. */
  async storeMigrations(
    id: string,
    options: CallOptions,
    ranges?: readonly SliceRange[],
  ): Promise<ActorView> {
    const timeoutMs = this.#lifetime.admit(options);
    const deadlineMs = this.#lifetime.group.clock.nowMs() + timeoutMs;
    const command: CallCommand = [actorCommandKind.call, id, migrateMethod, [this.#migrations?.count], 0];
    const call = new ActorCall(command, callOptionsOf(options), deadlineMs, timeoutMs, null);
    this.#queues.add(call);
    await call.promise.catch((error: unknown) => {
      if (!lastingRefusals.some((code) => hasCode(error, code))) throw error;
    });
    return this.#view(id, options, this.#lifetime.admit(options), ranges);
  }

  /** For the view of `storeMigrations`. If nothing could be stored, as during a rollout, the read still succeeds. */
  #finalStateOf(id: string, view: ActorView, recorded: ActorView): State | undefined {
    const state = this.#stateOf(id, view);
    if (state !== unconverted) return state;
    const actor = unconvertedOf(id, view, recorded);
    if (actor.applied < (this.#migrations?.count ?? 0)) this.#warn(unstoredWarning);
    return this.#migrations?.read(actor, this.#warn) as State;
  }

  #checked(id: string, state: State | undefined): State | undefined {
    const missing = describeMissingField(this.#fields, id, state);
    if (missing === undefined) return state;
    this.#fields = [];
    this.#warn(missing);
    return state;
  }

  #query<Answer>(query: ActorQuery, options: CallOptions): Promise<Answer> {
    this.#lifetime.admit(options);
    return this.#group.query(query, options) as Promise<Answer>;
  }
}

/** @param recorded the answer to `defaultsQuery` */
function unconvertedOf(
  id: string,
  { 1: stored, 2: applied = 0 }: ActorView | ListedActor,
  recorded: ActorView,
): Unconverted {
  return { id, applied, load: () => decodeState(stored as Uint8Array), defaults: new Defaults(recorded[4]) };
}

function attempt(read: () => unknown): { readonly state?: unknown; readonly error?: unknown } {
  try {
    return { state: read() };
  } catch (error) {
    return { error };
  }
}

function viewQuery(
  id: string,
  sharesRequest: boolean,
  ranges: readonly SliceRange[] | undefined,
): ActorQuery {
  const query = ['get', id, undefined, undefined, false, sharesRequest] as const;
  return ranges === undefined ? query : [...query, ranges];
}

function defaultsQuery(id: string): ActorQuery {
  return ['get', id, undefined, undefined, true];
}
