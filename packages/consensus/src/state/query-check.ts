/**
 * Detects a `query` that changes the state. Only one replica runs it, so the replicas would give different answers, and
 * their hashes would not show it unless a result depended on the change.
 */
import { roughBytes } from '../format/outcomes.ts';
import type { StateMachine } from '../state-machine.ts';
import { builtInKey } from './built-in.ts';
import { pagedKey } from './paged.ts';
import { encodeSavedValue } from './saved-value.ts';
import { chunksBehind, SnapshotGuard, withGuard } from './snapshot-guard.ts';
import { isSnapshotBytes } from './state-bytes.ts';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

/** So many queries are all checked. After them, the distance between two checks keeps doubling. */
const firstQueries = 16;
const comparedBytesMax = 64 * 1024;

const warning =
  'query() of the state machine changed the state. Only one replica runs a query, so the replicas may now give different ' +
  'answers. Change the state only in apply() and wake(), and copy an array before you sort or reverse it';

export class QueryCheck {
  /** How many queries may run before the next check. The caller counts it down. */
  skips = 0;
  #checks = 0;
  readonly #warn: (message: string) => void;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** Runs the query between two snapshots, and compares them. */
  query(machine: Machine, query: unknown): unknown {
    const before = builtInKey in machine || pagedKey in machine ? undefined : beginningOf(machine);
    this.#checks += 1;
    this.skips =
      before === undefined ? Number.POSITIVE_INFINITY : 2 ** Math.max(0, this.#checks - firstQueries) - 1;
    try {
      return machine.query(query);
    } finally {
      if (before !== undefined && hasChanged(machine, before)) {
        this.skips = Number.POSITIVE_INFINITY;
        this.#warn(warning);
      }
    }
  }
}

function hasChanged(machine: Machine, before: Buffer): boolean {
  const after = beginningOf(machine);
  // A `snapshot` that gives other bytes at each call proves nothing.
  return after !== undefined && !after.equals(before) && beginningOf(machine)?.equals(after) === true;
}

/** The first bytes of a snapshot. Undefined if they cannot be had quickly and synchronously. */
function beginningOf(machine: Machine): Buffer | undefined {
  try {
    const saved = withGuard(new SnapshotGuard(), () => machine.snapshot());
    if (!isSnapshotBytes(saved))
      return roughBytes(saved, comparedBytesMax) > comparedBytesMax
        ? undefined
        : Buffer.from(encodeSavedValue(saved));
    const chunks = Symbol.iterator in saved ? saved : chunksBehind(saved);
    if (chunks === undefined) return undefined;
    const parts: Buffer[] = [];
    let bytes = 0;
    for (const chunk of chunks) {
      parts.push(Buffer.from(chunk.subarray(0, comparedBytesMax)));
      bytes += chunk.byteLength;
      if (bytes >= comparedBytesMax) break;
    }
    return Buffer.concat(parts);
  } catch {
    // A state that cannot be saved is reported when a snapshot is due.
    return undefined;
  }
}
