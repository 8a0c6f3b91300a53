/** What a fault is given, and what it returns. */
import type { ClusterFaults } from '@quorate/consensus';
import type { Random } from '@quorate/core';

/** The state of the cluster at the moment when a fault is injected. */
export interface Scene {
  /** `link` is absent with several processes. */
  readonly faults: Pick<ClusterFaults, 'kill' | 'restart' | 'pause' | 'resume' | 'partition' | 'heal'> &
    Partial<Pick<ClusterFaults, 'link'>>;
  /** Set if each member is a process of its own. */
  readonly processes?:
    | { kill(node: string): Promise<void>; restart(node: string): Promise<void> }
    | undefined;
  readonly leader: string;
  /** The other running nodes of the leader's group, in membership order. */
  readonly followers: readonly string[];
  /** All members of the cluster. Set when the leader's group may be placed on only some of them. */
  readonly members?: readonly string[] | undefined;
  /** Whether a killed node keeps its data. This is `false` with in-memory storage. */
  readonly isDurable: boolean;
  readonly random: Random;
}

/** A fault that has been injected. */
export interface Struck {
  /** The affected node or link. */
  readonly target: string;
  /** Ends the fault. It is `undefined` if the fault is permanent. */
  readonly mend: (() => Promise<void>) | undefined;
}

/** A fault that a run can schedule by name. */
export interface Fault {
  readonly name: string;
  /** A one-sentence description of the fault and of how it ends. */
  readonly sentence: string;
  /** The minimum number of nodes that the fault needs. */
  readonly nodesMin: number;
  /** Whether the fault kills a node's thread. A node with in-memory storage cannot rejoin after that. */
  readonly isKill: boolean;
  /** Sets the scene, as long before the strike as the fault lasts after it. */
  prepare?(scene: Scene): Promise<void>;
  strike(scene: Scene): Promise<Struck>;
}
