/** What the lock table keeps of a lock, of a request, and of the requests of a lease. */
import { type Link, LinkedList } from '../collections/linked-list.ts';
import type { RenewedMap } from '../collections/renewed-map.ts';
import type { HolderRow, ListedLockRow, LockSpace, LockWish, Page } from '../format/message.ts';
import { sizeOf } from '../format/value.ts';
import type { UsedNumbers } from './used-numbers.ts';

export interface LockRequest {
  readonly lease: number;
  readonly number: number;
  readonly wish: LockWish;
  readonly lock: LockState;
  /** Its place in the queue, or among the holders. */
  link: Link<LockRequest> | undefined;
  /** Its place among the grants of its lease. */
  grantLink: Link<LockRequest> | undefined;
  /** The revision of its grant; 0 while it waits. */
  token: number;
}

export interface LockState {
  readonly space: LockSpace;
  readonly name: string;
  /** In the order of their tokens. */
  readonly holders: LinkedList<LockRequest>;
  readonly queue: LinkedList<LockRequest>;
  /** How many of them use it as a semaphore, and with how many permits. */
  semaphoreUsers: number;
  permits: number;
  /** Nothing is granted before this lease time; 0 if no lock-delay runs. */
  notBeforeMs: number;
}

export interface LeaseRequests {
  readonly byNumber: RenewedMap<number, LockRequest>;
  readonly used: UsedNumbers;
  /** For `grantsAfter`, from its first call on, and no part of the replicated state: holders in the order of their tokens. */
  grants?: LinkedList<LockRequest>;
}

const pageBytesMax = 2 ** 20;
/** Counted for each lock and holder of a page, besides names and values. */
const rowBytes = 16;

export function isFree({ holders, queue, notBeforeMs }: LockState): boolean {
  return holders.size === 0 && queue.size === 0 && notBeforeMs === 0;
}

/** The permits of a semaphore or the parties of a barrier, as others have named them. */
export function countInUse(lock: LockState, mode: 'semaphore' | 'barrier'): number | undefined {
  // The holders of a barrier have passed it, and do not concern the next round.
  if (mode === 'barrier') return lock.queue.first?.wish.count;
  return lock.semaphoreUsers > 0 ? lock.permits : undefined;
}

export function grantsOf(requests: LeaseRequests): LinkedList<LockRequest> {
  if (requests.grants !== undefined) return requests.grants;
  requests.grants = new LinkedList();
  const holders = requests.byNumber.values().filter(({ token }) => token !== 0);
  for (const holder of holders.sort((one, other) => one.token - other.token))
    holder.grantLink = requests.grants.add(holder);
  return requests.grants;
}

export function holderRowOf({ token, wish }: LockRequest): HolderRow {
  return [token, wish.mode, wish.value];
}

/** Each page sorts the names, which spares every acquire and release the cost of a sorted map. */
export function pageOfLocks(
  locks: readonly LockState[],
  prefix: string,
  after: string | null,
): Omit<Page<ListedLockRow>, 'revision'> {
  const listed = locks
    .filter(({ name }) => name.startsWith(prefix) && (after === null || name > after))
    .filter(({ holders, queue }) => holders.size + queue.size > 0)
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  const rows: ListedLockRow[] = [];
  let bytes = 0;
  for (const { name, holders, queue } of listed) {
    if (bytes >= pageBytesMax) break;
    const held = holders.items().map(holderRowOf);
    bytes += held.reduce((sum, [, , value]) => sum + rowBytes + sizeOf(value), rowBytes + name.length);
    rows.push([name, held, queue.size]);
  }
  return { rows, hasMore: rows.length < listed.length };
}

/** As snapshots name a lock. */
export function keyOf({ space, name }: LockState): string {
  return `${space}/${name}`;
}

export function partsOf(key: string): readonly [space: LockSpace, name: string] {
  const slash = key.indexOf('/');
  return [key.slice(0, slash) as LockSpace, key.slice(slash + 1)];
}
