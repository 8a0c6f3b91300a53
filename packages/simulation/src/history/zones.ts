/**
 * Whether groups of operations fit beside each other in time, when each group stands together in any order.
 * [GibbonsKorach]
 *
 * The *zone* of a group lies between the first completion among its operations, by when one of them must have taken
 * place, and the last invocation, before which one of them cannot have. If the completion comes first the zone is
 * *forward*: all through it the group is under way, and no other can be. Else it is *backward*: the whole group can
 * take place at any single moment in it. The groups can be ordered if and only if
 *
 * - no two forward zones overlap, and
 * - no backward zone lies inside a forward one.
 */
import { invariant } from '@quorate/core';
import { type History, NEVER } from './history.ts';
import { effectDeadline } from './unknown-outcome.ts';

/** A group whose first completion is NEVER takes no part. */
export class Zones {
  readonly firstCompletion: Int32Array;
  readonly lastInvocation: Int32Array;

  constructor(groupCount: number) {
    this.firstCompletion = new Int32Array(groupCount).fill(NEVER);
    this.lastInvocation = new Int32Array(groupCount);
  }

  canBeOrdered(): boolean {
    const forward: number[] = [];
    const backward: number[] = [];
    for (let group = 0; group < this.firstCompletion.length; group++) {
      if (this.firstCompletion[group] === NEVER) continue;
      if (this.isForward(group)) forward.push(group);
      else backward.push(group);
    }
    forward.sort((a, b) => (this.firstCompletion[a] as number) - (this.firstCompletion[b] as number));
    return this.#areDisjoint(forward) && backward.every((group) => !this.#liesInside(forward, group));
  }

  isForward(group: number): boolean {
    return (this.firstCompletion[group] as number) < (this.lastInvocation[group] as number);
  }

  /** Whether these two alone cannot be ordered. */
  contradict(one: number, other: number): boolean {
    if (this.isForward(one) && this.isForward(other)) {
      const [begin, laterBegin] = [
        this.firstCompletion[one] as number,
        this.firstCompletion[other] as number,
      ];
      return !this.#areDisjoint(begin < laterBegin ? [one, other] : [other, one]);
    }
    if (this.isForward(one)) return this.#liesInside([one], other);
    return this.isForward(other) && this.#liesInside([other], one);
  }

  /** @param forward forward zones, by where they begin */
  #areDisjoint(forward: readonly number[]): boolean {
    for (let at = 1; at < forward.length; at++) {
      const begin = this.firstCompletion[forward[at] as number] as number;
      if (begin < (this.lastInvocation[forward[at - 1] as number] as number)) return false;
    }
    return true;
  }

  /** @param forward disjoint forward zones, by where they begin */
  #liesInside(forward: readonly number[], backward: number): boolean {
    const begin = this.lastInvocation[backward] as number;
    let low = 0;
    for (let high = forward.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((this.firstCompletion[forward[middle] as number] as number) < begin) low = middle + 1;
      else high = middle;
    }
    const candidate = forward[low - 1];
    if (candidate === undefined) return false;
    return (this.firstCompletion[backward] as number) < (this.lastInvocation[candidate] as number);
  }
}

/**
 * The completion that cannot be: the history up to just before it is good, with it no longer. Such prefixes stay bad
 * however they go on, so the first is found by halving.
 * @param operations of which those that complete are looked at; all of them together are bad
 * @param isGood whether the history up to this event is
 * @returns the operation that completes there
 */
export function firstBadCompletion(
  history: History,
  operations: Int32Array,
  isGood: (horizon: number) => boolean,
): number {
  const deadline = (operation: number): number => effectDeadline(history, operation);
  const completing = operations.filter((operation) => deadline(operation) !== NEVER);
  completing.sort((a, b) => deadline(a) - deadline(b));
  let firstBad = completing.length - 1;
  for (let low = 0; low < firstBad; ) {
    const middle = (low + firstBad) >>> 1;
    if (isGood(deadline(completing[middle] as number))) low = middle + 1;
    else firstBad = middle;
  }
  const operation = completing[firstBad];
  invariant(operation !== undefined, 'a history without completions is linearizable');
  return operation;
}
