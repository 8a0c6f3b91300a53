/** What the app's thread knows about the only node of an instance: whether it runs, and whether it reaches the store. */

import { type ActorSystem, defineActor, type ErrorCode, type NodeId } from '@quorate/core';
import { errorToData, type NodeRuntime } from '@quorate/core/internal';
import { localNodeName } from '../../format/on-store.ts';
import type { Failure } from '../../membership/nodes.ts';
import { type OutageNotice, outageActorName } from '../../store/format/messages.ts';

export interface InstanceNodeParts {
  readonly system: Pick<ActorSystem, 'isUp' | 'restart'>;
  /** The app's own. */
  readonly runtime: Pick<NodeRuntime, 'spawn'>;
  /** Starts the node's actor in a thread that is up. It does not wait for the store. */
  readonly spawn: () => Promise<void>;
}

export class InstanceNode {
  readonly nodes: readonly NodeId[] = [localNodeName];
  readonly #parts: InstanceNodeParts;
  #restarting: Promise<void> | undefined;
  #isOpen = false;
  #failure: Failure | undefined;
  #endedOf: string | undefined;
  #outage: string | undefined;

  constructor(parts: InstanceNodeParts) {
    this.#parts = parts;
    const receive = (notice: OutageNotice): void => {
      this.#outage = notice ?? undefined;
    };
    parts.runtime.spawn(
      outageActorName,
      defineActor<OutageNotice>(() => ({ receive })),
    );
  }

  isUp(): boolean {
    return this.#parts.system.isUp(localNodeName);
  }

  isOpen(): boolean {
    return this.isUp() && this.#isOpen;
  }

  isBeginning(): boolean {
    return this.#restarting !== undefined;
  }

  async threadChanged(): Promise<void> {
    await this.#restarting?.catch(() => undefined);
  }

  /** Why the node's actor could not be started. */
  failureOf(): Failure | undefined {
    return this.#failure;
  }

  outageOf(): string | undefined {
    if (!this.isUp()) return this.#endedOf === undefined ? 'is down' : `is down (${this.#endedOf})`;
    return this.#failure ? `has failed (${this.#failure.code}: ${this.#failure.message})` : this.#outage;
  }

  noteEnd(reason: string): void {
    this.#endedOf = reason;
    this.#isOpen = false;
    this.#outage = undefined;
  }

  async open(): Promise<void> {
    this.#failure = undefined;
    try {
      await this.#parts.spawn();
      this.#isOpen = true;
    } catch (error) {
      const { code, message } = errorToData(error);
      this.#failure = { code: code as ErrorCode, message };
      throw error;
    }
  }

  /** The new thread has lost nothing, because it reads its state from the store. */
  restart(): Promise<void> {
    this.#restarting ??= this.#parts.system
      .restart(localNodeName, { respawn: false })
      .then(() => this.open())
      .finally(() => {
        this.#restarting = undefined;
      });
    return this.#restarting;
  }
}
