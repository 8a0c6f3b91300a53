/** What `check` and `health()` report about the blocks. */

/** A block that has fewer intact copies than its files require. */
export interface LackingBlock {
  /** The SHA-256 of the block, which is also its file name on a node's disk. */
  readonly block: string;
  /** The number of intact copies on nodes that responded. If it is 0, the files in `paths` cannot be read. */
  readonly copies: number;
  /** The number of copies that are missing. */
  readonly missing: number;
  /** The files that contain the block. */
  readonly paths: readonly string[];
}

/** The state of the store after {@link Files.check}. The store is healthy if `lacking` is empty. */
export interface CheckReport {
  /** The number of files. */
  readonly files: number;
  /** The number of distinct blocks that files or open readers need. */
  readonly blocks: number;
  /** The blocks that have too few copies, starting with those that have the fewest. */
  readonly lacking: readonly LackingBlock[];
  /** The members that did not respond. Their copies are not counted. */
  readonly unreachable: readonly string[];
  /**
   * The number of copies that are no longer needed but still exist: garbage, and copies beyond `replicas`.
   */
  readonly excess: number;
  /** The number of corrupt copies that were found. */
  readonly damaged: number;
  /** The number of copies that were created, including replacements for corrupt ones. */
  readonly copied: number;
  /** The number of copies that were deleted. */
  readonly removed: number;
}

/** The progress of {@link Files.check}. */
export interface CheckProgress {
  /** A check first verifies each copy, and then repairs the blocks that need it. */
  readonly phase: 'verify' | 'repair';
  /** The number of copies verified, or blocks repaired, so far in this phase. */
  readonly done: number;
  /** The number of copies or blocks that this phase has to process. */
  readonly total: number;
}

/** What a round of repair has found, for `health()`. The nodes keep it with the view of a settled round. */
export interface BlockCount {
  readonly problem: string | null;
  /** See `ControlledService.copies`. A round of an earlier release leaves none. */
  readonly copies?: { readonly missing: number; readonly fewest: number };
}

const pathsNamedMax = 5;

export function namedPaths(paths: readonly string[]): string {
  const named = paths.slice(0, pathsNamedMax).map((path) => JSON.stringify(path));
  return named.join(', ') + (paths.length > named.length ? ` and ${paths.length - named.length} more` : '');
}

/** A sentence for `health()`, or null if no block lacks a copy. */
export function problemOf(lacking: readonly LackingBlock[]): string | null {
  if (lacking.length === 0) return null;
  const counted =
    lacking.length === 1 ? '1 file block is missing' : `${lacking.length} file blocks are missing`;
  const gone = new Set(lacking.flatMap(({ copies, paths }) => (copies === 0 ? paths : [])));
  if (gone.size === 0) return `${counted} copies`;
  const advice =
    'Bring back the members that had them. If those are lost, write the files again or remove them';
  return `${counted} copies; some files cannot be read from the reachable members (${namedPaths([...gone])}). ${advice}`;
}
