/** What `quorate schema` prints. It loads the SQL of the rows only when it is called. */
import { installationOf } from '@quorate/storage/stores/postgres/installation';
import { logPart } from '@quorate/storage/stores/postgres/schema';

/** The SQL that creates all tables and routines in PostgreSQL. @param schema has been checked to need no escaping */
export async function schemaScriptFor(
  schema: string,
  { views }: { readonly views?: string } = {},
): Promise<string> {
  const { viewScriptFor } = await import('../views/view-schema.ts');
  const { rowsPart } = await import('../rows/sql/statements.ts');
  const [log, rows] = [logPart, rowsPart].map((part) => installationOf(part, schema).script);
  return `${log}\n\n-- Only actors: 'rows' needs the next part.\n${rows}\n\n${viewScriptFor(schema, views)}\n`;
}
