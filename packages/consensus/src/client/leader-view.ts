/**
 * What a client knows of who leads, from the reports and rejections of replicas.
 *
 * It can be wrong or out of date, because it only decides where a request is sent first. A higher reign wins, and
 * within a reign what the leader says of itself.
 */
import type { NodeId } from '@quorate/core';
import type { ReplicaStatus } from '../format/message.ts';

/** The newest epoch that a client knows of. */
export type PresentEpoch = Pick<ReplicaStatus, 'epoch' | 'algorithm' | 'acceptQuorum' | 'members'>;

/** The one leader of a reign, as a replica of that epoch reported it. */
export interface Elected {
  readonly node: NodeId;
  readonly reign: number;
  readonly epoch: number;
}

export class LeaderView {
  #nodes: readonly NodeId[];
  #present: PresentEpoch | undefined;
  readonly #statuses = new Map<NodeId, ReplicaStatus>();
  readonly #down = new Set<NodeId>();
  #leader: NodeId | undefined;
  #reign = 0;
  #elected: Elected | undefined;
  #nextAny = 0;

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
  }

  get leader(): NodeId | undefined {
    return this.#leader;
  }

  /** The number of the newest epoch; 0 before the first report. */
  get epoch(): number {
    return this.#present?.epoch ?? 0;
  }

  /** The newest epoch; undefined before the first report. */
  get present(): PresentEpoch | undefined {
    return this.#present;
  }

  /** The newest leader that a replica has reported; {@link leader} may also come from a rejection. */
  get elected(): Elected | undefined {
    return this.#elected;
  }

  /** The nodes that requests can be sent to: the voters of the newest epoch. */
  get nodes(): readonly NodeId[] {
    return this.#nodes;
  }

  /** Drops what is known of a node that has left or was restarted. */
  forget(node: NodeId): void {
    this.#statuses.delete(node);
    this.#down.delete(node);
  }

  statuses(): ReadonlyMap<NodeId, ReplicaStatus> {
    return this.#statuses;
  }

  isDown(node: NodeId): boolean {
    return this.#down.has(node);
  }

  /** @returns whether the leader has changed */
  heard(status: ReplicaStatus): boolean {
    this.#statuses.set(status.node, status);
    this.#down.delete(status.node);
    const before = this.#leader;
    const { epoch, algorithm, acceptQuorum, members } = status;
    const isNewer = epoch > this.epoch || (epoch === this.epoch && status.reign > this.#reign);
    const isCurrent = epoch === this.epoch && status.reign === this.#reign;
    const claims = status.role === 'leader' ? status.node : status.leader;
    if (isNewer) {
      const remaining = this.#isRepeatedCampaign(status) ? before : undefined;
      if (epoch > this.epoch) this.#nodes = members;
      this.#present = { epoch, algorithm, acceptQuorum, members };
      this.#reign = status.reign;
      this.#leader = claims ?? remaining;
    } else if (isCurrent && claims !== undefined) {
      this.#leader = claims;
    } else if (isCurrent && status.node === this.#leader) {
      this.#leader = undefined;
    }
    if (this.#leader !== undefined && this.#down.has(this.#leader)) this.#leader = undefined;
    if ((isNewer || isCurrent) && claims !== undefined && claims === this.#leader) {
      this.#elected = { node: claims, reign: status.reign, epoch };
    }
    return this.#leader !== before;
  }

  /**
   * Without pre-vote, an isolated node raises its reign again and again while the leader keeps working. A leader that a
   * rejection has named since the first of these campaigns therefore stays.
   */
  #isRepeatedCampaign({ node, epoch }: ReplicaStatus): boolean {
    return node !== this.#leader && epoch === this.#elected?.epoch && this.#elected.reign < this.#reign;
  }

  /** @param leader whom the replica named as the leader */
  refusedBy(node: NodeId, leader: NodeId | undefined): void {
    if (this.#leader !== node && this.#leader !== undefined) return;
    this.#leader = leader === node || leader === undefined || this.#down.has(leader) ? undefined : leader;
  }

  wentDown(node: NodeId): void {
    this.#down.add(node);
    if (this.#leader === node) this.#leader = undefined;
  }

  /** The node was restarted, so its earlier reports are out of date. */
  cameUp(node: NodeId): void {
    this.forget(node);
    // Only the ended node may have known of that reign, and the next leader may have a lower one.
    const reigns = [...this.#statuses.values()]
      .filter(({ epoch }) => epoch === this.epoch)
      .map(({ reign }) => reign);
    this.#reign = Math.min(this.#reign, Math.max(0, ...reigns));
  }

  /**
   * The nodes in turn, without those that are down unless all are.
   * @param tried where the same request went last: it gets the next one, so that it comes to every node
   */
  any(tried?: NodeId): NodeId {
    const up = this.#nodes.filter((node) => !this.#down.has(node));
    const among = up.length === 0 ? this.#nodes : up;
    const triedAt = tried === undefined ? -1 : among.indexOf(tried);
    const at = triedAt >= 0 ? triedAt + 1 : ++this.#nextAny;
    return among[at % among.length] as NodeId;
  }
}
