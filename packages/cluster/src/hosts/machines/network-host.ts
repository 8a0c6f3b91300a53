/**
 * The nodes of a cluster with addresses, as one process sees them. Some may be nearby: in its own threads, or in the owner
 * of its shared directory. It is a client of all others, and never starts or stops them.
 */

import { needsFullSecret } from '@quorate/consensus/format/access';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { RosterMessage } from '@quorate/consensus/format/node-message';
import { type Addresses, type ClusterRoster, rosterSchema } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId, type NodeInspection, optionInvalid } from '@quorate/core';
import { clientPrefix, type Transport } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { Changes } from '../../app/changes.ts';
import type { Change, Host, HostView, ProcessRole, Service } from '../../app/host.ts';
import type { MemorySources } from '../../app/service-memories.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { ChangeOptions } from '../../groups/change-options.ts';
import { ChangeFinisher } from '../../membership/change-finisher.ts';
import { type MemberChangeParts, runChange } from '../../membership/member-change.ts';
import { MemberLinks } from './member-links.ts';
import { MemberView } from './member-view.ts';
import { remoteMembers } from './remote-members.ts';

export interface NetworkHostParts extends Pick<HostView, 'identity' | 'tuning'> {
  readonly app: App;
  readonly transport: Transport;
  /** The name of this process as a client. */
  readonly self: NodeId;
  /** From the options. */
  readonly addresses: Addresses;
  /** See `MemberLinksParts.seeds`. */
  readonly seeds?: readonly string[];
  /** Undefined for a process that is only a client. */
  readonly nearby: { readonly host: Host; readonly nodes: readonly NodeId[] } | undefined;
  /** Imports a state machine in the app's thread, for a process without nodes. */
  readonly loadVersions: (module: string, signal: AbortSignal) => Promise<readonly number[]>;
}

/** How long a start waits for its first attempts to reach the other members. */
const linksMs = 2_000;
const searchEveryMs = 1_000;

export class NetworkHost implements Host {
  readonly tuning: HostView['tuning'];
  readonly nodes: HostView['nodes'];
  readonly role: ProcessRole;
  readonly #parts: NetworkHostParts;
  readonly #own: Host | undefined;
  readonly #links: MemberLinks;
  readonly #changes: Changes;
  readonly #changing: MemberChangeParts;
  readonly #finisher: ChangeFinisher;
  /** The nodes that have been asked for the address of a node that has joined one of their groups. */
  readonly #asked = new Set<NodeId>();
  #identity: HostView['identity'];
  #prunedInEpoch = 0;
  #searches = 0;
  #searchDueMs = 0;

  constructor(parts: NetworkHostParts) {
    const { app, identity, nearby } = parts;
    this.#parts = parts;
    this.#own = nearby?.host;
    this.#identity = identity;
    this.tuning = { ...parts.tuning, isNetworked: true };
    this.role = {
      ownMembers: nearby?.nodes ?? [],
      hasClientSecret: parts.self.startsWith(clientPrefix),
      hasNamedClients: nearby?.host.network?.clientsFile !== undefined,
      lacksOnServices: (right) => this.#links.lacksOnServices(right),
      restriction: () => this.#links.restriction,
      revocation: () => app.clients.revocation,
    };
    this.#changes = new Changes(app.clock, app.stopped);
    this.#links = new MemberLinks({
      ...parts,
      clusterId: identity.clusterId,
      nearby: nearby?.nodes ?? [],
      onChange: (roster) => {
        if (roster !== undefined) {
          this.#follow(roster);
          // The member may have been restarted with other modules.
          void app.network?.reports.ask();
        }
        app.clients.revoke(this.#links.revocationBy(this.#identity.members));
        this.#changes.happened();
      },
      onFailed: () => this.#searchForMoved(),
    });
    this.nodes = new MemberView({ links: this.#links, nearby, members: () => this.#identity.members });
    this.#changing = remoteMembers({ app, host: this, findNodes: () => this.#findNodes() });
    this.#finisher = new ChangeFinisher(this.#changing, {
      clock: app.clock,
      stopped: app.stopped,
      isController: () => app.network?.isController === true,
      members: () => this.#identity.members,
      groups: () => [...Array(identity.groups).keys(), ...app.connection.named.known],
    });
  }

  get identity(): HostView['identity'] {
    return this.#identity;
  }

  get here(): HostView['here'] {
    return this.#own?.here ?? [];
  }

  get isOnlyClient(): boolean {
    return this.#own === undefined;
  }

  /** Members never dial a client, so one that has missed a change cannot learn the new addresses. */
  get isolationNote(): string | undefined {
    // A link to a removed node does not count, because that node may have missed the change too.
    if (!this.isOnlyClient || this.#identity.members.some((node) => this.#links.isLinked(node)))
      return undefined;
    return 'this client reaches no member (if the members or their addresses have changed, restart it with the current `nodes`)';
  }

  get modules(): HostView['modules'] {
    return this.#own?.modules ?? new Map();
  }

  get sharedActors(): Host['sharedActors'] {
    return this.#own?.sharedActors;
  }

  get faults(): Host['faults'] {
    const faults = this.#own?.faults;
    return faults && { ...faults, allNodes: () => this.nodes.nodes };
  }

  /**
   * Dials the members. An ask of a service actor fails without a link, so this waits briefly for the first attempts.
   * @throws CodedError ERR_INCOMPATIBLE beside a member whose release is too old
   */
  async connect(learned: Addresses, signal?: AbortSignal): Promise<void> {
    this.#parts.app.clients.of(0);
    this.#links.learn(learned);
    await this.#changes.until(() => this.#links.hasTriedAll, linksMs, signal);
    const incompatibility = this.#links.incompatibilityAmong(this.#identity.members);
    if (incompatibility !== undefined) throw incompatibility;
  }

  /** @throws CodedError ERR_NO_QUORUM if no member can be reached at its own address in time */
  async requireLink(withinMs: number, signal?: AbortSignal): Promise<void> {
    const isLinked = (): boolean => this.#links.linked.length > 0;
    await this.#changes.until(isLinked, withinMs, signal);
    if (isLinked() || signal?.aborted === true) return;
    const reasons = this.nodes.nodes.map((node) => [node, `${node} ${this.nodes.outageOf(node)}`]);
    const line = `a member has answered, but none at the address that the cluster has for it: ${reasons.map(([, reason]) => reason).join('; ')}. Give nodes by name to use other addresses`;
    throw new CodedError('ERR_NO_QUORUM', line, { reasons: Object.fromEntries(reasons) });
  }

  firstGroupReported(status: ReplicaStatus): void {
    this.#own?.firstGroupReported?.(status);
    const { node, epoch, algorithm, members } = status;
    if (epoch <= this.#identity.epoch) return;
    this.#identity = { ...this.#identity, epoch, algorithm, members };
    // The new epoch may have members whose addresses are not known here yet.
    void this.#askForRoster(node);
  }

  groupReported({ node, members }: ReplicaStatus): void {
    this.#finisher.reported();
    // A placed group moves to a new node before group 0 names it.
    const isUnknown = members.some((member) => this.#links.addressOf(member) === undefined);
    if (!isUnknown || this.#asked.has(node)) return;
    this.#asked.add(node);
    void this.#askForRoster(node).then(() => this.#asked.delete(node));
  }

  replicaFailed(): void {
    this.#own?.replicaFailed?.();
  }

  versionsOf(module: string, signal: AbortSignal): Promise<readonly number[]> {
    return this.#own?.versionsOf(module, signal) ?? this.#parts.loadVersions(module, signal);
  }

  /** No module crosses the network: each process supplies its own nodes. */
  supply(key: string, module: string): void {
    this.#own?.supply(key, module);
  }

  async spawn(service: Service, operation: AdminOperation): Promise<void> {
    await this.#own?.spawn(service, operation);
  }

  async memories(): Promise<MemorySources> {
    const own = (await this.#own?.memories()) ?? new Map();
    return this.#parts.app.network?.memories(own) ?? own;
  }

  async change(change: Change, options: ChangeOptions): Promise<number> {
    // The members reject it too. This only saves the preparations.
    if (this.role.hasClientSecret) throw needsFullSecret('a change of the cluster');
    return runChange(change, options, this.#changing);
  }

  problems(): readonly string[] {
    return this.#finisher.problems();
  }

  async inspect(node: string): Promise<NodeInspection> {
    const { host, nodes = [] } = this.#parts.nearby ?? {};
    if (host !== undefined && nodes.includes(node as NodeId)) return host.inspect(node);
    throw optionInvalid('node', node, `a node of this process: ${nodes.join(', ') || 'there is none'}`);
  }

  async stop(error: CodedError): Promise<void> {
    this.#links.close();
    await this.#own?.stop(error);
  }

  /** A node that joins is known at first only to the members that it has dialled. */
  async #findNodes(): Promise<readonly NodeId[]> {
    const open = this.nodes.nodes.filter((node) => this.nodes.isOpen(node));
    await Promise.all(open.map((node) => this.#askForRoster(node)));
    this.#links.retry();
    await this.#changes.until(() => this.#links.hasTriedAll, linksMs);
    return this.#links.addresses.map(([node]) => node);
  }

  /** A new address begins no epoch, so it has to be asked for. The members take turns, because one may not know it. */
  #searchForMoved(): void {
    const nowMs = this.#parts.app.clock.nowMs();
    const open = this.nodes.nodes.filter((node) => this.nodes.isOpen(node));
    const asked = open[this.#searches % open.length];
    if (asked === undefined || nowMs < this.#searchDueMs) return;
    this.#searches += 1;
    this.#searchDueMs = nowMs + searchEveryMs;
    void this.#askForRoster(asked);
  }

  /** Never rejects: another member tells the same at its next link. */
  async #askForRoster(node: NodeId): Promise<void> {
    await this.#parts.app.runtime
      .ref<RosterMessage>(`${node}/${nodeActorName}`)
      .ask({ type: 'report-roster' }, { timeoutMs: linksMs })
      .then((roster) => this.#follow(rosterSchema(roster, 'roster')))
      .catch(() => undefined);
  }

  #follow({ epoch, algorithm, members, addresses }: ClusterRoster): void {
    if (epoch < this.#identity.epoch) return;
    if (epoch > this.#identity.epoch) this.#identity = { ...this.#identity, epoch, algorithm, members };
    const isNewEpoch = epoch > this.#prunedInEpoch;
    this.#prunedInEpoch = epoch;
    this.#links.learn(addresses);
    if (isNewEpoch) this.#links.keepOnly([...members, ...addresses.map(([node]) => node)]);
    this.#own?.addressesLearned?.(this.#links.addresses);
  }
}
