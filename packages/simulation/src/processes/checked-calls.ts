/** The calls that the simulated processes make, and the checks of their results. */

import type { Group } from '@quorate/cluster';
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { hasCode, invariant, messageOf } from '@quorate/core';
import type { Process } from '../world/process.ts';

/** A command appends its id and returns the new length. A query waits for a length; `null` returns all ids. */
const idList = defineStateMachine<number, number | null, number, number | number[]>({ version: 1 }, () => {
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
});

export const stateMachine = new URL('simulated:ids');
export const modules = { [stateMachine.href]: idList };

/** Longer than the faults of a run last. */
export const deadlineMs = 300_000;

/** A `read` has either consistency, so it may wait for a quorum. A `lease` read never holds up the next one for that. */
type Kind = 'propose' | 'read' | 'lease' | 'wait' | 'inspect';

export interface CallPlan {
  /** Its number, or the name of a group with the key `ids`. */
  readonly group: number | string;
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
  readonly #pauses = new Map<() => void, Process>();
  /** The position at which each acknowledged command was applied, by its id. */
  readonly #acknowledged = new Map<number, number>();
  /** For each process, when the latest successful call of each kind began. */
  readonly #succeeded = new Map<Process, Map<Kind, number>>();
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
  start(process: Process): void {
    for (const kind of this.#plan.kinds)
      this.#repeat(process, kind).catch((error: unknown) => {
        if (process.isActive) this.#violated(`${kind} failed in ${process.name}: ${messageOf(error)}`);
      });
  }

  /** Ends all pauses within `withinMs`, so that even rare calls meet a fault. */
  hurry(withinMs: number): void {
    for (const [end, { clock }] of this.#pauses) clock.after(clock.random.next() * withinMs, end);
  }

  /** The kinds of which no call has succeeded that began after `sinceMs`. */
  missing(process: Process, sinceMs: number): readonly Kind[] {
    return this.#plan.kinds.filter((kind) => (this.#succeeded.get(process)?.get(kind) ?? -1) <= sinceMs);
  }

  /** Checks that each acknowledged command is where its result said, and that no command was applied twice. */
  async audit(process: Process): Promise<void> {
    const acknowledged = [...this.#acknowledged];
    const ids = (await (await this.#groupIn(process)).query(null, limits)) as number[];
    const twice = ids.find((id, at) => ids.indexOf(id) !== at);
    if (twice !== undefined) this.#violated(`command ${twice} was applied twice`);
    for (const [id, position] of acknowledged)
      if (ids[position - 1] !== id)
        this.#violated(`command ${id} was acknowledged at ${position}, and is lost`);
  }

  async #groupIn(process: Process): Promise<Group<typeof idList>> {
    const { group } = this.#plan;
    const cluster = clusterOf(process);
    return typeof group === 'number'
      ? cluster.group(group)
      : cluster.openGroup(group, { stateMachine: 'ids', ...limits });
  }

  async #repeat(process: Process, kind: Kind): Promise<void> {
    const succeeded = this.#succeeded.get(process) ?? new Map<Kind, number>();
    this.#succeeded.set(process, succeeded);
    const group = await this.#groupIn(process);
    while (process.isActive) {
      const beganMs = process.clock.kernel.world.time.nowMs;
      if (await this.#call(process, group, kind)) succeeded.set(kind, beganMs);
      await this.#pause(process);
    }
  }

  #pause(process: Process): Promise<void> {
    const { clock } = process;
    const { random } = clock;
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
  async #call(process: Process, group: Group<typeof idList>, kind: Kind): Promise<boolean> {
    const { random } = process.clock;
    if (kind === 'inspect')
      return clusterOf(process)
        .inspect('a')
        .then(
          () => true,
          (error) =>
            !(hasCode(error, 'ERR_ASK_TIMEOUT') || hasCode(error, 'ERR_NO_QUORUM')) && Promise.reject(error),
        );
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
      this.#violated(`${kind} in ${process.name} is stale: it returned ${length}, less than ${least}`);
    this.#length = Math.max(this.#length, length);
    return true;
  }
}

export function clusterOf(process: Process | undefined): NonNullable<Process['cluster']> {
  invariant(process?.cluster !== undefined, 'the process has started');
  return process.cluster;
}
