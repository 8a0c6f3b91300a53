/**
 * The schema of the views. A view stores nothing, so nothing that is done to it can fail or delay a commit.
 *
 * Its routines are created once. A release that needs others gives them new names.
 */
import { ownerTableSql } from '../app-database.ts';
import { indexedSinceLevel, indexStatus, tableLayoutName, tableShapeBytes } from '../format/row-indexes.ts';

export const defaultViewSchema = 'quorate_views';

const keyOf = (area: string, part = ''): string => `decode('${area}${'ff'.repeat(8)}${part}', 'hex')`;
const records = `collection = 0 AND key >= ${keyOf('01', '61')} AND key < ${keyOf('01', '62')}`;

/**
 * The id in the key of a record. It is in an index, so it accepts every id: it undoes `textKey`, and replaces U+0000.
 *
 * It lies in Quorate's schema, so that a dump of that can be restored alone. It is created with the first view, because
 * `pg_restore --clean` of an earlier dump stops at it. Its cost makes a reader's conditions run after those of the view,
 * so that none is given the id of another definition.
 */
const idFunction = (s: string): string => String.raw`CREATE FUNCTION ${s}.actor_id_1(key bytea) RETURNS text
      LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE COST 100 AS $id$ BEGIN
        RETURN pg_catalog.convert_from(pg_catalog.decode(pg_catalog.replace(pg_catalog.replace(pg_catalog.replace(
          pg_catalog.replace(pg_catalog.encode(pg_catalog.substr(key, 11), 'escape'), E'\\\\', E'\\134'),
          E'\\365', E'\\356'), E'\\366', E'\\357'), E'\\000', E'\\357\\277\\275'), 'escape'), 'UTF8');
      END $id$`;

export const idIndexName = 'actor_entries_tables';

/** One serves all tables. No statement of the routines implies its condition, so their plans stay. @param s a quoted schema */
export function idIndexOf(s: string, how: '' | ' CONCURRENTLY'): string {
  return `CREATE INDEX${how} IF NOT EXISTS ${idIndexName} ON ${s}.actor_entries (kind, ${s}.actor_id_1(key)) WHERE ${records}`;
}

/** A build that is not concurrent holds up commits, so it is only for a table of this size. */
const smallTableBytes = 2 ** 20;

/** Arguments of `format`: Quorate's schema, the kind, the name of the view, the id of the data, and the key that holds it. */
const placed = "home, k, view_name, owner, prefix || '/@/id'";
const layoutOf = (s: string, kind: string): string =>
  `FROM ${s}.actor_defaults WHERE kind = ${kind} AND migrations = ${indexedSinceLevel} AND field_hash = sha256('${tableLayoutName}')`;
const statusOf = (s: string, kind: string): string =>
  `(SELECT get_byte(value, 0) FROM ${s}.actor_entries WHERE kind = ${kind} AND collection = 0 AND key = ${keyOf('00')})`;
const layout = "convert_from(value, 'UTF8')::jsonb";
const fromLayout = (what: string): string => `(SELECT ${what} ${layoutOf('%1$I', '%2$s')})`;
const columnKey = 'l.keys[%6$s]';

/** Further arguments: the position of the column in the layout, its name, its type, and the texts around its key. */
const columnTemplate = (v: string): string =>
  `CASE WHEN d.doc ? ${columnKey} THEN %9$s${columnKey}%10$s::%8$s
      ELSE ${v}.lacks_1(%3$L, %1$I.actor_id_1(e.key), %7$L, d.doc->>'_', ${columnKey} = '')::%8$s END`;

const problem = "CASE WHEN NOT d.doc ?& l.keys THEN coalesce(d.doc->>'_', 'stale') END";

/**
 * Further argument: the places of the columns. Each query reads their keys, so a view that is out of date shows no value
 * that has changed its meaning. One subquery does so for all, because to plan one takes longer than to find an actor.
 */
const sourceTemplate = (v: string): string => `
      (SELECT ${fromLayout(`ARRAY(SELECT coalesce(${layout}->'columns'->place->>0, '') FROM unnest(%6$L::text[]) place)`)} AS keys OFFSET 0) l,
      %1$I.actor_entries e,
      LATERAL (SELECT convert_from(substr(e.value, ${tableShapeBytes + 2}), 'UTF8')::jsonb AS doc OFFSET 0) d
    WHERE kind = %2$s AND ${records} AND (SELECT ${v}.require_1(%3$L, CASE
      WHEN (SELECT name FROM ${v}._owner) IS DISTINCT FROM %4$L THEN 'its schema has another owner, whose app has not replaced it'
      WHEN (SELECT ${layout} @> jsonb_build_object('id', %4$L::text, 'state', 'open') FROM %1$I.keys WHERE key = %5$L
        ORDER BY revision DESC LIMIT 1) IS NOT TRUE THEN 'the data under its prefix was closed or replaced'
      WHEN NOT EXISTS (SELECT FROM %1$I.actor_kinds WHERE kind = %2$s AND cluster = %4$L AND name = %3$L) THEN 'its actors were removed'
      WHEN (${statusOf('%1$I', '%2$s')} < ${indexStatus.dropped}) IS NOT TRUE THEN 'no code has declared its table for a week'
      WHEN ${fromLayout(`${layout} @> jsonb_build_object('owner', %4$L::text, 'isComplete', true)`)} IS NOT TRUE
        THEN 'its table is being built. The health of the app shows the progress' END))`;

const mark = 'Kept by Quorate: ';

/**
 * Each view joins the one row of this one, and so refuses the locks that a commit would wait for. The aggregate refuses
 * `FOR UPDATE`. `LOCK TABLE` needs the reader's own right to change the catalog, which no `GRANT ALL` in a schema gives.
 * Any catalog would do, and this one is hardly used. Before PostgreSQL 15, the rights of the view's owner count instead.
 */
const unlockable = (v: string): string => `
CREATE VIEW ${v}._unlockable AS SELECT count(*) FROM pg_catalog.pg_ts_template WHERE false;
IF current_setting('server_version_num')::int >= 150000 THEN ALTER VIEW ${v}._unlockable SET (security_invoker = true); END IF;`;

/** Readers call these with their own rights. The names that they use must not depend on the reader's `search_path`. */
const readerRoutines = (v: string, name: string): string => `
CREATE FUNCTION ${v}.require_1(view_name text, obstacle text) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $body$
BEGIN
  IF obstacle IS NULL THEN RETURN true; END IF;
  RAISE object_not_in_prerequisite_state USING MESSAGE = format('the view ${name}.%I cannot be read, because %s', view_name, obstacle);
END $body$;

CREATE FUNCTION ${v}.lacks_1(view_name text, id text, column_name text, misfits text, is_gone boolean) RETURNS text
LANGUAGE plpgsql STABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $body$
BEGIN
  -- A reader of some columns, or of a view of this one, may have no right to the ids.
  RAISE object_not_in_prerequisite_state USING MESSAGE = format('the view ${name}.%I lacks the column %I of %s', view_name, column_name,
      CASE WHEN (SELECT has_column_privilege(c.oid, 'id', 'SELECT') FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE nspname = '${name}' AND relname = view_name) THEN 'the actor ' || to_json(id) ELSE 'an actor' END),
    HINT = CASE WHEN is_gone THEN 'The app no longer declares this column with this type.'
      WHEN strpos(', ' || misfits, ', ' || column_name || ' ') > 0 THEN 'Its value does not fit the column. Correct the actor.'
      ELSE 'Code without this column has changed the actor. Code with it repairs the row within seconds, or its health says why not.' END;
END $body$;

GRANT EXECUTE ON FUNCTION ${v}.require_1, ${v}.lacks_1 TO PUBLIC;`;

/** It takes the columns from the stored layout, so a slow instance cannot bring back former ones. */
const keepView = (v: string, name: string): string => `
-- Returns the former columns that other objects keep it from dropping, or null. It gives way to any reader.
CREATE FUNCTION ${v}.keep_view_1(home text, prefix text, owner text, view_name text) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '100ms' AS $body$
DECLARE
  caller text := coalesce(nullif(current_setting('role'), 'none'), session_user);
  entries regclass := format('%I.actor_entries', home);
  target text := format('${v}.%I', view_name);
  former oid; k int; stored json; list text; source text; gone text[]; grants text[]; one text; stamp text;
BEGIN
  IF NOT has_table_privilege(caller, entries, 'UPDATE') THEN
    RAISE insufficient_privilege USING MESSAGE = format('the role %s may not change the actors in %s', caller, home);
  END IF;
  PERFORM pg_advisory_xact_lock(hashtext('quorate'), hashtext('${name}'));
  IF owner IS DISTINCT FROM (SELECT name FROM ${v}._owner) THEN RAISE 'the schema ${name} belongs to other data'; END IF;
  -- The index could otherwise fail a commit.
  IF current_setting('server_encoding') <> 'UTF8' THEN RAISE 'the database has to have the encoding UTF8'; END IF;
  EXECUTE format('SELECT kind FROM %I.actor_kinds WHERE cluster = $1 AND name = $2', home) INTO k USING owner, view_name;
  EXECUTE format($sql$SELECT convert_from(value, 'UTF8')::json->'columns' ${layoutOf('%1$I', '$1')}
    AND ${statusOf('%1$I', '$1')} = ${indexStatus.ready}$sql$, home) INTO stored USING k;
  IF stored IS NULL THEN RAISE lock_not_available USING MESSAGE = 'the table is being built'; END IF;

  IF to_regproc(format('%I.actor_id_1', home)) IS NULL THEN
    -- The first view of another prefix may be creating it too, and likewise the index.
    BEGIN
      EXECUTE format($sql$${idFunction('%1$I')}; GRANT EXECUTE ON FUNCTION %1$I.actor_id_1 TO PUBLIC$sql$, home);
    EXCEPTION WHEN unique_violation OR duplicate_function THEN NULL;
    END;
  END IF;

  former := to_regclass(target);
  IF former IS NOT NULL AND strpos(coalesce(pg_get_viewdef(former), ''), '${mark}') = 0 THEN
    RAISE 'another relation has this name';
  END IF;
  FOR attempt IN 1..2 LOOP
    WITH declared AS (SELECT place, split_part(place, ' ', 1) AS name, split_part(place, ' ', 2)::regtype AS type, position
        FROM json_object_keys(stored) WITH ORDINALITY x (place, position)),
      wanted (name, type, position, value) AS (
        SELECT 'id', 'text'::regtype, 0, format('%I.actor_id_1(e.key)', home)
        UNION ALL SELECT name, type, position, format($sql$${columnTemplate(v)}$sql$, ${placed}, position, name, type,
          CASE type WHEN 'jsonb'::regtype THEN 'nullif(d.doc->' ELSE '(d.doc->>' END,
          CASE type WHEN 'jsonb'::regtype THEN ', ''null'')' ELSE ')' END) FROM declared
        UNION ALL SELECT '_problem', 'text'::regtype, 1000, $sql$${problem}$sql$),
      present AS (SELECT attname::text AS name, atttypid::regtype AS type, attnum FROM pg_attribute WHERE attrelid = former AND attnum > 0),
      merged AS (SELECT name, p.type, attnum, position, CASE WHEN w.type = coalesce(p.type, w.type) THEN value END AS value
        FROM wanted w FULL JOIN present p USING (name))
    SELECT string_agg(format('%s AS %I', coalesce(value,
        format('${v}.lacks_1(%L, %I.actor_id_1(e.key), %L, NULL, true)::%s', view_name, home, name, type)), name), ', ' ORDER BY attnum, position),
      array_agg(name ORDER BY attnum) FILTER (WHERE value IS NULL) INTO list, gone FROM merged;
    EXIT WHEN gone IS NULL;
    BEGIN
      -- A column that only changes its type keeps its grants.
      grants := ARRAY(SELECT format('GRANT SELECT %s ON %s TO %s %s', '(' || quote_ident(x.name) || ')', target,
          CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END, CASE WHEN g.is_grantable THEN 'WITH GRANT OPTION' END)
        FROM (SELECT NULL::text, relacl FROM pg_class WHERE oid = former UNION ALL SELECT attname, attacl FROM pg_attribute WHERE attrelid = former
          AND (attname <> ALL (gone) OR attname IN (SELECT split_part(json_object_keys(stored), ' ', 1)))) x (name, acl), aclexplode(x.acl) g
        WHERE g.privilege_type = 'SELECT');
      EXECUTE 'DROP VIEW ' || target;
      former := NULL;
    EXCEPTION WHEN dependent_objects_still_exist THEN grants := NULL; EXIT;
    END;
  END LOOP;

  source := format($sql$${sourceTemplate(v)}$sql$, ${placed}, ARRAY(SELECT json_object_keys(stored)));
  stamp := '${mark}' || left(encode(sha256(convert_to(list || source, 'UTF8')), 'hex'), 16);
  -- A start that changes nothing takes no exclusive lock, and so does not wait for a long query.
  IF strpos(coalesce(pg_get_viewdef(former), ''), stamp) = 0 THEN
    -- LOCK TABLE goes through the relations in their order, so it is refused before it reaches any other.
    EXECUTE format('CREATE OR REPLACE VIEW %s AS SELECT %s FROM ${v}._unlockable, (SELECT %L AS stamp) kept, %s',
      target, list, stamp, source);
  END IF;
  IF grants IS NOT NULL THEN
    -- Default privileges must not bring back a right that was revoked.
    FOR one IN SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END FROM pg_class, aclexplode(relacl)
      WHERE oid = target::regclass AND grantee <> relowner
    LOOP EXECUTE format('REVOKE ALL ON %s FROM %s', target, one); END LOOP;
    FOREACH one IN ARRAY grants LOOP EXECUTE one; END LOOP;
  END IF;
  IF NOT has_table_privilege(caller, target::regclass, 'SELECT') THEN EXECUTE format('GRANT SELECT ON %s TO %I', target, caller); END IF;
  IF to_regclass(format('%I.${idIndexName}', home)) IS NULL AND pg_relation_size(entries) < ${smallTableBytes} THEN
    BEGIN
      EXECUTE format($sql$${idIndexOf('%1$I', '')}$sql$, home);
    EXCEPTION WHEN insufficient_privilege OR lock_not_available OR unique_violation OR duplicate_table THEN NULL;
    END;
  END IF;
  RETURN array_to_string(gone, ', ');
END $body$;

REVOKE ALL ON FUNCTION ${v}.keep_view_1 FROM PUBLIC;`;

/** The part of `quorate schema`. Both names have been checked to need no escaping. */
export function viewScriptFor(schema: string, name = defaultViewSchema): string {
  return `-- Only a definition with a table needs the next part. Its first view also creates an index, unless actor_entries has
-- more than ${smallTableBytes / 2 ** 20} MiB. In that case, run this once the view exists:
-- ${idIndexOf(`"${schema}"`, ' CONCURRENTLY')};
${viewSchemaSql(name, true)}`;
}

/**
 * Creates the schema and its routines unless they exist. Any number of sessions may run it.
 * @param name has been checked to need no escaping
 * @param isOptional whether a missing right only gives a notice, because the app may have no table
 */
export function viewSchemaSql(name: string, isOptional = false): string {
  const notice = `EXCEPTION WHEN insufficient_privilege THEN RAISE NOTICE 'the schema ${name} was left out: %', SQLERRM;\n`;
  const v = `"${name}"`;
  return `DO $install$
BEGIN
PERFORM pg_advisory_xact_lock(hashtext('quorate'), hashtext('${name}'));
IF EXISTS (SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = '${name}' AND proname = 'keep_view_1') THEN RETURN; END IF;
IF to_regnamespace('${v}') IS NULL THEN CREATE SCHEMA ${v}; END IF;
${ownerTableSql(name)}
${unlockable(v)}
${readerRoutines(v, name)}
${keepView(v, name)}
${isOptional ? notice : ''}END $install$;`;
}
