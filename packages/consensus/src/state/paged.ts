/** What a state machine whose state consists of pages offers to its replica. See docs/design/sql.md. */
import type { CodedError } from '@quorate/core';
import type { StateMachine, StateMachineDefinition } from '../state-machine.ts';

/** The property under which a state machine has its `Paged`. It is a symbol, because it is not offered to apps. */
export const pagedKey: unique symbol = Symbol.for('quorate.paged');

/** What the node provides. A machine in a unit test has none of it. */
export interface PagedHome {
  /** The time that a query sees. */
  wallMs?(): number;
}

export interface PagedUpgrade {
  /** The versions to go through, ascending. */
  readonly steps: readonly StateMachineDefinition[];
  /** See `Migration` for these two. */
  readonly countFrom: number;
  readonly remedy: string;
}

export interface Paged {
  home: PagedHome;
  /** A failure of this node, such as a read error. Nothing that was computed after it may leave the replica. */
  readonly fault: CodedError | undefined;
  /** Changes the state in place. @returns the machine of the last version */
  upgrade(upgrade: PagedUpgrade): StateMachine<unknown, unknown, unknown, unknown>;
  /** Throws what `upgrade` would throw, and changes nothing. */
  tryUpgrade(upgrade: PagedUpgrade): void;
}
