/** What a process does in the background for the indexes and the table of the actors that it has opened. */
import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { Call } from '../../client/call.ts';
import type { Handlers } from '../handlers.ts';
import { keepWithdrawn } from './deleted-table.ts';
import type { IndexParts } from './index-builder.ts';
import { IndexReader } from './index-reader.ts';
import { dropUnusedIndexes } from './unused-indexes.ts';

interface KeepingParts extends Omit<IndexParts, 'clock' | 'nonce' | 'table'> {
  readonly cluster: GroupSource;
  readonly table: Handlers['table'];
  /** Runs the work until the actors are closed. */
  readonly inBackground: (work: (signal: AbortSignal) => Promise<void>) => void;
}

export class IndexKeeping {
  /** Undefined for a definition without indexes. */
  readonly reader: IndexReader | undefined;
  readonly #given: KeepingParts;
  readonly #parts: IndexParts;

  /** It begins to build the declared indexes, and to drop the others. */
  constructor(given: KeepingParts) {
    const { cluster, table, inBackground, ...parts } = given;
    const { group, indexes, migrations, warn } = parts;
    const { clock } = cluster;
    const environment = environmentOf(cluster);
    this.#given = given;
    this.#parts = { ...parts, clock, nonce: () => environment.nonce() };
    const reader = indexes.size > 0 ? new IndexReader(this.#parts) : undefined;
    this.reader = reader;
    if (reader !== undefined)
      inBackground((signal) => {
        environment.addHealthCheck?.((options) => reader.builder.problems(options), signal);
        return reader.builder.run(signal);
      });
    const declared = new Set(Array.from(indexes.values(), ({ identity }) => identity));
    if (table !== undefined && environment.openRows !== undefined) declared.add(table.identity);
    inBackground((signal) => dropUnusedIndexes(group, declared, migrations.count, { clock, signal, warn }));
  }

  /** For a definition that has deleted its table. See `deleted-table.ts`. */
  keepWithdrawn(): void {
    const { group, migrations, clock, warn } = this.#parts;
    this.#given.inBackground((signal) => keepWithdrawn(group, migrations.count, { clock, signal, warn }));
  }

  /** It waits a moment for the view, so that a new app can select from it at once. */
  async keepTable(call: Call): Promise<void> {
    const { cluster, table, inBackground } = this.#given;
    if (table === undefined) return;
    const { TableKeeper } = await import('./table-keeper.ts');
    const keeper = new TableKeeper(this.#parts, table, environmentOf(cluster));
    inBackground((signal) => keeper.run(signal));
    await keeper.opened(call);
  }
}
