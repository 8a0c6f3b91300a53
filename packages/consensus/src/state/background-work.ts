/** Lets a built-in state machine act on its state from the node that leads its group. On etcd, every instance leads. */
import type { Clock } from '@quorate/core';

/** The property under which a definition has its `StartBackgroundWork`. It is a symbol, because it is not offered to apps. */
export const backgroundKey: unique symbol = Symbol.for('quorate.background-work');

/** A group of durable actors without `version`, as a client on the node calls it. */
interface ReachedGroup {
  propose(command: unknown, options?: object): Promise<unknown>;
  query(query: unknown, options?: object): Promise<unknown>;
}

export interface BackgroundHost<State = unknown> {
  /** Of the group. */
  readonly name: string;
  readonly clock: Clock;
  /** Aborts when the replica no longer leads. */
  readonly signal: AbortSignal;
  /** Whether other nodes lead the group at the same time. */
  readonly isOneOfMany: boolean;
  /** See `BuiltIn.state`. It is committed, but may be outdated. */
  state(): State;
  /** Undefined if the group does not exist. @throws if it is another kind of group */
  findActors(name: string): Promise<ReachedGroup | undefined>;
  /** @throws unless this node has actors without `version` under that key */
  createActors(name: string): Promise<void>;
  nonce(): string;
  warn(message: string): void;
}

export interface BackgroundWork {
  /** Called at the start and whenever entries have been applied, so it has to be cheap. */
  review(): void;
  /** For the health. Each continues a sentence about the node. */
  problems(): readonly string[];
}

export type StartBackgroundWork = (host: BackgroundHost) => BackgroundWork;
