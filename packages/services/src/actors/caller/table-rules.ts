/** Decides which columns a table has while releases of the app come and go. */
import { hash } from 'node:crypto';
import { type FoundActor, indexStatus, tableShapeBytes } from '@quorate/cluster/store/format/row-indexes';
import type { Index } from '../indexes/declared-index.ts';
import { type Head, isDeclaredAgain, restarted, type TableHead } from '../indexes/index-head.ts';
import { StoredRecords } from '../indexes/stored-records.ts';
import type { Defaults } from '../replicated/defaults.ts';
import { fieldOf, type Layout, placeOf, type StoredColumn, shapeOf, type Table } from '../tables/table.ts';
import { describeLack, type IndexParts, type TableRules } from './index-builder.ts';

/** Code that has the table looks at it every second, so after this long none is left. */
const challengeMs = 5_000;
/** A longer gap between two looks is an outage or a pause, in which the other code may not have been able to object. */
const gapMsMax = 1_500;
const signaturesMax = 8;
const keyLength = 6;
const noLayout: Layout = { owner: '', isComplete: false, columns: {} };

export class ColumnRules implements TableRules {
  readonly #parts: IndexParts;
  readonly #table: Table;
  readonly #owner: string;
  /** The last one that was seen, and for how long nobody has objected. */
  #challenge = { atMs: 0, lookedAtMs: 0, silentMs: 0 };

  /** @param owner the id of the data */
  constructor(parts: IndexParts, table: Table, owner: string) {
    this.#parts = parts;
    this.#table = table;
    this.#owner = owner;
  }

  /** Whether the table has the columns of this code. */
  isOwn({ table, deletedAt }: Head): boolean {
    if (table?.signatures[0] !== this.#table.signature || layoutOf(table).owner !== this.#owner) return false;
    const { stored } = this.#table.match(table.layout);
    return !stored.includes(undefined) && !isDeclaredAgain(deletedAt, this.#parts.migrations.count);
  }

  settle(head: Head, defaults: Defaults): readonly [Head, Index] | undefined {
    const index = this.#table.indexFor(head.table?.layout);
    if (head.status === indexStatus.dropped) return [head, index];
    const records = new StoredRecords(index, head, this.#parts.migrations, defaults);
    const { table } = head;
    if (table === undefined) return [this.#declared(head, records), index];
    const isOwn = this.isOwn(head);
    if (isOwn && records.areValid) return [confirmed(head, table), index];
    if (isOwn || !this.#isOlder(head, table)) return [this.#declared(head, records), index];
    const next = this.#challenged(head, table, records);
    return next && [next, index];
  }

  isPartial(record: Uint8Array): boolean {
    return record[1] === 0;
  }

  describeLack(found: FoundActor, records: StoredRecords): string | undefined {
    const { name } = this.#parts;
    let cause: unknown;
    try {
      cause = JSON.parse(records.recordOf(found).slice(1 + tableShapeBytes))._;
    } catch (error) {
      cause = error;
    }
    if (cause === undefined) return undefined;
    return `SQL that reads the table of the actors "${name}" can fail (it ${describeLack(name, found, cause)})`;
  }

  #isOlder(head: Head, table: TableHead): boolean {
    const { count } = this.#parts.migrations;
    if (layoutOf(table).owner !== this.#owner) return false;
    return (
      count < Math.max(head.since, head.openedWith) || table.signatures.includes(this.#table.signature, 1)
    );
  }

  /** Older code waits until the newer is gone, as after a rollback. An instance that restarts in a rollout changes nothing. */
  #challenged(head: Head, table: TableHead, records: StoredRecords): Head | undefined {
    const { clock } = this.#parts;
    const [{ challengedAtMs }, last, nowMs] = [table, this.#challenge, clock.nowMs()];
    if (challengedAtMs === 0) {
      // Each challenge interrupts the scan of the newer code.
      if (last.atMs > 0 && nowMs - last.lookedAtMs < challengeMs) return undefined;
      this.#challenge = { atMs: clock.wallMs(), lookedAtMs: nowMs, silentMs: 0 };
      return { ...head, table: { ...table, challengedAtMs: this.#challenge.atMs } };
    }
    const silentMs =
      last.atMs === challengedAtMs ? last.silentMs + Math.min(nowMs - last.lookedAtMs, gapMsMax) : 0;
    this.#challenge = { atMs: challengedAtMs, lookedAtMs: nowMs, silentMs };
    if (silentMs < challengeMs) return undefined;
    // The newer code takes the table at once when it returns.
    const signatures = table.signatures.slice(
      1 + Math.max(0, table.signatures.indexOf(this.#table.signature)),
    );
    return this.#declared({ ...head, table: { ...table, signatures } }, records);
  }

  /** The columns whose stored values still hold keep their keys, and so can be read during the scan. */
  #declared(head: Head, records: StoredRecords): Head {
    const { migrations, nonce } = this.#parts;
    const { columns, signature } = this.#table;
    const { table } = head;
    const former = table ? layoutOf(table) : noLayout;
    const matched =
      table && !isDeclaredAgain(head.deletedAt, migrations.count)
        ? this.#table.match(table.layout).stored
        : [];
    const changed = head.usedDefaults.filter((used) => !records.stillHas(used)).map(([, field]) => field);
    const kept = columns.map(({ field }, at) => (changed.includes(field) ? undefined : matched[at]));
    const stored = columns.map(
      (column, at): StoredColumn =>
        kept[at] ?? [
          hash('sha256', nonce(), 'base64url').slice(0, keyLength),
          matched[at]?.[1] ?? migrations.count,
          fieldOf(column),
        ],
    );
    const layout: Layout = {
      owner: this.#owner,
      isComplete: former.isComplete && former.owner === this.#owner,
      columns: Object.fromEntries(columns.map((column, at) => [placeOf(column), stored[at] as StoredColumn])),
    };
    return {
      ...restarted(head),
      since: Math.max(...stored.map(([, since]) => since)),
      deletedAt: 0,
      openedWith: migrations.count,
      usedDefaults: head.usedDefaults.filter(([, field]) => kept[this.#table.fields.indexOf(field)]),
      table: {
        layout: JSON.stringify(layout),
        shape: shapeOf(stored.map(([key]) => key)),
        signatures: [...new Set([signature, ...(table?.signatures ?? [])])].slice(0, signaturesMax),
        challengedAtMs: 0,
      },
    };
  }
}

export function layoutOf({ layout }: TableHead): Layout {
  return JSON.parse(layout);
}

/** Objects to a challenge, and notes the end of the first scan. */
function confirmed(head: Head, table: TableHead): Head {
  const layout = layoutOf(table);
  const isComplete = layout.isComplete || head.status === indexStatus.ready;
  if (isComplete === layout.isComplete && table.challengedAtMs === 0) return head;
  return {
    ...head,
    table: { ...table, layout: JSON.stringify({ ...layout, isComplete }), challengedAtMs: 0 },
  };
}
