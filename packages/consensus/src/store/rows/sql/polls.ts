/**
 * The routines that claim due wakes and lanes, and delete expired keys. They skip whatever is locked, and
 * wait for no standby: a lost claim or sweep only repeats work.
 *
 * Each search begins at a cursor, because dead entries gather at the start of its index until the next vacuum.
 */
import { claimMs, delayMs, isLate, laneWaitMsMax, s } from './dialect.ts';
import { isLivePlace } from './turns.ts';

/** An instance that yields leaves its expired claims to the others for this long, which covers the skew of their clocks. */
const yieldMs = 7_000;
/** A cursor stays this far behind the time, for claims that were yielded, slower clocks, and commits in flight. */
const marginMs = 10_000;
const [wakesMax, keysMax, keyBytesMax] = [256, 1_024, 16 * 2 ** 20];

const wakesThat = (areClaimed: boolean) =>
  `FROM ${s}.actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = ${areClaimed ? 'claimed' : 'unclaimed'}`;
const someWakes = `ORDER BY due LIMIT ${wakesMax} FOR UPDATE SKIP LOCKED`;
const someKeys = `ORDER BY expires LIMIT ${keysMax} FOR UPDATE SKIP LOCKED`;

export const polls = `
-- Claims wakes by postponing them.
CREATE FUNCTION ${s}.actor_claim_1(k int, me text, t bigint, low bigint, yields boolean) RETURNS json LANGUAGE plpgsql AS $$
DECLARE
  -- The planner would simplify a comparison with a literal, which then no longer matches the index.
  claimed boolean := true; unclaimed boolean := false;
  fresh tid[]; expired tid[]; early tid[]; fresh_end bigint; expired_end bigint; ids text[] := '{}';
BEGIN
  SELECT array_agg(ctid), CASE WHEN count(*) = ${wakesMax} THEN max(due) END INTO fresh, fresh_end
    FROM (SELECT ctid, due ${wakesThat(false)} AND due BETWEEN low AND t ${someWakes}) w;
  SELECT array_agg(ctid), CASE WHEN count(*) = ${wakesMax} THEN max(due) END INTO expired, expired_end
    FROM (SELECT ctid, due ${wakesThat(true)} AND due BETWEEN low AND t
      AND NOT (yields AND claimer = me AND due > t - ${yieldMs}) ${someWakes}) w;
  -- These were claimed before the clocks were set back.
  early := ARRAY(SELECT ctid ${wakesThat(true)} AND due > t + ${marginMs} ${someWakes});
  IF fresh || expired || early <> '{}' THEN
    WITH w AS (UPDATE ${s}.actor_wakes SET due = t + ${claimMs}, claimer = me WHERE ctid = ANY (fresh || expired || early)
      RETURNING encode(id, 'base64')) SELECT ARRAY(TABLE w) INTO ids;
  END IF;
  RETURN json_build_object('ids', ids, 'fromMs', least(fresh_end, expired_end, t - ${marginMs}),
    'nextMs', CASE WHEN coalesce(fresh_end, expired_end) IS NOT NULL THEN t
      ELSE (SELECT due ${wakesThat(false)} AND due BETWEEN t + 1 AND t + 1000 ORDER BY due LIMIT 1) END);
END $$;

-- One claim makes an instance serve all lanes of a receiver. Its further lanes are postponed for longer, or the backlog of
-- one actor would fill every poll.
CREATE FUNCTION ${s}.actor_claim_lanes_1(k int, me text, t bigint, low bigint, yields boolean) RETURNS json LANGUAGE plpgsql AS $$
DECLARE places tid[]; due_end bigint; ids text[] := '{}';
BEGIN
  SELECT array_agg(ctid), CASE WHEN count(*) = ${wakesMax} THEN max(due) END INTO places, due_end
    FROM (SELECT ctid, due FROM ${s}.actor_lanes WHERE kind = k AND due BETWEEN low AND t
      AND (yields AND claimer = me AND due > t - ${yieldMs}) IS NOT TRUE ${someWakes}) l;
  places := places || ARRAY(SELECT ctid FROM ${s}.actor_lanes WHERE kind = k AND due > t + ${laneWaitMsMax} ${someWakes});
  IF places <> '{}' THEN
    WITH ranked AS (SELECT unnest(array_agg(ctid)) AS place, generate_series(0, count(*) - 1) AS rank
        FROM ${s}.actor_lanes WHERE ctid = ANY (places) GROUP BY id),
      claimed AS (UPDATE ${s}.actor_lanes l SET due = t + ${claimMs} + 100 * rank, claimer = me FROM ranked WHERE l.ctid = place RETURNING l.id, rank)
    SELECT ARRAY(SELECT encode(id, 'base64') FROM claimed WHERE rank = 0) INTO ids;
  END IF;
  RETURN json_build_object('ids', ids, 'fromMs', least(due_end, t - ${marginMs}), 'nextMs', CASE WHEN due_end IS NOT NULL THEN t END);
END $$;

CREATE FUNCTION ${s}.actor_sweep_1(k int, t bigint, low bigint, delay bigint) RETURNS json LANGUAGE plpgsql AS $$
DECLARE old record; room int := ${keyBytesMax}; dated int;
BEGIN
  DELETE FROM ${s}.actor_turns WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM ${s}.actor_turns q WHERE kind = k AND NOT ${isLivePlace} LIMIT ${keysMax} FOR UPDATE SKIP LOCKED));
  UPDATE ${s}.actor_keys SET expires = t + delay - expires
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM ${s}.actor_keys WHERE kind = k AND expires < 0 ${someKeys}));
  GET DIAGNOSTICS dated = ROW_COUNT;
  FOR old IN SELECT ctid AS place, expires, octet_length(answer) AS size FROM ${s}.actor_keys
    WHERE kind = k AND expires BETWEEN greatest(low, 0) AND t ${someKeys}
  LOOP
    DELETE FROM ${s}.actor_keys WHERE ctid = old.place;
    room := room - greatest(old.size, ${keyBytesMax / keysMax});
    IF room <= 0 OR ${isLate} THEN RETURN json_build_object('fromMs', old.expires, 'hasMore', true); END IF;
  END LOOP;
  RETURN json_build_object('fromMs', t - ${marginMs}, 'hasMore', dated = ${keysMax});
END $$;

-- Answers for the first of the kinds.
CREATE FUNCTION ${s}.actor_poll_1(me text, request jsonb) RETURNS json LANGUAGE plpgsql AS $$
DECLARE t bigint := request->>'nowMs'; one record; results json[] := '{}';
BEGIN
  FOR one IN SELECT * FROM jsonb_to_recordset(request->'kinds')
    k (kind int, "wakesFromMs" bigint, "lanesFromMs" bigint, "wantsJobs" boolean, "keysFromMs" bigint, yields boolean) LOOP
    results := array_append(results, json_build_object(
      'wakes', CASE WHEN one."wakesFromMs" IS NOT NULL THEN ${s}.actor_claim_1(one.kind, me, t, one."wakesFromMs", one.yields) END,
      'lanes', CASE WHEN one."lanesFromMs" IS NOT NULL THEN ${s}.actor_claim_lanes_1(one.kind, me, t, one."lanesFromMs", one.yields) END,
      'jobs', CASE WHEN one."wantsJobs" THEN ${s}.actor_poll_jobs_1(one.kind) END,
      'hasGarbage', CASE WHEN one."keysFromMs" IS NULL THEN false ELSE ${s}.actor_sweep_entries_1(one.kind) END,
      'keys', CASE WHEN one."keysFromMs" IS NOT NULL THEN ${s}.actor_sweep_1(one.kind, t, one."keysFromMs", ${delayMs}) END));
    EXIT WHEN ${isLate};
  END LOOP;
  RETURN to_json(results);
END $$;`;
