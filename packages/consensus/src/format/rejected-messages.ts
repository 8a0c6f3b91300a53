/** Warns of invalid messages. Those of guests are reported once a minute, so that a client cannot flood the log. */
import type { ActorRef, Clock, CodedError } from '@quorate/core';
import { isFromGuest } from '@quorate/core/internal';

const quietMs = 60_000;

export class RejectedMessages {
  readonly #clock: Clock;
  readonly #warn: (line: string, error: CodedError) => void;
  #quietUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, warn: (line: string, error: CodedError) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  note(from: ActorRef, error: CodedError): void {
    if (isFromGuest(from)) {
      if (this.#clock.nowMs() < this.#quietUntilMs) return;
      this.#quietUntilMs = this.#clock.nowMs() + quietMs;
    }
    this.#warn(`a message from ${from.address} was rejected`, error);
  }
}
