/** One durable actor, as handlers leave it and as the replicated state and the rows store it. */
import type { PackedState } from './packed-state.ts';

/** `tryAtMs` equals `atMs` until the timer has failed, and is then the time of its retry. */
export type PendingTimer = readonly [name: string, atMs: number, tryAtMs: number];

export interface Actor {
  readonly state: PackedState;
  /** Invariant: sorted by `atMs`, and no name occurs twice. */
  readonly timers: readonly PendingTimer[];
  /** Only without `version`: the entry that has last changed the actor, and how many migrations its state has had. */
  readonly mark?: readonly [tag: number, migrations: number] | undefined;
  /** Its collections that have entries. Every change to one of them replaces this list. */
  readonly owned?: readonly (readonly [name: string, number: number, size: number])[] | undefined;
}

export const noTimers: Actor['timers'] = [];
