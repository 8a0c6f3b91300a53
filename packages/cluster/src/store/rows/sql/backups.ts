/** The routines of a backup. They need no pass and no right to write, so they also work on a closed prefix. */
import { s, settings } from './dialect.ts';
import { durableTables } from './tables.ts';

/** See `ReadRows`. */
const scans = {
  defaults: `migrations, field, value FROM ${s}.actor_defaults WHERE kind = k ORDER BY migrations, field_hash`,
  states: `version, tag, revision, migrations, id, timers, state FROM ${s}.actor_states WHERE kind = k ORDER BY id`,
  entries: `c.id, c.name, e.key, e.value FROM ${s}.actor_collections c,
      LATERAL (SELECT * FROM ${s}.actor_entries WHERE kind = k AND collection = c.number AND key >= c.low ORDER BY key) e
      WHERE c.kind = k AND c.id IS NOT NULL ORDER BY c.id, c.name`,
  indexes: `key, value FROM ${s}.actor_entries WHERE kind = k AND collection = 0 ORDER BY key`,
  keys: `id, key, expires, answer FROM ${s}.actor_keys WHERE kind = k ORDER BY id, key`,
  outboxes: `created, last, relayed FROM ${s}.actor_outboxes WHERE kind = k`,
  jobs: `number, made, stage, id, body, reply FROM ${s}.actor_jobs WHERE kind = k ORDER BY stage, number`,
  messages: `body, attempts, retry, error FROM ${s}.actor_messages WHERE kind = k ORDER BY number`,
};

export const scannedTables = Object.keys(scans) as readonly (keyof typeof scans)[];

/** The key of the advisory lock that every commit shares. */
export const fenceOf = (home: string): string => `'${s}.actor_commits'::regclass::int, ${home}`;

const sampledBytes = 2 ** 20;

function estimateOf(table: string, ...columns: string[]): string {
  const scale = `greatest(1, pg_relation_size('${s}.actor_${table}')::float8 / ${sampledBytes})`;
  return `(SELECT ${scale} * coalesce(sum(${columns.map((column) => `octet_length(${column})`).join(' + ')}), 0)
    FROM ${s}.actor_${table} TABLESAMPLE SYSTEM (100 / ${scale}) WHERE kind = ANY (kinds))`;
}

export const backups = `
-- Waits for the commits in flight. Later ones see the present revision of the key "id".
CREATE FUNCTION ${s}.actor_fence_1(owner text) RETURNS void LANGUAGE plpgsql ${settings} AS $$
BEGIN
  PERFORM pg_advisory_xact_lock(${fenceOf(`${s}.actor_kind_1(owner, '')`)});
END $$;

-- The bytes of a prefix's actors, from a sample of the tables that can be large. Other prefixes share those.
CREATE FUNCTION ${s}.actor_size_1(owner text) RETURNS bigint LANGUAGE plpgsql ${settings} AS $$
DECLARE kinds int[] := ARRAY(SELECT kind FROM ${s}.actor_kinds WHERE cluster = owner AND removed IS NULL);
BEGIN
  RETURN ${estimateOf('states', 'id', 'timers', 'state')}
    + ${estimateOf('entries', 'key', 'value')}
    + ${estimateOf('keys', 'id', 'key', 'answer')};
END $$;

-- Returns the kinds, or the text of the damage. The lock keeps out a TRUNCATE, which would empty the snapshot too.
CREATE FUNCTION ${s}.actor_contents_1(owner text) RETURNS json LANGUAGE plpgsql ${settings} AS $$
DECLARE h int := ${s}.actor_kind_1(owner, ''); damage text;
BEGIN
  LOCK ${durableTables.join(', ')} IN ACCESS SHARE MODE;
  damage := ${s}.actor_damage_1(h);
  IF damage IS NOT NULL THEN RETURN to_json(damage); END IF;
  RETURN json_build_object('counts', ${s}.actor_counts_1(h), 'kinds', ARRAY(
    SELECT json_build_object('kind', kind, 'name', name, 'isOpened', is_opened,
      'hasIndexes', EXISTS (SELECT FROM ${s}.actor_entries e WHERE e.kind = o.kind AND e.collection = 0))
    FROM ${s}.actor_kinds o WHERE cluster = owner AND kind <> h AND removed IS NULL ORDER BY name));
END $$;

-- Returns the next rows of a kind in a table, and none at the end. The cursor belongs to the transaction of the snapshot.
CREATE FUNCTION ${s}.actor_scan_1(part text, k int, is_first boolean) RETURNS text LANGUAGE plpgsql ${settings}
  SET bytea_output = hex AS $$
DECLARE scan refcursor := 'actor_scan'; item text; items text[] := '{}'; room int := ${2 ** 21};
BEGIN
  IF is_first THEN CASE part
    ${scannedTables.map((table) => `WHEN '${table}' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT ${scans[table]}) r;`).join('\n    ')}
  END CASE; END IF;
  FOR n IN 1..2048 LOOP
    FETCH scan INTO item;
    EXIT WHEN NOT FOUND;
    items := array_append(items, item);
    room := room - octet_length(item);
    EXIT WHEN room < 0 OR clock_timestamp() > statement_timestamp() + interval '1 s';
  END LOOP;
  IF items = '{}' THEN CLOSE scan; END IF;
  RETURN '[' || array_to_string(items, ',') || ']';
END $$;`;

export type BackupStatements = Readonly<Record<'fence' | 'size' | 'contents' | 'scan', string>>;

/** @param schema has been checked to need no escaping */
export function backupStatementsFor(schema: string): BackupStatements {
  return {
    fence: `SELECT "${schema}".actor_fence_1($1)`,
    size: `SELECT "${schema}".actor_size_1($1)`,
    contents: `SELECT "${schema}".actor_contents_1($1)`,
    scan: `SELECT "${schema}".actor_scan_1($1, $2, $3)`,
  };
}
