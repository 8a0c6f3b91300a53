/**
 * Remembers which nodes were opened under a directory's lock, or which groups in a node's life. Only a first opening can
 * know that no lease relies on it: see `leadership/leader-lease.ts`.
 */
export class FirstOpenings<Key> {
  /** Nothing is ever removed, because a lease may outlast the node or replica that confirmed it. */
  readonly #opened = new Set<Key>();

  /** Records an opening, whether or not it will succeed. @returns whether it is the first of `key` */
  begin(key: Key): boolean {
    const isFirst = !this.#opened.has(key);
    this.#opened.add(key);
    return isFirst;
  }
}
