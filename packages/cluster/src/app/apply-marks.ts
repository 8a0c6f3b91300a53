/** Tells in which command of the app's state machines a node of this process is, or has ended. */
import { describeGroup } from '@quorate/consensus/format/names';
import { newApplyMark, readApplyMark } from '@quorate/consensus/state/apply-mark';
import type { NodeId } from '@quorate/core';

export const stoppingCommandAdvice = 'see "A command that hangs or exits" in the runbook';

export class ApplyMarks {
  readonly #marks = new Map<NodeId, SharedArrayBuffer>();
  readonly #nameOf: (group: number) => string | undefined;

  constructor(nameOf: (group: number) => string | undefined) {
    this.#nameOf = nameOf;
  }

  /** @returns the memory for a new thread of the node */
  add(node: NodeId): SharedArrayBuffer {
    const mark = newApplyMark();
    this.#marks.set(node, mark);
    return mark;
  }

  /** The node's thread has ended. @returns its last {@link placeOf} */
  remove(node: NodeId): string | undefined {
    const place = this.placeOf(node);
    this.#marks.delete(node);
    return place;
  }

  /** Such as `in apply() of the state machine of group 3, at position 7`. Undefined outside the app's code. */
  placeOf(node: NodeId): string | undefined {
    const mark = this.#marks.get(node);
    const applying = mark && readApplyMark(mark);
    if (applying === undefined) return undefined;
    const { method, group, position } = applying;
    const where = describeGroup(this.#nameOf(group) ?? group);
    return `in ${method}() of the state machine of ${where}, ${method === 'wake' ? 'after' : 'at'} position ${position}`;
  }

  /** For the error of a call that has missed its deadline. */
  get note(): string | undefined {
    for (const node of this.#marks.keys()) {
      const place = this.placeOf(node);
      if (place !== undefined) return `${node} is ${place}`;
    }
    return undefined;
  }
}
