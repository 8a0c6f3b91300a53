/**
 * The connections of one node in a cluster with addresses: one link to each other member, and those of its clients.
 *
 * Whichever end lacks a link dials, because a node that joins is the only one that knows both addresses.
 */

import { replacedText, saysReplaced } from '@quorate/consensus/format/recognized-texts';
import {
  addressesMax,
  type ClusterRoster,
  isMemberName,
  type NodeNetwork,
} from '@quorate/consensus/format/roster';
import { CodedError, hasCode, messageOf, type NodeId, printable } from '@quorate/core';
import {
  type Access,
  type Admission,
  type ByteStream,
  clientPrefix,
  type Hello,
  LinkAcceptor,
  LinkDialler,
  type LinkTerms,
  type NodeRuntime,
  RareWarnings,
  type Transport,
} from '@quorate/core/internal';
import { requireFloor } from '../../format/peer-floor.ts';
import { AddressProbes, type AddressProbesParts } from './address-probes.ts';
import {
  isRejection,
  type MemberAnswer,
  type MemberGreeting,
  memberAnswerSchema,
  memberGreetingSchema,
  memberPingSchema,
  silenceMsOf,
} from './greeting.ts';
import type { PeerEvidence, SyncedPosition } from './peer-evidence.ts';
import { PeerReleases } from './peer-releases.ts';
import { type Contender, replaces } from './rivals.ts';

/** How a named client is linked. */
export interface ClientAdmission
  extends Required<Pick<Admission, 'peer' | 'onAttached'>>,
    Pick<LinkTerms, 'lets' | 'onClosed'> {
  readonly isRestricted: boolean;
  readonly lacksOnServices: readonly string[];
}

export interface MemberMeshParts extends Pick<AddressProbesParts, 'onBlocked'> {
  readonly runtime: NodeRuntime;
  readonly connect: Transport['connect'];
  readonly network: Pick<NodeNetwork, 'addresses' | 'learned' | 'here'>;
  readonly evidence: PeerEvidence;
  /** Default: every client is linked, with the rights of the client secret. */
  readonly clients?: { admit(name: NodeId, credentials: readonly string[]): ClientAdmission } | undefined;
  readonly clusterId: string;
  readonly disk: string;
  readonly life: string;
  readonly synced: () => number;
  readonly syncedAtStart: number;
  readonly cluster: () => Omit<ClusterRoster, 'addresses'>;
  readonly namedDisk: (node: NodeId) => string | undefined;
  /** A member has found that this node's disk holds less than it has acknowledged. */
  readonly onRolledBack: (error: CodedError) => void;
  /** A member has answered that a recovery has replaced this node's cluster. */
  readonly onReplaced?: (reason: string) => void;
}

/** The app's thread may be busy for a while, so a member is more patient with a client than with another member. */
const clientSilenceMsMin = 10_000;
const clientBufferedBytesMax = 256 * 2 ** 20;
const skewMsMax = 10_000;

export class MemberMesh {
  readonly #parts: MemberMeshParts;
  readonly #self: NodeId;
  readonly #acceptor: LinkAcceptor;
  readonly #warnings: RareWarnings;
  readonly #probes: AddressProbes;
  readonly #releases: PeerReleases;
  readonly #configured: ReadonlyMap<NodeId, string>;
  readonly #addresses = new Map<NodeId, string>();
  readonly #diallers = new Map<NodeId, LinkDialler>();
  readonly #linked = new Map<NodeId, Contender>();
  /** Members whose address is dialled although there is a link, to find out which of two processes answers there. */
  readonly #doubted = new Set<NodeId>();
  #cut: ReadonlySet<NodeId> = new Set();
  #dropped = 0;
  #isClosed = false;

  constructor(parts: MemberMeshParts) {
    const { runtime, clusterId, network } = parts;
    this.#parts = parts;
    this.#self = runtime.node;
    this.#configured = new Map(network.addresses);
    this.#warnings = new RareWarnings(runtime.clock, (line) => runtime.log.warn(line));
    this.#releases = new PeerReleases(runtime.clock);
    this.#probes = new AddressProbes({
      ...parts,
      configured: this.#configured,
      warn: (topic, line) => this.#warnings.warn(topic, line),
    });
    this.#acceptor = new LinkAcceptor({
      runtime,
      clusterId,
      bufferedBytesMax: clientBufferedBytesMax,
      admit: (hello, credentials) => this.#admit(hello, credentials),
      screen: ({ name, clusterId: former }) => {
        if (former === undefined || former !== parts.evidence.recoveredFrom) return;
        throw new CodedError('ERR_FOREIGN_DATA', printable(`${name} ${replacedText(former)}`));
      },
    });
    for (const [node, address] of [...network.addresses, ...network.learned]) this.#learn(node, address);
  }

  get roster(): ClusterRoster {
    const cluster = this.#parts.cluster();
    const isListed = (node: NodeId): boolean =>
      cluster.members.includes(node) || this.#linked.has(node) || this.#parts.network.here.includes(node);
    const addresses = [...this.#addresses]
      .filter(([node]) => isListed(node))
      .map(([node, address]) => [node, this.#probes.addressOf(node) ?? address] as const);
    return { ...cluster, addresses };
  }

  /** See `AddressProbes.problem`. */
  get problem(): string | undefined {
    return this.#probes.problem;
  }

  /** See `PeerReleases.refusal`. */
  get refusal(): CodedError | undefined {
    return this.#releases.refusal;
  }

  accept(stream: ByteStream, access: Access, credentials?: readonly string[]): void {
    this.#acceptor.accept(stream, access, credentials);
  }

  rejected(error: CodedError): void {
    this.#acceptor.rejected(error);
  }

  /** Injects a fault: everything to and from these members is lost, and all other members are reachable. */
  cut(peers: readonly NodeId[]): void {
    this.#cut = new Set(peers);
    for (const dialler of this.#diallers.values()) dialler.dialNow();
  }

  close(): void {
    this.#isClosed = true;
    for (const dialler of this.#diallers.values()) dialler.close();
    this.#acceptor.close();
  }

  get #greeting(): MemberGreeting {
    const { runtime, disk, life, synced, syncedAtStart, cluster } = this.#parts;
    const address = this.#addresses.get(this.#self) ?? '';
    const wallMs = runtime.clock.wallMs();
    return {
      disk,
      life,
      synced: synced(),
      syncedAtStart,
      address,
      silenceMs: silenceMsOf(cluster()),
      wallMs,
      recoveredFrom: this.#parts.evidence.recoveredFrom,
    };
  }

  #learn(node: NodeId, address: string): void {
    if (!this.#addresses.has(node) && this.#addresses.size >= addressesMax) this.#forgetStranger();
    if (!this.#addresses.has(node) && this.#addresses.size >= addressesMax) return;
    this.#addresses.set(node, this.#configured.get(node) ?? address);
    if (!this.#diallers.has(node) && !this.#parts.network.here.includes(node))
      this.#diallers.set(node, this.#diallerOf(node));
  }

  /** Makes room by dropping the address of a node that has left the cluster. */
  #forgetStranger(): void {
    const node = [...this.#diallers.keys()].find((one) => !this.#isExpected(one) && !this.#linked.has(one));
    if (node === undefined) return;
    this.#diallers.get(node)?.close();
    this.#diallers.delete(node);
    this.#addresses.delete(node);
  }

  /** Two nodes that join or leave may be in one group while group 0 names neither, so such a node dials all that it knows. */
  #isExpected(node: NodeId): boolean {
    const { members } = this.#parts.cluster();
    return this.#configured.has(node) || members.includes(node) || !members.includes(this.#self);
  }

  #diallerOf(peer: NodeId): LinkDialler {
    const { runtime, clusterId, connect } = this.#parts;
    let knownAtHello: readonly SyncedPosition[] = [];
    return new LinkDialler({
      runtime,
      clusterId,
      role: 'member',
      self: this.#self,
      peer,
      isWanted: () => !this.#cut.has(peer) && (!this.#linked.has(peer) || this.#doubted.delete(peer)),
      connect: (signal) => {
        // The attempt fails instead of being skipped, so that it is repeated: the node may become a member later.
        if (!this.#isExpected(peer)) throw notNow(`${peer} is not a member`);
        return connect(this.#addresses.get(peer) ?? '', signal);
      },
      about: () => {
        knownAtHello = this.#parts.evidence.positions;
        return this.#greeting;
      },
      admit: (answer) => this.#answered(answer, knownAtHello),
      onFailed: (error) => this.#report(peer, error),
    });
  }

  /** @throws CodedError to reject the dialler */
  #admit(hello: Hello, credentials: readonly string[]): Admission {
    const { role, name, clusterId, about } = hello;
    const answer = (): MemberAnswer => ({ ...this.#greeting, roster: this.roster });
    if (role === 'founder') return { about: answer(), terms: undefined };
    if (role === 'probe') return { about: this.#greeting, terms: undefined };
    if (role === 'guest') {
      requireFloor(hello, `the client ${name}`);
      const silenceMs = silenceMsOf(this.#parts.cluster());
      const patience = { silenceMs: Math.max(clientSilenceMsMin, silenceMs), pingMs: silenceMs / 5 };
      const { clients } = this.#parts;
      if (clients === undefined || !name.startsWith(clientPrefix))
        return { about: answer(), terms: { isGuest: true, ...patience } };
      const { peer, onAttached, isRestricted, lacksOnServices, ...terms } = clients.admit(name, credentials);
      return {
        peer,
        onAttached,
        about: { ...answer(), isRestricted, lacksOnServices },
        terms: { isGuest: true, ...patience, ...terms },
      };
    }
    if (role !== 'member' || !isMemberName(name) || clusterId === undefined)
      throw new CodedError('ERR_NOT_ALLOWED', printable(`${name} may not connect as ${role}`));
    if (this.#parts.network.here.includes(name)) throw twinOf(name);
    const terms = this.#link(hello, memberGreetingSchema(about, 'hello'));
    return { about: answer(), terms };
  }

  /** @throws CodedError to reject the answer */
  #answered(hello: Hello, knownAtHello: readonly SyncedPosition[]): LinkTerms {
    const answer = memberAnswerSchema(hello.about, 'hello');
    const terms = this.#link(hello, answer, knownAtHello);
    for (const [node, address] of answer.roster.addresses)
      if (!this.#addresses.has(node)) this.#learn(node, address);
    return terms;
  }

  /**
   * Makes this connection the link to the sender of `hello`.
   * @param knownAtHello only if this end has dialled
   * @throws CodedError if it must not be
   */
  #link(hello: Hello, greeting: MemberGreeting, knownAtHello?: readonly SyncedPosition[]): LinkTerms {
    const { name: peer } = hello;
    const { synced, cluster, evidence } = this.#parts;
    const isDialled = knownAtHello !== undefined;
    const { disk, life } = greeting;
    const link = { disk, life, isDialled };
    if (this.#cut.has(peer)) throw notNow('the link is cut by an injected fault');
    this.#releases.admit(hello);
    if (!evidence.isCurrent(peer, greeting, knownAtHello)) {
      this.#diallers.get(peer)?.dialNow();
      throw notNow(`${peer} has reported a longer log before`);
    }
    this.#requireWinner(peer, link);
    this.#linked.set(peer, link);
    evidence.note(link, greeting.synced);
    evidence.recoveredFrom ??= greeting.recoveredFrom;
    this.#learn(peer, greeting.address);
    this.#checkClock(peer, greeting);
    this.#probes.linked(peer, greeting);
    return {
      isGuest: false,
      silenceMs: Math.max(greeting.silenceMs, silenceMsOf(cluster())),
      member: {
        ping: () => ({ synced: synced(), ...this.#probes.reportFor(peer) }),
        onPing: (content) => {
          const ping = memberPingSchema(content, 'ping');
          evidence.note(link, ping.synced);
          this.#probes.heard(peer, ping);
        },
        onDropped: () => this.#noteDropped(peer),
        isCut: () => this.#cut.has(peer),
      },
      onClosed: (cause) => {
        if (this.#linked.get(peer) !== link) return;
        this.#linked.delete(peer);
        this.#probes.unlinked(peer);
        this.#report(peer, cause);
        // A dialler that has lost its own link retries by itself.
        if (!isDialled) this.#diallers.get(peer)?.dialNow();
      },
    };
  }

  #requireWinner(peer: NodeId, next: Contender): void {
    const linked = this.#linked.get(peer);
    const rivalry = { self: this.#self, peer, namedDisk: this.#parts.namedDisk(peer) };
    if (linked === undefined || replaces(next, linked, rivalry)) return;
    if (next.life === linked.life) throw notNow('there is a link already');
    // Dial only if the address can decide. The loser redials at once when it is rejected, so the two would never pause.
    if (!linked.isDialled && replaces({ ...next, isDialled: true }, linked, rivalry)) {
      this.#doubted.add(peer);
      this.#diallers.get(peer)?.dialNow();
    }
    throw twinOf(peer);
  }

  /** Called when an attempt has failed, or a link has ended. */
  #report(peer: NodeId, error: unknown): void {
    if (this.#isClosed || !isRejection(error)) return;
    const { code, details } = error as CodedError;
    // An error with the name in its details was raised here, and is about the disk of the peer.
    if (hasCode(error, 'ERR_LOG_CORRUPT') && details['node'] === undefined)
      return this.#parts.onRolledBack(error as CodedError);
    if (code === 'ERR_FOREIGN_DATA' && saysReplaced(messageOf(error), this.#parts.clusterId))
      return this.#parts.onReplaced?.(`${this.#self} ${replacedText(this.#parts.clusterId)}`);
    const line = `no link to ${peer} at ${this.#addresses.get(peer)}: ${messageOf(error)}`;
    this.#warnings.warn(`${peer} ${code}`, line);
  }

  #noteDropped(peer: NodeId): void {
    this.#dropped += 1;
    const line = `the link to ${peer} is too slow, so frames are dropped and sent again (${this.#dropped} so far)`;
    this.#warnings.warn(`${peer} dropped`, line);
  }

  #checkClock(peer: NodeId, { wallMs }: MemberGreeting): void {
    const aheadMs = wallMs - this.#parts.runtime.clock.wallMs();
    if (Math.abs(aheadMs) <= skewMsMax) return;
    const by = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
    const line = `the clock of ${peer} is ${by} this one, so timestamps and the expiry of sessions are inexact`;
    this.#warnings.warn(`${peer} clock`, line);
  }
}

function notNow(why: string): CodedError {
  return new CodedError('ERR_STOPPED', why);
}

function twinOf(node: NodeId): CodedError {
  const line = `another process is connected as member ${node}: run each member once, and never from a copy of its directory`;
  return new CodedError('ERR_FOREIGN_DATA', line);
}
