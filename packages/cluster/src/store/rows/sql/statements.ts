/** What an instance sends. Every read and write of actors goes through one procedure, and so through the admission. */
import { installationOf, revisionMark, type SchemaPart } from '@quorate/storage/stores/postgres/installation';
import { admission, keepsMarkers } from './admission.ts';
import { backlogs } from './backlogs.ts';
import { backups, fenceOf } from './backups.ts';
import { catalog } from './catalog.ts';
import { changes } from './changes.ts';
import { collections } from './collections.ts';
import { commits, counts } from './commits.ts';
import { revision, s, schemaName, serverMs, settings } from './dialect.ts';
import { founding, refuseOrphans } from './founding.ts';
import { inspection } from './inspection.ts';
import { jobs } from './jobs.ts';
import { kinds } from './kinds.ts';
import { mail } from './mail.ts';
import { polls } from './polls.ts';
import { reads } from './reads.ts';
import { restores } from './restores.ts';
import { seals } from './seals.ts';
import { shortReads } from './short-reads.ts';
import { stamps } from './stamps.ts';
import { tables } from './tables.ts';
import { turns } from './turns.ts';
import { upkeep } from './upkeep.ts';
import { writes } from './writes.ts';

export type Routine =
  | 'confirm'
  | 'commit'
  | 'load'
  | 'read'
  | 'list'
  | 'jobs'
  | 'measure'
  | 'poll'
  | 'inspect'
  | 'changes'
  | 'upkeep'
  | 'purge'
  | 'find';

const exchange = `
-- Its settings also hold for the routines that it calls.
CREATE FUNCTION ${s}.actor_serve_1(routine text, caller jsonb, request jsonb, bytes bytea) RETURNS json LANGUAGE plpgsql ${settings} AS $$
DECLARE h int := caller->>'home'; places tid[] := caller->>'places'; me text; result json;
  has_markers boolean; counts json; done text;
BEGIN
  ${shortReads}
  me := caller->>'writer';
  -- A closing backup takes this lock after it has changed the pass, and so waits for the commits that were admitted.
  -- So does an index that comes or goes. Unlike PERFORM, an assignment to "done" starts no executor.
  IF routine = 'commit' THEN
    done := CASE WHEN request->'isFenced' = 'true' THEN pg_advisory_xact_lock(${fenceOf('h')})
      ELSE pg_advisory_xact_lock_shared(${fenceOf('h')}) END;
  END IF;
  done := ${s}.actor_admit_1(caller);
  CASE routine
    WHEN 'commit' THEN result := ${s}.actor_commit_1(caller, request, bytes);
    WHEN 'inspect' THEN result := ${s}.actor_inspect_1(caller->>'cluster', request);
    WHEN 'load' THEN
      -- The turns come first, so that the read sees the commit that has passed one on.
      result := ${s}.actor_turns_1(me, request);
      result := json_build_array(result, ${s}.actor_read_1(request, result::jsonb));
    WHEN 'read' THEN result := ${s}.actor_read_1(request);
    WHEN 'list' THEN result := ${s}.actor_list_1(request);
    WHEN 'jobs' THEN result := ${s}.actor_read_jobs_1(request);
    WHEN 'measure' THEN result := ${s}.actor_measure_1(caller->>'cluster', request);
    WHEN 'poll' THEN result := ${s}.actor_poll_1(me, request);
    WHEN 'confirm' THEN PERFORM ${s}.actor_confirm_1(h, me);
    WHEN 'changes' THEN result := ${s}.actor_changes_1(h, me, request);
    WHEN 'upkeep' THEN
      result := ${s}.actor_upkeep_1(caller->>'cluster', request);
      PERFORM ${s}.actor_renew_stamp_1(h);
    WHEN 'purge' THEN result := to_json(${s}.actor_purge_1(caller->>'cluster', h));
    WHEN 'find' THEN result := (SELECT to_json(k.kind) FROM ${s}.actor_kinds k
      WHERE k.cluster = caller->>'cluster' AND k.name = request->>'name' AND k.is_opened);
  END CASE;
  -- This follows the work. No lock keeps a DELETE out, a read could show a kind whose rows are partly deleted, and the
  -- counts have to cover all that was read.
  IF routine <> 'commit' AND request ? 'kind' AND ${s}.actor_is_removed_1((request->>'kind')::int) THEN result := '"removed"'; END IF;
  SELECT ${keepsMarkers}, ${counts} INTO has_markers, counts;
  -- A caller of an earlier release has no places, so the lookup by key decides.
  IF has_markers IS NOT TRUE THEN
    IF caller->>'markers' IS DISTINCT FROM ${s}.actor_markers_1(h) THEN RAISE 'a table was emptied or reloaded'; END IF;
  END IF;
  RETURN json_build_array(result, counts, ${serverMs});
END $$;

-- It commits by itself, so a client that freezes holds no lock.
CREATE PROCEDURE ${s}.actor_exchange_1(routine text, caller jsonb, request jsonb, bytes bytea, INOUT answer json) LANGUAGE plpgsql AS $$
${revisionMark(revision)}
DECLARE done text;
BEGIN
  -- The role may have other defaults, and only a new transaction can change its isolation.
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  -- An inspection writes nothing.
  IF routine <> 'inspect' THEN
    done := set_config('client_min_messages', 'warning', true)
      || set_config('synchronous_commit', CASE WHEN routine IN ('confirm', 'commit') THEN 'on' ELSE 'off' END, true);
  END IF;
  answer := ${s}.actor_serve_1(routine, caller, request, bytes);
  COMMIT;
END $$;`;

/** Its installation follows that of the log. */
export const rowsPart: SchemaPart = {
  revision,
  routines: [
    ...[kinds, stamps, seals, founding, admission, turns, reads, collections, mail, jobs, backlogs, writes],
    ...[commits, polls, catalog, inspection, changes, upkeep, exchange, backups, restores],
  ].join('\n'),
  entry: 'actor_exchange_1',
  table: 'actor_states',
  before: `IF to_regclass('${s}.actor_states') IS NOT NULL THEN ${refuseOrphans} END IF;${tables}`,
  after: `PERFORM ${s}.actor_accept_empty_1();`,
};

export type RowStatements = Readonly<Record<'install' | 'found' | 'check' | 'exchange' | 'warm', string>>;

/** @param schema has been checked to need no escaping. All ids, names and values are parameters */
export function rowStatementsFor(schema: string): RowStatements {
  const named = (text: string): string => text.replaceAll(schemaName, schema);
  return {
    install: installationOf(rowsPart, schema).install,
    found: named(`CALL ${s}.actor_found_1($1, $2)`),
    check: named(`SELECT ${s}.actor_check_1($1, $2, $3)`),
    exchange: named(`CALL ${s}.actor_exchange_1($1, $2, $3, $4, NULL)`),
    warm: named(`SELECT ${s}.actor_warm_1($1, $2)`),
  };
}
