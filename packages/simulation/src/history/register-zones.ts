/**
 * Decides registers whose writes are told apart by their values, without a search. [GibbonsKorach]
 *
 * When no value is written twice, every read names its write. A write and its reads stand together in
 * any order, so the register is linearizable if and only if no read completes before its write is invoked,
 * and these groups can be ordered by their {@link Zones}.
 *
 * A write of unknown outcome may complete at any later time, and if nobody read it, it need not have
 * happened at all.
 */
import { invariant } from '@quorate/core';
import { type History, NEVER, placesOf, READ, WRITE } from './history.ts';
import { NULL_VALUE, shownValue } from './history-value.ts';
import { effectDeadline } from './unknown-outcome.ts';
import { firstBadCompletion, Zones } from './zones.ts';

/** The group of the reads that saw the register's initial `null`: written before everything. */
const INITIAL = 0;
/** The group of a read of something that nobody wrote. */
const NOBODYS = -1;

/** The operations of one key with unique written values, each of which constrains, ascending. */
export class RegisterZones {
  readonly #history: History;
  readonly #operations: Int32Array;
  /** For each operation the group it belongs to: its write's, the initial one, or nobody's. */
  readonly #groups: Int32Array;
  /** Per group, as is {@link #zones}, for the prefix in question. */
  readonly #writeInvokedAt: Int32Array;
  readonly #zones: Zones;

  private constructor(history: History, operations: Int32Array, groups: Int32Array, groupCount: number) {
    this.#history = history;
    this.#operations = operations;
    this.#groups = groups;
    this.#writeInvokedAt = new Int32Array(groupCount);
    this.#zones = new Zones(groupCount);
  }

  /** @returns undefined where zones do not apply: something else than reads and writes, or a value written twice */
  static of(history: History, operations: Int32Array): RegisterZones | undefined {
    const { kinds, inputs, results } = history;
    const groupOfValue = new Map<number, number>([[NULL_VALUE, INITIAL]]);
    const groups = new Int32Array(operations.length);
    for (let local = 0; local < operations.length; local++) {
      const operation = operations[local] as number;
      if (kinds[operation] === READ) continue;
      const value = inputs[operation] as number;
      if (kinds[operation] !== WRITE || groupOfValue.has(value)) return undefined;
      groups[local] = groupOfValue.size;
      groupOfValue.set(value, groupOfValue.size);
    }
    for (let local = 0; local < operations.length; local++) {
      const operation = operations[local] as number;
      if (kinds[operation] !== READ) continue;
      groups[local] = groupOfValue.get(results[operation] as number) ?? NOBODYS;
    }
    return new RegisterZones(history, operations, groups, groupOfValue.size);
  }

  isLinearizable(): boolean {
    return this.#isPrefixLinearizable(NEVER);
  }

  /** @returns the operation whose completion cannot be, while everything before it can */
  firstUnplaceable(): number {
    return firstBadCompletion(this.#history, this.#operations, (horizon) =>
      this.#isPrefixLinearizable(horizon),
    );
  }

  /** @param operation as {@link firstUnplaceable} returned it */
  contradiction(operation: number): string {
    const group = this.#groups[this.#operations.indexOf(operation)] as number;
    if (group === NOBODYS) return 'which nobody wrote';
    if (!this.#gather(effectDeadline(this.#history, operation))) return 'which was not written until later';
    const { firstCompletion } = this.#zones;
    for (let other = 0; other < firstCompletion.length; other++) {
      if (other !== group && firstCompletion[other] !== NEVER && this.#zones.contradict(group, other)) {
        return `but it held ${this.#describeZone(group)} and ${this.#describeZone(other)}, never written again`;
      }
    }
    invariant(false, 'what cannot be placed contradicts some other zone');
  }

  /** Of the history up to the event `horizon`. */
  #isPrefixLinearizable(horizon: number): boolean {
    return this.#gather(horizon) && this.#zones.canBeOrdered();
  }

  /** Computes each group's zone. @returns false if a read saw what had not been written */
  #gather(horizon: number): boolean {
    const { invokedAt, kinds } = this.#history;
    const { firstCompletion, lastInvocation } = this.#zones;
    firstCompletion.fill(NEVER);
    this.#writeInvokedAt[INITIAL] = -2;
    firstCompletion[INITIAL] = -1;
    lastInvocation[INITIAL] = -2;
    for (let local = 0; local < this.#operations.length; local++) {
      const operation = this.#operations[local] as number;
      if (kinds[operation] !== WRITE) continue;
      const group = this.#groups[local] as number;
      const invocation = invokedAt[operation] as number;
      const deadline = effectDeadline(this.#history, operation);
      this.#writeInvokedAt[group] = invocation;
      lastInvocation[group] = invocation;
      firstCompletion[group] = deadline > horizon ? NEVER : deadline;
    }
    for (let local = 0; local < this.#operations.length; local++) {
      const operation = this.#operations[local] as number;
      if (kinds[operation] !== READ) continue;
      const completion = effectDeadline(this.#history, operation);
      if (completion > horizon) continue;
      const group = this.#groups[local] as number;
      if (group === NOBODYS || completion < (this.#writeInvokedAt[group] as number)) return false;
      const invocation = invokedAt[operation] as number;
      if (completion < (firstCompletion[group] as number)) firstCompletion[group] = completion;
      if (invocation > (lastInvocation[group] as number)) lastInvocation[group] = invocation;
    }
    return true;
  }

  #describeZone(group: number): string {
    const local = this.#groups.indexOf(group);
    const operation = this.#operations[local] as number;
    const { kinds, inputs, results, values } = this.#history;
    const value = shownValue(
      values.valueOf((kinds[operation] === READ ? results : inputs)[operation] as number),
    );
    const places = placesOf(this.#history);
    const { unit } = places;
    const invocation = places.placeOf(this.#zones.lastInvocation[group] as number);
    if (group === INITIAL) return `${value} until ${unit} ${invocation}`;
    const completion = places.placeOf(this.#zones.firstCompletion[group] as number);
    if (this.#zones.isForward(group)) return `${value} from ${unit} ${completion} to ${unit} ${invocation}`;
    return `${value} at some moment between ${unit}s ${invocation} and ${completion}`;
  }
}
