/**
 * The routines that tell whether the tables of a prefix belong together.
 *
 * A marker row is never updated, so it keeps the id of the transaction that wrote it, also through VACUUM FULL and on a
 * standby. A restore gives it another. The *seal* records these origins, and either all of them have changed or none.
 * It is a row of the log's `prefixes`, so that restoring all tables of the actors does not replace it too. If all
 * have changed, the stamps decide.
 */
import { hiddenRowsIn, tableNames as logTableNames } from '@quorate/storage/stores/postgres/schema';
import { s, schemaName, settings } from './dialect.ts';
import { markerName, markings } from './markers.ts';
import { durableTables, tables } from './tables.ts';

const sealName = markerName('h');
export const seal = `(SELECT standing FROM ${s}.prefixes WHERE prefix = ${sealName})`;
const nameOf = (table: string): string => table.slice(s.length + 1);

const origins = markings.map(
  ({ name, table, where }) =>
    `'${name}', (SELECT concat_ws('/', place, tableoid, xmin) FROM ${table} WHERE ${where('h')} LIMIT 1)`,
);

const tableNames = [...durableTables.map(nameOf), 'actor_turns'];
const indexNames = [
  ...tableNames.map((table) => `${table}_pkey`),
  ...(tables.match(/(?<=INDEX )\w+/g) ?? []),
];
const missingOf = (names: readonly string[]): string =>
  `(SELECT string_agg(part, ', ') FROM unnest('{${names}}'::text[]) part WHERE to_regclass('${s}.' || part) IS NULL)`;

export const restoreAdvice =
  'If the schema is being restored, finish the restore. Otherwise restore all of it from one dump';

export const seals = `
-- admit_1 knows only the tables of the log, which a parallel pg_restore finishes long before these.
CREATE FUNCTION ${s}.actor_missing_1() RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN 'the schema ${s} lacks ' || coalesce(${missingOf(tableNames)},
    ${missingOf(indexNames)})
    || '. ${restoreAdvice}, or use another schema';
END $$;

CREATE FUNCTION ${s}.actor_origins_1(h int) RETURNS jsonb LANGUAGE plpgsql STABLE ${settings} AS $$
DECLARE place text := (SELECT oid FROM pg_database WHERE datname = current_database());
BEGIN
  -- New servers hand out the same ids of tables and transactions. A managed service may hide what tells them apart.
  BEGIN
    place := (pg_control_system()).system_identifier || '/' || place;
  EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN NULL;
  END;
  RETURN jsonb_build_object(
    ${origins.join(',\n    ')});
END $$;

-- Why the tables must not be served or backed up, or null.
CREATE FUNCTION ${s}.actor_damage_1(h int) RETURNS text LANGUAGE plpgsql STABLE ${settings} AS $$
DECLARE missing text := ${s}.actor_missing_1(); sealed jsonb := ${seal}; emptied text; replaced text; has_kept boolean;
  accept text := 'run: SELECT ${s}.actor_accept_1(' || h || ')';
BEGIN
  IF missing IS NOT NULL THEN RETURN missing; END IF;
  SELECT string_agg(key, ', ') FILTER (WHERE value IS NULL), string_agg(key, ', ') FILTER (WHERE value <> sealed->>key),
    bool_or(value = sealed->>key) INTO emptied, replaced, has_kept FROM jsonb_each_text(${s}.actor_origins_1(h));
  IF h IS NULL THEN emptied := 'actor_kinds'; END IF;
  IF emptied IS NOT NULL THEN
    RETURN coalesce(${hiddenRowsIn(`'${schemaName}'`, [...tableNames, ...logTableNames])},
      'the rows of ' || emptied || ' are missing. ${restoreAdvice}');
  END IF;
  IF has_kept AND replaced IS NOT NULL THEN
    RETURN 'the rows of ' || replaced || ' were replaced without those of the other tables. '
      || '${restoreAdvice}. If they were only copied, as by pg_repack, ' || accept;
  END IF;
  RETURN 'the rows of ' || ${s}.actor_strays_1(h) || ' are from another dump than those of the other tables. '
    || '${restoreAdvice}. To use them although they may contradict each other, ' || accept;
END $$;

CREATE FUNCTION ${s}.actor_seal_1(h int, origins jsonb) RETURNS void LANGUAGE plpgsql ${settings} AS $$
BEGIN
  -- From now on, the tables differ from the dump that they came from.
  PERFORM ${s}.actor_stamp_1(h);
  -- The seal holds its own origin, which it has only once it is written.
  INSERT INTO ${s}.prefixes VALUES (${sealName}, '{}') ON CONFLICT (prefix) DO UPDATE SET standing = '{}';
  UPDATE ${s}.prefixes SET standing = jsonb_set(origins, '{prefixes}', ${s}.actor_origins_1(h)->'prefixes')
    WHERE prefix = ${sealName};
END $$;

-- For operators. The server then counts as a new one, so there is a break unless a running instance confirms it.
CREATE FUNCTION ${s}.actor_accept_1(h int) RETURNS void LANGUAGE plpgsql ${settings} AS $$
BEGIN
  UPDATE ${s}.prefixes SET standing = standing || '{"process": "", "timeline": ""}'
    WHERE prefix = (SELECT encode(field, 'escape') FROM ${s}.actor_defaults WHERE kind = h LIMIT 1);
  IF NOT FOUND THEN RAISE 'no prefix has the number %', h; END IF;
  PERFORM ${s}.actor_seal_1(h, ${s}.actor_origins_1(h));
END $$;`;
