/** What has to hold of the members of a cluster with addresses: at every step, and after the faults have ended. */
import type { ClusterIdentity } from '@quorate/cluster/membership/cluster-directory';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import type { NodeId } from '@quorate/core';
import { haveAllApplied } from '../cluster/run-judgement.ts';
import { SafetyWatch } from '../cluster/safety-watch.ts';
import type { SimulatedStream } from '../world/simulated-sockets.ts';
import type { MemberMachine, Site } from './simulated-machine.ts';

type Epoch = OpenedReplica['replica']['run']['epoch'];

export class ClusterWatch {
  /** The identity of the first process that has founded the cluster. */
  founding: ClusterIdentity | undefined;
  readonly #site: Site;
  readonly #machines: () => readonly MemberMachine[];
  #safety: SafetyWatch | undefined;
  /** The newest epoch that any replica has entered, by group. */
  readonly #newest = new Map<number, Epoch>();
  /** The members that group 0 has had since a change of members last resolved. */
  #membersSinceResolved: Set<string> | undefined;

  constructor(site: Site, machines: () => readonly MemberMachine[]) {
    this.#site = site;
    this.#machines = machines;
    this.#safety = new SafetyWatch({
      group: 0,
      get nodes() {
        return machines()
          .filter(({ isRestored }) => !isRestored)
          .map(({ node }) => node);
      },
    });
  }

  /**
   * The properties of the protocols assume that no voter forgets, so they cannot be checked once a restored disk has
   * voted. The other invariants and the results of the calls still are.
   */
  allowForgetfulVoter(): void {
    this.#safety = undefined;
  }

  get members(): readonly NodeId[] {
    return this.#newest.get(0)?.members ?? this.#site.members;
  }

  votersInAnyGroup(): readonly NodeId[] {
    return [...new Set([...this.#newest.values()].flatMap(({ members }) => members))];
  }

  /** From now on no group may go back to earlier members, because the operator may wipe those. */
  changeResolved(): void {
    this.#membersSinceResolved = new Set([this.members.join()]);
  }

  /** To be called after every step. @returns what does not hold, or undefined */
  check(): string | undefined {
    let isTouched = false;
    for (const machine of this.#machines()) {
      const violation =
        this.#checkClusterId(machine) ?? this.#checkVote(machine) ?? this.#checkEpochs(machine);
      if (violation !== undefined) return violation;
      isTouched ||= machine.node.isTouched && machine.node.opened !== undefined;
    }
    return isTouched ? this.#safety?.check() : undefined;
  }

  /** Whether some group has no vote of this member, although it runs and is named there. */
  lacksVote({ node }: MemberMachine): boolean {
    return [...node.replicas].some(
      ({ replica: { run } }) => run.votingRole === 'learner' && run.epoch.members.includes(node.name),
    );
  }

  /** The end of each connection between two members that is on the machine with the smaller name. */
  links(): readonly SimulatedStream[] {
    return this.#pairs().flatMap(([one, other]) => this.#linksOf(one, other));
  }

  /** @returns what the members have not reached yet, or undefined */
  unsettled(): string | undefined {
    const machines = this.#machines();
    const starting = machines.find(({ process }) => process?.cluster === undefined);
    if (starting !== undefined) return `${starting.name} has not started`;
    for (const [one, other] of this.#pairs()) {
      const links = this.#linksOf(one, other);
      const knows = (at: MemberMachine, peer: MemberMachine): boolean =>
        at.node.runtime?.incarnationOf(peer.node.name) !== undefined;
      const isLinked = links.length === 1 && links[0]?.isSound && knows(one, other) && knows(other, one);
      if (!isLinked) return `${one.name} and ${other.name} are not linked once`;
    }
    for (const machine of machines) {
      const behind = this.#unfollowed(machine);
      if (behind !== undefined) return behind;
    }
    return undefined;
  }

  haveAllApplied(): boolean {
    const nodes = this.#machines().map(({ node }) => node);
    return Array.from({ length: this.#site.groups }).every((_, group) => haveAllApplied(nodes, group));
  }

  #checkClusterId({ process, identity }: MemberMachine): string | undefined {
    this.founding ??= identity;
    if (identity === undefined || identity.clusterId === this.founding?.clusterId) return undefined;
    return `there are two clusters: ${process?.name} is in ${identity.clusterId}, others in ${this.founding?.clusterId}`;
  }

  #checkVote({ node, name, diskId }: MemberMachine): string | undefined {
    if (!node.isTouched) return undefined;
    for (const { group, replica } of node.replicas) {
      for (const { epoch, votingRole } of replica.runs) {
        if (votingRole === 'voter' && this.#namedDisk(epoch, node.name) !== diskId)
          return `${name} votes in epoch ${epoch.number} of group ${group} from a disk that is not named`;
      }
    }
    return undefined;
  }

  #checkEpochs({ node }: MemberMachine): string | undefined {
    if (!node.isTouched) return undefined;
    for (const { group, replica } of node.replicas) {
      const { epoch } = replica.run;
      // A learner on a blank disk begins in an epoch that it has only been told of.
      if (epoch.number <= (this.#newest.get(group)?.number ?? 0) || (epoch.number > 1 && epoch.base === 0))
        continue;
      const before = this.#newest.get(group)?.members.join();
      const members = epoch.members.join();
      this.#newest.set(group, epoch);
      if (group === 0) this.#membersSinceResolved?.add(members);
      else if (
        !this.#isPlaced(group) &&
        members !== before &&
        this.#membersSinceResolved?.has(members) === false
      )
        return `group ${group} has moved to ${members} after a change to other members had resolved`;
    }
    return undefined;
  }

  #isPlaced(group: number): boolean {
    return group >= this.#site.groups;
  }

  /**
   * All groups have to have the members and disks of group 0, or some of them if they are placed. A named disk has to vote.
   */
  #unfollowed({ node, name, diskId, identity }: MemberMachine): string | undefined {
    const first = node.openedOf(0)?.replica.run.epoch;
    const votersOf = (epoch?: Epoch) =>
      epoch?.members.map((one) => `${one} ${this.#namedDisk(epoch, one)}`) ?? [];
    if (identity?.epoch !== first?.number) return `cluster.json of ${name} does not follow group 0`;
    for (const { group, replica } of node.replicas) {
      const { epoch, votingRole } = replica.run;
      const isComplete = this.#isPlaced(group) || epoch.members.length === first?.members.length;
      if (!isComplete || !votersOf(epoch).every((voter) => votersOf(first).includes(voter)))
        return `group ${group} on ${name} does not follow group 0`;
      if (
        votingRole === 'learner' &&
        epoch.members.includes(node.name) &&
        this.#namedDisk(epoch, node.name) === diskId
      )
        return `${name} has a named disk, but no vote in group ${group}`;
    }
    return undefined;
  }

  #namedDisk(epoch: Epoch, node: NodeId): string | undefined {
    return epoch.disks.get(node) ?? this.founding?.firstDisks?.[node];
  }

  #pairs(): (readonly [MemberMachine, MemberMachine])[] {
    const machines = this.#machines();
    return machines.flatMap((one, at) => machines.slice(at + 1).map((other) => [one, other] as const));
  }

  #linksOf(one: MemberMachine, other: MemberMachine): readonly SimulatedStream[] {
    const { streams } = this.#site.world.routes.sockets;
    return streams.filter((end) => end.thread === one.node.clock && end.other.thread === other.node.clock);
  }
}
