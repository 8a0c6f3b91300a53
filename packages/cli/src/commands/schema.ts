/** `quorate schema`: prints the SQL that the first start on PostgreSQL runs. */
import type { Command } from 'commander';

const help = `
Use it if the app's role may not create tables. Run the output as a role that
may, and grant the app's role USAGE on the schema, and SELECT, INSERT, UPDATE
and DELETE on its tables. A role that runs pg_dump also needs SELECT on its
sequences. Running the output again changes nothing.

The output includes the tables for storage.postgres.actors: 'rows'. To add them
to a schema that is in use, run it there, and repeat the grants.

For the role shop:
  GRANT USAGE ON SCHEMA quorate TO shop;
  GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA quorate TO shop;
  GRANT SELECT ON ALL SEQUENCES IN SCHEMA quorate TO shop;

Example:
  quorate schema > quorate.sql`;

export function addSchema(program: Command): void {
  program
    .command('schema')
    .description("Print the SQL that creates Quorate's tables in PostgreSQL.")
    .argument('[name]', 'the option storage.postgres.schema', 'quorate')
    .addHelpText('after', help)
    .action(async (name: string) => {
      const { checkSchema, schemaScriptFor } = await import('@quorate/consensus/internal');
      process.stdout.write(await schemaScriptFor(checkSchema('name', name)));
    });
}
