/** Sends and answers the requests of death watch, within a node and between nodes. */
import type { NodeId } from '../brand.ts';
import { kinds } from '../wire/envelope.ts';
import type { Cell } from './actor-cell.ts';
import { addressOf } from './address.ts';
import { DeathWatch, type Party, type Watcher } from './death-watch.ts';
import type { Router } from './router.ts';

export class WatchExchange {
  readonly #node: NodeId;
  readonly #cells: ReadonlyMap<string, Cell>;
  readonly #router: Router;
  readonly #deathWatch = new DeathWatch();

  constructor(node: NodeId, cells: ReadonlyMap<string, Cell>, router: Router) {
    this.#node = node;
    this.#cells = cells;
    this.#router = router;
  }

  watch(watcher: string, target: Party, request: number): void {
    if (target.node === this.#node) {
      this.addWatcher(target.name, { node: this.#node, name: watcher, request });
      return;
    }
    this.#deathWatch.addWatched(target, watcher);
    if (this.#router.post(target.node, [kinds.watch, target.name, watcher, request, null])) return;
    this.#deathWatch.removeWatched(target, watcher);
    const address = addressOf(target.node, target.name);
    this.#cells.get(watcher)?.signal({ type: 'terminated', address, reason: 'unreachable' });
  }

  unwatch(watcher: string, target: Party): void {
    if (target.node === this.#node) {
      this.#deathWatch.removeWatcher(target.name, { node: this.#node, name: watcher });
    } else if (this.#deathWatch.removeWatched(target, watcher)) {
      this.#router.post(target.node, [kinds.unwatch, target.name, watcher, 0, null]);
    }
  }

  /** The node of `target` has answered a request of `watcher` with `end`. */
  terminated(watcher: string, target: Party, request: number, end: unknown): void {
    const [cell, address] = [this.#cells.get(watcher), addressOf(target.node, target.name)];
    const reason = end === 'failed' ? 'failed' : 'stopped';
    cell?.signal({ type: 'terminated', address, reason }, { request, wasAbsent: end === 'absent' });
    if (cell?.isWatching(address) !== true) this.#deathWatch.removeWatched(target, watcher);
  }

  /** Ends the watches of the actors on `peer`, which cannot answer any more. */
  peerGone(peer: NodeId, fate: 'node-down' | 'unreachable', incarnation: number): void {
    const end = fate === 'node-down' ? ({ reason: fate, incarnation } as const) : { reason: fate };
    for (const { name, watcher } of this.#deathWatch.takeWatched(peer)) {
      this.#cells.get(watcher)?.signal({ type: 'terminated', address: addressOf(peer, name), ...end });
    }
  }

  removeWatcher(name: string, watcher: Party): void {
    this.#deathWatch.removeWatcher(name, watcher);
  }

  addWatcher(name: string, watcher: Watcher): void {
    if (this.#cells.has(name)) this.#deathWatch.addWatcher(name, watcher);
    else this.#tellEnd(watcher, name, 'absent');
  }

  tellWatchers(name: string, reason: 'stopped' | 'failed'): void {
    for (const watcher of this.#deathWatch.takeWatchers(name)) this.#tellEnd(watcher, name, reason);
  }

  #tellEnd(watcher: Watcher, name: string, end: 'stopped' | 'failed' | 'absent'): void {
    if (watcher.node === this.#node) {
      const reason = end === 'absent' ? 'stopped' : end;
      this.#cells
        .get(watcher.name)
        ?.signal({ type: 'terminated', address: addressOf(this.#node, name), reason });
    } else {
      this.#router.post(watcher.node, [kinds.terminated, watcher.name, name, watcher.request, end]);
    }
  }
}
