/** Draws work for `lists.mjs`, and judges its history. It goes in rounds with new actors, so that many of those are absent. */
import type { Random } from '@quorate/core';
import { checkListAppend, type ListOperation, type ListTransaction } from '@quorate/simulation/histories';
import { upTo } from '../../../../core/test/sequences.ts';

interface Step {
  readonly id: string;
  /** `delay` lets a timer append the value, and `send` a message to the actor `to`. */
  readonly does: 'read' | 'append' | 'delay' | 'send';
  readonly value: number;
  readonly to: string;
}

interface Work {
  readonly kind: 'transaction' | 'call' | 'get' | 'query';
  readonly steps: readonly Step[];
  readonly declines?: boolean;
}

export interface Performer {
  readonly hasTransactions: boolean;
  perform(work: Work, options: object): Promise<number[][]>;
}

type Outcome = ListTransaction['outcome'];

const [actorsPerRound, workPerRound] = [5, 30];
const kinds = ['transaction', 'transaction', 'transaction', 'transaction', 'call', 'get', 'query'] as const;
const doings = ['read', 'read', 'read', 'append', 'append', 'append', 'delay', 'send'] as const;
const refusals = ['ERR_NO_QUORUM', 'ERR_OVERLOADED', 'ERR_UPGRADE_PENDING'];
const doubts = ['ERR_OUTCOME_UNKNOWN', 'ERR_STOPPED'];
const patient = { timeoutMs: 60_000 };

const idsIn = (round: number) => upTo(actorsPerRound).map((at) => `${round}/${at}`);
const reading = (id: string): Step => ({ id, does: 'read', value: 0, to: id });
const targetOf = ({ id, does, to }: Step) => (does === 'send' ? to : id);

export class ListLoad {
  /** By the kind of work, and its outcome or error. */
  readonly counts: Record<string, number> = {};
  readonly #history: ListTransaction[] = [];
  readonly #writers: { readonly steps: readonly Step[]; readonly outcome: Outcome }[] = [];
  readonly #violations: string[] = [];
  readonly #sleep: (ms: number) => Promise<unknown>;
  #drawn = 0;
  #values = 0;
  #events = 0;

  constructor(sleep: (ms: number) => Promise<unknown>) {
    this.#sleep = sleep;
  }

  /** Work with a key is tried up to three times, and sometimes again after it has succeeded. */
  async performOne(random: Random, anyPerformer: () => Performer): Promise<void> {
    let performer = anyPerformer();
    const work = this.#draw(random, performer.hasTransactions);
    const hasKey = (work.kind === 'transaction' || work.kind === 'call') && random.chance(0.4);
    const options = { timeoutMs: 2_000, ...(hasKey && { idempotencyKey: `${this.#drawn}` }) };
    const invokedAt = this.#events++;
    let outcome: Outcome = 'failed';
    for (let attempts = hasKey ? 3 : 1; attempts > 0; attempts--) {
      try {
        const seen = await performer.perform(work, options);
        this.#record(work, 'ok', invokedAt, seen);
        if (hasKey && random.chance(0.3)) await this.#repeat(performer, work, options, seen);
        return;
      } catch (error) {
        if (this.#mayHaveCounted(work, error as Error)) outcome = 'unknown';
      }
      const next = anyPerformer();
      if (next.hasTransactions) performer = next;
    }
    this.#record(work, outcome, invokedAt, []);
  }

  /** To be called when no work is in flight. */
  async violations(reader: Performer): Promise<string[]> {
    let halves = await this.#halves(reader);
    // Timers and messages may still be on their way.
    for (let waits = 0; waits < 60 && halves.length > 0; waits++) {
      await this.#sleep(1_000);
      halves = await this.#halves(reader);
    }
    const verdict = checkListAppend(this.#history);
    const anomalies = verdict.serializable ? [] : [`${verdict.anomaly}: ${verdict.explanation}`];
    return [...this.#violations, ...anomalies, ...halves];
  }

  #draw(random: Random, hasTransactions: boolean): Work {
    const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)] as Item;
    const ids = idsIn(Math.ceil(++this.#drawn / workPerRound));
    const kind = pick(kinds.filter((one) => hasTransactions || one !== 'transaction'));
    if (kind === 'query') return { kind, steps: ids.map(reading) };
    if (kind === 'get') return { kind, steps: [reading(pick(ids))] };
    const left = [...ids];
    const steps = upTo(kind === 'call' ? 1 : 2 + random.below(2)).map(() => {
      const [id = ''] = left.splice(random.below(left.length), 1);
      return { id, does: pick(doings), value: ++this.#values, to: pick(ids) };
    });
    return { kind, steps, declines: kind === 'transaction' && random.chance(0.1) };
  }

  async #repeat(performer: Performer, work: Work, options: object, seen: number[][]): Promise<void> {
    const again = await performer.perform(work, options).catch((error: Error) => {
      this.#mayHaveCounted(work, error);
      return seen;
    });
    if (JSON.stringify(again) !== JSON.stringify(seen))
      this.#violations.push('a repetition got another answer');
  }

  #mayHaveCounted({ kind, declines }: Work, { code = '', message }: Error & { code?: string }): boolean {
    this.#count(`${kind} ${code}`);
    if (refusals.includes(code) || (declines && message === 'declined')) return false;
    if (!doubts.includes(code)) this.#violations.push(`${code}: ${message}`);
    return true;
  }

  #record({ kind, steps }: Work, outcome: Outcome, invokedAt: number, seen: number[][]): void {
    const completedAt = this.#events++;
    const operations: ListOperation[] = seen.map((value, at) => ({
      f: 'read',
      key: steps[at]?.id ?? '',
      value,
    }));
    const writing = steps.filter(({ does }) => does !== 'read');
    for (const step of writing) {
      const append = { f: 'append', key: targetOf(step), value: step.value } as const;
      if (step.does === 'append') operations.push(append);
      // A timer or a message takes effect at some later time.
      else
        this.#history.push({
          operations: [append],
          outcome: outcome === 'ok' ? 'unknown' : outcome,
          invokedAt,
          completedAt,
        });
    }
    this.#history.push({ operations, outcome, invokedAt, completedAt });
    this.#writers.push({ steps: writing, outcome });
    this.#count(`${kind} ${outcome}`);
  }

  /** Reads every list. @returns the work of which only a part has taken effect */
  async #halves(reader: Performer): Promise<string[]> {
    const found = new Set<number>();
    for (const round of upTo(Math.ceil(this.#drawn / workPerRound))) {
      const work = { kind: 'query', steps: idsIn(round).map(reading) } as const;
      const invokedAt = this.#events++;
      const seen = await reader.perform(work, patient);
      this.#record(work, 'ok', invokedAt, seen);
      for (const value of seen.flat()) found.add(value);
    }
    return this.#writers.flatMap(({ steps, outcome }) => {
      const missing = steps.filter(({ value }) => !found.has(value));
      const isWhole = missing.length === 0 || (outcome !== 'ok' && missing.length === steps.length);
      return isWhole ? [] : `work with the outcome ${outcome} lacks ${JSON.stringify(missing)}`;
    });
  }

  #count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }
}
