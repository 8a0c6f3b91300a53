/** The state machines of named groups. A simulation loads no modules: it is given the definitions. */

import type { GroupMachines } from '@quorate/cluster/groups/named-groups';
import type { StateMachineDefinition } from '@quorate/consensus';
import { servedVersionsOf } from '@quorate/consensus/state/machine-versions';

/** Unlike `load`, it answers at once. */
export let definitionIn: (machines: SimulatedMachines, key: string) => StateMachineDefinition | undefined;

export class SimulatedMachines implements GroupMachines {
  static {
    definitionIn = (machines, key) => machines.#definitions.get(key);
  }

  readonly #definitions: ReadonlyMap<string, StateMachineDefinition>;

  constructor(byKey: Readonly<Record<string, StateMachineDefinition>>) {
    this.#definitions = new Map(Object.entries(byKey));
  }

  keys(): readonly string[] {
    return [...this.#definitions.keys()];
  }

  resolve(key: string): ReturnType<GroupMachines['resolve']> {
    const definition = this.#definitions.get(key);
    return (
      definition && {
        version: async () => definition.version,
        servedVersions: async () => servedVersionsOf(definition),
        supply: () => undefined,
      }
    );
  }

  /** For the option `loadMachine` of a node. */
  async load(key: string): Promise<StateMachineDefinition> {
    const definition = this.#definitions.get(key);
    if (definition === undefined) throw new Error(`there is no state machine for "${key}"`);
    return definition;
  }
}
