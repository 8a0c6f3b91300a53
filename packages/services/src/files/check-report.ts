/** What `check` and `health()` report about the blocks. */

/** A block with fewer intact copies than its files ask for. */
export interface LackingBlock {
  /** Its SHA-256, which is the name of its file on a node. */
  readonly block: string;
  /** Intact ones, on nodes that answer. With 0 its files cannot be read. */
  readonly copies: number;
  readonly missing: number;
  /** The files that it is part of. */
  readonly paths: readonly string[];
}

/** The state that a `check` has left. All is well if `lacking` is empty. */
export interface CheckReport {
  readonly files: number;
  /** Different ones, that files or open readers need. */
  readonly blocks: number;
  /** Those with the fewest copies first. */
  readonly lacking: readonly LackingBlock[];
  /** Members that did not answer. Their copies are not counted. */
  readonly unreachable: readonly string[];
  /** Copies that are still there though nothing needs them: garbage, and those beyond `replicas`. */
  readonly excess: number;
  /** Bad copies that were found. */
  readonly damaged: number;
  /** Copies that were made, also in place of bad ones. */
  readonly copied: number;
  readonly removed: number;
}

/** A `check` verifies each copy, and then repairs the blocks that need it. */
export interface CheckProgress {
  readonly phase: 'verify' | 'repair';
  readonly done: number;
  readonly total: number;
}

const pathsNamedMax = 5;

export function namedPaths(paths: readonly string[]): string {
  const named = paths.slice(0, pathsNamedMax).map((path) => JSON.stringify(path));
  return named.join(', ') + (paths.length > named.length ? ` and ${paths.length - named.length} more` : '');
}

/** A sentence for `health()`, or null if no block lacks a copy. */
export function problemOf(lacking: readonly LackingBlock[]): string | null {
  if (lacking.length === 0) return null;
  const counted = lacking.length === 1 ? '1 block of a file lacks' : `${lacking.length} blocks of files lack`;
  const gone = new Set(lacking.flatMap(({ copies, paths }) => (copies === 0 ? paths : [])));
  return `${counted} copies${gone.size === 0 ? '' : `; no member that answers has all of ${namedPaths([...gone])}`}`;
}
