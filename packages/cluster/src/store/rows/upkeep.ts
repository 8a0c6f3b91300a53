/** One statement every few seconds finds what the health reports, and the removals of definitions, whose rows are then deleted. */

import type { WallStamp } from '@quorate/consensus/format/payload';
import { pause } from '@quorate/core/internal';
import { stallMs } from '../../format/actor-stalls.ts';
import type { PrefixLink } from './prefix-link.ts';
import { type Horizon, lookEveryMs, type OldestWork, type RowHealth } from './row-health.ts';

export interface UpkeepParts {
  readonly link: PrefixLink;
  readonly health: RowHealth;
  readonly stamp: () => WallStamp;
  /** Called for each definition at each look. */
  readonly onListed: (name: string, kind: number) => void;
}

interface Look {
  readonly kinds: readonly (OldestWork & { readonly kind: number; readonly fromMs?: number })[];
  readonly horizon?: Horizon;
  readonly removed: readonly number[];
  readonly hasGarbage?: true;
}

/** A commit that an outage has delayed can add rows behind the cursors. */
const rewindEveryLooks = 60;
/** It leaves half of the connection's time to the calls. */
const purgeEveryMs = 50;

export class Upkeep {
  readonly #parts: UpkeepParts;
  #cursors: Record<number, number | undefined> = {};
  #isPurging = false;

  constructor(parts: UpkeepParts) {
    this.#parts = parts;
  }

  /** Resolves when the link has ended. */
  async run(): Promise<void> {
    const { clock, ended } = this.#parts.link;
    for (let looks = 1; !ended.aborted; looks++) {
      if (looks % rewindEveryLooks === 0) this.#cursors = {};
      // The calls and polls report what fails here.
      await this.#look().catch(() => undefined);
      await pause(clock, lookEveryMs, ended);
    }
  }

  /** @returns false if the kind was already removed */
  async remove(kind: number): Promise<boolean> {
    const { link } = this.#parts;
    const existed = await link.send<boolean>({ routine: 'commit', request: { remove: kind } });
    link.noteRemoved(kind);
    void this.#purge();
    return existed;
  }

  async #look(): Promise<void> {
    const { link, health, stamp, onListed } = this.#parts;
    const { ms, isAgreed } = stamp();
    const request = {
      lateMs: isAgreed ? Math.floor(ms) - stallMs : 0,
      cursors: this.#cursors,
      used: link.usedKinds,
    };
    const { kinds, horizon, removed, hasGarbage } = await link.send<Look>({ routine: 'upkeep', request });
    this.#cursors = Object.fromEntries(
      kinds.map(({ kind, fromMs }) => [kind, fromMs ?? this.#cursors[kind]]),
    );
    health.note(kinds, horizon, ms);
    for (const kind of removed) link.noteRemoved(kind);
    for (const { name, kind } of kinds) onListed(name, kind);
    if (hasGarbage) void this.#purge();
  }

  /** After a failure, the next look begins it again. */
  async #purge(): Promise<void> {
    if (this.#isPurging) return;
    const { link } = this.#parts;
    this.#isPurging = true;
    while (await link.send<boolean>({ routine: 'purge', request: {} }).catch(() => false))
      await pause(link.clock, purgeEveryMs, link.ended);
    this.#isPurging = false;
  }
}
