/**
 * The defaults of the top-level fields that releases of the app have had, by their number of migrations. An actor that
 * was not used under a release gets them later, so the input of a migration does not depend on when it was last used.
 */
import { type PackedState, stateFromBytes, stateToBytes } from '../packed-state.ts';

/** A stored format, in effects and snapshots. Null says that code without the field has created an actor since. */
export type DefaultRow = readonly [migrations: number, field: string, value: Uint8Array | null];

export class Defaults {
  readonly #byMigrations = new Map<number, Map<string, PackedState | null>>();

  constructor(rows: readonly DefaultRow[] = []) {
    for (const row of rows) this.add(row);
  }

  /** It is empty while nothing is recorded, so that the digest of an earlier release stays the same. */
  get digest(): string {
    return Array.from(this.#byMigrations, ([migrations, { size }]) => ` ${migrations}:${size}`).join('');
  }

  at(migrations: number): ReadonlyMap<string, PackedState | null> | undefined {
    return this.#byMigrations.get(migrations);
  }

  /** The first value of a field counts until the field is dropped, because some actors may have stored it already. */
  add([migrations, field, value]: DefaultRow): void {
    const fields = this.#byMigrations.get(migrations) ?? new Map<string, PackedState | null>();
    this.#byMigrations.set(migrations, fields);
    fields.set(field, value && (fields.get(field) ?? stateFromBytes(value)));
  }

  rows(): DefaultRow[] {
    return [...this.#byMigrations].flatMap(([migrations, fields]) =>
      Array.from(
        fields,
        ([field, value]): DefaultRow => [migrations, field, value === null ? null : stateToBytes(value)],
      ),
    );
  }
}
