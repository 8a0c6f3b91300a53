/**
 * The SQL that creates tables and routines, and replaces the routines of an earlier release.
 *
 * Tables are data, and are created once. Routines are code, and have a *revision*, which has to rise with every change of
 * one, or the change would not reach existing schemas. Earlier releases go on calling them, later ones may have to use
 * them as they are, and one call may meet two revisions. So a routine keeps its parameters with their names, the type of
 * its result and the meaning of its JSON, and a new field is optional in both directions.
 */

/** Stands for the name of the schema. */
export const schemaName = '<schema>';
export const s = `"${schemaName}"`;

/** The log or the rows. */
export interface SchemaPart {
  readonly revision: number;
  /** Each definition begins a line with `CREATE`. */
  readonly routines: string;
  /** The procedure that shows that this part is installed. Its body has the {@link revisionMark}. */
  readonly entry: string;
  /** One of its tables that has a primary key. */
  readonly table: string;
  /** What a first installation runs before it creates the routines. */
  readonly before: string;
  readonly after?: string;
  /** What runs once older routines were replaced. `entry` is still the former one. */
  readonly afterReplacement?: string;
}

export interface Installation {
  /** Creates the part unless it exists. */
  readonly install: string;
  /** Replaces older routines, and creates no table. */
  replace(lockWaitMs: number): string;
  /** Does either, for `quorate schema`. */
  readonly script: string;
}

/** The mark is part of a routine, so a restore of an older dump cannot leave a newer one behind. */
export function revisionMark(revision: number): string {
  return `-- Revision ${revision}`;
}

/** The releases up to 0.6.0 have no mark. @param body the `prosrc` of an entry */
export function revisionIn(body: string): string {
  return `coalesce(substring(${body} FROM '-- Revision ([0-9]+)')::int, 1)`;
}

/** Any number of sessions may run these at once. @param schema has been checked to need no escaping */
export function installationOf(part: SchemaPart, schema: string): Installation {
  const block = (...steps: string[]): string => blockOf(part, steps).replaceAll(schemaName, schema);
  const transaction = (text: string): string => `BEGIN ISOLATION LEVEL READ COMMITTED;\n${text}\nCOMMIT;`;
  return {
    install: transaction(block(creationOf(part))),
    // Without BEGIN, a failure leaves no open transaction, so the connection stays usable.
    replace: (lockWaitMs) =>
      `SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = ${lockWaitMs};\n${block(replacementOf(part))}`,
    get script() {
      return transaction(block(creationOf(part), replacementOf(part)));
    },
  };
}

function blockOf({ routines, entry }: SchemaPart, steps: readonly string[]): string {
  return `DO $install$
DECLARE entry record; known oid[]; added regprocedure; caller text;
routines text := $routines$${routines}
$routines$;
BEGIN
PERFORM pg_advisory_xact_lock(hashtext('quorate'), hashtext('${schemaName}'));
SELECT p.* INTO entry FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
  WHERE nspname = '${schemaName}' AND proname = '${entry}';
${steps.join('\n')}
END $install$;`;
}

/** It replaces nothing, so it fails at what a partial restore has left, and at an app's own routine of the same name. */
function creationOf({ before, after = '' }: SchemaPart): string {
  return `IF entry.oid IS NULL THEN
${before}
EXECUTE routines;
${after}
END IF;`;
}

function replacementOf({ revision, table, afterReplacement = '' }: SchemaPart): string {
  return `IF entry.oid IS NOT NULL AND ${revisionIn('entry.prosrc')} < ${revision} THEN
  IF NOT pg_has_role(entry.proowner, 'USAGE') THEN
    RAISE insufficient_privilege USING MESSAGE = format('only the role %s may replace the routines', entry.proowner::regrole);
  END IF;
  -- A restore would fail at a routine that it has not created itself. It drops the primary keys before the routines, and
  -- creates them afterwards, so the lock keeps it away until the commit.
  IF to_regclass('${s}.${table}') IS NOT NULL THEN LOCK ${s}.${table} IN ACCESS SHARE MODE; END IF;
  IF to_regclass('${s}.${table}_pkey') IS NULL THEN
    RAISE 'the schema ${s} is incomplete, so its routines were not replaced. Finish its restore first';
  END IF;
  known := ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = entry.pronamespace);
  EXECUTE regexp_replace(routines, '^CREATE ', 'CREATE OR REPLACE ', 'gn');
  -- A replaced routine keeps its owner and its grants, and a new one gets those of the entry.
  FOR added IN SELECT oid FROM pg_proc
    WHERE pronamespace = entry.pronamespace AND oid <> ALL (known) AND strpos(routines, '.' || proname || '(') > 0
  LOOP
    EXECUTE format('ALTER ROUTINE %s OWNER TO %s', added, entry.proowner::regrole);
    EXECUTE format('REVOKE ALL ON ROUTINE %s FROM PUBLIC', added);
    FOR caller IN SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
      FROM aclexplode(coalesce(entry.proacl, acldefault('f', entry.proowner)))
    LOOP
      EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO %s', added, caller);
    END LOOP;
  END LOOP;
  ${afterReplacement}
END IF;`;
}
