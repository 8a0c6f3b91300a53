/** The keys under a prefix. `values.ts` has what they hold, and `docs/internals/formats.md` describes both. */

/** The keys of one group, and those that all groups share. */
export interface Keys {
  /** Every key begins with this. A prefix contains no `@`, so two prefixes never overlap. */
  readonly root: string;
  readonly id: string;
  /** Followed by the name of a writer. */
  readonly instances: string;
  /** Every key of the group begins with this. */
  readonly group: string;
  /** The keys that the instances watch begin with this: all of the group except `writers` and its chunks. */
  readonly live: string;
  /** Empty. Each append writes it, so its version counts the records. */
  readonly head: string;
  readonly gate: string;
  readonly mark: string;
  /** Holds the name of the writer that is saving a snapshot, or nothing. */
  readonly saving: string;
  readonly snapshot: string;
  /** Followed by `<writer>.<connection>.<number>`. The order of these keys is not the order of the log. */
  readonly log: string;
  readonly writers: string;
  /** Followed by the claim of a snapshot and the number of a chunk. */
  readonly chunks: string;
}

export function keysOf(prefix: string, groupNumber = 0): Keys {
  const root = `${prefix}/@/`;
  const group = `${root}${groupNumber}/`;
  const live = `${group}live/`;
  return {
    root,
    id: `${root}id`,
    instances: `${root}instances/`,
    group,
    live,
    head: `${live}head`,
    gate: `${live}gate`,
    mark: `${live}mark`,
    saving: `${live}saving`,
    snapshot: `${live}snapshot`,
    log: `${live}log/`,
    writers: `${group}writers`,
    chunks: `${group}chunks/`,
  };
}

/** The chunks of one snapshot begin with this. Key order is the order of the claims. */
export function chunksOf({ chunks }: Keys, claim: number): string {
  return `${chunks}${padded(claim)}/`;
}

export function chunkKey(keys: Keys, claim: number, number: number): string {
  return chunksOf(keys, claim) + padded(number);
}

export function isChunkKey(key: string): boolean {
  return /@\/\d+\/chunks\//.test(key);
}

function padded(number: number): string {
  return String(number).padStart(16, '0');
}
