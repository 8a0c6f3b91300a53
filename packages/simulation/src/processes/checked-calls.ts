/** The calls that the simulated processes make, and the checks of their results. */
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { hasCode, messageOf } from '@quorate/core';
import { takeTime } from './simulated-claim.ts';
import { deadlineMs, type SimulatedProcess } from './simulated-process.ts';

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

const kinds = ['propose', 'read', 'wait', 'inspect'] as const;
type Kind = (typeof kinds)[number];
/** The longest pause between two calls of a kind. It is mostly much shorter, so that faults meet calls in flight. */
const pauseMsMax = 400;
const limits = { timeoutMs: deadlineMs };

export class CheckedCalls {
  readonly #violated: (what: string) => void;
  /** The position at which each acknowledged command was applied, by its id. */
  readonly #acknowledged = new Map<number, number>();
  /** For each process, when the latest successful call of each kind began. */
  readonly #succeeded = new Map<SimulatedProcess, Map<Kind, number>>();
  #lastId = 0;
  /** The greatest length that any call has returned. */
  #length = 0;

  constructor(violated: (what: string) => void) {
    this.#violated = violated;
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  /** The process makes one call of each kind after the other, for as long as it runs. */
  start(process: SimulatedProcess): void {
    for (const kind of kinds)
      this.#repeat(process, kind).catch((error: unknown) => {
        if (process.isRunning) this.#violated(`${kind} failed in ${process.name}: ${messageOf(error)}`);
      });
  }

  /** The kinds of which no call has succeeded that began after `sinceMs`. */
  missing(process: SimulatedProcess, sinceMs: number): readonly Kind[] {
    return kinds.filter((kind) => (this.#succeeded.get(process)?.get(kind) ?? -1) <= sinceMs);
  }

  /** Checks that each acknowledged command is where its result said, and that no command was applied twice. */
  async audit({ app }: SimulatedProcess): Promise<void> {
    const acknowledged = [...this.#acknowledged];
    const ids = (await app.connection.numbered<typeof idList>(0, 1).query(null, limits)) as number[];
    const twice = ids.find((id, at) => ids.indexOf(id) !== at);
    if (twice !== undefined) this.#violated(`command ${twice} was applied twice`);
    for (const [id, position] of acknowledged)
      if (ids[position - 1] !== id)
        this.#violated(`command ${id} was acknowledged at ${position}, and is lost`);
  }

  async #repeat(process: SimulatedProcess, kind: Kind): Promise<void> {
    const succeeded = this.#succeeded.get(process) ?? new Map<Kind, number>();
    this.#succeeded.set(process, succeeded);
    while (process.isRunning) {
      const beganMs = process.clock.nowMs();
      if (await this.#call(process, kind)) succeeded.set(kind, beganMs);
      await takeTime(process, process.random.chance(0.5) ? pauseMsMax : 5);
    }
  }

  /** @returns false if the call has reached a deadline that faults may exceed */
  async #call({ name, app, host, random }: SimulatedProcess, kind: Kind): Promise<boolean> {
    if (kind === 'inspect')
      return host.inspect('a').then(
        () => true,
        (error) =>
          !(hasCode(error, 'ERR_ASK_TIMEOUT') || hasCode(error, 'ERR_NO_QUORUM')) && Promise.reject(error),
      );
    const group = app.connection.numbered<typeof idList>(0, 1);
    const least = this.#length + { propose: 1, read: 0, wait: 1 + random.below(3) }[kind];
    let length: number;
    if (kind === 'propose') {
      const id = ++this.#lastId;
      length = await group.propose(id, limits);
      this.#acknowledged.set(id, length);
    } else if (kind === 'wait') length = (await group.query(least, { ...limits, wait: true })) as number;
    else {
      const consistency = random.chance(0.5) ? 'lease' : 'linearizable';
      length = (await group.query(0, { ...limits, consistency })) as number;
    }
    if (length < least)
      this.#violated(`${kind} in ${name} is stale: it returned ${length}, less than ${least}`);
    this.#length = Math.max(this.#length, length);
    return true;
  }
}
