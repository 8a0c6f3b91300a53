/** Writes the rows of a restore in batches, and deletes those of restores that were not finished. */
import { type Clock, CodedError } from '@quorate/core';
import type { Store } from '@quorate/storage/stores/store';
import type { WrittenRow } from '../../format/moved-rows.ts';
import { takenOver } from '../../move/fill-prefix.ts';
import { retrying } from '../../move/retrying.ts';
import { bytea, Values } from '../contents-json.ts';
import { restoreStatementFor } from '../sql/restores.ts';

export interface RowTarget {
  readonly store: Pick<Store, 'select'>;
  readonly schema: string;
  readonly clock: Clock;
}

/** What every batch says of its restore. */
export interface Filling {
  readonly cluster: string;
  readonly prefix: string;
  readonly idRevision: number;
  readonly agreedMs: number;
  readonly nowMs: number;
}

const [batchRows, batchBytes] = [1_024, 2 ** 20];
/** About what a row takes in a backup beyond its contents. */
const rowBytes = 24;

export class RowFiller {
  readonly #target: RowTarget;
  readonly #filling: Filling;
  #batches = 0;

  constructor(target: RowTarget, filling: Filling) {
    this.#target = target;
    this.#filling = filling;
  }

  /** Registers a kind and writes its rows. Yields the size of each batch. */
  async *write(
    kind: { name: string; isOpened: boolean },
    rows: Iterable<WrittenRow>,
  ): AsyncGenerator<number> {
    for (const { tables, placed, bytes } of batchesOf(rows)) {
      await this.#send({ ...kind, ...tables }, placed);
      yield bytes;
    }
  }

  /** @throws CodedError ERR_STATE_DIVERGED unless the server has every batch */
  confirm(): Promise<void> {
    return this.#send({}, new Values());
  }

  async #send(batch: object, placed: Values): Promise<void> {
    const { cluster, prefix } = this.#filling;
    const request = JSON.stringify({ ...this.#filling, ...batch, number: ++this.#batches });
    const outcome = await call(this.#target, [cluster, request, placed.bytes]);
    if (outcome === 'done') return;
    if (outcome === 'replaced') throw takenOver(prefix);
    const line =
      'nothing was restored: PostgreSQL has lost some of the rows in a fail-over. Repeat the restore';
    throw new CodedError('ERR_STATE_DIVERGED', line, { prefix });
  }
}

export async function discardRows(target: RowTarget, cluster: string): Promise<void> {
  // That restore may have ended before it had created the tables.
  const isInstalled = () =>
    target.store.select?.('SELECT to_regclass($1)', [`"${target.schema}".actor_kinds`]);
  if ((await retrying(target.clock, async () => isInstalled())) === null) return;
  while ((await call(target, [cluster, null, null])) === 'more');
}

function call({ store, schema, clock }: RowTarget, values: unknown[]): Promise<unknown> {
  return retrying(clock, async () => store.select?.(restoreStatementFor(schema), values));
}

/** There is at least one. */
function* batchesOf(rows: Iterable<WrittenRow>): Generator<Batch> {
  let batch = new Batch();
  for (const row of rows) {
    batch.add(row);
    if (batch.count < batchRows && batch.bytes < batchBytes) continue;
    yield batch;
    batch = new Batch();
  }
  yield batch;
}

/** The strings that the routines take as text, or as a place in their parameter `bytes`. All others are a `bytea`. */
const forms: Readonly<Record<string, Readonly<Record<string, 'text' | 'place'>>>> = {
  defaults: { value: 'place' },
  messages: { to: 'text', lane: 'text', body: 'place', error: 'place' },
};

class Batch {
  readonly tables: Record<string, object[]> = {};
  readonly placed = new Values();
  count = 0;
  bytes = 0;

  add([table, given]: WrittenRow): void {
    const row: Record<string, unknown> = { ...given };
    for (const [column, value] of Object.entries(row)) {
      const form = forms[table]?.[column];
      if (typeof value !== 'string' || form === 'text') continue;
      this.bytes += value.length;
      row[column] = form === 'place' ? this.placed.placeOf(value) : bytea(value);
    }
    this.tables[table] ??= [];
    this.tables[table].push(row);
    this.count += 1;
    this.bytes += rowBytes;
  }
}
