/**
 * Death watch: which actor wants to know when another one ends.
 *
 * Each node keeps two tables. `watchers` lists for each local actor who watches it, on any node; they are told when the
 * actor ends. `watched` lists for each peer which of its actors are watched from here; their watchers are told when the
 * peer is gone and cannot say so itself.
 */

import type { NodeId } from '../brand.ts';
import { type Address, addressOf } from './address.ts';

export interface Party {
  readonly node: NodeId;
  readonly name: string;
}

export class DeathWatch {
  readonly #watchers = new Map<string, Map<Address, Party>>();
  readonly #watched = new Map<NodeId, Map<string, Set<string>>>();

  /** `watcher`, on any node, watches the local actor `name`. */
  addWatcher(name: string, watcher: Party): void {
    entryOf(this.#watchers, name, () => new Map()).set(addressOf(watcher.node, watcher.name), watcher);
  }

  removeWatcher(name: string, watcher: Party): void {
    const watchers = this.#watchers.get(name);
    watchers?.delete(addressOf(watcher.node, watcher.name));
    if (watchers?.size === 0) this.#watchers.delete(name);
  }

  /** Removes and returns the watchers of the local actor `name`, which has ended. */
  takeWatchers(name: string): readonly Party[] {
    const watchers = this.#watchers.get(name);
    this.#watchers.delete(name);
    return watchers === undefined ? [] : [...watchers.values()];
  }

  /** The local actor `watcher` watches `target` on a peer. */
  addWatched(target: Party, watcher: string): void {
    const ofPeer = entryOf(this.#watched, target.node, () => new Map<string, Set<string>>());
    entryOf(ofPeer, target.name, () => new Set()).add(watcher);
  }

  /** Returns whether it was watched. */
  removeWatched(target: Party, watcher: string): boolean {
    const ofPeer = this.#watched.get(target.node);
    const watchers = ofPeer?.get(target.name);
    const was = watchers?.delete(watcher) ?? false;
    if (watchers?.size === 0) ofPeer?.delete(target.name);
    if (ofPeer?.size === 0) this.#watched.delete(target.node);
    return was;
  }

  /** Forgets the watchers on `peer`, which is gone, and returns what was watched there and by whom. */
  takeWatched(peer: NodeId): readonly { readonly name: string; readonly watcher: string }[] {
    for (const [name, watchers] of this.#watchers) {
      for (const watcher of watchers.values()) if (watcher.node === peer) this.removeWatcher(name, watcher);
    }
    const ofPeer = this.#watched.get(peer);
    this.#watched.delete(peer);
    const ended: { name: string; watcher: string }[] = [];
    for (const [name, watchers] of ofPeer ?? []) {
      for (const watcher of watchers) ended.push({ name, watcher });
    }
    return ended;
  }
}

function entryOf<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}
