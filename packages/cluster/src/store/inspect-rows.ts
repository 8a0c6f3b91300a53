/** Asks the routines whether the tables of the actors belong together, as an instance does. It reads no actor. */
import { revisionIn } from '@quorate/storage/stores/postgres/installation';
import type { Store } from '@quorate/storage/stores/store';
import { revision } from './rows/sql/dialect.ts';
import { restoreAdvice } from './rows/sql/seals.ts';
import { rowsPart } from './rows/sql/statements.ts';

export interface RowFindings {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Every revision so far has the same names. */
const needed = rowsPart.routines.match(/(?<=^CREATE \w+ \S+\.)\w+/gm) ?? [];
const routines = `SELECT json_object_agg(proname, ${revisionIn('prosrc')})
  FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = $1 AND proname = ANY ('{${needed}}')`;

/** @param schema has been checked to need no escaping. @throws CodedError the errors of the store */
export async function inspectRows(
  store: Pick<Store, 'select'>,
  schema: string,
  cluster: string,
): Promise<RowFindings> {
  const found: Record<string, number> = JSON.parse((await store.select?.(routines, [schema])) ?? '{}');
  const missing = needed.filter((name) => !(name in found));
  if (missing.length > 0) {
    const problem = `the schema "${schema}" lacks routines of the actors: ${missing.join(', ')}. ${restoreAdvice}`;
    return { problems: [problem], warnings: [] };
  }
  const home = `"${schema}".actor_kind_1($1, '')`;
  const check = `SELECT coalesce("${schema}".actor_missing_1(), "${schema}".actor_damage_1(${home}))`;
  const damage = await store.select?.(check, [cluster]);
  if (typeof damage === 'string') return { problems: [damage], warnings: [] };
  const warning =
    `the routines in the schema ${schema} are those of an earlier release. An instance of this one replaces them if its ` +
    `role owns them. Otherwise let their owner run the SQL that \`quorate schema ${schema}\` prints`;
  return { problems: [], warnings: (found['actor_exchange_1'] ?? 1) < revision ? [warning] : [] };
}
