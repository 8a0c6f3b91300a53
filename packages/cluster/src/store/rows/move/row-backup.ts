/** Makes a group of each kind of rows, in the thread and from the snapshot in which a backup replays the log. */

import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import { newestLevel } from '@quorate/consensus/format/level';
import { encodeAtLevel, encodeCreateGroup } from '@quorate/consensus/format/payload';
import { namedGroupsMax } from '@quorate/consensus/format/tuning';
import type { LogIndex, Reign } from '@quorate/consensus/protocols/protocol';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { type Clock, CodedError, invariant } from '@quorate/core';
import type { Store } from '@quorate/storage/stores/store';
import type { StoreOptions } from '@quorate/storage/stores/store-options';
import { countAt } from '../../../format/count-at.ts';
import type { NewGroup } from '../../format/moved-rows.ts';
import type { Prefix } from '../../log/open-prefix.ts';
import { type ReplayedGroup, replayedGroupOf } from '../../move/replay-groups.ts';
import { type BackupStatements, backupStatementsFor, scannedTables } from '../sql/backups.ts';
import type { Count } from '../witness.ts';
import { ScratchStates } from './scratch-states.ts';

interface Contents {
  readonly counts: readonly Count[];
  readonly kinds: readonly {
    readonly kind: number;
    readonly name: string;
    readonly isOpened: boolean;
    readonly hasIndexes?: boolean;
  }[];
}

interface PlannedGroup extends NewGroup {
  readonly entry: CatalogEntry;
  readonly scans: readonly (readonly [table: (typeof scannedTables)[number], kind: number])[];
}

export interface RowBackupParts {
  /** It has been frozen. */
  readonly store: Pick<Store, 'select'>;
  readonly storage: StoreOptions;
  readonly clock: Clock;
  readonly rowMover: string;
}

export class RowBackup {
  readonly #parts: RowBackupParts;
  readonly #statements: BackupStatements;
  readonly #states: ScratchStates;
  readonly #planned: PlannedGroup[] = [];

  static async open(parts: RowBackupParts): Promise<RowBackup> {
    const { storage, clock, rowMover } = parts;
    invariant('postgres' in storage, 'only PostgreSQL has rows');
    const states = await ScratchStates.open(clock, storage.postgres, rowMover);
    return new RowBackup(parts, backupStatementsFor(storage.postgres.schema), states);
  }

  private constructor(parts: RowBackupParts, statements: BackupStatements, states: ScratchStates) {
    this.#parts = parts;
    this.#statements = statements;
    this.#states = states;
  }

  /** Adds the groups to the catalog. @param first the state of group 0. @throws CodedError ERR_FOREIGN_DATA */
  async plan(first: ReplicatedState, { identity }: Prefix): Promise<void> {
    const { store, clock } = this.#parts;
    const json = await store.select?.(this.#statements.contents, [identity.id]);
    const found: Contents | string = JSON.parse(json as string);
    if (typeof found === 'string') throw new CodedError('ERR_FOREIGN_DATA', found, {});
    const { counts, kinds } = found;
    const agreedMs = Math.max(0, ...counts.map((count) => count[3]));
    // The prefix may give the next numbers to other jobs, and no id may stand for two.
    const jobsFrom = Math.max(identity.countFrom, countAt(clock.wallMs()));
    const undelivered = kinds.flatMap(({ kind, isOpened }) =>
      isOpened ? [] : [['messages', kind] as const],
    );
    for (const { kind, name, hasIndexes } of kinds.filter(({ isOpened }) => isOpened)) {
      const { nextNumber } = first.catalog;
      append(
        first,
        encodeCreateGroup({ name, key: name, version: this.#states.mover.machine.version }, first.epoch),
      );
      const entry = first.catalog.get(name);
      if (entry?.number !== nextNumber) {
        const line = `the actors "${name}" cannot become a group, because the log has one of that name, or ${namedGroupsMax} others`;
        throw new CodedError('ERR_FOREIGN_DATA', line, { name });
      }
      // The routines before revision 4 cannot scan indexes, and have none.
      const tables = scannedTables.filter((table) => table !== 'indexes' || hasIndexes);
      const scans = [...tables.map((table) => [table, kind] as const), ...undelivered];
      this.#planned.push({ name, origin: `rows-${kind}`, agreedMs, jobsFrom, entry, scans });
    }
  }

  /** Yields each group after the sizes of the pages that were read for it. */
  async *groups(): AsyncGenerator<ReplayedGroup | number> {
    const { store, clock } = this.#parts;
    for (const { entry, scans, ...group } of this.#planned) {
      using states = this.#states;
      const { state, scratch } = states.create(entry);
      // A restore ignores the snapshot of a group that has applied nothing.
      append(state, encodeAtLevel(newestLevel));
      const writer = states.mover.writerOf(state.builtInState, group);
      for (const [table, kind] of scans)
        for (let isFirst = true; ; isFirst = false) {
          const json = (await store.select?.(this.#statements.scan, [table, kind, isFirst])) as string;
          if (json === '[]') break;
          writer[table](decodeRows(json) as never[]);
          await scratch.review(state.anyPages);
          yield json.length;
        }
      yield replayedGroupOf(state, entry, entry.version, clock);
    }
  }
}

function append(state: ReplicatedState, payload: Uint8Array): void {
  state.apply({ index: (state.appliedIndex + 1) as LogIndex, reign: 1 as Reign, timeMs: 0, payload });
}

/** Every string is a `bytea`. */
function decodeRows(json: string): object[] {
  const rows: Record<string, unknown>[] = JSON.parse(json);
  for (const row of rows)
    for (const [column, value] of Object.entries(row))
      if (typeof value === 'string') row[column] = Buffer.from(value.slice(2), 'hex').toString('latin1');
  return rows;
}
