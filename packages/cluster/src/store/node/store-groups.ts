/** The groups of an instance: group 0, and a slot for each group in its catalog. It also deletes the keys of removed groups. */

import { replicaActorName } from '@quorate/consensus/format/names';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { replicaMailbox } from '@quorate/consensus/replica/open-replica';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type ActorContext, defineActor, hasCode, invariant, messageOf } from '@quorate/core';
import { keysOf } from '@quorate/storage/stores/keys';
import { endOf, operationsMax } from '@quorate/storage/stores/store';
import { answerForRemovedGroups } from '../../node/removed-groups.ts';
import { decodeGate, encodeJson } from '../format/values.ts';
import type { Prefix } from '../log/open-prefix.ts';
import { GroupSlot, type GroupSlotParts, type SharedSlotParts } from './group-slot.ts';

export interface StoreGroupsParts extends SharedSlotParts {
  readonly prefix: Promise<Prefix>;
  /** Of group 0. */
  readonly machine: StateMachineDefinition;
  /** The group stays closed for as long as the promise is pending. */
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  /** Called when group 0 has caught up, and whenever it has applied something since. */
  readonly onCurrent: () => void;
  /** Called when group 0 has failed. */
  readonly onFailure: (error: unknown) => void;
}

export class StoreGroups {
  readonly first: GroupSlot;
  readonly #context: ActorContext;
  readonly #parts: StoreGroupsParts;
  /** The groups in the catalog, by number. */
  readonly #named = new Map<number, GroupSlot>();
  /** The count of changes begins again when group 0 is loaded again. */
  #seen: { readonly catalog: ReplicatedState['catalog']; readonly changes: number } | undefined;
  /** The groups below this number have been seen in the catalog, or were found to be removed. */
  #nextNumber = groupsMax;

  constructor(context: ActorContext, parts: StoreGroupsParts) {
    this.#context = context;
    this.#parts = parts;
    this.first = this.#spawn({
      group: 0,
      entry: undefined,
      machine: Promise.resolve(parts.machine),
      onFailure: parts.onFailure,
      onCurrent: ({ state }) => {
        this.#follow(state.catalog);
        parts.onCurrent();
      },
    });
    answerForRemovedGroups(context, (group) => group < this.#nextNumber && !this.#named.has(group));
  }

  get slots(): readonly GroupSlot[] {
    return [this.first, ...this.#named.values()];
  }

  /** By the latest catalog, also while group 0 is being loaded again. */
  has(name: string): boolean {
    return [...(this.#seen?.catalog.entries() ?? [])].some((entry) => entry.name === name);
  }

  #follow(catalog: ReplicatedState['catalog']): void {
    if (catalog === this.#seen?.catalog && catalog.changes === this.#seen.changes) return;
    this.#seen = { catalog, changes: catalog.changes };
    const unlisted = new Set(this.#named.keys());
    for (; this.#nextNumber < catalog.nextNumber; this.#nextNumber++) unlisted.add(this.#nextNumber);
    for (const entry of catalog.entries()) {
      unlisted.delete(entry.number);
      if (!this.#named.has(entry.number))
        this.#named.set(
          entry.number,
          this.#spawn({ group: entry.number, entry, machine: this.#parts.loadMachine(entry.key) }),
        );
    }
    for (const group of unlisted) {
      this.#named.get(group)?.remove();
      this.#named.delete(group);
    }
    this.#erase([...unlisted]).catch((error: unknown) => {
      if (hasCode(error, 'ERR_STOPPED')) return;
      this.#context.log.warn('the keys of a removed group were not deleted', { error: messageOf(error) });
    });
  }

  #spawn(own: Pick<GroupSlotParts, 'group' | 'entry' | 'machine' | 'onCurrent' | 'onFailure'>): GroupSlot {
    const { onCurrent, onFailure, ...shared } = this.#parts;
    let slot: GroupSlot | undefined;
    const definition = defineActor<unknown, void>((context) => {
      slot = new GroupSlot(context, { ...shared, ...own });
      return slot.behavior();
    });
    this.#context.spawn(replicaActorName(own.group), definition, { mailbox: replicaMailbox });
    invariant(slot !== undefined, 'the factory of an actor has run when spawn returns');
    return slot;
  }

  /**
   * Every instance does this, also at its start, because the one that removed a group may have ended first. The gate stays,
   * so that an instance that is behind cannot create the group again.
   */
  async #erase(groups: number[]): Promise<void> {
    const { store, prefixName, retrying } = this.#parts;
    const { id } = await this.#parts.prefix;
    const value = encodeJson({ firstVersion: 0, state: 'removed' });
    while (groups.length > 0) {
      const page = groups.splice(0, operationsMax).map((group) => keysOf(prefixName, group));
      const gets = page.map(({ gate }) => ({ get: gate }));
      const { found } = await retrying(() => store.transact([], gets));
      for (const { group, gate } of page) {
        const stored = found.get(gate);
        if (stored !== undefined && decodeGate(stored).state === 'removed') continue;
        const others = [
          { remove: group, until: gate },
          { remove: `${gate}\0`, until: endOf(group) },
        ];
        await retrying(() => store.transact([id], [{ put: gate, value }, ...others]));
      }
    }
  }
}
