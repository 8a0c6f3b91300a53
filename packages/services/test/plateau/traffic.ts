/** Sends the rounds and the orders to the processes, and decides which failures a fault explains. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Failure } from '../../../cli/test/network/app-calls.ts';
import { type App, ask, type Deployment, servers } from './deployment.ts';
import { kinds, Ledger, type Write } from './ledger.ts';

const burstSize = 100;
const roundsPerBurst = 25;
/** A named job is kept for an hour after its end. */
const jobKeptMs = 3_600_000;
/** The manual names these for a process that was silent, and for a stream whose node is lost. */
const codesOfFaults = ['ERR_LEASE_EXPIRED', 'SQLITE_BUSY', 'SQLITE_ABORT'];

export class Traffic {
  readonly ledger = new Ledger();
  /** The number of calls that a fault has failed, by code. */
  readonly failures = new Map<string | undefined, number>();
  /** Whether the next payment is acknowledged without being made. */
  losesPayment = false;
  readonly #deployment: Deployment;
  /** What `takeOut` has found and removed. */
  readonly #takenOut = { keys: [] as number[], jobs: [] as number[] };
  /** The acknowledged writes before this index have been taken out, or have met a fault and stay until the end. */
  #takeOutFrom = 0;
  #allowedCodes: readonly string[] = [];
  #rounds = 0;
  #orders = 0;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  async round(): Promise<void> {
    const id = ++this.#rounds;
    const orders = id % roundsPerBurst === 0 ? this.burst() : this.#order();
    await Promise.all([orders, this.#repeatRound(id)]);
    if (id % 10 === 1 && this.#deployment.names.includes('web')) {
      const web = this.#deployment.app('web');
      if (web.isServing) this.#succeeded(web, 'trespass', await web.call('trespass'));
    }
  }

  async burst(): Promise<void> {
    await Promise.all(Array.from({ length: burstSize }, () => this.#order()));
  }

  /**
   * Keeps rounds and orders in flight from before a fault until its end. A process that does not answer holds up only
   * some of the orders.
   * @param codes what this fault may fail a call with, beyond those of all faults
   */
  async during(fault: () => Promise<unknown>, ...codes: string[]): Promise<void> {
    this.#allowedCodes = [...codesOfFaults, ...codes];
    let isOver = false;
    const repeat = async (work: () => Promise<void>): Promise<void> => {
      while (!isOver) await Promise.all([work(), sleep(250)]);
    };
    await Promise.all([
      repeat(() => this.round()),
      ...servers.map(() => repeat(() => this.#order())),
      sleep(500)
        .then(() => Promise.all([this.burst(), sleep(Math.random() * 200).then(fault)]))
        .finally(() => (isOver = true)),
    ]);
    this.#allowedCodes = [];
    this.#takeOutFrom = this.ledger.counts.acknowledged;
  }

  /**
   * Keys and jobs are in the heap of each node, so a growing number of them would look like a leak. This reads those
   * that were written since the faults, notes them for the audit, and removes them.
   */
  async takeOut(): Promise<void> {
    const writes = this.ledger.acknowledged.slice(this.#takeOutFrom);
    this.#takeOutFrom += writes.length;
    const idsOf = (wanted: Write['kind']) => writes.filter(({ kind }) => kind === wanted).map(({ id }) => id);
    const app = await this.#deployment.pick(this.#takeOutFrom, servers);
    const { keys, jobs } = await ask(app, 'takeOut', idsOf('key'), idsOf('job'));
    this.#takenOut.keys.push(...keys);
    this.#takenOut.jobs.push(...jobs);
  }

  /**
   * Returns what is wrong with the data that a process reads. Messages and entries that are on their way get a minute.
   * @param inBackup the counts of the ledger for a restored backup, which is older than anything that was taken out
   */
  async audit(app: App, inBackup?: Ledger['counts']): Promise<string[]> {
    const { keys, jobs } = inBackup === undefined ? this.#takenOut : { keys: [], jobs: [] };
    const rounds = this.ledger.sent.filter(({ kind }) => kind === 'job').map(({ id }) => id);
    for (const endMs = performance.now() + 60_000; ; await sleep(500)) {
      const found = await ask(app, 'read', rounds);
      const { paid, received, invoices } = found;
      // A message can also arrive between the reads of a balance and of its payments.
      const hasReceived = received.ids.length >= paid.ids.length && received.euros >= received.ids.length;
      const hasSettled = hasReceived && (inBackup !== undefined || paid.bills >= invoices.length);
      if (!hasSettled && performance.now() <= endMs) continue;
      const all = { ...found, keys: [...found.keys, ...keys], jobs: [...found.jobs, ...jobs] };
      return this.ledger.audit(all, inBackup);
    }
  }

  async #repeatRound(id: number): Promise<void> {
    const keptUntilMs = performance.now() + jobKeptMs;
    this.ledger.sent.push({ kind: 'job', id });
    for (let turn = id; ; turn++) {
      const app = await this.#deployment.pick(turn, servers);
      const answer = await app.call('round', id);
      if (answer.ok && answer.result) this.ledger.acknowledged.push({ kind: 'job', id, keptUntilMs });
      if (this.#succeeded(app, `round ${id}`, answer)) return;
      await sleep(250);
    }
  }

  async #order(): Promise<void> {
    const id = ++this.#orders;
    for (const [at, kind] of kinds.entries()) {
      const app = await this.#deployment.pick(id + at, kind === 'invoice' ? servers : undefined);
      const isLost = this.losesPayment && kind === 'payment';
      if (isLost) this.losesPayment = false;
      this.ledger.sent.push({ kind, id });
      if (!this.#succeeded(app, `${kind} ${id}`, await app.call('write', kind, id, isLost))) return;
      this.ledger.acknowledged.push({ kind, id });
    }
  }

  /** @throws unless the call succeeded, or a fault explains its failure */
  #succeeded(app: App, what: string, answer: { readonly ok: true } | Failure): boolean {
    if (answer.ok) return true;
    const { code, message } = answer;
    if (!app.isEnding && !this.#allowedCodes.includes(code ?? ''))
      throw new Error(`${what} failed with ${code}: ${message}`);
    this.failures.set(code, (this.failures.get(code) ?? 0) + 1);
    return false;
  }
}
