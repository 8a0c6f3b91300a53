/** Connects an open node to the other members, unless its disk is known to have lost data. */

import type { ClusterRoster, NodeNetwork } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId } from '@quorate/core';
import type { NodeRuntime, Transport } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { readSealed, writeSealed } from '@quorate/storage/internal';
import { NamedClients, type NamedClientsParts } from './access/named-clients.ts';
import { MemberMesh } from './network/member-mesh.ts';
import { PeersFile } from './network/peers-file.ts';
import type { NodeCheck } from './node-report.ts';
import type { OpenedNode } from './open-node.ts';

/** The option `network` of `runNode`. */
export interface NodeNetworkOptions extends Omit<NodeNetwork, 'secrets' | 'tls'> {
  readonly runtime: NodeRuntime;
  readonly transport: Transport;
}

export interface NetworkedNode {
  readonly clusterId: string;
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly opened: OpenedNode;
  readonly replicas: Pick<NamedClientsParts, 'stateOf' | 'leads'>;
  readonly fixed: Pick<ClusterRoster, 'groups' | 'countFrom' | 'electionTimeoutMs' | 'heartbeatMs'>;
}

/** The member that has noticed the loss may be down at the next start, so the node itself keeps the verdict. */
export const rolledBackName = 'rolled-back.json';

/** Why the node may not take part again. Former members of a recovered cluster could otherwise form a second majority. */
interface Verdict {
  readonly reason: string;
  readonly isReplaced?: boolean;
}

export class NodeConnections {
  /** Undefined without the option `clientsFile`. */
  readonly clients: NamedClients | undefined;
  readonly #options: NodeNetworkOptions;
  readonly #node: NetworkedNode;
  readonly #closing = new AbortController();
  readonly #syncedAtStart: number;
  readonly #peers: PeersFile;
  #mesh: MemberMesh | undefined;
  #listening: Promise<void> | undefined;
  #listener: { close(): void } | undefined;
  #savingVerdict: Promise<void> | undefined;

  constructor(options: NodeNetworkOptions, node: NetworkedNode) {
    this.#options = options;
    this.#node = node;
    this.#peers = new PeersFile({ ...node, runtime: options.runtime });
    const { clientsFile: path, runtime } = options;
    if (path !== undefined) this.clients = new NamedClients({ ...node.replicas, runtime, path });
    this.#syncedAtStart = node.opened.store.log.syncedPosition;
  }

  get roster(): ClusterRoster | undefined {
    return this.#mesh?.roster;
  }

  /** Whether most members cannot dial this node, so that clients probably cannot either. */
  get isBlocked(): boolean {
    return this.#mesh?.problem !== undefined;
  }

  /** See `PeerReleases.refusal`. */
  get refusal(): CodedError | undefined {
    return this.#mesh?.refusal;
  }

  /**
   * Listens and dials. It is safe to call this more than once.
   * @param withinMs for the name of the own address to resolve
   * @throws CodedError ERR_LISTEN_FAILED; ERR_LOG_CORRUPT if the disk has lost data; ERR_FOREIGN_DATA if a recovery has replaced
   *   the cluster
   */
  start(withinMs: number): Promise<void> {
    this.#listening ??= this.#start(withinMs);
    return this.#listening;
  }

  /** What is wrong with the node's certificates and addresses. */
  check(): ReturnType<NodeCheck> {
    const { addresses, transport } = this.#options;
    const { expiresAtMs, expiryNotice } = transport.certificates ?? {};
    const problems: string[] = [];
    const warnings: string[] = [];
    if (expiryNotice !== undefined) problems.push(`needs a new certificate, because ${expiryNotice}`);
    const blocked = this.#mesh?.problem;
    if (blocked !== undefined) problems.push(blocked);
    if (this.refusal !== undefined) problems.push(`refuses a member: ${this.refusal.message}`);
    const configured = new Map(addresses);
    const unlisted = this.#node.opened.epoch().members.filter((node) => !configured.has(node));
    if (unlisted.length > 0)
      warnings.push(
        `was started without ${unlisted.join(', ')} in its option nodes: list all members there before its next start, ` +
          'or it may not find this cluster after the loss of its disk',
      );
    if (expiresAtMs === undefined) return { problems, warnings };
    const certificateExpiring = Number(expiryNotice !== undefined);
    return { problems, warnings, metrics: { certificateExpiresAtMs: expiresAtMs, certificateExpiring } };
  }

  /** See `MemberMesh.cut`. */
  cut(peers: readonly NodeId[]): void {
    this.#mesh?.cut(peers);
  }

  /** Closes all connections at once. Resolves when what they have told is saved, and never rejects. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#listener?.close();
    this.#mesh?.close();
    // Without the verdict, the node would serve again after a restart, until it meets a member that knows better.
    await Promise.all([this.#peers.close(), this.#savingVerdict]);
  }

  async #start(withinMs: number): Promise<void> {
    const { runtime, transport, listen } = this.#options;
    const { fileSystem, directory, opened } = this.#node;
    const verdict = await readSealed(fileSystem, `${directory}/${rolledBackName}`);
    if (verdict !== undefined) {
      const error = this.#errorOf({
        reason: String(verdict['reason']),
        isReplaced: verdict['isReplaced'] === true,
      });
      opened.fail(error);
      throw error;
    }
    await this.#peers.read();
    if (this.clients !== undefined) await this.clients.follow(this.#closing.signal);
    this.#peers.evidence.recoveredFrom ??= this.#options.recoveredFrom;
    const timer = runtime.clock.after(withinMs, () => this.#closing.abort());
    this.#listener = await transport
      .listen(listen, {
        onStream: (stream, ...proved) => (this.#mesh ? this.#mesh.accept(stream, ...proved) : stream.close()),
        keyIds: () => this.clients?.list.keyIds,
        onRejected: (error) => this.#mesh?.rejected(error),
        signal: this.#closing.signal,
      })
      .finally(() => timer.cancel());
    if (this.#closing.signal.aborted) {
      await this.close();
      throw new CodedError('ERR_LISTEN_FAILED', `could not listen on ${listen} in time`, { address: listen });
    }
    this.#mesh = this.#newMesh();
    this.#peers.keepSaving();
  }

  #newMesh(): MemberMesh {
    const { runtime, transport, firstDisks } = this.#options;
    const { clusterId, opened, fixed } = this.#node;
    const disks = new Map(Object.entries(firstDisks));
    return new MemberMesh({
      runtime,
      connect: (address, signal) => transport.connect(address, signal),
      network: this.#options,
      evidence: this.#peers.evidence,
      clients: this.clients,
      clusterId,
      disk: opened.store.diskId,
      life: `${runtime.random.next()}`,
      synced: () => opened.store.log.syncedPosition,
      syncedAtStart: this.#syncedAtStart,
      cluster: () => {
        const { number: epoch, algorithm, acceptQuorum, members } = opened.epoch();
        return { ...fixed, epoch, algorithm, acceptQuorum, members };
      },
      namedDisk: (node) => opened.epoch().disks.get(node) ?? disks.get(node),
      onBlocked: (successors) => void opened.handOverLeads((node) => successors.includes(node), 0),
      onRolledBack: (error) => this.#bar({ reason: error.message }),
      onReplaced: (reason) => this.#bar({ reason, isReplaced: true }),
    });
  }

  #bar(verdict: Verdict): void {
    const { fileSystem, directory, opened } = this.#node;
    const { log } = this.#options.runtime;
    const error = this.#errorOf(verdict);
    const place = { directory, name: rolledBackName };
    this.#savingVerdict ??= writeSealed(fileSystem, place, { ...verdict }).catch((cause: unknown) =>
      log.error(`${rolledBackName} was not written`, { error: cause }),
    );
    void this.close();
    opened.fail(error);
    log.error(error.message);
  }

  #errorOf({ reason, isReplaced }: Verdict): CodedError {
    const { node } = this.#options.runtime;
    if (isReplaced === true) {
      const line = `${reason}. It must not serve: empty the directory of its process, start it again, and add it to the new cluster`;
      return new CodedError('ERR_FOREIGN_DATA', line, { node });
    }
    const line = `${reason}. It must not vote: empty the directory of its process, start it again, and call replace('${node}')`;
    return new CodedError('ERR_LOG_CORRUPT', line, { node });
  }
}
