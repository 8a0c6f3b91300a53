/** The links from the app's thread to the members in other processes. Followers forward nothing, so it needs them all. */

import { saysUnlisted } from '@quorate/consensus/format/recognized-texts';
import { type Addresses, addressesMax, type ClusterRoster } from '@quorate/consensus/format/roster';
import { CodedError, hasCode, messageOf, type NodeId } from '@quorate/core';
import { LinkDialler, RareWarnings, release, type Transport } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { isRejection, memberAnswerSchema, silenceMsOf } from '../../node/network/greeting.ts';
import { MemberAddress } from '../../node/network/member-address.ts';
import { PeerReleases } from '../../node/network/peer-releases.ts';

export interface MemberLinksParts {
  readonly app: Pick<App, 'runtime' | 'clients' | 'emit'>;
  readonly transport: Transport;
  /** The name of this process as a client. */
  readonly self: NodeId;
  readonly clusterId: string;
  /** From the options. They are tried before the addresses that members report. */
  readonly addresses: Addresses;
  /** Addresses from the options that name no member. They are asked for the addresses while no majority is reachable. */
  readonly seeds?: readonly string[];
  /** The members that are reached without the network. */
  readonly nearby: readonly NodeId[];
  /** A member has answered, or a link has ended, or an attempt has failed. */
  readonly onChange: (roster?: ClusterRoster) => void;
  /** An attempt has failed, so the member may have moved. */
  readonly onFailed: () => void;
}

interface Remote {
  readonly dialler: LinkDialler;
  isLinked: boolean;
  /** Whether `node-unreachable` was its last event. */
  isLost: boolean;
  /** Why there is no link; undefined until the first attempt has ended. */
  reason: string | undefined;
  /** The address of the last attempt that has ended. */
  triedAt?: string;
  /** From its last answer. */
  isRestricted?: boolean | undefined;
  /** From its last answer. */
  release?: string | undefined;
  /** Whether the last attempt has shown that it does not list this client. */
  hasRevoked?: boolean;
}

export class MemberLinks {
  readonly #parts: MemberLinksParts;
  readonly #configured: ReadonlyMap<NodeId, string>;
  readonly #addresses = new Map<NodeId, MemberAddress>();
  readonly #remotes = new Map<NodeId, Remote>();
  readonly #warnings: RareWarnings;
  readonly #releases: PeerReleases;
  #seedDiallers: readonly LinkDialler[] = [];
  /** From the latest answer, because the members end the links of a client whose rights change. */
  #lacksOnServices: readonly string[] = [];
  #restriction = new AbortController();
  /** Whether a member has ever admitted this process as a named client. */
  #isNamed = false;
  #isClosed = false;

  constructor(parts: MemberLinksParts) {
    const { runtime, emit } = parts.app;
    this.#parts = parts;
    this.#configured = new Map(parts.addresses);
    for (const [node, address] of parts.addresses)
      this.#addresses.set(node, new MemberAddress(address, address));
    this.#releases = new PeerReleases(runtime.clock);
    this.#warnings = new RareWarnings(runtime.clock, (message) => emit('warning', { message }));
  }

  get addresses(): Addresses {
    return [...this.#addresses].map(([node, { known }]) => [node, known]);
  }

  get linked(): readonly NodeId[] {
    return [...this.#remotes].filter(([, { isLinked }]) => isLinked).map(([node]) => node);
  }

  /** Whether the first attempt to reach each member has ended. */
  get hasTriedAll(): boolean {
    return [...this.#remotes.values()].every(({ isLinked, reason }) => isLinked || reason !== undefined);
  }

  /** See `Environment.restriction`. */
  get restriction(): AbortSignal {
    return this.#restriction.signal;
  }

  /** See `Environment.lacksOnServices`. */
  lacksOnServices(right: string): boolean {
    return this.#lacksOnServices.includes(right);
  }

  /** Set if there is no link and most members do not list this client, so that a member that is down does not hide it. */
  revocationBy(members: readonly NodeId[]): CodedError | undefined {
    const revoking = members.filter((node) => this.#remotes.get(node)?.hasRevoked === true);
    if (2 * revoking.length <= members.length || this.linked.length > 0) return undefined;
    const reasons = revoking.map((node) => `${node}: ${this.#remotes.get(node)?.reason}`).join('; ');
    return new CodedError(
      'ERR_NOT_ALLOWED',
      `the members no longer admit this client, which may have been revoked (${reasons})`,
    );
  }

  /**
   * Set if a reachable member is too old, unless most members already run this release. Those refuse it themselves, and
   * one stray process must not keep them from restarting.
   */
  incompatibilityAmong(members: readonly NodeId[]): CodedError | undefined {
    const isUpdated = (node: NodeId): boolean =>
      this.#parts.nearby.includes(node) || this.#remotes.get(node)?.release === release;
    return 2 * members.filter(isUpdated).length > members.length ? undefined : this.#releases.refusal;
  }

  addressOf(node: NodeId): string | undefined {
    return this.#addresses.get(node)?.known;
  }

  isLinked(node: NodeId): boolean {
    return this.#remotes.get(node)?.isLinked === true;
  }

  outageOf(node: NodeId): string | undefined {
    const remote = this.#remotes.get(node);
    if (remote === undefined) return 'is unreachable (its address is not known)';
    if (remote.isLinked) return undefined;
    return `is unreachable at ${remote.triedAt ?? this.addressOf(node)} (${remote.reason ?? 'no answer yet'})`;
  }

  /** Dials the members at these addresses, and those of the options. */
  learn(addresses: Addresses): void {
    for (const [node, address] of addresses) {
      const known = this.#addresses.get(node);
      if (known !== undefined) known.report(address);
      else if (this.#addresses.size < addressesMax)
        this.#addresses.set(node, new MemberAddress(undefined, address));
    }
    for (const [node, address] of this.#addresses)
      if (!this.#isClosed && !this.#remotes.has(node) && !this.#parts.nearby.includes(node))
        this.#dial(node, address);
  }

  /** Dials the members without a link now, instead of after their back-off. */
  retry(): void {
    for (const remote of this.#remotes.values()) {
      if (remote.isLinked) continue;
      remote.reason = undefined;
      remote.dialler.dialNow();
    }
  }

  /** Stops dialling the nodes that have left the cluster and have ended, unless the options name them. */
  keepOnly(members: readonly NodeId[]): void {
    for (const [node, { dialler, isLinked }] of this.#remotes) {
      if (isLinked || members.includes(node) || this.#configured.has(node)) continue;
      dialler.close();
      this.#remotes.delete(node);
      this.#addresses.delete(node);
      this.#parts.app.clients.nodeRemoved(node);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { dialler } of this.#remotes.values()) dialler.close();
    this.#remotes.clear();
    this.#askSeeds();
  }

  /** The members may all have moved, and a seed such as the name of a load balancer may lead to their new addresses. */
  #askSeeds(): void {
    const { app, transport, self, clusterId, seeds = [], onChange } = this.#parts;
    if (this.#isClosed || 2 * this.linked.length > this.#remotes.size) {
      for (const dialler of this.#seedDiallers) dialler.close();
      this.#seedDiallers = [];
    } else if (this.#seedDiallers.length === 0) {
      this.#seedDiallers = seeds.map(
        (address) =>
          new LinkDialler({
            // Under the same name, the member would replace the link that this process may have to it.
            ...{ runtime: app.runtime, self: `${self}~seed` as NodeId, peer: undefined, clusterId },
            connect: (signal) => transport.connect(address, signal),
            admit: ({ about }) => void onChange(memberAnswerSchema(about, 'hello').roster),
          }),
      );
    }
  }

  #noteRights(remote: Remote, isRestricted: boolean | undefined): void {
    Object.assign(remote, { isRestricted, hasRevoked: false });
    this.#isNamed ||= isRestricted !== undefined;
    const isAnywhere = [...this.#remotes.values()].some((one) => one.isRestricted === true);
    if (isAnywhere)
      this.#restriction.abort(new CodedError('ERR_NOT_ALLOWED', 'the rights of this client are restricted'));
    else if (this.restriction.aborted) this.#restriction = new AbortController();
  }

  #dial(node: NodeId, address: MemberAddress): void {
    const { app, transport, self, clusterId, onChange, onFailed } = this.#parts;
    let roster: ClusterRoster | undefined;
    let dialled = '';
    const dialler = new LinkDialler({
      ...{ runtime: app.runtime, self, peer: node, clusterId },
      connect: (signal) => {
        dialled = address.next;
        return transport.connect(dialled, signal);
      },
      admit: (hello) => {
        remote.release = hello.release;
        this.#releases.admit(hello);
        const answer = memberAnswerSchema(hello.about, 'hello');
        roster = answer.roster;
        this.#noteRights(remote, answer.isRestricted);
        this.#lacksOnServices = answer.lacksOnServices ?? [];
        address.reachedAt(dialled, answer.address);
        return { isGuest: false, silenceMs: silenceMsOf(roster) };
      },
      onLinked: () => {
        remote.isLinked = true;
        app.clients.nodeUp(node);
        this.#askSeeds();
        onChange(roster);
        if (remote.isLost) app.emit('node-reachable', { node });
        remote.isLost = false;
      },
      onUnlinked: (reason) => {
        Object.assign(remote, { isLinked: false, isLost: true, reason, triedAt: dialled });
        app.clients.nodeDown(node);
        onChange();
        app.emit('node-unreachable', { node, reason });
      },
      onFailed: (error) => {
        remote.reason = messageOf(error);
        // A member cannot explain itself to a key that it does not know.
        remote.hasRevoked =
          hasCode(error, 'ERR_NOT_ALLOWED') && (this.#isNamed || saysUnlisted(remote.reason));
        remote.triedAt = dialled;
        address.failedAt(dialled);
        if (isRejection(error)) this.#warnings.warn(node, `node ${node} ${this.outageOf(node)}`);
        this.#askSeeds();
        onChange();
        onFailed();
      },
    });
    const remote: Remote = { dialler, isLinked: false, isLost: false, reason: undefined };
    this.#remotes.set(node, remote);
    app.clients.nodeDown(node);
  }
}
