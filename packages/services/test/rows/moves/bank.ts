/** Payments to the actors of `bank.mjs`, and the check that each has counted once. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { type CollectionType, DurableActors, Jobs } from '@quorate/services';
import { expect } from 'vitest';
import { eventually, patient } from '../site.ts';

const module = new URL('./bank.mjs', import.meta.url);
export const stateMachines = { left: module, right: module };
const log = { debug() {}, info() {}, warn() {}, error() {} };
const ids = ['ada', 'é\u{1f600}\uffff\0', "o'\\x"];

type Bank = DurableActors<
  Record<'paid' | 'timed', number> & Record<'received' | 'confirmed' | 'reported', number[]>,
  {
    pay(actor: unknown): number;
    file(actor: unknown, count: number, text: string): void;
    shred(actor: unknown): void;
    papers(actor: unknown): number;
  },
  Record<'ledger' | 'papers', CollectionType<number>>
>;

export function start(options: Partial<ClusterOptions> & Pick<ClusterOptions, 'storage'>): Promise<Cluster> {
  return Cluster.start({ stateMachines, log, startTimeoutMs: patient.timeoutMs, ...options });
}

export async function openBank(cluster: Cluster, jobs?: Jobs, name = 'left'): Promise<Bank> {
  return DurableActors.open(cluster, name, (await import(module.href)).default, { ...patient, jobs });
}

export class Payments {
  readonly acknowledged = new Map(ids.map((id) => [id, 0]));

  /** One for each actor. It repeats any whose outcome is unknown. */
  async make(bank: Bank): Promise<void> {
    await Promise.all(ids.map((id) => this.#pay(bank, id)));
  }

  /** Pays until `work` has ended or calls fail. */
  async during<Result>(bank: Bank, work: Promise<Result>): Promise<Result> {
    let isOver = false;
    const loops = Promise.allSettled(
      ids.map(async (id) => {
        while (!isOver) {
          await this.#pay(bank, id);
          await new Promise((resolve) => setTimeout(resolve, 100));
        }
      }),
    );
    return work.finally(() => {
      isOver = true;
      return loops;
    });
  }

  async #pay(bank: Bank, id: string): Promise<void> {
    const next = (this.acknowledged.get(id) as number) + 1;
    expect(await bank.at(id, { ...patient, idempotencyKey: `key ${next}` }).pay()).toBe(next);
    this.acknowledged.set(id, next);
  }
}

/** Lets all waiting work finish. @param least the payments that the data has to hold */
export async function expectEachOnce(cluster: Cluster, least: ReadonlyMap<string, number>): Promise<void> {
  await using jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
  await using left = await openBank(cluster, jobs);
  await using right = await openBank(cluster, jobs, 'right');
  for (const [id, count] of least) {
    const paid = (await left.get(id, patient))?.paid ?? 0;
    expect(paid).toBeGreaterThanOrEqual(count);
    const numbers = Array.from({ length: paid }, (_, at) => at + 1);
    const repeated = numbers.map((number) =>
      left.at(id, { ...patient, idempotencyKey: `key ${number}` }).pay(),
    );
    expect(await Promise.all(repeated)).toEqual(numbers);
    await eventually(async () => {
      const state = await left.get(id, patient);
      state?.reported.sort((a, b) => a - b);
      expect(state).toMatchObject({ paid, timed: paid, confirmed: numbers, reported: numbers });
    });
    expect((await right.get(id, patient))?.received).toEqual(numbers);
    const ledger = [];
    for await (const entry of left.entries(id, 'ledger', patient)) ledger.push(entry);
    expect(ledger).toEqual(numbers.map((number) => [number, `payment ${number}`]));
  }
}
