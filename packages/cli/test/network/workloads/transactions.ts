/** Transactions that read and append to lists in several shards, checked for strict serializability. */
import { writeFile } from 'node:fs/promises';
import { checkListAppend, type ListOperation, type ListTransaction } from '@quorate/simulation/histories';
import { mayHaveHappened } from '../app-calls.ts';
import { type Caller, type FinalCall, KeyWindow, patient, type Workload } from './workload.ts';

export class Transactions implements Workload {
  readonly name = 'transactions';
  readonly achievements = ['transactions', 'transactions across shards'];
  readonly #history: ListTransaction[] = [];
  readonly #window = new KeyWindow(5, 30);
  #lastValue = 0;

  async step({ random, limit, call, count }: Caller): Promise<void> {
    const operations = Array.from({ length: 1 + random.below(4) }, (): ListOperation => {
      const key = `list/${this.#window.draw(random)}`;
      return random.chance(0.5)
        ? { f: 'append', key, value: ++this.#lastValue }
        : { f: 'read', key, value: [] };
    });
    const invokedAt = performance.now();
    const answer = await call('transact', operations, limit);
    const times = { invokedAt, completedAt: performance.now() };
    if (!answer.ok) {
      this.#history.push({ operations, outcome: mayHaveHappened(answer) ? 'unknown' : 'failed', ...times });
      return;
    }
    this.#history.push({ operations: answer.result.seen, outcome: 'ok', ...times });
    count('transactions');
    if (answer.result.shards > 1) count('transactions across shards');
  }

  async finish(call: FinalCall): Promise<void> {
    const invokedAt = performance.now();
    const reads = this.#window.all.map(
      (key): ListOperation => ({ f: 'read', key: `list/${key}`, value: [] }),
    );
    const { seen } = await call('transact', reads, patient);
    this.#history.push({ operations: seen, outcome: 'ok', invokedAt, completedAt: performance.now() });
  }

  check(): string[] {
    const verdict = checkListAppend(this.#history);
    return verdict.serializable ? [] : [`${verdict.anomaly}: ${verdict.explanation}`];
  }

  save(path: string): Promise<void> {
    return writeFile(`${path}.json`, JSON.stringify(this.#history));
  }
}
