/** Sends numbered writes, and compares those that were acknowledged with those that the state machine has applied. */
import type { Audit, Sample } from '../page/messages.ts';
import type { Ledger } from './ledger.ts';
import { countMissing, NumberSet } from './number-set.ts';

export interface LedgerClient {
  write(number: number): Promise<unknown>;
  /** Has to be linearizable. */
  read(): Promise<Ledger>;
}

export class AuditedWrites {
  readonly #client: LedgerClient;
  readonly #acknowledged = new NumberSet();
  readonly #audit = { acknowledged: 0, checked: 0, lost: 0, duplicated: 0, failed: 0 };
  #sent = 0;
  #latenciesMs: number[] = [];

  constructor(client: LedgerClient) {
    this.#client = client;
  }

  get audit(): Audit {
    return { ...this.#audit };
  }

  get inFlight(): number {
    return this.#sent - this.#audit.acknowledged - this.#audit.failed;
  }

  /** Never rejects. */
  async write(): Promise<void> {
    const [number, startMs] = [this.#sent++, performance.now()];
    try {
      await this.#client.write(number);
    } catch {
      this.#audit.failed += 1;
      return;
    }
    this.#acknowledged.add(number);
    this.#audit.acknowledged += 1;
    this.#latenciesMs.push(performance.now() - startMs);
  }

  /** Checks every write since the start. A linearizable read must see all that were acknowledged before it began. */
  async check(): Promise<void> {
    const audit = this.#audit;
    const [expected, checked] = [this.#acknowledged.runs, audit.acknowledged];
    const { applied, duplicated } = await this.#client.read();
    audit.checked = checked;
    // A violation remains one, even if a later leader has the missing writes or lacks the duplicates.
    audit.lost = Math.max(audit.lost, countMissing(expected, applied));
    audit.duplicated = Math.max(audit.duplicated, duplicated);
  }

  /** The median and the 99th percentile of the writes that were acknowledged since the previous call. */
  takeLatenciesMs(): Sample['latencyMs'] {
    const sorted = this.#latenciesMs.sort((one, other) => one - other);
    this.#latenciesMs = [];
    const at = (share: number): number | null => sorted[Math.floor(share * sorted.length)] ?? null;
    return [at(0.5), at(0.99)];
  }
}
