/**
 * Connects the ports of a thread to its peers, each with the conditions of its link.
 *
 * Conditions are stored by peer and not by port, so they outlive a restart of the peer.
 */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import { type ConditionedLink, conditionedLink, healthy, type LinkConditions } from '../link/conditions.ts';
import type { Port } from './control.ts';
import type { ThreadPlatform } from './thread-platform.ts';

export class Wiring {
  readonly #runtime: NodeRuntime;
  readonly #platform: Pick<ThreadPlatform, 'linkOver'>;
  readonly #links = new Map<NodeId, ConditionedLink>();
  readonly #conditions = new Map<NodeId, Partial<LinkConditions>>();

  constructor(runtime: NodeRuntime, platform: Pick<ThreadPlatform, 'linkOver'>) {
    this.#platform = platform;
    this.#runtime = runtime;
  }

  /** Connects `port` to `peer`, which is in this incarnation. */
  attach(peer: NodeId, port: Port, incarnation: number): void {
    const runtime = this.#runtime;
    const straight = this.#platform.linkOver(port, {
      onFrame: (frame) => {
        if (this.#links.get(peer) === link) runtime.receiveFrame(peer, frame);
      },
      onRecord: (record) => {
        if (this.#links.get(peer) === link) runtime.receiveRecord(peer, record);
      },
      onClosed: (hasThreadEnded) => {
        if (this.#links.get(peer) !== link) return;
        if (hasThreadEnded) this.ended(peer, 'its thread closed the port');
        else this.#lost(peer, 'its port was closed');
      },
    });
    const random = runtime.random.fork(`link to ${peer}#${incarnation}`);
    const link = conditionedLink(straight, { clock: runtime.clock, random });
    link.setConditions(this.#conditions.get(peer) ?? {});
    this.#links.delete(peer);
    runtime.attachLink(peer, link, incarnation);
    this.#links.set(peer, link);
  }

  /** The thread of `peer` has ended. */
  ended(peer: NodeId, reason: string): void {
    this.#links.delete(peer);
    this.#runtime.peerEnded(peer, reason);
  }

  #lost(peer: NodeId, reason: string): void {
    this.#links.delete(peer);
    this.#runtime.detachLink(peer, reason);
  }

  /** Changes these conditions towards `peer`. @throws CodedError `ERR_OPTION_INVALID` */
  setConditions(peer: NodeId, conditions: Partial<LinkConditions>): void {
    this.#links.get(peer)?.setConditions(conditions);
    this.#conditions.set(peer, { ...(this.#conditions.get(peer) ?? healthy), ...conditions });
  }
}
