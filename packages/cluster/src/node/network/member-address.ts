/** Chooses between the address that the options give for a member and the one that the cluster reports for it. */

/**
 * The address from the options is tried first, and the two take turns while attempts fail. The handshake checks the name
 * and the cluster, so an outdated address does no harm.
 */
export class MemberAddress {
  readonly #configured: string | undefined;
  #reported: string;
  #reached: string | undefined;
  /**
   * The address that the member gave as its own when it first answered at the configured one. If the two differ, the
   * options name a proxy or a tunnel. The member has not moved then, and its own address may not even be routed from here.
   */
  #behindConfigured: string | undefined;
  #hasConfiguredFailed = false;

  constructor(configured: string | undefined, reported: string) {
    this.#configured = configured;
    this.#reported = reported;
  }

  /** The address to show and to pass on. One from the options gives way only to one that has worked. */
  get known(): string {
    return this.#configured === undefined ? this.#reported : (this.#reached ?? this.#configured);
  }

  /** The address for the next attempt. */
  get next(): string {
    const mayHaveMoved = this.#hasConfiguredFailed && this.#reported !== this.#behindConfigured;
    return this.#configured === undefined || mayHaveMoved ? this.#reported : this.#configured;
  }

  report(address: string): void {
    this.#reported = address;
  }

  /** @param own the address that the member has given in its answer */
  reachedAt(address: string, own: string): void {
    this.#reached = address;
    if (address !== this.#configured) return;
    this.#hasConfiguredFailed = false;
    this.#behindConfigured ??= own;
  }

  failedAt(address: string): void {
    this.#hasConfiguredFailed = address === this.#configured;
  }
}
