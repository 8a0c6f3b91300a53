/** Finds the timers and messages for a wake. */
import type { Message } from '../message.ts';
import { wakeTimeOf } from '../replicated/actor-table.ts';
import { bytesOfMessage } from '../replicated/message-queue.ts';
import type { EntryPlan } from './entry-plan.ts';
import type { ProposerState, WaitingMessages } from './proposer-state.ts';

/** An entry takes so many timers, retries and messages each, so that calls are served in between. */
const turnsPerEntry = 1_024;
/** Includes the work that has to wait. */
const examinedPerEntry = 4 * turnsPerEntry;
/** Messages that have to wait are read again for each entry. */
const passedBytesPerEntry = 2 * 2 ** 20;
/** The rest of the inbox is searched this often for actors whose messages wait behind those of busy ones. */
const searchEveryMs = 100;
const [foundPerActor, foundPerSearch] = [32, 256];

export class DueWork {
  /** The actors whose due timers hold up a read. */
  readonly #awaitedByReads = new Set<string>();
  #searchedAtMs = Number.NEGATIVE_INFINITY;
  #wakes = 0;
  /** The actor at which the search behind waiting timers continues. */
  #searchFrom: string | undefined;
  /** The same for retries. */
  #retryFrom = 0;

  noteRead({ actors, wall }: ProposerState, id: string): void {
    const actor = actors.get(id);
    const isDue = actor !== undefined && wakeTimeOf(actor) <= wall.nowMs;
    if (isDue && this.#awaitedByReads.size < turnsPerEntry) this.#awaitedByReads.add(id);
  }

  addTo(
    plan: EntryPlan,
    { actors, mail }: ProposerState,
    nowMs: number,
    takes: { timers: boolean; messages: boolean },
  ): void {
    addSome(plan, takes.timers ? this.#awaitedByReads : [], (id) => {
      plan.addTimers(id);
      if (!plan.waiting?.has(id)) this.#awaitedByReads.delete(id);
    });
    const kinds = [
      () => takes.timers && this.#addTimers(plan, actors, nowMs),
      () => takes.messages && this.#addRetries(plan, mail.inbox, nowMs),
      () => takes.messages && this.#addMessages(plan, mail.inbox),
    ];
    // Each kind of work goes first in turn, because one alone can fill every entry.
    const first = this.#wakes++ % kinds.length;
    for (const add of [...kinds.slice(first), ...kinds.slice(0, first)]) add();
  }

  /** If most of the earliest timers have to wait, each wake also searches another part of the rest. */
  #addTimers(plan: EntryPlan, actors: ProposerState['actors'], nowMs: number): void {
    const addFrom = (fromId?: string) =>
      addSome(plan, actors.dueBy(nowMs, fromId), (id) => plan.addTimers(id));
    const fullAt = plan.tasks.length + turnsPerEntry;
    const next = addFrom();
    if (next !== undefined && plan.waiting !== undefined && plan.tasks.length < fullAt)
      this.#searchFrom = addFrom(this.#searchFrom ?? next);
  }

  /** The second part never begins before the end of the first, so no message is added twice. */
  #addRetries(plan: EntryPlan, inbox: WaitingMessages, nowMs: number): void {
    const fullAt = plan.tasks.length + turnsPerEntry;
    const next = addMessages(plan, inbox.retriesDueBy(nowMs));
    if (next !== undefined && plan.waiting !== undefined && plan.tasks.length < fullAt)
      this.#retryFrom = addMessages(plan, inbox.retriesDueBy(nowMs, next, this.#retryFrom)) ?? 0;
  }

  #addMessages(plan: EntryPlan, inbox: WaitingMessages): void {
    const next = addMessages(plan, inbox.ready());
    const { nowMs } = plan.facts;
    if (next === undefined || plan.isFull || nowMs - this.#searchedAtMs < searchEveryMs) return;
    this.#searchedAtMs = nowMs;
    addNeglected(plan, inbox, next);
  }
}

/** Once a message is passed over, so are all later ones of its actor. */
function addNeglected(plan: EntryPlan, inbox: WaitingMessages, from: number): void {
  const { withEndedMessage } = plan;
  let found = 0;
  for (const run of inbox.search(from, withEndedMessage))
    for (const { 0: number, 1: message } of run) {
      const needsNoThread = withEndedMessage.includes(message.toId) && !plan.waiting?.has(message.toId);
      if (!needsNoThread && plan.passesOver(message)) break;
      const { mustWait, tasks } = plan.draft.peek(message.toId);
      if (mustWait || tasks >= foundPerActor) break;
      plan.addMessage(number, message);
      if (++found === foundPerSearch || plan.isFull) return;
    }
}

/** @returns the number of the first message that it has not examined */
export function addMessages(
  plan: EntryPlan,
  messages: Iterable<[number, Message]>,
  isWanted?: (toId: string) => boolean,
): number | undefined {
  let passedBytes = 0;
  const add = ({ 0: number, 1: message }: [number, Message]): void => {
    if (isWanted?.(message.toId) === false) return;
    const before = plan.tasks.length;
    plan.addMessage(number, message);
    if (plan.tasks.length === before) passedBytes += bytesOfMessage(message);
  };
  return addSome(plan, messages, add, () => passedBytes > passedBytesPerEntry)?.[0];
}

/** @returns the first item that it has not examined */
function addSome<Item>(
  plan: EntryPlan,
  items: Iterable<Item>,
  add: (item: Item) => unknown,
  hasEnough?: () => boolean,
): Item | undefined {
  const fullAt = plan.tasks.length + turnsPerEntry;
  let examined = 0;
  for (const item of items) {
    if (++examined > examinedPerEntry || plan.tasks.length >= fullAt) return item;
    if (plan.isFull || hasEnough?.()) return item;
    add(item);
  }
  return undefined;
}
