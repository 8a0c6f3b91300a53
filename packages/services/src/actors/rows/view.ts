/** Some actors as one snapshot shows them. It is what a proposer reads in place of the state of a group. */
import { type ActorRow, notOnRows } from '@quorate/consensus/internal';
import type { ProposerState } from '../proposer/proposer-state.ts';
import { type Actor, wakeTimeOf } from '../replicated/actor-table.ts';
import type { Defaults } from '../replicated/defaults.ts';
import type { ObstacleOf } from '../replicated/group-state.ts';
import type { KnownKeys } from '../replicated/key-rules.ts';
import { noRows, type StoredRows } from '../replicated/pages/collections.ts';
import type { Answer } from '../replicated/pages/idempotency-keys.ts';
import type { Moment } from './agreed-time.ts';

export interface LoadedActor {
  readonly id: string;
  readonly row: ActorRow | undefined;
  /** Whose turn it is, if instances compete for the actor. */
  readonly turn: 'own' | 'other' | undefined;
  /** These two follow the commit of their round. Only the idempotency keys of its calls are loaded. */
  actor: Actor | undefined;
  readonly answers: Map<string, Answer>;
}

const none = () => [];

export class View implements ProposerState {
  readonly loaded = new Map<string, LoadedActor>();
  /** The actors that this code is too old to run, each with the reason. */
  readonly left = new Map<string, string>();
  readonly defaults: Defaults;
  readonly wall: Moment;
  readonly mail: ProposerState['mail'];
  readonly hasCollections = false;
  /** Nothing stays set aside after a round, because the claim of a wake expires by itself. */
  readonly hasLeft = false;
  readonly keys: KnownKeys = { get: (id, key) => this.loaded.get(id)?.answers.get(key) };
  readonly actors: ProposerState['actors'] = {
    // Rows are never counted, so there may always be some that need the defaults of this code.
    size: Number.POSITIVE_INFINITY,
    get: (id) => this.loaded.get(id)?.actor,
    dueBy: (nowMs) => this.ready.flatMap(({ id, actor }) => (dueTimeOf(actor) <= nowMs ? [id] : [])),
  };

  constructor(name: string, defaults: Defaults, wall: Moment) {
    this.mail = {
      name,
      inbox: { ready: none, retriesDueBy: none, search: none },
      traces: { get: () => undefined },
    };
    this.defaults = defaults;
    this.wall = wall;
  }

  /** Those that need not wait for another instance. */
  get ready(): LoadedActor[] {
    return [...this.loaded.values()].filter(({ turn }) => turn !== 'other');
  }

  rowsOf(): StoredRows {
    return noRows;
  }

  requireRoomFor(): void {
    throw notOnRows('send');
  }

  leave(id: string, _message: number | undefined, obstacleOf: ObstacleOf): void {
    const actor = this.actors.get(id);
    const reason = actor && obstacleOf(id, actor, this.wall.nowMs);
    if (reason !== undefined) this.left.set(id, reason);
  }

  takeUpAll(): void {
    this.left.clear();
  }
}

/** Infinite for an actor that has no timers or does not exist. */
export function dueTimeOf(actor: Actor | undefined): number {
  return actor === undefined ? Number.POSITIVE_INFINITY : wakeTimeOf(actor);
}
