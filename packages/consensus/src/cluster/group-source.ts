/** What a library needs of a cluster to keep its state in a group of its own. */
import type { Clock } from '@quorate/core';
import type { StateMachineDefinition } from '../state-machine.ts';
import type { Group } from './group.ts';
import type { OpenGroupOptions } from './named-groups.ts';

// biome-ignore lint/suspicious/noExplicitAny: stands for a definition of any types
type AnyDefinition = StateMachineDefinition<any, any, any, any>;

/** A `Cluster`, or a simulated one. */
export interface GroupSource {
  /** The clock of the client. */
  readonly clock: Clock;
  /** Aborted when the cluster stops. Its reason is a `CodedError` with the code `ERR_STOPPED`. */
  readonly stopped: AbortSignal;
  /** Opens the group of this name, and creates it if there is none. The same name gives the same object. */
  openGroup<D extends AnyDefinition = StateMachineDefinition>(
    name: string,
    options: OpenGroupOptions,
  ): Promise<Pick<Group<D>, 'propose' | 'query' | 'session'>>;
}
