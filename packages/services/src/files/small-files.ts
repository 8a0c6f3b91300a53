/** The client's side of `state/files/small-blocks.ts`: files whose only block is in the replicated state, and not on the disks. */
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { Query } from '../format/message.ts';
import { blockNameOf, keyPrefix } from './manifest.ts';

/** The content of a write that finds the budget spent has gone through the log in vain, so the next ones do not try. */
const fullForMs = 1_000;
const pathsAtOnce = 1_000;

export class SmallFiles {
  readonly #group: ServiceGroup;
  #fullUntilMs = Number.NEGATIVE_INFINITY;

  constructor(group: ServiceGroup) {
    this.#group = group;
  }

  /** False until the group has the version with small files, and for a moment after `noteFull`. */
  async mayWrite(call: Call): Promise<boolean> {
    return this.#group.clock.nowMs() >= this.#fullUntilMs && (await this.#areInForce(call));
  }

  noteFull(): void {
    this.#fullUntilMs = this.#group.clock.nowMs() + fullForMs;
  }

  /** A verified copy of the bytes. Undefined if the state no longer has the block, or never had it. */
  async block(name: string, call: Call): Promise<Uint8Array | undefined> {
    if (!(await this.#areInForce(call))) return undefined;
    const bytes = await this.#ask<Uint8Array | null>(['smallBlock', name], call);
    if (bytes === null || (await blockNameOf(bytes, this.#group.clock)) !== name) return undefined;
    return new Uint8Array(bytes);
  }

  /** Whether the state keeps the block for each of these files. */
  async isHeldByAll(name: string, paths: readonly string[], call: Call): Promise<boolean> {
    if (paths.length === 0 || !(await this.#areInForce(call))) return false;
    for (let at = 0; at < paths.length; at += pathsAtOnce) {
      const keys = paths.slice(at, at + pathsAtOnce).map((path) => keyPrefix.file + path);
      if (!(await this.#ask<boolean>(['holdSmallBlock', name, keys], call))) return false;
    }
    return true;
  }

  #areInForce(call: Call): boolean | Promise<boolean> {
    return this.#group.supports(['smallBlock', ''], call);
  }

  #ask<Answer>(query: Query, call: Call): Promise<Answer> {
    return call.step((options) => this.#group.query<Answer>(query, options));
  }
}
