/** The routines for what an instance looks at every few seconds: work that does not move, the vacuum, and removals. */
import { kindsMax } from './catalog.ts';
import { isLate, s } from './dialect.ts';

/** A cursor stays this far behind, for slower clocks and commits in flight. */
const marginMs = 20_000;

const wakesThat = (areClaimed: string) =>
  `FROM ${s}.actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = ${areClaimed} AND due >= low`;

export const upkeep = `
-- The oldest work of a kind that has failed, or was due before t. The searches by time begin at "low", behind the dead entries.
CREATE FUNCTION ${s}.actor_oldest_1(k int, t bigint, low bigint) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
  claimed boolean := true; unclaimed boolean := false;
  wake_due bigint; claim_due bigint; claim_since bigint; lane_due bigint; n bigint; message jsonb; job bigint;
BEGIN
  SELECT due INTO wake_due ${wakesThat('unclaimed')} AND due < t ORDER BY due LIMIT 1;
  SELECT min(due), min(since) FILTER (WHERE since BETWEEN 1 AND t) INTO claim_due, claim_since
    FROM (SELECT due, coalesce(since, due) AS since ${wakesThat('claimed')} ORDER BY due LIMIT 16) w;
  SELECT due, first INTO lane_due, n FROM ${s}.actor_lanes WHERE kind = k AND due >= low AND due < t ORDER BY due LIMIT 1;
  n := least(n, (SELECT number FROM ${s}.actor_messages WHERE kind = k AND error IS NOT NULL ORDER BY number LIMIT 1));
  SELECT jsonb_build_object('number', n, 'error', encode(m.error, 'base64'),
      'toId', (SELECT encode(l.id, 'base64') FROM ${s}.actor_lanes l WHERE l.kind = k AND l.lane = m.lane))
    INTO message FROM ${s}.actor_messages m WHERE m.kind = k AND m.number = n;
  SELECT relayed INTO job FROM ${s}.actor_outboxes WHERE kind = k;
  job := coalesce((SELECT number FROM ${s}.actor_jobs WHERE kind = k AND stage = 1 AND number > job ORDER BY number LIMIT 1),
    (SELECT number FROM ${s}.actor_jobs WHERE kind = k AND stage = 0 ORDER BY number LIMIT 1));
  RETURN jsonb_build_object('timerMs', least(wake_due, claim_since), 'message', message, 'job', job,
    'fromMs', greatest(low, least(wake_due, claim_due, lane_due, t - ${marginMs})));
END $$;

-- What holds back the vacuum of this database most. Every role may read these columns, unless an administrator has hidden them.
CREATE FUNCTION ${s}.actor_horizon_1() RETURNS json LANGUAGE plpgsql AS $$
BEGIN
  RETURN (SELECT json_build_object('holder', holder, 'xid', x::text, 'age', age(x)) FROM (
      SELECT 'process ' || pid, backend_xid, 0 FROM pg_stat_activity WHERE backend_xid IS NOT NULL
      UNION ALL SELECT 'prepared transaction ' || quote_literal(gid), transaction, 0 FROM pg_prepared_xacts
      UNION ALL SELECT 'process ' || pid, backend_xmin, 1 FROM pg_stat_activity
        WHERE (datname = current_database() OR datname IS NULL) AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
      UNION ALL SELECT 'replication slot ' || slot_name, xmin, 2 FROM pg_replication_slots
    ) holders (holder, x, rank) WHERE age(x) > 0 ORDER BY age(x) DESC, rank LIMIT 1);
EXCEPTION WHEN insufficient_privilege THEN RETURN NULL;
END $$;

CREATE FUNCTION ${s}.actor_upkeep_1(owner text, request jsonb) RETURNS json LANGUAGE plpgsql AS $$
DECLARE one record; kinds jsonb[] := '{}';
BEGIN
  FOR one IN SELECT name, kind, is_opened AS "isOpened" FROM ${s}.actor_kinds
    WHERE cluster = owner AND name > '' ORDER BY name LIMIT ${kindsMax}
  LOOP
    kinds := array_append(kinds, to_jsonb(one) || CASE WHEN ${isLate} THEN '{}' ELSE ${s}.actor_oldest_1(one.kind,
      (request->>'lateMs')::bigint, coalesce((request->'cursors'->>one.kind::text)::bigint, 1)) END);
  END LOOP;
  RETURN json_strip_nulls(json_build_object('kinds', kinds, 'horizon', ${s}.actor_horizon_1(),
    'removed', ARRAY(SELECT k::int FROM jsonb_array_elements_text(request->'used') k WHERE ${s}.actor_is_removed_1(k::int)),
    'hasGarbage', (SELECT true FROM ${s}.actor_kinds WHERE cluster = 'removing ' || owner ORDER BY name LIMIT 1)));
END $$;`;
