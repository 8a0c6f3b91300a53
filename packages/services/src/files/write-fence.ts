/**
 * Decides on which nodes the copies of a new block count.
 *
 * Usually these are the voters. While nodes hand over their blocks, a key of the files' group names the nodes that stay.
 * A manifest commits only if that key has not changed since its blocks were stored. So every manifest either precedes
 * the hand-over, which then sees it, or has its blocks on the nodes that stay.
 */
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { commandKind, type EntryRow } from '../format/message.ts';
import { fromStored, type StoredValue, toStored } from '../format/value.ts';
import type { BlockActors } from './block-message.ts';

/** Its value is a list of nodes, or null. It is never deleted, because revision 0 must not come back. */
export const fenceKey = 'fence:';

const trustedForMs = 1_000;

/** Where blocks are written at one moment. */
export interface Targets {
  /** Of the fence; 0 if there has never been one. */
  readonly revision: number;
  readonly nodes: readonly string[];
}

export function areSameTargets(one: Targets, other: Targets): boolean {
  return one.revision === other.revision && one.nodes.join() === other.nodes.join();
}

/** Null if the fence is lifted. */
export function decodeFence(stored: StoredValue): readonly string[] | null {
  return fromStored(stored);
}

/** Sets or lifts the fence, provided that the lease of the repair lock still lasts. */
export async function setFence(
  group: ServiceGroup,
  nodes: readonly string[] | null,
  lease: number,
  call: Call,
): Promise<void> {
  const command = [
    commandKind.commit,
    { keys: [], ranges: [] },
    [[fenceKey, toStored(nodes)]],
    { lease },
  ] as const;
  await call.step((options) => group.proposeUntilKnown(command, options));
}

/** The fence as a writer last read it. An outdated copy is harmless, because the commit checks its revision. */
export class WriteFence {
  readonly #group: ServiceGroup;
  readonly #actors: BlockActors;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #revision = 0;
  #nodes: readonly string[] | null = null;

  constructor(group: ServiceGroup, actors: BlockActors) {
    this.#group = group;
    this.#actors = actors;
  }

  get targets(): Targets {
    return { revision: this.#revision, nodes: this.#nodes ?? this.#actors.voters ?? this.#actors.nodes };
  }

  /**
   * Whether to read the fence before the next block. One that is set names nodes which may have left since, and an upload
   * that began with an old revision would have to store all its blocks twice.
   */
  get isDue(): boolean {
    return this.#nodes !== null || this.#group.clock.nowMs() > this.#readAtMs + trustedForMs;
  }

  async refresh(call: Call): Promise<void> {
    const row = await call.step((options) => this.#group.query<EntryRow | null>(['get', fenceKey], options));
    this.#readAtMs = this.#group.clock.nowMs();
    if (row === null || row[1] <= this.#revision) return;
    this.#revision = row[1];
    this.#nodes = decodeFence(row[2]);
  }
}
