/** `quorate schema`: prints the SQL that an instance on PostgreSQL runs at the first start, and after an update. */
import type { Command } from 'commander';

interface SchemaFlags {
  readonly views: string;
  readonly inbox: string;
  readonly inboxOnly?: true;
}

const help = `
Use it if the app's role may not create tables. Run the output as a role that
may, and grant the app's role USAGE on the schema, and SELECT, INSERT, UPDATE
and DELETE on its tables. A role that runs pg_dump also needs SELECT on its
sequences.

After an update of Quorate, run the new output as the owner of the routines. It
replaces those of an earlier release, also while the app runs, and keeps their
grants. It changes no existing table, and no routine of this or a later release.
An app whose role owns the routines replaces them by itself.

The output includes the tables for storage.postgres.actors: 'rows'. To add them
to a schema that is in use, run it there, and repeat the grants. With that
option, the role also needs EXECUTE on the function set_config, which every role
has unless it was revoked:
  GRANT EXECUTE ON FUNCTION pg_catalog.set_config TO shop;

For the role shop:
  GRANT USAGE ON SCHEMA quorate TO shop;
  GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA quorate TO shop;
  GRANT SELECT ON ALL SEQUENCES IN SCHEMA quorate TO shop;

If a definition has a table, a function of yours creates its view for the app:
  GRANT USAGE ON SCHEMA quorate_views TO shop;
  GRANT SELECT, INSERT ON quorate_views._owner TO shop;
  GRANT EXECUTE ON FUNCTION quorate_views.keep_view_1 TO shop;

The output ends with the inbox, which only the option inbox of embed needs. Its
role also needs:
  GRANT USAGE ON SCHEMA quorate_inbox TO shop;
  GRANT SELECT, INSERT, UPDATE, DELETE
    ON ALL TABLES IN SCHEMA quorate_inbox TO shop;
  GRANT EXECUTE ON ALL ROUTINES IN SCHEMA quorate_inbox TO shop;

Examples:
  quorate schema > quorate.sql
  quorate schema | psql --set ON_ERROR_STOP=1 "$OWNER_URL"`;

export function addSchema(program: Command): void {
  program
    .command('schema')
    .description("Print the SQL that creates or updates Quorate's schema in PostgreSQL.")
    .argument('[name]', 'the option storage.postgres.schema', 'quorate')
    .option('--views <name>', 'the option storage.postgres.viewSchema', 'quorate_views')
    .option('--inbox <name>', 'the option inbox.schema', 'quorate_inbox')
    .option('--inbox-only', 'only the inbox, for the database of inbox.url')
    .addHelpText('after', help)
    .action(async (name: string, flags: SchemaFlags) => {
      const { checkSchema } = await import('@quorate/storage/stores/postgres-options');
      const { schemaScriptFor } = await import('@quorate/cluster/store/format/schema-script');
      const { inboxScriptFor } = await import('@quorate/web/embed/inbox/inbox-schema');
      const views = checkSchema('--views', flags.views);
      const inbox = inboxScriptFor(checkSchema('--inbox', flags.inbox), flags.inboxOnly !== true);
      const others = flags.inboxOnly ? [] : [await schemaScriptFor(checkSchema('name', name), { views })];
      process.stdout.write([...others, inbox].join('\n'));
    });
}
