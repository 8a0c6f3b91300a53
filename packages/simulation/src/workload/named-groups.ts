/** The groups that a workload opens by name. They exist from the start, and all run the same state machine. */
import type { OpenGroupOptions, OpenNodeOptions } from '@quorate/consensus';
import { optionInvalid } from '@quorate/core';
import { type AnyDefinition, type ClusterSimulationOptions, checkAmong } from './options.ts';

export class NamedGroups {
  /** What the nodes are opened with: the first group, and one for each key. */
  readonly ofNodes: Required<Pick<OpenNodeOptions, 'groups' | 'machine'>>;
  /** The numbers of the groups that were opened. */
  readonly numbers = new Map<string, number>();
  readonly #keys: readonly string[];

  constructor({ stateMachine, stateMachines = {} }: ClusterSimulationOptions<AnyDefinition>) {
    this.#keys = Object.keys(stateMachines);
    const [machine, other] = new Set([stateMachine ?? [], Object.values(stateMachines)].flat());
    if (machine === undefined || other !== undefined)
      throw optionInvalid('stateMachines', this.#keys, 'one definition for all groups');
    this.ofNodes = { groups: 1 + this.#keys.length, machine };
  }

  /** @returns the number of the group */
  async open(name: string, { stateMachine }: OpenGroupOptions): Promise<number> {
    checkAmong('stateMachine', [stateMachine instanceof URL ? name : stateMachine], this.#keys);
    const number = this.numbers.get(name) ?? this.numbers.size + 1;
    if (number > this.#keys.length) throw optionInvalid('name', name, [...this.numbers.keys()].join(', '));
    this.numbers.set(name, number);
    return number;
  }
}
