/**
 * The locks in the replicated state: for each name its holders, its queue, and its lock-delay.
 *
 * A request is known by its lease and a number that the client chose, so a repeated acquire finds itself. The command that
 * frees a lock also grants it to the next, and notifies only the lease of that one.
 */
import { NotYet } from '@quorate/consensus';
import { chained } from '../collections/lazy-rows.ts';
import { type Link, LinkedList } from '../collections/linked-list.ts';
import { RenewedMap } from '../collections/renewed-map.ts';
import { SavedMap } from '../collections/saved-map.ts';
import {
  type GrantRows,
  type HolderRow,
  type ListedLockRow,
  type LockSpace,
  type LockWish,
  type Page,
  type Refusal,
  refusal,
} from '../format/message.ts';
import { ownCopyOf } from '../format/value.ts';
import { Deadlines } from './deadlines.ts';
import { RollCall } from './fairness/roll-call.ts';
import { mayJoinHolders } from './grant-rule.ts';
import {
  countInUse,
  grantsOf,
  holderRowOf,
  isFree,
  keyOf,
  type LeaseRequests,
  type LockRequest,
  type LockState,
  pageOfLocks,
  partsOf,
} from './lock-state.ts';
import type { MachineContext } from './machine-context.ts';
import { type SavedNumbers, UsedNumbers } from './used-numbers.ts';

export type LockRow =
  | readonly ['numbers', lease: number, used: SavedNumbers]
  | readonly ['delay', key: string, notBeforeMs: number]
  | readonly ['request', lease: number, number: number, wish: LockWish, token: number];

/** Is notified when a lock in the `names` space gains or loses a holder. */
export interface NameLockListener {
  lockChanged(path: string): void;
}

const grantsAtOnce = 10_000;

export class LockTable {
  readonly #context: MachineContext;
  readonly #names: NameLockListener;
  readonly #locks: Readonly<Record<LockSpace, SavedMap<string, LockState>>> = {
    lock: new SavedMap(),
    barrier: new SavedMap(),
    names: new SavedMap(),
  };
  readonly #byLease = new SavedMap<number, LeaseRequests>();
  readonly #byToken = new RenewedMap<number, LockRequest>();
  readonly #delays = new Deadlines<string>();
  readonly rollCall: RollCall;

  constructor(context: MachineContext, names: NameLockListener) {
    this.#context = context;
    this.#names = names;
    this.rollCall = new RollCall(context);
  }

  get wakeAtMs(): number {
    return Math.min(this.#delays.earliestMs, this.rollCall.wakeAtMs);
  }

  /**
   * The lease lasts.
   * @param isToldLater a new request learns its token only from `grantsAfter`
   * @returns the token; 0 if it is not granted now
   */
  acquire(lease: number, number: number, wish: LockWish, isToldLater = false): number | Refusal {
    const { byNumber, used } = this.#requestsOf(lease);
    if (!used.use(number)) return byNumber.get(number)?.token ?? 0;
    const conflict = this.#checkCount(wish);
    if (conflict !== undefined) return conflict;
    const request = this.#newRequest(lease, number, wish);
    const { lock } = request;
    // Most locks are free, and the way through the queue would end the same.
    if (isFree(lock) && wish.mode !== 'barrier' && !isToldLater) this.#grant(request);
    else {
      request.link = lock.queue.add(request);
      this.#grantNext(lock);
    }
    if (request.token === 0 && !wish.waits) this.#remove(request);
    return isToldLater ? 0 : request.token;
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
    const orphaned = new Set<LockState>();
    for (const lease of leases) {
      for (const request of this.#requestsInOrder(lease)) {
        const { lock, token, wish } = request;
        if (cause === 'expired' && token !== 0 && lock.space !== 'barrier') orphaned.add(lock);
        if (cause === 'expired' && token !== 0 && wish.lockDelayMs > 0)
          this.#delay(lock, this.#context.entry.leaseTimeMs + wish.lockDelayMs);
        this.#remove(request);
        changed.add(lock);
      }
      this.#byLease.delete(lease);
      this.rollCall.forget(lease);
      this.#context.entry.notify(grantsTopic(lease));
    }
    for (const { queue } of orphaned) for (const { lease } of queue.items()) this.rollCall.call(lease);
    for (const lock of changed) this.#grantNext(lock);
  }

  /** The lease lasts. Its requests have kept their places. */
  attend(lease: number): void {
    const wasPresent = this.rollCall.presenceOf(lease) === 'present';
    this.rollCall.add([lease, 'present']);
    if (!wasPresent) this.#reviewQueuesOf(lease);
  }

  passOverAbsent(): void {
    for (const lease of this.rollCall.markAbsent()) this.#reviewQueuesOf(lease);
  }

  endDueDelays(): void {
    for (const key of this.#delays.dueAt(this.#context.entry.leaseTimeMs)) {
      const lock = this.#lockOf(...partsOf(key));
      this.#delays.delete(lock.notBeforeMs, key);
      lock.notBeforeMs = 0;
      this.#grantNext(lock);
    }
  }

  /** What the waiters of a lease ask. */
  grantsAfter(lease: number, afterToken: number, mayBeFenced = false): GrantRows | NotYet {
    const requests = this.#byLease.get(lease);
    const grants = requests === undefined ? [] : grantsOf(requests).items(({ token }) => token > afterToken);
    if (grants.length === 0) return new NotYet(grantsTopic(lease));
    const told = grants.slice(0, grantsAtOnce);
    const rows = [told.map(({ number }) => number), told.map(({ token }) => token)] as const;
    return mayBeFenced ? [...rows, true] : rows;
  }

  /** Whether the request waits or holds. */
  hasRequest(lease: number, number: number): boolean {
    return this.#byLease.get(lease)?.byNumber.get(number) !== undefined;
  }

  /** What is currently held under this token. */
  heldWith(token: number): LockWish | undefined {
    return this.#byToken.get(token)?.wish;
  }

  /** The holders, and a text that stands for them; not before that differs from `seen`. */
  holdersOf(name: string, seen: string | null): readonly [string, readonly HolderRow[]] | NotYet {
    const holders = this.#locks.lock.get(name)?.holders.items() ?? [];
    // A new holder has the highest token, and without a new one they can only become fewer.
    const version = `${holders.length} ${holders.at(-1)?.token}`;
    if (version === seen) return new NotYet(holdersTopic(name));
    return [version, holders.map(holderRowOf)];
  }

  /** The locks with holders or waiters whose names have the prefix and follow `after`, in the order of their names. */
  list(prefix: string, after: string | null): Page<ListedLockRow> {
    return { ...pageOfLocks(this.#locks.lock.values(), prefix, after), revision: this.#context.revision };
  }

  /** As of this call. */
  rows(): Iterable<LockRow> {
    return chained(
      this.#byLease.rows(({ used }, lease): LockRow[] => [['numbers', lease, used.save()]]),
      ...Object.values(this.#locks).map((byName) => byName.rows(rowsOfLock)),
    );
  }

  add(row: LockRow): void {
    if (row[0] === 'numbers')
      this.#byLease.set(row[1], { byNumber: new RenewedMap(), used: new UsedNumbers(row[2]) });
    else if (row[0] === 'delay') this.#delay(this.#lockOf(...partsOf(row[1])), row[2]);
    else {
      const [, lease, number, wish, token] = row;
      const request = this.#newRequest(lease, number, wish);
      if (token === 0) request.link = request.lock.queue.add(request);
      else this.#hold(request, token);
    }
  }

  #checkCount(wish: LockWish): Refusal | undefined {
    const { space, name, mode, count } = wish;
    if (mode === 'exclusive' || mode === 'shared') return undefined;
    const lock = this.#locks[space].get(name);
    const inUse = lock && countInUse(lock, mode);
    if (inUse === undefined || inUse === count) return undefined;
    const what = mode === 'barrier' ? 'parties' : 'permits';
    const line = `the ${mode} ${JSON.stringify(name)} is in use with ${inUse} ${what}, not ${count}`;
    return refusal('ERR_CONFLICT', line, { name, [what]: inUse });
  }

  /** It neither waits nor holds yet. */
  #newRequest(lease: number, number: number, wish: LockWish): LockRequest {
    const lock = this.#lockOf(wish.space, wish.name);
    const request = {
      lease,
      number,
      wish: wish.value instanceof Uint8Array ? { ...wish, value: ownCopyOf(wish.value) } : wish,
      lock,
      link: undefined,
      grantLink: undefined,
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
    this.#locks[lock.space].edit(lock.name);
    const arrived = queue.size;
    for (let request = this.#nextIn(lock); request !== undefined; request = this.#nextIn(lock)) {
      const { wish } = request;
      const isDue =
        wish.mode === 'barrier'
          ? arrived >= wish.count
          : mayJoinHolders(wish, holders.first?.wish, holders.size);
      if (!isDue) return;
      queue.remove(request.link as Link<LockRequest>);
      this.#grant(request);
      request.grantLink = this.#requestsOf(request.lease).grants?.add(request);
      this.#context.entry.notify(grantsTopic(request.lease));
    }
    if (holders.size + queue.size === 0) this.#locks[lock.space].delete(lock.name);
  }

  /** The first waiter that is not absent. Undefined also while that one has yet to answer the roll call. */
  #nextIn({ space, queue }: LockState): LockRequest | undefined {
    if (space === 'barrier') return queue.first;
    const next = queue.find(({ lease }) => this.rollCall.presenceOf(lease) !== 'absent');
    return next && this.rollCall.presenceOf(next.lease) === 'present' ? next : undefined;
  }

  #reviewQueuesOf(lease: number): void {
    for (const { lock, token } of this.#requestsInOrder(lease))
      if (token === 0 && lock.space !== 'barrier') this.#grantNext(lock);
  }

  /** Sorted, because a replica that has restored a snapshot has them in another order. */
  #requestsInOrder(lease: number): LockRequest[] {
    return (this.#byLease.get(lease)?.byNumber.values() ?? []).sort(
      (one, other) => one.number - other.number,
    );
  }

  #grant(request: LockRequest): void {
    this.#hold(request, this.#context.nextRevision());
    this.#holdersChanged(request.lock);
  }

  #hold(request: LockRequest, token: number): void {
    request.token = token;
    request.link = request.lock.holders.add(request);
    this.#byToken.set(token, request);
  }

  #remove({ lease, number, wish, lock, link, grantLink, token }: LockRequest): void {
    const { byNumber, grants } = this.#requestsOf(lease);
    byNumber.delete(number);
    this.#locks[lock.space].edit(lock.name);
    if (link !== undefined) (token === 0 ? lock.queue : lock.holders).remove(link);
    if (grantLink !== undefined) grants?.remove(grantLink);
    if (wish.mode === 'semaphore') lock.semaphoreUsers -= 1;
    if (token === 0) return;
    this.#byToken.delete(token);
    this.#holdersChanged(lock);
  }

  #holdersChanged({ space, name }: LockState): void {
    if (space === 'names') this.#names.lockChanged(name);
    else if (space === 'lock') this.#context.entry.notify(holdersTopic(name));
  }

  #delay(lock: LockState, untilMs: number): void {
    this.#locks[lock.space].edit(lock.name);
    this.#delays.delete(lock.notBeforeMs, keyOf(lock));
    lock.notBeforeMs = Math.max(lock.notBeforeMs, untilMs);
    this.#delays.add(lock.notBeforeMs, keyOf(lock));
  }

  /** The result may be changed. */
  #lockOf(space: LockSpace, name: string): LockState {
    const known = this.#locks[space].edit(name);
    if (known !== undefined) return known;
    const [holders, queue] = [new LinkedList<LockRequest>(), new LinkedList<LockRequest>()];
    const lock = { space, name, holders, queue, semaphoreUsers: 0, permits: 0, notBeforeMs: 0 };
    this.#locks[space].set(name, lock);
    return lock;
  }

  /** The result may be changed. */
  #requestsOf(lease: number): LeaseRequests {
    const known = this.#byLease.edit(lease);
    if (known !== undefined) return known;
    const requests = { byNumber: new RenewedMap<number, LockRequest>(), used: new UsedNumbers() };
    this.#byLease.set(lease, requests);
    return requests;
  }
}

function rowsOfLock(lock: LockState): LockRow[] {
  const { notBeforeMs, holders, queue } = lock;
  const rows: LockRow[] = notBeforeMs === 0 ? [] : [['delay', keyOf(lock), notBeforeMs]];
  for (const { lease, number, wish, token } of [...holders.items(), ...queue.items()])
    rows.push(['request', lease, number, wish, token]);
  return rows;
}

function grantsTopic(lease: number): string {
  return `grants/${lease}`;
}

function holdersTopic(name: string): string {
  return `holders/${name}`;
}
