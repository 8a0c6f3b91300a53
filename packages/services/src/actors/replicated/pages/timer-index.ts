/** The actors that have timers, in the order of their next runs, and those of them whose timer has failed. */
import type { Actor } from '../../actor.ts';
import { type Actors, hasFailedTimer, wakeTimeOf } from '../actor-table.ts';
import { type Bytes, beyond, fromU64, textKey, textOf, u64 } from './bytes.ts';
import { area } from './rows.ts';
import type { TreeShelves } from './shelves.ts';
import type { Tree } from './tree.ts';

const end = area.wake + beyond;
const idAt = 9;
const returnedPerStep = 1_024;

export class TimerIndex {
  readonly #tree: Tree;
  /** Their keys are moved to an area of their own. */
  readonly #aside: { count: number };
  /** The keys in that area from here on are yet to be moved back. */
  #returnFrom: Bytes | undefined;
  /** Invariant: no key is below it. */
  #floor: Bytes = area.wake;
  /** Null while it has to be looked up. */
  #next: Actors['nextToWake'] | null = null;

  constructor(shelves: TreeShelves) {
    this.#tree = shelves.tree;
    this.#aside = shelves.tally('timers aside', { count: 0 });
    // The pages may come from another replica, or from older code, which could not run these timers.
    this.takeUpAll();
  }

  get next(): Actors['nextToWake'] {
    if (this.#next === null) {
      this.#returnSome();
      const key = this.#tree.range(this.#floor, end).next().value?.[0];
      this.#floor = key ?? end;
      this.#next = key === undefined ? key : { id: textOf(key.slice(idAt)), atMs: fromU64(key, 1) };
    }
    return this.#next;
  }

  *dueBy(nowMs: number, fromId: string, from: Actor | undefined): Generator<string> {
    this.#returnSome();
    const first = wakeKeyOf(fromId, from) ?? this.#floor;
    for (const [key] of this.#tree.range(first, area.wake + u64(nowMs + 1))) yield textOf(key.slice(idAt));
  }

  *withFailedTimers(): Generator<string> {
    for (const [key] of this.#tree.range(area.failedTimer, area.failedTimer + beyond))
      yield textOf(key.slice(1));
  }

  setAside(id: string, actor: Actor | undefined): void {
    const key = wakeKeyOf(id, actor);
    if (key === undefined || !this.#tree.delete(key)) return;
    this.#tree.set(area.wakeAside + key, '');
    this.#aside.count += 1;
    this.#hide(key);
  }

  takeUp(id: string, actor: Actor | undefined): void {
    const key = this.#aside.count === 0 ? undefined : wakeKeyOf(id, actor);
    if (key !== undefined) this.#return(key);
  }

  /** There may be millions, so they return in the order of their times, and each wake takes a step. */
  takeUpAll(): void {
    if (this.#aside.count === 0) return;
    this.#returnFrom = area.wakeAside;
    this.#next = null;
  }

  #returnSome(): void {
    if (this.#returnFrom === undefined) return;
    let left = returnedPerStep;
    for (const [key] of this.#tree.range(this.#returnFrom, area.wakeAside + beyond)) {
      this.#returnFrom = key;
      if (left-- === 0) return;
      this.#return(key.slice(1));
    }
    this.#returnFrom = undefined;
  }

  #return(key: Bytes): void {
    if (!this.#tree.delete(area.wakeAside + key)) return;
    this.#aside.count -= 1;
    this.#tree.set(key, '');
    this.#show(key);
  }

  replace(id: string, before: Actor | undefined, after: Actor | undefined): void {
    this.takeUp(id, before);
    this.noteFailure(id, before, after);
    const [former, present] = [wakeKeyOf(id, before), wakeKeyOf(id, after)];
    if (former === present) return;
    if (former !== undefined) {
      this.#tree.delete(former);
      this.#hide(former);
    }
    if (after !== undefined && present !== undefined) this.add(id, wakeTimeOf(after));
  }

  add(id: string, atMs: number): void {
    const key = keyOf(id, atMs);
    this.#tree.set(key, '');
    this.#show(key);
  }

  noteFailure(id: string, before: Actor | undefined, after: Actor | undefined): void {
    if (after !== undefined && hasFailedTimer(after)) this.#tree.set(area.failedTimer + textKey(id), '');
    else if (before !== undefined && hasFailedTimer(before))
      this.#tree.delete(area.failedTimer + textKey(id));
  }

  #show(key: Bytes): void {
    if (key >= this.#floor) return;
    this.#floor = key;
    this.#next = null;
  }

  #hide(key: Bytes): void {
    if (key === this.#floor) this.#next = null;
  }
}

function keyOf(id: string, atMs: number): Bytes {
  return area.wake + u64(atMs) + textKey(id);
}

function wakeKeyOf(id: string, actor: Actor | undefined): Bytes | undefined {
  return actor?.timers.length ? keyOf(id, wakeTimeOf(actor)) : undefined;
}
