/** The app's own state machine. Each deposit counts exactly once, under whichever version it is sent and applied. */
import { writeFile } from 'node:fs/promises';
import { mayHaveHappened } from '../app-calls.ts';
import { until } from '../until.ts';
import { CounterHistory } from './counter-history.ts';
import { type Caller, type FinalCall, patient, type Workload } from './workload.ts';

export class Deposits implements Workload {
  readonly name = 'deposits';
  readonly achievements = ['deposits', 'balances'];
  readonly #balance = new CounterHistory('the balance');

  async step({ random, limit, call, count }: Caller): Promise<void> {
    if (random.chance(0.5)) {
      const read = this.#balance.reading();
      const answer = await call('balance', limit);
      if (!answer.ok) return;
      read(answer.result);
      return count('balances');
    }
    const raised = this.#balance.raising();
    const answer = await call('deposit', limit);
    if (!answer.ok) return raised(mayHaveHappened(answer) ? 'unknown' : 'failed');
    raised(answer.result);
    count('deposits');
  }

  async finish(call: FinalCall): Promise<void> {
    this.#balance.reading()(await call('balance', patient));
    for (const node of (await call('status')).members) {
      await until(`the replica on ${node} to agree`, async () => {
        const own = await call('balance', { ...patient, node, consistency: 'eventual' });
        const agreed = await call('balance', patient);
        return own !== agreed && `it has ${own}, and the leader ${agreed}`;
      });
    }
  }

  check(): string[] {
    return this.#balance.problems;
  }

  save(path: string): Promise<void> {
    return writeFile(`${path}.json`, JSON.stringify(this.#balance.problems));
  }
}
