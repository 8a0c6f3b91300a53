/** The routines that give a new prefix its place in the tables. */
import { s, settings } from './dialect.ts';
import { markings } from './markers.ts';
import { restoreAdvice } from './seals.ts';
import { kindTables } from './tables.ts';

/** An SQLSTATE that PostgreSQL does not use. */
export const orphansState = 'QR001';
export const refuseOrphans = `RAISE SQLSTATE '${orphansState}' USING MESSAGE =
    'the schema ${s} has tables of actors, but lacks the rest of their data. ${restoreAdvice}, or use another schema';`;

/** The home is its own marker in `actor_kinds`, and the log's tables may have those of actors that were deleted. */
const marks = markings.map(
  ({ table, row }) => `INSERT INTO ${table} VALUES (${row('h')}), (${row('-h')}) ON CONFLICT DO NOTHING;`,
);

export const founding = `
-- For the installation, and for operators. Its row tells a new schema from one that was restored without its data.
-- The key differs each time, so that the data of a dump can be loaded into a schema that was just installed.
CREATE FUNCTION ${s}.actor_accept_empty_1() RETURNS void LANGUAGE plpgsql ${settings} AS $$
BEGIN
  INSERT INTO ${s}.actor_defaults VALUES (0, 0, timestamptz_send(clock_timestamp()), 0, '');
END $$;

-- Whether a new prefix would hide or adopt actors that were restored without their log, or without their names.
CREATE FUNCTION ${s}.actor_has_orphans_1(p text) RETURNS boolean LANGUAGE plpgsql STABLE ${settings} AS $$
BEGIN
  IF (SELECT coalesce(max(kind), 0) FROM ${s}.actor_kinds) < greatest(
    ${kindTables.map((table) => `(SELECT max(kind) FROM ${table})`).join(',\n    ')}) THEN RETURN true; END IF;
  -- An instance that has lost the race for a prefix leaves a home without definitions.
  RETURN NOT EXISTS (SELECT FROM ${s}.keys WHERE key = p || '/@/id') AND EXISTS (
    SELECT FROM ${s}.actor_kinds home WHERE home.name = ''
      AND (SELECT d.field = p::bytea FROM ${s}.actor_defaults d WHERE d.kind = home.kind LIMIT 1) IS NOT FALSE
      AND EXISTS (SELECT FROM ${s}.actor_kinds k WHERE k.cluster = home.cluster AND k.name > ''));
END $$;

-- Runs before a prefix is created. The rows that it leaves tell a table without actors from one that was not restored.
CREATE PROCEDURE ${s}.actor_found_1(owner text, p text) LANGUAGE plpgsql AS $$
DECLARE h int; missing text := ${s}.actor_missing_1();
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  IF missing IS NOT NULL THEN RAISE '%', missing; END IF;
  PERFORM pg_advisory_xact_lock('${s}.actor_kinds'::regclass::int, 0);
  -- The commit of the prefix follows this one in the WAL, so a repetition need not wait for the standby.
  IF ${s}.actor_kind_1(owner, '') IS NOT NULL THEN COMMIT; RETURN; END IF;
  IF ${s}.actor_has_orphans_1(p) THEN ${refuseOrphans} END IF;
  IF NOT EXISTS (SELECT FROM ${s}.actor_defaults) THEN RAISE SQLSTATE '${orphansState}' USING MESSAGE =
    'the schema ${s} was emptied, or restored without its data. Finish the restore. '
    || 'To start without any actors instead, run: SELECT ${s}.actor_accept_empty_1()';
  END IF;
  h := ${s}.actor_register_1(owner, '');
  ${marks.join('\n  ')}
  PERFORM ${s}.actor_seal_1(h, ${s}.actor_origins_1(h));
  COMMIT;
END $$;`;
