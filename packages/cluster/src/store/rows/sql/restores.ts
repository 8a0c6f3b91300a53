/** The routines of a restore. No instance gets a pass for the prefix while they run. */
import { fenceOf } from './backups.ts';
import { isLate, s, settings } from './dialect.ts';
import { kindTables } from './tables.ts';

/** See `WrittenRows`. Defaults and messages are written by the routines that commits use. */
const inserts = Object.entries({
  states: 'version, tag, revision, migrations, id, timers, state',
  wakes: 'id, due',
  keys: 'id, key, expires, answer',
  collections: 'number, size, id, name, low, high',
  entries: 'collection, key, value',
  outboxes: 'created, last, relayed',
  jobs: 'number, made, stage, id, body, reply',
}).map(
  ([table, columns]) => `INSERT INTO ${s}.actor_${table} (kind, ${columns})
    SELECT k, ${columns} FROM jsonb_populate_recordset(NULL::${s}.actor_${table}, request->'${table}');`,
);

const deletions = kindTables.map(
  (table) => `FOR place IN SELECT ctid FROM ${table} WHERE kind = k LOOP
      DELETE FROM ${table} WHERE ctid = place;
      IF ${isLate} THEN RETURN 'more'; END IF;
    END LOOP;`,
);

export const restores = `
-- The batches are numbered, so that each counts once, and one that a fail-over has lost is noticed. Their count is the commit
-- of a writer, from which the instances later take the agreed time.
CREATE FUNCTION ${s}.actor_fill_1(owner text, request jsonb, bytes bytea) RETURNS text LANGUAGE plpgsql ${settings} AS $$
DECLARE h int := ${s}.actor_kind_1(owner, ''); n bigint := request->>'number'; stored bigint; k int;
BEGIN
  IF h IS NULL THEN RETURN 'lost'; END IF;
  PERFORM pg_advisory_xact_lock_shared(${fenceOf('h')});
  IF ${s}.actor_pass_1(request->>'prefix')->'idRevision' IS DISTINCT FROM request->'idRevision' THEN RETURN 'replaced'; END IF;
  PERFORM ${s}.actor_confirm_1(h, 'restore');
  stored := coalesce((SELECT number FROM ${s}.actor_commits WHERE home = h AND writer = 'restore' ORDER BY number DESC LIMIT 1), 0);
  IF stored >= n THEN RETURN 'done'; ELSIF stored < n - 1 THEN RETURN 'lost'; END IF;
  DELETE FROM ${s}.actor_commits WHERE home = h AND writer = 'restore' AND number = stored;
  INSERT INTO ${s}.actor_commits VALUES (h, 'restore', n, '', (request->>'agreedMs')::bigint);
  IF NOT request ? 'name' THEN RETURN 'done'; END IF;

  k := ${s}.actor_register_1(owner, request->>'name', (request->>'isOpened')::boolean);
  PERFORM ${s}.actor_record_1(k, request->'defaults', bytes);
  ${inserts.join('\n  ')}
  PERFORM ${s}.actor_mail_1(0, '[]', jsonb_build_object(request->>'name', k), request->'messages', bytes, (request->>'nowMs')::bigint);
  RETURN 'done';
END $$;

-- Deletes some of the rows that an unfinished restore has left.
CREATE FUNCTION ${s}.actor_discard_1(owner text) RETURNS text LANGUAGE plpgsql ${settings} AS $$
DECLARE k int; place tid;
BEGIN
  PERFORM ${s}.actor_fence_1(owner);
  FOR k IN SELECT kind FROM ${s}.actor_kinds WHERE cluster = owner AND name <> '' LOOP
    ${deletions.join('\n    ')}
    DELETE FROM ${s}.actor_kinds WHERE kind = k;
  END LOOP;
  RETURN 'done';
END $$;

-- Without a request, it discards.
CREATE PROCEDURE ${s}.actor_restore_1(owner text, request jsonb, bytes bytea, INOUT outcome text) LANGUAGE plpgsql AS $$
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  outcome := CASE WHEN request IS NULL THEN ${s}.actor_discard_1(owner) ELSE ${s}.actor_fill_1(owner, request, bytes) END;
  COMMIT;
END $$;`;

/** @param schema has been checked to need no escaping */
export function restoreStatementFor(schema: string): string {
  return `CALL "${schema}".actor_restore_1($1, $2, $3, NULL)`;
}
