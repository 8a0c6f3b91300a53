/**
 * Delivers tokens to the waiting requests of one lease. One query waits for all of them, since a query that waits is a
 * request of its own to the leader.
 */
import { Call } from '../client/call.ts';
import type { Receiver } from '../client/outcome.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { RenewedMap } from '../collections/renewed-map.ts';
import type { GrantRows } from '../format/message.ts';

export class Grants {
  readonly #group: ServiceGroup;
  readonly #lease: number;
  /** By number: the token, or 0. A grant can arrive before the response to its acquire, and is reported only once. */
  readonly #expected = new RenewedMap<number, number>();
  readonly #waiters = new RenewedMap<number, Receiver<number>>();
  #latestToken = 0;
  #fencedThrough = 0;
  /** Set while any request is waiting. */
  #asking: Call | undefined;

  constructor(group: ServiceGroup, lease: number) {
    this.#group = group;
    this.#lease = lease;
  }

  /** To be called before the request is sent. */
  expect(number: number): void {
    this.#expected.set(number, 0);
  }

  /** For a request that is in the queue. It is not notified if it has been forgotten in the meantime. */
  wait(number: number, receiver: Receiver<number>): void {
    const token = this.#expected.get(number);
    if (token === undefined) return;
    if (token !== 0) return receiver.resolve(token);
    this.#waiters.set(number, receiver);
    if (this.#asking === undefined) void this.#ask();
  }

  /** Whether an earlier holder may still have been committing jobs when this token was reported. */
  mayBeFenced(token: number): boolean {
    return token <= this.#fencedThrough;
  }

  /** To be called however the request ends. */
  forget(number: number): void {
    this.#expected.delete(number);
    this.#waiters.delete(number);
    if (this.#waiters.size > 0) return;
    this.#asking?.abort(undefined);
    this.#asking = undefined;
  }

  async #ask(): Promise<void> {
    const call = new Call(this.#group.clock, {});
    this.#asking = call;
    try {
      while (this.#asking === call && this.#waiters.size > 0)
        this.#tell(await this.#group.waitFor<GrantRows>(['grants', this.#lease, this.#latestToken], call));
    } catch (error) {
      if (this.#asking === call) for (const waiter of this.#waiters.values()) waiter.reject(error);
    }
    if (this.#asking === call) this.#asking = undefined;
  }

  #tell([numbers, tokens, mayBeFenced]: GrantRows): void {
    if (mayBeFenced) this.#fencedThrough = Math.max(this.#fencedThrough, tokens.at(-1) ?? 0);
    for (const [at, number] of numbers.entries()) {
      const token = tokens[at] as number;
      this.#latestToken = Math.max(this.#latestToken, token);
      if (this.#expected.get(number) === undefined) continue;
      this.#expected.set(number, token);
      this.#waiters.get(number)?.resolve(token);
      this.#waiters.delete(number);
    }
  }
}
