/** What `quorate schema` prints. It loads the SQL of the rows only when it is called. */
import { statementsFor } from '../../platform/stores/postgres/schema.ts';

/** The SQL that creates all tables and routines in PostgreSQL. @param schema has been checked to need no escaping */
export async function schemaScriptFor(schema: string): Promise<string> {
  const { rowStatementsFor } = await import('../rows/sql/statements.ts');
  return `${statementsFor(schema).install}\n\n-- Only actors: 'rows' needs the rest.\n${rowStatementsFor(schema).install}\n`;
}
