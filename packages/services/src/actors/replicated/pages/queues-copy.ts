/** Copies the messages and jobs of a state on the heap, while entries continue to change them. */
import type { Message } from '../../message.ts';
import type { GroupState } from '../group-state.ts';
import type { MessageQueue } from '../message-queue.ts';
import type { Followed } from './shelves.ts';

export class QueuesCopy {
  readonly #from: GroupState;
  readonly #to: GroupState;
  readonly #queues: readonly Pick<RowsCopy<unknown>, 'follow' | 'close'>[];
  readonly #outboxes = new Map<string, RowsCopy<Message>>();

  constructor(from: GroupState, to: GroupState) {
    this.#from = from;
    this.#to = to;
    const { inbox, awaitedJobs } = from.mail;
    const copyToInbox = (number: number, message: Message | undefined): void => {
      copyMessage(to.mail.inbox, number, message);
      const retry = inbox.retries.get(number);
      if (retry !== undefined) to.mail.inbox.setRetry(number, retry);
    };
    this.#queues = [
      new RowsCopy(inbox.numbered, copyToInbox, inbox.retries),
      // Jobs never change, and the oldest leave first.
      new RowsCopy(from.outbox.numbered, (number, job) =>
        job === undefined ? to.outbox.dropThrough(number, '') : to.outbox.restoreRow([number, job]),
      ),
      new RowsCopy(awaitedJobs, (number, job) =>
        job === undefined ? to.mail.awaitedJobs.delete(number) : to.mail.awaitJob(number, job),
      ),
    ];
  }

  *follow(): Generator<void> {
    const { mail } = this.#to;
    // The order of the outboxes is part of the state.
    for (const [name, { numbered }] of this.#from.mail.outboxes) {
      if (this.#outboxes.has(name)) continue;
      mail.restorers().targets([name, null]);
      const outbox = mail.outboxes.get(name) as MessageQueue;
      this.#outboxes.set(name, new RowsCopy(numbered, (...row) => copyMessage(outbox, ...row)));
    }
    for (const queue of [...this.#queues, ...this.#outboxes.values()]) yield* queue.follow();
  }

  /** To be called after the last `follow`. A group that learns its name removes the outbox for itself. */
  finish(): void {
    for (const name of this.#outboxes.keys())
      if (!this.#from.mail.outboxes.has(name)) this.#to.mail.outboxes.delete(name);
  }

  close(): void {
    for (const queue of [...this.#queues, ...this.#outboxes.values()]) queue.close();
  }
}

/** A message never changes. */
function copyMessage(queue: MessageQueue, number: number, message: Message | undefined): void {
  if (message === undefined) {
    if (queue.has(number)) queue.take(number);
  } else if (!queue.has(number)) queue.add(number, message);
}

/**
 * Copies rows in the order of their numbers. Before each row it repeats all removals, so a message that is the first of its
 * lane in the source is also the first in the copy.
 */
class RowsCopy<Value> {
  readonly #rows: Followed<Value>;
  readonly #watched: readonly Pick<Followed<unknown>, 'onChange'>[];
  readonly #put: (number: number, value: Value | undefined) => unknown;
  /** Invariant: every row below this number is copied, or noted in one of the two sets. */
  #next = 0;
  readonly #removed = new Set<number>();
  readonly #changed = new Set<number>();
  readonly #note = (number: number, isRemoved: boolean): void => {
    if (number < this.#next) (isRemoved ? this.#removed : this.#changed).add(number);
  };

  /** @param details further maps that `put` reads under the same number */
  constructor(
    rows: Followed<Value>,
    put: (number: number, value: Value | undefined) => unknown,
    ...details: Pick<Followed<unknown>, 'onChange'>[]
  ) {
    this.#rows = rows;
    this.#put = put;
    this.#watched = [rows, ...details];
  }

  /** It adds at most as many rows as there are at first, so that it ends while rows keep arriving. */
  *follow(): Generator<void> {
    for (const map of this.#watched) map.onChange = this.#note;
    for (let left = this.#rows.size; ; left--) {
      yield* this.#repeatRemovals();
      for (const number of this.#changed) {
        yield this.#copy(number, this.#changed);
        yield* this.#repeatRemovals();
      }
      const [row] = this.#rows.range(this.#next);
      if (row === undefined || left === 0) return;
      this.#next = row[0] + 1;
      this.#put(...row);
      yield;
    }
  }

  close(): void {
    for (const map of this.#watched) if (map.onChange === this.#note) map.onChange = undefined;
  }

  *#repeatRemovals(): Generator<void> {
    for (const number of this.#removed) yield this.#copy(number, this.#removed);
  }

  #copy(number: number, noted: Set<number>): void {
    noted.delete(number);
    this.#put(number, this.#rows.get(number));
  }
}
