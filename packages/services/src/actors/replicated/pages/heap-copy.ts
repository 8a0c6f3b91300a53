/** Copies a state from the heap into a tree, while entries continue to change it. */
import type { PagedCopy } from '@quorate/consensus/state/paged';
import type { ActorTable } from '../actor-table.ts';
import type { GroupState } from '../group-state.ts';
import { QueuesCopy } from './queues-copy.ts';
import type { TreeActors } from './tree-actors.ts';

/** For the id, the head and the timer of an actor, or the framing of a message. */
const rowBytes = 100;
/** The index of the inbox takes about so many times `rowBytes` for a message. */
const indexRows = 2;
/** A row that takes a little over half a page has one to itself. */
const expansion = 2;

export class HeapCopy implements PagedCopy {
  readonly #from: GroupState;
  readonly #to: GroupState;
  readonly #source: ActorTable;
  readonly #target: TreeActors;
  /** The actors that have changed since they were copied, or since the first pass began. */
  readonly #changed = new Set<string>();
  readonly #queues: QueuesCopy;
  #firstPass: Generator<void> | undefined;

  constructor(from: GroupState, to: GroupState) {
    this.#from = from;
    this.#to = to;
    this.#source = from.actors as ActorTable;
    this.#target = to.actors as TreeActors;
    this.#queues = new QueuesCopy(from, to);
  }

  get sizeBytes(): number {
    const { mail, outbox } = this.#from;
    const loads = [mail.inbox, ...mail.outboxes.values()].map(({ load }) => load);
    const index = { count: indexRows * mail.inbox.load.count, bytes: 0 };
    const parts = [
      ...loads,
      index,
      outbox.load,
      { count: this.#source.size, bytes: this.#source.stateBytes },
    ];
    return parts.reduce((sum, { count, bytes }) => sum + expansion * (count * rowBytes + bytes), 0);
  }

  *follow(): Generator<void> {
    this.#firstPass ??= this.#copyAll();
    while (this.#firstPass.next().done !== true) yield;
    // Actors that change meanwhile are left to the next call, so that this one ends under any load.
    for (const id of [...this.#changed]) {
      this.#changed.delete(id);
      const actor = this.#source.get(id);
      // The table changes its actors in place.
      this.#target.replace(id, actor && { ...actor });
      yield;
    }
    yield* this.#queues.follow();
  }

  *finish(): Generator<void> {
    yield* this.follow();
    this.#queues.finish();
    this.#to.copySmallTables(this.#from);
    this.close();
  }

  close(): void {
    this.#firstPass?.return(undefined);
    this.#queues.close();
    if (this.#source.changed === this.#changed) this.#source.changed = undefined;
  }

  /** Both tables are read as of one moment, and each in its own order, so that every page is written once. */
  *#copyAll(): Generator<void> {
    this.#source.changed = this.#changed;
    const [actors, wakes] = [this.#source.frozen(), this.#source.wakes()];
    for (const { 0: id, 1: actor } of actors) {
      this.#target.addUnscheduled(id, { ...actor });
      yield;
    }
    for (const { 0: id, 1: atMs } of wakes) {
      this.#target.timers.add(id, atMs);
      yield;
    }
  }
}
