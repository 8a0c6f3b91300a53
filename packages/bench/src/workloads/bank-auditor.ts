/** Checks a bank: the balances of each branch add up to zero in every read, and each transfer happened once. */
import type { Outcome } from '../measurement/load/workload.ts';
import type { Verdict, WriteAudit } from '../measurement/result.ts';

/** `payments` counts the transfers from the account: one that is lost or doubled as a whole leaves the sum right. */
export type Account = readonly [balance: number, payments: number];

export class BankAuditor {
  /** How many transfers of each branch ended so. */
  readonly #transfers: Record<'ok' | 'unknown', Uint32Array>;
  readonly #audit = { acknowledged: 0, lost: 0, doubled: 0, contradicted: 0 };
  #reads = 0;
  #wrongReads = 0;
  #firstWrong: string | undefined;

  constructor(branches: number) {
    this.#transfers = { ok: new Uint32Array(branches), unknown: new Uint32Array(branches) };
  }

  transferEnded(branch: number, outcome: Outcome): void {
    if (outcome === 'failed') return;
    const counts = this.#transfers[outcome];
    counts[branch] = (counts[branch] as number) + 1;
  }

  read(branch: number, accounts: readonly Account[]): void {
    const sum = accounts.reduce((total, [balance]) => total + balance, 0);
    this.#reads += 1;
    if (sum === 0) return;
    this.#wrongReads += 1;
    this.#firstWrong ??= `the SUM of branch ${branch} was ${sum} instead of 0`;
  }

  /** Once for each branch. A transfer that took effect though it was reported as failed counts as doubled. */
  readAtEnd(branch: number, accounts: readonly Account[]): void {
    this.read(branch, accounts);
    const made = accounts.reduce((total, [, payments]) => total + payments, 0);
    const acknowledged = this.#transfers.ok[branch] as number;
    this.#audit.acknowledged += acknowledged;
    this.#audit.lost += Math.max(acknowledged - made, 0);
    this.#audit.doubled += Math.max(made - acknowledged - (this.#transfers.unknown[branch] as number), 0);
  }

  get audit(): WriteAudit {
    return this.#audit;
  }

  verdict(): Verdict {
    if (this.#firstWrong === undefined) return { verified: true };
    const verdictNote = `${this.#firstWrong} (${this.#wrongReads} of ${this.#reads} audits at fault)`;
    return { verified: false, verdictNote };
  }
}
