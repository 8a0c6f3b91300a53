SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA quorate;
CREATE FUNCTION quorate.actor_accept_1(h integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  UPDATE "quorate".prefixes SET standing = standing || '{"process": "", "timeline": ""}'
    WHERE prefix = (SELECT encode(field, 'escape') FROM "quorate".actor_defaults WHERE kind = h LIMIT 1);
  IF NOT FOUND THEN RAISE 'no prefix has the number %', h; END IF;
  PERFORM "quorate".actor_seal_1(h, "quorate".actor_origins_1(h));
END $$;
CREATE FUNCTION quorate.actor_accept_empty_1() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  INSERT INTO "quorate".actor_defaults VALUES (0, 0, timestamptz_send(clock_timestamp()), 0, '');
END $$;
CREATE FUNCTION quorate.actor_admit_1(caller jsonb) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  LOCK "quorate".actor_kinds, "quorate".actor_defaults, "quorate".actor_states, "quorate".actor_keys, "quorate".actor_wakes, "quorate".actor_collections, "quorate".actor_entries, "quorate".actor_lanes, "quorate".actor_messages, "quorate".actor_outboxes, "quorate".actor_jobs, "quorate".actor_writers, "quorate".actor_commits IN ACCESS SHARE MODE;
  IF "quorate".admit_1(caller->>'prefix', NULL, NULL, false) IS NULL AND caller->'pass' = "quorate".actor_pass_1(caller->>'prefix')
    AND "quorate".actor_has_seen_1((caller->>'home')::int, caller->'seen') THEN RETURN; END IF;
  RAISE 'the server has restarted or was replaced, and the instances are checking its data';
END $$;
CREATE FUNCTION quorate.actor_backlog_1(owner text, wanted text, large_count integer, large_bytes integer) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  k int; opened boolean; r record; receivers json[] := '{}';
  all_count bigint := 0; all_bytes bigint := 0; stuck_count bigint := 0; stuck_bytes bigint := 0;
BEGIN
  SELECT kind, is_opened INTO k, opened FROM "quorate".actor_kinds WHERE cluster = owner AND name = wanted;
  FOR r IN SELECT id, sum(count) AS count, sum(bytes) AS bytes,
      sum(count * (retry > 0)::int) AS count_stuck, sum(bytes * (retry > 0)::int) AS bytes_stuck,
      array_agg(replace(lane::text, '-', '')) FILTER (WHERE retry > 0 AND (count >= large_count OR bytes >= large_bytes)) AS full_lanes
    FROM "quorate".actor_lanes WHERE kind = k AND id IS NOT NULL GROUP BY id ORDER BY id
  LOOP
    all_count := all_count + r.count; all_bytes := all_bytes + r.bytes;
    stuck_count := stuck_count + r.count_stuck; stuck_bytes := stuck_bytes + r.bytes_stuck;
    IF r.count >= large_count OR r.bytes >= large_bytes THEN
      receivers := array_append(receivers, json_build_object('id', encode(r.id, 'base64'), 'fullLanes', coalesce(r.full_lanes, '{}'),
        'ready', json_build_object('count', r.count - r.count_stuck, 'bytes', r.bytes - r.bytes_stuck), 'stuck', json_build_object('count', r.count_stuck, 'bytes', r.bytes_stuck)));
    END IF;
    EXIT WHEN clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN json_build_object('isOpened', opened IS TRUE, 'receivers', receivers,
    'all', json_build_object('count', all_count, 'bytes', all_bytes), 'stuck', json_build_object('count', stuck_count, 'bytes', stuck_bytes));
END $$;
CREATE FUNCTION quorate.actor_catalog_1(owner text, wanted text) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN to_json(ARRAY(
    SELECT json_build_object('name', name, 'kind', kind, 'isOpened', is_opened, 'outboxCreatedAtMs', "quorate".actor_created_1(kind))
    FROM "quorate".actor_kinds WHERE cluster = owner AND name BETWEEN coalesce(wanted, '!') AND coalesce(wanted, chr(127))
    ORDER BY name LIMIT 4096));
END $$;
CREATE FUNCTION quorate.actor_changes_1(h integer, me text, request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  w record; wanted record; seen bigint; part bytea; was_retired boolean;
  cursors jsonb := '{}'; hashes bytea := ''; revisions bigint[] := '{}';
BEGIN
  FOR w IN SELECT o.writer, c.number FROM "quorate".actor_writers o, LATERAL (SELECT number FROM "quorate".actor_commits
    WHERE home = h AND writer = o.writer ORDER BY number DESC LIMIT 1) c WHERE o.home = h
  LOOP
    cursors := cursors || jsonb_build_object(w.writer, w.number);
    seen := coalesce((request->'cursors'->>w.writer)::bigint, 0);
    CONTINUE WHEN w.writer = me OR w.number <= seen OR hashes IS NULL;
    SELECT string_agg(c.changed, ''), bool_or(c.retired IS NOT NULL) INTO part, was_retired FROM "quorate".actor_commits c
      WHERE c.home = h AND c.writer = w.writer AND c.number BETWEEN greatest(seen, w.number - 64) + 1 AND w.number;
    -- Null stands for a gap. A writer that has returned to the list has no cursor, and all before its return was seen.
    hashes := CASE WHEN (w.number - seen <= 64 OR was_retired) AND octet_length(hashes) < 1048576
      THEN hashes || coalesce(part, '') END;
  END LOOP;
  FOR wanted IN SELECT * FROM jsonb_to_recordset(request->'wanted') x (kind int, id bytea) LOOP
    revisions := array_append(revisions, coalesce((SELECT revision FROM "quorate".actor_states WHERE kind = wanted.kind AND id = wanted.id), 0));
    EXIT WHEN clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN json_build_object('cursors', cursors, 'hashes', encode(hashes, 'base64'), 'revisions', revisions);
END $$;
CREATE FUNCTION quorate.actor_check_1(p text, owner text, seen jsonb) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE h int; markers text; origins jsonb; damage text := "quorate".actor_missing_1();
BEGIN
  IF damage IS NOT NULL THEN RAISE '%', damage; END IF;
  LOCK "quorate".actor_kinds, "quorate".actor_defaults, "quorate".actor_states, "quorate".actor_keys, "quorate".actor_wakes, "quorate".actor_collections, "quorate".actor_entries, "quorate".actor_lanes, "quorate".actor_messages, "quorate".actor_outboxes, "quorate".actor_jobs, "quorate".actor_writers, "quorate".actor_commits IN ACCESS SHARE MODE;
  h := "quorate".actor_kind_1(owner, '');
  -- These two come first, so that a reload which the check misses makes them outdated.
  markers := "quorate".actor_markers_1(h);
  origins := "quorate".actor_origins_1(h);
  damage := "quorate".actor_damage_1(h);
  IF damage IS NULL AND (SELECT standing FROM "quorate".prefixes WHERE prefix = '@rows/' || h) <> origins THEN PERFORM "quorate".actor_seal_1(h, origins); END IF;
  -- No server has the era -1, so admit_1 returns its facts.
  RETURN json_build_object('facts', "quorate".admit_1(p, '{"era": -1}', NULL, false), 'pass', "quorate".actor_pass_1(p), 'home', h,
    'markers', markers, 'damage', damage, 'hasSeen', "quorate".actor_has_seen_1(h, seen), 'revision', 4);
END $$;
CREATE FUNCTION quorate.actor_claim_1(k integer, me text, t bigint, low bigint, yields boolean) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  now_ms ALIAS FOR t;
  given jsonb := nullif(current_setting('quorate.hint', true), '')::jsonb;
  skipped text[] := ARRAY(SELECT jsonb_array_elements_text(given->'skips'));
  mark text := given->>'mark';
  most int := coalesce((given->>'most')::int, 256);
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
    SELECT ctid, due FROM "quorate".actor_wakes
      WHERE kind = own_kind AND (claimer IS NOT NULL) = claimed AND due BETWEEN low AND now_ms
        AND (yields AND claimer = me AND due > now_ms - 7000) IS NOT TRUE
        AND CASE WHEN mark IS NULL THEN (claimer = ANY (skipped)) IS NOT TRUE ELSE claimer = mark END
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED) wakes;
  IF mark IS NULL THEN
    SELECT array_agg(ctid), CASE WHEN count(*) = most THEN max(due) END
    INTO fresh, fresh_end
    FROM (
      SELECT ctid, due FROM "quorate".actor_wakes
      WHERE kind = own_kind AND (claimer IS NOT NULL) = unclaimed AND due BETWEEN low AND now_ms
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED) wakes;
    -- These were claimed before the clocks were set back.
    early := ARRAY(
      SELECT ctid FROM "quorate".actor_wakes
      WHERE kind = own_kind AND (claimer IS NOT NULL) = claimed AND due > now_ms + 10000
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED);
    next_ms := (
      SELECT due FROM "quorate".actor_wakes
      WHERE kind = own_kind AND (claimer IS NOT NULL) = unclaimed AND due BETWEEN now_ms + 1 AND now_ms + 1000
      ORDER BY due
      LIMIT 1);
  END IF;
  IF fresh || expired || early <> '{}' THEN
    WITH postponed AS (
      UPDATE "quorate".actor_wakes
      SET due = now_ms + 2000, claimer = me, since = coalesce(since, due)
      WHERE ctid = ANY (fresh || expired || early)
      RETURNING encode(id, 'base64'))
    SELECT ARRAY(TABLE postponed) INTO ids;
  END IF;
  RETURN json_build_object(
    'ids', ids,
    'fromMs', least(fresh_end, expired_end, now_ms - 10000),
    'nextMs', CASE WHEN coalesce(fresh_end, expired_end) IS NOT NULL THEN now_ms ELSE next_ms END);
END $$;
CREATE FUNCTION quorate.actor_claim_lanes_1(k integer, me text, t bigint, low bigint, yields boolean) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  now_ms ALIAS FOR t;
  given jsonb := nullif(current_setting('quorate.hint', true), '')::jsonb;
  skipped text[] := ARRAY(SELECT jsonb_array_elements_text(given->'skips'));
  mark text := given->>'mark';
  most int := coalesce((given->>'most')::int, 256);
  places tid[];
  due_end bigint;
  ids text[] := '{}';
  cursors json[] := '{}';
BEGIN
  IF mark IS NULL AND low = 0 THEN
    DECLARE
      receiver bytea;
      origin bigint := 4503599627370496 + (hashtextextended(encode(int8send(now_ms), 'hex'), 0) & 4503599627370495);
      parked_due bigint := origin;
      last_due bigint := 9007199254740992;
    BEGIN
      FOR step IN 1..1024 LOOP
        SELECT id, due
        INTO receiver, parked_due
        FROM "quorate".actor_lanes
        WHERE kind = own_kind AND due > parked_due AND due <= last_due
        ORDER BY due
        LIMIT 1;
        IF NOT FOUND THEN
          EXIT WHEN last_due = origin;
          parked_due := 4503599627370495;
          last_due := origin;
          CONTINUE;
        END IF;
        UPDATE "quorate".actor_lanes
      SET due = now_ms, claimer = NULL
      WHERE ctid = ANY (ARRAY(
        SELECT locked.ctid
        FROM (VALUES (own_kind, receiver, 0, 0), (own_kind, receiver, 1, 0)) line (kind, id, retry, first), LATERAL (
          (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry = 0 AND o.retry = 0 AND o.first >= line.first
          ORDER BY o.retry, o.first
          LIMIT 1)
          UNION ALL (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry > 0 AND o.retry >= line.retry
          ORDER BY o.retry, o.first
          LIMIT 1)) head, LATERAL (
          SELECT o.ctid
          FROM "quorate".actor_lanes o
          WHERE o.ctid = head.place AND head.due >= 4503599627370496
          FOR UPDATE SKIP LOCKED) locked));
      END LOOP;
    END;
  END IF;
  SELECT array_agg(ctid), CASE WHEN count(*) = most THEN max(due) END
  INTO places, due_end
  FROM (
    SELECT ctid, due
      FROM "quorate".actor_lanes
      WHERE kind = own_kind AND due BETWEEN low AND now_ms
        AND (yields AND claimer = me AND due > now_ms - 7000) IS NOT TRUE
        AND CASE WHEN mark IS NULL THEN (claimer = ANY (skipped)) IS NOT TRUE ELSE claimer = mark END
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED) lanes;
  IF mark IS NULL THEN
    places := places || ARRAY(
      SELECT ctid
      FROM "quorate".actor_lanes
      WHERE kind = own_kind AND due > now_ms + 70000 AND due < 4503599627370496
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED);
  END IF;
  IF places <> '{}' THEN
    WITH claimed AS MATERIALIZED (
      SELECT ctid AS place, id, retry, first, claimer IS NOT NULL AS was_claimed,
        row_number() OVER (PARTITION BY id, retry = 0 ORDER BY retry, first) AS rank
      FROM "quorate".actor_lanes
      WHERE ctid = ANY (places)),
    -- A poll that keeps up saves the search for earlier lanes.
    judged AS MATERIALIZED (
      SELECT place, retry <= now_ms AND CASE WHEN rank > 1 THEN true
        WHEN was_claimed OR due_end IS NOT NULL THEN CASE WHEN claimed.retry = 0
        THEN (
          SELECT true
          FROM "quorate".actor_lanes
          WHERE kind = own_kind AND id = claimed.id AND retry = 0 AND first BETWEEN claimed.first - 4096 AND claimed.first - 1
          ORDER BY retry DESC, first DESC
          LIMIT 1
          FOR UPDATE SKIP LOCKED)
        ELSE (
          SELECT true
          FROM "quorate".actor_lanes
          WHERE kind = own_kind AND id = claimed.id AND retry BETWEEN greatest(claimed.retry - 10000, 1) AND claimed.retry
            AND (retry < claimed.retry OR first < claimed.first)
          ORDER BY retry DESC, first DESC
          LIMIT 1
          FOR UPDATE SKIP LOCKED) END END AS parks
      FROM claimed),
    postponed AS (
      UPDATE "quorate".actor_lanes stored
      SET claimer = me, due = CASE WHEN parks THEN 4503599627370496 + (hashtextextended(encode(id, 'hex'), 0) & 4503599627370495) ELSE now_ms + 2000 END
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
    'fromMs', least(due_end, now_ms - 10000),
    'nextMs', CASE WHEN due_end IS NOT NULL THEN now_ms END);
END $$;
CREATE FUNCTION quorate.actor_commit_1(caller jsonb, request jsonb, bytes bytea) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
  own_home int := caller->>'home';
  me text := caller->>'writer';
  own_number bigint := caller->>'number';
  here text := caller->'pass'->>'server';
  own_kind int := request->>'kind';
  agreed_ms bigint := coalesce((request->>'agreedMs')::bigint, 0);
  moves jsonb := request->'moves';
  job_cursor json;
  previous record;
  outcome json;
  topics bytea := '';
BEGIN
  PERFORM "quorate".actor_confirm_1(own_home, me);
  SELECT number, agreed, result
  INTO previous
  FROM "quorate".actor_commits
  WHERE home = own_home AND writer = me
  ORDER BY number DESC
  LIMIT 1;
  IF previous.number >= own_number THEN RETURN previous.result; END IF;
  IF request ? 'register' THEN
    outcome := to_json("quorate".actor_register_1(caller->>'cluster', request->>'register'));
  ELSIF request ? 'remove' THEN
    outcome := "quorate".actor_remove_1((request->>'remove')::int);
  ELSIF "quorate".actor_is_removed_1(own_kind) THEN
    outcome := '"removed"';
  ELSIF moves IS NOT NULL THEN
    outcome := to_json("quorate".actor_move_jobs_1(own_kind, moves, bytes));
    -- It is part of a commit, because a fail-over could otherwise take back the number that it draws.
    IF moves ? 'advance' THEN
      DECLARE
        new_from bigint := coalesce((moves->>'newJobsFrom')::bigint, -9007199254740991);
        awaited jsonb := moves->'advance';
        drawn bigint;
        place tid;
        writers text[];
        reached bigint;
      BEGIN
        -- An insert needs no right to the sequence.
        INSERT INTO "quorate".actor_jobs (made, kind, stage)
        VALUES (0, own_kind, 3)
        RETURNING number, ctid INTO drawn, place;
        DELETE FROM "quorate".actor_jobs WHERE ctid = place;
        writers := ARRAY(
          SELECT virtualtransaction
          FROM pg_locks
          WHERE relation = '"quorate".actor_jobs'::regclass AND mode = 'RowExclusiveLock' AND pid <> pg_backend_pid());
        IF writers = '{}' THEN
          reached := drawn;
          awaited := NULL;
        ELSIF (awaited->'writers' ?| writers) IS NOT TRUE THEN
          reached := awaited->>'number';
          awaited := jsonb_build_object('number', drawn, 'writers', writers);
        END IF;
        IF reached IS NOT NULL THEN
          new_from := least(reached, (SELECT job.number FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 0 AND job.number >= new_from
      ORDER BY job.number
      LIMIT 1));
        END IF;
        job_cursor := json_build_object('from', new_from, 'next', awaited);
      EXCEPTION WHEN insufficient_privilege THEN
        -- An administrator has hidden the locks, so the cursor stays.
      END;
      outcome := json_build_object('firstNumbered', outcome, 'cursor', job_cursor);
    END IF;
  ELSIF request ? 'heads' THEN
    DECLARE given record; is_expected boolean := true; since bytea; swept int;
    BEGIN
      FOR given IN SELECT * FROM jsonb_to_recordset(request->'heads') h (identity bytea, expected bytea, head bytea) ORDER BY h.identity LOOP
        is_expected := (SELECT e.value FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('00', 'hex') || given.identity) FOR UPDATE) IS NOT DISTINCT FROM given.expected;
        EXIT WHEN NOT is_expected;
      END LOOP;
      IF is_expected THEN
        DECLARE
      w record; former bytea; gone bytea[]; added bytea[]; grown bytea[]; one bytea; pos int; len int;
    BEGIN FOR w IN WITH locked AS MATERIALIZED (SELECT r.* FROM jsonb_to_recordset(request->'actors') r (id bytea, revision bigint, records jsonb)
            WHERE (SELECT a.revision = r.revision FROM "quorate".actor_states a WHERE a.kind = own_kind AND a.id = r.id FOR UPDATE))
          SELECT decode(x.key, 'hex') AS identity, l.id, substring(bytes FROM (x.value->>0)::int + 1 FOR (x.value->>1)::int) AS record, false AS is_removed, true AS is_fill
          FROM locked l, jsonb_each(l.records) x WHERE (SELECT count(*) FROM locked) > 0 LOOP
      SELECT e.value INTO former FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      CONTINUE WHEN former = w.record;
      gone := '{}';
        IF former IS NOT NULL THEN
          gone := ARRAY[''::bytea]; grown := '{}'; pos := 0;
          WHILE pos < octet_length(former) LOOP
            len := get_byte(former, pos);
            FOREACH one IN ARRAY gone LOOP
              IF len > 0 THEN grown := array_append(grown, one || substr(former, pos + 2, len));
              ELSIF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || one), 1, 4);
              END IF;
            END LOOP;
            IF len = 0 THEN gone := grown; grown := '{}'; END IF;
            pos := pos + 1 + len;
          END LOOP;
        END IF;
      added := '{}';
        IF w.record IS NOT NULL THEN
          added := ARRAY[''::bytea]; grown := '{}'; pos := 0;
          WHILE pos < octet_length(w.record) LOOP
            len := get_byte(w.record, pos);
            FOREACH one IN ARRAY added LOOP
              IF len > 0 THEN grown := array_append(grown, one || substr(w.record, pos + 2, len));
              ELSIF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || one), 1, 4);
              END IF;
            END LOOP;
            IF len = 0 THEN added := grown; grown := '{}'; END IF;
            pos := pos + 1 + len;
          END LOOP;
        END IF;
      IF cardinality(gone) + cardinality(added) > 2 THEN
        SELECT ARRAY(SELECT unnest(gone) EXCEPT SELECT unnest(added)), ARRAY(SELECT unnest(added) EXCEPT SELECT unnest(gone))
          INTO gone, added;
      END IF;
      FOREACH one IN ARRAY gone LOOP DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'e'::bytea || one); END LOOP;
      FOREACH one IN ARRAY added LOOP
        INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 'e'::bytea || one), w.id);
      END LOOP;
      IF w.record IS NULL THEN DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      ELSIF former IS NULL THEN INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 'a'::bytea || w.id), w.record);
      ELSE UPDATE "quorate".actor_entries e SET value = w.record WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      END IF;
      IF w.record IS NULL AND NOT w.is_removed THEN
        INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 's'::bytea || w.id), '') ON CONFLICT DO NOTHING;
        IF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || decode('ff', 'hex')), 1, 4); END IF;
      ELSIF former IS NULL THEN DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 's'::bytea || w.id);
      END IF;
    END LOOP; END;
        FOR given IN SELECT * FROM jsonb_to_recordset(request->'heads') h (identity bytea, expected bytea, head bytea) LOOP
          topics := topics || substr(sha256(int4send(own_kind) || given.identity || decode('ff', 'hex')), 1, 4);
          INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('00', 'hex') || given.identity), given.head)
            ON CONFLICT (kind, collection, key) DO UPDATE SET value = excluded.value;
          since := CASE WHEN get_byte(given.head, 0) <> 2 THEN substr(given.head, 2, 4) || substr(given.head, 10, 4) END;
          INSERT INTO "quorate".actor_defaults AS o VALUES (own_kind, -1, sha256(convert_to(encode(given.identity, 'hex'), 'UTF8')), 1, convert_to(encode(given.identity, 'hex'), 'UTF8'), since)
            ON CONFLICT (kind, migrations, field_hash) DO UPDATE SET value = excluded.value, version = o.version + 1
            WHERE o.value IS DISTINCT FROM excluded.value;
          CONTINUE WHEN since IS NOT NULL;
          DELETE FROM "quorate".actor_entries WHERE ctid = ANY (ARRAY(SELECT e.ctid
            FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key >= (decode('01', 'hex') || given.identity || ''::bytea || ''::bytea) AND e.key < (decode('01', 'hex') || given.identity || ''::bytea || decode('ff', 'hex')) ORDER BY e.key LIMIT 2048));
          GET DIAGNOSTICS swept = ROW_COUNT;
          IF swept < 2048 THEN DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('00', 'hex') || given.identity); END IF;
        END LOOP;
      END IF;
      outcome := to_json(is_expected);
    END;
  ELSE
    outcome := "quorate".actor_store_1(me, request, bytes);
    DECLARE kept bytea[] := ARRAY(SELECT substr(e.key, 2) || substr(e.value, 2, 4)
      FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key < decode('01', 'hex') AND get_byte(e.value, 0) <> 2);
    BEGIN IF kept <> '{}' THEN
      DECLARE
      w record; former bytea; gone bytea[]; added bytea[]; grown bytea[]; one bytea; pos int; len int;
    BEGIN FOR w IN SELECT substr(i, 1, 8) AS identity, c.id, c."isRemoved" AS is_removed, false AS is_fill,
          CASE WHEN int4send(c.migrations) >= substr(i, 9) THEN substring(bytes FROM (c.indexed->encode(substr(i, 1, 8), 'hex')->>0)::int + 1 FOR (c.indexed->encode(substr(i, 1, 8), 'hex')->>1)::int) END AS record
        FROM jsonb_to_recordset(request->'changes') c (id bytea, migrations int, indexed jsonb, "isRemoved" boolean), unnest(kept) i
        WHERE c.id NOT IN (SELECT decode(x, 'base64') FROM json_array_elements_text(outcome) x) AND (c."isRemoved"
          OR (SELECT a.revision = (request->>'version')::bigint FROM "quorate".actor_states a WHERE a.kind = own_kind AND a.id = c.id)) LOOP
      SELECT e.value INTO former FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      CONTINUE WHEN former = w.record;
      gone := '{}';
        IF former IS NOT NULL THEN
          gone := ARRAY[''::bytea]; grown := '{}'; pos := 0;
          WHILE pos < octet_length(former) LOOP
            len := get_byte(former, pos);
            FOREACH one IN ARRAY gone LOOP
              IF len > 0 THEN grown := array_append(grown, one || substr(former, pos + 2, len));
              ELSIF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || one), 1, 4);
              END IF;
            END LOOP;
            IF len = 0 THEN gone := grown; grown := '{}'; END IF;
            pos := pos + 1 + len;
          END LOOP;
        END IF;
      added := '{}';
        IF w.record IS NOT NULL THEN
          added := ARRAY[''::bytea]; grown := '{}'; pos := 0;
          WHILE pos < octet_length(w.record) LOOP
            len := get_byte(w.record, pos);
            FOREACH one IN ARRAY added LOOP
              IF len > 0 THEN grown := array_append(grown, one || substr(w.record, pos + 2, len));
              ELSIF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || one), 1, 4);
              END IF;
            END LOOP;
            IF len = 0 THEN added := grown; grown := '{}'; END IF;
            pos := pos + 1 + len;
          END LOOP;
        END IF;
      IF cardinality(gone) + cardinality(added) > 2 THEN
        SELECT ARRAY(SELECT unnest(gone) EXCEPT SELECT unnest(added)), ARRAY(SELECT unnest(added) EXCEPT SELECT unnest(gone))
          INTO gone, added;
      END IF;
      FOREACH one IN ARRAY gone LOOP DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'e'::bytea || one); END LOOP;
      FOREACH one IN ARRAY added LOOP
        INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 'e'::bytea || one), w.id);
      END LOOP;
      IF w.record IS NULL THEN DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      ELSIF former IS NULL THEN INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 'a'::bytea || w.id), w.record);
      ELSE UPDATE "quorate".actor_entries e SET value = w.record WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 'a'::bytea || w.id);
      END IF;
      IF w.record IS NULL AND NOT w.is_removed THEN
        INSERT INTO "quorate".actor_entries VALUES (0, own_kind, (decode('01', 'hex') || w.identity || 's'::bytea || w.id), '') ON CONFLICT DO NOTHING;
        IF NOT w.is_fill THEN topics := topics || substr(sha256(int4send(own_kind) || w.identity || decode('ff', 'hex')), 1, 4); END IF;
      ELSIF former IS NULL THEN DELETE FROM "quorate".actor_entries e WHERE e.kind = own_kind AND e.collection = 0 AND e.key = (decode('01', 'hex') || w.identity || 's'::bytea || w.id);
      END IF;
    END LOOP; END;
    END IF; END;
  END IF;
  IF topics <> '' AND request ? 'wantsTopics' THEN
    outcome := json_build_object('outcome', outcome, 'topics', encode(topics, 'base64'));
  END IF;
  INSERT INTO "quorate".actor_commits
  VALUES (own_home, me, own_number, here, coalesce(nullif(agreed_ms, 0), previous.agreed, 0), outcome, now(), NULL,
    CASE WHEN topics = '' THEN substring(bytes FROM (request->'changed'->>0)::int + 1 FOR (request->'changed'->>1)::int) ELSE coalesce(substring(bytes FROM (request->'changed'->>0)::int + 1 FOR (request->'changed'->>1)::int), '') || topics END);
  -- A writer that does not live long tidies up too.
  IF own_number % 64 = 0 OR (agreed_ms > 0 AND previous.agreed = 0) THEN
    DELETE FROM "quorate".actor_commits
    WHERE home = own_home AND writer = me AND server = here
      AND number BETWEEN own_number - 192 AND own_number - 64;
    PERFORM "quorate".actor_retire_1(own_home, agreed_ms);
  END IF;
  RETURN outcome;
END $$;
CREATE FUNCTION quorate.actor_confirm_1(h integer, me text) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  INSERT INTO "quorate".actor_writers VALUES (h, me) ON CONFLICT (home, writer) DO UPDATE SET writer = me WHERE false;
END $$;
CREATE FUNCTION quorate.actor_contents_1(owner text) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE h int := "quorate".actor_kind_1(owner, ''); damage text;
BEGIN
  LOCK "quorate".actor_kinds, "quorate".actor_defaults, "quorate".actor_states, "quorate".actor_keys, "quorate".actor_wakes, "quorate".actor_collections, "quorate".actor_entries, "quorate".actor_lanes, "quorate".actor_messages, "quorate".actor_outboxes, "quorate".actor_jobs, "quorate".actor_writers, "quorate".actor_commits IN ACCESS SHARE MODE;
  damage := "quorate".actor_damage_1(h);
  IF damage IS NOT NULL THEN RETURN to_json(damage); END IF;
  RETURN json_build_object('counts', "quorate".actor_counts_1(h), 'kinds', ARRAY(
    SELECT json_build_object('kind', kind, 'name', name, 'isOpened', is_opened,
      'hasIndexes', EXISTS (SELECT FROM "quorate".actor_entries e WHERE e.kind = o.kind AND e.collection = 0))
    FROM "quorate".actor_kinds o WHERE cluster = owner AND kind <> h AND removed IS NULL ORDER BY name));
END $$;
CREATE FUNCTION quorate.actor_count_1(query text, k integer) RETURNS json
    LANGUAGE plpgsql
    SET max_parallel_workers_per_gather TO '0'
    AS $$
DECLARE one record; n int := 0; plan json;
BEGIN
  FOR one IN EXECUTE query || ' LIMIT 1001' USING k LOOP
    n := n + 1;
    CONTINUE WHEN n <= 1000 AND NOT clock_timestamp() > now() + interval '1 s';
    EXECUTE 'EXPLAIN (FORMAT JSON) ' || query INTO plan USING k;
    RETURN json_build_array(greatest(n, (plan->0->'Plan'->>'Plan Rows')::numeric), true);
  END LOOP;
  RETURN json_build_array(n, false);
END $$;
CREATE FUNCTION quorate.actor_counts_1(h integer) RETURNS json
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN to_json(ARRAY(SELECT json_build_array(w.writer, c.number, c.server, c.agreed)
    FROM "quorate".actor_writers w, LATERAL (SELECT * FROM "quorate".actor_commits c WHERE c.home = h AND c.writer = w.writer ORDER BY c.number DESC LIMIT 1) c WHERE w.home = h AND c.retired IS NULL));
END $$;
CREATE FUNCTION quorate.actor_created_1(k integer) RETURNS bigint
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN coalesce((SELECT created FROM "quorate".actor_outboxes WHERE kind = k), 0);
END $$;
CREATE FUNCTION quorate.actor_damage_1(h integer) RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE missing text := "quorate".actor_missing_1(); sealed jsonb := (SELECT standing FROM "quorate".prefixes WHERE prefix = '@rows/' || h); emptied text; replaced text; has_kept boolean;
  accept text := 'run: SELECT "quorate".actor_accept_1(' || h || ')';
BEGIN
  IF missing IS NOT NULL THEN RETURN missing; END IF;
  SELECT string_agg(key, ', ') FILTER (WHERE value IS NULL), string_agg(key, ', ') FILTER (WHERE value <> sealed->>key),
    bool_or(value = sealed->>key) INTO emptied, replaced, has_kept FROM jsonb_each_text("quorate".actor_origins_1(h));
  IF h IS NULL THEN emptied := 'actor_kinds'; END IF;
  IF emptied IS NOT NULL THEN RETURN 'the rows of ' || emptied || ' are missing. If the schema is being restored, finish the restore. Otherwise restore all of it from one dump'; END IF;
  IF has_kept AND replaced IS NOT NULL THEN
    RETURN 'the rows of ' || replaced || ' were replaced without those of the other tables. '
      || 'If the schema is being restored, finish the restore. Otherwise restore all of it from one dump. If they were only copied, as by pg_repack, ' || accept;
  END IF;
  RETURN 'the rows of ' || "quorate".actor_strays_1(h) || ' are from another dump than those of the other tables. '
    || 'If the schema is being restored, finish the restore. Otherwise restore all of it from one dump. To use them although they may contradict each other, ' || accept;
END $$;
CREATE FUNCTION quorate.actor_delete_1(holder regclass, k integer, after jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $_$
DECLARE columns text; places tid[]; last jsonb;
BEGIN
  SELECT coalesce(string_agg(pg_get_indexdef(indexrelid, n, true), ', '), 'kind') INTO columns
    FROM pg_index, generate_series(2, indnatts) n WHERE indrelid = holder AND indisprimary;
  EXECUTE format('SELECT ARRAY(SELECT ctid FROM %1$s WHERE kind = $1 '
    || CASE WHEN after IS NULL THEN '' ELSE 'AND (%2$s) > (SELECT %2$s FROM jsonb_populate_record(NULL::%1$s, $2))' END
    || ' ORDER BY %2$s LIMIT 64 FOR UPDATE)', holder, columns) INTO places USING k, after;
  EXECUTE format('WITH d AS (DELETE FROM %s WHERE ctid = ANY ($1) RETURNING %s) SELECT to_jsonb(d) FROM d ORDER BY d DESC LIMIT 1',
    holder, columns) INTO last USING places;
  RETURN last;
END $_$;
CREATE FUNCTION quorate.actor_discard_1(owner text) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE k int; place tid;
BEGIN
  PERFORM "quorate".actor_fence_1(owner);
  FOR k IN SELECT kind FROM "quorate".actor_kinds WHERE cluster = owner AND name <> '' LOOP
    FOR place IN SELECT ctid FROM "quorate".actor_defaults WHERE kind = k LOOP
      DELETE FROM "quorate".actor_defaults WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_states WHERE kind = k LOOP
      DELETE FROM "quorate".actor_states WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_keys WHERE kind = k LOOP
      DELETE FROM "quorate".actor_keys WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_wakes WHERE kind = k LOOP
      DELETE FROM "quorate".actor_wakes WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_collections WHERE kind = k LOOP
      DELETE FROM "quorate".actor_collections WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_entries WHERE kind = k LOOP
      DELETE FROM "quorate".actor_entries WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_lanes WHERE kind = k LOOP
      DELETE FROM "quorate".actor_lanes WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_messages WHERE kind = k LOOP
      DELETE FROM "quorate".actor_messages WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_outboxes WHERE kind = k LOOP
      DELETE FROM "quorate".actor_outboxes WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    FOR place IN SELECT ctid FROM "quorate".actor_jobs WHERE kind = k LOOP
      DELETE FROM "quorate".actor_jobs WHERE ctid = place;
      IF clock_timestamp() > now() + interval '1 s' THEN RETURN 'more'; END IF;
    END LOOP;
    DELETE FROM "quorate".actor_kinds WHERE kind = k;
  END LOOP;
  RETURN 'done';
END $$;
CREATE FUNCTION quorate.actor_drop_collections_1(k integer, dropped jsonb) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  UPDATE "quorate".actor_collections SET id = NULL WHERE ctid = ANY (ARRAY(SELECT c.ctid FROM jsonb_to_recordset(dropped) w (id bytea, name bytea),
    LATERAL (SELECT ctid FROM "quorate".actor_collections o WHERE o.kind = k AND o.id = w.id AND o.name = coalesce(w.name, o.name) ORDER BY o.name) c));
END $$;
CREATE PROCEDURE quorate.actor_exchange_1(IN routine text, IN caller jsonb, IN request jsonb, IN bytes bytea, INOUT answer json)
    LANGUAGE plpgsql
    AS $$
BEGIN
  -- The role may have other defaults, and only a new transaction can change its isolation.
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL client_min_messages = warning;
  IF routine IN ('confirm', 'commit') THEN SET LOCAL synchronous_commit = on; ELSE SET LOCAL synchronous_commit = off; END IF;
  answer := "quorate".actor_serve_1(routine, caller, request, bytes);
  COMMIT;
END $$;
CREATE FUNCTION quorate.actor_fence_1(owner text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  PERFORM pg_advisory_xact_lock('"quorate".actor_commits'::regclass::int, "quorate".actor_kind_1(owner, ''));
END $$;
CREATE FUNCTION quorate.actor_fill_1(owner text, request jsonb, bytes bytea) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE h int := "quorate".actor_kind_1(owner, ''); n bigint := request->>'number'; stored bigint; k int;
BEGIN
  IF h IS NULL THEN RETURN 'lost'; END IF;
  PERFORM pg_advisory_xact_lock_shared('"quorate".actor_commits'::regclass::int, h);
  IF "quorate".actor_pass_1(request->>'prefix')->'idRevision' IS DISTINCT FROM request->'idRevision' THEN RETURN 'replaced'; END IF;
  PERFORM "quorate".actor_confirm_1(h, 'restore');
  stored := coalesce((SELECT number FROM "quorate".actor_commits WHERE home = h AND writer = 'restore' ORDER BY number DESC LIMIT 1), 0);
  IF stored >= n THEN RETURN 'done'; ELSIF stored < n - 1 THEN RETURN 'lost'; END IF;
  DELETE FROM "quorate".actor_commits WHERE home = h AND writer = 'restore' AND number = stored;
  INSERT INTO "quorate".actor_commits VALUES (h, 'restore', n, '', (request->>'agreedMs')::bigint);
  IF NOT request ? 'name' THEN RETURN 'done'; END IF;
  k := "quorate".actor_register_1(owner, request->>'name', (request->>'isOpened')::boolean);
  PERFORM "quorate".actor_record_1(k, request->'defaults', bytes);
  INSERT INTO "quorate".actor_states (kind, version, tag, revision, migrations, id, timers, state)
    SELECT k, version, tag, revision, migrations, id, timers, state FROM jsonb_populate_recordset(NULL::"quorate".actor_states, request->'states');
  INSERT INTO "quorate".actor_wakes (kind, id, due)
    SELECT k, id, due FROM jsonb_populate_recordset(NULL::"quorate".actor_wakes, request->'wakes');
  INSERT INTO "quorate".actor_keys (kind, id, key, expires, answer)
    SELECT k, id, key, expires, answer FROM jsonb_populate_recordset(NULL::"quorate".actor_keys, request->'keys');
  INSERT INTO "quorate".actor_collections (kind, number, size, id, name, low, high)
    SELECT k, number, size, id, name, low, high FROM jsonb_populate_recordset(NULL::"quorate".actor_collections, request->'collections');
  INSERT INTO "quorate".actor_entries (kind, collection, key, value)
    SELECT k, collection, key, value FROM jsonb_populate_recordset(NULL::"quorate".actor_entries, request->'entries');
  INSERT INTO "quorate".actor_outboxes (kind, created, last, relayed)
    SELECT k, created, last, relayed FROM jsonb_populate_recordset(NULL::"quorate".actor_outboxes, request->'outboxes');
  INSERT INTO "quorate".actor_jobs (kind, number, made, stage, id, body, reply)
    SELECT k, number, made, stage, id, body, reply FROM jsonb_populate_recordset(NULL::"quorate".actor_jobs, request->'jobs');
  PERFORM "quorate".actor_mail_1(0, '[]', jsonb_build_object(request->>'name', k), request->'messages', bytes, (request->>'nowMs')::bigint);
  RETURN 'done';
END $$;
CREATE PROCEDURE quorate.actor_found_1(IN owner text, IN p text)
    LANGUAGE plpgsql
    AS $$
DECLARE h int; missing text := "quorate".actor_missing_1();
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  IF missing IS NOT NULL THEN RAISE '%', missing; END IF;
  PERFORM pg_advisory_xact_lock('"quorate".actor_kinds'::regclass::int, 0);
  -- The commit of the prefix follows this one in the WAL, so a repetition need not wait for the standby.
  IF "quorate".actor_kind_1(owner, '') IS NOT NULL THEN COMMIT; RETURN; END IF;
  IF "quorate".actor_has_orphans_1(p) THEN RAISE SQLSTATE 'QR001' USING MESSAGE =
    'the schema "quorate" has tables of actors, but lacks the rest of their data. If the schema is being restored, finish the restore. Otherwise restore all of it from one dump, or use another schema'; END IF;
  IF NOT EXISTS (SELECT FROM "quorate".actor_defaults) THEN RAISE SQLSTATE 'QR001' USING MESSAGE =
    'the schema "quorate" was emptied, or restored without its data. Finish the restore. '
    || 'To start without any actors instead, run: SELECT "quorate".actor_accept_empty_1()';
  END IF;
  h := "quorate".actor_register_1(owner, '');
  INSERT INTO "quorate".actor_kinds VALUES ('@rows/' || h, '0', h), ('@rows/' || -h, '0', -h) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_defaults VALUES (h, 0, '', 0, p::bytea), (-h, 0, '', 0, p::bytea) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_states VALUES (0, 0, 0, h, 0, '', '', ''), (0, 0, 0, -h, 0, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_keys VALUES (NULL, h, '', '', ''), (NULL, -h, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_wakes VALUES (NULL, h, ''), (NULL, -h, '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_collections VALUES (0, 0, h, NULL, '', '', ''), (0, 0, -h, NULL, '', '', '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_entries VALUES (0, h, '', ''), (0, -h, '', '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_lanes VALUES (0, 0, 0, 0, 0, h, repeat('0', 32)::uuid), (0, 0, 0, 0, 0, -h, repeat('0', 32)::uuid) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_messages VALUES (0, 0, h, NULL, ''), (0, 0, -h, NULL, '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_outboxes VALUES (0, 0, 0, h), (0, 0, 0, -h) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_jobs VALUES (0, 0, h, 0), (0, 0, -h, 0) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".actor_commits VALUES (h, '', 0), (-h, '', 0) ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".keys VALUES ('@rows/' || h, 0, 0, NULL, ''), ('@rows/' || -h, 0, 0, NULL, '') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".commits VALUES ('@rows/' || h, 0, '', '[]'), ('@rows/' || -h, 0, '', '[]') ON CONFLICT DO NOTHING;
  INSERT INTO "quorate".prefixes VALUES ('@rows/' || h, '{}'), ('@rows/' || -h, '{}') ON CONFLICT DO NOTHING;
  PERFORM "quorate".actor_seal_1(h, "quorate".actor_origins_1(h));
  COMMIT;
END $$;
CREATE FUNCTION quorate.actor_has_orphans_1(p text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  IF (SELECT coalesce(max(kind), 0) FROM "quorate".actor_kinds) < greatest(
    (SELECT max(kind) FROM "quorate".actor_defaults),
    (SELECT max(kind) FROM "quorate".actor_states),
    (SELECT max(kind) FROM "quorate".actor_keys),
    (SELECT max(kind) FROM "quorate".actor_wakes),
    (SELECT max(kind) FROM "quorate".actor_collections),
    (SELECT max(kind) FROM "quorate".actor_entries),
    (SELECT max(kind) FROM "quorate".actor_lanes),
    (SELECT max(kind) FROM "quorate".actor_messages),
    (SELECT max(kind) FROM "quorate".actor_outboxes),
    (SELECT max(kind) FROM "quorate".actor_jobs)) THEN RETURN true; END IF;
  -- An instance that has lost the race for a prefix leaves a home without definitions.
  RETURN NOT EXISTS (SELECT FROM "quorate".keys WHERE key = p || '/@/id') AND EXISTS (
    SELECT FROM "quorate".actor_kinds home WHERE home.name = ''
      AND (SELECT d.field = p::bytea FROM "quorate".actor_defaults d WHERE d.kind = home.kind LIMIT 1) IS NOT FALSE
      AND EXISTS (SELECT FROM "quorate".actor_kinds k WHERE k.cluster = home.cluster AND k.name > ''));
END $$;
CREATE FUNCTION quorate.actor_has_seen_1(h integer, seen jsonb) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN NOT EXISTS (SELECT FROM jsonb_array_elements(seen) one WHERE (
    SELECT true FROM "quorate".actor_commits c
    WHERE c.home = h AND c.writer = one->>0 AND c.number >= (one->>1)::bigint AND c.server = one->>2 LIMIT 1) IS NULL);
END $$;
CREATE FUNCTION quorate.actor_horizon_1() RETURNS json
    LANGUAGE plpgsql
    AS $$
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
CREATE FUNCTION quorate.actor_inspect_1(owner text, request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE k int := request->>'kind'; actor bytea := request->>'id'; n bigint := request->>'number';
BEGIN
  CASE request->>'subject'
    WHEN 'actors' THEN
      IF request ? 'wantsHeads' THEN RETURN json_build_object('heads',
        ARRAY(SELECT json_build_array(encode(substr(e.key, 2), 'base64'), encode(e.value, 'base64')) FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key < decode('01', 'hex') ORDER BY e.key)); END IF;
      RETURN "quorate".actor_show_1(k, request);
    WHEN 'pages' THEN DECLARE
      r record; a record; has_more boolean; items bytea[]; stale bytea[]; size int; counted text; total int;
      counts jsonb := '{}'; pages json[] := '{}'; room int := 4194304;
    BEGIN
      FOR r IN SELECT x.*, (SELECT e.value FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key = (decode('00', 'hex') || x.identity)) AS head,
          EXISTS (SELECT ''::bytea AS key, substr(e.key, 11) AS id FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || x.identity || 's'::bytea || ''::bytea) AND e.key < (decode('01', 'hex') || x.identity || 's'::bytea || decode('ff', 'hex')) ORDER BY e.key) AS has_stale
        FROM jsonb_to_recordset(request->'ranges')
          x (identity bytea, low bytea, high bytea, "countLow" bytea, "countHigh" bytea, "isReverse" boolean, most int, "countMax" int)
      LOOP
        items := '{}'; stale := '{}'; total := 0;
        has_more := get_byte(r.head, 0) IS DISTINCT FROM 1;
        IF r.has_stale AND NOT has_more THEN
          size := 0;
          FOR a IN SELECT one.key, o.* FROM (SELECT ''::bytea AS key, substr(e.key, 11) AS id FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || r.identity || 's'::bytea || ''::bytea) AND e.key < (decode('01', 'hex') || r.identity || 's'::bytea || decode('ff', 'hex')) ORDER BY e.key) one, LATERAL (SELECT t.id, t.revision, t.migrations, t.state
            FROM "quorate".actor_states t WHERE t.kind = k AND t.id = one.id LIMIT 1) o LIMIT 256 + 1
          LOOP
            has_more := cardinality(stale) = 256 OR size >= 4194304;
            EXIT WHEN has_more;
            stale := array_append(stale, int4send(octet_length(a.key)) || int4send(octet_length(a.id)) || int4send(a.migrations) || int8send(a.revision)
          || a.key || a.id || a.state);
            size := size + octet_length(a.state);
          END LOOP;
          room := room - size;
        END IF;
        IF has_more THEN pages := array_append(pages, NULL);
        ELSE
          IF r."isReverse" THEN size := 0;
          FOR a IN SELECT one.key, o.* FROM (SELECT substr(e.key, 11) AS key, e.value AS id FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || r.identity || 'e'::bytea || r.low) AND e.key < (decode('01', 'hex') || r.identity || 'e'::bytea || r.high) ORDER BY e.key DESC) one, LATERAL (SELECT t.id, t.revision, t.migrations, t.state
            FROM "quorate".actor_states t WHERE t.kind = k AND t.id = one.id LIMIT 1) o LIMIT r.most + 1
          LOOP
            has_more := cardinality(items) = r.most OR size >= 4194304;
            EXIT WHEN has_more;
            items := array_append(items, int4send(octet_length(a.key)) || int4send(octet_length(a.id)) || int4send(a.migrations) || int8send(a.revision)
          || a.key || a.id || a.state);
            size := size + octet_length(a.state);
          END LOOP; ELSE size := 0;
          FOR a IN SELECT one.key, o.* FROM (SELECT substr(e.key, 11) AS key, e.value AS id FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || r.identity || 'e'::bytea || r.low) AND e.key < (decode('01', 'hex') || r.identity || 'e'::bytea || r.high) ORDER BY e.key ASC) one, LATERAL (SELECT t.id, t.revision, t.migrations, t.state
            FROM "quorate".actor_states t WHERE t.kind = k AND t.id = one.id LIMIT 1) o LIMIT r.most + 1
          LOOP
            has_more := cardinality(items) = r.most OR size >= 4194304;
            EXIT WHEN has_more;
            items := array_append(items, int4send(octet_length(a.key)) || int4send(octet_length(a.id)) || int4send(a.migrations) || int8send(a.revision)
          || a.key || a.id || a.state);
            size := size + octet_length(a.state);
          END LOOP; END IF;
          IF r."countMax" > 0 THEN
            counted := ROW(r.identity, r."countLow", r."countHigh", r."countMax")::text;
            IF NOT counts ? counted THEN
              counts := counts || jsonb_build_object(counted, (SELECT count(*) FROM (
                SELECT FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || r.identity || 'e'::bytea || r."countLow") AND e.key < (decode('01', 'hex') || r.identity || 'e'::bytea || r."countHigh") LIMIT r."countMax") c));
            END IF;
            total := counts->counted;
          END IF;
          pages := array_append(pages,
            json_build_array(encode(r.head, 'base64'), encode(substr(array_send(items), 21), 'base64'), encode(substr(array_send(stale), 21), 'base64'), has_more, total));
          room := room - pg_column_size(pages[cardinality(pages)]);
        END IF;
        EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
      END LOOP;
      RETURN to_json(pages);
    END;
    WHEN 'scan' THEN DECLARE
      low bytea := request->>'from'; stale_in bytea := request->>'staleIn'; below int := request->>'below';
      ids bytea[]; one bytea; a record; records bytea; items bytea[] := '{}'; beyond bytea;
      seen int := 0; room int := 524288;
    BEGIN
      IF stale_in IS NULL THEN
        ids := ARRAY(SELECT id FROM "quorate".actor_states WHERE kind = k AND id >= low ORDER BY id LIMIT 512 + 1);
      ELSE ids := ARRAY(SELECT x.id FROM (SELECT ''::bytea AS key, substr(e.key, 11) AS id FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key >= (decode('01', 'hex') || stale_in || 's'::bytea || low) AND e.key < (decode('01', 'hex') || stale_in || 's'::bytea || decode('ff', 'hex')) ORDER BY e.key LIMIT 512 + 1) x);
      END IF;
      FOREACH one IN ARRAY ids LOOP
        IF seen = 512 OR room <= 0 THEN beyond := one; EXIT; END IF;
        seen := seen + 1;
        SELECT * INTO a FROM "quorate".actor_states WHERE kind = k AND id = one;
        CONTINUE WHEN a.migrations >= below;
        IF request ? 'recordsIn' THEN records := coalesce((SELECT string_agg((SELECT e.value FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key = (decode('01', 'hex') || i::bytea || 'a'::bytea || a.id)), ''::bytea)
          FROM jsonb_array_elements_text(request->'recordsIn') i), ''); ELSE records := ''; END IF;
        items := array_append(items, int4send(octet_length(records)) || int4send(octet_length(a.id)) || int4send(a.migrations) || int8send(a.revision)
          || records || a.id || a.state);
        room := room - octet_length(a.state);
      END LOOP;
      RETURN json_build_object('actors', encode(substr(array_send(items), 21), 'base64'), 'next', encode(beyond, 'base64'));
    END;
    WHEN 'messages' THEN RETURN "quorate".actor_waiting_1(k, actor, n, (request->>'isStuck')::boolean);
    WHEN 'pending' THEN RETURN "quorate".actor_pending_1(k, actor, n, (request->>'wantsMessages')::boolean);
    WHEN 'owner' THEN RETURN json_build_array("quorate".actor_created_1(k), (SELECT encode(j.id, 'base64') FROM generate_series(1, 2) g,
      LATERAL (SELECT id, reply FROM "quorate".actor_jobs WHERE kind = k AND stage = g AND number = n LIMIT 1) j WHERE j.reply IS NOT NULL));
    WHEN 'totals' THEN
      n := (SELECT min(('x' || encode(substr(e.value, 6, 4), 'hex'))::bit(32)::bigint)
        FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = 0 AND e.key < decode('01', 'hex') AND substr(e.value, 1, 1) = decode('00', 'hex'));
      IF n IS NULL THEN RETURN "quorate".actor_totals_1(k); END IF;
      RETURN to_json("quorate".actor_totals_1(k)::jsonb || jsonb_build_object('backfilled', jsonb_build_array(n, false)));
    WHEN 'catalog' THEN RETURN "quorate".actor_catalog_1(owner, request->>'name');
  END CASE;
END $$;
CREATE FUNCTION quorate.actor_is_removed_1(k integer) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN EXISTS (SELECT FROM "quorate".actor_kinds WHERE kind = k AND removed IS NOT NULL);
END $$;
CREATE FUNCTION quorate.actor_kind_1(owner text, wanted text) RETURNS integer
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN (SELECT k.kind FROM "quorate".actor_kinds k WHERE k.cluster = owner AND k.name = wanted);
END $$;
CREATE FUNCTION quorate.actor_list_1(request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  k int := request->>'kind'; low bytea := request->>'from'; high bytea := request->>'until';
  a record; items json[] := '{}'; room int := 1048576;
BEGIN
  FOR a IN SELECT * FROM "quorate".actor_states WHERE kind = k AND id >= low AND id < high ORDER BY id LIMIT 512 LOOP
    items := array_append(items, json_build_array(encode(a.id, 'base64'), json_build_array(a.version, a.tag, a.revision, a.migrations, encode(a.timers, 'base64'), encode(a.state, 'base64'))));
    room := room - (octet_length(a.state) + octet_length(a.timers));
    EXIT WHEN room < 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN to_json(items);
END $$;
CREATE FUNCTION quorate.actor_mail_1(k integer, taken jsonb, kinds jsonb, sent jsonb, bytes bytea, t bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
#variable_conflict use_variable
DECLARE served uuid[]; lines jsonb;
BEGIN
  -- A sender and its receiver can wait for each other at their lane. One statement locks all lanes in order, against deadlocks.
  WITH handled AS (DELETE FROM "quorate".actor_messages m USING jsonb_to_recordset(taken) x (number bigint, retry bigint, error jsonb),
      LATERAL (SELECT ctid FROM "quorate".actor_messages o WHERE o.kind = k AND o.number = x.number LIMIT 1) place
      WHERE x.error IS NULL AND m.ctid = place.ctid RETURNING m.lane, octet_length(m.body) AS size),
    failed AS (UPDATE "quorate".actor_messages m SET attempts = m.attempts + 1, retry = x.retry, error = substring(bytes FROM (x.error->>0)::int + 1 FOR (x.error->>1)::int) FROM jsonb_to_recordset(taken) x (number bigint, retry bigint, error jsonb),
      LATERAL (SELECT ctid FROM "quorate".actor_messages o WHERE o.kind = k AND o.number = x.number LIMIT 1) place
      WHERE x.error IS NOT NULL AND m.ctid = place.ctid RETURNING m.lane),
    given AS (SELECT (kinds->>x."to")::int AS kind, x.* FROM jsonb_to_recordset(sent) x ("to" text, "toId" bytea, lane uuid, body jsonb, sender bytea, trace text,
      "isClaimed" boolean, mark text, attempts int, retry bigint, error jsonb)),
    added AS (INSERT INTO "quorate".actor_messages AS m (made, kind, lane, body, sender, trace, attempts, retry, error)
      SELECT t, x.kind, x.lane, substring(bytes FROM (x.body->>0)::int + 1 FOR (x.body->>1)::int), x.sender, x.trace, coalesce(x.attempts, 0), x.retry, substring(bytes FROM (x.error->>0)::int + 1 FOR (x.error->>1)::int)
      FROM given x RETURNING m.kind, m.lane, m.number, octet_length(m.body) AS size),
    parts (kind, lane, count, size, number, id, retry, due, mark) AS (
      SELECT kind, lane, 0, 0, NULL::bigint, "toId", retry, t + CASE WHEN "isClaimed" THEN 2000 ELSE 0 END,
        coalesce(mark, '') FROM given
      UNION ALL SELECT kind, lane, 1, size, number, NULL, NULL, NULL, NULL FROM added
      UNION ALL SELECT k, lane, -1, -size, NULL, NULL, NULL, NULL, NULL FROM handled
      UNION ALL SELECT k, lane, 0, 0, NULL, NULL, NULL, NULL, NULL FROM failed),
    sums AS (SELECT kind, lane, coalesce(min(number), 0) AS first, coalesce(max(number), 0) AS last, max(retry) AS retry,
        sum(size) AS size, sum(count) AS count, min(due) AS due, (array_agg(id) FILTER (WHERE id IS NOT NULL))[1] AS id,
        CASE WHEN min(mark) = max(mark) THEN nullif(min(mark), '') END AS mark
      FROM parts GROUP BY kind, lane),
    -- Of the new lanes to one receiver, all but the first are parked at once.
    summed AS (INSERT INTO "quorate".actor_lanes AS l
      SELECT first, last, coalesce(retry, 0), size, count, kind, lane,
        coalesce(retry, CASE WHEN first > min(first) OVER receiver THEN 4503599627370496 + (hashtextextended(encode(id, 'hex'), 0) & 4503599627370495) ELSE due END), id, mark
      FROM sums WINDOW receiver AS (PARTITION BY kind, id) ORDER BY kind, lane
      ON CONFLICT (kind, lane) DO UPDATE SET count = l.count + excluded.count, bytes = l.bytes + excluded.bytes,
        last = CASE WHEN excluded.first BETWEEN 1 AND l.last THEN "quorate".actor_reject_number_1() ELSE greatest(l.last, excluded.last) END)
  SELECT ARRAY(SELECT lane FROM handled UNION SELECT lane FROM failed), (SELECT jsonb_agg(line) FROM (
      SELECT kind, id, 0 AS retry, min(first) AS first FROM sums WHERE id IS NOT NULL GROUP BY kind, id HAVING count(*) > 1) line)
    INTO served, lines;
  -- That first lane may have existed before, and wait for a retry.
  IF lines IS NOT NULL THEN UPDATE "quorate".actor_lanes
      SET due = t, claimer = NULL
      WHERE ctid = ANY (ARRAY(
        SELECT locked.ctid
        FROM (SELECT * FROM jsonb_to_recordset(lines) x (kind int, id bytea, retry bigint, first bigint)) line (kind, id, retry, first), LATERAL (
          (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry = 0 AND o.retry = 0 AND o.first >= line.first
          ORDER BY o.retry, o.first
          LIMIT 1)
          UNION ALL (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry > 0 AND o.retry >= line.retry
          ORDER BY o.retry, o.first
          LIMIT 1)) head, LATERAL (
          SELECT o.ctid
          FROM "quorate".actor_lanes o
          WHERE o.ctid = head.place AND head.due >= 4503599627370496
          FOR UPDATE SKIP LOCKED) locked)); END IF;
  IF served = '{}' THEN RETURN; END IF;
  -- This statement also sees the messages of a sender for which the previous one has waited.
  WITH lanes AS MATERIALIZED (SELECT l.* FROM unnest(served) u (lane),
      LATERAL (SELECT ctid AS place, count, kind, id, retry, first FROM "quorate".actor_lanes o WHERE o.kind = k AND o.lane = u.lane LIMIT 1) l),
    emptied AS (DELETE FROM "quorate".actor_lanes WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count = 0))),
    moved AS (UPDATE "quorate".actor_lanes l SET claimer = NULL, (first, retry, due) = (
        SELECT m.number, coalesce(m.retry, 0), coalesce(m.retry, t + 2000) FROM "quorate".actor_messages m WHERE m.kind = l.kind AND (m.lane, m.number) >= (l.lane, l.first)
        AND m.lane <= l.lane ORDER BY m.lane, m.number LIMIT 1)
      WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count > 0)))
  SELECT jsonb_agg(line) INTO lines
    FROM (SELECT kind, id, min(retry) AS retry, min(first) AS first FROM lanes GROUP BY kind, id, retry = 0) line;
  UPDATE "quorate".actor_lanes
      SET due = t + 2000, claimer = NULL
      WHERE ctid = ANY (ARRAY(
        SELECT locked.ctid
        FROM (SELECT * FROM jsonb_to_recordset(lines) x (kind int, id bytea, retry bigint, first bigint)) line (kind, id, retry, first), LATERAL (
          (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry = 0 AND o.retry = 0 AND o.first >= line.first
          ORDER BY o.retry, o.first
          LIMIT 1)
          UNION ALL (
          SELECT o.ctid AS place, o.due
          FROM "quorate".actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND line.retry > 0 AND o.retry >= line.retry
          ORDER BY o.retry, o.first
          LIMIT 1)) head, LATERAL (
          SELECT o.ctid
          FROM "quorate".actor_lanes o
          WHERE o.ctid = head.place AND head.due >= 4503599627370496
          FOR UPDATE SKIP LOCKED) locked));
END $$;
CREATE FUNCTION quorate.actor_markers_1(h integer) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN (SELECT xmin::text FROM "quorate".actor_defaults WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_states WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_keys WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_wakes WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_collections WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_entries WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_lanes WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_messages WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_outboxes WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".actor_jobs WHERE kind = h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".keys WHERE key = '@rows/' || h LIMIT 1)
    || ' ' || (SELECT xmin::text FROM "quorate".commits WHERE prefix = '@rows/' || h LIMIT 1);
END $$;
CREATE FUNCTION quorate.actor_measure_1(owner text, request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE k int := request->>'kind'; size int; jobs int := 0; job_bytes bigint := 0;
BEGIN
  FOR size IN SELECT octet_length(body) FROM "quorate".actor_jobs WHERE kind = k AND stage <= 1 LIMIT 110000 LOOP
    jobs := jobs + 1; job_bytes := job_bytes + size;
    EXIT WHEN jobs % 64 = 0 AND clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN json_build_object('jobs', json_build_object('count', jobs, 'bytes', job_bytes), 'messages', ARRAY(
    SELECT "quorate".actor_backlog_1(owner, name, (request->>'count')::int, (request->>'bytes')::int) FROM jsonb_array_elements_text(request->'names') name));
END $$;
CREATE FUNCTION quorate.actor_messages_of_1(k integer, actor bytea, after bigint, is_stuck boolean) RETURNS bigint[]
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN ARRAY(WITH lanes AS MATERIALIZED (SELECT * FROM "quorate".actor_lanes
        WHERE kind = k AND id = actor AND retry >= is_stuck::int AND last > after ORDER BY retry, first),
      next AS ((SELECT kind, lane, first FROM lanes WHERE first > after ORDER BY first LIMIT 128)
        UNION ALL SELECT kind, lane, after + 1 FROM lanes WHERE first <= after AND NOT is_stuck)
    SELECT m.number FROM next l, LATERAL (SELECT m.number FROM "quorate".actor_messages m WHERE m.kind = l.kind AND (m.lane, m.number) >= (l.lane, l.first)
        AND m.lane <= l.lane ORDER BY m.lane, m.number LIMIT CASE WHEN is_stuck THEN 1 ELSE 128 END) m
    UNION (SELECT m.number FROM "quorate".actor_messages m WHERE m.kind = k AND (m.sender, m.number) > (actor, after) AND m.sender <= actor AND (m.error IS NOT NULL OR NOT is_stuck) ORDER BY m.sender, m.number LIMIT 128)
    ORDER BY 1 LIMIT 128);
END $$;
CREATE FUNCTION quorate.actor_missing_1() RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN 'the schema "quorate" lacks ' || coalesce((SELECT string_agg(part, ', ') FROM unnest('{actor_kinds,actor_defaults,actor_states,actor_keys,actor_wakes,actor_collections,actor_entries,actor_lanes,actor_messages,actor_outboxes,actor_jobs,actor_writers,actor_commits,actor_turns}'::text[]) part WHERE to_regclass('"quorate".' || part) IS NULL),
    (SELECT string_agg(part, ', ') FROM unnest('{actor_kinds_pkey,actor_defaults_pkey,actor_states_pkey,actor_keys_pkey,actor_wakes_pkey,actor_collections_pkey,actor_entries_pkey,actor_lanes_pkey,actor_messages_pkey,actor_outboxes_pkey,actor_jobs_pkey,actor_writers_pkey,actor_commits_pkey,actor_turns_pkey,actor_keys_expires,actor_wakes_due,actor_collections_owned,actor_collections_dropped,actor_messages_lane,actor_messages_sender,actor_messages_failed,actor_lanes_receiver,actor_lanes_due,actor_jobs_awaited,actor_commits_retired}'::text[]) part WHERE to_regclass('"quorate".' || part) IS NULL))
    || '. If the schema is being restored, finish the restore. Otherwise restore all of it from one dump, or use another schema';
END $$;
CREATE FUNCTION quorate.actor_move_jobs_1(k integer, moves jsonb, bytes bytea) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  new_from bigint := coalesce((moves->>'newJobsFrom')::bigint, -9007199254740991);
  box "quorate".actor_outboxes;
  through bigint := moves->>'relayed';
  outcomes jsonb;
  first_number bigint;
  numbered int := 0;
BEGIN
  IF NOT EXISTS (SELECT FROM "quorate".actor_outboxes WHERE kind = own_kind) THEN
    INSERT INTO "quorate".actor_outboxes
    SELECT job.made, 0, 0, own_kind FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 0 AND job.number >= new_from
      ORDER BY job.number
      LIMIT 1
    ON CONFLICT DO NOTHING;
  END IF;
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = own_kind FOR UPDATE;
  IF NOT FOUND THEN RETURN NULL; END IF;
  IF through BETWEEN box.relayed + 1 AND box.last THEN
    WITH relayed AS (
      DELETE FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 1 AND job.number BETWEEN box.relayed + 1 AND through
      RETURNING job.number, job.made, job.id, job.reply, job.trace)
    INSERT INTO "quorate".actor_jobs
    SELECT number, made, own_kind, 2, id, NULL, reply, trace
    FROM relayed
    WHERE reply IS NOT NULL;
    -- The relay is the first to know of these jobs, so it is on duty for their outcomes too.
    IF FOUND THEN box.settler := moves->>'mover'; END IF;
    box.relayed := through;
    box.mover := moves->>'mover';
  END IF;
  IF moves->'settled' <> '[]' THEN
    WITH settled AS (
      UPDATE "quorate".actor_jobs stored
      SET reply = NULL
      FROM jsonb_array_elements(moves->'settled') given (outcome), LATERAL (
        SELECT ctid, reply FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 2 AND job.number = (outcome->>'job')::bigint
        LIMIT 1) awaited
      WHERE stored.ctid = awaited.ctid AND awaited.reply IS NOT NULL
      RETURNING outcome)
    SELECT jsonb_agg(outcome) INTO outcomes FROM settled;
    IF outcomes IS NOT NULL THEN
      PERFORM "quorate".actor_mail_1(own_kind, '[]', jsonb_build_object(outcomes->0->>'to', own_kind), outcomes, bytes,
        (moves->>'nowMs')::bigint);
      box.settler := moves->>'settler';
    END IF;
  END IF;
  IF moves->'forgotten' <> '[]' THEN
    DELETE FROM "quorate".actor_jobs
    WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 2 AND job.number = forgotten::bigint AND job.reply IS NULL)
      FROM jsonb_array_elements_text(moves->'forgotten') forgotten));
  END IF;
  IF (moves->>'numbers')::boolean THEN
    first_number := greatest(box.last, (moves->>'floor')::bigint) + 1;
    UPDATE "quorate".actor_jobs stored
    SET stage = 1, number = first_number + fresh.rank - 1
    FROM unnest(ARRAY(SELECT ctid FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 0 AND job.number >= new_from
      ORDER BY job.number
      LIMIT 1024)) WITH ORDINALITY fresh (place, rank)
    WHERE stored.ctid = fresh.place;
    GET DIAGNOSTICS numbered = ROW_COUNT;
    IF numbered > 0 THEN box.last := first_number + numbered - 1; END IF;
  END IF;
  UPDATE "quorate".actor_outboxes stored
  SET last = box.last, relayed = box.relayed, mover = box.mover, settler = box.settler
  WHERE kind = own_kind AND stored <> box;
  RETURN CASE WHEN numbered > 0 THEN first_number END;
END $$;
CREATE FUNCTION quorate.actor_oldest_1(k integer, t bigint, low bigint) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  claimed boolean := true; unclaimed boolean := false;
  wake_due bigint; claim_due bigint; claim_since bigint; lane_due bigint; n bigint; message jsonb; job bigint;
BEGIN
  SELECT due INTO wake_due FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = unclaimed AND due >= low AND due < t ORDER BY due LIMIT 1;
  SELECT min(due), min(since) FILTER (WHERE since BETWEEN 1 AND t) INTO claim_due, claim_since
    FROM (SELECT due, coalesce(since, due) AS since FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = claimed AND due >= low ORDER BY due LIMIT 16) w;
  SELECT due, first INTO lane_due, n FROM "quorate".actor_lanes WHERE kind = k AND due >= low AND due < t ORDER BY due LIMIT 1;
  n := least(n, (SELECT number FROM "quorate".actor_messages WHERE kind = k AND error IS NOT NULL ORDER BY number LIMIT 1));
  SELECT jsonb_build_object('number', n, 'error', encode(m.error, 'base64'),
      'toId', (SELECT encode(l.id, 'base64') FROM "quorate".actor_lanes l WHERE l.kind = k AND l.lane = m.lane))
    INTO message FROM "quorate".actor_messages m WHERE m.kind = k AND m.number = n;
  SELECT relayed INTO job FROM "quorate".actor_outboxes WHERE kind = k;
  job := coalesce((SELECT number FROM "quorate".actor_jobs WHERE kind = k AND stage = 1 AND number > job ORDER BY number LIMIT 1),
    (SELECT number FROM "quorate".actor_jobs WHERE kind = k AND stage = 0 ORDER BY number LIMIT 1));
  RETURN jsonb_build_object('timerMs', least(wake_due, claim_since), 'message', message, 'job', job,
    'fromMs', greatest(low, least(wake_due, claim_due, lane_due, t - 20000)));
END $$;
CREATE FUNCTION quorate.actor_origins_1(h integer) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE place text := (SELECT oid FROM pg_database WHERE datname = current_database());
BEGIN
  -- New servers hand out the same ids of tables and transactions. A managed service may hide what tells them apart.
  BEGIN
    place := (pg_control_system()).system_identifier || '/' || place;
  EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN NULL;
  END;
  RETURN jsonb_build_object(
    'actor_kinds', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_kinds WHERE kind = h LIMIT 1),
    'actor_defaults', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_defaults WHERE kind = h LIMIT 1),
    'actor_states', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_states WHERE kind = h LIMIT 1),
    'actor_keys', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_keys WHERE kind = h LIMIT 1),
    'actor_wakes', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_wakes WHERE kind = h LIMIT 1),
    'actor_collections', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_collections WHERE kind = h LIMIT 1),
    'actor_entries', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_entries WHERE kind = h LIMIT 1),
    'actor_lanes', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_lanes WHERE kind = h LIMIT 1),
    'actor_messages', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_messages WHERE kind = h LIMIT 1),
    'actor_outboxes', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_outboxes WHERE kind = h LIMIT 1),
    'actor_jobs', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_jobs WHERE kind = h LIMIT 1),
    'actor_commits', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".actor_commits WHERE home = h AND writer = '' LIMIT 1),
    'keys', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".keys WHERE key = '@rows/' || h LIMIT 1),
    'commits', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".commits WHERE prefix = '@rows/' || h LIMIT 1),
    'prefixes', (SELECT concat_ws('/', place, tableoid, xmin) FROM "quorate".prefixes WHERE prefix = '@rows/' || h LIMIT 1));
END $$;
CREATE FUNCTION quorate.actor_pass_1(p text) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN (SELECT jsonb_build_object(
    'server', to_hex(hashtextextended(standing->>'process', 0)),
    'era', coalesce((standing->'breaks'->-1->>'timeMs')::bigint, 0),
    'idRevision', (SELECT k.revision FROM "quorate".keys k WHERE k.key = p || '/@/id' ORDER BY k.revision DESC LIMIT 1),
    'files', concat_ws(' ', pg_relation_filenode('"quorate".actor_kinds'), pg_relation_filenode('"quorate".actor_defaults'), pg_relation_filenode('"quorate".actor_states'), pg_relation_filenode('"quorate".actor_keys'), pg_relation_filenode('"quorate".actor_wakes'), pg_relation_filenode('"quorate".actor_collections'), pg_relation_filenode('"quorate".actor_entries'), pg_relation_filenode('"quorate".actor_lanes'), pg_relation_filenode('"quorate".actor_messages'), pg_relation_filenode('"quorate".actor_outboxes'), pg_relation_filenode('"quorate".actor_jobs'), pg_relation_filenode('"quorate".actor_writers'), pg_relation_filenode('"quorate".actor_commits'), pg_relation_filenode('"quorate".keys'), pg_relation_filenode('"quorate".commits')))
    FROM "quorate".prefixes WHERE prefix = p);
END $$;
CREATE FUNCTION quorate.actor_pending_1(k integer, actor bytea, after bigint, wants_messages boolean) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE j record; jobs json[] := '{}'; has_more boolean := false; room int := 1310720;
BEGIN
  FOR j IN SELECT number, stage, reply FROM "quorate".actor_jobs
    WHERE kind = k AND id = actor AND number > after AND reply IS NOT NULL ORDER BY number LIMIT 129
  LOOP
    has_more := room < 0 OR cardinality(jobs) = 128;
    EXIT WHEN has_more;
    jobs := array_append(jobs, json_build_array(j.number, encode(j.reply, 'base64'), j.stage = 0));
    room := room - octet_length(j.reply);
  END LOOP;
  RETURN json_build_object('jobs', jobs, 'hasMoreJobs', has_more, 'createdAtMs', "quorate".actor_created_1(k),
    'timers', coalesce((SELECT encode(timers, 'base64') FROM "quorate".actor_states WHERE kind = k AND id = actor), ''),
    'stuck', CASE WHEN wants_messages THEN "quorate".actor_waiting_1(k, actor, 0, true) ELSE '[]' END,
    'messages', CASE WHEN wants_messages THEN "quorate".actor_waiting_1(k, actor, 0, false) ELSE '[]' END);
END $$;
CREATE FUNCTION quorate.actor_poll_1(me text, request jsonb) RETURNS json
    LANGUAGE plpgsql
    AS $$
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
      UPDATE "quorate".actor_wakes
      SET due = now_ms, claimer = shed.mark
      WHERE ctid = ANY (ARRAY(
        SELECT wake.ctid
        FROM jsonb_array_elements_text(shed.wakes) actors (id), LATERAL (
          SELECT ctid
          FROM "quorate".actor_wakes stored
          WHERE kind = own_kind AND stored.id = actors.id::bytea AND coalesce(since, due) <= now_ms
          FOR UPDATE SKIP LOCKED) wake));
      FOR receiver, from_number, from_retry IN
        SELECT id, number, "retryMs"
        FROM jsonb_to_recordset(shed.lanes) receivers (id bytea, number bigint, "retryMs" bigint)
      LOOP
        UPDATE "quorate".actor_lanes
        SET due = now_ms, claimer = shed.mark
        WHERE ctid = ANY (ARRAY(
          SELECT ctid
          FROM (SELECT ctid, due FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry = 0 AND first >= from_number
      ORDER BY retry, first
      LIMIT 4 FOR UPDATE SKIP LOCKED) lanes
          WHERE due < 4503599627370496));
        CONTINUE WHEN from_retry IS NULL;
        UPDATE "quorate".actor_lanes
        SET due = now_ms, claimer = shed.mark
        WHERE ctid = ANY (ARRAY(
          SELECT ctid
          FROM (SELECT ctid, due FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry BETWEEN greatest(from_retry, 1) AND now_ms
      ORDER BY retry, first
      LIMIT 4 FOR UPDATE SKIP LOCKED) lanes
          WHERE due < 4503599627370496));
      END LOOP;
      marks := marks || shed.mark;
      PERFORM set_config('quorate.hint', coalesce((jsonb_build_object('mark', shed.mark, 'most', shed.most))::text, ''), true);
      wakes := CASE WHEN shed."wakesFromMs" IS NOT NULL
      THEN "quorate".actor_claim_1(own_kind, me, now_ms, shed."wakesFromMs", poll.yields) END;
    lanes := CASE WHEN shed."lanesFromMs" IS NOT NULL
      THEN "quorate".actor_claim_lanes_1(own_kind, me, now_ms, shed."lanesFromMs", poll.yields) END;
      of_shed := array_append(of_shed, json_build_object('wakes', wakes, 'lanes', lanes));
    END LOOP;
    PERFORM set_config('quorate.hint', coalesce((jsonb_build_object('skips', marks, 'newJobsFrom', poll."newJobsFrom"))::text, ''), true);
    wakes := CASE WHEN poll."wakesFromMs" IS NOT NULL
      THEN "quorate".actor_claim_1(own_kind, me, now_ms, poll."wakesFromMs", poll.yields) END;
    lanes := CASE WHEN poll."lanesFromMs" IS NOT NULL
      THEN "quorate".actor_claim_lanes_1(own_kind, me, now_ms, poll."lanesFromMs", poll.yields) END;
    results := array_append(results, json_build_object(
      'wakes', wakes,
      'lanes', lanes,
      'shed', of_shed,
      'jobs', CASE WHEN poll."wantsJobs" THEN "quorate".actor_poll_jobs_1(own_kind) END,
      'hasGarbage', CASE WHEN poll."keysFromMs" IS NULL THEN false ELSE "quorate".actor_sweep_entries_1(own_kind) END,
      'keys', CASE WHEN poll."keysFromMs" IS NOT NULL
        THEN "quorate".actor_sweep_1(own_kind, now_ms, poll."keysFromMs", least(greatest((extract(epoch FROM clock_timestamp()) * 1000)::bigint - (request->>'askedMs')::bigint, 0), 86400000)) END));
    EXIT WHEN clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN to_json(results);
END $$;
CREATE FUNCTION quorate.actor_poll_jobs_1(k integer) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  new_from bigint := coalesce((nullif(current_setting('quorate.hint', true), '')::jsonb->>'newJobsFrom')::bigint, -9007199254740991);
  box "quorate".actor_outboxes;
  first_new bigint := (SELECT job.number FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 0 AND job.number >= new_from
      ORDER BY job.number
      LIMIT 1);
BEGIN
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = own_kind;
  RETURN json_build_object(
    'relayed', coalesce(box.relayed, 0),
    'hasWaiting', (box.last > box.relayed) IS TRUE OR first_new IS NOT NULL,
    'firstNew', first_new);
END $$;
CREATE FUNCTION quorate.actor_purge_1(owner text, h integer) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE tables regclass[] := ARRAY['"quorate".actor_defaults', '"quorate".actor_states', '"quorate".actor_keys', '"quorate".actor_wakes', '"quorate".actor_collections', '"quorate".actor_entries', '"quorate".actor_lanes', '"quorate".actor_messages', '"quorate".actor_outboxes', '"quorate".actor_jobs']; k int; step int; after jsonb;
BEGIN
  SELECT kind, removed->>'table', nullif(removed->'after', 'null') INTO k, step, after FROM "quorate".actor_kinds
    WHERE cluster = 'removing ' || owner ORDER BY name LIMIT 1 FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN RETURN false; END IF;
  IF step = 0 THEN
    -- It waits for the commits that began before the removal, which can still add rows.
    PERFORM pg_advisory_xact_lock('"quorate".actor_commits'::regclass::int, h);
    DELETE FROM "quorate".actor_turns WHERE kind = k;
    step := 1;
  ELSE
    LOOP
      after := "quorate".actor_delete_1(tables[step], k, after);
      IF after IS NULL THEN step := step + 1; END IF;
      EXIT WHEN tables[step] IS NULL OR clock_timestamp() > now() + interval '50 ms';
    END LOOP;
  END IF;
  UPDATE "quorate".actor_kinds SET removed = jsonb_build_object('table', step, 'after', after),
    cluster = CASE WHEN tables[step] IS NULL THEN 'removed ' || owner ELSE cluster END WHERE kind = k;
  RETURN true;
END $$;
CREATE FUNCTION quorate.actor_queue_1(k integer, me text, ids bytea[], turn_ms integer) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE turn interval := turn_ms * interval '1 ms';
BEGIN
  INSERT INTO "quorate".actor_turns AS q SELECT k, u.id, me, clock_timestamp(), clock_timestamp() + turn FROM unnest(ids) u (id) GROUP BY u.id
    ON CONFLICT (kind, id, writer) DO UPDATE SET until = excluded.until, since = CASE WHEN q.until BETWEEN clock_timestamp() AND clock_timestamp() + interval '10 s' THEN q.since ELSE excluded.since END
    WHERE q.until NOT BETWEEN excluded.until - turn / 4 AND excluded.until;
END $$;
CREATE FUNCTION quorate.actor_read_1(request jsonb, turns jsonb DEFAULT '[]'::jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  own_kind int := request->>'kind';
  wanted record;
  item json;
  size int;
  items json[] := '{}';
  room int := 4194304;
  defaults_version text;
  defaults json;
BEGIN
  FOR wanted IN
    SELECT *
    FROM jsonb_to_recordset(request->'wanted') w (id bytea, key bytea, spans jsonb, mail int, "mailFrom" jsonb)
  LOOP
    -- An instance that waits for its turn asks often, and has no use for messages.
    IF wanted.mail IS NOT NULL
      AND turns @> jsonb_build_array(jsonb_build_array(encode(wanted.id, 'base64'), false))
    THEN
      item := NULL;
      size := 0;
    ELSIF wanted.mail IS NOT NULL THEN
      PERFORM set_config('quorate.hint', coalesce((wanted."mailFrom")::text, ''), true);
      item := "quorate".actor_read_mail_1(own_kind, wanted.id, wanted.mail, (request->>'nowMs')::bigint);
      size := pg_column_size(item);
    ELSIF wanted.spans IS NOT NULL THEN
      item := "quorate".actor_read_spans_1(own_kind, wanted.id, wanted.spans);
      size := pg_column_size(item);
    ELSIF wanted.key IS NULL THEN
      SELECT json_build_array(a.version, a.tag, a.revision, a.migrations, encode(a.timers, 'base64'), encode(a.state, 'base64')), octet_length(a.state) + octet_length(a.timers)
      INTO item, size
      FROM "quorate".actor_states a
      WHERE a.kind = own_kind AND a.id = wanted.id;
    ELSE
      SELECT to_json(encode(answer, 'base64')), octet_length(answer)
      INTO item, size
      FROM "quorate".actor_keys
      WHERE kind = own_kind AND id = wanted.id AND key = wanted.key;
    END IF;
    items := array_append(items, item);
    room := room - coalesce(size, 0);
    EXIT WHEN (room < 0 OR clock_timestamp() > now() + interval '1 s') AND cardinality(items) >= 3;
  END LOOP;
  SELECT coalesce(sum(version), 0)
  INTO defaults_version
  FROM "quorate".actor_defaults
  WHERE kind = own_kind;
  IF defaults_version <> request->>'defaultsVersion' THEN
    defaults := to_json(ARRAY(
      SELECT json_build_array(migrations, encode(field, 'base64'), encode(value, 'base64'))
      FROM "quorate".actor_defaults
      WHERE kind = own_kind));
  END IF;
  RETURN json_build_object('items', items, 'defaultsVersion', defaults_version, 'defaults', defaults);
END $$;
CREATE FUNCTION quorate.actor_read_jobs_1(request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  own_kind int := request->>'kind';
  wants_waiting boolean := request->>'wantsWaiting';
  new_from bigint := coalesce((request->>'newJobsFrom')::bigint, -9007199254740991);
  box "quorate".actor_outboxes;
  item json;
  job_number bigint;
  waiting json[] := '{}';
  wanted json[] := '{}';
  room int := 2097152;
BEGIN
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = own_kind;
  FOR job_number IN SELECT jsonb_array_elements_text(request->'wanted') LOOP
    item := (SELECT json_build_array(job.number, encode(job.id, 'base64'), encode(job.body, 'base64'),
      encode(job.reply, 'base64'), job.trace) FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 2 AND job.number = job_number);
    wanted := array_append(wanted, item);
    room := room - coalesce(pg_column_size(item), 0);
    EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  FOR job_number IN
    SELECT job.number FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 1 AND job.number > box.relayed AND wants_waiting
    ORDER BY job.number
    LIMIT 256
  LOOP
    item := (SELECT json_build_array(job.number, encode(job.id, 'base64'), encode(job.body, 'base64'),
      encode(job.reply, 'base64'), job.trace) FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 1 AND job.number = job_number);
    waiting := array_append(waiting, item);
    room := room - pg_column_size(item);
    EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN json_build_object(
    'createdAtMs', coalesce(box.created, 0),
    'relayed', coalesce(box.relayed, 0),
    'mover', coalesce(box.mover, ''),
    'settler', coalesce(box.settler, ''),
    'hasNew', wants_waiting AND (SELECT true FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 0 AND job.number >= new_from
      ORDER BY job.number
      LIMIT 1) IS TRUE,
    'waiting', waiting,
    'found', wanted,
    'awaited', ARRAY(
      SELECT to_json(ARRAY(
        SELECT job.number FROM "quorate".actor_jobs job
      WHERE job.kind = own_kind AND job.stage = 2 AND job.number > low::bigint
        ORDER BY job.number
        LIMIT 1024))
      FROM jsonb_array_elements_text(request->'awaitedAfter') low));
END $$;
CREATE FUNCTION quorate.actor_read_mail_1(k integer, receiver bytea, most integer, t bigint) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  now_ms ALIAS FOR t;
  given jsonb := coalesce(nullif(current_setting('quorate.hint', true), '')::jsonb, '{"number": -9007199254740991, "retryMs": 1}');
  from_number bigint := given->>'number';
  from_retry bigint := given->>'retryMs';
  waiting record;
  message record;
  items json[] := '{}';
  room int := 1048576;
  has_more boolean := false;
BEGIN
  -- These pass the deleted lanes, and leave the cursor at the first ones that exist.
  from_number := (SELECT first FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry = 0 AND first >= from_number
      ORDER BY retry, first
      LIMIT 1);
  IF from_retry IS NOT NULL THEN
    from_retry := greatest(from_retry, 1);
    from_retry := (SELECT retry FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry BETWEEN from_retry AND now_ms
      ORDER BY retry, first
      LIMIT 1);
  END IF;
  <<lanes>>
  FOR waiting IN
    (SELECT * FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry BETWEEN from_retry AND now_ms
      ORDER BY retry, first
      LIMIT most / 2)
    UNION ALL
    (SELECT * FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry > now_ms + 70000
      ORDER BY retry, first
      LIMIT most / 2)
    UNION ALL
    (SELECT * FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry = 0 AND first >= from_number
      ORDER BY retry, first
      LIMIT most)
  LOOP
    has_more := has_more OR waiting.retry > 0;
    FOR message IN
      SELECT * FROM "quorate".actor_messages m WHERE m.kind = waiting.kind AND (m.lane, m.number) >= (waiting.lane, waiting.first)
        AND m.lane <= waiting.lane ORDER BY m.lane, m.number
      LIMIT CASE WHEN waiting.retry = 0 THEN least(waiting.count, most) ELSE 1 END
    LOOP
      items := array_append(items,
        json_build_array(message.number, encode(message.body, 'base64'), message.attempts, message.trace));
      room := room - greatest(octet_length(message.body), 1048576 / most + 1);
      IF room <= 0 OR clock_timestamp() > now() + interval '1 s' THEN
        has_more := true;
        EXIT lanes;
      END IF;
    END LOOP;
  END LOOP;
  RETURN json_build_object(
    'messages', items,
    'hasMore', has_more,
    'found', json_build_object('number', from_number, 'retryMs', from_retry));
END $$;
CREATE FUNCTION quorate.actor_read_spans_1(k integer, owner bytea, spans jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE w record; c record; one record; pages json[] := '{}'; page json[]; is_cut boolean; used int; room int := 1048576;
BEGIN
  IF spans <> '[]' THEN
    FOR w IN SELECT owner AS id, * FROM jsonb_to_recordset(spans) x (name bytea, "from" bytea, "to" bytea, "isReverse" boolean, "limit" int, bytes int)
    LOOP
      page := '{}'; used := 0; is_cut := false;
      SELECT * INTO c FROM "quorate".actor_collections o WHERE o.kind = k AND o.id = w.id AND o.name = w.name;
      IF w."isReverse" THEN FOR one IN SELECT e.key, e.value FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number
        AND e.key >= greatest(w."from", c.low) AND e.key < least(w."to", c.high || decode('00', 'hex')) ORDER BY e.key DESC LIMIT w."limit"
      LOOP
        page := array_append(page, json_build_array(encode(one.key, 'base64'), encode(one.value, 'base64')));
        used := used + octet_length(one.key) + octet_length(one.value);
        is_cut := cardinality(page) = w."limit" OR used >= w.bytes OR clock_timestamp() > now() + interval '1 s';
        EXIT WHEN is_cut;
      END LOOP;
      ELSE FOR one IN SELECT e.key, e.value FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number
        AND e.key >= greatest(w."from", c.low) AND e.key < least(w."to", c.high || decode('00', 'hex')) ORDER BY e.key ASC LIMIT w."limit"
      LOOP
        page := array_append(page, json_build_array(encode(one.key, 'base64'), encode(one.value, 'base64')));
        used := used + octet_length(one.key) + octet_length(one.value);
        is_cut := cardinality(page) = w."limit" OR used >= w.bytes OR clock_timestamp() > now() + interval '1 s';
        EXIT WHEN is_cut;
      END LOOP;
      END IF;
      pages := array_append(pages, json_build_array(page, is_cut));
      room := room - used;
      EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
    END LOOP;
  END IF;
  RETURN json_build_object('pages', pages, 'tag', coalesce((SELECT tag FROM "quorate".actor_states WHERE kind = k AND id = owner), 0),
    'owned', ARRAY(SELECT json_build_array(encode(name, 'base64'), size, encode(low, 'base64'), encode(high, 'base64'))
      FROM "quorate".actor_collections WHERE kind = k AND id = owner ORDER BY name));
END $$;
CREATE FUNCTION quorate.actor_receivers_1(k integer, sent jsonb) RETURNS jsonb
    LANGUAGE plpgsql
    AS $$
DECLARE owner text := (SELECT cluster FROM "quorate".actor_kinds WHERE kind = k);
BEGIN
  RETURN (SELECT jsonb_object_agg(name, coalesce("quorate".actor_kind_1(owner, name), "quorate".actor_register_1(owner, name, false)))
    FROM (SELECT DISTINCT x->>'to' FROM jsonb_array_elements(sent) x) u (name));
END $$;
CREATE FUNCTION quorate.actor_record_1(k integer, defaults jsonb, bytes bytea) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  INSERT INTO "quorate".actor_defaults AS o SELECT k, d.migrations, sha256(d.field), 1, d.field, substring(bytes FROM (d.value->>0)::int + 1 FOR (d.value->>1)::int)
    FROM jsonb_to_recordset(defaults) d (migrations int, field bytea, value jsonb) ORDER BY d.migrations, d.field
    ON CONFLICT (kind, migrations, field_hash) DO UPDATE SET value = excluded.value, version = o.version + 1
    WHERE (o.value IS NULL) <> (excluded.value IS NULL);
END $$;
CREATE FUNCTION quorate.actor_register_1(owner text, wanted text, opens boolean DEFAULT true) RETURNS integer
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  IF "quorate".actor_kind_1(owner, wanted) IS NULL THEN
    PERFORM pg_advisory_xact_lock('"quorate".actor_kinds'::regclass::int, 0);
    INSERT INTO "quorate".actor_kinds SELECT owner, wanted, coalesce(max(k.kind), 0) + 1, opens FROM "quorate".actor_kinds k
      ON CONFLICT (cluster, name) DO NOTHING;
  END IF;
  IF opens THEN UPDATE "quorate".actor_kinds SET is_opened = true WHERE cluster = owner AND name = wanted AND NOT is_opened; END IF;
  RETURN "quorate".actor_kind_1(owner, wanted);
END $$;
CREATE FUNCTION quorate.actor_reject_number_1() RETURNS bigint
    LANGUAGE plpgsql
    AS $$
BEGIN
  RAISE check_violation USING MESSAGE = 'the sequence of actor_messages is behind its table, as after a logical replication. '
    'Raise the sequences of actor_messages, actor_jobs and actor_collections to their values on the former server';
END $$;
CREATE FUNCTION quorate.actor_remove_1(k integer) RETURNS json
    LANGUAGE plpgsql
    AS $$
BEGIN
  UPDATE "quorate".actor_kinds SET cluster = 'removing ' || cluster, name = kind || ' ' || name, removed = '{"table": 0}'
    WHERE kind = k AND removed IS NULL;
  RETURN to_json(FOUND);
END $$;
CREATE FUNCTION quorate.actor_renew_stamp_1(h integer) RETURNS void
    LANGUAGE plpgsql
    SET lock_timeout TO '20ms'
    AS $$
BEGIN
  IF (SELECT abs((extract(epoch FROM clock_timestamp()) * 1000)::bigint - version) < 10000 FROM "quorate".actor_defaults WHERE kind = -h LIMIT 1) THEN RETURN; END IF;
  IF "quorate".actor_damage_1(h) IS NULL THEN PERFORM "quorate".actor_stamp_1(h); END IF;
EXCEPTION WHEN lock_not_available OR disk_full THEN NULL;
END $$;
CREATE PROCEDURE quorate.actor_restore_1(IN owner text, IN request jsonb, IN bytes bytea, INOUT outcome text)
    LANGUAGE plpgsql
    AS $$
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  outcome := CASE WHEN request IS NULL THEN "quorate".actor_discard_1(owner) ELSE "quorate".actor_fill_1(owner, request, bytes) END;
  COMMIT;
END $$;
CREATE FUNCTION quorate.actor_retire_1(h integer, agreed_ms bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE quiet text;
BEGIN
  FOR quiet IN SELECT w.writer FROM "quorate".actor_writers w
    WHERE w.home = h AND (SELECT c.made > now() - interval '1 minute' FROM "quorate".actor_commits c WHERE c.home = h AND c.writer = w.writer ORDER BY c.number DESC LIMIT 1) IS NOT TRUE LIMIT 64 FOR UPDATE SKIP LOCKED
  LOOP
    DELETE FROM "quorate".actor_writers WHERE home = h AND writer = quiet;
    UPDATE "quorate".actor_commits SET changed = NULL, retired = greatest(now(), to_timestamp(agreed_ms / 1000))
      WHERE home = h AND writer = quiet AND retired IS NULL;
  END LOOP;
  -- Their commits stay for a week, by both clocks, for the instances that have seen them and were cut off since.
  DELETE FROM "quorate".actor_commits WHERE ctid = ANY (ARRAY(SELECT ctid FROM "quorate".actor_commits
    WHERE home = h AND retired < least(now(), to_timestamp(agreed_ms / 1000)) - interval '7 days'
    ORDER BY retired LIMIT 1024 FOR UPDATE SKIP LOCKED));
END $$;
CREATE FUNCTION quorate.actor_scan_1(part text, k integer, is_first boolean) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    SET bytea_output TO 'hex'
    AS $$
DECLARE scan refcursor := 'actor_scan'; item text; items text[] := '{}'; room int := 2097152;
BEGIN
  IF is_first THEN CASE part
    WHEN 'defaults' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT migrations, field, value FROM "quorate".actor_defaults WHERE kind = k ORDER BY migrations, field_hash) r;
    WHEN 'states' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT version, tag, revision, migrations, id, timers, state FROM "quorate".actor_states WHERE kind = k ORDER BY id) r;
    WHEN 'entries' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT c.id, c.name, e.key, e.value FROM "quorate".actor_collections c,
      LATERAL (SELECT * FROM "quorate".actor_entries WHERE kind = k AND collection = c.number AND key >= c.low ORDER BY key) e
      WHERE c.kind = k AND c.id IS NOT NULL ORDER BY c.id, c.name) r;
    WHEN 'indexes' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT key, value FROM "quorate".actor_entries WHERE kind = k AND collection = 0 ORDER BY key) r;
    WHEN 'keys' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT id, key, expires, answer FROM "quorate".actor_keys WHERE kind = k ORDER BY id, key) r;
    WHEN 'outboxes' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT created, last, relayed FROM "quorate".actor_outboxes WHERE kind = k) r;
    WHEN 'jobs' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT number, made, stage, id, body, reply FROM "quorate".actor_jobs WHERE kind = k ORDER BY stage, number) r;
    WHEN 'messages' THEN OPEN scan NO SCROLL FOR SELECT to_json(r)::text FROM (SELECT body, attempts, retry, error FROM "quorate".actor_messages WHERE kind = k ORDER BY number) r;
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
END $$;
CREATE FUNCTION quorate.actor_seal_1(h integer, origins jsonb) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
BEGIN
  -- From now on, the tables differ from the dump that they came from.
  PERFORM "quorate".actor_stamp_1(h);
  -- The seal holds its own origin, which it has only once it is written.
  INSERT INTO "quorate".prefixes VALUES ('@rows/' || h, '{}') ON CONFLICT (prefix) DO UPDATE SET standing = '{}';
  UPDATE "quorate".prefixes SET standing = jsonb_set(origins, '{prefixes}', "quorate".actor_origins_1(h)->'prefixes')
    WHERE prefix = '@rows/' || h;
END $$;
CREATE FUNCTION quorate.actor_serve_1(routine text, caller jsonb, request jsonb, bytes bytea) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE h int := caller->>'home'; me text := caller->>'writer'; result json;
BEGIN
  -- A closing backup takes this lock after it has changed the pass, and so waits for the commits that were admitted.
  -- So does an index that comes or goes.
  IF routine = 'commit' AND request->'isFenced' = 'true' THEN PERFORM pg_advisory_xact_lock('"quorate".actor_commits'::regclass::int, h);
  ELSIF routine = 'commit' THEN PERFORM pg_advisory_xact_lock_shared('"quorate".actor_commits'::regclass::int, h);
  END IF;
  PERFORM "quorate".actor_admit_1(caller);
  CASE routine
    WHEN 'confirm' THEN PERFORM "quorate".actor_confirm_1(h, me);
    WHEN 'commit' THEN result := "quorate".actor_commit_1(caller, request, bytes);
    WHEN 'load' THEN
      -- The turns come first, so that the read sees the commit that has passed one on.
      result := "quorate".actor_turns_1(me, request);
      result := json_build_array(result, "quorate".actor_read_1(request, result::jsonb));
    WHEN 'read' THEN result := "quorate".actor_read_1(request);
    WHEN 'list' THEN result := "quorate".actor_list_1(request);
    WHEN 'jobs' THEN result := "quorate".actor_read_jobs_1(request);
    WHEN 'measure' THEN result := "quorate".actor_measure_1(caller->>'cluster', request);
    WHEN 'poll' THEN result := "quorate".actor_poll_1(me, request);
    WHEN 'inspect' THEN result := "quorate".actor_inspect_1(caller->>'cluster', request);
    WHEN 'changes' THEN result := "quorate".actor_changes_1(h, me, request);
    WHEN 'upkeep' THEN
      result := "quorate".actor_upkeep_1(caller->>'cluster', request);
      PERFORM "quorate".actor_renew_stamp_1(h);
    WHEN 'purge' THEN result := to_json("quorate".actor_purge_1(caller->>'cluster', h));
    WHEN 'find' THEN result := (SELECT to_json(k.kind) FROM "quorate".actor_kinds k
      WHERE k.cluster = caller->>'cluster' AND k.name = request->>'name' AND k.is_opened);
  END CASE;
  -- This follows the read, which could otherwise show a kind whose rows are partly deleted.
  IF routine <> 'commit' AND request ? 'kind' AND "quorate".actor_is_removed_1((request->>'kind')::int) THEN result := '"removed"'; END IF;
  -- No lock keeps a DELETE out, so this follows the work, and undoes it.
  IF caller->>'markers' IS DISTINCT FROM "quorate".actor_markers_1(h) THEN RAISE 'a table was emptied or reloaded'; END IF;
  -- The counts come last, so they cover all that was read.
  RETURN json_build_array(result, "quorate".actor_counts_1(h));
END $$;
CREATE FUNCTION quorate.actor_show_1(k integer, request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE wanted record; a record; item json; sizes json; slices json; items json[] := '{}'; room int := 4194304;
BEGIN
  FOR wanted IN SELECT * FROM jsonb_to_recordset(request->'wanted') w (id bytea, ranges jsonb, "wantsSizes" boolean) LOOP
    item := NULL; sizes := '[]'; slices := '[]';
    SELECT * INTO a FROM "quorate".actor_states WHERE kind = k AND id = wanted.id;
    IF FOUND THEN
      IF wanted."wantsSizes" THEN
        sizes := to_json(ARRAY(SELECT json_build_array(encode(name, 'base64'), size) FROM "quorate".actor_collections
          WHERE kind = k AND id = wanted.id ORDER BY name));
      END IF;
      IF wanted.ranges IS NOT NULL THEN
        slices := "quorate".actor_slices_1(k, wanted.id, wanted.ranges, (request->>'bytesMax')::int, (request->>'entryBytes')::int);
      END IF;
      item := json_build_array(json_build_array(a.version, a.tag, a.revision, a.migrations, encode(a.timers, 'base64'),
        encode(a.state, 'base64')), sizes, slices);
      room := room - octet_length(item::text);
    END IF;
    items := array_append(items, item);
    EXIT WHEN room < 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN to_json(items);
END $$;
CREATE FUNCTION quorate.actor_size_1(owner text) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE kinds int[] := ARRAY(SELECT kind FROM "quorate".actor_kinds WHERE cluster = owner AND removed IS NULL);
BEGIN
  RETURN (SELECT greatest(1, pg_relation_size('"quorate".actor_states')::float8 / 1048576) * coalesce(sum(octet_length(id) + octet_length(timers) + octet_length(state)), 0)
    FROM "quorate".actor_states TABLESAMPLE SYSTEM (100 / greatest(1, pg_relation_size('"quorate".actor_states')::float8 / 1048576)) WHERE kind = ANY (kinds))
    + (SELECT greatest(1, pg_relation_size('"quorate".actor_entries')::float8 / 1048576) * coalesce(sum(octet_length(key) + octet_length(value)), 0)
    FROM "quorate".actor_entries TABLESAMPLE SYSTEM (100 / greatest(1, pg_relation_size('"quorate".actor_entries')::float8 / 1048576)) WHERE kind = ANY (kinds))
    + (SELECT greatest(1, pg_relation_size('"quorate".actor_keys')::float8 / 1048576) * coalesce(sum(octet_length(id) + octet_length(key) + octet_length(answer)), 0)
    FROM "quorate".actor_keys TABLESAMPLE SYSTEM (100 / greatest(1, pg_relation_size('"quorate".actor_keys')::float8 / 1048576)) WHERE kind = ANY (kinds));
END $$;
CREATE FUNCTION quorate.actor_slices_1(k integer, actor bytea, ranges jsonb, room integer, entry_bytes integer) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE r record; c record; e record; low bytea; high bytea; walk refcursor; items json[]; has_more boolean; slices json[] := '{}';
BEGIN
  FOR r IN SELECT * FROM jsonb_to_recordset(ranges) x (name bytea, "from" bytea, until bytea, "isReverse" boolean, most bigint) LOOP
    SELECT o.* INTO c FROM "quorate".actor_collections o WHERE o.kind = k AND o.id = actor AND o.name BETWEEN r.name AND r.name ORDER BY o.name;
    low := greatest(r."from", c.low); high := least(r.until, c.high); items := '{}';
    IF r."isReverse" THEN OPEN walk NO SCROLL FOR SELECT key, value FROM "quorate".actor_entries
      WHERE kind = k AND collection = c.number AND key BETWEEN low AND high AND key <> r.until ORDER BY key DESC;
    ELSE OPEN walk NO SCROLL FOR SELECT key, value FROM "quorate".actor_entries
      WHERE kind = k AND collection = c.number AND key BETWEEN low AND high AND key <> r.until ORDER BY key;
    END IF;
    LOOP
      FETCH walk INTO e;
      has_more := FOUND;
      EXIT WHEN NOT has_more OR cardinality(items) >= r.most;
      items := array_append(items, json_build_array(encode(e.key, 'base64'), encode(e.value, 'base64')));
      room := room - entry_bytes - octet_length(e.key) - octet_length(e.value);
      EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
    END LOOP;
    CLOSE walk;
    slices := array_append(slices, json_build_array(items, has_more, coalesce(c.size, 0), coalesce(c.number, 0)));
  END LOOP;
  RETURN to_json(slices);
END $$;
CREATE FUNCTION quorate.actor_stamp_1(h integer) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE stamp text := (extract(epoch FROM clock_timestamp()) * 1000)::bigint;
BEGIN
  UPDATE "quorate".actor_kinds SET name = stamp::text WHERE kind = -h;
  UPDATE "quorate".actor_defaults SET version = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_states SET version = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_keys SET answer = stamp::bytea WHERE kind = -h;
  UPDATE "quorate".actor_wakes SET since = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_collections SET size = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_entries SET value = stamp::bytea WHERE kind = -h;
  UPDATE "quorate".actor_lanes SET bytes = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_messages SET made = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_outboxes SET created = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_jobs SET made = stamp::bigint WHERE kind = -h;
  UPDATE "quorate".actor_commits SET agreed = stamp::bigint WHERE home = -h AND writer = '';
  UPDATE "quorate".keys SET version = stamp::bigint WHERE key = '@rows/' || -h;
  UPDATE "quorate".commits SET writer = stamp::text WHERE prefix = '@rows/' || -h;
  UPDATE "quorate".prefixes SET standing = stamp::jsonb WHERE prefix = '@rows/' || -h;
END $$;
CREATE FUNCTION quorate.actor_store_1(me text, request jsonb, bytes bytea) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE k int := request->>'kind'; v bigint := request->>'version'; created bytea[]; updated bytea[]; lost bytea[] := '{}';
  t bigint := request->>'nowMs'; receivers jsonb;
BEGIN
  IF request->'sent' <> '[]' THEN receivers := "quorate".actor_receivers_1(k, request->'sent'); END IF;
  IF request->'defaults' <> '[]' THEN PERFORM "quorate".actor_record_1(k, request->'defaults', bytes); END IF;
  -- Only new names, defaults, these inserts and lanes wait for other commits. Each comes in order, so there is no deadlock.
  -- An actor that stays absent gets a row too, as its lock.
  WITH a AS (INSERT INTO "quorate".actor_states
    SELECT v, c.tag, v, k, c.migrations, c.id, coalesce(substring(bytes FROM (c.timers->>0)::int + 1 FOR (c.timers->>1)::int), ''), coalesce(substring(bytes FROM (c.state->>0)::int + 1 FOR (c.state->>1)::int), '')
    FROM jsonb_to_recordset(request->'changes')
    c (id bytea, base bigint, tag bigint, migrations int, timers jsonb, state jsonb, "isRemoved" boolean, "changesCollections" boolean) WHERE c.base = 0 ORDER BY c.id
    ON CONFLICT (kind, id) DO NOTHING RETURNING id) SELECT ARRAY(TABLE a) INTO created;
  -- No version shows that a key is new, or that a message still waits: absence recurs, and a crash can undo the sweep of a key.
  IF request->'keys' <> '[]' THEN
    lost := ARRAY(SELECT y.id FROM jsonb_to_recordset(request->'keys') y (id bytea, key bytea, expires bigint, answer jsonb)
      WHERE (SELECT true FROM "quorate".actor_keys o WHERE o.kind = k AND o.id = y.id AND o.key = y.key));
  END IF;
  IF request->'taken' <> '[]' THEN
    lost := lost || ARRAY(SELECT x.id FROM jsonb_to_recordset(request->'taken') x (id bytea, number bigint)
      WHERE (SELECT true FROM "quorate".actor_messages m WHERE m.kind = k AND m.number = x.number) IS NULL);
  END IF;
  IF lost <> '{}' THEN
    DELETE FROM "quorate".actor_states WHERE ctid = ANY (ARRAY(
      SELECT (SELECT o.ctid FROM "quorate".actor_states o WHERE o.kind = k AND o.id = u.id) FROM (SELECT unnest(created) INTERSECT SELECT unnest(lost)) u (id)));
  END IF;
  -- A locked row counts as a conflict.
  WITH a AS (UPDATE "quorate".actor_states a SET version = v, tag = c.tag, migrations = c.migrations,
      revision = CASE WHEN c.state IS NULL AND c."changesCollections" IS NOT TRUE AND c.migrations = a.migrations THEN a.revision ELSE v END,
      timers = coalesce(substring(bytes FROM (c.timers->>0)::int + 1 FOR (c.timers->>1)::int), a.timers), state = coalesce(substring(bytes FROM (c.state->>0)::int + 1 FOR (c.state->>1)::int), a.state)
    FROM jsonb_to_recordset(request->'changes')
    c (id bytea, base bigint, tag bigint, migrations int, timers jsonb, state jsonb, "isRemoved" boolean, "changesCollections" boolean),
      LATERAL (SELECT ctid FROM "quorate".actor_states l WHERE l.kind = k AND l.id = c.id AND l.version = c.base FOR UPDATE SKIP LOCKED) l
    WHERE c.base <> 0 AND c.id NOT IN (SELECT unnest(lost)) AND a.ctid = l.ctid RETURNING a.id) SELECT ARRAY(TABLE a) INTO updated;
  IF cardinality(created) + cardinality(updated) < jsonb_array_length(request->'changes') THEN
    lost := lost || ARRAY(SELECT c.id FROM jsonb_to_recordset(request->'changes')
    c (id bytea, base bigint, tag bigint, migrations int, timers jsonb, state jsonb, "isRemoved" boolean, "changesCollections" boolean) EXCEPT SELECT unnest(created || updated));
  END IF;
  IF request->'changes' @> '[{"isRemoved": true}]' THEN
    DELETE FROM "quorate".actor_states WHERE ctid = ANY (ARRAY(
      SELECT (SELECT o.ctid FROM "quorate".actor_states o WHERE o.kind = k AND o.id = u.id) FROM (SELECT c.id FROM jsonb_to_recordset(request->'changes')
    c (id bytea, base bigint, tag bigint, migrations int, timers jsonb, state jsonb, "isRemoved" boolean, "changesCollections" boolean) WHERE c."isRemoved" AND c.id NOT IN (SELECT unnest(lost))) u (id)));
  END IF;
  IF request->'keys' <> '[]' THEN
    -- The lifetime of a key counts from its commit, however long an outage has delayed that.
    INSERT INTO "quorate".actor_keys SELECT y.expires + CASE WHEN y.expires > 0 THEN (SELECT least(greatest((extract(epoch FROM clock_timestamp()) * 1000)::bigint - (request->>'askedMs')::bigint, 0), 86400000)) ELSE 0 END,
      k, y.id, y.key, substring(bytes FROM (y.answer->>0)::int + 1 FOR (y.answer->>1)::int) FROM jsonb_to_recordset(request->'keys') y (id bytea, key bytea, expires bigint, answer jsonb) WHERE y.id NOT IN (SELECT unnest(lost));
  END IF;
  IF request->'wakes' <> '[]' THEN
    DELETE FROM "quorate".actor_wakes WHERE ctid = ANY (ARRAY(
      SELECT (SELECT o.ctid FROM "quorate".actor_wakes o WHERE o.kind = k AND o.id = u.id) FROM (SELECT w.id FROM jsonb_to_recordset(request->'wakes') w (id bytea, due bigint) WHERE w.due IS NULL AND w.id NOT IN (SELECT unnest(lost))) u (id)));
    INSERT INTO "quorate".actor_wakes SELECT w.due, k, w.id, NULL, w.due FROM jsonb_to_recordset(request->'wakes') w (id bytea, due bigint) WHERE w.due IS NOT NULL AND w.id NOT IN (SELECT unnest(lost))
      ON CONFLICT (kind, id) DO UPDATE SET due = excluded.due, since = excluded.due, claimer = NULL;
  END IF;
  IF request->'dropped' <> '[]' THEN PERFORM "quorate".actor_drop_collections_1(k, CASE WHEN lost = '{}' THEN request->'dropped'
      ELSE (SELECT jsonb_agg(x) FROM jsonb_array_elements(request->'dropped') x WHERE (x->>'id')::bytea NOT IN (SELECT unnest(lost))) END); END IF;
  IF request->'written' <> '[]' THEN PERFORM "quorate".actor_write_entries_1(k, CASE WHEN lost = '{}' THEN request->'written'
      ELSE (SELECT jsonb_agg(x) FROM jsonb_array_elements(request->'written') x WHERE (x->>'id')::bytea NOT IN (SELECT unnest(lost))) END, bytes); END IF;
  IF request->'jobs' <> '[]' THEN
    INSERT INTO "quorate".actor_jobs (made, kind, stage, id, body, reply, trace) SELECT t, k, 0, j.id, substring(bytes FROM (j.body->>0)::int + 1 FOR (j.body->>1)::int), substring(bytes FROM (j.reply->>0)::int + 1 FOR (j.reply->>1)::int), j.trace
      FROM jsonb_to_recordset(request->'jobs') j (id bytea, body jsonb, reply jsonb, trace text) WHERE j.id NOT IN (SELECT unnest(lost));
  END IF;
  IF request->'taken' <> '[]' OR request->'sent' <> '[]' THEN
    PERFORM "quorate".actor_mail_1(k, CASE WHEN lost = '{}' THEN request->'taken'
      ELSE (SELECT jsonb_agg(x) FROM jsonb_array_elements(request->'taken') x WHERE (x->>'id')::bytea NOT IN (SELECT unnest(lost))) END, receivers, CASE WHEN lost = '{}' THEN request->'sent'
      ELSE (SELECT jsonb_agg(x) FROM jsonb_array_elements(request->'sent') x WHERE (x->>'id')::bytea NOT IN (SELECT unnest(lost))) END, bytes, t);
  END IF;
  IF request->'passed' <> '[]' THEN
    DELETE FROM "quorate".actor_turns WHERE kind = k AND id = ANY (ARRAY(SELECT jsonb_array_elements_text(request->'passed')::bytea)) AND writer = me AND id NOT IN (SELECT unnest(lost));
  END IF;
  IF lost <> '{}' OR request->'held' <> '[]' THEN
    PERFORM "quorate".actor_queue_1(k, me, lost || ARRAY(SELECT jsonb_array_elements_text(request->'held')::bytea), (request->>'turnMs')::int);
  END IF;
  RETURN to_json(ARRAY(SELECT encode(unnest(lost), 'base64')));
END $$;
CREATE FUNCTION quorate.actor_strays_1(h integer) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  RETURN (WITH stamps (part, stamp) AS (VALUES
    ('actor_kinds', (SELECT name::text FROM "quorate".actor_kinds WHERE kind = -h LIMIT 1)),
    ('actor_defaults', (SELECT version::text FROM "quorate".actor_defaults WHERE kind = -h LIMIT 1)),
    ('actor_states', (SELECT version::text FROM "quorate".actor_states WHERE kind = -h LIMIT 1)),
    ('actor_keys', (SELECT encode(answer, 'escape') FROM "quorate".actor_keys WHERE kind = -h LIMIT 1)),
    ('actor_wakes', (SELECT since::text FROM "quorate".actor_wakes WHERE kind = -h LIMIT 1)),
    ('actor_collections', (SELECT size::text FROM "quorate".actor_collections WHERE kind = -h LIMIT 1)),
    ('actor_entries', (SELECT encode(value, 'escape') FROM "quorate".actor_entries WHERE kind = -h LIMIT 1)),
    ('actor_lanes', (SELECT bytes::text FROM "quorate".actor_lanes WHERE kind = -h LIMIT 1)),
    ('actor_messages', (SELECT made::text FROM "quorate".actor_messages WHERE kind = -h LIMIT 1)),
    ('actor_outboxes', (SELECT created::text FROM "quorate".actor_outboxes WHERE kind = -h LIMIT 1)),
    ('actor_jobs', (SELECT made::text FROM "quorate".actor_jobs WHERE kind = -h LIMIT 1)),
    ('actor_commits', (SELECT agreed::text FROM "quorate".actor_commits WHERE home = -h AND writer = '' LIMIT 1)),
    ('keys', (SELECT version::text FROM "quorate".keys WHERE key = '@rows/' || -h LIMIT 1)),
    ('commits', (SELECT writer::text FROM "quorate".commits WHERE prefix = '@rows/' || -h LIMIT 1)),
    ('prefixes', (SELECT standing::text FROM "quorate".prefixes WHERE prefix = '@rows/' || -h LIMIT 1)))
    SELECT string_agg(part, ', ') FROM stamps WHERE stamp <> (SELECT mode() WITHIN GROUP (ORDER BY stamp) FROM stamps));
END $$;
CREATE FUNCTION quorate.actor_sweep_1(k integer, t bigint, low bigint, delay bigint) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE old record; room int := 16777216; dated int;
BEGIN
  DELETE FROM "quorate".actor_turns WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM "quorate".actor_turns q WHERE kind = k AND NOT q.until BETWEEN clock_timestamp() AND clock_timestamp() + interval '10 s' LIMIT 1024 FOR UPDATE SKIP LOCKED));
  UPDATE "quorate".actor_keys SET expires = t + delay - expires
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM "quorate".actor_keys WHERE kind = k AND expires < 0 ORDER BY expires LIMIT 1024 FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS dated = ROW_COUNT;
  FOR old IN SELECT ctid AS place, expires, octet_length(answer) AS size FROM "quorate".actor_keys
    WHERE kind = k AND expires BETWEEN greatest(low, 0) AND t ORDER BY expires LIMIT 1024 FOR UPDATE SKIP LOCKED
  LOOP
    DELETE FROM "quorate".actor_keys WHERE ctid = old.place;
    room := room - greatest(old.size, 16384);
    IF room <= 0 OR clock_timestamp() > now() + interval '1 s' THEN RETURN json_build_object('fromMs', old.expires, 'hasMore', true); END IF;
  END LOOP;
  RETURN json_build_object('fromMs', t - 10000, 'hasMore', dated = 1024);
END $$;
CREATE FUNCTION quorate.actor_sweep_entries_1(k integer) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE c record; one record; room int := 16777216;
BEGIN
  FOR c IN SELECT ctid AS place, * FROM "quorate".actor_collections WHERE kind = k AND id IS NULL ORDER BY number FOR UPDATE SKIP LOCKED LOOP
    FOR one IN SELECT ctid AS place, key, octet_length(value) AS size FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number AND e.key >= c.low ORDER BY e.key LOOP
      IF room <= 0 OR clock_timestamp() > now() + interval '1 s' THEN
        UPDATE "quorate".actor_collections SET low = one.key WHERE ctid = c.place;
        RETURN true;
      END IF;
      DELETE FROM "quorate".actor_entries WHERE ctid = one.place;
      room := room - greatest(one.size, 4096);
    END LOOP;
    DELETE FROM "quorate".actor_collections WHERE ctid = c.place;
  END LOOP;
  RETURN false;
END $$;
CREATE FUNCTION quorate.actor_totals_1(k integer) RETURNS json
    LANGUAGE plpgsql
    AS $_$
BEGIN
  RETURN json_build_object(
    'actors', "quorate".actor_count_1('SELECT FROM "quorate".actor_states WHERE kind = $1 AND true ORDER BY id', k),
    'actorsWithTimers', "quorate".actor_count_1('SELECT FROM "quorate".actor_wakes WHERE kind = $1 AND true ORDER BY id', k),
    'waitingMessages', "quorate".actor_count_1('SELECT FROM "quorate".actor_messages WHERE kind = $1 AND true ORDER BY number', k),
    'stuckMessages', "quorate".actor_count_1('SELECT FROM "quorate".actor_messages WHERE kind = $1 AND error IS NOT NULL ORDER BY number', k),
    'waitingJobs', "quorate".actor_count_1('SELECT FROM "quorate".actor_jobs WHERE kind = $1 AND stage <= 1 ORDER BY stage, number', k),
    'awaitedJobs', "quorate".actor_count_1('SELECT FROM "quorate".actor_jobs WHERE kind = $1 AND reply IS NOT NULL ORDER BY id, number', k));
END $_$;
CREATE FUNCTION quorate.actor_turns_1(me text, request jsonb) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE k int := request->>'kind'; contested bytea[];
BEGIN
  contested := ARRAY(SELECT DISTINCT q.id FROM "quorate".actor_turns q WHERE q.kind = k AND q.until BETWEEN clock_timestamp() AND clock_timestamp() + interval '10 s'
    AND q.id = ANY (ARRAY(SELECT id FROM jsonb_to_recordset(request->'wanted') w (id bytea))));
  IF contested = '{}' THEN RETURN '[]'; END IF;
  PERFORM "quorate".actor_queue_1(k, me, contested, (request->>'turnMs')::int);
  RETURN (SELECT json_agg(json_build_array(encode(u.id, 'base64'), (
    SELECT q.writer = me FROM "quorate".actor_turns q WHERE q.kind = k AND q.id = u.id AND q.until BETWEEN clock_timestamp() AND clock_timestamp() + interval '10 s' ORDER BY q.since LIMIT 1) IS TRUE))
    FROM unnest(contested) u (id));
END $$;
CREATE FUNCTION quorate.actor_upkeep_1(owner text, request jsonb) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE one record; kinds jsonb[] := '{}';
BEGIN
  FOR one IN SELECT name, kind, is_opened AS "isOpened" FROM "quorate".actor_kinds
    WHERE cluster = owner AND name > '' ORDER BY name LIMIT 4096
  LOOP
    kinds := array_append(kinds, to_jsonb(one) || CASE WHEN clock_timestamp() > now() + interval '1 s' THEN '{}' ELSE "quorate".actor_oldest_1(one.kind,
      (request->>'lateMs')::bigint, coalesce((request->'cursors'->>one.kind::text)::bigint, 1)) END);
  END LOOP;
  RETURN json_strip_nulls(json_build_object('kinds', kinds, 'horizon', "quorate".actor_horizon_1(),
    'removed', ARRAY(SELECT k::int FROM jsonb_array_elements_text(request->'used') k WHERE "quorate".actor_is_removed_1(k::int)),
    'hasGarbage', (SELECT true FROM "quorate".actor_kinds WHERE cluster = 'removing ' || owner ORDER BY name LIMIT 1)));
END $$;
CREATE FUNCTION quorate.actor_waiting_1(k integer, actor bytea, after bigint, is_stuck boolean) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE numbers bigint[]; n bigint; m record; items json[] := '{}'; room int := 1310720;
BEGIN
  IF actor IS NOT NULL THEN numbers := "quorate".actor_messages_of_1(k, actor, after, is_stuck);
  ELSIF is_stuck THEN
    numbers := ARRAY(SELECT number FROM "quorate".actor_messages WHERE kind = k AND number > after AND error IS NOT NULL ORDER BY number LIMIT 128);
  ELSE numbers := ARRAY(SELECT number FROM "quorate".actor_messages WHERE kind = k AND number > after ORDER BY number LIMIT 128);
  END IF;
  FOREACH n IN ARRAY numbers LOOP
    SELECT * INTO m FROM "quorate".actor_messages WHERE kind = k AND number = n;
    items := array_append(items, json_build_array(n, encode(m.body, 'base64'), encode(m.error, 'base64'), m.attempts, m.retry));
    EXIT WHEN room < 0;
    room := room - octet_length(m.body);
  END LOOP;
  RETURN to_json(items);
END $$;
CREATE FUNCTION quorate.actor_warm_1(k integer, pages jsonb) RETURNS void
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET enable_sort TO 'off'
    SET enable_material TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE
  own_kind ALIAS FOR k;
  wanted record;
BEGIN
  FOR wanted IN
    SELECT *
    FROM jsonb_to_recordset(pages) w (id bytea, key bytea, spans jsonb, mail int, "mailFrom" jsonb, "isWake" boolean)
  LOOP
    IF wanted."isWake" THEN
      PERFORM due FROM "quorate".actor_wakes WHERE kind = own_kind AND id = wanted.id;
    ELSIF wanted.spans IS NOT NULL THEN
      PERFORM "quorate".actor_read_spans_1(own_kind, wanted.id, wanted.spans);
    ELSIF wanted.mail IS NOT NULL THEN
      PERFORM set_config('quorate.hint', coalesce((wanted."mailFrom")::text, ''), true);
      PERFORM "quorate".actor_read_mail_1(own_kind, wanted.id, wanted.mail, NULL);
    ELSIF wanted.key IS NULL THEN
      -- The concatenation reads a state that is stored apart from its row.
      PERFORM state || timers FROM "quorate".actor_states WHERE kind = own_kind AND id = wanted.id;
    ELSE
      PERFORM expires FROM "quorate".actor_keys WHERE kind = own_kind AND id = wanted.id AND key = wanted.key;
    END IF;
    EXIT WHEN clock_timestamp() > now() + interval '1 s';
  END LOOP;
END $$;
CREATE FUNCTION quorate.actor_write_entries_1(k integer, written jsonb, bytes bytea) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE grown jsonb;
BEGIN
  INSERT INTO "quorate".actor_collections (size, kind, id, name, low, high)
    SELECT 0, k, w.id, w.name, decode('ff', 'hex'), '' FROM jsonb_to_recordset(written) w (id bytea, name bytea, entries jsonb) WHERE (SELECT true FROM "quorate".actor_collections o WHERE o.kind = k AND o.id = w.id AND o.name = w.name) IS NULL;
  WITH given AS MATERIALIZED (SELECT w.entries, o.* FROM jsonb_to_recordset(written) w (id bytea, name bytea, entries jsonb), LATERAL (SELECT ctid AS place, * FROM "quorate".actor_collections o WHERE o.kind = k AND o.id = w.id AND o.name = w.name LIMIT 1) o),
    c AS (SELECT number, x.* FROM given, jsonb_to_recordset(entries) x (key bytea, value jsonb)),
    gone AS (DELETE FROM "quorate".actor_entries
      WHERE ctid = ANY (ARRAY(SELECT (SELECT ctid FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number AND e.key = c.key) FROM c WHERE value IS NULL)) RETURNING collection, -1 AS growth),
    put AS (INSERT INTO "quorate".actor_entries SELECT number, k, key, substring(bytes FROM (value->>0)::int + 1 FOR (value->>1)::int) FROM c WHERE value IS NOT NULL
      ON CONFLICT (kind, collection, key) DO UPDATE SET value = excluded.value RETURNING collection, (xmax = 0)::int),
    -- An object serves as a hash table, because joins are planned as nested loops.
    growth AS (SELECT jsonb_object_agg(collection, sum) FROM (SELECT collection, sum(growth) FROM (TABLE gone UNION ALL TABLE put) u GROUP BY 1) u)
  SELECT jsonb_agg(jsonb_build_object('place', place, 'size', size + coalesce(((TABLE growth)->>number::text)::int, 0),
    'low', encode(least(low, (entries->0->>'key')::bytea), 'escape'), 'high', encode(greatest(high, (entries->-1->>'key')::bytea), 'escape'),
    'has_deleted', number IN (SELECT collection FROM gone))) INTO grown FROM given;
  WITH g AS MATERIALIZED (SELECT * FROM jsonb_to_recordset(grown) x (place tid, size bigint, low bytea, high bytea, has_deleted boolean)),
    emptied AS (DELETE FROM "quorate".actor_collections WHERE ctid = ANY (ARRAY(SELECT place FROM g WHERE size = 0)))
  UPDATE "quorate".actor_collections c SET size = g.size, low = coalesce(CASE WHEN g.has_deleted THEN (SELECT e.key FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number
        AND e.key BETWEEN g.low AND g.high ORDER BY e.key ASC LIMIT 1) END, g.low), high = coalesce(CASE WHEN g.has_deleted THEN (SELECT e.key FROM "quorate".actor_entries e WHERE e.kind = k AND e.collection = c.number
        AND e.key BETWEEN g.low AND g.high ORDER BY e.key DESC LIMIT 1) END, g.high)
    FROM g WHERE c.ctid = g.place AND g.size > 0;
END $$;
CREATE FUNCTION quorate.admit_1(p text, seen jsonb, change jsonb, has_writes boolean) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE
  known jsonb; has_seen boolean; place text; process text; timeline text; tables oid := '"quorate".keys'::regclass;
BEGIN
  IF current_setting('transaction_read_only')::boolean THEN RAISE read_only_sql_transaction USING MESSAGE = 'the server is read-only'; END IF;
  -- It is held until the commit, so revisions follow the order of the commits. Those of a sequence would not.
  IF has_writes OR change IS NOT NULL THEN PERFORM pg_advisory_xact_lock(tables::int, hashtext(p)); END IF;
  -- A restore of only the rows keeps the ids of the tables, but its TRUNCATE gives them new files.
  SELECT d.oid || '/' || tables || '/' || pg_relation_filenode('"quorate".prefixes') INTO place
    FROM pg_database d WHERE d.datname = current_database();
  process := extract(epoch FROM pg_postmaster_start_time()) || '/' || place;
  SELECT standing INTO known FROM "quorate".prefixes WHERE prefix = p;
  IF change->'from' = coalesce(known, 'null') AND change->'to'->>'process' = process THEN
    known := change->'to';
    IF (change->'hasNewBreak')::boolean THEN
      known := jsonb_set(known, '{breaks,-1,revision}', to_jsonb(coalesce((SELECT c.revision FROM "quorate".commits c WHERE c.prefix = p ORDER BY c.revision DESC LIMIT 1), 1)));
      DELETE FROM "quorate".keys k WHERE k.key > p || '/@/instances/' AND k.key < p || '/@/instances0';
    END IF;
    INSERT INTO "quorate".prefixes VALUES (p, known) ON CONFLICT (prefix) DO UPDATE SET standing = known;
    UPDATE "quorate".keys k SET expires = now() + interval '10000 ms' WHERE k.key > p || '/@/instances/' AND k.key < p || '/@/instances0';
  END IF;
  has_seen := seen->>'writer' IS NULL OR EXISTS (
    SELECT FROM "quorate".commits c WHERE c.prefix = p AND c.revision >= (seen->>'revision')::bigint AND c.writer = seen->>'writer');
  has_seen := has_seen AND (seen IS NULL OR (seen->>'era')::bigint = coalesce((known->'breaks'->-1->>'timeMs')::bigint, 0));
  IF has_seen AND known->>'process' = process AND NOT known ? 'takeover' THEN RETURN NULL; END IF;
  -- The primary keys are the last thing that pg_restore creates.
  IF num_nulls(to_regclass('"quorate".keys_pkey'), to_regclass('"quorate".commits_pkey'), to_regclass('"quorate".prefixes_pkey')) > 0 THEN
    RAISE 'the tables are being restored';
  END IF;
  IF has_seen AND known IS NULL AND NOT has_writes THEN RETURN NULL; END IF;
  BEGIN
    timeline := (pg_control_system()).system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/' || place;
  EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN
    -- Where a managed service hides these, every restart has to count as a fail-over.
    timeline := process;
  END;
  RETURN json_build_object('standing', known, 'process', process, 'timeline', timeline, 'hasSeen', has_seen,
    'nowMs', (extract(epoch FROM clock_timestamp()) * 1000)::bigint,
    'instances', ARRAY(SELECT k.key FROM "quorate".keys k WHERE k.key > p || '/@/instances/' AND k.key < p || '/@/instances0'));
END $$;
CREATE PROCEDURE quorate.exchange_1(IN p text, IN me text, IN seen jsonb, IN since bigint, IN reads jsonb, IN writes jsonb, IN bytes bytea, IN change jsonb, INOUT facts json, INOUT written json, INOUT reading json)
    LANGUAGE plpgsql
    AS $$
BEGIN
  -- The role may have other defaults, and only a new transaction can change its isolation.
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET LOCAL synchronous_commit = on;
  SET LOCAL client_min_messages = warning;
  facts := "quorate".admit_1(p, seen, change, writes <> '[]');
  IF facts IS NULL AND writes <> '[]' THEN written := "quorate".write_1(p, me, writes, bytes); END IF;
  IF writes <> '[]' OR change IS NOT NULL THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF facts IS NULL THEN reading := "quorate".read_1(p, me, seen, since, reads); END IF;
END $$;
CREATE FUNCTION quorate.read_1(p text, me text, seen jsonb, since bigint, items jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE
  item jsonb; op jsonb; holds boolean; number bigint; last bigint; author text; news record; data text;
  entry json; entries json[]; results json[] := '{}'; puts json[] := '{}'; room bigint := 4194304;
BEGIN
  IF pg_is_in_recovery() THEN RAISE read_only_sql_transaction USING MESSAGE = 'the server is read-only'; END IF;
  SELECT c.revision, c.writer INTO last, author FROM "quorate".commits c WHERE c.prefix = p ORDER BY c.revision DESC LIMIT 1;
  last := coalesce(last, 1);
  IF since < last AND since >= last - 8192 THEN
    FOR news IN SELECT * FROM "quorate".commits c WHERE c.prefix = p AND c.revision > since ORDER BY c.revision LIMIT 1024 LOOP
      FOR i IN 0 .. jsonb_array_length(news.puts) - 1 LOOP
        op := news.puts->i; data := NULL;
        IF op->>2 = '0' THEN data := '';
        -- The caller still has the values that it has just sent.
        ELSIF news.writer <> me OR news.revision <= (seen->>'revision')::bigint THEN
          SELECT encode(k.value, 'base64') INTO data FROM "quorate".keys k WHERE k.key = op->>0 AND k.revision = news.revision;
          room := room - (op->>2)::int;
        END IF;
        puts := array_append(puts, json_build_array(op->0, news.revision, op->1, data));
      END LOOP;
      since := news.revision;
      EXIT WHEN room < 0;
    END LOOP;
  END IF;
  FOR at IN 0 .. jsonb_array_length(items) - 1 LOOP
    item := items->at;
    holds := true; entries := '{}';
    FOR i IN 0 .. jsonb_array_length(item->'guards') - 1 LOOP
      op := item->'guards'->i;
      SELECT CASE WHEN (k.expires IS NULL OR k.expires > now()) THEN k.revision END INTO number FROM "quorate".keys k WHERE k.key = op->>'key' ORDER BY k.revision DESC LIMIT 1;
      holds := holds AND coalesce(number, 0) = (op->>'revision')::bigint;
    END LOOP;
    FOR i IN 0 .. jsonb_array_length(item->'operations') - 1 LOOP
      op := item->'operations'->i;
      IF op ? 'get' THEN
        SELECT CASE WHEN (k.expires IS NULL OR k.expires > now()) THEN json_build_array(k.key, k.revision, k.version, encode(k.value, 'base64')) END
          INTO entry FROM (SELECT * FROM "quorate".keys k WHERE k.key = op->>'get' ORDER BY k.revision DESC LIMIT 1) k;
        IF entry IS NOT NULL THEN entries := array_append(entries, entry); END IF;
      ELSE
        entries := entries || ARRAY(
          SELECT json_build_array(k.key, k.revision, k.version, CASE WHEN (op->'keysOnly')::boolean THEN '' ELSE encode(k.value, 'base64') END)
          FROM "quorate".keys k WHERE k.key >= op->>'from' AND k.key < op->>'until' AND k.revision > (op->>'afterRevision')::bigint AND (k.expires IS NULL OR k.expires > now())
          ORDER BY k.key LIMIT (op->>'pageKeys')::int);
      END IF;
    END LOOP;
    results := array_append(results, json_build_array(holds, last, entries));
  END LOOP;
  RETURN json_build_object('revision', last, 'writer', author, 'puts', puts, 'reached', since, 'results', results,
    'breaks', coalesce((SELECT standing->'breaks' FROM "quorate".prefixes WHERE prefix = p), '[]'));
END $$;
CREATE FUNCTION quorate.write_1(p text, me text, items jsonb, bytes bytea) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '2500ms'
    AS $$
DECLARE
  item jsonb; op jsonb; puts jsonb; holds boolean; has_changed boolean; number bigint; given bytea; old record;
  entry json; entries json[]; results json[] := '{}'; last bigint := coalesce((SELECT c.revision FROM "quorate".commits c WHERE c.prefix = p ORDER BY c.revision DESC LIMIT 1), 1);
BEGIN
  FOR at IN 0 .. jsonb_array_length(items) - 1 LOOP
    item := items->at; puts := '[]'; has_changed := false;
    holds := true; entries := '{}';
    FOR i IN 0 .. jsonb_array_length(item->'guards') - 1 LOOP
      op := item->'guards'->i;
      SELECT CASE WHEN (k.expires IS NULL OR k.expires > now()) THEN k.revision END INTO number FROM "quorate".keys k WHERE k.key = op->>'key' ORDER BY k.revision DESC LIMIT 1;
      holds := holds AND coalesce(number, 0) = (op->>'revision')::bigint;
    END LOOP;
    FOR i IN 0 .. jsonb_array_length(item->'operations') - 1 LOOP
      op := item->'operations'->i;
      IF op ? 'get' THEN
        SELECT CASE WHEN (k.expires IS NULL OR k.expires > now()) THEN json_build_array(k.key, k.revision, k.version, encode(k.value, 'base64')) END
          INTO entry FROM (SELECT * FROM "quorate".keys k WHERE k.key = op->>'get' ORDER BY k.revision DESC LIMIT 1) k;
        IF entry IS NOT NULL THEN entries := array_append(entries, entry); END IF;
      ELSIF holds AND op ? 'remove' THEN
        DELETE FROM "quorate".keys k WHERE k.key >= op->>'remove' AND k.key < op->>'until';
        has_changed := has_changed OR FOUND;
      ELSIF holds THEN
        given := substring(bytes FROM (op->>'offset')::int + 1 FOR (op->>'length')::int);
        IF item ? 'isPresence' THEN
          -- If no instance could renew its key, the database was away, and none of them counts as gone.
          IF (SELECT bool_or(k.key = op->>'put') AND max(k.expires) < now() + interval '10000 ms' / 2 FROM "quorate".keys k WHERE k.key > p || '/@/instances/' AND k.key < p || '/@/instances0') THEN
            UPDATE "quorate".keys k SET expires = now() + interval '10000 ms' WHERE k.key > p || '/@/instances/' AND k.key < p || '/@/instances0';
          END IF;
          DELETE FROM "quorate".keys k WHERE (k.key > p || '/@/instances/' AND k.key < p || '/@/instances0' OR k.key = op->>'put') AND k.expires <= now();
          UPDATE "quorate".keys k SET expires = now() + interval '10000 ms' WHERE k.key = op->>'put' AND k.value = given;
          CONTINUE WHEN FOUND;
        END IF;
        SELECT k.revision, k.version INTO old FROM "quorate".keys k WHERE k.key = op->>'put' ORDER BY k.revision DESC LIMIT 1;
        IF FOUND THEN DELETE FROM "quorate".keys k WHERE k.key = op->>'put' AND k.revision = old.revision; END IF;
        number := coalesce(old.version, 0) + 1;
        INSERT INTO "quorate".keys VALUES (op->>'put', last + 1, number, CASE WHEN item ? 'isPresence' THEN now() + interval '10000 ms' END, given);
        IF (op->'isWatched')::boolean THEN puts := puts || jsonb_build_array(jsonb_build_array(op->'put', number, op->'length')); END IF;
        has_changed := true;
      END IF;
    END LOOP;
    IF has_changed THEN
      last := last + 1;
      INSERT INTO "quorate".commits VALUES (p, last, me, puts);
      -- Each writer's last commit stays for a week, as the proof for those who have seen its earlier ones.
      IF last % 1024 = 0 THEN
        number := last - 8192;
        DELETE FROM "quorate".commits c WHERE c.prefix = p AND c.revision BETWEEN number - 2048 AND number AND c.revision <> ALL (ARRAY(
          SELECT max(d.revision) FROM "quorate".commits d WHERE d.prefix = p AND d.revision BETWEEN number - 2048 AND number GROUP BY d.writer));
        IF last % 65536 = 0 THEN
          DELETE FROM "quorate".commits c WHERE c.prefix = p AND c.revision < number AND c.time < now() - interval '7 days';
        END IF;
      END IF;
    END IF;
    results := array_append(results, json_build_array(holds, last, entries));
  END LOOP;
  RETURN to_json(results);
END $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE quorate.actor_collections (
    number bigint NOT NULL,
    size bigint NOT NULL,
    kind integer NOT NULL,
    id bytea,
    name bytea NOT NULL,
    low bytea NOT NULL,
    high bytea NOT NULL
)
WITH (fillfactor='85', autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='50000', vacuum_index_cleanup='on');
ALTER TABLE quorate.actor_collections ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME quorate.actor_collections_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE quorate.actor_commits (
    home integer NOT NULL,
    writer text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    server text,
    agreed bigint,
    result json,
    made timestamp with time zone DEFAULT now() NOT NULL,
    retired timestamp with time zone,
    changed bytea
);
CREATE TABLE quorate.actor_defaults (
    kind integer NOT NULL,
    migrations integer NOT NULL,
    field_hash bytea NOT NULL,
    version bigint NOT NULL,
    field bytea NOT NULL,
    value bytea
);
CREATE TABLE quorate.actor_entries (
    collection bigint NOT NULL,
    kind integer NOT NULL,
    key bytea NOT NULL,
    value bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='500000', vacuum_index_cleanup='on');
CREATE TABLE quorate.actor_jobs (
    number bigint NOT NULL,
    made bigint NOT NULL,
    kind integer NOT NULL,
    stage integer NOT NULL,
    id bytea,
    body bytea,
    reply bytea,
    trace text
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', vacuum_index_cleanup='on');
ALTER TABLE quorate.actor_jobs ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME quorate.actor_jobs_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE quorate.actor_keys (
    expires bigint,
    kind integer NOT NULL,
    id bytea NOT NULL,
    key bytea NOT NULL,
    answer bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='50000', vacuum_index_cleanup='on');
CREATE TABLE quorate.actor_kinds (
    cluster text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    kind integer NOT NULL,
    is_opened boolean DEFAULT true NOT NULL,
    removed jsonb
);
CREATE TABLE quorate.actor_lanes (
    first bigint NOT NULL,
    last bigint NOT NULL,
    retry bigint NOT NULL,
    bytes bigint NOT NULL,
    count integer NOT NULL,
    kind integer NOT NULL,
    lane uuid NOT NULL,
    due bigint,
    id bytea,
    claimer text
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', vacuum_index_cleanup='on');
CREATE TABLE quorate.actor_messages (
    number bigint NOT NULL,
    made bigint NOT NULL,
    kind integer NOT NULL,
    lane uuid,
    body bytea NOT NULL,
    sender bytea,
    trace text,
    attempts integer DEFAULT 0 NOT NULL,
    retry bigint,
    error bytea
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', vacuum_index_cleanup='on');
ALTER TABLE quorate.actor_messages ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME quorate.actor_messages_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE quorate.actor_outboxes (
    created bigint NOT NULL,
    last bigint NOT NULL,
    relayed bigint NOT NULL,
    kind integer NOT NULL,
    mover text DEFAULT ''::text NOT NULL,
    settler text DEFAULT ''::text NOT NULL
);
CREATE TABLE quorate.actor_states (
    version bigint NOT NULL,
    tag bigint NOT NULL,
    revision bigint NOT NULL,
    kind integer NOT NULL,
    migrations integer NOT NULL,
    id bytea NOT NULL,
    timers bytea NOT NULL,
    state bytea NOT NULL
)
WITH (fillfactor='85');
ALTER TABLE ONLY quorate.actor_states ALTER COLUMN state SET STORAGE EXTERNAL;
CREATE UNLOGGED TABLE quorate.actor_turns (
    kind integer NOT NULL,
    id bytea NOT NULL,
    writer text NOT NULL COLLATE pg_catalog."C",
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE TABLE quorate.actor_wakes (
    due bigint,
    kind integer NOT NULL,
    id bytea NOT NULL,
    claimer text,
    since bigint
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='50000', vacuum_index_cleanup='on');
CREATE TABLE quorate.actor_writers (
    home integer NOT NULL,
    writer text NOT NULL COLLATE pg_catalog."C"
);
CREATE TABLE quorate.commits (
    prefix text NOT NULL COLLATE pg_catalog."C",
    revision bigint NOT NULL,
    writer text NOT NULL,
    puts jsonb NOT NULL,
    "time" timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE quorate.keys (
    key text NOT NULL COLLATE pg_catalog."C",
    revision bigint NOT NULL,
    version bigint NOT NULL,
    expires timestamp with time zone,
    value bytea NOT NULL
);
ALTER TABLE ONLY quorate.keys ALTER COLUMN value SET STORAGE EXTERNAL;
CREATE TABLE quorate.prefixes (
    prefix text NOT NULL COLLATE pg_catalog."C",
    standing jsonb NOT NULL
);
INSERT INTO quorate.actor_collections VALUES (0, 0, 1, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_collections VALUES (0, 1799493264677, -1, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_commits VALUES (1, '', 0, NULL, NULL, NULL, '2027-01-09 11:14:24.643707+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (-1, '', 0, NULL, 1799493264677, NULL, '2027-01-09 11:14:24.643707+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 1, '9fcaf2a01c1461', 0, '2', '2027-01-09 11:14:25.0891+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 2, '9fcaf2a01c1461', 0, '3', '2027-01-09 11:14:25.108825+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 3, '9fcaf2a01c1461', 1799493265142, '[]', '2027-01-09 11:14:25.145082+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 4, '9fcaf2a01c1461', 1799493265145, '[]', '2027-01-09 11:14:25.171752+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 5, '9fcaf2a01c1461', 1799493265735, '[]', '2027-01-09 11:14:25.753073+00', NULL, '\x961d42ede11a727b781323c10f141357917086f4e677b6627f7ee7d80879d74e98c6cadfefc1fa49');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 6, '9fcaf2a01c1461', 1799493265735, '{"outcome" : true, "topics" : "YVLLgtFNYkFkkCoh"}', '2027-01-09 11:14:25.90269+00', NULL, '\x6152cb82d14d624164902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 7, '9fcaf2a01c1461', 1799493266109, '[]', '2027-01-09 11:14:26.1672+00', NULL, '\x33ed6de744ea5d71dde30ccbaae43c5d3480a9fe43879968da8ec8d2ad89f8443d36e5d54a31d54318c03e246fc70eb2f6ce5f0881c96f9e1fadfa3d68aacaabf1a39b1186a4ab87161bb616611c868001db0f6576dc3ff3efd56e4998d25edf06b6cb7c71b1fbeae8b8aa509fbf9ac60f0087577807b7c14e9a99a2399da934a094f88ed793c81849f75dbb3ef06d2da7f93c97d0fe0c0140411190374621065781a8e320869875b98fc9cfce88f95950ec6cfa27eb5c6cbee20dd6c9e53d40595a20d12e5d10477cacfb200babcbb692a29a0ce5a5aa9a7bc13f390cc60faf95cf5e15e2c86e83727773120570438465b7ca6112b0faf78bb9ab4dfcbe9bdb62da0e7815dd3eee8cd46f54fbd35fc26b6c42531c6b72c5e22fd6ae9528e6380c21b7827b268714e54212b7924522210b4c739b7c4b430decf45e9c9bf36e0afb34e7ef8c33d779153a86c3623db655fc5923f68b5e1360125742da6550724cf5ef6fdd82e85f4bca864597bd817501248824bb538f142dcdeb818ebaecb11823e5e0a254e2d034c45dcda5b35afd33d39d74d6a49a44403d9315fa4a94256cd4f0b0cfa3f780593afed1e34df9e175dd46fce4aa41cc72f8b027158fb7178316be463961b976afffdde30c88dad39a11d3822066d4b2b6f66baf27816c9fb1e1ab165496ac26c20fa5777878a247eee6c6d24d91c1e2db08c8b3617fcf83f7ef709e669877aef0aeea8093d9edb00540e4e1bf37e3d129a987448ade80741c478925a6308e1530a03108a1d7363837b7f1b1d2c0f6814459ffd0fe2ef8e068b09c75cbc79b455d5e9214e729952471b92a39e0ce2d09769cdce211ebdbd28772d2833d05d5b3ab9bb12608ecb6169e75bf472402b877b292076a23e5005ab585c7d350f2c0e3c66bc9b27c1cce82ea82aa1749f5ad27df6ca476651ba346f38b1c5b62fc1b6bf4025fcf9f7558ff09ec51aeb39b569e2505320b8672353b10eb3c6aaa9c3b5a3c0c8447ad7b83773b1b44fede6c43ce48f54a9ff2824daf641c293ac76b2e0a51f2275beb85206b7d159f76ec6298467ac8c0fbcebfc7cb5826ce9ae251c9aa74cfad3fd7b8aa0f4121a35efb56a46e6dc61b73fcb11c436ad1dbca8fa6dcfa193fd5aba348d29b35d6b60e96a1b13e0038b86fba4fbf5f2cdf0042bda807722bfaf6994c8df1a9da14f8f86063ffc8f6fd9b5d558a9c6dc313953c7964920ceff42d117e832a21e8e3eda80d94ea989b0de3c9217ae4f9b7e4806c1493875c820a8e0d387d893daeed36203f9a3110a9acac3ecadbab0e5c42a25fe635a56f70abc1fad3dcc6ca4545cf9bff32c8ab69a277b6f8d570866eb5b70f8bc2b03f1d5bb96ea72cbe5e31b2dacb92c5ddfb045cd4aabe2bd39a28bb6c87b9cc6bb72f9e9a5c48e99d6cde70943d6407930df299f79851eef0a8c777f9f97d00fec9eb9041d47ae746e4ec87816d09f0865d9f698f0c251e883cb380eca910f7eb99866ee2c83c19e5f8aa895ae53bfe5dd5ad001971c6771e4150ee1710ea9910207c0774b5df70738549e97ad4f39e7de4650ec2f9f479c5c962190240876e057011f70c21ab');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 8, '9fcaf2a01c1461', 1799493266109, '{"outcome" : true, "topics" : "YVLLgtFNYkFkkCoh"}', '2027-01-09 11:14:26.350396+00', NULL, '\x6152cb82d14d624164902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 9, '9fcaf2a01c1461', 1799493266385, '[]', '2027-01-09 11:14:26.40726+00', NULL, '\x800b113d1e6f849e6968b408f061e5b28766d52417d9c8b560def823c90291f9be05a16f270cf0d5500bc043ce6f55e0b9686576206134cc5766045ac7d919cbb0de295dd019a0b8a71e902e3e17c1944910f102d77464a1a0735437397a058d4e7d351bdec2288aa9c5181cfb34f37b8c33c3ed153a9257623da2c1fc5937628b5e07f41257564e655066d8f5ef7b4982e84bdfe22fc23a9528f2ac0c21a3167b269380e5420623924536b50b4c670f7c4b5799ecf44a089bf37a9ead6e54fdda69646b436035d134670547aa0390e4dd04a072440df1c8330ac15ea3b5dccfd4b2ec59b47565bcc372552a5a7b04902d7c3406b318a1a5c41f91335d16c0892a11f01fbaaeed8ecda9dd189f58367fe85f06e971565753065167c59835f266ef32c2f0763b934a013ca3dc9183be4de6848edb8643073ef14437a8684d66121f4a5684812ec327f629f3b16f20a20b1827929d88988f0cff9fbf9a01db1bf176dc2b67efd57add98d24a4b06b6dfe871b1ef7ee8b8bec49fbf8e520f0093c37807a35518c02ab06fc71a26f6ce4b9c81c97b0a1fadeea968aade3ff1a38f8586a4bf13161ba282611c9214cc4d877cbb4ab7ea2243e6505544d6c6cb204365bc2773f3252e2249522912dfc2960f4eb5913fd8d556b63da25186ab3b58d7114c5fe787d23b7224a53c42b23c3513084b32239edb8d3e0fac8a0e99fe7be5fe897cd568107584d26772b444f91621e78e111171171840cb601f705df0a06dcc87a75d5ae760d4bf9067e429096eb5937e698505e00d10a6970a20300e03718a7904411ce9bb5c8d9ebc6c1ba8214278df2672ee462f2354312813c2af4c8661d84bb6f74142e74d3645d7dba6faca4ad1fdfadcb13a7339c63d43af5f34121528332283b657b720c15087b65859d60c2f5ee69abfe1fb0bc8e6cb9d9a1720faed10106c741941d6031e71409d7ae4e3ea7dd475737485cf0473b55994cca8c8e3cb985e830c11bbf40b212d6d0270971a0540018461d5a2f366e5346a6fb48e1d6884188dd79989fad0a91f04940d7473933de2ea9a6c589d9d5cce03f9c96d74fef9fbedf7a8419af098d70a4f85467d48b5d01d8f3c356a880ca3f3815d1984866d8f1ae2f82c6de5c8baf4ec990083eba9961354b40764538491cd8fed4bba88dddd23818c675486bcf1cae22952bde519c424ec487e53eb78e8c3546579b45355efd494dc0aa393ec9c3a9abd264d9d8db0d3f91813a4fe28853df7793f4af049a9da4f5438ad4864aeffb98fc988bebf5f11b7eee566b0de73f8d44bd08fd37b4616da2afc61dd1a6af16207fb8665376de6a2be8891a58e1e08acdfa47fabef32e1cf7a9196c84a070fc11bbd78c62b2be87936ba9f7e062ca9e3284fdee418d947ed496330ea79f5ae8eec56d989dcc040808d7a3787bdeca738a07dd03f90ebb0f8190ec7ff29985ef6782229f148b4b795dd17c092ed81599bbc3b2e9c8cadbe23913cc924a1aa9bd54acdecd27a5b75db2be102dc1b779cb88ed4ebbfbe4272b6eff805b1df6e950ec2ffe209f26982ce7b8cf5c94b1a6cc01aa01bc72a3685a3bf95f2a48f036baddeb91caaee2f8c15f3befb12c32805566743725157d5eb58066f9c5f36f9023ba35a753c93ccec35c2769b32f2e00b8def717c8adfe71c4d56026b4a6694f243372e854407b81b20921b6c27a28df52ef3378229c3a11296de306591eea6');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 10, '9fcaf2a01c1461', 1799493266538, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gR7PvKJkT03M"}', '2027-01-09 11:14:26.539462+00', NULL, '\xf16f777938961f28de2b1f35eac4b6fba835ba811ecfbca2644f4dcc');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 11, '9fcaf2a01c1461', 1799493266583, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.585067+00', NULL, '\x1b88612938961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 12, '9fcaf2a01c1461', 1799493266625, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.626652+00', NULL, '\xa5c046e438961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 13, '9fcaf2a01c1461', 1799493266659, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.661843+00', NULL, '\xb85f816338961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 14, '9fcaf2a01c1461', 1799493266687, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.693204+00', NULL, '\x010b506538961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 15, '9fcaf2a01c1461', 1799493266715, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.71704+00', NULL, '\x6eace77238961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'j2Vn7JZdtI-13uWb', 16, '9fcaf2a01c1461', 1799493266741, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:26.74301+00', NULL, '\x733320f538961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'RNn6ja6vts-hiUhG', 1, '9fcaf2a01c1461', 0, '2', '2027-01-09 11:14:29.41563+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'RNn6ja6vts-hiUhG', 2, '9fcaf2a01c1461', 0, '3', '2027-01-09 11:14:29.455508+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'RNn6ja6vts-hiUhG', 3, '9fcaf2a01c1461', 1799493269575, '{"outcome" : [], "topics" : "OJYfKN4rHzXRTWJB6sS2+6g1uoE0AachYVLLgmRPTczsswmohSG/u2SQKiE="}', '2027-01-09 11:14:29.583307+00', NULL, '\xa5c046e438961f28de2b1f35d14d6241eac4b6fba835ba813401a7216152cb82644f4dccecb309a88521bfbb64902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'RNn6ja6vts-hiUhG', 4, '9fcaf2a01c1461', 1799493269621, '{"outcome" : [], "topics" : "0U1iQWFSy4JkkCoh"}', '2027-01-09 11:14:29.62335+00', NULL, '\x608e0db9d14d62416152cb8264902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'RNn6ja6vts-hiUhG', 5, '9fcaf2a01c1461', 1799493269644, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:29.645961+00', NULL, '\xb85f816338961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 1, '9fcaf2a01c1461', 0, '2', '2027-01-09 11:14:32.113007+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 2, '9fcaf2a01c1461', 0, '3', '2027-01-09 11:14:32.146184+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 3, '9fcaf2a01c1461', 1799493272225, '[]', '2027-01-09 11:14:32.265149+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 4, '9fcaf2a01c1461', 1799493272321, '{"outcome" : [], "topics" : "OJYfKN4rHzXRTWJB6sS2+6g1uoE0AachYVLLgmRPTczsswmohSG/u2SQKiE="}', '2027-01-09 11:14:32.324455+00', NULL, '\x6eace77238961f28de2b1f35d14d6241eac4b6fba835ba813401a7216152cb82644f4dccecb309a88521bfbb64902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 5, '9fcaf2a01c1461', 1799493272363, '{"outcome" : [], "topics" : "0U1iQWFSy4JkkCoh"}', '2027-01-09 11:14:32.365462+00', NULL, '\x1ffe8333d14d62416152cb8264902a21');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 6, '9fcaf2a01c1461', 1799493272385, '{"outcome" : [], "topics" : "OJYfKN4rHzXqxLb7qDW6gTQBpyFkT03M7LMJqIUhv7s="}', '2027-01-09 11:14:32.388211+00', NULL, '\x733320f538961f28de2b1f35eac4b6fba835ba813401a721644f4dccecb309a88521bfbb');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 7, '9fcaf2a01c1461', 1799493272385, '{"outcome" : true, "topics" : "KfpuQQ=="}', '2027-01-09 11:14:32.479335+00', NULL, '\x29fa6e41');
INSERT INTO quorate.actor_commits VALUES (1, 'cKVzqSQSjAe5O4FR', 8, '9fcaf2a01c1461', 1799493272385, '{"outcome" : true, "topics" : "KfpuQQ=="}', '2027-01-09 11:14:33.116187+00', NULL, '\x29fa6e41');
INSERT INTO quorate.actor_defaults VALUES (0, 0, '\x0003079ff19889fb', 0, '\x', NULL);
INSERT INTO quorate.actor_defaults VALUES (1, 0, '\x', 0, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (-1, 0, '\x', 1799493264677, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\x458a4770df2b51b57769fc806cab05bdaf02acce2edd42b90b6dd55dee1ea038', 1, '\x647565', '\xc0');
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\xedb465624291e4053c6c5ea4b7eb320dec773e10a57d26b95dcf0564f8e310f8', 1, '\x6e6f7465', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\x4c1029697ee358715d3a14a2add817c4b01651440de808371f78165ac90dc581', 1, '\x6f776e6572', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\x5a8460f6b1bf96a87116e44e3dc74ef825d068d893516128e0fcbe4e646bc06d', 1, '\x72616e6b', '\x00');
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\x978c2f8941354cf552831bb8b5b648bb3748e83f5d0a69e3301569af01e1de93', 1, '\x74616773', '\x90');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\x458a4770df2b51b57769fc806cab05bdaf02acce2edd42b90b6dd55dee1ea038', 1, '\x647565', '\xc0');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\xedb465624291e4053c6c5ea4b7eb320dec773e10a57d26b95dcf0564f8e310f8', 1, '\x6e6f7465', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\x4c1029697ee358715d3a14a2add817c4b01651440de808371f78165ac90dc581', 1, '\x6f776e6572', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\x5a8460f6b1bf96a87116e44e3dc74ef825d068d893516128e0fcbe4e646bc06d', 1, '\x72616e6b', '\x00');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\x978c2f8941354cf552831bb8b5b648bb3748e83f5d0a69e3301569af01e1de93', 1, '\x74616773', '\x90');
INSERT INTO quorate.actor_defaults VALUES (2, -1, '\x1adfc15b7ed6ef940c9ce97685317a6789daec97490ccad9cfb7a8e1cb898d05', 1, '\x37663335666133396436623331366633', '\x0000000000000000');
INSERT INTO quorate.actor_defaults VALUES (2, -1, '\x816eda4e4699a79c23d6e1023c07c5dfdc5a38295afadbea556edf64265057c6', 1, '\x33383934323330646236646132353338', '\x0000000000000000');
INSERT INTO quorate.actor_defaults VALUES (2, -1, '\xc2bc9387a269194c2c91dae450e691d6431d452436374e47355e892ae65ebb09', 1, '\x66646233363234636663386232653735', '\x0000000000000000');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\x458a4770df2b51b57769fc806cab05bdaf02acce2edd42b90b6dd55dee1ea038', 1, '\x647565', '\xc0');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\xe3456bc1f4d270f4a97933758645fdc21e39642b31ca343c1818f7972ac27906', 1, '\x6c656164', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\xedb465624291e4053c6c5ea4b7eb320dec773e10a57d26b95dcf0564f8e310f8', 1, '\x6e6f7465', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\x4c1029697ee358715d3a14a2add817c4b01651440de808371f78165ac90dc581', 1, '\x6f776e6572', '\xa0');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\x5a8460f6b1bf96a87116e44e3dc74ef825d068d893516128e0fcbe4e646bc06d', 1, '\x72616e6b', '\x00');
INSERT INTO quorate.actor_defaults VALUES (3, 1, '\x978c2f8941354cf552831bb8b5b648bb3748e83f5d0a69e3301569af01e1de93', 1, '\x74616773', '\x90');
INSERT INTO quorate.actor_defaults VALUES (3, -1, '\xcfffaeeb75e05c8d5bb1c66612eb5d4fc0ea9b43551164e325fa91b76e818a50', 1, '\x36663761343434393061383932393461', '\x0000000100000000');
INSERT INTO quorate.actor_entries VALUES (0, 1, '\x', '\x');
INSERT INTO quorate.actor_entries VALUES (0, -1, '\x', '\x31373939343933323634363737');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x007f35fa39d6b316f3', '\x0100000000000000000000000088a5726f756e6400a466726f6da0ac7573656444656661756c747390aa6f70656e65645769746800ab756e75736564486f75727300ab636f756e74656441744d7300a46e616d65a762794f776e6572a6736563726574d92464636437663331352d363731622d346336392d626535382d333431646664623231363962');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x003894230db6da2538', '\x0100000000000000000000000088a5726f756e6400a466726f6da0ac7573656444656661756c747390aa6f70656e65645769746800ab756e75736564486f75727300ab636f756e74656441744d7300a46e616d65a56279447565a6736563726574d92464333639663539632d633133342d346634332d616131622d343765376366366263396161');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x00fdb3624cfc8b2e75', '\x0100000000000000000000000088a5726f756e6400a466726f6da0ac7573656444656661756c747390aa6f70656e65645769746800ab756e75736564486f75727300ab636f756e74656441744d7300a46e616d65a56279546167a6736563726574d92431346261373633632d656431382d343561312d386435392d323731346233643939323536');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538650004666972737400', '\x6669727374');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538616669727374', '\x010000070466697273740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f365046164610003800000000000000004666972737400', '\x6669727374');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f3616669727374', '\x050461646100000903800000000000000000070466697273740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e75616669727374', '\x000903800000000000000000070466697273740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538650004736e617073686f742d6b65707400', '\x736e617073686f742d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da253861736e617073686f742d6b657074', '\x0100000f04736e617073686f742d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f365046164610003bff000000000000004736e617073686f742d6b65707400', '\x736e617073686f742d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f361736e617073686f742d6b657074', '\x050461646100000903bff0000000000000000f04736e617073686f742d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e756504780003bff000000000000004736e617073686f742d6b65707400', '\x736e617073686f742d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e7561736e617073686f742d6b657074', '\x03047800000903bff0000000000000000f04736e617073686f742d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da25386500046c6f672d6b65707400', '\x6c6f672d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538616c6f672d6b657074', '\x0100000a046c6f672d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f365046164610003bff0000000000000046c6f672d6b65707400', '\x6c6f672d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f3616c6f672d6b657074', '\x050461646100000903bff0000000000000000a046c6f672d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e756504780003bff0000000000000046c6f672d6b65707400', '\x6c6f672d6b657074');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e75616c6f672d6b657074', '\x03047800000903bff0000000000000000a046c6f672d6b6570740000');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da253873736e617073686f742d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f373736e617073686f742d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e7573736e617073686f742d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da253873736e617073686f742d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f373736e617073686f742d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e7573736e617073686f742d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538736c6f672d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f3736c6f672d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e75736c6f672d6368616e676564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x013894230db6da2538736c6f672d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x017f35fa39d6b316f3736c6f672d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 2, '\x01fdb3624cfc8b2e75736c6f672d6164646564', '\x');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743000', '\x7430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617430', '\x05046164610000040474300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743100', '\x7431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617431', '\x05046164610000040474310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313000', '\x743130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743130', '\x0504616461000005047431300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303000', '\x74313030');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313030', '\x050461646100000604743130300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303100', '\x74313031');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313031', '\x050461646100000604743130310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303200', '\x74313032');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313032', '\x050461646100000604743130320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303300', '\x74313033');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313033', '\x050461646100000604743130330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303400', '\x74313034');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313034', '\x050461646100000604743130340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303500', '\x74313035');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313035', '\x050461646100000604743130350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303600', '\x74313036');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313036', '\x050461646100000604743130360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303700', '\x74313037');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313037', '\x050461646100000604743130370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303800', '\x74313038');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313038', '\x050461646100000604743130380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431303900', '\x74313039');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313039', '\x050461646100000604743130390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313100', '\x743131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743131', '\x0504616461000005047431310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x006f7a44490a89294a', '\x0000000001000002000000000088a5726f756e6400a466726f6da3743536ac7573656444656661756c7473919300a46c656164b041354a4e794b42673368324d4777514eaa6f70656e65645769746801ab756e75736564486f75727300ab636f756e74656441744d7300a46e616d65a662794c656164a6736563726574d92439376135656664372d306334642d346136382d383431382d393034663735623138333932');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313000', '\x74313130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313130', '\x050461646100000604743131300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313100', '\x74313131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313131', '\x050461646100000604743131310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313200', '\x74313132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313132', '\x050461646100000604743131320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313300', '\x74313133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313133', '\x050461646100000604743131330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313400', '\x74313134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313134', '\x050461646100000604743131340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313500', '\x74313135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313135', '\x050461646100000604743131350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313600', '\x74313136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313136', '\x050461646100000604743131360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313700', '\x74313137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313137', '\x050461646100000604743131370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313800', '\x74313138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313138', '\x050461646100000604743131380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431313900', '\x74313139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313139', '\x050461646100000604743131390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313200', '\x743132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743132', '\x0504616461000005047431320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323000', '\x74313230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313230', '\x050461646100000604743132300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323100', '\x74313231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313231', '\x050461646100000604743132310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323200', '\x74313232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313232', '\x050461646100000604743132320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323300', '\x74313233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313233', '\x050461646100000604743132330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323400', '\x74313234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313234', '\x050461646100000604743132340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323500', '\x74313235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313235', '\x050461646100000604743132350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323600', '\x74313236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313236', '\x050461646100000604743132360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323700', '\x74313237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313237', '\x050461646100000604743132370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323800', '\x74313238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313238', '\x050461646100000604743132380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431323900', '\x74313239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313239', '\x050461646100000604743132390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313300', '\x743133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743133', '\x0504616461000005047431330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333000', '\x74313330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313330', '\x050461646100000604743133300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333100', '\x74313331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313331', '\x050461646100000604743133310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333200', '\x74313332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313332', '\x050461646100000604743133320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333300', '\x74313333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313333', '\x050461646100000604743133330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333400', '\x74313334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313334', '\x050461646100000604743133340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333500', '\x74313335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313335', '\x050461646100000604743133350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333600', '\x74313336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313336', '\x050461646100000604743133360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333700', '\x74313337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313337', '\x050461646100000604743133370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333800', '\x74313338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313338', '\x050461646100000604743133380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431333900', '\x74313339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313339', '\x050461646100000604743133390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313400', '\x743134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743134', '\x0504616461000005047431340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343000', '\x74313430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313430', '\x050461646100000604743134300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343100', '\x74313431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313431', '\x050461646100000604743134310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343200', '\x74313432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313432', '\x050461646100000604743134320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343300', '\x74313433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313433', '\x050461646100000604743134330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343400', '\x74313434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313434', '\x050461646100000604743134340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343500', '\x74313435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313435', '\x050461646100000604743134350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343600', '\x74313436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313436', '\x050461646100000604743134360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343700', '\x74313437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313437', '\x050461646100000604743134370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343800', '\x74313438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313438', '\x050461646100000604743134380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431343900', '\x74313439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313439', '\x050461646100000604743134390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313500', '\x743135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743135', '\x0504616461000005047431350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353000', '\x74313530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313530', '\x050461646100000604743135300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353100', '\x74313531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313531', '\x050461646100000604743135310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353200', '\x74313532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313532', '\x050461646100000604743135320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353300', '\x74313533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313533', '\x050461646100000604743135330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353400', '\x74313534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313534', '\x050461646100000604743135340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353500', '\x74313535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313535', '\x050461646100000604743135350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353600', '\x74313536');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313536', '\x050461646100000604743135360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353700', '\x74313537');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313537', '\x050461646100000604743135370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353800', '\x74313538');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313538', '\x050461646100000604743135380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431353900', '\x74313539');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313539', '\x050461646100000604743135390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313600', '\x743136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743136', '\x0504616461000005047431360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363000', '\x74313630');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313630', '\x050461646100000604743136300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363100', '\x74313631');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313631', '\x050461646100000604743136310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363200', '\x74313632');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313632', '\x050461646100000604743136320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363300', '\x74313633');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313633', '\x050461646100000604743136330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363400', '\x74313634');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313634', '\x050461646100000604743136340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363500', '\x74313635');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313635', '\x050461646100000604743136350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363600', '\x74313636');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313636', '\x050461646100000604743136360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363700', '\x74313637');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313637', '\x050461646100000604743136370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363800', '\x74313638');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313638', '\x050461646100000604743136380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431363900', '\x74313639');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313639', '\x050461646100000604743136390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313700', '\x743137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743137', '\x0504616461000005047431370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373000', '\x74313730');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313730', '\x050461646100000604743137300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373100', '\x74313731');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313731', '\x050461646100000604743137310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373200', '\x74313732');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313732', '\x050461646100000604743137320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373300', '\x74313733');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313733', '\x050461646100000604743137330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373400', '\x74313734');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313734', '\x050461646100000604743137340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373500', '\x74313735');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313735', '\x050461646100000604743137350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373600', '\x74313736');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313736', '\x050461646100000604743137360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373700', '\x74313737');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313737', '\x050461646100000604743137370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373800', '\x74313738');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313738', '\x050461646100000604743137380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431373900', '\x74313739');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313739', '\x050461646100000604743137390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313800', '\x743138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743138', '\x0504616461000005047431380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383000', '\x74313830');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313830', '\x050461646100000604743138300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383100', '\x74313831');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313831', '\x050461646100000604743138310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383200', '\x74313832');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313832', '\x050461646100000604743138320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383300', '\x74313833');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313833', '\x050461646100000604743138330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383400', '\x74313834');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313834', '\x050461646100000604743138340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383500', '\x74313835');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313835', '\x050461646100000604743138350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383600', '\x74313836');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313836', '\x050461646100000604743138360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383700', '\x74313837');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313837', '\x050461646100000604743138370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383800', '\x74313838');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313838', '\x050461646100000604743138380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431383900', '\x74313839');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313839', '\x050461646100000604743138390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474313900', '\x743139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743139', '\x0504616461000005047431390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393000', '\x74313930');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313930', '\x050461646100000604743139300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393100', '\x74313931');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313931', '\x050461646100000604743139310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393200', '\x74313932');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313932', '\x050461646100000604743139320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393300', '\x74313933');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313933', '\x050461646100000604743139330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393400', '\x74313934');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313934', '\x050461646100000604743139340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393500', '\x74313935');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313935', '\x050461646100000604743139350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393600', '\x74313936');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313936', '\x050461646100000604743139360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393700', '\x74313937');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313937', '\x050461646100000604743139370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393800', '\x74313938');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313938', '\x050461646100000604743139380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047431393900', '\x74313939');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174313939', '\x050461646100000604743139390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743200', '\x7432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617432', '\x05046164610000040474320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323000', '\x743230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743230', '\x0504616461000005047432300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303000', '\x74323030');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323030', '\x050461646100000604743230300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303100', '\x74323031');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323031', '\x050461646100000604743230310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303200', '\x74323032');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323032', '\x050461646100000604743230320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303300', '\x74323033');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323033', '\x050461646100000604743230330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303400', '\x74323034');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323034', '\x050461646100000604743230340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303500', '\x74323035');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323035', '\x050461646100000604743230350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303600', '\x74323036');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323036', '\x050461646100000604743230360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303700', '\x74323037');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323037', '\x050461646100000604743230370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303800', '\x74323038');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323038', '\x050461646100000604743230380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432303900', '\x74323039');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323039', '\x050461646100000604743230390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323100', '\x743231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743231', '\x0504616461000005047432310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313000', '\x74323130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323130', '\x050461646100000604743231300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313100', '\x74323131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323131', '\x050461646100000604743231310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313200', '\x74323132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323132', '\x050461646100000604743231320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313300', '\x74323133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323133', '\x050461646100000604743231330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313400', '\x74323134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323134', '\x050461646100000604743231340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313500', '\x74323135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323135', '\x050461646100000604743231350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313600', '\x74323136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323136', '\x050461646100000604743231360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313700', '\x74323137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323137', '\x050461646100000604743231370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313800', '\x74323138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323138', '\x050461646100000604743231380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432313900', '\x74323139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323139', '\x050461646100000604743231390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323200', '\x743232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743232', '\x0504616461000005047432320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323000', '\x74323230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323230', '\x050461646100000604743232300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323100', '\x74323231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323231', '\x050461646100000604743232310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323200', '\x74323232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323232', '\x050461646100000604743232320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323300', '\x74323233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323233', '\x050461646100000604743232330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323400', '\x74323234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323234', '\x050461646100000604743232340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323500', '\x74323235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323235', '\x050461646100000604743232350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323600', '\x74323236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323236', '\x050461646100000604743232360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323700', '\x74323237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323237', '\x050461646100000604743232370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323800', '\x74323238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323238', '\x050461646100000604743232380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432323900', '\x74323239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323239', '\x050461646100000604743232390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323300', '\x743233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743233', '\x0504616461000005047432330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333000', '\x74323330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323330', '\x050461646100000604743233300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333100', '\x74323331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323331', '\x050461646100000604743233310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333200', '\x74323332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323332', '\x050461646100000604743233320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333300', '\x74323333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323333', '\x050461646100000604743233330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333400', '\x74323334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323334', '\x050461646100000604743233340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333500', '\x74323335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323335', '\x050461646100000604743233350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333600', '\x74323336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323336', '\x050461646100000604743233360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333700', '\x74323337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323337', '\x050461646100000604743233370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333800', '\x74323338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323338', '\x050461646100000604743233380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432333900', '\x74323339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323339', '\x050461646100000604743233390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323400', '\x743234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743234', '\x0504616461000005047432340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343000', '\x74323430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323430', '\x050461646100000604743234300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343100', '\x74323431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323431', '\x050461646100000604743234310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343200', '\x74323432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323432', '\x050461646100000604743234320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343300', '\x74323433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323433', '\x050461646100000604743234330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343400', '\x74323434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323434', '\x050461646100000604743234340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343500', '\x74323435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323435', '\x050461646100000604743234350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343600', '\x74323436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323436', '\x050461646100000604743234360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343700', '\x74323437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323437', '\x050461646100000604743234370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343800', '\x74323438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323438', '\x050461646100000604743234380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432343900', '\x74323439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323439', '\x050461646100000604743234390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323500', '\x743235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743235', '\x0504616461000005047432350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353000', '\x74323530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323530', '\x050461646100000604743235300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353100', '\x74323531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323531', '\x050461646100000604743235310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353200', '\x74323532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323532', '\x050461646100000604743235320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353300', '\x74323533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323533', '\x050461646100000604743235330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353400', '\x74323534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323534', '\x050461646100000604743235340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353500', '\x74323535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323535', '\x050461646100000604743235350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353600', '\x74323536');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323536', '\x050461646100000604743235360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353700', '\x74323537');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323537', '\x050461646100000604743235370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353800', '\x74323538');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323538', '\x050461646100000604743235380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432353900', '\x74323539');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323539', '\x050461646100000604743235390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323600', '\x743236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743236', '\x0504616461000005047432360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363000', '\x74323630');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323630', '\x050461646100000604743236300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363100', '\x74323631');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323631', '\x050461646100000604743236310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363200', '\x74323632');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323632', '\x050461646100000604743236320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363300', '\x74323633');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323633', '\x050461646100000604743236330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363400', '\x74323634');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323634', '\x050461646100000604743236340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363500', '\x74323635');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323635', '\x050461646100000604743236350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363600', '\x74323636');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323636', '\x050461646100000604743236360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363700', '\x74323637');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323637', '\x050461646100000604743236370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363800', '\x74323638');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323638', '\x050461646100000604743236380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432363900', '\x74323639');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323639', '\x050461646100000604743236390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323700', '\x743237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743237', '\x0504616461000005047432370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373000', '\x74323730');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323730', '\x050461646100000604743237300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373100', '\x74323731');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323731', '\x050461646100000604743237310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373200', '\x74323732');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323732', '\x050461646100000604743237320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373300', '\x74323733');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323733', '\x050461646100000604743237330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373400', '\x74323734');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323734', '\x050461646100000604743237340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373500', '\x74323735');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323735', '\x050461646100000604743237350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373600', '\x74323736');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323736', '\x050461646100000604743237360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373700', '\x74323737');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323737', '\x050461646100000604743237370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373800', '\x74323738');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323738', '\x050461646100000604743237380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432373900', '\x74323739');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323739', '\x050461646100000604743237390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323800', '\x743238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743238', '\x0504616461000005047432380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383000', '\x74323830');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323830', '\x050461646100000604743238300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383100', '\x74323831');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323831', '\x050461646100000604743238310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383200', '\x74323832');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323832', '\x050461646100000604743238320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383300', '\x74323833');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323833', '\x050461646100000604743238330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383400', '\x74323834');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323834', '\x050461646100000604743238340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383500', '\x74323835');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323835', '\x050461646100000604743238350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383600', '\x74323836');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323836', '\x050461646100000604743238360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383700', '\x74323837');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323837', '\x050461646100000604743238370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383800', '\x74323838');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323838', '\x050461646100000604743238380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432383900', '\x74323839');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323839', '\x050461646100000604743238390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474323900', '\x743239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743239', '\x0504616461000005047432390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393000', '\x74323930');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323930', '\x050461646100000604743239300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393100', '\x74323931');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323931', '\x050461646100000604743239310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393200', '\x74323932');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323932', '\x050461646100000604743239320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393300', '\x74323933');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323933', '\x050461646100000604743239330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393400', '\x74323934');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323934', '\x050461646100000604743239340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393500', '\x74323935');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323935', '\x050461646100000604743239350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393600', '\x74323936');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323936', '\x050461646100000604743239360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393700', '\x74323937');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323937', '\x050461646100000604743239370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393800', '\x74323938');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323938', '\x050461646100000604743239380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047432393900', '\x74323939');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174323939', '\x050461646100000604743239390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743300', '\x7433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617433', '\x05046164610000040474330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333000', '\x743330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743330', '\x0504616461000005047433300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303000', '\x74333030');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333030', '\x050461646100000604743330300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303100', '\x74333031');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333031', '\x050461646100000604743330310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303200', '\x74333032');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333032', '\x050461646100000604743330320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303300', '\x74333033');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333033', '\x050461646100000604743330330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303400', '\x74333034');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333034', '\x050461646100000604743330340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303500', '\x74333035');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333035', '\x050461646100000604743330350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303600', '\x74333036');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333036', '\x050461646100000604743330360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303700', '\x74333037');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333037', '\x050461646100000604743330370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303800', '\x74333038');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333038', '\x050461646100000604743330380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433303900', '\x74333039');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333039', '\x050461646100000604743330390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333100', '\x743331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743331', '\x0504616461000005047433310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313000', '\x74333130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333130', '\x050461646100000604743331300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313100', '\x74333131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333131', '\x050461646100000604743331310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313200', '\x74333132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333132', '\x050461646100000604743331320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313300', '\x74333133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333133', '\x050461646100000604743331330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313400', '\x74333134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333134', '\x050461646100000604743331340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313500', '\x74333135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333135', '\x050461646100000604743331350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313600', '\x74333136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333136', '\x050461646100000604743331360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313700', '\x74333137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333137', '\x050461646100000604743331370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313800', '\x74333138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333138', '\x050461646100000604743331380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433313900', '\x74333139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333139', '\x050461646100000604743331390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333200', '\x743332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743332', '\x0504616461000005047433320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323000', '\x74333230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333230', '\x050461646100000604743332300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323100', '\x74333231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333231', '\x050461646100000604743332310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323200', '\x74333232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333232', '\x050461646100000604743332320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323300', '\x74333233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333233', '\x050461646100000604743332330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323400', '\x74333234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333234', '\x050461646100000604743332340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323500', '\x74333235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333235', '\x050461646100000604743332350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323600', '\x74333236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333236', '\x050461646100000604743332360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323700', '\x74333237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333237', '\x050461646100000604743332370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323800', '\x74333238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333238', '\x050461646100000604743332380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433323900', '\x74333239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333239', '\x050461646100000604743332390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333300', '\x743333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743333', '\x0504616461000005047433330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333000', '\x74333330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333330', '\x050461646100000604743333300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333100', '\x74333331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333331', '\x050461646100000604743333310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333200', '\x74333332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333332', '\x050461646100000604743333320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333300', '\x74333333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333333', '\x050461646100000604743333330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333400', '\x74333334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333334', '\x050461646100000604743333340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333500', '\x74333335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333335', '\x050461646100000604743333350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333600', '\x74333336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333336', '\x050461646100000604743333360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333700', '\x74333337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333337', '\x050461646100000604743333370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333800', '\x74333338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333338', '\x050461646100000604743333380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433333900', '\x74333339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333339', '\x050461646100000604743333390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333400', '\x743334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743334', '\x0504616461000005047433340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343000', '\x74333430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333430', '\x050461646100000604743334300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343100', '\x74333431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333431', '\x050461646100000604743334310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343200', '\x74333432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333432', '\x050461646100000604743334320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343300', '\x74333433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333433', '\x050461646100000604743334330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343400', '\x74333434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333434', '\x050461646100000604743334340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343500', '\x74333435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333435', '\x050461646100000604743334350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343600', '\x74333436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333436', '\x050461646100000604743334360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343700', '\x74333437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333437', '\x050461646100000604743334370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343800', '\x74333438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333438', '\x050461646100000604743334380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433343900', '\x74333439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333439', '\x050461646100000604743334390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333500', '\x743335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743335', '\x0504616461000005047433350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353000', '\x74333530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333530', '\x050461646100000604743335300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353100', '\x74333531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333531', '\x050461646100000604743335310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353200', '\x74333532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333532', '\x050461646100000604743335320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353300', '\x74333533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333533', '\x050461646100000604743335330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353400', '\x74333534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333534', '\x050461646100000604743335340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353500', '\x74333535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333535', '\x050461646100000604743335350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353600', '\x74333536');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333536', '\x050461646100000604743335360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353700', '\x74333537');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333537', '\x050461646100000604743335370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353800', '\x74333538');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333538', '\x050461646100000604743335380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433353900', '\x74333539');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333539', '\x050461646100000604743335390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333600', '\x743336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743336', '\x0504616461000005047433360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363000', '\x74333630');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333630', '\x050461646100000604743336300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363100', '\x74333631');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333631', '\x050461646100000604743336310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363200', '\x74333632');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333632', '\x050461646100000604743336320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363300', '\x74333633');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333633', '\x050461646100000604743336330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363400', '\x74333634');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333634', '\x050461646100000604743336340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363500', '\x74333635');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333635', '\x050461646100000604743336350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363600', '\x74333636');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333636', '\x050461646100000604743336360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363700', '\x74333637');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333637', '\x050461646100000604743336370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363800', '\x74333638');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333638', '\x050461646100000604743336380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433363900', '\x74333639');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333639', '\x050461646100000604743336390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333700', '\x743337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743337', '\x0504616461000005047433370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373000', '\x74333730');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333730', '\x050461646100000604743337300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373100', '\x74333731');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333731', '\x050461646100000604743337310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373200', '\x74333732');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333732', '\x050461646100000604743337320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373300', '\x74333733');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333733', '\x050461646100000604743337330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373400', '\x74333734');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333734', '\x050461646100000604743337340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373500', '\x74333735');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333735', '\x050461646100000604743337350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373600', '\x74333736');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333736', '\x050461646100000604743337360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373700', '\x74333737');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333737', '\x050461646100000604743337370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373800', '\x74333738');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333738', '\x050461646100000604743337380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433373900', '\x74333739');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333739', '\x050461646100000604743337390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333800', '\x743338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743338', '\x0504616461000005047433380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383000', '\x74333830');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333830', '\x050461646100000604743338300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383100', '\x74333831');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333831', '\x050461646100000604743338310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383200', '\x74333832');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333832', '\x050461646100000604743338320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383300', '\x74333833');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333833', '\x050461646100000604743338330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383400', '\x74333834');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333834', '\x050461646100000604743338340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383500', '\x74333835');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333835', '\x050461646100000604743338350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383600', '\x74333836');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333836', '\x050461646100000604743338360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383700', '\x74333837');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333837', '\x050461646100000604743338370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383800', '\x74333838');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333838', '\x050461646100000604743338380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433383900', '\x74333839');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333839', '\x050461646100000604743338390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474333900', '\x743339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743339', '\x0504616461000005047433390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393000', '\x74333930');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333930', '\x050461646100000604743339300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393100', '\x74333931');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333931', '\x050461646100000604743339310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393200', '\x74333932');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333932', '\x050461646100000604743339320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393300', '\x74333933');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333933', '\x050461646100000604743339330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393400', '\x74333934');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333934', '\x050461646100000604743339340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393500', '\x74333935');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333935', '\x050461646100000604743339350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393600', '\x74333936');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333936', '\x050461646100000604743339360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393700', '\x74333937');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333937', '\x050461646100000604743339370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393800', '\x74333938');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333938', '\x050461646100000604743339380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047433393900', '\x74333939');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174333939', '\x050461646100000604743339390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743400', '\x7434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617434', '\x05046164610000040474340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343000', '\x743430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743430', '\x0504616461000005047434300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303000', '\x74343030');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343030', '\x050461646100000604743430300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303100', '\x74343031');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343031', '\x050461646100000604743430310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303200', '\x74343032');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343032', '\x050461646100000604743430320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303300', '\x74343033');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343033', '\x050461646100000604743430330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303400', '\x74343034');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343034', '\x050461646100000604743430340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303500', '\x74343035');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343035', '\x050461646100000604743430350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303600', '\x74343036');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343036', '\x050461646100000604743430360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303700', '\x74343037');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343037', '\x050461646100000604743430370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303800', '\x74343038');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343038', '\x050461646100000604743430380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434303900', '\x74343039');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343039', '\x050461646100000604743430390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343100', '\x743431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743431', '\x0504616461000005047434310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313000', '\x74343130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343130', '\x050461646100000604743431300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313100', '\x74343131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343131', '\x050461646100000604743431310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313200', '\x74343132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343132', '\x050461646100000604743431320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313300', '\x74343133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343133', '\x050461646100000604743431330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313400', '\x74343134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343134', '\x050461646100000604743431340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313500', '\x74343135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343135', '\x050461646100000604743431350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313600', '\x74343136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343136', '\x050461646100000604743431360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313700', '\x74343137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343137', '\x050461646100000604743431370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313800', '\x74343138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343138', '\x050461646100000604743431380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434313900', '\x74343139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343139', '\x050461646100000604743431390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343200', '\x743432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743432', '\x0504616461000005047434320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323000', '\x74343230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343230', '\x050461646100000604743432300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323100', '\x74343231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343231', '\x050461646100000604743432310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323200', '\x74343232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343232', '\x050461646100000604743432320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323300', '\x74343233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343233', '\x050461646100000604743432330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323400', '\x74343234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343234', '\x050461646100000604743432340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323500', '\x74343235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343235', '\x050461646100000604743432350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323600', '\x74343236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343236', '\x050461646100000604743432360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323700', '\x74343237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343237', '\x050461646100000604743432370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323800', '\x74343238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343238', '\x050461646100000604743432380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434323900', '\x74343239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343239', '\x050461646100000604743432390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343300', '\x743433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743433', '\x0504616461000005047434330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333000', '\x74343330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343330', '\x050461646100000604743433300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333100', '\x74343331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343331', '\x050461646100000604743433310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333200', '\x74343332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343332', '\x050461646100000604743433320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333300', '\x74343333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343333', '\x050461646100000604743433330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333400', '\x74343334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343334', '\x050461646100000604743433340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333500', '\x74343335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343335', '\x050461646100000604743433350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333600', '\x74343336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343336', '\x050461646100000604743433360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333700', '\x74343337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343337', '\x050461646100000604743433370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333800', '\x74343338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343338', '\x050461646100000604743433380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434333900', '\x74343339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343339', '\x050461646100000604743433390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343400', '\x743434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743434', '\x0504616461000005047434340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343000', '\x74343430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343430', '\x050461646100000604743434300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343100', '\x74343431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343431', '\x050461646100000604743434310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343200', '\x74343432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343432', '\x050461646100000604743434320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343300', '\x74343433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343433', '\x050461646100000604743434330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343400', '\x74343434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343434', '\x050461646100000604743434340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343500', '\x74343435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343435', '\x050461646100000604743434350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343600', '\x74343436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343436', '\x050461646100000604743434360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343700', '\x74343437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343437', '\x050461646100000604743434370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343800', '\x74343438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343438', '\x050461646100000604743434380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434343900', '\x74343439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343439', '\x050461646100000604743434390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343500', '\x743435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743435', '\x0504616461000005047434350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353000', '\x74343530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343530', '\x050461646100000604743435300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353100', '\x74343531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343531', '\x050461646100000604743435310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353200', '\x74343532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343532', '\x050461646100000604743435320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353300', '\x74343533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343533', '\x050461646100000604743435330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353400', '\x74343534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343534', '\x050461646100000604743435340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353500', '\x74343535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343535', '\x050461646100000604743435350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353600', '\x74343536');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343536', '\x050461646100000604743435360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353700', '\x74343537');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343537', '\x050461646100000604743435370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353800', '\x74343538');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343538', '\x050461646100000604743435380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434353900', '\x74343539');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343539', '\x050461646100000604743435390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343600', '\x743436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743436', '\x0504616461000005047434360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363000', '\x74343630');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343630', '\x050461646100000604743436300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363100', '\x74343631');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343631', '\x050461646100000604743436310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363200', '\x74343632');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343632', '\x050461646100000604743436320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363300', '\x74343633');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343633', '\x050461646100000604743436330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363400', '\x74343634');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343634', '\x050461646100000604743436340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363500', '\x74343635');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343635', '\x050461646100000604743436350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363600', '\x74343636');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343636', '\x050461646100000604743436360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363700', '\x74343637');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343637', '\x050461646100000604743436370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363800', '\x74343638');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343638', '\x050461646100000604743436380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434363900', '\x74343639');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343639', '\x050461646100000604743436390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343700', '\x743437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743437', '\x0504616461000005047434370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373000', '\x74343730');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343730', '\x050461646100000604743437300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373100', '\x74343731');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343731', '\x050461646100000604743437310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373200', '\x74343732');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343732', '\x050461646100000604743437320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373300', '\x74343733');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343733', '\x050461646100000604743437330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373400', '\x74343734');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343734', '\x050461646100000604743437340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373500', '\x74343735');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343735', '\x050461646100000604743437350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373600', '\x74343736');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343736', '\x050461646100000604743437360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373700', '\x74343737');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343737', '\x050461646100000604743437370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373800', '\x74343738');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343738', '\x050461646100000604743437380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434373900', '\x74343739');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343739', '\x050461646100000604743437390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343800', '\x743438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743438', '\x0504616461000005047434380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383000', '\x74343830');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343830', '\x050461646100000604743438300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383100', '\x74343831');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343831', '\x050461646100000604743438310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383200', '\x74343832');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343832', '\x050461646100000604743438320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383300', '\x74343833');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343833', '\x050461646100000604743438330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383400', '\x74343834');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343834', '\x050461646100000604743438340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383500', '\x74343835');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343835', '\x050461646100000604743438350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383600', '\x74343836');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343836', '\x050461646100000604743438360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383700', '\x74343837');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343837', '\x050461646100000604743438370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383800', '\x74343838');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343838', '\x050461646100000604743438380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434383900', '\x74343839');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343839', '\x050461646100000604743438390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474343900', '\x743439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743439', '\x0504616461000005047434390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393000', '\x74343930');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343930', '\x050461646100000604743439300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393100', '\x74343931');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343931', '\x050461646100000604743439310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393200', '\x74343932');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343932', '\x050461646100000604743439320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393300', '\x74343933');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343933', '\x050461646100000604743439330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393400', '\x74343934');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343934', '\x050461646100000604743439340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393500', '\x74343935');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343935', '\x050461646100000604743439350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393600', '\x74343936');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343936', '\x050461646100000604743439360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393700', '\x74343937');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343937', '\x050461646100000604743439370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393800', '\x74343938');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343938', '\x050461646100000604743439380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047434393900', '\x74343939');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174343939', '\x050461646100000604743439390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a65046164610004743500', '\x7435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a617435', '\x05046164610000040474350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353000', '\x743530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743530', '\x0504616461000005047435300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303000', '\x74353030');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353030', '\x050461646100000604743530300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303100', '\x74353031');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353031', '\x050461646100000604743530310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303200', '\x74353032');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353032', '\x050461646100000604743530320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303300', '\x74353033');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353033', '\x050461646100000604743530330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303400', '\x74353034');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353034', '\x050461646100000604743530340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303500', '\x74353035');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353035', '\x050461646100000604743530350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303600', '\x74353036');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353036', '\x050461646100000604743530360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303700', '\x74353037');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353037', '\x050461646100000604743530370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303800', '\x74353038');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353038', '\x050461646100000604743530380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435303900', '\x74353039');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353039', '\x050461646100000604743530390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353100', '\x743531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743531', '\x0504616461000005047435310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313000', '\x74353130');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353130', '\x050461646100000604743531300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313100', '\x74353131');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353131', '\x050461646100000604743531310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313200', '\x74353132');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353132', '\x050461646100000604743531320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313300', '\x74353133');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353133', '\x050461646100000604743531330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313400', '\x74353134');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353134', '\x050461646100000604743531340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313500', '\x74353135');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353135', '\x050461646100000604743531350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313600', '\x74353136');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353136', '\x050461646100000604743531360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313700', '\x74353137');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353137', '\x050461646100000604743531370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313800', '\x74353138');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353138', '\x050461646100000604743531380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435313900', '\x74353139');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353139', '\x050461646100000604743531390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353200', '\x743532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743532', '\x0504616461000005047435320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323000', '\x74353230');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353230', '\x050461646100000604743532300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323100', '\x74353231');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353231', '\x050461646100000604743532310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323200', '\x74353232');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353232', '\x050461646100000604743532320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323300', '\x74353233');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353233', '\x050461646100000604743532330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323400', '\x74353234');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353234', '\x050461646100000604743532340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323500', '\x74353235');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353235', '\x050461646100000604743532350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323600', '\x74353236');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353236', '\x050461646100000604743532360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323700', '\x74353237');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353237', '\x050461646100000604743532370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323800', '\x74353238');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353238', '\x050461646100000604743532380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435323900', '\x74353239');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353239', '\x050461646100000604743532390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353300', '\x743533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743533', '\x0504616461000005047435330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333000', '\x74353330');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353330', '\x050461646100000604743533300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333100', '\x74353331');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353331', '\x050461646100000604743533310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333200', '\x74353332');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353332', '\x050461646100000604743533320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333300', '\x74353333');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353333', '\x050461646100000604743533330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333400', '\x74353334');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353334', '\x050461646100000604743533340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333500', '\x74353335');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353335', '\x050461646100000604743533350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333600', '\x74353336');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353336', '\x050461646100000604743533360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333700', '\x74353337');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353337', '\x050461646100000604743533370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333800', '\x74353338');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353338', '\x050461646100000604743533380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435333900', '\x74353339');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353339', '\x050461646100000604743533390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353400', '\x743534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743534', '\x0504616461000005047435340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343000', '\x74353430');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353430', '\x050461646100000604743534300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343100', '\x74353431');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353431', '\x050461646100000604743534310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343200', '\x74353432');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353432', '\x050461646100000604743534320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343300', '\x74353433');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353433', '\x050461646100000604743534330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343400', '\x74353434');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353434', '\x050461646100000604743534340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343500', '\x74353435');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353435', '\x050461646100000604743534350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343600', '\x74353436');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353436', '\x050461646100000604743534360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343700', '\x74353437');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353437', '\x050461646100000604743534370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343800', '\x74353438');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353438', '\x050461646100000604743534380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435343900', '\x74353439');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353439', '\x050461646100000604743534390000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6504616461000474353500', '\x743535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a61743535', '\x0504616461000005047435350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353000', '\x74353530');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353530', '\x050461646100000604743535300000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353100', '\x74353531');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353531', '\x050461646100000604743535310000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353200', '\x74353532');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353532', '\x050461646100000604743535320000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353300', '\x74353533');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353533', '\x050461646100000604743535330000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353400', '\x74353534');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353534', '\x050461646100000604743535340000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353500', '\x74353535');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353535', '\x050461646100000604743535350000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353600', '\x74353536');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353536', '\x050461646100000604743535360000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353700', '\x74353537');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353537', '\x050461646100000604743535370000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353800', '\x74353538');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353538', '\x050461646100000604743535380000');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a650461646100047435353900', '\x74353539');
INSERT INTO quorate.actor_entries VALUES (0, 3, '\x016f7a44490a89294a6174353539', '\x050461646100000604743535390000');
INSERT INTO quorate.actor_jobs VALUES (0, 0, 1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 1799493264677, -1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_keys VALUES (NULL, 1, '\x', '\x', '\x');
INSERT INTO quorate.actor_keys VALUES (NULL, -1, '\x', '\x', '\x31373939343933323634363737');
INSERT INTO quorate.actor_kinds VALUES ('Gfjf63Oicdw1UkbB', '', 1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('@rows/-1', '1799493264677', -1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('Gfjf63Oicdw1UkbB', 'stale', 2, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('Gfjf63Oicdw1UkbB', 'scanning', 3, true, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 0, 0, 1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 1799493264677, 0, -1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 0, 1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 1799493264677, -1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_outboxes VALUES (0, 0, 0, 1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799493264677, 0, 0, -1, '', '');
INSERT INTO quorate.actor_states VALUES (0, 0, 0, 1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1799493264677, 0, 0, -1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7430', '\x', '\x85a56f776e6572a0a472616e6b00a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7431', '\x', '\x85a56f776e6572a0a472616e6b01a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7432', '\x', '\x85a56f776e6572a0a472616e6b02a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7433', '\x', '\x85a56f776e6572a0a472616e6b03a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7434', '\x', '\x85a56f776e6572a0a472616e6b04a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7435', '\x', '\x85a56f776e6572a0a472616e6b05a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7436', '\x', '\x85a56f776e6572a0a472616e6b06a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7437', '\x', '\x85a56f776e6572a0a472616e6b07a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7438', '\x', '\x85a56f776e6572a0a472616e6b08a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648054, 696239627188421, 1444619067648054, 3, 0, '\x7439', '\x', '\x85a56f776e6572a0a472616e6b09a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743130', '\x', '\x85a56f776e6572a0a472616e6b0aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313030', '\x', '\x85a56f776e6572a0a472616e6b64a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313031', '\x', '\x85a56f776e6572a0a472616e6b65a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313032', '\x', '\x85a56f776e6572a0a472616e6b66a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313033', '\x', '\x85a56f776e6572a0a472616e6b67a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313034', '\x', '\x85a56f776e6572a0a472616e6b68a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313035', '\x', '\x85a56f776e6572a0a472616e6b69a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313036', '\x', '\x85a56f776e6572a0a472616e6b6aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313037', '\x', '\x85a56f776e6572a0a472616e6b6ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313038', '\x', '\x85a56f776e6572a0a472616e6b6ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313039', '\x', '\x85a56f776e6572a0a472616e6b6da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743131', '\x', '\x85a56f776e6572a0a472616e6b0ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313130', '\x', '\x85a56f776e6572a0a472616e6b6ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313131', '\x', '\x85a56f776e6572a0a472616e6b6fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313132', '\x', '\x85a56f776e6572a0a472616e6b70a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313133', '\x', '\x85a56f776e6572a0a472616e6b71a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313134', '\x', '\x85a56f776e6572a0a472616e6b72a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313135', '\x', '\x85a56f776e6572a0a472616e6b73a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313136', '\x', '\x85a56f776e6572a0a472616e6b74a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313137', '\x', '\x85a56f776e6572a0a472616e6b75a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313138', '\x', '\x85a56f776e6572a0a472616e6b76a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313139', '\x', '\x85a56f776e6572a0a472616e6b77a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743132', '\x', '\x85a56f776e6572a0a472616e6b0ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313230', '\x', '\x85a56f776e6572a0a472616e6b78a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313231', '\x', '\x85a56f776e6572a0a472616e6b79a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313232', '\x', '\x85a56f776e6572a0a472616e6b7aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313233', '\x', '\x85a56f776e6572a0a472616e6b7ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313234', '\x', '\x85a56f776e6572a0a472616e6b7ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313235', '\x', '\x85a56f776e6572a0a472616e6b7da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313236', '\x', '\x85a56f776e6572a0a472616e6b7ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313237', '\x', '\x85a56f776e6572a0a472616e6b7fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313238', '\x', '\x85a56f776e6572a0a472616e6bcc80a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313239', '\x', '\x85a56f776e6572a0a472616e6bcc81a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743133', '\x', '\x85a56f776e6572a0a472616e6b0da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313330', '\x', '\x85a56f776e6572a0a472616e6bcc82a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313331', '\x', '\x85a56f776e6572a0a472616e6bcc83a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313332', '\x', '\x85a56f776e6572a0a472616e6bcc84a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313333', '\x', '\x85a56f776e6572a0a472616e6bcc85a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313334', '\x', '\x85a56f776e6572a0a472616e6bcc86a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313335', '\x', '\x85a56f776e6572a0a472616e6bcc87a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313336', '\x', '\x85a56f776e6572a0a472616e6bcc88a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313337', '\x', '\x85a56f776e6572a0a472616e6bcc89a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313338', '\x', '\x85a56f776e6572a0a472616e6bcc8aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313339', '\x', '\x85a56f776e6572a0a472616e6bcc8ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743134', '\x', '\x85a56f776e6572a0a472616e6b0ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313430', '\x', '\x85a56f776e6572a0a472616e6bcc8ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313431', '\x', '\x85a56f776e6572a0a472616e6bcc8da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313432', '\x', '\x85a56f776e6572a0a472616e6bcc8ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313433', '\x', '\x85a56f776e6572a0a472616e6bcc8fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313434', '\x', '\x85a56f776e6572a0a472616e6bcc90a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313435', '\x', '\x85a56f776e6572a0a472616e6bcc91a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313436', '\x', '\x85a56f776e6572a0a472616e6bcc92a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313437', '\x', '\x85a56f776e6572a0a472616e6bcc93a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313438', '\x', '\x85a56f776e6572a0a472616e6bcc94a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313439', '\x', '\x85a56f776e6572a0a472616e6bcc95a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743135', '\x', '\x85a56f776e6572a0a472616e6b0fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313530', '\x', '\x85a56f776e6572a0a472616e6bcc96a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313531', '\x', '\x85a56f776e6572a0a472616e6bcc97a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313532', '\x', '\x85a56f776e6572a0a472616e6bcc98a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313533', '\x', '\x85a56f776e6572a0a472616e6bcc99a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313534', '\x', '\x85a56f776e6572a0a472616e6bcc9aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313535', '\x', '\x85a56f776e6572a0a472616e6bcc9ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313536', '\x', '\x85a56f776e6572a0a472616e6bcc9ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313537', '\x', '\x85a56f776e6572a0a472616e6bcc9da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313538', '\x', '\x85a56f776e6572a0a472616e6bcc9ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313539', '\x', '\x85a56f776e6572a0a472616e6bcc9fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743136', '\x', '\x85a56f776e6572a0a472616e6b10a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313630', '\x', '\x85a56f776e6572a0a472616e6bcca0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313631', '\x', '\x85a56f776e6572a0a472616e6bcca1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313632', '\x', '\x85a56f776e6572a0a472616e6bcca2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313633', '\x', '\x85a56f776e6572a0a472616e6bcca3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313634', '\x', '\x85a56f776e6572a0a472616e6bcca4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313635', '\x', '\x85a56f776e6572a0a472616e6bcca5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313636', '\x', '\x85a56f776e6572a0a472616e6bcca6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313637', '\x', '\x85a56f776e6572a0a472616e6bcca7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313638', '\x', '\x85a56f776e6572a0a472616e6bcca8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313639', '\x', '\x85a56f776e6572a0a472616e6bcca9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743137', '\x', '\x85a56f776e6572a0a472616e6b11a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313730', '\x', '\x85a56f776e6572a0a472616e6bccaaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313731', '\x', '\x85a56f776e6572a0a472616e6bccaba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313732', '\x', '\x85a56f776e6572a0a472616e6bccaca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313733', '\x', '\x85a56f776e6572a0a472616e6bccada3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313734', '\x', '\x85a56f776e6572a0a472616e6bccaea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313735', '\x', '\x85a56f776e6572a0a472616e6bccafa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313736', '\x', '\x85a56f776e6572a0a472616e6bccb0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313737', '\x', '\x85a56f776e6572a0a472616e6bccb1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313738', '\x', '\x85a56f776e6572a0a472616e6bccb2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313739', '\x', '\x85a56f776e6572a0a472616e6bccb3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743138', '\x', '\x85a56f776e6572a0a472616e6b12a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313830', '\x', '\x85a56f776e6572a0a472616e6bccb4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313831', '\x', '\x85a56f776e6572a0a472616e6bccb5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313832', '\x', '\x85a56f776e6572a0a472616e6bccb6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313833', '\x', '\x85a56f776e6572a0a472616e6bccb7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313834', '\x', '\x85a56f776e6572a0a472616e6bccb8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313835', '\x', '\x85a56f776e6572a0a472616e6bccb9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313836', '\x', '\x85a56f776e6572a0a472616e6bccbaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313837', '\x', '\x85a56f776e6572a0a472616e6bccbba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313838', '\x', '\x85a56f776e6572a0a472616e6bccbca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313839', '\x', '\x85a56f776e6572a0a472616e6bccbda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743139', '\x', '\x85a56f776e6572a0a472616e6b13a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313930', '\x', '\x85a56f776e6572a0a472616e6bccbea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313931', '\x', '\x85a56f776e6572a0a472616e6bccbfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313932', '\x', '\x85a56f776e6572a0a472616e6bccc0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313933', '\x', '\x85a56f776e6572a0a472616e6bccc1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313934', '\x', '\x85a56f776e6572a0a472616e6bccc2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313935', '\x', '\x85a56f776e6572a0a472616e6bccc3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313936', '\x', '\x85a56f776e6572a0a472616e6bccc4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313937', '\x', '\x85a56f776e6572a0a472616e6bccc5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313938', '\x', '\x85a56f776e6572a0a472616e6bccc6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74313939', '\x', '\x85a56f776e6572a0a472616e6bccc7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743230', '\x', '\x85a56f776e6572a0a472616e6b14a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323030', '\x', '\x85a56f776e6572a0a472616e6bccc8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323031', '\x', '\x85a56f776e6572a0a472616e6bccc9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323032', '\x', '\x85a56f776e6572a0a472616e6bcccaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323033', '\x', '\x85a56f776e6572a0a472616e6bcccba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323034', '\x', '\x85a56f776e6572a0a472616e6bcccca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323035', '\x', '\x85a56f776e6572a0a472616e6bcccda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323036', '\x', '\x85a56f776e6572a0a472616e6bcccea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323037', '\x', '\x85a56f776e6572a0a472616e6bcccfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323038', '\x', '\x85a56f776e6572a0a472616e6bccd0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323039', '\x', '\x85a56f776e6572a0a472616e6bccd1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743231', '\x', '\x85a56f776e6572a0a472616e6b15a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323130', '\x', '\x85a56f776e6572a0a472616e6bccd2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323131', '\x', '\x85a56f776e6572a0a472616e6bccd3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323132', '\x', '\x85a56f776e6572a0a472616e6bccd4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323133', '\x', '\x85a56f776e6572a0a472616e6bccd5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323134', '\x', '\x85a56f776e6572a0a472616e6bccd6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323135', '\x', '\x85a56f776e6572a0a472616e6bccd7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323136', '\x', '\x85a56f776e6572a0a472616e6bccd8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323137', '\x', '\x85a56f776e6572a0a472616e6bccd9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323138', '\x', '\x85a56f776e6572a0a472616e6bccdaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323139', '\x', '\x85a56f776e6572a0a472616e6bccdba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743232', '\x', '\x85a56f776e6572a0a472616e6b16a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323230', '\x', '\x85a56f776e6572a0a472616e6bccdca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323231', '\x', '\x85a56f776e6572a0a472616e6bccdda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323232', '\x', '\x85a56f776e6572a0a472616e6bccdea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323233', '\x', '\x85a56f776e6572a0a472616e6bccdfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323234', '\x', '\x85a56f776e6572a0a472616e6bcce0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323235', '\x', '\x85a56f776e6572a0a472616e6bcce1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323236', '\x', '\x85a56f776e6572a0a472616e6bcce2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323237', '\x', '\x85a56f776e6572a0a472616e6bcce3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323238', '\x', '\x85a56f776e6572a0a472616e6bcce4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323239', '\x', '\x85a56f776e6572a0a472616e6bcce5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743233', '\x', '\x85a56f776e6572a0a472616e6b17a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323330', '\x', '\x85a56f776e6572a0a472616e6bcce6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323331', '\x', '\x85a56f776e6572a0a472616e6bcce7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323332', '\x', '\x85a56f776e6572a0a472616e6bcce8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323333', '\x', '\x85a56f776e6572a0a472616e6bcce9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323334', '\x', '\x85a56f776e6572a0a472616e6bcceaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323335', '\x', '\x85a56f776e6572a0a472616e6bcceba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323336', '\x', '\x85a56f776e6572a0a472616e6bcceca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323337', '\x', '\x85a56f776e6572a0a472616e6bcceda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323338', '\x', '\x85a56f776e6572a0a472616e6bcceea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323339', '\x', '\x85a56f776e6572a0a472616e6bccefa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743234', '\x', '\x85a56f776e6572a0a472616e6b18a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323430', '\x', '\x85a56f776e6572a0a472616e6bccf0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323431', '\x', '\x85a56f776e6572a0a472616e6bccf1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323432', '\x', '\x85a56f776e6572a0a472616e6bccf2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323433', '\x', '\x85a56f776e6572a0a472616e6bccf3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323434', '\x', '\x85a56f776e6572a0a472616e6bccf4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323435', '\x', '\x85a56f776e6572a0a472616e6bccf5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323436', '\x', '\x85a56f776e6572a0a472616e6bccf6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323437', '\x', '\x85a56f776e6572a0a472616e6bccf7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323438', '\x', '\x85a56f776e6572a0a472616e6bccf8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323439', '\x', '\x85a56f776e6572a0a472616e6bccf9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743235', '\x', '\x85a56f776e6572a0a472616e6b19a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323530', '\x', '\x85a56f776e6572a0a472616e6bccfaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323531', '\x', '\x85a56f776e6572a0a472616e6bccfba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323532', '\x', '\x85a56f776e6572a0a472616e6bccfca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323533', '\x', '\x85a56f776e6572a0a472616e6bccfda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323534', '\x', '\x85a56f776e6572a0a472616e6bccfea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323535', '\x', '\x85a56f776e6572a0a472616e6bccffa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323536', '\x', '\x85a56f776e6572a0a472616e6bcd0100a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323537', '\x', '\x85a56f776e6572a0a472616e6bcd0101a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323538', '\x', '\x85a56f776e6572a0a472616e6bcd0102a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323539', '\x', '\x85a56f776e6572a0a472616e6bcd0103a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743236', '\x', '\x85a56f776e6572a0a472616e6b1aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323630', '\x', '\x85a56f776e6572a0a472616e6bcd0104a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323631', '\x', '\x85a56f776e6572a0a472616e6bcd0105a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323632', '\x', '\x85a56f776e6572a0a472616e6bcd0106a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323633', '\x', '\x85a56f776e6572a0a472616e6bcd0107a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323634', '\x', '\x85a56f776e6572a0a472616e6bcd0108a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323635', '\x', '\x85a56f776e6572a0a472616e6bcd0109a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323636', '\x', '\x85a56f776e6572a0a472616e6bcd010aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323637', '\x', '\x85a56f776e6572a0a472616e6bcd010ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323638', '\x', '\x85a56f776e6572a0a472616e6bcd010ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323639', '\x', '\x85a56f776e6572a0a472616e6bcd010da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743237', '\x', '\x85a56f776e6572a0a472616e6b1ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323730', '\x', '\x85a56f776e6572a0a472616e6bcd010ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323731', '\x', '\x85a56f776e6572a0a472616e6bcd010fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323732', '\x', '\x85a56f776e6572a0a472616e6bcd0110a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323733', '\x', '\x85a56f776e6572a0a472616e6bcd0111a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323734', '\x', '\x85a56f776e6572a0a472616e6bcd0112a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323735', '\x', '\x85a56f776e6572a0a472616e6bcd0113a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323736', '\x', '\x85a56f776e6572a0a472616e6bcd0114a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323737', '\x', '\x85a56f776e6572a0a472616e6bcd0115a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323738', '\x', '\x85a56f776e6572a0a472616e6bcd0116a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323739', '\x', '\x85a56f776e6572a0a472616e6bcd0117a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743238', '\x', '\x85a56f776e6572a0a472616e6b1ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323830', '\x', '\x85a56f776e6572a0a472616e6bcd0118a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323831', '\x', '\x85a56f776e6572a0a472616e6bcd0119a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323832', '\x', '\x85a56f776e6572a0a472616e6bcd011aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323833', '\x', '\x85a56f776e6572a0a472616e6bcd011ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323834', '\x', '\x85a56f776e6572a0a472616e6bcd011ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323835', '\x', '\x85a56f776e6572a0a472616e6bcd011da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323836', '\x', '\x85a56f776e6572a0a472616e6bcd011ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323837', '\x', '\x85a56f776e6572a0a472616e6bcd011fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323838', '\x', '\x85a56f776e6572a0a472616e6bcd0120a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323839', '\x', '\x85a56f776e6572a0a472616e6bcd0121a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743239', '\x', '\x85a56f776e6572a0a472616e6b1da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323930', '\x', '\x85a56f776e6572a0a472616e6bcd0122a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323931', '\x', '\x85a56f776e6572a0a472616e6bcd0123a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x74323932', '\x', '\x85a56f776e6572a0a472616e6bcd0124a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743330', '\x', '\x85a56f776e6572a0a472616e6b1ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743331', '\x', '\x85a56f776e6572a0a472616e6b1fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743332', '\x', '\x85a56f776e6572a0a472616e6b20a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743333', '\x', '\x85a56f776e6572a0a472616e6b21a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743334', '\x', '\x85a56f776e6572a0a472616e6b22a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743335', '\x', '\x85a56f776e6572a0a472616e6b23a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743336', '\x', '\x85a56f776e6572a0a472616e6b24a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743337', '\x', '\x85a56f776e6572a0a472616e6b25a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743338', '\x', '\x85a56f776e6572a0a472616e6b26a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743339', '\x', '\x85a56f776e6572a0a472616e6b27a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743430', '\x', '\x85a56f776e6572a0a472616e6b28a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743431', '\x', '\x85a56f776e6572a0a472616e6b29a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743432', '\x', '\x85a56f776e6572a0a472616e6b2aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743433', '\x', '\x85a56f776e6572a0a472616e6b2ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743434', '\x', '\x85a56f776e6572a0a472616e6b2ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743435', '\x', '\x85a56f776e6572a0a472616e6b2da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743436', '\x', '\x85a56f776e6572a0a472616e6b2ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743437', '\x', '\x85a56f776e6572a0a472616e6b2fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743438', '\x', '\x85a56f776e6572a0a472616e6b30a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743439', '\x', '\x85a56f776e6572a0a472616e6b31a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743530', '\x', '\x85a56f776e6572a0a472616e6b32a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743531', '\x', '\x85a56f776e6572a0a472616e6b33a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743532', '\x', '\x85a56f776e6572a0a472616e6b34a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743533', '\x', '\x85a56f776e6572a0a472616e6b35a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743534', '\x', '\x85a56f776e6572a0a472616e6b36a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743535', '\x', '\x85a56f776e6572a0a472616e6b37a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743536', '\x', '\x85a56f776e6572a0a472616e6b38a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743537', '\x', '\x85a56f776e6572a0a472616e6b39a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743538', '\x', '\x85a56f776e6572a0a472616e6b3aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743539', '\x', '\x85a56f776e6572a0a472616e6b3ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743630', '\x', '\x85a56f776e6572a0a472616e6b3ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743631', '\x', '\x85a56f776e6572a0a472616e6b3da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743632', '\x', '\x85a56f776e6572a0a472616e6b3ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743633', '\x', '\x85a56f776e6572a0a472616e6b3fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743634', '\x', '\x85a56f776e6572a0a472616e6b40a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743635', '\x', '\x85a56f776e6572a0a472616e6b41a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743636', '\x', '\x85a56f776e6572a0a472616e6b42a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743637', '\x', '\x85a56f776e6572a0a472616e6b43a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743638', '\x', '\x85a56f776e6572a0a472616e6b44a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743639', '\x', '\x85a56f776e6572a0a472616e6b45a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743730', '\x', '\x85a56f776e6572a0a472616e6b46a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743731', '\x', '\x85a56f776e6572a0a472616e6b47a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743732', '\x', '\x85a56f776e6572a0a472616e6b48a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743733', '\x', '\x85a56f776e6572a0a472616e6b49a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743734', '\x', '\x85a56f776e6572a0a472616e6b4aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743735', '\x', '\x85a56f776e6572a0a472616e6b4ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743736', '\x', '\x85a56f776e6572a0a472616e6b4ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743737', '\x', '\x85a56f776e6572a0a472616e6b4da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743738', '\x', '\x85a56f776e6572a0a472616e6b4ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743739', '\x', '\x85a56f776e6572a0a472616e6b4fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743830', '\x', '\x85a56f776e6572a0a472616e6b50a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743831', '\x', '\x85a56f776e6572a0a472616e6b51a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743832', '\x', '\x85a56f776e6572a0a472616e6b52a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743833', '\x', '\x85a56f776e6572a0a472616e6b53a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743834', '\x', '\x85a56f776e6572a0a472616e6b54a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743835', '\x', '\x85a56f776e6572a0a472616e6b55a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743836', '\x', '\x85a56f776e6572a0a472616e6b56a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743837', '\x', '\x85a56f776e6572a0a472616e6b57a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743838', '\x', '\x85a56f776e6572a0a472616e6b58a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743839', '\x', '\x85a56f776e6572a0a472616e6b59a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743930', '\x', '\x85a56f776e6572a0a472616e6b5aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743931', '\x', '\x85a56f776e6572a0a472616e6b5ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743932', '\x', '\x85a56f776e6572a0a472616e6b5ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743933', '\x', '\x85a56f776e6572a0a472616e6b5da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743934', '\x', '\x85a56f776e6572a0a472616e6b5ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743935', '\x', '\x85a56f776e6572a0a472616e6b5fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743936', '\x', '\x85a56f776e6572a0a472616e6b60a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743937', '\x', '\x85a56f776e6572a0a472616e6b61a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743938', '\x', '\x85a56f776e6572a0a472616e6b62a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648055, 696239627188422, 1444619067648055, 3, 0, '\x743939', '\x', '\x85a56f776e6572a0a472616e6b63a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323933', '\x', '\x85a56f776e6572a0a472616e6bcd0125a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323934', '\x', '\x85a56f776e6572a0a472616e6bcd0126a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323935', '\x', '\x85a56f776e6572a0a472616e6bcd0127a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323936', '\x', '\x85a56f776e6572a0a472616e6bcd0128a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323937', '\x', '\x85a56f776e6572a0a472616e6bcd0129a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323938', '\x', '\x85a56f776e6572a0a472616e6bcd012aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74323939', '\x', '\x85a56f776e6572a0a472616e6bcd012ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333030', '\x', '\x85a56f776e6572a0a472616e6bcd012ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333031', '\x', '\x85a56f776e6572a0a472616e6bcd012da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333032', '\x', '\x85a56f776e6572a0a472616e6bcd012ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333033', '\x', '\x85a56f776e6572a0a472616e6bcd012fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333034', '\x', '\x85a56f776e6572a0a472616e6bcd0130a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333035', '\x', '\x85a56f776e6572a0a472616e6bcd0131a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333036', '\x', '\x85a56f776e6572a0a472616e6bcd0132a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333037', '\x', '\x85a56f776e6572a0a472616e6bcd0133a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333038', '\x', '\x85a56f776e6572a0a472616e6bcd0134a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333039', '\x', '\x85a56f776e6572a0a472616e6bcd0135a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333130', '\x', '\x85a56f776e6572a0a472616e6bcd0136a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333131', '\x', '\x85a56f776e6572a0a472616e6bcd0137a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333132', '\x', '\x85a56f776e6572a0a472616e6bcd0138a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333133', '\x', '\x85a56f776e6572a0a472616e6bcd0139a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333134', '\x', '\x85a56f776e6572a0a472616e6bcd013aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333135', '\x', '\x85a56f776e6572a0a472616e6bcd013ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333136', '\x', '\x85a56f776e6572a0a472616e6bcd013ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333137', '\x', '\x85a56f776e6572a0a472616e6bcd013da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333138', '\x', '\x85a56f776e6572a0a472616e6bcd013ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333139', '\x', '\x85a56f776e6572a0a472616e6bcd013fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333230', '\x', '\x85a56f776e6572a0a472616e6bcd0140a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333231', '\x', '\x85a56f776e6572a0a472616e6bcd0141a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333232', '\x', '\x85a56f776e6572a0a472616e6bcd0142a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333233', '\x', '\x85a56f776e6572a0a472616e6bcd0143a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333234', '\x', '\x85a56f776e6572a0a472616e6bcd0144a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333235', '\x', '\x85a56f776e6572a0a472616e6bcd0145a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333236', '\x', '\x85a56f776e6572a0a472616e6bcd0146a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333237', '\x', '\x85a56f776e6572a0a472616e6bcd0147a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333238', '\x', '\x85a56f776e6572a0a472616e6bcd0148a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333239', '\x', '\x85a56f776e6572a0a472616e6bcd0149a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333330', '\x', '\x85a56f776e6572a0a472616e6bcd014aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333331', '\x', '\x85a56f776e6572a0a472616e6bcd014ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333332', '\x', '\x85a56f776e6572a0a472616e6bcd014ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333333', '\x', '\x85a56f776e6572a0a472616e6bcd014da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333334', '\x', '\x85a56f776e6572a0a472616e6bcd014ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333335', '\x', '\x85a56f776e6572a0a472616e6bcd014fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333336', '\x', '\x85a56f776e6572a0a472616e6bcd0150a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333337', '\x', '\x85a56f776e6572a0a472616e6bcd0151a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333338', '\x', '\x85a56f776e6572a0a472616e6bcd0152a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333339', '\x', '\x85a56f776e6572a0a472616e6bcd0153a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333430', '\x', '\x85a56f776e6572a0a472616e6bcd0154a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333431', '\x', '\x85a56f776e6572a0a472616e6bcd0155a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333432', '\x', '\x85a56f776e6572a0a472616e6bcd0156a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333433', '\x', '\x85a56f776e6572a0a472616e6bcd0157a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333434', '\x', '\x85a56f776e6572a0a472616e6bcd0158a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333435', '\x', '\x85a56f776e6572a0a472616e6bcd0159a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333436', '\x', '\x85a56f776e6572a0a472616e6bcd015aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333437', '\x', '\x85a56f776e6572a0a472616e6bcd015ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333438', '\x', '\x85a56f776e6572a0a472616e6bcd015ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333439', '\x', '\x85a56f776e6572a0a472616e6bcd015da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333530', '\x', '\x85a56f776e6572a0a472616e6bcd015ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333531', '\x', '\x85a56f776e6572a0a472616e6bcd015fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333532', '\x', '\x85a56f776e6572a0a472616e6bcd0160a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333533', '\x', '\x85a56f776e6572a0a472616e6bcd0161a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333534', '\x', '\x85a56f776e6572a0a472616e6bcd0162a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333535', '\x', '\x85a56f776e6572a0a472616e6bcd0163a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333536', '\x', '\x85a56f776e6572a0a472616e6bcd0164a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333537', '\x', '\x85a56f776e6572a0a472616e6bcd0165a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333538', '\x', '\x85a56f776e6572a0a472616e6bcd0166a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333539', '\x', '\x85a56f776e6572a0a472616e6bcd0167a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333630', '\x', '\x85a56f776e6572a0a472616e6bcd0168a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333631', '\x', '\x85a56f776e6572a0a472616e6bcd0169a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333632', '\x', '\x85a56f776e6572a0a472616e6bcd016aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333633', '\x', '\x85a56f776e6572a0a472616e6bcd016ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333634', '\x', '\x85a56f776e6572a0a472616e6bcd016ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333635', '\x', '\x85a56f776e6572a0a472616e6bcd016da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333636', '\x', '\x85a56f776e6572a0a472616e6bcd016ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333637', '\x', '\x85a56f776e6572a0a472616e6bcd016fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333638', '\x', '\x85a56f776e6572a0a472616e6bcd0170a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333639', '\x', '\x85a56f776e6572a0a472616e6bcd0171a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333730', '\x', '\x85a56f776e6572a0a472616e6bcd0172a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333731', '\x', '\x85a56f776e6572a0a472616e6bcd0173a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333732', '\x', '\x85a56f776e6572a0a472616e6bcd0174a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333733', '\x', '\x85a56f776e6572a0a472616e6bcd0175a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333734', '\x', '\x85a56f776e6572a0a472616e6bcd0176a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333735', '\x', '\x85a56f776e6572a0a472616e6bcd0177a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333736', '\x', '\x85a56f776e6572a0a472616e6bcd0178a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333737', '\x', '\x85a56f776e6572a0a472616e6bcd0179a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333738', '\x', '\x85a56f776e6572a0a472616e6bcd017aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333739', '\x', '\x85a56f776e6572a0a472616e6bcd017ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333830', '\x', '\x85a56f776e6572a0a472616e6bcd017ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333831', '\x', '\x85a56f776e6572a0a472616e6bcd017da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333832', '\x', '\x85a56f776e6572a0a472616e6bcd017ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333833', '\x', '\x85a56f776e6572a0a472616e6bcd017fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333834', '\x', '\x85a56f776e6572a0a472616e6bcd0180a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333835', '\x', '\x85a56f776e6572a0a472616e6bcd0181a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333836', '\x', '\x85a56f776e6572a0a472616e6bcd0182a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333837', '\x', '\x85a56f776e6572a0a472616e6bcd0183a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333838', '\x', '\x85a56f776e6572a0a472616e6bcd0184a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333839', '\x', '\x85a56f776e6572a0a472616e6bcd0185a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333930', '\x', '\x85a56f776e6572a0a472616e6bcd0186a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333931', '\x', '\x85a56f776e6572a0a472616e6bcd0187a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333932', '\x', '\x85a56f776e6572a0a472616e6bcd0188a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333933', '\x', '\x85a56f776e6572a0a472616e6bcd0189a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333934', '\x', '\x85a56f776e6572a0a472616e6bcd018aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333935', '\x', '\x85a56f776e6572a0a472616e6bcd018ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333936', '\x', '\x85a56f776e6572a0a472616e6bcd018ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333937', '\x', '\x85a56f776e6572a0a472616e6bcd018da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333938', '\x', '\x85a56f776e6572a0a472616e6bcd018ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74333939', '\x', '\x85a56f776e6572a0a472616e6bcd018fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343030', '\x', '\x85a56f776e6572a0a472616e6bcd0190a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343031', '\x', '\x85a56f776e6572a0a472616e6bcd0191a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343032', '\x', '\x85a56f776e6572a0a472616e6bcd0192a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343033', '\x', '\x85a56f776e6572a0a472616e6bcd0193a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343034', '\x', '\x85a56f776e6572a0a472616e6bcd0194a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343035', '\x', '\x85a56f776e6572a0a472616e6bcd0195a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343036', '\x', '\x85a56f776e6572a0a472616e6bcd0196a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343037', '\x', '\x85a56f776e6572a0a472616e6bcd0197a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343038', '\x', '\x85a56f776e6572a0a472616e6bcd0198a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343039', '\x', '\x85a56f776e6572a0a472616e6bcd0199a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343130', '\x', '\x85a56f776e6572a0a472616e6bcd019aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343131', '\x', '\x85a56f776e6572a0a472616e6bcd019ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343132', '\x', '\x85a56f776e6572a0a472616e6bcd019ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343133', '\x', '\x85a56f776e6572a0a472616e6bcd019da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343134', '\x', '\x85a56f776e6572a0a472616e6bcd019ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343135', '\x', '\x85a56f776e6572a0a472616e6bcd019fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343136', '\x', '\x85a56f776e6572a0a472616e6bcd01a0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343137', '\x', '\x85a56f776e6572a0a472616e6bcd01a1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343138', '\x', '\x85a56f776e6572a0a472616e6bcd01a2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343139', '\x', '\x85a56f776e6572a0a472616e6bcd01a3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343230', '\x', '\x85a56f776e6572a0a472616e6bcd01a4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343231', '\x', '\x85a56f776e6572a0a472616e6bcd01a5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343232', '\x', '\x85a56f776e6572a0a472616e6bcd01a6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343233', '\x', '\x85a56f776e6572a0a472616e6bcd01a7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343234', '\x', '\x85a56f776e6572a0a472616e6bcd01a8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343235', '\x', '\x85a56f776e6572a0a472616e6bcd01a9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343236', '\x', '\x85a56f776e6572a0a472616e6bcd01aaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343237', '\x', '\x85a56f776e6572a0a472616e6bcd01aba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343238', '\x', '\x85a56f776e6572a0a472616e6bcd01aca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343239', '\x', '\x85a56f776e6572a0a472616e6bcd01ada3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343330', '\x', '\x85a56f776e6572a0a472616e6bcd01aea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343331', '\x', '\x85a56f776e6572a0a472616e6bcd01afa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343332', '\x', '\x85a56f776e6572a0a472616e6bcd01b0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343333', '\x', '\x85a56f776e6572a0a472616e6bcd01b1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343334', '\x', '\x85a56f776e6572a0a472616e6bcd01b2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343335', '\x', '\x85a56f776e6572a0a472616e6bcd01b3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343336', '\x', '\x85a56f776e6572a0a472616e6bcd01b4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343337', '\x', '\x85a56f776e6572a0a472616e6bcd01b5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343338', '\x', '\x85a56f776e6572a0a472616e6bcd01b6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343339', '\x', '\x85a56f776e6572a0a472616e6bcd01b7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343430', '\x', '\x85a56f776e6572a0a472616e6bcd01b8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343431', '\x', '\x85a56f776e6572a0a472616e6bcd01b9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343432', '\x', '\x85a56f776e6572a0a472616e6bcd01baa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343433', '\x', '\x85a56f776e6572a0a472616e6bcd01bba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343434', '\x', '\x85a56f776e6572a0a472616e6bcd01bca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343435', '\x', '\x85a56f776e6572a0a472616e6bcd01bda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343436', '\x', '\x85a56f776e6572a0a472616e6bcd01bea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343437', '\x', '\x85a56f776e6572a0a472616e6bcd01bfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343438', '\x', '\x85a56f776e6572a0a472616e6bcd01c0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343439', '\x', '\x85a56f776e6572a0a472616e6bcd01c1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343530', '\x', '\x85a56f776e6572a0a472616e6bcd01c2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343531', '\x', '\x85a56f776e6572a0a472616e6bcd01c3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343532', '\x', '\x85a56f776e6572a0a472616e6bcd01c4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343533', '\x', '\x85a56f776e6572a0a472616e6bcd01c5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343534', '\x', '\x85a56f776e6572a0a472616e6bcd01c6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343535', '\x', '\x85a56f776e6572a0a472616e6bcd01c7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343536', '\x', '\x85a56f776e6572a0a472616e6bcd01c8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343537', '\x', '\x85a56f776e6572a0a472616e6bcd01c9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343538', '\x', '\x85a56f776e6572a0a472616e6bcd01caa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343539', '\x', '\x85a56f776e6572a0a472616e6bcd01cba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343630', '\x', '\x85a56f776e6572a0a472616e6bcd01cca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343631', '\x', '\x85a56f776e6572a0a472616e6bcd01cda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343632', '\x', '\x85a56f776e6572a0a472616e6bcd01cea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343633', '\x', '\x85a56f776e6572a0a472616e6bcd01cfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343634', '\x', '\x85a56f776e6572a0a472616e6bcd01d0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343635', '\x', '\x85a56f776e6572a0a472616e6bcd01d1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343636', '\x', '\x85a56f776e6572a0a472616e6bcd01d2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343637', '\x', '\x85a56f776e6572a0a472616e6bcd01d3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343638', '\x', '\x85a56f776e6572a0a472616e6bcd01d4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343639', '\x', '\x85a56f776e6572a0a472616e6bcd01d5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343730', '\x', '\x85a56f776e6572a0a472616e6bcd01d6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343731', '\x', '\x85a56f776e6572a0a472616e6bcd01d7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343732', '\x', '\x85a56f776e6572a0a472616e6bcd01d8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343733', '\x', '\x85a56f776e6572a0a472616e6bcd01d9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343734', '\x', '\x85a56f776e6572a0a472616e6bcd01daa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343735', '\x', '\x85a56f776e6572a0a472616e6bcd01dba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343736', '\x', '\x85a56f776e6572a0a472616e6bcd01dca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343737', '\x', '\x85a56f776e6572a0a472616e6bcd01dda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343738', '\x', '\x85a56f776e6572a0a472616e6bcd01dea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343739', '\x', '\x85a56f776e6572a0a472616e6bcd01dfa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343830', '\x', '\x85a56f776e6572a0a472616e6bcd01e0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343831', '\x', '\x85a56f776e6572a0a472616e6bcd01e1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343832', '\x', '\x85a56f776e6572a0a472616e6bcd01e2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343833', '\x', '\x85a56f776e6572a0a472616e6bcd01e3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343834', '\x', '\x85a56f776e6572a0a472616e6bcd01e4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343835', '\x', '\x85a56f776e6572a0a472616e6bcd01e5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343836', '\x', '\x85a56f776e6572a0a472616e6bcd01e6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343837', '\x', '\x85a56f776e6572a0a472616e6bcd01e7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343838', '\x', '\x85a56f776e6572a0a472616e6bcd01e8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343839', '\x', '\x85a56f776e6572a0a472616e6bcd01e9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343930', '\x', '\x85a56f776e6572a0a472616e6bcd01eaa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343931', '\x', '\x85a56f776e6572a0a472616e6bcd01eba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343932', '\x', '\x85a56f776e6572a0a472616e6bcd01eca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343933', '\x', '\x85a56f776e6572a0a472616e6bcd01eda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343934', '\x', '\x85a56f776e6572a0a472616e6bcd01eea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343935', '\x', '\x85a56f776e6572a0a472616e6bcd01efa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343936', '\x', '\x85a56f776e6572a0a472616e6bcd01f0a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343937', '\x', '\x85a56f776e6572a0a472616e6bcd01f1a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343938', '\x', '\x85a56f776e6572a0a472616e6bcd01f2a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74343939', '\x', '\x85a56f776e6572a0a472616e6bcd01f3a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353030', '\x', '\x85a56f776e6572a0a472616e6bcd01f4a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353031', '\x', '\x85a56f776e6572a0a472616e6bcd01f5a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353032', '\x', '\x85a56f776e6572a0a472616e6bcd01f6a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353033', '\x', '\x85a56f776e6572a0a472616e6bcd01f7a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353034', '\x', '\x85a56f776e6572a0a472616e6bcd01f8a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353035', '\x', '\x85a56f776e6572a0a472616e6bcd01f9a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353036', '\x', '\x85a56f776e6572a0a472616e6bcd01faa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353037', '\x', '\x85a56f776e6572a0a472616e6bcd01fba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353038', '\x', '\x85a56f776e6572a0a472616e6bcd01fca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353039', '\x', '\x85a56f776e6572a0a472616e6bcd01fda3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353130', '\x', '\x85a56f776e6572a0a472616e6bcd01fea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353131', '\x', '\x85a56f776e6572a0a472616e6bcd01ffa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353132', '\x', '\x85a56f776e6572a0a472616e6bcd0200a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353133', '\x', '\x85a56f776e6572a0a472616e6bcd0201a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353134', '\x', '\x85a56f776e6572a0a472616e6bcd0202a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353135', '\x', '\x85a56f776e6572a0a472616e6bcd0203a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353136', '\x', '\x85a56f776e6572a0a472616e6bcd0204a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353137', '\x', '\x85a56f776e6572a0a472616e6bcd0205a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353138', '\x', '\x85a56f776e6572a0a472616e6bcd0206a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353139', '\x', '\x85a56f776e6572a0a472616e6bcd0207a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353230', '\x', '\x85a56f776e6572a0a472616e6bcd0208a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353231', '\x', '\x85a56f776e6572a0a472616e6bcd0209a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353232', '\x', '\x85a56f776e6572a0a472616e6bcd020aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353233', '\x', '\x85a56f776e6572a0a472616e6bcd020ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353234', '\x', '\x85a56f776e6572a0a472616e6bcd020ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353235', '\x', '\x85a56f776e6572a0a472616e6bcd020da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353236', '\x', '\x85a56f776e6572a0a472616e6bcd020ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353237', '\x', '\x85a56f776e6572a0a472616e6bcd020fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353238', '\x', '\x85a56f776e6572a0a472616e6bcd0210a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353239', '\x', '\x85a56f776e6572a0a472616e6bcd0211a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353330', '\x', '\x85a56f776e6572a0a472616e6bcd0212a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353331', '\x', '\x85a56f776e6572a0a472616e6bcd0213a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353332', '\x', '\x85a56f776e6572a0a472616e6bcd0214a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353333', '\x', '\x85a56f776e6572a0a472616e6bcd0215a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353334', '\x', '\x85a56f776e6572a0a472616e6bcd0216a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353335', '\x', '\x85a56f776e6572a0a472616e6bcd0217a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353336', '\x', '\x85a56f776e6572a0a472616e6bcd0218a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353337', '\x', '\x85a56f776e6572a0a472616e6bcd0219a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353338', '\x', '\x85a56f776e6572a0a472616e6bcd021aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353339', '\x', '\x85a56f776e6572a0a472616e6bcd021ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353430', '\x', '\x85a56f776e6572a0a472616e6bcd021ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353431', '\x', '\x85a56f776e6572a0a472616e6bcd021da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353432', '\x', '\x85a56f776e6572a0a472616e6bcd021ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353433', '\x', '\x85a56f776e6572a0a472616e6bcd021fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353434', '\x', '\x85a56f776e6572a0a472616e6bcd0220a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353435', '\x', '\x85a56f776e6572a0a472616e6bcd0221a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353436', '\x', '\x85a56f776e6572a0a472616e6bcd0222a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353437', '\x', '\x85a56f776e6572a0a472616e6bcd0223a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353438', '\x', '\x85a56f776e6572a0a472616e6bcd0224a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353439', '\x', '\x85a56f776e6572a0a472616e6bcd0225a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353530', '\x', '\x85a56f776e6572a0a472616e6bcd0226a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353531', '\x', '\x85a56f776e6572a0a472616e6bcd0227a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353532', '\x', '\x85a56f776e6572a0a472616e6bcd0228a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353533', '\x', '\x85a56f776e6572a0a472616e6bcd0229a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353534', '\x', '\x85a56f776e6572a0a472616e6bcd022aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353535', '\x', '\x85a56f776e6572a0a472616e6bcd022ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353536', '\x', '\x85a56f776e6572a0a472616e6bcd022ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353537', '\x', '\x85a56f776e6572a0a472616e6bcd022da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353538', '\x', '\x85a56f776e6572a0a472616e6bcd022ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353539', '\x', '\x85a56f776e6572a0a472616e6bcd022fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353630', '\x', '\x85a56f776e6572a0a472616e6bcd0230a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353631', '\x', '\x85a56f776e6572a0a472616e6bcd0231a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353632', '\x', '\x85a56f776e6572a0a472616e6bcd0232a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353633', '\x', '\x85a56f776e6572a0a472616e6bcd0233a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353634', '\x', '\x85a56f776e6572a0a472616e6bcd0234a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353635', '\x', '\x85a56f776e6572a0a472616e6bcd0235a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353636', '\x', '\x85a56f776e6572a0a472616e6bcd0236a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353637', '\x', '\x85a56f776e6572a0a472616e6bcd0237a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353638', '\x', '\x85a56f776e6572a0a472616e6bcd0238a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353639', '\x', '\x85a56f776e6572a0a472616e6bcd0239a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353730', '\x', '\x85a56f776e6572a0a472616e6bcd023aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353731', '\x', '\x85a56f776e6572a0a472616e6bcd023ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353732', '\x', '\x85a56f776e6572a0a472616e6bcd023ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353733', '\x', '\x85a56f776e6572a0a472616e6bcd023da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353734', '\x', '\x85a56f776e6572a0a472616e6bcd023ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353735', '\x', '\x85a56f776e6572a0a472616e6bcd023fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353736', '\x', '\x85a56f776e6572a0a472616e6bcd0240a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353737', '\x', '\x85a56f776e6572a0a472616e6bcd0241a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353738', '\x', '\x85a56f776e6572a0a472616e6bcd0242a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353739', '\x', '\x85a56f776e6572a0a472616e6bcd0243a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353830', '\x', '\x85a56f776e6572a0a472616e6bcd0244a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353831', '\x', '\x85a56f776e6572a0a472616e6bcd0245a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353832', '\x', '\x85a56f776e6572a0a472616e6bcd0246a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353833', '\x', '\x85a56f776e6572a0a472616e6bcd0247a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353834', '\x', '\x85a56f776e6572a0a472616e6bcd0248a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353835', '\x', '\x85a56f776e6572a0a472616e6bcd0249a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353836', '\x', '\x85a56f776e6572a0a472616e6bcd024aa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353837', '\x', '\x85a56f776e6572a0a472616e6bcd024ba3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353838', '\x', '\x85a56f776e6572a0a472616e6bcd024ca3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353839', '\x', '\x85a56f776e6572a0a472616e6bcd024da3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353930', '\x', '\x85a56f776e6572a0a472616e6bcd024ea3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353931', '\x', '\x85a56f776e6572a0a472616e6bcd024fa3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353932', '\x', '\x85a56f776e6572a0a472616e6bcd0250a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353933', '\x', '\x85a56f776e6572a0a472616e6bcd0251a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353934', '\x', '\x85a56f776e6572a0a472616e6bcd0252a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353935', '\x', '\x85a56f776e6572a0a472616e6bcd0253a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353936', '\x', '\x85a56f776e6572a0a472616e6bcd0254a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353937', '\x', '\x85a56f776e6572a0a472616e6bcd0255a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353938', '\x', '\x85a56f776e6572a0a472616e6bcd0256a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648057, 696239627188423, 1444619067648057, 3, 0, '\x74353939', '\x', '\x85a56f776e6572a0a472616e6bcd0257a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648058, 1253683534235134, 1444619067648058, 2, 0, '\x6669727374', '\x', '\x85a56f776e6572a3616461a472616e6b00a3647565c0a47461677390a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648059, 1253683534235135, 1444619067648059, 2, 0, '\x736e617073686f742d6b657074', '\x', '\x85a56f776e6572a3616461a472616e6b01a3647565c0a47461677391a178a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1444619067648062, 1253683534235138, 1444619067648062, 2, 0, '\x6c6f672d6b657074', '\x', '\x85a56f776e6572a3616461a472616e6b01a3647565c0a47461677391a178a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (810243298105049, 3848401439071452, 810243298105049, 2, 0, '\x736e617073686f742d6368616e676564', '\x', '\x85a56f776e6572a2626fa472616e6b01a3647565c0a47461677391a179a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (810243298105050, 3848401439071453, 810243298105050, 2, 0, '\x736e617073686f742d6164646564', '\x', '\x85a56f776e6572a3616461a472616e6b02a3647565c0a47461677391a178a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1688593036795489, 2722920562668644, 1688593036795489, 2, 0, '\x6c6f672d6368616e676564', '\x', '\x85a56f776e6572a2626fa472616e6b01a3647565c0a47461677391a179a46e6f7465a0');
INSERT INTO quorate.actor_states VALUES (1688593036795490, 2722920562668645, 1688593036795490, 2, 0, '\x6c6f672d6164646564', '\x', '\x85a56f776e6572a3616461a472616e6b02a3647565c0a47461677391a178a46e6f7465a0');
INSERT INTO quorate.actor_wakes VALUES (NULL, 1, '\x', NULL, NULL);
INSERT INTO quorate.actor_wakes VALUES (NULL, -1, '\x', NULL, 1799493264677);
INSERT INTO quorate.actor_writers VALUES (1, 'j2Vn7JZdtI-13uWb');
INSERT INTO quorate.actor_writers VALUES (1, 'RNn6ja6vts-hiUhG');
INSERT INTO quorate.actor_writers VALUES (1, 'cKVzqSQSjAe5O4FR');
INSERT INTO quorate.commits VALUES ('@rows/1', 0, '', '[]', '2027-01-09 11:14:24.643707+00');
INSERT INTO quorate.commits VALUES ('@rows/-1', 0, '1799493264677', '[]', '2027-01-09 11:14:24.643707+00');
INSERT INTO quorate.commits VALUES ('/app', 2, '196J2voNRtWq', '[["/app/@/id", 1, 83]]', '2027-01-09 11:14:24.708814+00');
INSERT INTO quorate.commits VALUES ('/app', 3, '196J2voNRtWq', '[["/app/@/0/live/gate", 1, 33]]', '2027-01-09 11:14:24.750308+00');
INSERT INTO quorate.commits VALUES ('/app', 4, '196J2voNRtWq', '[["/app/@/instances/mDda-PI_hbiBNCCk", 1, 170]]', '2027-01-09 11:14:24.7763+00');
INSERT INTO quorate.commits VALUES ('/app', 5, '196J2voNRtWq', '[["/app/@/0/live/mark", 1, 37]]', '2027-01-09 11:14:24.813255+00');
INSERT INTO quorate.commits VALUES ('/app', 6, '196J2voNRtWq', '[["/app/@/instances/mDda-PI_hbiBNCCk", 2, 293]]', '2027-01-09 11:14:24.89316+00');
INSERT INTO quorate.commits VALUES ('/app', 7, '196J2voNRtWq', '[["/app/@/instances/mDda-PI_hbiBNCCk", 3, 293]]', '2027-01-09 11:14:24.983532+00');
INSERT INTO quorate.commits VALUES ('/app', 8, '196J2voNRtWq', '[]', '2027-01-09 11:14:26.927702+00');
INSERT INTO quorate.commits VALUES ('/app', 9, 'DcwzOpo-Ag1Q', '[["/app/@/instances/w2PGaGMOXC9b_Xgn", 1, 170]]', '2027-01-09 11:14:28.757106+00');
INSERT INTO quorate.commits VALUES ('/app', 10, 'DcwzOpo-Ag1Q', '[["/app/@/instances/w2PGaGMOXC9b_Xgn", 2, 234]]', '2027-01-09 11:14:28.944977+00');
INSERT INTO quorate.commits VALUES ('/app', 11, 'DcwzOpo-Ag1Q', '[["/app/@/instances/w2PGaGMOXC9b_Xgn", 3, 293]]', '2027-01-09 11:14:29.223278+00');
INSERT INTO quorate.commits VALUES ('/app', 12, 'DcwzOpo-Ag1Q', '[]', '2027-01-09 11:14:29.692067+00');
INSERT INTO quorate.commits VALUES ('/app', 13, 'Nie6w4mbp_Bl', '[["/app/@/instances/o4h-y7IGzF_JZr4m", 1, 171]]', '2027-01-09 11:14:31.575159+00');
INSERT INTO quorate.commits VALUES ('/app', 14, 'Nie6w4mbp_Bl', '[["/app/@/instances/o4h-y7IGzF_JZr4m", 2, 235]]', '2027-01-09 11:14:31.710563+00');
INSERT INTO quorate.commits VALUES ('/app', 15, 'Nie6w4mbp_Bl', '[["/app/@/instances/o4h-y7IGzF_JZr4m", 3, 294]]', '2027-01-09 11:14:31.80071+00');
INSERT INTO quorate.keys VALUES ('@rows/1', 0, 0, NULL, '\x');
INSERT INTO quorate.keys VALUES ('@rows/-1', 0, 1799493264677, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/id', 2, 1, NULL, '\x7b22666f726d6174223a322c2265746364436c7573746572223a2231222c226964223a2247666a6636334f6963647731556b6242222c22636f756e7446726f6d223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/gate', 3, 1, NULL, '\x7b22666972737456657273696f6e223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/mark', 5, 1, NULL, '\x7b22636f756e74223a302c2268617368223a2237323630643163326431323866303364227d');
INSERT INTO quorate.keys VALUES ('/app/@/instances/o4h-y7IGzF_JZr4m', 15, 3, '2027-01-09 11:14:41.80071+00', '\x7b226e616d65223a22766d2f33313539222c2272656c65617365223a22302e392e30222c226c6576656c223a362c22666f726d617473223a7b226c6576656c223a362c227365727669636573223a31302c226461746162617365223a322c226163746f7273223a313037333734313832387d2c22666f726d617473496e557365223a7b226c6576656c223a362c227365727669636573223a302c226461746162617365223a302c226163746f7273223a307d2c2267726f757073223a5b5b302c5b305d5d5d2c226661696c656447726f757073223a5b5d2c2273746172745265766973696f6e223a31322c22636c6f636b223a7b22616e7377657273223a5b5b226f34682d793749477a465f4a5a72346d222c302c313739393439333237313739385d5d7d7d');
INSERT INTO quorate.prefixes VALUES ('@rows/-1', '1799493264677');
INSERT INTO quorate.prefixes VALUES ('@rows/1', '{"keys": "7728764698587847421/5/16385/734", "commits": "7728764698587847421/5/16392/734", "prefixes": "7728764698587847421/5/16400/734", "actor_jobs": "7728764698587847421/5/16501/734", "actor_keys": "7728764698587847421/5/16437/734", "actor_kinds": "7728764698587847421/5/16413/734", "actor_lanes": "7728764698587847421/5/16482/734", "actor_wakes": "7728764698587847421/5/16445/734", "actor_states": "7728764698587847421/5/16430/734", "actor_commits": "7728764698587847421/5/16516/734", "actor_entries": "7728764698587847421/5/16463/734", "actor_defaults": "7728764698587847421/5/16423/734", "actor_messages": "7728764698587847421/5/16471/734", "actor_outboxes": "7728764698587847421/5/16491/734", "actor_collections": "7728764698587847421/5/16454/734"}');
INSERT INTO quorate.prefixes VALUES ('/app', '{"breaks": [], "process": "1799493262.226459/5/16385/16400", "timeline": "7728764698587847421/00000001/5/16385/16400"}');
SELECT pg_catalog.setval('quorate.actor_collections_number_seq', 1, false);
SELECT pg_catalog.setval('quorate.actor_jobs_number_seq', 1, false);
SELECT pg_catalog.setval('quorate.actor_messages_number_seq', 1, false);
ALTER TABLE ONLY quorate.actor_collections
    ADD CONSTRAINT actor_collections_pkey PRIMARY KEY (kind, number);
ALTER TABLE ONLY quorate.actor_commits
    ADD CONSTRAINT actor_commits_pkey PRIMARY KEY (home, writer, number);
ALTER TABLE ONLY quorate.actor_defaults
    ADD CONSTRAINT actor_defaults_pkey PRIMARY KEY (kind, migrations, field_hash);
ALTER TABLE ONLY quorate.actor_entries
    ADD CONSTRAINT actor_entries_pkey PRIMARY KEY (kind, collection, key);
ALTER TABLE ONLY quorate.actor_jobs
    ADD CONSTRAINT actor_jobs_pkey PRIMARY KEY (kind, stage, number);
ALTER TABLE ONLY quorate.actor_keys
    ADD CONSTRAINT actor_keys_pkey PRIMARY KEY (kind, id, key);
ALTER TABLE ONLY quorate.actor_kinds
    ADD CONSTRAINT actor_kinds_kind_key UNIQUE (kind);
ALTER TABLE ONLY quorate.actor_kinds
    ADD CONSTRAINT actor_kinds_pkey PRIMARY KEY (cluster, name);
ALTER TABLE ONLY quorate.actor_lanes
    ADD CONSTRAINT actor_lanes_pkey PRIMARY KEY (kind, lane);
ALTER TABLE ONLY quorate.actor_messages
    ADD CONSTRAINT actor_messages_pkey PRIMARY KEY (kind, number);
ALTER TABLE ONLY quorate.actor_outboxes
    ADD CONSTRAINT actor_outboxes_pkey PRIMARY KEY (kind);
ALTER TABLE ONLY quorate.actor_states
    ADD CONSTRAINT actor_states_pkey PRIMARY KEY (kind, id);
ALTER TABLE ONLY quorate.actor_turns
    ADD CONSTRAINT actor_turns_pkey PRIMARY KEY (kind, id, writer);
ALTER TABLE ONLY quorate.actor_wakes
    ADD CONSTRAINT actor_wakes_pkey PRIMARY KEY (kind, id);
ALTER TABLE ONLY quorate.actor_writers
    ADD CONSTRAINT actor_writers_pkey PRIMARY KEY (home, writer);
ALTER TABLE ONLY quorate.commits
    ADD CONSTRAINT commits_pkey PRIMARY KEY (prefix, revision);
ALTER TABLE ONLY quorate.keys
    ADD CONSTRAINT keys_pkey PRIMARY KEY (key, revision);
ALTER TABLE ONLY quorate.prefixes
    ADD CONSTRAINT prefixes_pkey PRIMARY KEY (prefix);
CREATE INDEX actor_collections_dropped ON quorate.actor_collections USING btree (kind, number) WHERE (id IS NULL);
CREATE UNIQUE INDEX actor_collections_owned ON quorate.actor_collections USING btree (kind, id, name) WHERE (id IS NOT NULL);
CREATE INDEX actor_commits_retired ON quorate.actor_commits USING btree (home, retired) WHERE (retired IS NOT NULL);
CREATE INDEX actor_jobs_awaited ON quorate.actor_jobs USING btree (kind, id, number) WHERE (reply IS NOT NULL);
CREATE INDEX actor_keys_expires ON quorate.actor_keys USING btree (kind, expires) WHERE (expires IS NOT NULL);
CREATE INDEX actor_lanes_due ON quorate.actor_lanes USING btree (kind, due) WHERE (due IS NOT NULL);
CREATE INDEX actor_lanes_receiver ON quorate.actor_lanes USING btree (kind, id, retry, first) WHERE (id IS NOT NULL);
CREATE INDEX actor_messages_failed ON quorate.actor_messages USING btree (kind, number) WHERE (error IS NOT NULL);
CREATE INDEX actor_messages_lane ON quorate.actor_messages USING btree (kind, lane, number) WHERE (lane IS NOT NULL);
CREATE INDEX actor_messages_sender ON quorate.actor_messages USING btree (kind, sender, number) WHERE (sender IS NOT NULL);
CREATE INDEX actor_wakes_due ON quorate.actor_wakes USING btree (kind, ((claimer IS NOT NULL)), due) WHERE (due IS NOT NULL);
