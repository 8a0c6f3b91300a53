/**
 * Finds out whether the linked members accept new connections, and collects what they have found out about this one.
 *
 * A link does not show that: the member may have dialled it, or a firewall may have closed the port since. Clients have
 * to dial the leader, so a member that cannot be dialled must not lead.
 */

import type { ClusterRoster } from '@quorate/consensus/format/roster';
import { CodedError, messageOf, type NodeId, type Timer } from '@quorate/core';
import { LinkDialler, type NodeRuntime, type Transport } from '@quorate/core/internal';
import { type MemberGreeting, memberGreetingSchema, type ProbeReport, silenceMsOf } from './greeting.ts';
import { MemberAddress } from './member-address.ts';

export interface AddressProbesParts {
  readonly runtime: NodeRuntime;
  readonly connect: Transport['connect'];
  readonly clusterId: string;
  readonly cluster: () => Pick<ClusterRoster, 'members' | 'electionTimeoutMs'>;
  readonly configured: ReadonlyMap<NodeId, string>;
  readonly warn: (topic: string, line: string) => void;
  /** Called repeatedly while this node cannot be dialled, with the nodes that can. */
  readonly onBlocked?: (successors: readonly NodeId[]) => void;
}

/** A node to which there is a link. */
interface Peer {
  readonly life: string;
  readonly address: MemberAddress;
  dialler?: LinkDialler;
  timer?: Timer;
  hasFailed: boolean;
  /** From its last ping. */
  report?: ProbeReport;
}

/** With more peers than this, each is probed less often, which limits the cost of the handshakes. */
const peersAtFullRate = 4;

export class AddressProbes {
  readonly #parts: AddressProbesParts;
  /** For the nodes in the options. What is known about their addresses outlasts a link. */
  readonly #addresses = new Map<NodeId, MemberAddress>();
  readonly #peers = new Map<NodeId, Peer>();
  #handOverDueMs = 0;

  constructor(parts: AddressProbesParts) {
    this.#parts = parts;
    for (const [node, address] of parts.configured)
      this.#addresses.set(node, new MemberAddress(address, address));
  }

  /** Set while most of the members that report cannot dial this node: the rest of a sentence that begins with its name. */
  get problem(): string | undefined {
    const { members } = this.#parts.cluster();
    const reporting = members.filter((node) => this.#peers.get(node)?.report !== undefined);
    const failing = reporting.filter((node) => this.#peers.get(node)?.report?.cannotDial);
    if (2 * failing.length <= reporting.length) return undefined;
    return `accepts no connections from ${failing.join(', ')}, so it avoids leading: check its firewall, address and credentials`;
  }

  /** Undefined for a node that is not in the options. */
  addressOf(node: NodeId): string | undefined {
    return this.#addresses.get(node)?.known;
  }

  linked(node: NodeId, greeting: MemberGreeting): void {
    this.unlinked(node);
    const address = this.#addresses.get(node) ?? new MemberAddress(undefined, greeting.address);
    address.report(greeting.address);
    const peer: Peer = { life: greeting.life, address, hasFailed: false };
    this.#peers.set(node, peer);
    this.#probe(node, peer);
  }

  unlinked(node: NodeId): void {
    this.#peers.get(node)?.dialler?.close();
    this.#peers.get(node)?.timer?.cancel();
    this.#peers.delete(node);
  }

  reportFor(node: NodeId): ProbeReport {
    return { cannotDial: this.#peers.get(node)?.hasFailed === true, isBlocked: this.problem !== undefined };
  }

  heard(node: NodeId, report: ProbeReport): void {
    const { runtime, cluster, warn, onBlocked } = this.#parts;
    const peer = this.#peers.get(node);
    if (peer !== undefined) peer.report = report;
    const { problem } = this;
    if (problem === undefined || runtime.clock.nowMs() < this.#handOverDueMs) return;
    // A transfer holds up proposals until it fails, so the attempts leave time in between.
    this.#handOverDueMs = runtime.clock.nowMs() + silenceMsOf(cluster());
    warn('blocked', `${runtime.node} ${problem}`);
    onBlocked?.([...this.#peers].filter(([, one]) => one.report?.isBlocked !== true).map(([name]) => name));
  }

  /** Dials until the linked process answers, and then begins again after a pause. */
  #probe(node: NodeId, peer: Peer): void {
    const { runtime, clusterId, connect, cluster, warn } = this.#parts;
    const silenceMs = silenceMsOf(cluster());
    const beganMs = runtime.clock.nowMs();
    let dialled = '';
    peer.dialler = new LinkDialler({
      ...{ runtime, clusterId, role: 'probe', self: runtime.node, peer: node },
      connect: (signal) => {
        dialled = peer.address.next;
        return connect(dialled, signal);
      },
      admit: ({ about }) => {
        const { life, address } = memberGreetingSchema(about, 'hello');
        if (life !== peer.life) throw new CodedError('ERR_STOPPED', `another process answers as ${node}`);
        peer.address.reachedAt(dialled, address);
        peer.hasFailed = false;
        peer.dialler?.close();
        const pauseMs = 2 * silenceMs * Math.max(1, this.#peers.size / peersAtFullRate);
        peer.timer = runtime.clock.after(pauseMs, () => this.#probe(node, peer));
        return undefined;
      },
      onFailed: (error) => {
        peer.address.failedAt(dialled);
        // If the process has ended or hangs, its link closes within this time.
        if (runtime.clock.nowMs() - beganMs <= silenceMs) return;
        peer.hasFailed = true;
        warn(`${node} probe`, `${node} is running, but cannot be dialled at ${dialled}: ${messageOf(error)}`);
      },
    });
  }
}
