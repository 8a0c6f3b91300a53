/** Checks a simulated cluster after every step: the safety properties of each group and epoch. Also records who led when. */

import type { Reign } from '@quorate/consensus';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import type { NodeId } from '@quorate/core';
import { EpochInvariants, type EpochNodeView } from './epoch-invariants.ts';
import type { WatchedNode } from './simulated-node.ts';

/** A node that was seen to lead. */
export interface SeenLeader {
  readonly node: NodeId;
  readonly epoch: number;
  readonly reign: Reign;
}

type Watched = { readonly nodes: readonly WatchedNode[]; readonly group: number };
type EpochRun = OpenedReplica['replica']['run'];

export class SafetyWatch {
  readonly #cluster: Watched;
  readonly #groups = new Map<number, GroupWatch>();
  readonly #led: (leader: SeenLeader, group: number) => void;

  /** @param led called for each new leader of any group */
  constructor(cluster: Watched, led: (leader: SeenLeader, group: number) => void = () => undefined) {
    this.#cluster = cluster;
    this.#led = led;
  }

  /** What was seen of a group; by default of the one that clients talk to. */
  of(group: number = this.#cluster.group): GroupWatch {
    let watch = this.#groups.get(group);
    if (watch === undefined) {
      watch = new GroupWatch((leader) => this.#led(leader, group));
      this.#groups.set(group, watch);
    }
    return watch;
  }

  /** To be called after every step. @returns which property is broken and how, or undefined */
  check(): string | undefined {
    for (const node of this.#cluster.nodes) {
      if (!node.isTouched || node.opened === undefined) continue;
      node.isTouched = false;
      for (const opened of node.replicas) this.of(opened.group).note(node, opened);
    }
    for (const [group, watch] of this.#groups) {
      const violation = watch.check();
      if (violation !== undefined)
        return this.#groups.size === 1 ? violation : `${violation} (group ${group})`;
    }
    return undefined;
  }
}

class GroupWatch {
  readonly #invariants = new EpochInvariants();
  readonly #led: (leader: SeenLeader) => void;
  readonly #changed: EpochNodeView[] = [];
  /** Every reign that any node was seen to have promised or begun, with its epoch. */
  readonly reigns = new Set<string>();
  /** Who led, in the order in which they were first seen to lead. */
  readonly leaders: SeenLeader[] = [];

  constructor(led: (leader: SeenLeader) => void) {
    this.#led = led;
  }

  /** Epochs that any voter has entered. */
  get epochs(): number {
    return this.#invariants.count;
  }

  /** How often another node took the lead. */
  get leaderChanges(): number {
    const { leaders } = this;
    return leaders.filter(({ node }, at) => at > 0 && node !== leaders[at - 1]?.node).length;
  }

  note(node: WatchedNode, opened: OpenedReplica): void {
    for (const run of opened.replica.runs) {
      // A learner does not vote, so no property depends on it. Its state is compared at the end of the run.
      if (run.votingRole === 'learner') continue;
      const view = viewOf(node, run, opened);
      // Most steps change nothing that a property depends on.
      if (this.#invariants.knows(view)) continue;
      this.#noteElections(view);
      this.#changed.push(view);
    }
  }

  /** Checks what was noted since the last call. */
  check(): string | undefined {
    return this.#changed.length === 0 ? undefined : this.#invariants.check(this.#changed.splice(0));
  }

  #noteElections({ node, epoch: { number: epoch }, role, reign, promisedReign }: EpochNodeView): void {
    this.reigns.add(`${epoch}/${promisedReign}`);
    if (role !== 'leader') return;
    const last = this.leaders.at(-1);
    const isNew = last === undefined || epoch > last.epoch || (epoch === last.epoch && reign > last.reign);
    if (!isNew) return;
    const leader = { node, epoch, reign };
    this.leaders.push(leader);
    this.#led(leader);
  }
}

function viewOf(
  { name, life }: WatchedNode,
  run: EpochRun,
  { replica, state }: OpenedReplica,
): EpochNodeView {
  const { epoch, protocol, protocolState } = run;
  const inspection = protocol.inspect(protocolState);
  const { role, leader, reign, commitIndex, lastIndex, snapshotIndex } = inspection;
  const { promisedReign, votedFor, entriesAbove } = inspection;
  // The state may belong to a later epoch already. Then all that is known to be committed in this one is applied.
  const isPast = state.epoch.number > epoch.number;
  // A protocol of your own may ignore `RecoveredState.appliedIndex`. After a start its state is then ahead of it.
  const mayBeAhead =
    isPast || (state.appliedIndex > commitIndex && !protocol.properties?.startsAtAppliedIndex);
  const appliedIndex = mayBeAhead ? Math.min(state.appliedIndex, commitIndex) : state.appliedIndex;
  const isPresent = run === replica.run;
  // Named one by one: this runs at every step, and copying whole objects is many times slower.
  return {
    node: name,
    life,
    epoch,
    properties: protocol.properties,
    isPresent,
    appliedIndex,
    role,
    leader,
    reign,
    commitIndex,
    lastIndex,
    snapshotIndex,
    promisedReign,
    votedFor,
    entriesAbove,
  };
}
