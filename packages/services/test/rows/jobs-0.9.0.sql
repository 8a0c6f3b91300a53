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
INSERT INTO quorate.actor_collections VALUES (0, 1799493489500, -1, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_collections VALUES (0, 0, 4, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_collections VALUES (0, 1799493493875, -4, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_commits VALUES (1, '', 0, NULL, NULL, NULL, '2027-01-09 11:17:45.099236+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 1, 'e2b8b9893e45ef4d', 0, '2', '2027-01-09 11:17:45.401838+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 2, 'e2b8b9893e45ef4d', 1799407065554, '[]', '2027-01-09 11:17:45.557961+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 3, 'e2b8b9893e45ef4d', 1799407075496, '[]', '2027-01-09 11:17:55.517079+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 4, 'e2b8b9893e45ef4d', 1799407075496, '1', '2027-01-09 11:17:55.532983+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 5, 'e2b8b9893e45ef4d', 1799407075575, '[]', '2027-01-09 11:17:55.577538+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 6, 'e2b8b9893e45ef4d', 1799407075575, NULL, '2027-01-09 11:17:55.583973+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 7, 'e2b8b9893e45ef4d', 1799407075575, '2', '2027-01-09 11:17:55.600566+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 8, 'e2b8b9893e45ef4d', 1799407075600, '[]', '2027-01-09 11:17:55.610412+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 9, 'e2b8b9893e45ef4d', 1799407075675, '[]', '2027-01-09 11:17:55.681082+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 10, 'e2b8b9893e45ef4d', 1799407075675, NULL, '2027-01-09 11:17:55.689764+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 11, 'e2b8b9893e45ef4d', 1799407075675, '3', '2027-01-09 11:17:55.706148+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 12, 'e2b8b9893e45ef4d', 1799407075708, '[]', '2027-01-09 11:17:55.71479+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 13, 'e2b8b9893e45ef4d', 1799407075708, '5', '2027-01-09 11:17:55.751056+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 14, 'e2b8b9893e45ef4d', 1799407075708, NULL, '2027-01-09 11:17:55.791408+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 15, 'e2b8b9893e45ef4d', 1799407075708, NULL, '2027-01-09 11:17:55.806608+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 16, 'e2b8b9893e45ef4d', 1799407075708, NULL, '2027-01-09 11:17:55.848816+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 17, 'e2b8b9893e45ef4d', 1799407077545, '[]', '2027-01-09 11:17:57.549294+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'wZtwtXtuZ6lv8URs', 18, 'e2b8b9893e45ef4d', 1799407077545, '6', '2027-01-09 11:17:57.56732+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 1, 'e2b8b9893e45ef4d', 0, '3', '2027-01-09 11:17:59.573137+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 2, 'e2b8b9893e45ef4d', 0, '2', '2027-01-09 11:17:59.607358+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 3, 'e2b8b9893e45ef4d', 1799407079687, '[]', '2027-01-09 11:17:59.761248+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 4, 'e2b8b9893e45ef4d', 1799407089396, '[]', '2027-01-09 11:18:09.399957+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 5, 'e2b8b9893e45ef4d', 1799407089396, '1', '2027-01-09 11:18:09.421404+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 6, 'e2b8b9893e45ef4d', 1799407089456, '[]', '2027-01-09 11:18:09.457918+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 7, 'e2b8b9893e45ef4d', 1799407089456, NULL, '2027-01-09 11:18:09.463659+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 8, 'e2b8b9893e45ef4d', 1799407089472, '[]', '2027-01-09 11:18:09.473759+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 9, 'e2b8b9893e45ef4d', 1799407089472, '2', '2027-01-09 11:18:09.485974+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (-1, '', 0, NULL, 1799493489500, NULL, '2027-01-09 11:17:45.099236+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 10, 'e2b8b9893e45ef4d', 1799407089516, '[]', '2027-01-09 11:18:09.522379+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 11, 'e2b8b9893e45ef4d', 1799407089516, NULL, '2027-01-09 11:18:09.530947+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 12, 'e2b8b9893e45ef4d', 1799407089516, '4', '2027-01-09 11:18:09.543048+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 13, 'e2b8b9893e45ef4d', 1799407089542, '[]', '2027-01-09 11:18:09.548862+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 14, 'e2b8b9893e45ef4d', 1799407089542, '5', '2027-01-09 11:18:09.575889+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 15, 'e2b8b9893e45ef4d', 1799407089542, NULL, '2027-01-09 11:18:09.585994+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 16, 'e2b8b9893e45ef4d', 1799407089542, NULL, '2027-01-09 11:18:09.597928+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 17, 'e2b8b9893e45ef4d', 1799407089542, NULL, '2027-01-09 11:18:09.640714+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 18, 'e2b8b9893e45ef4d', 1799407091243, '[]', '2027-01-09 11:18:11.244789+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, '5fRmx_hLrgebK9_1', 19, 'e2b8b9893e45ef4d', 1799407091243, '6', '2027-01-09 11:18:11.248205+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (4, '', 0, NULL, NULL, NULL, '2027-01-09 11:18:13.818966+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (-4, '', 0, NULL, 1799493493875, NULL, '2027-01-09 11:18:13.818966+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 1, 'e2b8b9893e45ef4d', 0, '5', '2027-01-09 11:18:14.56319+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 2, 'e2b8b9893e45ef4d', 0, '6', '2027-01-09 11:18:14.615822+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 3, 'e2b8b9893e45ef4d', 1799493494657, '[]', '2027-01-09 11:18:14.672717+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 4, 'e2b8b9893e45ef4d', 1799493494670, '[]', '2027-01-09 11:18:14.689681+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 5, 'e2b8b9893e45ef4d', 1799493494785, '[]', '2027-01-09 11:18:14.788194+00', NULL, '\x3a404b7f');
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 6, 'e2b8b9893e45ef4d', 1799493494839, '[]', '2027-01-09 11:18:14.841192+00', NULL, '\x3a404b7f');
INSERT INTO quorate.actor_commits VALUES (4, 'vMtnX5gqEB-YjRJE', 7, 'e2b8b9893e45ef4d', 1799493494905, '[]', '2027-01-09 11:18:14.910348+00', NULL, '\x72d08b05ebd9dabf9cdeea2902ba7f8a75bd4f1cecb41ea6');
INSERT INTO quorate.actor_defaults VALUES (0, 0, '\x0003079ffd8b4f36', 0, '\x', NULL);
INSERT INTO quorate.actor_defaults VALUES (1, 0, '\x', 0, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_defaults VALUES (-1, 0, '\x', 1799493489500, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (4, 0, '\x', 0, '\x2f6c616e6573', NULL);
INSERT INTO quorate.actor_defaults VALUES (-4, 0, '\x', 1799493493875, '\x2f6c616e6573', NULL);
INSERT INTO quorate.actor_defaults VALUES (5, 0, '\x0497db517ef058cb6d3672d5ffe8f062fddabc4bf56aa1d254b7f078e9a79e49', 1, '\x676f74', '\x90');
INSERT INTO quorate.actor_defaults VALUES (6, 0, '\x4fef65587333a1a1a52cb573581360116cd0a0cbab6c14b19afb1f0776d0efb9', 1, '\x6f776564', '\x00');
INSERT INTO quorate.actor_entries VALUES (0, 1, '\x', '\x');
INSERT INTO quorate.actor_entries VALUES (0, -1, '\x', '\x31373939343933343839353030');
INSERT INTO quorate.actor_entries VALUES (0, 4, '\x', '\x');
INSERT INTO quorate.actor_entries VALUES (0, -4, '\x', '\x31373939343933343933383735');
INSERT INTO quorate.actor_jobs VALUES (0, 0, 1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1799407075480, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1799407075567, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1799407075595, 2, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1799407075661, 2, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1799407075705, 2, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1799407077534, 2, 1, '\x616461', '\x93a672657475726e0098af736e617073686f742d756e73656e74a772656c656173650014cd03e8ce000927c000ce0036ee7f', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1799407089389, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 1799493489500, -1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1799407089443, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1799407089470, 3, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1799407089514, 3, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1799407089535, 3, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1799407091239, 3, 1, '\x616461', '\x93a672657475726e0098aa6c6f672d756e73656e74a772656c656173650014cd03e8ce000927c000ce0036ee7f', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 0, 4, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 1799493493875, -4, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_keys VALUES (NULL, 1, '\x', '\x', '\x');
INSERT INTO quorate.actor_keys VALUES (NULL, -1, '\x', '\x', '\x31373939343933343839353030');
INSERT INTO quorate.actor_keys VALUES (NULL, 4, '\x', '\x', '\x');
INSERT INTO quorate.actor_keys VALUES (NULL, -4, '\x', '\x', '\x31373939343933343933383735');
INSERT INTO quorate.actor_keys VALUES (4637733495813, 6, '\x616461', '\x736e617073686f74', '\x731721556d517352387355415f364c684c6a6477346e746567624c93b85468617420697320746f6f206d7563683a20c3a9f09f9880a84f56455250414944c42783a6657863657373c702010005a26174d7ff01312d0000000000a372756ecb3fc1c1445294f4e0');
INSERT INTO quorate.actor_keys VALUES (4637733495866, 6, '\x616461', '\x6c6f67', '\x731721556d517352387355415f364c684c6a6477346e746567624c93b85468617420697320746f6f206d7563683a20c3a9f09f9880a84f56455250414944c42783a6657863657373c702010005a26174d7ff01312d0000000000a372756ecb3fdacc4e0ee73750');
INSERT INTO quorate.actor_kinds VALUES ('La2A5LPXs0rSk98l', '', 1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('La2A5LPXs0rSk98l', 'snapshot', 2, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('La2A5LPXs0rSk98l', 'log', 3, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('@rows/-1', '1799493489500', -1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('L4oBpWrb2DcDLZhu', '', 4, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('@rows/-4', '1799493493875', -4, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('L4oBpWrb2DcDLZhu', 'sender', 5, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('L4oBpWrb2DcDLZhu', 'debts', 6, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('L4oBpWrb2DcDLZhu', 'receiver', 7, false, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 0, 0, 1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 1799493489500, 0, -1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 0, 0, 4, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 1799493493875, 0, -4, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (9, 10, 0, 96, 2, 7, '1bedfb64-3cc3-f1d8-fd97-5c306207345b', 7119596505468119, '\x6f6e65', NULL);
INSERT INTO quorate.actor_lanes VALUES (11, 12, 0, 96, 2, 7, '1f1ae697-d67a-9144-a2e0-46be6aebe54b', 7119596505468119, '\x6f6e65', NULL);
INSERT INTO quorate.actor_lanes VALUES (5, 6, 0, 96, 2, 7, '49ad4297-2ddf-32de-52da-004614c502d9', 7119596505468119, '\x6f6e65', NULL);
INSERT INTO quorate.actor_lanes VALUES (7, 8, 0, 96, 2, 7, '4db0a37c-9bd5-c9de-66e0-af552a05471f', 7119596505468119, '\x6f6e65', NULL);
INSERT INTO quorate.actor_lanes VALUES (3, 4, 0, 96, 2, 7, '5598b20f-fd12-508d-6e11-917a4d1f0cc9', 7119596505468119, '\x6f6e65', NULL);
INSERT INTO quorate.actor_lanes VALUES (1, 2, 0, 96, 2, 7, '8cb97910-5a23-80ca-371f-34ac391c869f', 1799493494881, '\x6f6e65', NULL);
INSERT INTO quorate.actor_messages VALUES (0, 0, 1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 1799493489500, -1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 0, 4, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 1799493493875, -4, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (1, 1799493494881, 7, '8cb97910-5a23-80ca-371f-34ac391c869f', '\x7301617308726563656976657273036f6e6564013073046e6f7465620491a261316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (2, 1799493494881, 7, '8cb97910-5a23-80ca-371f-34ac391c869f', '\x7301617308726563656976657273036f6e6564013073046e6f7465620491a261326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (3, 1799493494881, 7, '5598b20f-fd12-508d-6e11-917a4d1f0cc9', '\x7301627308726563656976657273036f6e6564013073046e6f7465620491a262316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (4, 1799493494881, 7, '5598b20f-fd12-508d-6e11-917a4d1f0cc9', '\x7301627308726563656976657273036f6e6564013073046e6f7465620491a262326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (5, 1799493494881, 7, '49ad4297-2ddf-32de-52da-004614c502d9', '\x7301637308726563656976657273036f6e6564013073046e6f7465620491a263316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (6, 1799493494881, 7, '49ad4297-2ddf-32de-52da-004614c502d9', '\x7301637308726563656976657273036f6e6564013073046e6f7465620491a263326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (7, 1799493494881, 7, '4db0a37c-9bd5-c9de-66e0-af552a05471f', '\x7301647308726563656976657273036f6e6564013073046e6f7465620491a264316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (8, 1799493494881, 7, '4db0a37c-9bd5-c9de-66e0-af552a05471f', '\x7301647308726563656976657273036f6e6564013073046e6f7465620491a264326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (9, 1799493494881, 7, '1bedfb64-3cc3-f1d8-fd97-5c306207345b', '\x7301657308726563656976657273036f6e6564013073046e6f7465620491a265316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (10, 1799493494881, 7, '1bedfb64-3cc3-f1d8-fd97-5c306207345b', '\x7301657308726563656976657273036f6e6564013073046e6f7465620491a265326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (11, 1799493494881, 7, '1f1ae697-d67a-9144-a2e0-46be6aebe54b', '\x7301667308726563656976657273036f6e6564013073046e6f7465620491a266316e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (12, 1799493494881, 7, '1f1ae697-d67a-9144-a2e0-46be6aebe54b', '\x7301667308726563656976657273036f6e6564013073046e6f7465620491a266326e006e00640130730673656e646572', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_outboxes VALUES (0, 0, 0, 1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799407075480, 6, 5, 2, '1dhj045', '1dhj045');
INSERT INTO quorate.actor_outboxes VALUES (1799493489500, 0, 0, -1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799407089389, 6, 5, 3, 'x8btov', 'x8btov');
INSERT INTO quorate.actor_outboxes VALUES (0, 0, 0, 4, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799493493875, 0, 0, -4, '', '');
INSERT INTO quorate.actor_states VALUES (0, 0, 0, 1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (3822423764113045, 826316945534326, 3822423764113040, 2, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_states VALUES (1799493489500, 0, 0, -1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (2104827791936885, 4452280404932286, 2104827791936880, 3, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_states VALUES (0, 0, 0, 4, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1799493493875, 0, 0, -4, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x61', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x62', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x63', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x64', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x65', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_states VALUES (1446133311985582, 2097792944565829, 1446133311985582, 5, 0, '\x66', '\x', '\x81a3676f7490');
INSERT INTO quorate.actor_wakes VALUES (NULL, 1, '\x', NULL, NULL);
INSERT INTO quorate.actor_wakes VALUES (NULL, -1, '\x', NULL, 1799493489500);
INSERT INTO quorate.actor_wakes VALUES (NULL, 4, '\x', NULL, NULL);
INSERT INTO quorate.actor_wakes VALUES (NULL, -4, '\x', NULL, 1799493493875);
INSERT INTO quorate.actor_writers VALUES (1, 'wZtwtXtuZ6lv8URs');
INSERT INTO quorate.actor_writers VALUES (1, '5fRmx_hLrgebK9_1');
INSERT INTO quorate.actor_writers VALUES (4, 'vMtnX5gqEB-YjRJE');
INSERT INTO quorate.commits VALUES ('@rows/1', 0, '', '[]', '2027-01-09 11:17:45.099236+00');
INSERT INTO quorate.commits VALUES ('@rows/-1', 0, '1799493489500', '[]', '2027-01-09 11:17:45.099236+00');
INSERT INTO quorate.commits VALUES ('/app', 2, 'pSD1u7DmwfIB', '[["/app/@/id", 1, 83]]', '2027-01-09 11:17:45.15134+00');
INSERT INTO quorate.commits VALUES ('/app', 3, 'pSD1u7DmwfIB', '[["/app/@/0/live/gate", 1, 33]]', '2027-01-09 11:17:45.172253+00');
INSERT INTO quorate.commits VALUES ('/app', 4, 'pSD1u7DmwfIB', '[["/app/@/instances/H0UTFQlHHyMkg_9_", 1, 171]]', '2027-01-09 11:17:45.187252+00');
INSERT INTO quorate.commits VALUES ('/app', 5, 'pSD1u7DmwfIB', '[["/app/@/0/live/mark", 1, 37]]', '2027-01-09 11:17:45.222705+00');
INSERT INTO quorate.commits VALUES ('/app', 6, 'pSD1u7DmwfIB', '[["/app/@/instances/H0UTFQlHHyMkg_9_", 2, 235]]', '2027-01-09 11:17:45.256988+00');
INSERT INTO quorate.commits VALUES ('/app', 7, 'pSD1u7DmwfIB', '[["/app/@/instances/H0UTFQlHHyMkg_9_", 3, 294]]', '2027-01-09 11:17:45.351053+00');
INSERT INTO quorate.commits VALUES ('/app', 8, 'pSD1u7DmwfIB', '[["/app/@/0/live/log/H0UTFQlHHyMkg_9_.1.1", 1, 73], ["/app/@/0/live/head", 1, 0]]', '2027-01-09 11:17:45.459834+00');
INSERT INTO quorate.commits VALUES ('/app', 9, 'pSD1u7DmwfIB', '[["/app/@/4096/live/gate", 1, 33]]', '2027-01-09 11:17:45.580139+00');
INSERT INTO quorate.commits VALUES ('/app', 10, 'pSD1u7DmwfIB', '[["/app/@/instances/H0UTFQlHHyMkg_9_", 4, 324]]', '2027-01-09 11:17:45.602407+00');
INSERT INTO quorate.commits VALUES ('/app', 11, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 1, 37]]', '2027-01-09 11:17:45.62367+00');
INSERT INTO quorate.commits VALUES ('/app', 12, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.1.1", 1, 74], ["/app/@/4096/live/head", 1, 0]]', '2027-01-09 11:17:45.650609+00');
INSERT INTO quorate.commits VALUES ('/app', 13, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.1.2", 1, 59], ["/app/@/4096/live/head", 2, 0]]', '2027-01-09 11:17:45.709079+00');
INSERT INTO quorate.commits VALUES ('/app', 14, 'pSD1u7DmwfIB', '[["/app/@/4096/live/gate", 2, 61]]', '2027-01-09 11:17:45.709079+00');
INSERT INTO quorate.commits VALUES ('/app', 15, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.2.3", 1, 53], ["/app/@/4096/live/head", 3, 0], ["/app/@/4096/live/gate", 3, 33]]', '2027-01-09 11:17:45.777119+00');
INSERT INTO quorate.commits VALUES ('/app', 16, 'pSD1u7DmwfIB', '[["/app/@/4096/live/saving", 1, 16]]', '2027-01-09 11:17:45.806266+00');
INSERT INTO quorate.commits VALUES ('/app', 17, 'pSD1u7DmwfIB', '[["/app/@/4096/live/saving", 2, 16]]', '2027-01-09 11:17:45.82645+00');
INSERT INTO quorate.commits VALUES ('/app', 18, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.4", 1, 67], ["/app/@/4096/live/head", 4, 0]]', '2027-01-09 11:17:45.838578+00');
INSERT INTO quorate.commits VALUES ('/app', 19, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 2, 37], ["/app/@/4096/writers", 1, 85], ["/app/@/4096/live/snapshot", 1, 190], ["/app/@/4096/live/saving", 3, 0]]', '2027-01-09 11:17:45.849019+00');
INSERT INTO quorate.commits VALUES ('/app', 20, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.5", 1, 229], ["/app/@/4096/live/head", 5, 0]]', '2027-01-09 11:17:45.89449+00');
INSERT INTO quorate.commits VALUES ('/app', 21, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.6", 1, 81], ["/app/@/4096/live/head", 6, 0]]', '2027-01-09 11:17:45.936727+00');
INSERT INTO quorate.commits VALUES ('/app', 22, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.7", 1, 70], ["/app/@/4096/live/head", 7, 0]]', '2027-01-09 11:17:45.954842+00');
INSERT INTO quorate.commits VALUES ('/app', 23, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.8", 1, 91], ["/app/@/4096/live/head", 8, 0]]', '2027-01-09 11:17:45.974237+00');
INSERT INTO quorate.commits VALUES ('/app', 24, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.9", 1, 224], ["/app/@/4096/live/head", 9, 0]]', '2027-01-09 11:17:46.021749+00');
INSERT INTO quorate.commits VALUES ('/app', 25, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.10", 1, 68], ["/app/@/4096/live/head", 10, 0]]', '2027-01-09 11:17:46.051215+00');
INSERT INTO quorate.commits VALUES ('/app', 26, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.11", 1, 230], ["/app/@/4096/live/head", 11, 0]]', '2027-01-09 11:17:46.073062+00');
INSERT INTO quorate.commits VALUES ('/app', 27, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.12", 1, 70], ["/app/@/4096/live/head", 12, 0]]', '2027-01-09 11:17:46.109066+00');
INSERT INTO quorate.commits VALUES ('/app', 28, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.13", 1, 91], ["/app/@/4096/live/head", 13, 0]]', '2027-01-09 11:17:46.125059+00');
INSERT INTO quorate.commits VALUES ('/app', 29, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.14", 1, 39], ["/app/@/4096/live/head", 14, 0]]', '2027-01-09 11:17:46.337112+00');
INSERT INTO quorate.commits VALUES ('/app', 30, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.15", 1, 39], ["/app/@/4096/live/head", 15, 0]]', '2027-01-09 11:17:46.5518+00');
INSERT INTO quorate.commits VALUES ('/app', 31, 'pSD1u7DmwfIB', '[["/app/@/0/live/mark", 2, 37]]', '2027-01-09 11:17:46.589576+00');
INSERT INTO quorate.commits VALUES ('/app', 32, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.16", 1, 39], ["/app/@/4096/live/head", 16, 0]]', '2027-01-09 11:17:46.597881+00');
INSERT INTO quorate.commits VALUES ('/app', 33, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.17", 1, 70], ["/app/@/4096/live/head", 17, 0]]', '2027-01-09 11:17:46.840962+00');
INSERT INTO quorate.commits VALUES ('/app', 34, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.18", 1, 91], ["/app/@/4096/live/head", 18, 0]]', '2027-01-09 11:17:46.858583+00');
INSERT INTO quorate.commits VALUES ('/app', 35, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 3, 38]]', '2027-01-09 11:17:46.894814+00');
INSERT INTO quorate.commits VALUES ('/app', 36, 'pSD1u7DmwfIB', '[["/app/@/instances/H0UTFQlHHyMkg_9_", 5, 325]]', '2027-01-09 11:17:46.905083+00');
INSERT INTO quorate.commits VALUES ('/app', 37, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.19", 1, 39], ["/app/@/4096/live/head", 19, 0]]', '2027-01-09 11:17:47.069133+00');
INSERT INTO quorate.commits VALUES ('/app', 38, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.20", 1, 39], ["/app/@/4096/live/head", 20, 0]]', '2027-01-09 11:17:47.280195+00');
INSERT INTO quorate.commits VALUES ('/app', 39, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.21", 1, 39], ["/app/@/4096/live/head", 21, 0]]', '2027-01-09 11:17:47.345425+00');
INSERT INTO quorate.commits VALUES ('/app', 40, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.22", 1, 39], ["/app/@/4096/live/head", 22, 0]]', '2027-01-09 11:17:47.359996+00');
INSERT INTO quorate.commits VALUES ('/app', 41, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.23", 1, 70], ["/app/@/4096/live/head", 23, 0]]', '2027-01-09 11:17:47.58048+00');
INSERT INTO quorate.commits VALUES ('/app', 42, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.24", 1, 91], ["/app/@/4096/live/head", 24, 0]]', '2027-01-09 11:17:47.593103+00');
INSERT INTO quorate.commits VALUES ('/app', 43, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.25", 1, 39], ["/app/@/4096/live/head", 25, 0]]', '2027-01-09 11:17:47.806467+00');
INSERT INTO quorate.commits VALUES ('/app', 44, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.26", 1, 39], ["/app/@/4096/live/head", 26, 0]]', '2027-01-09 11:17:48.013893+00');
INSERT INTO quorate.commits VALUES ('/app', 45, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.27", 1, 39], ["/app/@/4096/live/head", 27, 0]]', '2027-01-09 11:17:48.081012+00');
INSERT INTO quorate.commits VALUES ('/app', 46, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 4, 38]]', '2027-01-09 11:17:48.108798+00');
INSERT INTO quorate.commits VALUES ('/app', 47, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.28", 1, 70], ["/app/@/4096/live/head", 28, 0]]', '2027-01-09 11:17:48.321683+00');
INSERT INTO quorate.commits VALUES ('/app', 48, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.29", 1, 91], ["/app/@/4096/live/head", 29, 0]]', '2027-01-09 11:17:48.330592+00');
INSERT INTO quorate.commits VALUES ('/app', 49, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.30", 1, 39], ["/app/@/4096/live/head", 30, 0]]', '2027-01-09 11:17:48.540579+00');
INSERT INTO quorate.commits VALUES ('/app', 50, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.31", 1, 39], ["/app/@/4096/live/head", 31, 0]]', '2027-01-09 11:17:48.753966+00');
INSERT INTO quorate.commits VALUES ('/app', 51, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.32", 1, 39], ["/app/@/4096/live/head", 32, 0]]', '2027-01-09 11:17:48.817081+00');
INSERT INTO quorate.commits VALUES ('/app', 52, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.33", 1, 39], ["/app/@/4096/live/head", 33, 0]]', '2027-01-09 11:17:48.834222+00');
INSERT INTO quorate.commits VALUES ('/app', 53, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.34", 1, 70], ["/app/@/4096/live/head", 34, 0]]', '2027-01-09 11:17:49.048072+00');
INSERT INTO quorate.commits VALUES ('/app', 54, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.35", 1, 91], ["/app/@/4096/live/head", 35, 0]]', '2027-01-09 11:17:49.060895+00');
INSERT INTO quorate.commits VALUES ('/app', 55, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.36", 1, 39], ["/app/@/4096/live/head", 36, 0]]', '2027-01-09 11:17:49.269768+00');
INSERT INTO quorate.commits VALUES ('/app', 56, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 5, 38]]', '2027-01-09 11:17:49.42238+00');
INSERT INTO quorate.commits VALUES ('/app', 57, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.37", 1, 39], ["/app/@/4096/live/head", 37, 0]]', '2027-01-09 11:17:49.47364+00');
INSERT INTO quorate.commits VALUES ('/app', 58, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.38", 1, 39], ["/app/@/4096/live/head", 38, 0]]', '2027-01-09 11:17:49.547449+00');
INSERT INTO quorate.commits VALUES ('/app', 59, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.39", 1, 39], ["/app/@/4096/live/head", 39, 0]]', '2027-01-09 11:17:49.56793+00');
INSERT INTO quorate.commits VALUES ('/app', 60, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.40", 1, 70], ["/app/@/4096/live/head", 40, 0]]', '2027-01-09 11:17:49.784156+00');
INSERT INTO quorate.commits VALUES ('/app', 61, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.41", 1, 91], ["/app/@/4096/live/head", 41, 0]]', '2027-01-09 11:17:49.797196+00');
INSERT INTO quorate.commits VALUES ('/app', 62, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.42", 1, 39], ["/app/@/4096/live/head", 42, 0]]', '2027-01-09 11:17:50.017204+00');
INSERT INTO quorate.commits VALUES ('/app', 63, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.43", 1, 39], ["/app/@/4096/live/head", 43, 0]]', '2027-01-09 11:17:50.22807+00');
INSERT INTO quorate.commits VALUES ('/app', 64, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.44", 1, 39], ["/app/@/4096/live/head", 44, 0]]', '2027-01-09 11:17:50.280637+00');
INSERT INTO quorate.commits VALUES ('/app', 65, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.45", 1, 70], ["/app/@/4096/live/head", 45, 0]]', '2027-01-09 11:17:50.526543+00');
INSERT INTO quorate.commits VALUES ('/app', 66, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 6, 38]]', '2027-01-09 11:17:50.547521+00');
INSERT INTO quorate.commits VALUES ('/app', 67, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.46", 1, 91], ["/app/@/4096/live/head", 46, 0]]', '2027-01-09 11:17:50.55912+00');
INSERT INTO quorate.commits VALUES ('/app', 68, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.47", 1, 39], ["/app/@/4096/live/head", 47, 0]]', '2027-01-09 11:17:50.773538+00');
INSERT INTO quorate.commits VALUES ('/app', 69, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.48", 1, 39], ["/app/@/4096/live/head", 48, 0]]', '2027-01-09 11:17:50.98918+00');
INSERT INTO quorate.commits VALUES ('/app', 70, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.49", 1, 39], ["/app/@/4096/live/head", 49, 0]]', '2027-01-09 11:17:51.045137+00');
INSERT INTO quorate.commits VALUES ('/app', 71, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.50", 1, 70], ["/app/@/4096/live/head", 50, 0]]', '2027-01-09 11:17:51.292046+00');
INSERT INTO quorate.commits VALUES ('/app', 72, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.51", 1, 91], ["/app/@/4096/live/head", 51, 0]]', '2027-01-09 11:17:51.308833+00');
INSERT INTO quorate.commits VALUES ('/app', 73, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.52", 1, 39], ["/app/@/4096/live/head", 52, 0]]', '2027-01-09 11:17:51.528694+00');
INSERT INTO quorate.commits VALUES ('/app', 74, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 7, 38]]', '2027-01-09 11:17:51.588286+00');
INSERT INTO quorate.commits VALUES ('/app', 75, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.53", 1, 39], ["/app/@/4096/live/head", 53, 0]]', '2027-01-09 11:17:51.744124+00');
INSERT INTO quorate.commits VALUES ('/app', 76, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.54", 1, 39], ["/app/@/4096/live/head", 54, 0]]', '2027-01-09 11:17:51.807256+00');
INSERT INTO quorate.commits VALUES ('/app', 77, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.55", 1, 70], ["/app/@/4096/live/head", 55, 0]]', '2027-01-09 11:17:52.047842+00');
INSERT INTO quorate.commits VALUES ('/app', 78, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.56", 1, 91], ["/app/@/4096/live/head", 56, 0]]', '2027-01-09 11:17:52.059389+00');
INSERT INTO quorate.commits VALUES ('/app', 79, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.57", 1, 39], ["/app/@/4096/live/head", 57, 0]]', '2027-01-09 11:17:52.277118+00');
INSERT INTO quorate.commits VALUES ('/app', 80, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.58", 1, 39], ["/app/@/4096/live/head", 58, 0]]', '2027-01-09 11:17:52.49158+00');
INSERT INTO quorate.commits VALUES ('/app', 81, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.59", 1, 39], ["/app/@/4096/live/head", 59, 0]]', '2027-01-09 11:17:52.549182+00');
INSERT INTO quorate.commits VALUES ('/app', 82, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 8, 38]]', '2027-01-09 11:17:52.792484+00');
INSERT INTO quorate.commits VALUES ('/app', 83, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.60", 1, 70], ["/app/@/4096/live/head", 60, 0]]', '2027-01-09 11:17:52.800263+00');
INSERT INTO quorate.commits VALUES ('/app', 84, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.61", 1, 91], ["/app/@/4096/live/head", 61, 0]]', '2027-01-09 11:17:52.814954+00');
INSERT INTO quorate.commits VALUES ('/app', 85, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.62", 1, 39], ["/app/@/4096/live/head", 62, 0]]', '2027-01-09 11:17:53.019384+00');
INSERT INTO quorate.commits VALUES ('/app', 86, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.63", 1, 39], ["/app/@/4096/live/head", 63, 0]]', '2027-01-09 11:17:53.237025+00');
INSERT INTO quorate.commits VALUES ('/app', 87, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.64", 1, 39], ["/app/@/4096/live/head", 64, 0]]', '2027-01-09 11:17:53.304258+00');
INSERT INTO quorate.commits VALUES ('/app', 88, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.65", 1, 39], ["/app/@/4096/live/head", 65, 0]]', '2027-01-09 11:17:53.322852+00');
INSERT INTO quorate.commits VALUES ('/app', 89, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.66", 1, 1029], ["/app/@/4096/live/head", 66, 0]]', '2027-01-09 11:17:53.531987+00');
INSERT INTO quorate.commits VALUES ('/app', 90, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.67", 1, 1029], ["/app/@/4096/live/head", 67, 0]]', '2027-01-09 11:17:53.559215+00');
INSERT INTO quorate.commits VALUES ('/app', 91, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.68", 1, 89], ["/app/@/4096/live/head", 68, 0]]', '2027-01-09 11:17:53.579827+00');
INSERT INTO quorate.commits VALUES ('/app', 92, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.69", 1, 221], ["/app/@/4096/live/head", 69, 0]]', '2027-01-09 11:17:53.598993+00');
INSERT INTO quorate.commits VALUES ('/app', 93, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.70", 1, 39], ["/app/@/4096/live/head", 70, 0]]', '2027-01-09 11:17:53.7848+00');
INSERT INTO quorate.commits VALUES ('/app', 94, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.71", 1, 39], ["/app/@/4096/live/head", 71, 0]]', '2027-01-09 11:17:53.811447+00');
INSERT INTO quorate.commits VALUES ('/app', 95, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.72", 1, 85], ["/app/@/4096/live/head", 72, 0]]', '2027-01-09 11:17:53.844172+00');
INSERT INTO quorate.commits VALUES ('/app', 96, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.73", 1, 195], ["/app/@/4096/live/head", 73, 0]]', '2027-01-09 11:17:53.869128+00');
INSERT INTO quorate.commits VALUES ('/app', 97, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 9, 38]]', '2027-01-09 11:17:53.903922+00');
INSERT INTO quorate.commits VALUES ('/app', 98, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.74", 1, 39], ["/app/@/4096/live/head", 74, 0]]', '2027-01-09 11:17:54.036546+00');
INSERT INTO quorate.commits VALUES ('/app', 99, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.75", 1, 39], ["/app/@/4096/live/head", 75, 0]]', '2027-01-09 11:17:54.061058+00');
INSERT INTO quorate.commits VALUES ('/app', 100, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.76", 1, 81], ["/app/@/4096/live/head", 76, 0]]', '2027-01-09 11:17:54.073076+00');
INSERT INTO quorate.commits VALUES ('/app', 101, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.77", 1, 169], ["/app/@/4096/live/head", 77, 0]]', '2027-01-09 11:17:54.080995+00');
INSERT INTO quorate.commits VALUES ('/app', 102, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.78", 1, 39], ["/app/@/4096/live/head", 78, 0]]', '2027-01-09 11:17:54.27426+00');
INSERT INTO quorate.commits VALUES ('/app', 103, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.79", 1, 81], ["/app/@/4096/live/head", 79, 0]]', '2027-01-09 11:17:54.291245+00');
INSERT INTO quorate.commits VALUES ('/app', 104, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.80", 1, 169], ["/app/@/4096/live/head", 80, 0]]', '2027-01-09 11:17:54.323404+00');
INSERT INTO quorate.commits VALUES ('/app', 105, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.81", 1, 39], ["/app/@/4096/live/head", 81, 0]]', '2027-01-09 11:17:54.497066+00');
INSERT INTO quorate.commits VALUES ('/app', 106, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.82", 1, 81], ["/app/@/4096/live/head", 82, 0]]', '2027-01-09 11:17:54.513483+00');
INSERT INTO quorate.commits VALUES ('/app', 107, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.83", 1, 169], ["/app/@/4096/live/head", 83, 0]]', '2027-01-09 11:17:54.526358+00');
INSERT INTO quorate.commits VALUES ('/app', 108, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.84", 1, 39], ["/app/@/4096/live/head", 84, 0]]', '2027-01-09 11:17:54.714467+00');
INSERT INTO quorate.commits VALUES ('/app', 109, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.85", 1, 77], ["/app/@/4096/live/head", 85, 0]]', '2027-01-09 11:17:54.745117+00');
INSERT INTO quorate.commits VALUES ('/app', 110, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.86", 1, 143], ["/app/@/4096/live/head", 86, 0]]', '2027-01-09 11:17:54.760025+00');
INSERT INTO quorate.commits VALUES ('/app', 111, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.87", 1, 39], ["/app/@/4096/live/head", 87, 0]]', '2027-01-09 11:17:54.941178+00');
INSERT INTO quorate.commits VALUES ('/app', 112, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.88", 1, 73], ["/app/@/4096/live/head", 88, 0]]', '2027-01-09 11:17:54.954409+00');
INSERT INTO quorate.commits VALUES ('/app', 113, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.89", 1, 117], ["/app/@/4096/live/head", 89, 0]]', '2027-01-09 11:17:54.964627+00');
INSERT INTO quorate.commits VALUES ('/app', 114, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 10, 38]]', '2027-01-09 11:17:55.121845+00');
INSERT INTO quorate.commits VALUES ('/app', 115, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.90", 1, 39], ["/app/@/4096/live/head", 90, 0]]', '2027-01-09 11:17:55.153845+00');
INSERT INTO quorate.commits VALUES ('/app', 116, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.91", 1, 39], ["/app/@/4096/live/head", 91, 0]]', '2027-01-09 11:17:55.1739+00');
INSERT INTO quorate.commits VALUES ('/app', 117, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.92", 1, 69], ["/app/@/4096/live/head", 92, 0]]', '2027-01-09 11:17:55.186737+00');
INSERT INTO quorate.commits VALUES ('/app', 118, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.93", 1, 91], ["/app/@/4096/live/head", 93, 0]]', '2027-01-09 11:17:55.1967+00');
INSERT INTO quorate.commits VALUES ('/app', 119, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.94", 1, 39], ["/app/@/4096/live/head", 94, 0]]', '2027-01-09 11:17:55.389323+00');
INSERT INTO quorate.commits VALUES ('/app', 120, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.95", 1, 39], ["/app/@/4096/live/head", 95, 0]]', '2027-01-09 11:17:55.4092+00');
INSERT INTO quorate.commits VALUES ('/app', 121, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.96", 1, 221], ["/app/@/4096/live/head", 96, 0]]', '2027-01-09 11:17:55.55496+00');
INSERT INTO quorate.commits VALUES ('/app', 122, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.97", 1, 87], ["/app/@/4096/live/head", 97, 0]]', '2027-01-09 11:17:55.616808+00');
INSERT INTO quorate.commits VALUES ('/app', 123, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.98", 1, 221], ["/app/@/4096/live/head", 98, 0]]', '2027-01-09 11:17:55.658882+00');
INSERT INTO quorate.commits VALUES ('/app', 124, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.99", 1, 342], ["/app/@/4096/live/head", 99, 0]]', '2027-01-09 11:17:55.754746+00');
INSERT INTO quorate.commits VALUES ('/app', 125, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.100", 1, 215], ["/app/@/4096/live/head", 100, 0]]', '2027-01-09 11:17:55.826591+00');
INSERT INTO quorate.commits VALUES ('/app', 126, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 11, 39]]', '2027-01-09 11:17:56.269566+00');
INSERT INTO quorate.commits VALUES ('/app', 127, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.101", 1, 94], ["/app/@/4096/live/head", 101, 0]]', '2027-01-09 11:17:57.363125+00');
INSERT INTO quorate.commits VALUES ('/app', 128, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.102", 1, 70], ["/app/@/4096/live/head", 102, 0]]', '2027-01-09 11:17:57.394791+00');
INSERT INTO quorate.commits VALUES ('/app', 129, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.103", 1, 95], ["/app/@/4096/live/head", 103, 0]]', '2027-01-09 11:17:57.407567+00');
INSERT INTO quorate.commits VALUES ('/app', 130, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.104", 1, 117], ["/app/@/4096/live/head", 104, 0]]', '2027-01-09 11:17:57.440102+00');
INSERT INTO quorate.commits VALUES ('/app', 131, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.105", 1, 69], ["/app/@/4096/live/head", 105, 0]]', '2027-01-09 11:17:57.468157+00');
INSERT INTO quorate.commits VALUES ('/app', 132, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.106", 1, 70], ["/app/@/4096/live/head", 106, 0]]', '2027-01-09 11:17:57.574746+00');
INSERT INTO quorate.commits VALUES ('/app', 133, 'pSD1u7DmwfIB', '[["/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.107", 1, 109], ["/app/@/4096/live/head", 107, 0]]', '2027-01-09 11:17:57.60185+00');
INSERT INTO quorate.commits VALUES ('/app', 134, 'pSD1u7DmwfIB', '[["/app/@/4096/live/mark", 12, 39]]', '2027-01-09 11:17:57.68493+00');
INSERT INTO quorate.commits VALUES ('/app', 135, 'pSD1u7DmwfIB', '[]', '2027-01-09 11:17:57.705157+00');
INSERT INTO quorate.commits VALUES ('/app', 136, 'NrelNBM_ZfTo', '[["/app/@/instances/sp8729yKBm-cITau", 1, 173]]', '2027-01-09 11:17:58.939364+00');
INSERT INTO quorate.commits VALUES ('/app', 137, 'NrelNBM_ZfTo', '[["/app/@/instances/sp8729yKBm-cITau", 2, 237]]', '2027-01-09 11:17:59.080853+00');
INSERT INTO quorate.commits VALUES ('/app', 138, 'NrelNBM_ZfTo', '[["/app/@/instances/sp8729yKBm-cITau", 3, 267]]', '2027-01-09 11:17:59.116559+00');
INSERT INTO quorate.commits VALUES ('/app', 139, 'NrelNBM_ZfTo', '[["/app/@/instances/sp8729yKBm-cITau", 4, 326]]', '2027-01-09 11:17:59.172794+00');
INSERT INTO quorate.commits VALUES ('/app', 140, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.1", 1, 81], ["/app/@/4096/live/head", 108, 0]]', '2027-01-09 11:17:59.931902+00');
INSERT INTO quorate.commits VALUES ('/app', 141, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.2", 1, 68], ["/app/@/4096/live/head", 109, 0]]', '2027-01-09 11:17:59.954949+00');
INSERT INTO quorate.commits VALUES ('/app', 142, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.3", 1, 67], ["/app/@/4096/live/head", 110, 0]]', '2027-01-09 11:17:59.977546+00');
INSERT INTO quorate.commits VALUES ('/app', 143, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.4", 1, 219], ["/app/@/4096/live/head", 111, 0]]', '2027-01-09 11:18:00.01489+00');
INSERT INTO quorate.commits VALUES ('/app', 144, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.5", 1, 81], ["/app/@/4096/live/head", 112, 0]]', '2027-01-09 11:18:00.058765+00');
INSERT INTO quorate.commits VALUES ('/app', 145, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.6", 1, 70], ["/app/@/4096/live/head", 113, 0]]', '2027-01-09 11:18:00.080451+00');
INSERT INTO quorate.commits VALUES ('/app', 146, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.7", 1, 87], ["/app/@/4096/live/head", 114, 0]]', '2027-01-09 11:18:00.095515+00');
INSERT INTO quorate.commits VALUES ('/app', 147, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.8", 1, 221], ["/app/@/4096/live/head", 115, 0]]', '2027-01-09 11:18:00.131328+00');
INSERT INTO quorate.commits VALUES ('/app', 148, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.9", 1, 69], ["/app/@/4096/live/head", 116, 0]]', '2027-01-09 11:18:00.169928+00');
INSERT INTO quorate.commits VALUES ('/app', 149, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.10", 1, 220], ["/app/@/4096/live/head", 117, 0]]', '2027-01-09 11:18:00.201119+00');
INSERT INTO quorate.commits VALUES ('/app', 150, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.11", 1, 70], ["/app/@/4096/live/head", 118, 0]]', '2027-01-09 11:18:00.242897+00');
INSERT INTO quorate.commits VALUES ('/app', 151, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.12", 1, 87], ["/app/@/4096/live/head", 119, 0]]', '2027-01-09 11:18:00.258265+00');
INSERT INTO quorate.commits VALUES ('/app', 152, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.13", 1, 39], ["/app/@/4096/live/head", 120, 0]]', '2027-01-09 11:18:00.467927+00');
INSERT INTO quorate.commits VALUES ('/app', 153, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.14", 1, 39], ["/app/@/4096/live/head", 121, 0]]', '2027-01-09 11:18:00.677382+00');
INSERT INTO quorate.commits VALUES ('/app', 154, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.15", 1, 39], ["/app/@/4096/live/head", 122, 0]]', '2027-01-09 11:18:00.742336+00');
INSERT INTO quorate.commits VALUES ('/app', 155, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 13, 39]]', '2027-01-09 11:18:01.000729+00');
INSERT INTO quorate.commits VALUES ('/app', 156, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.16", 1, 70], ["/app/@/4096/live/head", 123, 0]]', '2027-01-09 11:18:01.011001+00');
INSERT INTO quorate.commits VALUES ('/app', 157, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.17", 1, 87], ["/app/@/4096/live/head", 124, 0]]', '2027-01-09 11:18:01.033756+00');
INSERT INTO quorate.commits VALUES ('/app', 158, 'NrelNBM_ZfTo', '[["/app/@/instances/sp8729yKBm-cITau", 5, 327]]', '2027-01-09 11:18:01.213039+00');
INSERT INTO quorate.commits VALUES ('/app', 159, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.18", 1, 39], ["/app/@/4096/live/head", 125, 0]]', '2027-01-09 11:18:01.249075+00');
INSERT INTO quorate.commits VALUES ('/app', 160, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.19", 1, 39], ["/app/@/4096/live/head", 126, 0]]', '2027-01-09 11:18:01.456609+00');
INSERT INTO quorate.commits VALUES ('/app', 161, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.20", 1, 39], ["/app/@/4096/live/head", 127, 0]]', '2027-01-09 11:18:01.528878+00');
INSERT INTO quorate.commits VALUES ('/app', 162, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.21", 1, 39], ["/app/@/4096/live/head", 128, 0]]', '2027-01-09 11:18:01.741462+00');
INSERT INTO quorate.commits VALUES ('/app', 163, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.22", 1, 70], ["/app/@/4096/live/head", 129, 0]]', '2027-01-09 11:18:01.767077+00');
INSERT INTO quorate.commits VALUES ('/app', 164, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.23", 1, 87], ["/app/@/4096/live/head", 130, 0]]', '2027-01-09 11:18:01.783442+00');
INSERT INTO quorate.commits VALUES ('/app', 165, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.24", 1, 39], ["/app/@/4096/live/head", 131, 0]]', '2027-01-09 11:18:01.929091+00');
INSERT INTO quorate.commits VALUES ('/app', 166, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 14, 39]]', '2027-01-09 11:18:02.105041+00');
INSERT INTO quorate.commits VALUES ('/app', 167, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.25", 1, 39], ["/app/@/4096/live/head", 132, 0]]', '2027-01-09 11:18:02.13975+00');
INSERT INTO quorate.commits VALUES ('/app', 168, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.26", 1, 39], ["/app/@/4096/live/head", 133, 0]]', '2027-01-09 11:18:02.273091+00');
INSERT INTO quorate.commits VALUES ('/app', 169, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.27", 1, 70], ["/app/@/4096/live/head", 134, 0]]', '2027-01-09 11:18:02.511146+00');
INSERT INTO quorate.commits VALUES ('/app', 170, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.28", 1, 87], ["/app/@/4096/live/head", 135, 0]]', '2027-01-09 11:18:02.526697+00');
INSERT INTO quorate.commits VALUES ('/app', 171, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.29", 1, 39], ["/app/@/4096/live/head", 136, 0]]', '2027-01-09 11:18:02.7388+00');
INSERT INTO quorate.commits VALUES ('/app', 172, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.30", 1, 39], ["/app/@/4096/live/head", 137, 0]]', '2027-01-09 11:18:02.947968+00');
INSERT INTO quorate.commits VALUES ('/app', 173, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.31", 1, 39], ["/app/@/4096/live/head", 138, 0]]', '2027-01-09 11:18:03.014441+00');
INSERT INTO quorate.commits VALUES ('/app', 174, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 15, 39]]', '2027-01-09 11:18:03.219593+00');
INSERT INTO quorate.commits VALUES ('/app', 175, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.32", 1, 70], ["/app/@/4096/live/head", 139, 0]]', '2027-01-09 11:18:03.251369+00');
INSERT INTO quorate.commits VALUES ('/app', 176, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.33", 1, 87], ["/app/@/4096/live/head", 140, 0]]', '2027-01-09 11:18:03.267111+00');
INSERT INTO quorate.commits VALUES ('/app', 177, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.34", 1, 39], ["/app/@/4096/live/head", 141, 0]]', '2027-01-09 11:18:03.477665+00');
INSERT INTO quorate.commits VALUES ('/app', 178, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.35", 1, 39], ["/app/@/4096/live/head", 142, 0]]', '2027-01-09 11:18:03.684609+00');
INSERT INTO quorate.commits VALUES ('/app', 179, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.36", 1, 39], ["/app/@/4096/live/head", 143, 0]]', '2027-01-09 11:18:03.751524+00');
INSERT INTO quorate.commits VALUES ('/app', 180, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.37", 1, 70], ["/app/@/4096/live/head", 144, 0]]', '2027-01-09 11:18:03.990663+00');
INSERT INTO quorate.commits VALUES ('/app', 181, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.38", 1, 87], ["/app/@/4096/live/head", 145, 0]]', '2027-01-09 11:18:03.998627+00');
INSERT INTO quorate.commits VALUES ('/app', 182, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.39", 1, 39], ["/app/@/4096/live/head", 146, 0]]', '2027-01-09 11:18:04.207983+00');
INSERT INTO quorate.commits VALUES ('/app', 183, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 16, 39]]', '2027-01-09 11:18:04.325063+00');
INSERT INTO quorate.commits VALUES ('/app', 184, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.40", 1, 39], ["/app/@/4096/live/head", 147, 0]]', '2027-01-09 11:18:04.42007+00');
INSERT INTO quorate.commits VALUES ('/app', 185, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.41", 1, 39], ["/app/@/4096/live/head", 148, 0]]', '2027-01-09 11:18:04.489587+00');
INSERT INTO quorate.commits VALUES ('/app', 186, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.42", 1, 39], ["/app/@/4096/live/head", 149, 0]]', '2027-01-09 11:18:04.508575+00');
INSERT INTO quorate.commits VALUES ('/app', 187, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.43", 1, 70], ["/app/@/4096/live/head", 150, 0]]', '2027-01-09 11:18:04.715513+00');
INSERT INTO quorate.commits VALUES ('/app', 188, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.44", 1, 87], ["/app/@/4096/live/head", 151, 0]]', '2027-01-09 11:18:04.734358+00');
INSERT INTO quorate.commits VALUES ('/app', 189, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.45", 1, 39], ["/app/@/4096/live/head", 152, 0]]', '2027-01-09 11:18:04.947073+00');
INSERT INTO quorate.commits VALUES ('/app', 190, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.46", 1, 39], ["/app/@/4096/live/head", 153, 0]]', '2027-01-09 11:18:05.155814+00');
INSERT INTO quorate.commits VALUES ('/app', 191, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.47", 1, 39], ["/app/@/4096/live/head", 154, 0]]', '2027-01-09 11:18:05.217811+00');
INSERT INTO quorate.commits VALUES ('/app', 192, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 17, 39]]', '2027-01-09 11:18:05.428028+00');
INSERT INTO quorate.commits VALUES ('/app', 193, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.48", 1, 70], ["/app/@/4096/live/head", 155, 0]]', '2027-01-09 11:18:05.453914+00');
INSERT INTO quorate.commits VALUES ('/app', 194, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.49", 1, 87], ["/app/@/4096/live/head", 156, 0]]', '2027-01-09 11:18:05.465467+00');
INSERT INTO quorate.commits VALUES ('/app', 195, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.50", 1, 39], ["/app/@/4096/live/head", 157, 0]]', '2027-01-09 11:18:05.674888+00');
INSERT INTO quorate.commits VALUES ('/app', 196, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.51", 1, 39], ["/app/@/4096/live/head", 158, 0]]', '2027-01-09 11:18:05.87978+00');
INSERT INTO quorate.commits VALUES ('/app', 197, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.52", 1, 39], ["/app/@/4096/live/head", 159, 0]]', '2027-01-09 11:18:05.95702+00');
INSERT INTO quorate.commits VALUES ('/app', 198, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.53", 1, 39], ["/app/@/4096/live/head", 160, 0]]', '2027-01-09 11:18:05.973686+00');
INSERT INTO quorate.commits VALUES ('/app', 199, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.54", 1, 70], ["/app/@/4096/live/head", 161, 0]]', '2027-01-09 11:18:06.178481+00');
INSERT INTO quorate.commits VALUES ('/app', 200, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.55", 1, 87], ["/app/@/4096/live/head", 162, 0]]', '2027-01-09 11:18:06.183402+00');
INSERT INTO quorate.commits VALUES ('/app', 201, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.56", 1, 39], ["/app/@/4096/live/head", 163, 0]]', '2027-01-09 11:18:06.390949+00');
INSERT INTO quorate.commits VALUES ('/app', 202, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 18, 39]]', '2027-01-09 11:18:06.534612+00');
INSERT INTO quorate.commits VALUES ('/app', 203, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.57", 1, 39], ["/app/@/4096/live/head", 164, 0]]', '2027-01-09 11:18:06.602227+00');
INSERT INTO quorate.commits VALUES ('/app', 204, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.58", 1, 39], ["/app/@/4096/live/head", 165, 0]]', '2027-01-09 11:18:06.680807+00');
INSERT INTO quorate.commits VALUES ('/app', 205, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.59", 1, 70], ["/app/@/4096/live/head", 166, 0]]', '2027-01-09 11:18:06.901904+00');
INSERT INTO quorate.commits VALUES ('/app', 206, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.60", 1, 87], ["/app/@/4096/live/head", 167, 0]]', '2027-01-09 11:18:06.91428+00');
INSERT INTO quorate.commits VALUES ('/app', 207, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.61", 1, 39], ["/app/@/4096/live/head", 168, 0]]', '2027-01-09 11:18:07.120244+00');
INSERT INTO quorate.commits VALUES ('/app', 208, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.62", 1, 39], ["/app/@/4096/live/head", 169, 0]]', '2027-01-09 11:18:07.331231+00');
INSERT INTO quorate.commits VALUES ('/app', 209, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.63", 1, 39], ["/app/@/4096/live/head", 170, 0]]', '2027-01-09 11:18:07.407435+00');
INSERT INTO quorate.commits VALUES ('/app', 210, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.64", 1, 969], ["/app/@/4096/live/head", 171, 0]]', '2027-01-09 11:18:07.630732+00');
INSERT INTO quorate.commits VALUES ('/app', 211, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 19, 39]]', '2027-01-09 11:18:07.642416+00');
INSERT INTO quorate.commits VALUES ('/app', 212, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.65", 1, 969], ["/app/@/4096/live/head", 172, 0]]', '2027-01-09 11:18:07.642416+00');
INSERT INTO quorate.commits VALUES ('/app', 213, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.66", 1, 89], ["/app/@/4096/live/head", 173, 0]]', '2027-01-09 11:18:07.652593+00');
INSERT INTO quorate.commits VALUES ('/app', 214, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.67", 1, 197], ["/app/@/4096/live/head", 174, 0]]', '2027-01-09 11:18:07.661271+00');
INSERT INTO quorate.commits VALUES ('/app', 215, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.68", 1, 39], ["/app/@/4096/live/head", 175, 0]]', '2027-01-09 11:18:07.852902+00');
INSERT INTO quorate.commits VALUES ('/app', 216, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.69", 1, 85], ["/app/@/4096/live/head", 176, 0]]', '2027-01-09 11:18:07.862135+00');
INSERT INTO quorate.commits VALUES ('/app', 217, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.70", 1, 175], ["/app/@/4096/live/head", 177, 0]]', '2027-01-09 11:18:07.868623+00');
INSERT INTO quorate.commits VALUES ('/app', 218, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.71", 1, 39], ["/app/@/4096/live/head", 178, 0]]', '2027-01-09 11:18:08.062704+00');
INSERT INTO quorate.commits VALUES ('/app', 219, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.72", 1, 81], ["/app/@/4096/live/head", 179, 0]]', '2027-01-09 11:18:08.070889+00');
INSERT INTO quorate.commits VALUES ('/app', 220, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.73", 1, 153], ["/app/@/4096/live/head", 180, 0]]', '2027-01-09 11:18:08.078187+00');
INSERT INTO quorate.commits VALUES ('/app', 221, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.74", 1, 39], ["/app/@/4096/live/head", 181, 0]]', '2027-01-09 11:18:08.270061+00');
INSERT INTO quorate.commits VALUES ('/app', 222, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.75", 1, 39], ["/app/@/4096/live/head", 182, 0]]', '2027-01-09 11:18:08.289585+00');
INSERT INTO quorate.commits VALUES ('/app', 223, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.76", 1, 81], ["/app/@/4096/live/head", 183, 0]]', '2027-01-09 11:18:08.294735+00');
INSERT INTO quorate.commits VALUES ('/app', 224, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.77", 1, 153], ["/app/@/4096/live/head", 184, 0]]', '2027-01-09 11:18:08.300818+00');
INSERT INTO quorate.commits VALUES ('/app', 225, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.78", 1, 39], ["/app/@/4096/live/head", 185, 0]]', '2027-01-09 11:18:08.494504+00');
INSERT INTO quorate.commits VALUES ('/app', 226, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.79", 1, 81], ["/app/@/4096/live/head", 186, 0]]', '2027-01-09 11:18:08.501059+00');
INSERT INTO quorate.commits VALUES ('/app', 227, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.80", 1, 153], ["/app/@/4096/live/head", 187, 0]]', '2027-01-09 11:18:08.509302+00');
INSERT INTO quorate.commits VALUES ('/app', 228, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.81", 1, 39], ["/app/@/4096/live/head", 188, 0]]', '2027-01-09 11:18:08.700499+00');
INSERT INTO quorate.commits VALUES ('/app', 229, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.82", 1, 77], ["/app/@/4096/live/head", 189, 0]]', '2027-01-09 11:18:08.709226+00');
INSERT INTO quorate.commits VALUES ('/app', 230, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.83", 1, 131], ["/app/@/4096/live/head", 190, 0]]', '2027-01-09 11:18:08.718126+00');
INSERT INTO quorate.commits VALUES ('/app', 231, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 20, 39]]', '2027-01-09 11:18:08.744949+00');
INSERT INTO quorate.commits VALUES ('/app', 232, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.84", 1, 39], ["/app/@/4096/live/head", 191, 0]]', '2027-01-09 11:18:08.909162+00');
INSERT INTO quorate.commits VALUES ('/app', 233, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.85", 1, 39], ["/app/@/4096/live/head", 192, 0]]', '2027-01-09 11:18:08.922388+00');
INSERT INTO quorate.commits VALUES ('/app', 234, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.86", 1, 73], ["/app/@/4096/live/head", 193, 0]]', '2027-01-09 11:18:08.930511+00');
INSERT INTO quorate.commits VALUES ('/app', 235, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.87", 1, 109], ["/app/@/4096/live/head", 194, 0]]', '2027-01-09 11:18:08.941029+00');
INSERT INTO quorate.commits VALUES ('/app', 236, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.88", 1, 39], ["/app/@/4096/live/head", 195, 0]]', '2027-01-09 11:18:09.135534+00');
INSERT INTO quorate.commits VALUES ('/app', 237, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.89", 1, 69], ["/app/@/4096/live/head", 196, 0]]', '2027-01-09 11:18:09.148499+00');
INSERT INTO quorate.commits VALUES ('/app', 238, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.90", 1, 87], ["/app/@/4096/live/head", 197, 0]]', '2027-01-09 11:18:09.158523+00');
INSERT INTO quorate.commits VALUES ('/app', 239, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.91", 1, 39], ["/app/@/4096/live/head", 198, 0]]', '2027-01-09 11:18:09.347876+00');
INSERT INTO quorate.commits VALUES ('/app', 240, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.92", 1, 206], ["/app/@/4096/live/head", 199, 0]]', '2027-01-09 11:18:09.449608+00');
INSERT INTO quorate.commits VALUES ('/app', 241, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.93", 1, 82], ["/app/@/4096/live/head", 200, 0]]', '2027-01-09 11:18:09.476972+00');
INSERT INTO quorate.commits VALUES ('/app', 242, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.94", 1, 323], ["/app/@/4096/live/head", 201, 0]]', '2027-01-09 11:18:09.512936+00');
INSERT INTO quorate.commits VALUES ('/app', 243, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.95", 1, 200], ["/app/@/4096/live/head", 202, 0]]', '2027-01-09 11:18:09.568975+00');
INSERT INTO quorate.commits VALUES ('/app', 244, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.96", 1, 200], ["/app/@/4096/live/head", 203, 0]]', '2027-01-09 11:18:09.62213+00');
INSERT INTO quorate.commits VALUES ('/app', 245, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 21, 39]]', '2027-01-09 11:18:09.964029+00');
INSERT INTO quorate.commits VALUES ('/app', 246, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.97", 1, 89], ["/app/@/4096/live/head", 204, 0]]', '2027-01-09 11:18:11.161624+00');
INSERT INTO quorate.commits VALUES ('/app', 247, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.98", 1, 70], ["/app/@/4096/live/head", 205, 0]]', '2027-01-09 11:18:11.181207+00');
INSERT INTO quorate.commits VALUES ('/app', 248, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.99", 1, 91], ["/app/@/4096/live/head", 206, 0]]', '2027-01-09 11:18:11.187947+00');
INSERT INTO quorate.commits VALUES ('/app', 249, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.100", 1, 114], ["/app/@/4096/live/head", 207, 0]]', '2027-01-09 11:18:11.196715+00');
INSERT INTO quorate.commits VALUES ('/app', 250, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.101", 1, 70], ["/app/@/4096/live/head", 208, 0]]', '2027-01-09 11:18:11.210502+00');
INSERT INTO quorate.commits VALUES ('/app', 251, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.102", 1, 70], ["/app/@/4096/live/head", 209, 0]]', '2027-01-09 11:18:11.254804+00');
INSERT INTO quorate.commits VALUES ('/app', 252, 'NrelNBM_ZfTo', '[["/app/@/4096/live/log/sp8729yKBm-cITau.1.103", 1, 100], ["/app/@/4096/live/head", 210, 0]]', '2027-01-09 11:18:11.275419+00');
INSERT INTO quorate.commits VALUES ('/app', 253, 'NrelNBM_ZfTo', '[["/app/@/4096/live/mark", 22, 39]]', '2027-01-09 11:18:11.327147+00');
INSERT INTO quorate.commits VALUES ('/app', 254, 'NrelNBM_ZfTo', '[]', '2027-01-09 11:18:11.344981+00');
INSERT INTO quorate.commits VALUES ('@rows/4', 0, '', '[]', '2027-01-09 11:18:13.818966+00');
INSERT INTO quorate.commits VALUES ('@rows/-4', 0, '1799493493875', '[]', '2027-01-09 11:18:13.818966+00');
INSERT INTO quorate.commits VALUES ('/lanes', 2, 'JAzR-kwHJa_c', '[["/lanes/@/id", 1, 83]]', '2027-01-09 11:18:13.931451+00');
INSERT INTO quorate.commits VALUES ('/lanes', 3, 'JAzR-kwHJa_c', '[["/lanes/@/0/live/gate", 1, 33]]', '2027-01-09 11:18:13.98321+00');
INSERT INTO quorate.commits VALUES ('/lanes', 4, 'JAzR-kwHJa_c', '[["/lanes/@/instances/YZn51XjTlvH7-S9L", 1, 171]]', '2027-01-09 11:18:14.025094+00');
INSERT INTO quorate.commits VALUES ('/lanes', 5, 'JAzR-kwHJa_c', '[["/lanes/@/0/live/mark", 1, 37]]', '2027-01-09 11:18:14.122824+00');
INSERT INTO quorate.commits VALUES ('/lanes', 6, 'JAzR-kwHJa_c', '[["/lanes/@/instances/YZn51XjTlvH7-S9L", 2, 294]]', '2027-01-09 11:18:14.207997+00');
INSERT INTO quorate.commits VALUES ('/lanes', 7, 'JAzR-kwHJa_c', '[["/lanes/@/instances/YZn51XjTlvH7-S9L", 3, 294]]', '2027-01-09 11:18:14.360038+00');
INSERT INTO quorate.commits VALUES ('/lanes', 8, 'JAzR-kwHJa_c', '[]', '2027-01-09 11:18:14.973032+00');
INSERT INTO quorate.keys VALUES ('@rows/1', 0, 0, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/id', 2, 1, NULL, '\x7b22666f726d6174223a322c2265746364436c7573746572223a2231222c226964223a224c613241354c5058733072536b39386c222c22636f756e7446726f6d223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/gate', 3, 1, NULL, '\x7b22666972737456657273696f6e223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/log/H0UTFQlHHyMkg_9_.1.1', 8, 1, NULL, '\x9192cb427a2f504d967000c43c0a06079293b071756f726174652d7365727669636573b071756f726174652d7365727669636573019901a472616674c093a161a162a16390c0c0c306');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/head', 8, 1, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.1.1', 12, 1, NULL, '\x9192cb427a2f504da31000c43d06427000000000000040418000000000000a060293c0d92439333862616662662d323763612d346265352d383465372d316563656139363531373932c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.1.2', 13, 1, NULL, '\x9192cb427a2f504da5d000c42e0642700000000000004053c00000000000013ff00000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.2.3', 15, 1, NULL, '\x9192cb427a2f504daae000c42803929902a472616674c093a161a162a16390a1620ac306b04830555446516c4848794d6b675f395f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/gate', 15, 3, NULL, '\x7b22666972737456657273696f6e223a312c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/chunks/0000000000000016/0000000000000000', 17, 1, NULL, '\x0000008f9e060a0301cb427a2f504daae000c3c4429401919701c0d92439333862616662662d323763612d346265352d383465372d316563656139363531373932cb427a2f504da5d00001919201c4049291c0c09090909902a472616674c093a161a162a16390a1620ac3060392ce000c92e0ce8d515277b064353139623939313265376362356362c0934f00c292cd1000900000000c92a87265766973696f6e91000000000a92a66c61796f757491c00000002f92ad686973746f72794c696d6974739182aa6368616e6765734d6178ce000186a0a862797465734d6178ce0200000000000000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.4', 18, 1, NULL, '\x9192cb427a2f504daed000c4360b4270000000000000406bc00000000000427a2f504daed00001013ff000000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/4096/writers', 19, 1, NULL, '\x7b226166746572223a302c227468726f756768223a31352c226c617374223a5b5b224830555446516c4848794d6b675f395f2e32222c31355d2c5b224830555446516c4848794d6b675f395f2e31222c31335d5d7d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/snapshot', 19, 1, NULL, '\x5b7b22636c61696d223a31362c2273697a654279746573223a3233322c22736861323536223a2265386235376630353732316133653139313131333038373639303834643061663832376636396132356139386437386130376539353961363830613634393833222c22706c616365223a7b226b6579223a222f6170702f402f343039362f6c6976652f6c6f672f4830555446516c4848794d6b675f395f2e322e33222c227265766973696f6e223a31352c22636f756e74223a337d7d5d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/saving', 19, 3, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.5', 20, 1, NULL, '\x9192cb427a2f504db25000c4d80b42700000000000004071700000000000427a2f504db2500001013ff0000000000000400800000000000040080000000000009192329196af736e617073686f742d7468726f776ed92c7235744165393359566d54624d473338756f5941354f6e7331715757545a6567516e5a71674938344436303da57468726f77000098af736e617073686f742d7468726f776ed9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000cb4286f209a9800000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.6', 21, 1, NULL, '\x9192cb427a2f504db4e000c4440b42700000000000004073f00000000000427a2f504db4e000010293c0d92431623764343131302d386365382d343164362d393535392d303065383966306165663035c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.7', 22, 1, NULL, '\x9192cb427a2f504db61000c4390b42700000000000004075300000000000427a2f504db61000010140000000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.8', 23, 1, NULL, '\x9192cb427a2f504db70000c44e0b42700000000000004076200000000000427a2f504db7000001013ff0000000000000401000000000000040100000000000009199420290646491af736e617073686f742d7468726f776e9001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.9', 24, 1, NULL, '\x9192cb427a2f504dba1000c4d30b42700000000000004079200000000000427a2f504dba100001013ff00000000000004014000000000000401400000000000091994202919403000192a7696e76616c696486a46e616d65b14e6f6e526574727961626c654572726f72a76d657373616765a86465636c696e6564a4636f6465aa455f4445434c494e4544a5737461636ba0a764657461696c73d9247b2270726f70657274696573223a7b22636f6465223a22455f4445434c494e4544227d7da869734f665461736bc3646491af736e617073686f742d7468726f776e9001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.10', 25, 1, NULL, '\x9192cb427a2f504dbc2000c4370b4270000000000000407b400000000000427a2f504dbc200001013ff00000000000004018000000000000401800000000000091920502');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.11', 26, 1, NULL, '\x9192cb427a2f504dbd8000c4d90b4270000000000000407c900000000000427a2f504dbd800001013ff0000000000000401c000000000000401c0000000000009192329196af736e617073686f742d646561646c79d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d646561646c79d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000cb4286f209a9800000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.12', 27, 1, NULL, '\x9192cb427a2f504dbf0000c4390b4270000000000000407e200000000000427a2f504dbf000001013ff000000000000040200000000000004020000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.13', 28, 1, NULL, '\x9192cb427a2f504dc09000c44e0b4270000000000000407fb00000000000427a2f504dc0900001013ff0000000000000402200000000000040220000000000009199420590090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.14', 29, 1, NULL, '\x9192cb427a2f504dcdf000c41a0b42700000000000004086880000000000427a2f504dcdf00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.15', 30, 1, NULL, '\x9192cb427a2f504ddb6000c41a0b4270000000000000408d400000000000427a2f504ddb600001');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/mark', 31, 2, NULL, '\x7b22636f756e74223a312c2268617368223a2237323439323233376532373534393033227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.16', 32, 1, NULL, '\x9192cb427a2f504dde5000c41a0b4270000000000000408eb00000000000427a2f504dde500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.17', 33, 1, NULL, '\x9192cb427a2f504ded8000c4390b42700000000000004093280000000000427a2f504ded800001013ff000000000000040240000000000004024000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.18', 34, 1, NULL, '\x9192cb427a2f504dee9000c44e0b42700000000000004093580000000000427a2f504dee900001013ff0000000000000402600000000000040260000000000009199420790090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.19', 37, 1, NULL, '\x9192cb427a2f504dfbc000c41a0b42700000000000004096a00000000000427a2f504dfbc00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.20', 38, 1, NULL, '\x9192cb427a2f504e08f000c41a0b42700000000000004099e40000000000427a2f504e08f00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.21', 39, 1, NULL, '\x9192cb427a2f504e0d0000c41a0b4270000000000000409af00000000000427a2f504e0d000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.22', 40, 1, NULL, '\x9192cb427a2f504e0df000c41a0b4270000000000000409b2c0000000000427a2f504e0df00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.23', 41, 1, NULL, '\x9192cb427a2f504e1bb000c4390b4270000000000000409ea00000000000427a2f504e1bb00001013ff000000000000040280000000000004028000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.24', 42, 1, NULL, '\x9192cb427a2f504e1c7000c44e0b4270000000000000409ed00000000000427a2f504e1c700001013ff0000000000000402a000000000000402a0000000000009199420990090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.25', 43, 1, NULL, '\x9192cb427a2f504e29d000c41a0b427000000000000040a1120000000000427a2f504e29d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.26', 44, 1, NULL, '\x9192cb427a2f504e36c000c41a0b427000000000000040a2b20000000000427a2f504e36c00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.27', 45, 1, NULL, '\x9192cb427a2f504e3b0000c41a0b427000000000000040a3380000000000427a2f504e3b000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.28', 47, 1, NULL, '\x9192cb427a2f504e49d000c4390b427000000000000040a5120000000000427a2f504e49d00001013ff0000000000000402c000000000000402c000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.29', 48, 1, NULL, '\x9192cb427a2f504e4a9000c44e0b427000000000000040a52c0000000000427a2f504e4a900001013ff0000000000000402e000000000000402e0000000000009199420b90090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.30', 49, 1, NULL, '\x9192cb427a2f504e57b000c41a0b427000000000000040a6d00000000000427a2f504e57b00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.31', 50, 1, NULL, '\x9192cb427a2f504e650000c41a0b427000000000000040a87a0000000000427a2f504e65000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.32', 51, 1, NULL, '\x9192cb427a2f504e68f000c41a0b427000000000000040a8f80000000000427a2f504e68f00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.33', 52, 1, NULL, '\x9192cb427a2f504e6a1000c41a0b427000000000000040a91a0000000000427a2f504e6a100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.101', 127, 1, NULL, '\x9192cb427a2f50507ea000c4510b427000000000000040c4578000000000427a2f50507ea00001013ff000000000000040498000000000004049800000000000919334b3736e617073686f742d6d796d77696865672d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.102', 128, 1, NULL, '\x9192cb427a2f505080d000c4390b427000000000000040c4618000000000427a2f505080d0000101400000000000000040000000000000004000000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('@rows/-1', 0, 1799493489500, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.34', 53, 1, NULL, '\x9192cb427a2f504e777000c4390b427000000000000040aac60000000000427a2f504e77700001013ff000000000000040300000000000004030000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.35', 54, 1, NULL, '\x9192cb427a2f504e784000c44e0b427000000000000040aae00000000000427a2f504e78400001013ff0000000000000403100000000000040310000000000009199420d90090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.36', 55, 1, NULL, '\x9192cb427a2f504e854000c41a0b427000000000000040ac820000000000427a2f504e85400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.37', 57, 1, NULL, '\x9192cb427a2f504e920000c41a0b427000000000000040ae1a0000000000427a2f504e92000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.38', 58, 1, NULL, '\x9192cb427a2f504e969000c41a0b427000000000000040aeac0000000000427a2f504e96900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.39', 59, 1, NULL, '\x9192cb427a2f504e97d000c41a0b427000000000000040aed40000000000427a2f504e97d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.40', 60, 1, NULL, '\x9192cb427a2f504ea52000c4390b427000000000000040b03f0000000000427a2f504ea5200001013ff000000000000040320000000000004032000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.41', 61, 1, NULL, '\x9192cb427a2f504ea62000c44e0b427000000000000040b04f0000000000427a2f504ea6200001013ff0000000000000403300000000000040330000000000009199420f90090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.42', 62, 1, NULL, '\x9192cb427a2f504eb3e000c41a0b427000000000000040b12a0000000000427a2f504eb3e00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.43', 63, 1, NULL, '\x9192cb427a2f504ec12000c41a0b427000000000000040b1ff0000000000427a2f504ec1200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.44', 64, 1, NULL, '\x9192cb427a2f504ec47000c41a0b427000000000000040b2330000000000427a2f504ec4700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.45', 65, 1, NULL, '\x9192cb427a2f504ed3d000c4390b427000000000000040b32a0000000000427a2f504ed3d00001013ff000000000000040340000000000004034000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.46', 67, 1, NULL, '\x9192cb427a2f504ed53000c44e0b427000000000000040b3350000000000427a2f504ed5300001013ff0000000000000403500000000000040350000000000009199421190090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.47', 68, 1, NULL, '\x9192cb427a2f504ee30000c41a0b427000000000000040b4120000000000427a2f504ee3000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.48', 69, 1, NULL, '\x9192cb427a2f504ef08000c41a0b427000000000000040b4ea0000000000427a2f504ef0800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.49', 70, 1, NULL, '\x9192cb427a2f504ef3c000c41a0b427000000000000040b51f0000000000427a2f504ef3c00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.50', 71, 1, NULL, '\x9192cb427a2f504f03a000c4390b427000000000000040b6190000000000427a2f504f03a00001013ff000000000000040360000000000004036000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.51', 72, 1, NULL, '\x9192cb427a2f504f04b000c44e0b427000000000000040b61e0000000000427a2f504f04b00001013ff0000000000000403700000000000040370000000000009199421390090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.52', 73, 1, NULL, '\x9192cb427a2f504f127000c41a0b427000000000000040b6fa0000000000427a2f504f12700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.53', 75, 1, NULL, '\x9192cb427a2f504f1ff000c41a0b427000000000000040b7d10000000000427a2f504f1fe00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.54', 76, 1, NULL, '\x9192cb427a2f504f23a000c41a0b427000000000000040b80d0000000000427a2f504f23a00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.55', 77, 1, NULL, '\x9192cb427a2f504f32e000c4390b427000000000000040b9010000000000427a2f504f32e00001013ff000000000000040380000000000004038000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.56', 78, 1, NULL, '\x9192cb427a2f504f339000c44e0b427000000000000040b90a0000000000427a2f504f33900001013ff0000000000000403900000000000040390000000000009199421590090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.57', 79, 1, NULL, '\x9192cb427a2f504f412000c41a0b427000000000000040b9e30000000000427a2f504f41200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.58', 80, 1, NULL, '\x9192cb427a2f504f4ea000c41a0b427000000000000040babb0000000000427a2f504f4ea00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.59', 81, 1, NULL, '\x9192cb427a2f504f524000c41a0b427000000000000040baf50000000000427a2f504f52400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.60', 83, 1, NULL, '\x9192cb427a2f504f618000c4390b427000000000000040bbe90000000000427a2f504f61800001013ff0000000000000403a000000000000403a000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.61', 84, 1, NULL, '\x9192cb427a2f504f62e000c44e0b427000000000000040bbf60000000000427a2f504f62e00001013ff0000000000000403b000000000000403b0000000000009199421790090991af736e617073686f742d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.62', 85, 1, NULL, '\x9192cb427a2f504f6fa000c41a0b427000000000000040bcc20000000000427a2f504f6fa00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.63', 86, 1, NULL, '\x9192cb427a2f504f7d1000c41a0b427000000000000040bd990000000000427a2f504f7d100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.64', 87, 1, NULL, '\x9192cb427a2f504f814000c41a0b427000000000000040bddc0000000000427a2f504f81400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.65', 88, 1, NULL, '\x9192cb427a2f504f829000c41a0b427000000000000040bdf10000000000427a2f504f82900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.66', 89, 1, NULL, '\x9192cb427a2f504f8fb000c503f70b427000000000000040bec30000000000427a2f504f8fb00001013ff0000000000000403c000000000000403c0000000000009192329696b1736e617073686f742d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d382d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.103', 129, 1, NULL, '\x9192cb427a2f505081e000c4520b427000000000000040c46a0000000000427a2f505081e00001013ff0000000000000404a000000000000404a000000000000919942cc8190646491b2736e617073686f742d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.104', 130, 1, NULL, '\x9192cb427a2f505083d000c4680b427000000000000040c47a0000000000427a2f505083d00001013ff0000000000000404a800000000000404a800000000000919942cc819194cc82000193a8636f6d706c657465a5302e392e3090646491b2736e617073686f742d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.105', 131, 1, NULL, '\x9192cb427a2f505085b000c4380b427000000000000040c4888000000000427a2f505085b00001013ff0000000000000404b000000000000404b000000000000919205cc81');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.106', 132, 1, NULL, '\x9192cb427a2f50508c5000c4390b427000000000000040c4bd8000000000427a2f50508c500001013ff0000000000000404b800000000000404b800000000000919203cd07d0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.107', 133, 1, NULL, '\x9192cb427a2f50508de000c4600b427000000000000040c4ca8000000000427a2f50508de00001013ff0000000000000404c000000000000404c000000000000919942cc8390090992b0736e617073686f742d72756e6e696e67af736e617073686f742d6c6f73742d369063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.1', 140, 1, NULL, '\x9192cb427a2f50511f9000c4440b427000000000000040c4d18000000000427a2f50511f8000010293c0d92434323434656238332d313437302d343133612d626333652d303134316431313636663330c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.2', 141, 1, NULL, '\x9192cb427a2f5051211000c4370b427000000000000040c4de0000000000427a2f5051211000010140080000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.3', 142, 1, NULL, '\x9192cb427a2f5051227000c4360b427000000000000040c4e98000000000427a2f50512270000101400800000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.67', 90, 1, NULL, '\x9192cb427a2f504f916000c503f70b427000000000000040bede0000000000427a2f504f91600001013ff0000000000000403d000000000000403d0000000000009192329696b1736e617073686f742d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b1736e617073686f742d6c6f73742d382d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.68', 91, 1, NULL, '\x9192cb427a2f504f92a000c44c0b427000000000000040bef20000000000427a2f504f92a00001013ff0000000000000403e000000000000403e000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.69', 92, 1, NULL, '\x9192cb427a2f504f93d000c4d00b427000000000000040bf050000000000427a2f504f93d00001013ff0000000000000403f000000000000403f0000000000009699422590090991af736e617073686f742d6c6f73742d319063c099422690090991af736e617073686f742d6c6f73742d329063c099422790090991af736e617073686f742d6c6f73742d359063c099422890090991af736e617073686f742d6c6f73742d369063c099422990090991af736e617073686f742d6c6f73742d379063c099422a90090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.70', 93, 1, NULL, '\x9192cb427a2f504f9f3000c41a0b427000000000000040bfb90000000000427a2f504f9f100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.71', 94, 1, NULL, '\x9192cb427a2f504fa11000c41a0b427000000000000040bfd90000000000427a2f504fa1100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.72', 95, 1, NULL, '\x9192cb427a2f504fa2c000c4480b427000000000000040bff40000000000427a2f504fa2c00001013ff000000000000040400000000000004040000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.73', 96, 1, NULL, '\x9192cb427a2f504fa49000c4b60b427000000000000040c0088000000000427a2f504fa4900001013ff0000000000000404080000000000040408000000000009599423790090991af736e617073686f742d6c6f73742d329063c099423890090991af736e617073686f742d6c6f73742d359063c099423990090991af736e617073686f742d6c6f73742d369063c099423a90090991af736e617073686f742d6c6f73742d379063c099423b90090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.74', 98, 1, NULL, '\x9192cb427a2f504faf3000c41a0b427000000000000040c05d8000000000427a2f504faf300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.75', 99, 1, NULL, '\x9192cb427a2f504fb07000c41a0b427000000000000040c0678000000000427a2f504fb0700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.76', 100, 1, NULL, '\x9192cb427a2f504fb15000c4440b427000000000000040c06e8000000000427a2f504fb1500001013ff000000000000040410000000000004041000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.77', 101, 1, NULL, '\x9192cb427a2f504fb20000c49c0b427000000000000040c0740000000000427a2f504fb2000001013ff0000000000000404180000000000040418000000000009499424690090991af736e617073686f742d6c6f73742d359063c099424790090991af736e617073686f742d6c6f73742d369063c099424890090991af736e617073686f742d6c6f73742d379063c099424990090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.78', 102, 1, NULL, '\x9192cb427a2f504fbe1000c41a0b427000000000000040c0d48000000000427a2f504fbe100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.79', 103, 1, NULL, '\x9192cb427a2f504fbf2000c4440b427000000000000040c0dd0000000000427a2f504fbf100001013ff000000000000040420000000000004042000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.80', 104, 1, NULL, '\x9192cb427a2f504fc12000c49c0b427000000000000040c0ed0000000000427a2f504fc1200001013ff0000000000000404280000000000040428000000000009499425290090991af736e617073686f742d6c6f73742d359063c099425390090991af736e617073686f742d6c6f73742d369063c099425490090991af736e617073686f742d6c6f73742d379063c099425590090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.81', 105, 1, NULL, '\x9192cb427a2f504fcba000c41a0b427000000000000040c1410000000000427a2f504fcba00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.82', 106, 1, NULL, '\x9192cb427a2f504fcd0000c4440b427000000000000040c14c0000000000427a2f504fcd000001013ff000000000000040430000000000004043000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.83', 107, 1, NULL, '\x9192cb427a2f504fcdd000c49c0b427000000000000040c1528000000000427a2f504fcdd00001013ff0000000000000404380000000000040438000000000009499425e90090991af736e617073686f742d6c6f73742d359063c099425f90090991af736e617073686f742d6c6f73742d369063c099426090090991af736e617073686f742d6c6f73742d379063c099426190090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.84', 108, 1, NULL, '\x9192cb427a2f504fd98000c41a0b427000000000000040c1b00000000000427a2f504fd9700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.85', 109, 1, NULL, '\x9192cb427a2f504fdb0000c4400b427000000000000040c1bc0000000000427a2f504fdb000001013ff000000000000040440000000000004044000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.86', 110, 1, NULL, '\x9192cb427a2f504fdc6000c4820b427000000000000040c1c70000000000427a2f504fdc600001013ff0000000000000404480000000000040448000000000009399426a90090991af736e617073686f742d6c6f73742d369063c099426b90090991af736e617073686f742d6c6f73742d379063c099426c90090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.87', 111, 1, NULL, '\x9192cb427a2f504fe79000c41a0b427000000000000040c2208000000000427a2f504fe7900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.88', 112, 1, NULL, '\x9192cb427a2f504fe89000c43c0b427000000000000040c2288000000000427a2f504fe8900001013ff000000000000040450000000000004045000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.89', 113, 1, NULL, '\x9192cb427a2f504fe93000c4680b427000000000000040c22d8000000000427a2f504fe9300001013ff0000000000000404580000000000040458000000000009299427390090991af736e617073686f742d6c6f73742d379063c099427490090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.90', 115, 1, NULL, '\x9192cb427a2f504ff50000c41a0b427000000000000040c28c0000000000427a2f504ff5000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.91', 116, 1, NULL, '\x9192cb427a2f504ff64000c41a0b427000000000000040c2960000000000427a2f504ff6400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.92', 117, 1, NULL, '\x9192cb427a2f504ff71000c4380b427000000000000040c29c8000000000427a2f504ff7100001013ff000000000000040460000000000004046000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.93', 118, 1, NULL, '\x9192cb427a2f504ff7b000c44e0b427000000000000040c2a18000000000427a2f504ff7b00001013ff0000000000000404680000000000040468000000000009199427990090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.94', 119, 1, NULL, '\x9192cb427a2f5050038000c41a0b427000000000000040c3000000000000427a2f505003800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.95', 120, 1, NULL, '\x9192cb427a2f5050050000c41a0b427000000000000040c30c0000000000427a2f505005000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.96', 121, 1, NULL, '\x9192cb427a2f50500e1000c4d00b427000000000000040c3548000000000427a2f50500e100001013ff00000000000004047000000000000404700000000000091943fb1736e617073686f742d6d796d776968656791019196b3736e617073686f742d6d796d77696865672d31a761776169746564a672657475726e00cb427a2f53bef1800098b0736e617073686f742d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.97', 122, 1, NULL, '\x9192cb427a2f505011d000c44a0b427000000000000040c3728000000000427a2f505011d00001013ff00000000000004047800000000000404780000000000091943fb1736e617073686f742d6d796d77696865679090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.98', 123, 1, NULL, '\x9192cb427a2f505013f000c4d00b427000000000000040c3838000000000427a2f505013e00001013ff00000000000004048000000000000404800000000000091943fb1736e617073686f742d6d796d776968656791029196b3736e617073686f742d6d796d77696865672d32a761776169746564a672657475726e00cb429204d8e8c3bc0098b0736e617073686f742d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.99', 124, 1, NULL, '\x9192cb427a2f50501a7000c501480b427000000000000040c3b78000000000427a2f50501a600001013ff00000000000004048800000000000404880000000000091943fb1736e617073686f742d6d796d77696865679203049296b3736e617073686f742d6d796d77696865672d33a761776169746564a672657475726e000098b0736e617073686f742d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96b3736e617073686f742d6d796d77696865672d34a761776169746564a672657475726e000098b2736e617073686f742d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/H0UTFQlHHyMkg_9_.3.100', 125, 1, NULL, '\x9192cb427a2f50501ed000c4ca0b427000000000000040c3da8000000000427a2f50501ed00001013ff00000000000004049000000000000404900000000000091943fb1736e617073686f742d6d796d776968656791059196b3736e617073686f742d6d796d77696865672d35a761776169746564a672657475726e000098b2736e617073686f742d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.4', 143, 1, NULL, '\x9192cb427a2f5051248000c4ce0b427000000000000040c4f98000000000427a2f505124800001014008000000000000400800000000000040080000000000009192329196aa6c6f672d7468726f776ed92c7235744165393359566d54624d473338756f5941354f6e7331715757545a6567516e5a71674938344436303da57468726f77000098aa6c6f672d7468726f776ed9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000cb4286f209a9800000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.5', 144, 1, NULL, '\x9192cb427a2f5051277000c4440b427000000000000040c5118000000000427a2f5051277000010293c0d92436616331303637662d366161622d343035342d626539342d336339646131666436386133c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.6', 145, 1, NULL, '\x9192cb427a2f505128c000c4390b427000000000000040c51b8000000000427a2f505128c000010140100000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.7', 146, 1, NULL, '\x9192cb427a2f505129d000c44a0b427000000000000040c5248000000000427a2f505129d0000101400800000000000040100000000000004010000000000000919942cc8890646491aa6c6f672d7468726f776e9001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.8', 147, 1, NULL, '\x9192cb427a2f50512c1000c4d00b427000000000000040c5368000000000427a2f50512c10000101400800000000000040140000000000004014000000000000919942cc889194cc89000192a7696e76616c696486a46e616d65b14e6f6e526574727961626c654572726f72a76d657373616765a86465636c696e6564a4636f6465aa455f4445434c494e4544a5737461636ba0a764657461696c73d9247b2270726f70657274696573223a7b22636f6465223a22455f4445434c494e4544227d7da869734f665461736bc3646491aa6c6f672d7468726f776e9001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.9', 148, 1, NULL, '\x9192cb427a2f50512e5000c4380b427000000000000040c5480000000000427a2f50512e50000101400800000000000040180000000000004018000000000000919205cc88');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.10', 149, 1, NULL, '\x9192cb427a2f5051305000c4cf0b427000000000000040c5580000000000427a2f505130500001014008000000000000401c000000000000401c0000000000009192329196aa6c6f672d646561646c79d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d646561646c79d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000cb4286f209a9800000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.11', 150, 1, NULL, '\x9192cb427a2f5051331000c4390b427000000000000040c56e0000000000427a2f50513310000101400800000000000040200000000000004020000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.12', 151, 1, NULL, '\x9192cb427a2f5051341000c44a0b427000000000000040c5760000000000427a2f50513410000101400800000000000040220000000000004022000000000000919942cc8b90090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.13', 152, 1, NULL, '\x9192cb427a2f5051412000c41a0b427000000000000040c5de8000000000427a2f505141200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.14', 153, 1, NULL, '\x9192cb427a2f50514e4000c41a0b427000000000000040c6478000000000427a2f50514e400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.15', 154, 1, NULL, '\x9192cb427a2f5051525000c41a0b427000000000000040c6680000000000427a2f505152500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.16', 156, 1, NULL, '\x9192cb427a2f505162a000c4390b427000000000000040c6e50000000000427a2f505162a0000101400800000000000040240000000000004024000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.17', 157, 1, NULL, '\x9192cb427a2f5051648000c44a0b427000000000000040c6e88000000000427a2f50516480000101400800000000000040260000000000004026000000000000919942cc8d90090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.18', 159, 1, NULL, '\x9192cb427a2f505171d000c41a0b427000000000000040c7530000000000427a2f505171d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.19', 160, 1, NULL, '\x9192cb427a2f50517ef000c41a0b427000000000000040c7bc0000000000427a2f50517ef00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.20', 161, 1, NULL, '\x9192cb427a2f5051837000c41a0b427000000000000040c7e00000000000427a2f505183700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.21', 162, 1, NULL, '\x9192cb427a2f5051907000c41a0b427000000000000040c8480000000000427a2f505190700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.22', 163, 1, NULL, '\x9192cb427a2f5051925000c4390b427000000000000040c8578000000000427a2f50519250000101400800000000000040280000000000004028000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.23', 164, 1, NULL, '\x9192cb427a2f5051936000c44a0b427000000000000040c85f8000000000427a2f505193600001014008000000000000402a000000000000402a000000000000919942cc8f90090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.24', 165, 1, NULL, '\x9192cb427a2f50519c4000c41a0b427000000000000040c8a70000000000427a2f50519c400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.25', 167, 1, NULL, '\x9192cb427a2f5051a9a000c41a0b427000000000000040c9118000000000427a2f5051a9a00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.26', 168, 1, NULL, '\x9192cb427a2f5051b1d000c41a0b427000000000000040c9530000000000427a2f5051b1d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.27', 169, 1, NULL, '\x9192cb427a2f5051c0b000c4390b427000000000000040c9ca8000000000427a2f5051c0b00001014008000000000000402c000000000000402c000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.28', 170, 1, NULL, '\x9192cb427a2f5051c1c000c44a0b427000000000000040c9d18000000000427a2f5051c1c00001014008000000000000402e000000000000402e000000000000919942cc9190090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.29', 171, 1, NULL, '\x9192cb427a2f5051cf1000c41a0b427000000000000040ca3c0000000000427a2f5051cf100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.30', 172, 1, NULL, '\x9192cb427a2f5051dc0000c41a0b427000000000000040caa38000000000427a2f5051dc000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.31', 173, 1, NULL, '\x9192cb427a2f5051e05000c41a0b427000000000000040cac58000000000427a2f5051e0500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.32', 175, 1, NULL, '\x9192cb427a2f5051ef2000c4390b427000000000000040cb3c0000000000427a2f5051ef20000101400800000000000040300000000000004030000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.33', 176, 1, NULL, '\x9192cb427a2f5051f01000c44a0b427000000000000040cb438000000000427a2f5051f000000101400800000000000040310000000000004031000000000000919942cc9390090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.34', 177, 1, NULL, '\x9192cb427a2f5051fd4000c41a0b427000000000000040cbad0000000000427a2f5051fd400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.35', 178, 1, NULL, '\x9192cb427a2f50520a3000c41a0b427000000000000040cc148000000000427a2f50520a300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.36', 179, 1, NULL, '\x9192cb427a2f50520e6000c41a0b427000000000000040cc360000000000427a2f50520e600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.37', 180, 1, NULL, '\x9192cb427a2f50521d5000c4390b427000000000000040ccae0000000000427a2f50521d50000101400800000000000040320000000000004032000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.38', 181, 1, NULL, '\x9192cb427a2f50521dd000c44a0b427000000000000040ccb20000000000427a2f50521dd0000101400800000000000040330000000000004033000000000000919942cc9590090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.39', 182, 1, NULL, '\x9192cb427a2f50522ae000c41a0b427000000000000040cd1a8000000000427a2f50522ae00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.40', 184, 1, NULL, '\x9192cb427a2f5052382000c41a0b427000000000000040cd848000000000427a2f505238200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.41', 185, 1, NULL, '\x9192cb427a2f50523c8000c41a0b427000000000000040cda78000000000427a2f50523c800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.42', 186, 1, NULL, '\x9192cb427a2f50523db000c41a0b427000000000000040cdb10000000000427a2f50523db00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.43', 187, 1, NULL, '\x9192cb427a2f50524aa000c4390b427000000000000040ce188000000000427a2f50524aa0000101400800000000000040340000000000004034000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.44', 188, 1, NULL, '\x9192cb427a2f50524b6000c44a0b427000000000000040ce1e0000000000427a2f50524b60000101400800000000000040350000000000004035000000000000919942cc9790090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.45', 189, 1, NULL, '\x9192cb427a2f5052590000c41a0b427000000000000040ce8b8000000000427a2f505259000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.46', 190, 1, NULL, '\x9192cb427a2f5052662000c41a0b427000000000000040cef48000000000427a2f505266200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.47', 191, 1, NULL, '\x9192cb427a2f50526a0000c41a0b427000000000000040cf138000000000427a2f50526a000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.48', 193, 1, NULL, '\x9192cb427a2f505278c000c4390b427000000000000040cf898000000000427a2f505278c0000101400800000000000040360000000000004036000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.82', 229, 1, NULL, '\x9192cb427a2f5053444000c4400b427000000000000040d2f2c000000000427a2f50534440000101400800000000000040440000000000004044000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.49', 194, 1, NULL, '\x9192cb427a2f5052798000c44a0b427000000000000040cf8f8000000000427a2f50527980000101400800000000000040370000000000004037000000000000919942cc9990090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.50', 195, 1, NULL, '\x9192cb427a2f5052868000c41a0b427000000000000040cff70000000000427a2f505286800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.51', 196, 1, NULL, '\x9192cb427a2f5052936000c41a0b427000000000000040d02f4000000000427a2f505293600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.52', 197, 1, NULL, '\x9192cb427a2f5052980000c41a0b427000000000000040d0418000000000427a2f505298000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.53', 198, 1, NULL, '\x9192cb427a2f5052994000c41a0b427000000000000040d046c000000000427a2f505299400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.54', 199, 1, NULL, '\x9192cb427a2f5052a61000c4390b427000000000000040d07a0000000000427a2f5052a610000101400800000000000040380000000000004038000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.55', 200, 1, NULL, '\x9192cb427a2f5052a66000c44a0b427000000000000040d07b4000000000427a2f5052a660000101400800000000000040390000000000004039000000000000919942cc9b90090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.56', 201, 1, NULL, '\x9192cb427a2f5052b36000c41a0b427000000000000040d0af0000000000427a2f5052b3600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.57', 203, 1, NULL, '\x9192cb427a2f5052c09000c41a0b427000000000000040d0e3c000000000427a2f5052c0900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.58', 204, 1, NULL, '\x9192cb427a2f5052c56000c41a0b427000000000000040d0f70000000000427a2f5052c5600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.59', 205, 1, NULL, '\x9192cb427a2f5052d35000c4390b427000000000000040d12ec000000000427a2f5052d3500001014008000000000000403a000000000000403a000000000000919203cd01f4');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.60', 206, 1, NULL, '\x9192cb427a2f5052d41000c44a0b427000000000000040d1320000000000427a2f5052d4100001014008000000000000403b000000000000403b000000000000919942cc9d90090991aa6c6f672d646561646c799063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.61', 207, 1, NULL, '\x9192cb427a2f5052e0f000c41a0b427000000000000040d1658000000000427a2f5052e0f00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.62', 208, 1, NULL, '\x9192cb427a2f5052ee2000c41a0b427000000000000040d19a4000000000427a2f5052ee200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.63', 209, 1, NULL, '\x9192cb427a2f5052f2a000c41a0b427000000000000040d1ac4000000000427a2f5052f2a00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.64', 210, 1, NULL, '\x9192cb427a2f505300d000c503bb0b427000000000000040d1e50000000000427a2f505300d00001014008000000000000403c000000000000403c0000000000009192329696ac6c6f672d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d382d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.65', 212, 1, NULL, '\x9192cb427a2f5053014000c503bb0b427000000000000040d1e6c000000000427a2f505301400001014008000000000000403d000000000000403d0000000000009192329696ac6c6f672d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ac6c6f672d6c6f73742d382d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.66', 213, 1, NULL, '\x9192cb427a2f5053023000c44c0b427000000000000040d1ea8000000000427a2f505302300001014008000000000000403e000000000000403e000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.67', 214, 1, NULL, '\x9192cb427a2f505302c000c4b80b427000000000000040d1ecc000000000427a2f505302c00001014008000000000000403f000000000000403f000000000000969942ccab90090991aa6c6f672d6c6f73742d319063c09942ccac90090991aa6c6f672d6c6f73742d329063c09942ccad90090991aa6c6f672d6c6f73742d359063c09942ccae90090991aa6c6f672d6c6f73742d369063c09942ccaf90090991aa6c6f672d6c6f73742d379063c09942ccb090090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.68', 215, 1, NULL, '\x9192cb427a2f50530eb000c41a0b427000000000000040d21c8000000000427a2f50530eb00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.69', 216, 1, NULL, '\x9192cb427a2f50530f5000c4480b427000000000000040d21ec000000000427a2f50530f50000101400800000000000040400000000000004040000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.70', 217, 1, NULL, '\x9192cb427a2f50530fb000c4a20b427000000000000040d2208000000000427a2f50530fb0000101400800000000000040408000000000004040800000000000959942ccbd90090991aa6c6f672d6c6f73742d329063c09942ccbe90090991aa6c6f672d6c6f73742d359063c09942ccbf90090991aa6c6f672d6c6f73742d369063c09942ccc090090991aa6c6f672d6c6f73742d379063c09942ccc190090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.71', 218, 1, NULL, '\x9192cb427a2f50531bd000c41a0b427000000000000040d2510000000000427a2f50531bd00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.72', 219, 1, NULL, '\x9192cb427a2f50531c6000c4440b427000000000000040d2530000000000427a2f50531c60000101400800000000000040410000000000004041000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.73', 220, 1, NULL, '\x9192cb427a2f50531cd000c48c0b427000000000000040d254c000000000427a2f50531cd0000101400800000000000040418000000000004041800000000000949942cccc90090991aa6c6f672d6c6f73742d359063c09942cccd90090991aa6c6f672d6c6f73742d369063c09942ccce90090991aa6c6f672d6c6f73742d379063c09942cccf90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.74', 221, 1, NULL, '\x9192cb427a2f505328d000c41a0b427000000000000040d284c000000000427a2f505328d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.75', 222, 1, NULL, '\x9192cb427a2f50532a0000c41a0b427000000000000040d289c000000000427a2f50532a000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.76', 223, 1, NULL, '\x9192cb427a2f50532a6000c4440b427000000000000040d28b0000000000427a2f50532a60000101400800000000000040420000000000004042000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.77', 224, 1, NULL, '\x9192cb427a2f50532ac000c48c0b427000000000000040d28c8000000000427a2f50532ac0000101400800000000000040428000000000004042800000000000949942ccd890090991aa6c6f672d6c6f73742d359063c09942ccd990090991aa6c6f672d6c6f73742d369063c09942ccda90090991aa6c6f672d6c6f73742d379063c09942ccdb90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.78', 225, 1, NULL, '\x9192cb427a2f505336d000c41a0b427000000000000040d2bd0000000000427a2f505336d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.79', 226, 1, NULL, '\x9192cb427a2f5053374000c4440b427000000000000040d2be8000000000427a2f50533740000101400800000000000040430000000000004043000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.80', 227, 1, NULL, '\x9192cb427a2f505337c000c48c0b427000000000000040d2c08000000000427a2f505337c0000101400800000000000040438000000000004043800000000000949942cce490090991aa6c6f672d6c6f73742d359063c09942cce590090991aa6c6f672d6c6f73742d369063c09942cce690090991aa6c6f672d6c6f73742d379063c09942cce790090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.81', 228, 1, NULL, '\x9192cb427a2f505343b000c41a0b427000000000000040d2f08000000000427a2f505343b00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.83', 230, 1, NULL, '\x9192cb427a2f505344b000c4760b427000000000000040d2f48000000000427a2f505344b0000101400800000000000040448000000000004044800000000000939942ccf090090991aa6c6f672d6c6f73742d369063c09942ccf190090991aa6c6f672d6c6f73742d379063c09942ccf290090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.84', 232, 1, NULL, '\x9192cb427a2f505350c000c41a0b427000000000000040d3248000000000427a2f505350c00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.85', 233, 1, NULL, '\x9192cb427a2f5053519000c41a0b427000000000000040d3280000000000427a2f505351900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.86', 234, 1, NULL, '\x9192cb427a2f5053521000c43c0b427000000000000040d32a0000000000427a2f50535210000101400800000000000040450000000000004045000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.87', 235, 1, NULL, '\x9192cb427a2f505352b000c4600b427000000000000040d32c8000000000427a2f505352b0000101400800000000000040458000000000004045800000000000929942ccf990090991aa6c6f672d6c6f73742d379063c09942ccfa90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.88', 236, 1, NULL, '\x9192cb427a2f50535ec000c41a0b427000000000000040d35c8000000000427a2f50535eb00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.89', 237, 1, NULL, '\x9192cb427a2f50535fb000c4380b427000000000000040d3604000000000427a2f50535fb0000101400800000000000040460000000000004046000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.90', 238, 1, NULL, '\x9192cb427a2f5053605000c44a0b427000000000000040d362c000000000427a2f50536050000101400800000000000040468000000000004046800000000000919942ccff90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.91', 239, 1, NULL, '\x9192cb427a2f50536c3000c41a0b427000000000000040d3924000000000427a2f50536c300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.92', 240, 1, NULL, '\x9192cb427a2f5053725000c4c10b427000000000000040d3aac000000000427a2f5053724000010140080000000000004047000000000000404700000000000091943fac6c6f672d6d796d776973347491019196ae6c6f672d6d796d77697334742d31a761776169746564a672657475726e00cb427a2f53c256d00098ab6c6f672d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.93', 241, 1, NULL, '\x9192cb427a2f5053743000c4450b427000000000000040d3b24000000000427a2f5053743000010140080000000000004047800000000000404780000000000091943fac6c6f672d6d796d77697334749090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.94', 242, 1, NULL, '\x9192cb427a2f5053768000c501350b427000000000000040d3bb8000000000427a2f5053767000010140080000000000004048000000000000404800000000000091943fac6c6f672d6d796d77697334749202039296ae6c6f672d6d796d77697334742d32a761776169746564a672657475726e00cb429204d8e99c8c0098ab6c6f672d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f96ae6c6f672d6d796d77697334742d33a761776169746564a672657475726e000098ab6c6f672d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.95', 243, 1, NULL, '\x9192cb427a2f505379d000c4bb0b427000000000000040d3c90000000000427a2f505379d000010140080000000000004048800000000000404880000000000091943fac6c6f672d6d796d776973347491049196ae6c6f672d6d796d77697334742d34a761776169746564a672657475726e000098ad6c6f672d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.96', 244, 1, NULL, '\x9192cb427a2f50537d0000c4bb0b427000000000000040d3d58000000000427a2f50537d0000010140080000000000004049000000000000404900000000000091943fac6c6f672d6d796d776973347491059196ae6c6f672d6d796d77697334742d35a761776169746564a672657475726e000098ad6c6f672d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a730014cd03e8ce000927c000ce0036ee7f');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.97', 246, 1, NULL, '\x9192cb427a2f5053dd3000c44c0b427000000000000040d4140000000000427a2f5053dd30000101400800000000000040498000000000004049800000000000919334ae6c6f672d6d796d77697334742d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.98', 247, 1, NULL, '\x9192cb427a2f5053dec000c4390b427000000000000040d4164000000000427a2f5053dec0000101401000000000000040000000000000004000000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.99', 248, 1, NULL, '\x9192cb427a2f5053df3000c44e0b427000000000000040d4180000000000427a2f5053df300001014008000000000000404a000000000000404a000000000000919942cd010790646491ad6c6f672d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.100', 249, 1, NULL, '\x9192cb427a2f5053dfb000c4650b427000000000000040d41a4000000000427a2f5053dfb00001014008000000000000404a800000000000404a800000000000919942cd01079194cd0108000193a8636f6d706c657465a5302e392e3090646491ad6c6f672d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.101', 250, 1, NULL, '\x9192cb427a2f5053e09000c4390b427000000000000040d41dc000000000427a2f5053e0900001014008000000000000404b000000000000404b000000000000919205cd0107');
INSERT INTO quorate.keys VALUES ('/lanes/@/0/live/gate', 3, 1, NULL, '\x7b22666972737456657273696f6e223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.102', 251, 1, NULL, '\x9192cb427a2f5053e36000c4390b427000000000000040d428c000000000427a2f5053e3600001014008000000000000404b800000000000404b800000000000919203cd07d0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/sp8729yKBm-cITau.1.103', 252, 1, NULL, '\x9192cb427a2f5053e4a000c4570b427000000000000040d42e0000000000427a2f5053e4a00001014008000000000000404c000000000000404c000000000000919942cd010990090992ab6c6f672d72756e6e696e67aa6c6f672d6c6f73742d369063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/head', 252, 210, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/mark', 253, 22, NULL, '\x7b22636f756e74223a3231302c2268617368223a2232326631613465646161363634633938227d');
INSERT INTO quorate.keys VALUES ('@rows/4', 0, 0, NULL, '\x');
INSERT INTO quorate.keys VALUES ('@rows/-4', 0, 1799493493875, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/lanes/@/id', 2, 1, NULL, '\x7b22666f726d6174223a322c2265746364436c7573746572223a2231222c226964223a224c346f4270577262324463444c5a6875222c22636f756e7446726f6d223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/lanes/@/0/live/mark', 5, 1, NULL, '\x7b22636f756e74223a302c2268617368223a2237323630643163326431323866303364227d');
INSERT INTO quorate.prefixes VALUES ('@rows/1', '{"keys": "7728765565463084149/5/16385/734", "commits": "7728765565463084149/5/16392/734", "prefixes": "7728765565463084149/5/16400/734", "actor_jobs": "7728765565463084149/5/16501/734", "actor_keys": "7728765565463084149/5/16437/734", "actor_kinds": "7728765565463084149/5/16413/734", "actor_lanes": "7728765565463084149/5/16482/734", "actor_wakes": "7728765565463084149/5/16445/734", "actor_states": "7728765565463084149/5/16430/734", "actor_commits": "7728765565463084149/5/16516/734", "actor_entries": "7728765565463084149/5/16463/734", "actor_defaults": "7728765565463084149/5/16423/734", "actor_messages": "7728765565463084149/5/16471/734", "actor_outboxes": "7728765565463084149/5/16491/734", "actor_collections": "7728765565463084149/5/16454/734"}');
INSERT INTO quorate.prefixes VALUES ('/app', '{"breaks": [], "process": "1799493463.156362/5/16385/16400", "timeline": "7728765565463084149/00000001/5/16385/16400"}');
INSERT INTO quorate.prefixes VALUES ('@rows/-1', '1799493489500');
INSERT INTO quorate.prefixes VALUES ('@rows/-4', '1799493493875');
INSERT INTO quorate.prefixes VALUES ('@rows/4', '{"keys": "7728765565463084149/5/16385/1039", "commits": "7728765565463084149/5/16392/1039", "prefixes": "7728765565463084149/5/16400/1039", "actor_jobs": "7728765565463084149/5/16501/1039", "actor_keys": "7728765565463084149/5/16437/1039", "actor_kinds": "7728765565463084149/5/16413/1039", "actor_lanes": "7728765565463084149/5/16482/1039", "actor_wakes": "7728765565463084149/5/16445/1039", "actor_states": "7728765565463084149/5/16430/1039", "actor_commits": "7728765565463084149/5/16516/1039", "actor_entries": "7728765565463084149/5/16463/1039", "actor_defaults": "7728765565463084149/5/16423/1039", "actor_messages": "7728765565463084149/5/16471/1039", "actor_outboxes": "7728765565463084149/5/16491/1039", "actor_collections": "7728765565463084149/5/16454/1039"}');
INSERT INTO quorate.prefixes VALUES ('/lanes', '{"breaks": [], "process": "1799493463.156362/5/16385/16400", "timeline": "7728765565463084149/00000001/5/16385/16400"}');
SELECT pg_catalog.setval('quorate.actor_collections_number_seq', 1, false);
SELECT pg_catalog.setval('quorate.actor_jobs_number_seq', 12, true);
SELECT pg_catalog.setval('quorate.actor_messages_number_seq', 12, true);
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
