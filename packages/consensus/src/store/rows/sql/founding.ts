/** The routines that give a new prefix its place in the tables. */
import { s, settings } from './dialect.ts';
import { restoreAdvice } from './seals.ts';
import { kindTables } from './tables.ts';

/** An SQLSTATE that PostgreSQL does not use. */
export const orphansState = 'QR001';
export const refuseOrphans = `RAISE SQLSTATE '${orphansState}' USING MESSAGE =
    'the schema ${s} has tables of actors, but lacks the rest of their data. ${restoreAdvice}, or use another schema';`;

export const founding = `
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
  h := ${s}.actor_register_1(owner, '');
  INSERT INTO ${s}.actor_defaults VALUES (h, 0, '', 0, p::bytea);
  INSERT INTO ${s}.actor_states VALUES (0, 0, 0, h, 0, '', '', '');
  INSERT INTO ${s}.actor_keys VALUES (NULL, h, '', '', '');
  INSERT INTO ${s}.actor_wakes VALUES (NULL, h, '');
  INSERT INTO ${s}.actor_collections VALUES (0, 0, h, NULL, '', '', '');
  INSERT INTO ${s}.actor_entries VALUES (0, h, '', '');
  INSERT INTO ${s}.actor_messages VALUES (0, 0, h, NULL, '');
  INSERT INTO ${s}.actor_lanes VALUES (0, 0, 0, 0, 0, h, repeat('0', 32)::uuid);
  INSERT INTO ${s}.actor_outboxes VALUES (0, 0, 0, h);
  INSERT INTO ${s}.actor_jobs VALUES (0, 0, h, 0);
  INSERT INTO ${s}.actor_commits VALUES (h, '', 0);
  PERFORM ${s}.actor_seal_1(h, ${s}.actor_origins_1(h));
  COMMIT;
END $$;`;
