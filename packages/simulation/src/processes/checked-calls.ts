/** The calls that the simulated processes make, and the checks of their results. */
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { hasCode, messageOf } from '@quorate/core';
import { type AppThread, deadlineMs } from './app-thread.ts';

/** A command appends its id and returns the new length. A query waits for a length; `null` returns all ids. */
export const idList = defineStateMachine<number, number | null, number, number | number[]>(
  { version: 1 },
  () => {
    let ids: number[] = [];
    return {
      apply(id, { notify }) {
        notify('grown');
        return ids.push(id);
      },
      query(length) {
        if (length === null) return [...ids];
        return ids.length >= length ? ids.length : new NotYet('grown');
      },
      snapshot: () => [...ids],
      restore(saved) {
        ids = [...(saved as number[])];
      },
    };
  },
);

/** A `read` has either consistency, so it may wait for a quorum. A `lease` read never holds up the next one for that. */
type Kind = 'propose' | 'read' | 'lease' | 'wait' | 'inspect';

export interface CallPlan {
  readonly group: number;
  readonly kinds: readonly Kind[];
  /** The longest pause between two calls of a kind. It is mostly much shorter, so that faults meet calls in flight. */
  readonly pauseMsMax: number;
}

const usualPlan: CallPlan = { group: 0, kinds: ['propose', 'read', 'wait', 'inspect'], pauseMsMax: 400 };
const limits = { timeoutMs: deadlineMs };

export class CheckedCalls {
  readonly #violated: (what: string) => void;
  readonly #plan: CallPlan;
  /** How to end each pause in progress. */
  readonly #pauses = new Map<() => void, AppThread>();
  /** The position at which each acknowledged command was applied, by its id. */
  readonly #acknowledged = new Map<number, number>();
  /** For each process, when the latest successful call of each kind began. */
  readonly #succeeded = new Map<AppThread, Map<Kind, number>>();
  #lastId = 0;
  /** The greatest length that any call has returned. */
  #length = 0;

  constructor(violated: (what: string) => void, plan = usualPlan) {
    this.#plan = plan;
    this.#violated = violated;
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  /** The process makes one call of each kind after the other, for as long as it runs. */
  start(process: AppThread): void {
    for (const kind of this.#plan.kinds)
      this.#repeat(process, kind).catch((error: unknown) => {
        if (process.isRunning) this.#violated(`${kind} failed in ${process.name}: ${messageOf(error)}`);
      });
  }

  /** Ends all pauses within `withinMs`, so that even rare calls meet a fault. */
  hurry(withinMs: number): void {
    for (const [end, { clock, random }] of this.#pauses) clock.after(random.next() * withinMs, end);
  }

  /** The kinds of which no call has succeeded that began after `sinceMs`. */
  missing(process: AppThread, sinceMs: number): readonly Kind[] {
    return this.#plan.kinds.filter((kind) => (this.#succeeded.get(process)?.get(kind) ?? -1) <= sinceMs);
  }

  /** Checks that each acknowledged command is where its result said, and that no command was applied twice. */
  async audit({ app }: AppThread): Promise<void> {
    const acknowledged = [...this.#acknowledged];
    const ids = (await app.connection
      .numbered<typeof idList>(this.#plan.group, 1)
      .query(null, limits)) as number[];
    const twice = ids.find((id, at) => ids.indexOf(id) !== at);
    if (twice !== undefined) this.#violated(`command ${twice} was applied twice`);
    for (const [id, position] of acknowledged)
      if (ids[position - 1] !== id)
        this.#violated(`command ${id} was acknowledged at ${position}, and is lost`);
  }

  async #repeat(process: AppThread, kind: Kind): Promise<void> {
    const succeeded = this.#succeeded.get(process) ?? new Map<Kind, number>();
    this.#succeeded.set(process, succeeded);
    while (process.isRunning) {
      const beganMs = process.clock.nowMs();
      if (await this.#call(process, kind)) succeeded.set(kind, beganMs);
      await this.#pause(process);
    }
  }

  #pause(process: AppThread): Promise<void> {
    const { clock, random } = process;
    const msMax = random.chance(0.5) ? this.#plan.pauseMsMax : 5;
    return new Promise((resolve) => {
      const end = (): void => {
        this.#pauses.delete(end);
        resolve();
      };
      this.#pauses.set(end, process);
      clock.after(random.next() * msMax, end);
    });
  }

  /** @returns false if the call has reached a deadline that faults may exceed */
  async #call({ name, app, host, random }: AppThread, kind: Kind): Promise<boolean> {
    if (kind === 'inspect')
      return host.inspect('a').then(
        () => true,
        (error) =>
          !(hasCode(error, 'ERR_ASK_TIMEOUT') || hasCode(error, 'ERR_NO_QUORUM')) && Promise.reject(error),
      );
    const group = app.connection.numbered<typeof idList>(this.#plan.group, 1);
    const least = this.#length + { propose: 1, read: 0, lease: 0, wait: 1 + random.below(3) }[kind];
    let length: number;
    if (kind === 'propose') {
      const id = ++this.#lastId;
      length = await group.propose(id, limits);
      this.#acknowledged.set(id, length);
    } else if (kind === 'wait') length = (await group.query(least, { ...limits, wait: true })) as number;
    else {
      const consistency = kind === 'lease' || random.chance(0.5) ? 'lease' : 'linearizable';
      length = (await group.query(0, { ...limits, consistency })) as number;
    }
    if (length < least)
      this.#violated(`${kind} in ${name} is stale: it returned ${length}, less than ${least}`);
    this.#length = Math.max(this.#length, length);
    return true;
  }
}
