/** The routines that give a prefix and its definitions their numbers. */
import { s, settings } from './dialect.ts';

export const kinds = `
CREATE FUNCTION ${s}.actor_kind_1(owner text, wanted text) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  RETURN (SELECT k.kind FROM ${s}.actor_kinds k WHERE k.cluster = owner AND k.name = wanted);
END $$;

-- It uses no sequence, which logical replication would leave behind.
CREATE FUNCTION ${s}.actor_register_1(owner text, wanted text, opens boolean DEFAULT true) RETURNS int
LANGUAGE plpgsql ${settings} AS $$
BEGIN
  IF ${s}.actor_kind_1(owner, wanted) IS NULL THEN
    PERFORM pg_advisory_xact_lock('${s}.actor_kinds'::regclass::int, 0);
    INSERT INTO ${s}.actor_kinds SELECT owner, wanted, coalesce(max(k.kind), 0) + 1, opens FROM ${s}.actor_kinds k
      ON CONFLICT (cluster, name) DO NOTHING;
  END IF;
  IF opens THEN UPDATE ${s}.actor_kinds SET is_opened = true WHERE cluster = owner AND name = wanted AND NOT is_opened; END IF;
  RETURN ${s}.actor_kind_1(owner, wanted);
END $$;

-- Runs before a prefix is created. The rows that it leaves tell a table without actors from one that was not restored.
CREATE PROCEDURE ${s}.actor_found_1(owner text) LANGUAGE plpgsql AS $$
DECLARE h int;
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  h := ${s}.actor_register_1(owner, '');
  INSERT INTO ${s}.actor_defaults VALUES (h, 0, '', 0, '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_states VALUES (0, 0, 0, h, 0, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_keys VALUES (NULL, h, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_wakes VALUES (NULL, h, '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_collections VALUES (0, 0, h, NULL, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_entries VALUES (0, h, '', '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_messages VALUES (0, 0, h, NULL, '') ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_lanes VALUES (0, 0, 0, 0, 0, h, repeat('0', 32)::uuid) ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_outboxes VALUES (0, 0, 0, h) ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_jobs VALUES (0, 0, h, 0) ON CONFLICT DO NOTHING;
  INSERT INTO ${s}.actor_commits VALUES (h, '', 0) ON CONFLICT DO NOTHING;
  COMMIT;
END $$;`;
