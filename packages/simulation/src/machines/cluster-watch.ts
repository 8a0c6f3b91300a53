/** What has to hold of the members of a cluster with addresses: at every step, and after the faults have ended. */
import type { ClusterIdentity, OpenedReplica } from '@quorate/consensus/internal';
import type { NodeId } from '@quorate/core';
import { haveAllApplied } from '../cluster/run-judgement.ts';
import { SafetyWatch } from '../cluster/safety-watch.ts';
import type { SimulatedStream } from '../processes/simulated-sockets.ts';
import type { Site } from './network-process.ts';
import type { MemberMachine } from './simulated-machine.ts';

type Epoch = OpenedReplica['replica']['run']['epoch'];

export class ClusterWatch {
  /** The identity of the first process that has founded the cluster. */
  founding: ClusterIdentity | undefined;
  readonly #site: Site;
  readonly #machines: () => readonly MemberMachine[];
  #safety: SafetyWatch | undefined;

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

  /** To be called after every step. @returns what does not hold, or undefined */
  check(): string | undefined {
    let isTouched = false;
    for (const machine of this.#machines()) {
      const violation = this.#checkClusterId(machine) ?? this.#checkVote(machine);
      if (violation !== undefined) return violation;
      isTouched ||= machine.node.isTouched && machine.node.opened !== undefined;
    }
    return isTouched ? this.#safety?.check() : undefined;
  }

  /** Whether some group has no vote of this member, although it runs. */
  lacksVote({ node }: MemberMachine): boolean {
    return [...node.replicas].some(({ replica }) => replica.run.votingRole === 'learner');
  }

  /** The end of each connection between two members that is on the machine with the smaller name. */
  links(): readonly SimulatedStream[] {
    return this.#pairs().flatMap(([one, other]) => this.#linksOf(one, other));
  }

  /** @returns what the members have not reached yet, or undefined */
  unsettled(): string | undefined {
    const machines = this.#machines();
    const starting = machines.find(({ process }) => process?.hasStarted !== true);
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

  #checkClusterId({ process }: MemberMachine): string | undefined {
    const identity = process?.identity;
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

  /** All groups have to have the members and disks of group 0, and a named disk has to vote. */
  #unfollowed({ node, name, diskId, process }: MemberMachine): string | undefined {
    const first = node.openedOf(0)?.replica.run.epoch;
    const votersOf = (epoch?: Epoch) =>
      epoch?.members.map((one) => [one, this.#namedDisk(epoch, one)]).join();
    if (process?.identity?.epoch !== first?.number) return `cluster.json of ${name} does not follow group 0`;
    for (const { group, replica } of node.replicas) {
      const { epoch, votingRole } = replica.run;
      if (votersOf(epoch) !== votersOf(first)) return `group ${group} on ${name} does not follow group 0`;
      if (votingRole === 'learner' && this.#namedDisk(epoch, node.name) === diskId)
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
    const { streams } = this.#site.routes.sockets;
    return streams.filter((end) => end.thread === one.node.clock && end.other.thread === other.node.clock);
  }
}
