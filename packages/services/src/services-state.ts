/**
 * The replicated state of all services: it hands each command and query to the part that it concerns. The parts share the
 * leases and one revision, so one command can check a lock and write a key.
 */
import { restoreTables, snapshotTables, type WakeContext } from '@quorate/consensus';
import { optionInvalid } from '@quorate/core';
import { Store, type StoredEntry, type StoreRow } from './kv/store.ts';
import { checkReads, checkRevision } from './kv/validation.ts';
import { type LeaseRow, LeaseTable } from './lease/lease-table.ts';
import { type LockRow, LockTable } from './lock/lock-table.ts';
import { MachineContext } from './machine-context.ts';
import {
  type ChangeRow,
  type Command,
  type Conditions,
  commandKind,
  type EntryRow,
  type HistoryName,
  type Query,
  type Refusal,
  refusal,
  type Write,
} from './message.ts';
import { Tree } from './names/tree.ts';
import { History, type HistoryLimits } from './watch/history.ts';

export class ServicesState {
  readonly #context = new MachineContext();
  readonly #leases = new LeaseTable(this.#context);
  readonly #histories: Readonly<Record<HistoryName, History>>;
  readonly #kv: Store;
  readonly #tree: Tree;
  readonly #locks: LockTable;

  constructor(limits: HistoryLimits) {
    const context = this.#context;
    this.#histories = {
      kv: new History('kv', context, limits),
      names: new History('names', context, limits),
    };
    this.#kv = new Store(context, this.#histories.kv);
    this.#tree = new Tree(context, this.#histories.names);
    this.#locks = new LockTable(context, this.#tree);
  }

  get revision(): number {
    return this.#context.revision;
  }

  apply(command: Command, entry: WakeContext): unknown {
    this.#context.entry = entry;
    switch (command[0]) {
      case commandKind.put: {
        const [, key, value, conditions = {}] = command;
        return this.#checkWrite(key, conditions) ?? this.#kv.put(key, value, conditions.lease);
      }
      case commandKind.putAll: {
        const [, keys, values] = command;
        for (let at = 0; at < keys.length; at++) this.#kv.put(keys[at] as string, values[at] ?? null);
        return this.revision - keys.length + 1;
      }
      case commandKind.delete: {
        const [, key, conditions] = command;
        return this.#checkWrite(key, conditions) ?? this.#kv.delete(key);
      }
      case commandKind.commit: {
        const [, reads, writes, conditions] = command;
        return this.#checkHeld(conditions) ?? checkReads(this.#kv, reads) ?? this.#commit(writes);
      }
      case commandKind.grant:
        return this.#leases.grant(command[1]);
      case commandKind.renew:
        return this.#leases.renew(command[1]);
      case commandKind.revoke:
        return this.#endLeases([command[1]], 'revoked');
      case commandKind.acquire: {
        const [, lease, number, wish] = command;
        return this.#leases.check(lease) ?? this.#locks.acquire(lease, number, wish);
      }
      case commandKind.release: {
        const [, lease, number] = command;
        return this.#leases.check(lease) ?? this.#locks.release(lease, number);
      }
      case commandKind.writeNode: {
        const [, path, contents, conditions] = command;
        return this.#checkHeld(conditions) ?? this.#tree.write(path, contents, conditions);
      }
      case commandKind.deleteNode: {
        const [, path, conditions] = command;
        return this.#checkHeld(conditions) ?? this.#tree.delete(path, conditions);
      }
      default:
        throw optionInvalid('command', (command satisfies never)[0], 'a command of the services');
    }
  }

  query(query: Query): unknown {
    switch (query[0]) {
      case 'get': {
        const entry = this.#kv.get(query[1]);
        return entry === undefined ? null : entryRowOf(query[1], entry);
      }
      case 'list':
        return this.#kv.page(query[1], query[2], entryRowOf);
      case 'validate':
        return this.#checkHeld(query[2]) ?? checkReads(this.#kv, query[1]);
      case 'position':
        return [this.#histories[query[1]].startFor(query[2]), this.revision];
      case 'changes': {
        const [, history, prefix, after] = query;
        return this.#histories[history].changesAfter(after, prefix);
      }
      case 'token':
        return this.#locks.tokenOf(query[1], query[2]);
      case 'holders':
        return this.#locks.holdersOf(query[1], query[2]);
      case 'sequencer': {
        const [, path, mode, token] = query;
        const held = this.#locks.heldWith(token);
        return held?.space === 'names' && held.name === path && held.mode === mode;
      }
      case 'node':
        return this.#tree.read(query[1]);
      case 'children':
        return this.#tree.children(query[1], query[2]);
      default:
        throw optionInvalid('query', (query satisfies never)[0], 'a query of the services');
    }
  }

  wakeAtMs(): number {
    return Math.min(this.#leases.wakeAtMs, this.#locks.wakeAtMs);
  }

  wake(entry: WakeContext): void {
    this.#context.entry = entry;
    this.#endLeases(this.#leases.due(), 'expired');
    this.#locks.endDueDelays();
  }

  /** The names of the tables and the fields of their rows are a stored format. A new part adds a table. */
  snapshot(): AsyncIterable<Uint8Array> {
    return snapshotTables({
      revision: [this.revision],
      leases: this.#leases.rows(),
      entries: this.#kv.rows(),
      changes: this.#histories.kv.rows(),
      locks: this.#locks.rows(),
      nodes: this.#tree.store.rows(),
      events: this.#histories.names.rows(),
    });
  }

  /** Fills a state that is new. */
  restore(saved: unknown): Promise<void> {
    return restoreTables(saved, {
      revision: (revision: number) => {
        this.#context.revision = revision;
      },
      leases: (row: LeaseRow) => this.#leases.add(row),
      entries: (row: StoreRow) => this.#kv.add(row),
      changes: (row: ChangeRow) => this.#histories.kv.add(row),
      locks: (row: LockRow) => this.#locks.add(row),
      nodes: (row: StoreRow) => this.#tree.store.add(row),
      events: (row: ChangeRow) => this.#histories.names.add(row),
    });
  }

  #checkWrite(key: string, conditions: Conditions): Refusal | undefined {
    return this.#checkHeld(conditions) ?? checkRevision(this.#kv, key, conditions.ifRevision);
  }

  #checkHeld({ lease, lock }: Conditions): Refusal | undefined {
    if (lock === undefined || this.#locks.heldWith(lock[1])?.name === lock[0])
      return this.#leases.check(lease);
    const [name, token] = lock;
    return refusal('ERR_LEASE_EXPIRED', `the lock ${JSON.stringify(name)} is not held with token ${token}`, {
      name,
      token,
    });
  }

  /** All writes get one revision. */
  #commit(writes: readonly Write[]): number | Refusal {
    for (const [, , lease] of writes) {
      const refused = this.#leases.check(lease);
      if (refused !== undefined) return refused;
    }
    const revision = this.#context.nextRevision();
    for (const [key, value, lease] of writes) {
      if (value === undefined) this.#kv.delete(key, revision);
      else this.#kv.put(key, value, lease, revision);
    }
    return revision;
  }

  /** Keys and files go before the locks, so that the next holder finds nothing of the last. */
  #endLeases(leases: readonly number[], cause: 'expired' | 'revoked'): void {
    for (const lease of leases) {
      this.#leases.end(lease);
      this.#kv.leaseEnded(lease);
      this.#tree.store.leaseEnded(lease);
    }
    this.#locks.leasesEnded(leases, cause);
  }
}

function entryRowOf(key: string, { revision, value }: StoredEntry): EntryRow {
  return [key, revision, value];
}
