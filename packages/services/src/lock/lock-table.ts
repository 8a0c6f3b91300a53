/**
 * The locks in the replicated state: for each name its holders, its queue, and its lock-delay.
 *
 * A request is known by its lease and a number that the client chose, so a repeated acquire finds itself. The command that
 * frees a lock also grants it to the next, and notifies only that one.
 */
import { NotYet, SortedMap } from '@quorate/consensus';
import { Deadlines } from '../lease/deadlines.ts';
import { leaseEnded } from '../lease/lease-table.ts';
import type { MachineContext } from '../machine-context.ts';
import { type HolderRow, type LockSpace, type LockWish, type Refusal, refusal } from '../message.ts';
import { ownCopyOf } from '../value.ts';
import { mayJoinHolders } from './grant-rule.ts';
import { type SavedNumbers, UsedNumbers } from './used-numbers.ts';

interface LockRequest {
  readonly lease: number;
  readonly number: number;
  readonly wish: LockWish;
  readonly lock: LockState;
  /** Its key in the queue. */
  readonly arrival: number;
  /** The revision of its grant; 0 while it waits. */
  token: number;
}

interface LockState {
  readonly key: string;
  /** By token. No `Set`, whose first member takes the longer to find the more were deleted before it. */
  readonly holders: SortedMap<number, LockRequest>;
  readonly queue: SortedMap<number, LockRequest>;
  /** How many of them use it as a semaphore, and with how many permits. */
  semaphoreUsers: number;
  permits: number;
  /** Nothing is granted before this lease time; 0 if no lock-delay runs. */
  notBeforeMs: number;
}

interface LeaseRequests {
  readonly byNumber: Map<number, LockRequest>;
  readonly used: UsedNumbers;
}

export type LockRow =
  | readonly ['numbers', lease: number, used: SavedNumbers]
  | readonly ['delay', key: string, notBeforeMs: number]
  | readonly ['request', lease: number, number: number, wish: LockWish, token: number];

/** Is told when a lock of the space `names` gets or loses a holder. */
export interface NameLockListener {
  lockChanged(path: string): void;
}

export class LockTable {
  readonly #context: MachineContext;
  readonly #names: NameLockListener;
  readonly #locks = new Map<string, LockState>();
  readonly #byLease = new Map<number, LeaseRequests>();
  readonly #byToken = new Map<number, LockRequest>();
  readonly #delays = new Deadlines<string>();
  #arrivals = 0;

  constructor(context: MachineContext, names: NameLockListener) {
    this.#context = context;
    this.#names = names;
  }

  get wakeAtMs(): number {
    return this.#delays.earliestMs;
  }

  /** The lease lasts. @returns the token; 0 if it is not granted now */
  acquire(lease: number, number: number, wish: LockWish): number | Refusal {
    const { byNumber, used } = this.#requestsOf(lease);
    if (!used.use(number)) return byNumber.get(number)?.token ?? 0;
    const conflict = this.#checkCount(wish);
    if (conflict !== undefined) return conflict;
    const request = this.#newRequest(lease, number, wish);
    const { lock } = request;
    // Most locks are free, and the way through the queue would end the same.
    if (isFree(lock) && wish.mode !== 'barrier') this.#grant(request);
    else {
      lock.queue.set(request.arrival, request);
      this.#grantNext(lock);
    }
    if (request.token === 0 && !wish.waits) this.#remove(request);
    return request.token;
  }

  /** Ends a request that holds, waits, has ended or has not come yet. The lease lasts. */
  release(lease: number, number: number): void {
    const { byNumber, used } = this.#requestsOf(lease);
    used.use(number);
    const request = byNumber.get(number);
    if (request === undefined) return;
    this.#remove(request);
    this.#grantNext(request.lock);
  }

  /** All requests of all these leases go before anything is granted, so that none of them is. */
  leasesEnded(leases: readonly number[], cause: 'expired' | 'revoked'): void {
    const changed = new Set<LockState>();
    for (const lease of leases) {
      const requests = [...this.#requestsOf(lease).byNumber.values()];
      // Sorted, because a replica that has restored a snapshot has them in another order.
      for (const request of requests.sort((one, other) => one.number - other.number)) {
        const { lock, token, wish } = request;
        if (cause === 'expired' && token !== 0 && wish.lockDelayMs > 0)
          this.#delay(lock, this.#context.entry.leaseTimeMs + wish.lockDelayMs);
        this.#remove(request);
        changed.add(lock);
      }
      this.#byLease.delete(lease);
    }
    for (const lock of changed) this.#grantNext(lock);
  }

  endDueDelays(): void {
    for (const key of this.#delays.dueAt(this.#context.entry.leaseTimeMs)) {
      const lock = this.#lockOf(key);
      this.#delays.delete(lock.notBeforeMs, key);
      lock.notBeforeMs = 0;
      this.#grantNext(lock);
    }
  }

  /** What a waiter asks. */
  tokenOf(lease: number, number: number): number | Refusal | NotYet {
    const request = this.#byLease.get(lease)?.byNumber.get(number);
    if (request === undefined) return leaseEnded(lease);
    return request.token === 0 ? new NotYet(requestTopic(request)) : request.token;
  }

  /** What is held under this token at present. */
  heldWith(token: number): LockWish | undefined {
    return this.#byToken.get(token)?.wish;
  }

  /** The holders, and a text that stands for them; not before that differs from `seen`. */
  holdersOf(name: string, seen: string | null): readonly [string, readonly HolderRow[]] | NotYet {
    const key = keyOf('lock', name);
    const holders = Array.from(this.#locks.get(key)?.holders ?? [], ([, holder]) => holder);
    // A new holder has the highest token, and without a new one they can only become fewer.
    const version = `${holders.length} ${holders.at(-1)?.token}`;
    if (version === seen) return new NotYet(holdersTopic(key));
    return [version, holders.map(({ token, wish }) => [token, wish.mode, wish.value])];
  }

  /** A copy. */
  rows(): readonly LockRow[] {
    const rows: LockRow[] = [];
    for (const [lease, { used }] of this.#byLease) rows.push(['numbers', lease, used.save()]);
    for (const { key, notBeforeMs, holders, queue } of this.#locks.values()) {
      if (notBeforeMs !== 0) rows.push(['delay', key, notBeforeMs]);
      for (const [, { lease, number, wish, token }] of [...holders, ...queue])
        rows.push(['request', lease, number, wish, token]);
    }
    return rows;
  }

  add(row: LockRow): void {
    if (row[0] === 'numbers')
      this.#byLease.set(row[1], { byNumber: new Map(), used: new UsedNumbers(row[2]) });
    else if (row[0] === 'delay') this.#delay(this.#lockOf(row[1]), row[2]);
    else {
      const [, lease, number, wish, token] = row;
      const request = this.#newRequest(lease, number, wish);
      if (token === 0) request.lock.queue.set(request.arrival, request);
      else this.#hold(request, token);
    }
  }

  #checkCount(wish: LockWish): Refusal | undefined {
    const { space, name, mode, count } = wish;
    if (mode === 'exclusive' || mode === 'shared') return undefined;
    const lock = this.#locks.get(keyOf(space, name));
    const inUse = lock && countInUse(lock, mode);
    if (inUse === undefined || inUse === count) return undefined;
    const what = mode === 'barrier' ? 'parties' : 'permits';
    const line = `the ${mode} ${JSON.stringify(name)} is in use with ${inUse} ${what}, not ${count}`;
    return refusal('ERR_CONFLICT', line, { name, [what]: inUse });
  }

  /** It neither waits nor holds yet. */
  #newRequest(lease: number, number: number, wish: LockWish): LockRequest {
    const lock = this.#lockOf(keyOf(wish.space, wish.name));
    const request = {
      lease,
      number,
      wish: { ...wish, value: ownCopyOf(wish.value) },
      lock,
      arrival: this.#arrivals++,
      token: 0,
    };
    if (wish.mode === 'semaphore') {
      lock.semaphoreUsers += 1;
      lock.permits = wish.count;
    }
    this.#requestsOf(lease).byNumber.set(number, request);
    return request;
  }

  #grantNext(lock: LockState): void {
    const { holders, queue, notBeforeMs } = lock;
    if (notBeforeMs !== 0) return;
    const arrived = queue.size;
    for (let request = queue.first()?.[1]; request !== undefined; request = queue.first()?.[1]) {
      const { wish } = request;
      const holder = holders.first()?.[1];
      const isDue =
        wish.mode === 'barrier' ? arrived >= wish.count : mayJoinHolders(wish, holder?.wish, holders.size);
      if (!isDue) return;
      this.#grant(request);
    }
    if (holders.size === 0) this.#locks.delete(lock.key);
  }

  #grant(request: LockRequest): void {
    this.#hold(request, this.#context.nextRevision());
    this.#tell(request);
  }

  #hold(request: LockRequest, token: number): void {
    request.token = token;
    request.lock.queue.delete(request.arrival);
    request.lock.holders.set(token, request);
    this.#byToken.set(token, request);
  }

  #remove(request: LockRequest): void {
    request.lock.queue.delete(request.arrival);
    request.lock.holders.delete(request.token);
    if (request.wish.mode === 'semaphore') request.lock.semaphoreUsers -= 1;
    this.#byToken.delete(request.token);
    this.#requestsOf(request.lease).byNumber.delete(request.number);
    this.#tell(request);
  }

  /** The request was granted, or has ended. */
  #tell(request: LockRequest): void {
    const { entry } = this.#context;
    entry.notify(requestTopic(request));
    if (request.token === 0) return;
    if (request.wish.space === 'names') this.#names.lockChanged(request.wish.name);
    else entry.notify(holdersTopic(request.lock.key));
  }

  #delay(lock: LockState, untilMs: number): void {
    this.#delays.delete(lock.notBeforeMs, lock.key);
    lock.notBeforeMs = Math.max(lock.notBeforeMs, untilMs);
    this.#delays.add(lock.notBeforeMs, lock.key);
  }

  #lockOf(key: string): LockState {
    const lock = this.#locks.get(key) ?? {
      key,
      holders: new SortedMap(),
      queue: new SortedMap(),
      semaphoreUsers: 0,
      permits: 0,
      notBeforeMs: 0,
    };
    this.#locks.set(key, lock);
    return lock;
  }

  #requestsOf(lease: number): LeaseRequests {
    const requests = this.#byLease.get(lease) ?? { byNumber: new Map(), used: new UsedNumbers() };
    this.#byLease.set(lease, requests);
    return requests;
  }
}

function isFree({ holders, queue, notBeforeMs }: LockState): boolean {
  return holders.size === 0 && queue.size === 0 && notBeforeMs === 0;
}

/** The permits of a semaphore or the parties of a barrier, as others have named them. */
function countInUse(lock: LockState, mode: 'semaphore' | 'barrier'): number | undefined {
  // The holders of a barrier have passed it, and do not concern the next round.
  if (mode === 'barrier') return lock.queue.first()?.[1].wish.count;
  return lock.semaphoreUsers > 0 ? lock.permits : undefined;
}

function keyOf(space: LockSpace, name: string): string {
  return `${space}/${name}`;
}

function requestTopic({ lease, number }: LockRequest): string {
  return `request/${lease}/${number}`;
}

function holdersTopic(key: string): string {
  return `holders/${key}`;
}
