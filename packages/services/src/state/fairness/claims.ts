/**
 * The claims of transactions that have lost conflicts, as replicated state.
 *
 * A claim holds back the writes of all younger calls, so the oldest transaction is never disturbed, and each becomes the oldest
 * in the end. Calls wait only for older ones, so they cannot deadlock. Claims are not needed for safety: every read is still
 * validated, and a claim may lapse at any time.
 */
import { NotYet } from '@quorate/consensus';
import {
  type Claimant,
  type ClaimedDetails,
  type Footprint,
  firstReaderNumber,
  type ReadSet,
  type Refusal,
  refusal,
} from '../../format/message.ts';
import type { MachineContext } from '../machine-context.ts';

/** A claim that is not renewed lasts this long, in lease time. */
export const claimLastsMs = 2_000;

export type ClaimRow = readonly [claimant: Claimant, footprint: Footprint, untilMs: number];

interface Claim {
  readonly claimant: Claimant;
  /** All that it reads or writes. */
  readonly keys: Set<string>;
  readonly prefixes: Set<string>;
  readonly writes: Set<string>;
  untilMs: number;
}

/** The age of a command that names no claimant. */
const youngest: Claimant = [Number.POSITIVE_INFINITY, 0];

export class Claims {
  readonly #context: MachineContext;
  /** By topic, in the order in which they lapse. */
  readonly #claims = new Map<string, Claim>();
  readonly #byKey = new Map<string, Set<Claim>>();
  readonly #withPrefixes = new Set<Claim>();
  /** On whose behalf the current command is applied. */
  #acting = youngest;

  constructor(context: MachineContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#claims.size === 0;
  }

  get wakeAtMs(): number {
    return this.isEmpty ? Number.POSITIVE_INFINITY : (this.#claims.values().next().value as Claim).untilMs;
  }

  /** Extends and renews the claim, or creates it. @returns whether no older claim is in the way of this footprint */
  claim(claimant: Claimant, footprint: Footprint): boolean {
    this.add([claimant, footprint, this.#context.entry.leaseTimeMs + claimLastsMs]);
    return this.#predecessorOf(claimant, footprint) === undefined;
  }

  end(claimant: Claimant): void {
    const claim = this.#claims.get(topicOf(claimant));
    if (claim === undefined) return;
    this.#claims.delete(topicOf(claimant));
    this.#withPrefixes.delete(claim);
    for (const key of claim.keys) {
      const claims = this.#byKey.get(key);
      if (claims?.delete(claim) === true && claims.size === 0) this.#byKey.delete(key);
    }
    this.#context.entry.notify(topicOf(claimant));
  }

  endLapsed(): void {
    for (const { claimant, untilMs } of this.#claims.values()) {
      if (untilMs > this.#context.entry.leaseTimeMs) return;
      this.end(claimant);
    }
  }

  /** Applies a command that only older claims may hold back. */
  actAs<Result>(claimant: Claimant, apply: () => Result): Result {
    this.#acting = claimant;
    try {
      return apply();
    } finally {
      this.#acting = youngest;
    }
  }

  checkWrite(key: string): Refusal | undefined {
    return claimedBy(youngestBefore(this.#acting, this.#usersOf(key)), key);
  }

  /** For a prepare, whose shared locks would keep an older transaction from writing. */
  checkSharedLocks({ keys, ranges }: ReadSet): Refusal | undefined {
    if (this.isEmpty) return undefined;
    for (const [key] of keys) {
      const claim = youngestBefore(this.#acting, this.#writersOf(key));
      if (claim !== undefined) return claimedBy(claim, key);
    }
    for (const prefix of new Set(ranges.map(([listed]) => listed))) {
      const claim = youngestBefore(this.#acting, this.#writersUnder(prefix));
      if (claim !== undefined) return claimedBy(claim, prefix);
    }
    return undefined;
  }

  /** Waits until no older claim is in the way of this one. Only the next in line is asked again when a claim ends. */
  turnOf(claimant: Claimant, namesReader = false): true | Claimant | NotYet {
    const claim = this.#claims.get(topicOf(claimant));
    const predecessor = claim && this.#predecessorOf(claimant, footprintOf(claim));
    if (predecessor === undefined) return true;
    const ahead = predecessor.claimant;
    return namesReader && ahead[1] >= firstReaderNumber ? ahead : new NotYet(topicOf(ahead));
  }

  /** Undefined if there is no such claim. */
  untilEnded(claimant: Claimant): NotYet | undefined {
    return this.#claims.has(topicOf(claimant)) ? new NotYet(topicOf(claimant)) : undefined;
  }

  /** A copy. */
  rows(): readonly ClaimRow[] {
    return Array.from(this.#claims.values(), (claim) => [claim.claimant, footprintOf(claim), claim.untilMs]);
  }

  add([claimant, [reads, prefixes, writes], untilMs]: ClaimRow): void {
    const topic = topicOf(claimant);
    const claim = this.#claims.get(topic) ?? {
      claimant,
      keys: new Set(),
      prefixes: new Set(),
      writes: new Set(),
      untilMs,
    };
    claim.untilMs = untilMs;
    this.#claims.delete(topic);
    this.#claims.set(topic, claim);
    for (const key of [...reads, ...writes]) {
      claim.keys.add(key);
      this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Claim>()).add(claim));
    }
    for (const key of writes) claim.writes.add(key);
    for (const prefix of prefixes) claim.prefixes.add(prefix);
    if (claim.prefixes.size > 0) this.#withPrefixes.add(claim);
  }

  #predecessorOf(claimant: Claimant, [reads, prefixes, writes]: Footprint): Claim | undefined {
    let found: Claim | undefined;
    for (const key of reads) found = youngestBefore(claimant, this.#writersOf(key), found);
    for (const prefix of prefixes) found = youngestBefore(claimant, this.#writersUnder(prefix), found);
    for (const key of writes) found = youngestBefore(claimant, this.#usersOf(key), found);
    return found;
  }

  #usersOf(key: string): Claim[] {
    const users = [...(this.#byKey.get(key) ?? [])];
    for (const claim of this.#withPrefixes)
      for (const prefix of claim.prefixes) if (key.startsWith(prefix)) users.push(claim);
    return users;
  }

  #writersOf(key: string): Claim[] {
    return [...(this.#byKey.get(key) ?? [])].filter(({ writes }) => writes.has(key));
  }

  #writersUnder(prefix: string): Claim[] {
    return [...this.#claims.values()].filter(({ writes }) =>
      [...writes].some((key) => key.startsWith(prefix)),
    );
  }
}

function isOlder(one: Claimant, other: Claimant): boolean {
  return one[0] < other[0] || (one[0] === other[0] && one[1] < other[1]);
}

/** It does not depend on the order of the claims, which differs on a replica that has restored a snapshot. */
function youngestBefore(claimant: Claimant, claims: readonly Claim[], soFar?: Claim): Claim | undefined {
  let found = soFar;
  for (const claim of claims) {
    if (isOlder(claim.claimant, claimant) && (found === undefined || isOlder(found.claimant, claim.claimant)))
      found = claim;
  }
  return found;
}

function footprintOf({ keys, prefixes, writes }: Claim): Footprint {
  return [[...keys], [...prefixes], [...writes]];
}

function claimedBy(claim: Claim | undefined, key: string): Refusal | undefined {
  if (claim === undefined) return undefined;
  const line = `the key ${JSON.stringify(key)} is claimed by a transaction that is being retried`;
  const details: ClaimedDetails = { key, transaction: claim.claimant, isClaim: true };
  return refusal('ERR_LOCK_HELD', line, { ...details });
}

function topicOf(claimant: Claimant): string {
  return `claim/${claimant[0]}/${claimant[1]}`;
}
