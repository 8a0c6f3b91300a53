/**
 * What the replicas of one node know of the cluster's decision to use the formats of a new release.
 *
 * The decision is the level of group 0, whose members are all members of the cluster. A release that keeps the level has
 * no such entry. Then the first group that upgrades asks all members of the cluster, and its version is the decision.
 */
import type { NodeId } from '@quorate/core';
import {
  type BuiltInKind,
  type Formats,
  formatsAtLevel,
  noFormats,
  oldestPeer,
  withReached,
} from '../format/formats.ts';

/** Says why nothing may rise yet. @param level the one that has been decided */
type Obstacle = (level: number) => string | undefined;

export class ClusterDecision {
  readonly #members: () => readonly NodeId[];
  readonly #onDecided: () => void;
  readonly #obstacle: Obstacle | undefined;
  #level = oldestPeer.level;
  #inUse = noFormats;

  /** @param onDecided called when the level of group 0 has risen */
  constructor(members: () => readonly NodeId[], onDecided: () => void, obstacle?: Obstacle) {
    this.#members = members;
    this.#onDecided = onDecided;
    this.#obstacle = obstacle;
  }

  /** Set while an older process may be silent without being down: a member that is refused, or a guest that has yet to dial. */
  get obstacle(): string | undefined {
    return this.#obstacle?.(this.#level);
  }

  /** Of the cluster. */
  get members(): readonly NodeId[] {
    return this.#members();
  }

  /** Every member supports this level, including those that are down. */
  get level(): number {
    return this.#level;
  }

  /** The highest formats that the replicas of this node have reached. */
  get inUse(): Formats {
    return this.#inUse;
  }

  /** Every member has this version, including those that are down. */
  versionOf(kind: BuiltInKind): number {
    return Math.max(formatsAtLevel(this.#level)[kind], this.#inUse[kind]);
  }

  /** To be called when a replica has opened or applied something. */
  reached(group: number, key: string | undefined, level: number, version: number): void {
    this.#inUse = withReached(this.#inUse, key, level, version);
    if (group !== 0 || level <= this.#level) return;
    this.#level = level;
    this.#onDecided();
  }
}
