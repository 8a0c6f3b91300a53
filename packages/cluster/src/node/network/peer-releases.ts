/** Refuses the links to members whose release is too old, and remembers that for as long as they are reachable. */
import type { Clock, CodedError, NodeId } from '@quorate/core';
import type { Hello } from '@quorate/core/internal';
import { floorErrorOf } from '../../format/peer-floor.ts';

/** Members dial at least once a second, so one that has not been refused for this long has stopped or is cut off. */
const reachableMs = 5_000;

export class PeerReleases {
  readonly #clock: Clock;
  readonly #refusals = new Map<NodeId, { readonly error: CodedError; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The error for a member that is too old and still reachable, if there is one. */
  get refusal(): CodedError | undefined {
    for (const { error, atMs } of this.#refusals.values())
      if (this.#clock.nowMs() - atMs < reachableMs) return error;
    return undefined;
  }

  /** @throws CodedError ERR_INCOMPATIBLE */
  admit(hello: Hello): void {
    const error = floorErrorOf(hello, `member ${hello.name}`);
    if (error === undefined) return void this.#refusals.delete(hello.name);
    this.#refusals.set(hello.name, { error, atMs: this.#clock.nowMs() });
    throw error;
  }
}
