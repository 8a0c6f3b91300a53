/**
 * The actors whose timers or messages wait for a round. Each sort has its own room, so its backlog does not stop the other.
 * Those that wait for the thread of a slow handler take neither room, and are loaded only when they can get one.
 */

import { rowClaimMs } from '@quorate/cluster/store/format/actor-rows';
import type { MailCursor } from '@quorate/cluster/store/format/row-contents';
import { handlerOf, type Run } from '../thread/ban-list.ts';
import type { Need } from './loader.ts';
import { earlierOf } from './mail-cursors.ts';
import { Pace } from './pace.ts';
import { firstOf } from './request.ts';

interface Threadless {
  readonly handler: string;
  readonly run: Run;
  readonly isWoken: boolean;
  mail: MailCursor | undefined;
}

interface Shed {
  /** Any run of the handler. */
  readonly run: Run;
  /** The actors that no poll has marked yet. */
  readonly unmarked: Need[];
}

/** See `SlowTurns`. */
export interface SlowHandlers {
  readonly actors: Iterable<string>;
  roomFor(run: Run): number;
}

type Sort = 'timers' | 'mail';

const roomMax = 1_024;
/** For each handler. So many keep its threads busy until the next poll, and more would outwait their claims. */
const threadlessMax = 32;

export class WakeQueue {
  readonly pace = new Pace();
  /** Whether due work of each sort may rest in the tables for lack of room. Later messages then line up behind it. */
  readonly isBehind: Record<Sort, boolean> = { timers: false, mail: false };
  readonly #timers = new Set<string>();
  readonly #mail = new Map<string, MailCursor>();
  readonly #threadless = new Map<string, Threadless>();
  /** The handlers whose lists have overflowed. Newcomers line up behind their shed work, which could otherwise starve. */
  readonly #shed = new Map<string, Shed>();
  /** The actors that the current round has taken from a list. They keep their places until it ends. */
  readonly #taken = new Map<string, Threadless>();
  /** The actors that a round has taken, and has not got to run. They come first, so that none outwaits its claim. */
  readonly #resumed = new Set<string>();
  /** The actors that have had their turn, and have more to do. They take no room, or they could keep all others out. */
  readonly #served = new Set<string>();
  #overfullSinceMs: number | undefined;

  get isEmpty(): boolean {
    return this.#timers.size + this.#mail.size + this.#threadless.size === 0;
  }

  /** How many further actors a commit may claim for their messages. */
  get roomForSent(): number {
    return this.isBehind.mail ? 0 : this.#roomFor('mail');
  }

  /** How many further actors a poll may claim. It waits until that is worth a statement. */
  roomForPoll(sort: Sort): number {
    const room = this.#roomFor(sort);
    return room < Math.min(roomMax, this.pace.claimsMax) / 4 ? 0 : room;
  }

  /** Whether there is room for work that rests in the tables. */
  get canCatchUp(): boolean {
    return (['timers', 'mail'] as const).some((sort) => this.isBehind[sort] && this.roomForPoll(sort) > 0);
  }

  get needsPoll(): boolean {
    const hasRunDry = [...this.#shed.keys()].some((handler) => this.roomOf(handler) === threadlessMax);
    return hasRunDry || this.hasShedMany || this.canCatchUp;
  }

  /** If so, a poll should mark them before their claims expire. */
  get hasShedMany(): boolean {
    return [...this.#shed.values()].some(({ unmarked }) => unmarked.length >= threadlessMax);
  }

  /** How many further actors may wait for the threads of this handler. */
  roomOf(handler: string): number {
    let room = threadlessMax;
    for (const list of [this.#threadless, this.#taken])
      for (const one of list.values()) if (one.handler === handler) room--;
    return Math.max(0, room);
  }

  has(id: string): boolean {
    return this.#timers.has(id) || this.#mail.has(id) || this.#threadless.has(id);
  }

  /** Whether its messages are going to be loaded soon. */
  hasMail(id: string): boolean {
    return this.#mail.has(id);
  }

  add({ id, isWoken, mail }: Need): void {
    const threadless = this.#threadless.get(id);
    if (isWoken && !threadless?.isWoken) this.#timers.add(id);
    if (mail === undefined) return;
    if (threadless === undefined) this.#mail.set(id, earlierOf(mail, this.#mail.get(id)));
    else threadless.mail = earlierOf(mail, threadless.mail);
  }

  /** The actors in a slow turn come first, because its outcome soon expires. */
  take(count: number, slow: SlowHandlers): Need[] {
    const released = new Set([...slow.actors].filter((id) => this.has(id)));
    const counts = new Map<string, number>();
    for (const [id, { handler, run }] of this.#threadless) {
      const taken = counts.get(handler) ?? 0;
      // The other half of a round is for quick work.
      if (released.size >= count / 2 || taken >= slow.roomFor(run)) continue;
      counts.set(handler, taken + 1);
      released.add(id);
    }
    for (const id of released) {
      const threadless = this.#threadless.get(id);
      if (threadless !== undefined) this.#taken.set(id, threadless);
      this.#release(id);
    }
    const ids = new Set(released);
    for (const id of this.#resumed)
      if (ids.size < count && (this.#timers.has(id) || this.#mail.has(id))) ids.add(id);
    const sorts = [firstOf(this.#timers, count), firstOf(this.#mail.keys(), count)];
    // They alternate, because a load may cover only the first needs.
    for (let at = 0; sorts.some((sort) => at < sort.length); at++)
      for (const { [at]: id } of sorts) if (id !== undefined && ids.size < count) ids.add(id);
    for (const id of ids) this.#forgetPlace(id);
    return Array.from(ids, (id) => ({ id, isWoken: this.#timers.delete(id), mail: this.#takeMail(id) }));
  }

  /**
   * The round had no time left for this actor, which returns to its list if it came from one. A handler that is barely slow
   * often passes for quick, and its backlog would otherwise gather in the queue, where every round loads it.
   */
  noteUnreached(id: string): void {
    const taken = this.#taken.get(id);
    if (taken !== undefined) this.awaitThread(taken.run);
  }

  /** To be called for each actor of a round, when what it has left to do is back in the queue. */
  noteLeftover(id: string, hasHadTurn: boolean): void {
    if (this.#timers.has(id) || this.#mail.has(id)) (hasHadTurn ? this.#served : this.#resumed).add(id);
  }

  endRound(slow: SlowHandlers, nowMs: number): void {
    this.#taken.clear();
    for (const [handler, { run, unmarked }] of this.#shed) {
      if (Number.isFinite(slow.roomFor(run))) continue;
      // The handler is quick again, and its list would hold it back. Its marked rows count as ordinary work from now on.
      this.#shed.delete(handler);
      for (const need of unmarked) this.add(need);
      Object.assign(this.isBehind, { timers: true, mail: true });
    }
    this.#dropSurplus(slow, nowMs);
  }

  /** Moves the work of an actor that this run holds up to the list of its handler, or sheds it. */
  awaitThread(run: Run): void {
    const { id } = run;
    const before = this.#threadless.get(id);
    this.#release(id);
    this.#forgetPlace(id);
    // A slow timer holds up the messages of its actor, but a slow message no timer.
    const isWoken = (run.kind === 'timer' || before?.isWoken === true) && this.#timers.delete(id);
    const mail = this.#takeMail(id);
    if (!isWoken && mail === undefined) return;
    if (before !== undefined || this.#taken.has(id) || !this.sheds(run))
      this.#threadless.set(id, { handler: handlerOf(run), run, isWoken, mail });
    else this.#shed.get(handlerOf(run))?.unmarked.push({ id, isWoken, mail });
  }

  /**
   * Whether a newcomer to this slow handler has to rest in the tables. If so, the polls look for the handler's mark from now on.
   * @param ahead how many others are on their way to its list
   */
  sheds(run: Run, ahead = 0): boolean {
    const handler = handlerOf(run);
    if (!this.#shed.has(handler) && this.roomOf(handler) <= ahead)
      this.#shed.set(handler, { run, unmarked: [] });
    return this.#shed.has(handler);
  }

  /** The first of the shed actors of each handler. Their claims expire, so none is lost if the caller fails to mark them. */
  takeShed(): Map<string, Need[]> {
    return new Map(
      Array.from(this.#shed, ([handler, { unmarked }]) => [handler, unmarked.splice(0, roomMax)]),
    );
  }

  /** A poll has claimed shed work, which is about to be added. Its mark names the handler, so it enters the list without a load. */
  noteRecalled(handler: string, id: string, isWoken: boolean): void {
    const shed = this.#shed.get(handler);
    if (shed !== undefined && !this.has(id))
      this.#threadless.set(id, { handler, run: { ...shed.run, id }, isWoken, mail: undefined });
  }

  /** A poll has found no further marked work of this handler. */
  noteDrained(handler: string): void {
    if (this.#shed.get(handler)?.unmarked.length === 0) this.#shed.delete(handler);
  }

  #roomFor(sort: Sort): number {
    const [own, other] = sort === 'mail' ? [this.#mail, this.#timers] : [this.#timers, this.#mail];
    if (own.size >= roomMax) return 0;
    const [ofOwn = 0, ofOther = 0] = [own, other].map((ids) => {
      let count = ids.size;
      for (const id of this.#served) if (ids.has(id)) count--;
      return count;
    });
    const { claimsMax } = this.pace;
    return Math.max(0, claimsMax - ofOwn - Math.min(ofOther, Math.floor(claimsMax / 2)));
  }

  /**
   * If the pace has fallen, the claims at the end of the queue expire, and other instances take that work too. So this one
   * forgets it, until a poll finds it again. A brief fall drops nothing, because the work would rest until its claim ends.
   */
  #dropSurplus(slow: SlowHandlers, nowMs: number): void {
    const [kept, count] = [2 * this.pace.claimsMax, this.#timers.size + this.#mail.size];
    this.#overfullSinceMs = count > kept ? (this.#overfullSinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#overfullSinceMs ?? nowMs) < rowClaimMs) return;
    const needed = new Set([...slow.actors, ...this.#resumed]);
    for (const ids of [this.#timers, this.#mail])
      for (const id of [...ids.keys()].slice(Math.ceil((ids.size * kept) / count))) {
        if (needed.has(id)) continue;
        ids.delete(id);
        this.#served.delete(id);
      }
  }

  #forgetPlace(id: string): void {
    this.#resumed.delete(id);
    this.#served.delete(id);
  }

  #release(id: string): void {
    const threadless = this.#threadless.get(id);
    if (threadless === undefined) return;
    this.#threadless.delete(id);
    this.add({ id, ...threadless });
  }

  #takeMail(id: string): MailCursor | undefined {
    const cursor = this.#mail.get(id);
    this.#mail.delete(id);
    return cursor;
  }
}
