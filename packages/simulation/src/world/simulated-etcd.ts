/** A twin of an etcd cluster in virtual time. One suite holds it and the real client to the same behaviour. */
import type { Random } from '@quorate/core';
import type { NodeClock, VirtualTime } from '../cluster/virtual-time.ts';
import { type Change, type EtcdBackup, EtcdData } from './etcd-data.ts';
import { type EtcdFaults, noEtcdFaults, SimulatedStore } from './simulated-store.ts';

export class SimulatedEtcd {
  readonly time: VirtualTime;
  /** Tests read and change it directly, as an operator would with `etcdctl`. */
  readonly data = new EtcdData((change) => {
    for (const listener of [...this.listeners]) listener(change);
  });
  /** Called with each revision that puts a key, at the moment it takes effect. */
  readonly listeners = new Set<(change: Change) => void>();
  faults: EtcdFaults = noEtcdFaults;
  /** While it is set, no request, answer or event gets through. */
  isDown = false;
  /** While it is set, every request is rejected at once. */
  isLeaderless = false;
  readonly #random: Random;
  readonly #stores: SimulatedStore[] = [];

  constructor(time: VirtualTime, random: Random) {
    this.time = time;
    this.#random = random;
  }

  /** @param clock of the instance: answers wait while it is paused, and are dropped once it has ended */
  connect(clock: NodeClock): SimulatedStore {
    const store = new SimulatedStore(this, clock, this.#random.fork(`store ${this.#stores.length}`));
    this.#stores.push(store);
    return store;
  }

  /** Restarts etcd from a backup. Requests on their way are lost, and watches end. */
  restore(backup: EtcdBackup, clusterId = this.data.clusterId): void {
    this.data.restore(backup);
    this.data.clusterId = clusterId;
    for (const store of this.#stores) store.disconnect();
  }
}
