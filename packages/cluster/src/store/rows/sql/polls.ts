/**
 * The routines that claim due wakes and lanes, and delete expired keys. They skip whatever is locked, and
 * wait for no standby: a lost claim or sweep only repeats work.
 *
 * Each search begins at a cursor, because dead entries gather at the start of its index until the next vacuum.
 *
 * Work that was shed (see `ShedPoll`) has the mark of its handler in place of a claimer. The hint of a claim either lists
 * the marks that it `skips`, or has the `mark` of which it takes at `most` so many rows.
 */
import { claimMs, delayMs, giveHint, hint, isLate, laneWaitMsMax, s } from './dialect.ts';
import { lanesWhere } from './mail.ts';
import { followsAnother, parkedDueMin, parkedDueOf, wakeParked } from './parking.ts';
import { isLivePlace } from './turns.ts';

/** An instance that yields leaves its expired claims to the others for this long, which covers the skew of their clocks. */
const yieldMs = 7_000;
/** A cursor stays this far behind the time, for claims that were yielded, slower clocks, and commits in flight. */
const marginMs = 10_000;
const [wakesMax, keysMax, keyBytesMax] = [256, 1_024, 16 * 2 ** 20];

/** The further lanes of a receiver are parked, or will be by their next claim. */
const markedLanesMax = 4;

const wakesThat = (areClaimed: boolean) => `FROM ${s}.actor_wakes
      WHERE kind = own_kind AND (claimer IS NOT NULL) = ${areClaimed ? 'claimed' : 'unclaimed'}`;
const someByDue = `ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED`;
const someKeys = `ORDER BY expires LIMIT ${keysMax} FOR UPDATE SKIP LOCKED`;

const claimVariables = `own_kind ALIAS FOR k;
  now_ms ALIAS FOR t;
  given jsonb := ${hint};
  skipped text[] := ARRAY(SELECT jsonb_array_elements_text(given->'skips'));
  mark text := given->>'mark';
  most int := coalesce((given->>'most')::int, ${wakesMax});`;
const isClaimable = `due BETWEEN low AND now_ms
        AND (yields AND claimer = me AND due > now_ms - ${yieldMs}) IS NOT TRUE
        AND CASE WHEN mark IS NULL THEN (claimer = ANY (skipped)) IS NOT TRUE ELSE claimer = mark END`;

/** Sets `wakes` and `lanes`. @param cursors the record that has the `ClaimCursors` */
const claim = (cursors: string) => `wakes := CASE WHEN ${cursors}."wakesFromMs" IS NOT NULL
      THEN ${s}.actor_claim_1(own_kind, me, now_ms, ${cursors}."wakesFromMs", poll.yields) END;
    lanes := CASE WHEN ${cursors}."lanesFromMs" IS NOT NULL
      THEN ${s}.actor_claim_lanes_1(own_kind, me, now_ms, ${cursors}."lanesFromMs", poll.yields) END;`;
const markLanes = (condition: string) => `UPDATE ${s}.actor_lanes
        SET due = now_ms, claimer = shed.mark
        WHERE ctid = ANY (ARRAY(
          SELECT ctid
          FROM (SELECT ctid, due ${lanesWhere(condition, markedLanesMax)} FOR UPDATE SKIP LOCKED) lanes
          WHERE due < ${parkedDueMin}))`;

export const polls = `
-- Claims wakes by postponing them. One that a restore has written lacks "since" until then.
CREATE FUNCTION ${s}.actor_claim_1(k int, me text, t bigint, low bigint, yields boolean)
RETURNS json LANGUAGE plpgsql AS $$
DECLARE
  ${claimVariables}
  -- The planner would simplify a comparison with a literal, which then no longer matches the index.
  claimed boolean := true;
  unclaimed boolean := false;
  fresh tid[];
  expired tid[];
  early tid[];
  fresh_end bigint;
  expired_end bigint;
  next_ms bigint;
  ids text[] := '{}';
BEGIN
  SELECT array_agg(ctid), CASE WHEN count(*) = most THEN max(due) END
  INTO expired, expired_end
  FROM (
    SELECT ctid, due ${wakesThat(true)} AND ${isClaimable}
      ${someByDue}) wakes;
  IF mark IS NULL THEN
    SELECT array_agg(ctid), CASE WHEN count(*) = most THEN max(due) END
    INTO fresh, fresh_end
    FROM (
      SELECT ctid, due ${wakesThat(false)} AND due BETWEEN low AND now_ms
      ${someByDue}) wakes;
    -- These were claimed before the clocks were set back.
    early := ARRAY(
      SELECT ctid ${wakesThat(true)} AND due > now_ms + ${marginMs}
      ${someByDue});
    next_ms := (
      SELECT due ${wakesThat(false)} AND due BETWEEN now_ms + 1 AND now_ms + 1000
      ORDER BY due
      LIMIT 1);
  END IF;
  IF fresh || expired || early <> '{}' THEN
    WITH postponed AS (
      UPDATE ${s}.actor_wakes
      SET due = now_ms + ${claimMs}, claimer = me, since = coalesce(since, due)
      WHERE ctid = ANY (fresh || expired || early)
      RETURNING encode(id, 'base64'))
    SELECT ARRAY(TABLE postponed) INTO ids;
  END IF;
  RETURN json_build_object(
    'ids', ids,
    'fromMs', least(fresh_end, expired_end, now_ms - ${marginMs}),
    'nextMs', CASE WHEN coalesce(fresh_end, expired_end) IS NOT NULL THEN now_ms ELSE next_ms END);
END $$;

-- One claim makes an instance serve all lanes of a receiver, from the claimed ones on. Its further lanes are parked, or
-- the backlogs of a few actors would fill every poll.
CREATE FUNCTION ${s}.actor_claim_lanes_1(k int, me text, t bigint, low bigint, yields boolean)
RETURNS json LANGUAGE plpgsql AS $$
DECLARE
  ${claimVariables}
  places tid[];
  due_end bigint;
  ids text[] := '{}';
  cursors json[] := '{}';
BEGIN
  IF mark IS NULL AND low = 0 THEN
    ${wakeParked};
  END IF;
  SELECT array_agg(ctid), CASE WHEN count(*) = most THEN max(due) END
  INTO places, due_end
  FROM (
    SELECT ctid, due
      FROM ${s}.actor_lanes
      WHERE kind = own_kind AND ${isClaimable}
      ${someByDue}) lanes;
  IF mark IS NULL THEN
    places := places || ARRAY(
      SELECT ctid
      FROM ${s}.actor_lanes
      WHERE kind = own_kind AND due > now_ms + ${laneWaitMsMax} AND due < ${parkedDueMin}
      ${someByDue});
  END IF;
  IF places <> '{}' THEN
    WITH claimed AS MATERIALIZED (
      SELECT ctid AS place, id, retry, first, claimer IS NOT NULL AS was_claimed,
        row_number() OVER (PARTITION BY id, retry = 0 ORDER BY retry, first) AS rank
      FROM ${s}.actor_lanes
      WHERE ctid = ANY (places)),
    -- A poll that keeps up saves the search for earlier lanes.
    judged AS MATERIALIZED (
      SELECT place, retry <= now_ms AND CASE WHEN rank > 1 THEN true
        WHEN was_claimed OR due_end IS NOT NULL THEN ${followsAnother('claimed')} END AS parks
      FROM claimed),
    postponed AS (
      UPDATE ${s}.actor_lanes stored
      SET claimer = me, due = CASE WHEN parks THEN ${parkedDueOf('id')} ELSE now_ms + ${claimMs} END
      FROM judged
      WHERE stored.ctid = judged.place),
    receivers AS (
      SELECT id, json_build_object(
        'number', min(first) FILTER (WHERE retry = 0),
        'retryMs', min(retry) FILTER (WHERE retry > 0)) AS lowest
      FROM claimed
      GROUP BY id)
    SELECT array_agg(encode(id, 'base64')), array_agg(lowest)
    INTO ids, cursors
    FROM receivers;
  END IF;
  RETURN json_build_object(
    'ids', ids,
    'found', cursors,
    'fromMs', least(due_end, now_ms - ${marginMs}),
    'nextMs', CASE WHEN due_end IS NOT NULL THEN now_ms END);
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
CREATE FUNCTION ${s}.actor_poll_1(me text, request jsonb)
RETURNS json LANGUAGE plpgsql AS $$
DECLARE
  now_ms bigint := request->>'nowMs';
  poll record;
  own_kind int;
  shed record;
  receiver bytea;
  from_number bigint;
  from_retry bigint;
  marks text[];
  of_shed json[];
  wakes json;
  lanes json;
  results json[] := '{}';
BEGIN
  FOR poll IN
    SELECT *
    FROM jsonb_to_recordset(request->'kinds') kinds (kind int, "wakesFromMs" bigint, "lanesFromMs" bigint,
      "wantsJobs" boolean, "newJobsFrom" bigint, "keysFromMs" bigint, yields boolean, shed jsonb)
  LOOP
    own_kind := poll.kind;
    marks := '{}';
    of_shed := '{}';
    FOR shed IN
      SELECT *
      FROM jsonb_to_recordset(poll.shed) handlers (mark text, most int, wakes jsonb, lanes jsonb,
        "wakesFromMs" bigint, "lanesFromMs" bigint)
    LOOP
      -- A wake that has been moved into the future is for another timer.
      UPDATE ${s}.actor_wakes
      SET due = now_ms, claimer = shed.mark
      WHERE ctid = ANY (ARRAY(
        SELECT wake.ctid
        FROM jsonb_array_elements_text(shed.wakes) actors (id), LATERAL (
          SELECT ctid
          FROM ${s}.actor_wakes stored
          WHERE kind = own_kind AND stored.id = actors.id::bytea AND coalesce(since, due) <= now_ms
          FOR UPDATE SKIP LOCKED) wake));
      FOR receiver, from_number, from_retry IN
        SELECT id, number, "retryMs"
        FROM jsonb_to_recordset(shed.lanes) receivers (id bytea, number bigint, "retryMs" bigint)
      LOOP
        ${markLanes('retry = 0 AND first >= from_number')};
        CONTINUE WHEN from_retry IS NULL;
        ${markLanes('retry BETWEEN greatest(from_retry, 1) AND now_ms')};
      END LOOP;
      marks := marks || shed.mark;
      ${giveHint("jsonb_build_object('mark', shed.mark, 'most', shed.most)")};
      ${claim('shed')}
      of_shed := array_append(of_shed, json_build_object('wakes', wakes, 'lanes', lanes));
    END LOOP;
    ${giveHint(`jsonb_build_object('skips', marks, 'newJobsFrom', poll."newJobsFrom")`)};
    ${claim('poll')}
    results := array_append(results, json_build_object(
      'wakes', wakes,
      'lanes', lanes,
      'shed', of_shed,
      'jobs', CASE WHEN poll."wantsJobs" THEN ${s}.actor_poll_jobs_1(own_kind) END,
      'hasGarbage', CASE WHEN poll."keysFromMs" IS NULL THEN false ELSE ${s}.actor_sweep_entries_1(own_kind) END,
      'keys', CASE WHEN poll."keysFromMs" IS NOT NULL
        THEN ${s}.actor_sweep_1(own_kind, now_ms, poll."keysFromMs", ${delayMs}) END));
    EXIT WHEN ${isLate};
  END LOOP;
  RETURN to_json(results);
END $$;`;
