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
END $$;`;
