/** Checks locks as a guarded resource would see them: one holder at a time, each with a higher token than the last. */
import type { Verdict } from '../measurement/result.ts';

export interface Grant {
  readonly token: number;
  /** Aborted when the holder was told that it may have lost the lock. From then on it does not count as a holder. */
  readonly signal: Pick<AbortSignal, 'aborted'>;
}

export class ExclusionMonitor {
  readonly #holders = new Map<string, Grant>();
  readonly #highestTokens = new Map<string, number>();
  #grants = 0;
  #violations = 0;
  #firstViolation: string | undefined;

  entered(name: string, grant: Grant): void {
    if (grant.signal.aborted) return;
    const { token } = grant;
    const holder = this.#holders.get(name);
    const highest = this.#highestTokens.get(name) ?? 0;
    if (holder !== undefined && !holder.signal.aborted)
      this.#violated(`${name} had TWO HOLDERS, with the tokens ${holder.token} and ${token}`);
    else if (!(token > highest))
      this.#violated(`the token of ${name} did NOT GROW: ${token} after ${highest}`);
    this.#grants += 1;
    this.#holders.set(name, grant);
    this.#highestTokens.set(name, Math.max(token, highest));
  }

  /** To be called before the release is sent: the next grant may arrive before the answer to it. */
  left(name: string, grant: Grant): void {
    if (this.#holders.get(name) === grant) this.#holders.delete(name);
  }

  verdict(): Verdict {
    if (this.#grants === 0) return { verified: null, verdictNote: 'no lock was granted' };
    if (this.#violations === 0) return { verified: true };
    const verdictNote = `${this.#firstViolation} (${this.#violations} of ${this.#grants} grants at fault)`;
    return { verified: false, verdictNote };
  }

  #violated(how: string): void {
    this.#violations += 1;
    this.#firstViolation ??= how;
  }
}
