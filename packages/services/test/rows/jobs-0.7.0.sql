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
    'markers', markers, 'damage', damage, 'hasSeen', "quorate".actor_has_seen_1(h, seen), 'revision', 2);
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
      WHERE kind = own_kind AND due > now_ms + 70000
      ORDER BY due
      LIMIT most
      FOR UPDATE SKIP LOCKED);
  END IF;
  IF places <> '{}' THEN
    WITH receivers AS (
      SELECT id, array_agg(ctid ORDER BY first) AS lanes, json_build_object(
        'number', min(first) FILTER (WHERE retry = 0),
        'retryMs', min(retry) FILTER (WHERE retry > 0)) AS lowest
      FROM "quorate".actor_lanes
      WHERE ctid = ANY (places)
      GROUP BY id),
    postponed AS (
      UPDATE "quorate".actor_lanes stored
      SET due = now_ms + 2000 + 100 * (ranked.rank - 1), claimer = me
      FROM receivers, unnest(receivers.lanes) WITH ORDINALITY ranked (place, rank)
      WHERE stored.ctid = ranked.place)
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
  ELSE
    outcome := "quorate".actor_store_1(me, request, bytes);
  END IF;
  INSERT INTO "quorate".actor_commits
  VALUES (own_home, me, own_number, here, coalesce(nullif(agreed_ms, 0), previous.agreed, 0), outcome, now(), NULL,
    substring(bytes FROM (request->'changed'->>0)::int + 1 FOR (request->'changed'->>1)::int));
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
    SELECT json_build_object('kind', kind, 'name', name, 'isOpened', is_opened)
    FROM "quorate".actor_kinds WHERE cluster = owner AND kind <> h AND removed IS NULL ORDER BY name));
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
    WHEN 'actors' THEN RETURN "quorate".actor_show_1(k, request);
    WHEN 'messages' THEN RETURN "quorate".actor_waiting_1(k, actor, n, (request->>'isStuck')::boolean);
    WHEN 'pending' THEN RETURN "quorate".actor_pending_1(k, actor, n, (request->>'wantsMessages')::boolean);
    WHEN 'owner' THEN RETURN json_build_array("quorate".actor_created_1(k), (SELECT encode(j.id, 'base64') FROM generate_series(1, 2) g,
      LATERAL (SELECT id, reply FROM "quorate".actor_jobs WHERE kind = k AND stage = g AND number = n LIMIT 1) j WHERE j.reply IS NOT NULL));
    WHEN 'totals' THEN RETURN "quorate".actor_totals_1(k);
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
DECLARE served uuid[];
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
    summed AS (INSERT INTO "quorate".actor_lanes AS l
      SELECT coalesce(min(number), 0), coalesce(max(number), 0), coalesce(max(retry), 0), sum(size), sum(count), kind, lane,
        coalesce(max(retry), min(due)), (array_agg(id) FILTER (WHERE id IS NOT NULL))[1],
        CASE WHEN min(mark) = max(mark) THEN nullif(min(mark), '') END
      FROM parts GROUP BY kind, lane ORDER BY kind, lane
      ON CONFLICT (kind, lane) DO UPDATE SET count = l.count + excluded.count, bytes = l.bytes + excluded.bytes,
        last = CASE WHEN excluded.first BETWEEN 1 AND l.last THEN "quorate".actor_reject_number_1() ELSE greatest(l.last, excluded.last) END)
  SELECT ARRAY(SELECT lane FROM handled UNION SELECT lane FROM failed) INTO served;
  IF served = '{}' THEN RETURN; END IF;
  -- This statement also sees the messages of a sender for which the previous one has waited.
  WITH lanes AS MATERIALIZED (SELECT l.* FROM unnest(served) u (lane),
      LATERAL (SELECT ctid AS place, count FROM "quorate".actor_lanes o WHERE o.kind = k AND o.lane = u.lane LIMIT 1) l),
    emptied AS (DELETE FROM "quorate".actor_lanes WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count = 0)))
  UPDATE "quorate".actor_lanes l SET claimer = NULL, (first, retry, due) = (
      SELECT m.number, coalesce(m.retry, 0), coalesce(m.retry, t + 2000) FROM "quorate".actor_messages m WHERE m.kind = l.kind AND (m.lane, m.number) >= (l.lane, l.first)
        AND m.lane <= l.lane ORDER BY m.lane, m.number LIMIT 1)
    WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count > 0));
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
          SELECT ctid FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry = 0 AND first >= from_number
      ORDER BY retry, first
      LIMIT 64
          FOR UPDATE SKIP LOCKED));
        CONTINUE WHEN from_retry IS NULL;
        UPDATE "quorate".actor_lanes
        SET due = now_ms, claimer = shed.mark
        WHERE ctid = ANY (ARRAY(
          SELECT ctid FROM "quorate".actor_lanes
      WHERE kind = own_kind AND id = receiver AND retry BETWEEN greatest(from_retry, 1) AND now_ms
      ORDER BY retry, first
      LIMIT 64
          FOR UPDATE SKIP LOCKED));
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
  IF routine = 'commit' THEN PERFORM pg_advisory_xact_lock_shared('"quorate".actor_commits'::regclass::int, h); END IF;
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
INSERT INTO quorate.actor_collections VALUES (0, 1799088304895, -1, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_commits VALUES (1, '', 0, NULL, NULL, NULL, '2027-01-04 18:45:04.8862+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (-1, '', 0, NULL, 1799088304895, NULL, '2027-01-04 18:45:04.8862+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 1, '861a0235a8740045', 0, '2', '2027-01-04 18:45:05.043622+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 2, '861a0235a8740045', 1799001905057, '[]', '2027-01-04 18:45:05.061762+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 3, '861a0235a8740045', 1799001907154, '[]', '2027-01-04 18:45:07.158094+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 4, '861a0235a8740045', 1799001907154, '1', '2027-01-04 18:45:07.169195+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 5, '861a0235a8740045', 1799001907188, '[]', '2027-01-04 18:45:07.189846+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 6, '861a0235a8740045', 1799001907188, NULL, '2027-01-04 18:45:07.200562+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 7, '861a0235a8740045', 1799001907203, '[]', '2027-01-04 18:45:07.204742+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 8, '861a0235a8740045', 1799001907203, '2', '2027-01-04 18:45:07.211025+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 9, '861a0235a8740045', 1799001907224, '[]', '2027-01-04 18:45:07.225497+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 10, '861a0235a8740045', 1799001907247, '[]', '2027-01-04 18:45:07.249224+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 11, '861a0235a8740045', 1799001907247, NULL, '2027-01-04 18:45:07.252975+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 12, '861a0235a8740045', 1799001907247, '4', '2027-01-04 18:45:07.264786+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 13, '861a0235a8740045', 1799001907247, NULL, '2027-01-04 18:45:07.267579+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 14, '861a0235a8740045', 1799001907247, NULL, '2027-01-04 18:45:07.289154+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 15, '861a0235a8740045', 1799001908915, '[]', '2027-01-04 18:45:08.915807+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, '7Nd8wyagBzwfLBTJ', 16, '861a0235a8740045', 1799001908915, '6', '2027-01-04 18:45:08.918033+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 1, '861a0235a8740045', 0, '3', '2027-01-04 18:45:09.566453+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 2, '861a0235a8740045', 0, '2', '2027-01-04 18:45:09.574065+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 3, '861a0235a8740045', 1799001909584, '[]', '2027-01-04 18:45:09.586152+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 4, '861a0235a8740045', 1799001911348, '[]', '2027-01-04 18:45:11.352169+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 5, '861a0235a8740045', 1799001911348, '1', '2027-01-04 18:45:11.358045+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 6, '861a0235a8740045', 1799001911378, '[]', '2027-01-04 18:45:11.37942+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 7, '861a0235a8740045', 1799001911393, '[]', '2027-01-04 18:45:11.394184+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 8, '861a0235a8740045', 1799001911393, NULL, '2027-01-04 18:45:11.400995+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 9, '861a0235a8740045', 1799001911419, '[]', '2027-01-04 18:45:11.421571+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 10, '861a0235a8740045', 1799001911419, '2', '2027-01-04 18:45:11.42476+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 11, '861a0235a8740045', 1799001911455, '[]', '2027-01-04 18:45:11.457207+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 12, '861a0235a8740045', 1799001911455, NULL, '2027-01-04 18:45:11.48048+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 13, '861a0235a8740045', 1799001911455, '5', '2027-01-04 18:45:11.482628+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 14, '861a0235a8740045', 1799001911455, NULL, '2027-01-04 18:45:11.486842+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 15, '861a0235a8740045', 1799001911455, NULL, '2027-01-04 18:45:11.503186+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 16, '861a0235a8740045', 1799001913097, '[]', '2027-01-04 18:45:13.09807+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'dPB262gi4BF8NvnD', 17, '861a0235a8740045', 1799001913097, '6', '2027-01-04 18:45:13.102628+00', NULL, NULL);
INSERT INTO quorate.actor_defaults VALUES (0, 0, '\x00030741a81d2483', 0, '\x', NULL);
INSERT INTO quorate.actor_defaults VALUES (1, 0, '\x', 0, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (-1, 0, '\x', 1799088304895, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_entries VALUES (0, 1, '\x', '\x');
INSERT INTO quorate.actor_entries VALUES (0, -1, '\x', '\x31373939303838333034383935');
INSERT INTO quorate.actor_jobs VALUES (0, 0, 1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 1799088304895, -1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1799001907146, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1799001907187, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1799001907200, 2, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1799001907216, 2, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1799001907240, 2, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1799001908913, 2, 1, '\x616461', '\x93a672657475726e0098af736e617073686f742d756e73656e74a772656c65617365000364cd271000ce0036ee80', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1799001911341, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1799001911375, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1799001911391, 3, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1799001911414, 3, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1799001911448, 3, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1799001913095, 3, 1, '\x616461', '\x93a672657475726e0098aa6c6f672d756e73656e74a772656c65617365000364cd271000ce0036ee80', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_keys VALUES (NULL, 1, '\x', '\x', '\x');
INSERT INTO quorate.actor_keys VALUES (NULL, -1, '\x', '\x', '\x31373939303838333034383935');
INSERT INTO quorate.actor_kinds VALUES ('APCV2KCyZhJbCmu5', '', 1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('@rows/-1', '1799088304895', -1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('APCV2KCyZhJbCmu5', 'snapshot', 2, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('APCV2KCyZhJbCmu5', 'log', 3, true, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 0, 0, 1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 1799088304895, 0, -1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 0, 1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 1799088304895, -1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_outboxes VALUES (0, 0, 0, 1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799088304895, 0, 0, -1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1799001907146, 6, 5, 2, '1k6wuk8', '1k6wuk8');
INSERT INTO quorate.actor_outboxes VALUES (1799001911341, 6, 5, 3, 'x0nrwi', 'x0nrwi');
INSERT INTO quorate.actor_states VALUES (0, 0, 0, 1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1799088304895, 0, 0, -1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (85840684379492, 2634144452462854, 85840684379487, 2, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_states VALUES (1708262898035836, 2806423506737334, 1708262898035831, 3, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_wakes VALUES (NULL, 1, '\x', NULL, NULL);
INSERT INTO quorate.actor_wakes VALUES (NULL, -1, '\x', NULL, 1799088304895);
INSERT INTO quorate.actor_writers VALUES (1, '7Nd8wyagBzwfLBTJ');
INSERT INTO quorate.actor_writers VALUES (1, 'dPB262gi4BF8NvnD');
INSERT INTO quorate.commits VALUES ('@rows/1', 0, '', '[]', '2027-01-04 18:45:04.8862+00');
INSERT INTO quorate.commits VALUES ('@rows/-1', 0, '1799088304895', '[]', '2027-01-04 18:45:04.8862+00');
INSERT INTO quorate.commits VALUES ('/app', 2, 'FNVfp6LOXbFS', '[["/app/@/id", 1, 83]]', '2027-01-04 18:45:04.914568+00');
INSERT INTO quorate.commits VALUES ('/app', 3, 'FNVfp6LOXbFS', '[["/app/@/0/live/gate", 1, 33]]', '2027-01-04 18:45:04.926642+00');
INSERT INTO quorate.commits VALUES ('/app', 4, 'FNVfp6LOXbFS', '[["/app/@/instances/DYxarcm1oHDhoKzA", 1, 170]]', '2027-01-04 18:45:04.937847+00');
INSERT INTO quorate.commits VALUES ('/app', 5, 'FNVfp6LOXbFS', '[["/app/@/0/live/mark", 1, 37]]', '2027-01-04 18:45:04.952475+00');
INSERT INTO quorate.commits VALUES ('/app', 6, 'FNVfp6LOXbFS', '[["/app/@/instances/DYxarcm1oHDhoKzA", 2, 293]]', '2027-01-04 18:45:05.009966+00');
INSERT INTO quorate.commits VALUES ('/app', 7, 'FNVfp6LOXbFS', '[["/app/@/0/live/log/DYxarcm1oHDhoKzA.1.1", 1, 73], ["/app/@/0/live/head", 1, 0]]', '2027-01-04 18:45:05.065963+00');
INSERT INTO quorate.commits VALUES ('/app', 8, 'FNVfp6LOXbFS', '[["/app/@/4096/live/gate", 1, 33]]', '2027-01-04 18:45:05.095035+00');
INSERT INTO quorate.commits VALUES ('/app', 9, 'FNVfp6LOXbFS', '[["/app/@/instances/DYxarcm1oHDhoKzA", 3, 318]]', '2027-01-04 18:45:05.106999+00');
INSERT INTO quorate.commits VALUES ('/app', 10, 'FNVfp6LOXbFS', '[["/app/@/instances/DYxarcm1oHDhoKzA", 4, 318]]', '2027-01-04 18:45:05.116024+00');
INSERT INTO quorate.commits VALUES ('/app', 11, 'FNVfp6LOXbFS', '[["/app/@/4096/live/mark", 1, 37]]', '2027-01-04 18:45:05.124629+00');
INSERT INTO quorate.commits VALUES ('/app', 12, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.1", 1, 74], ["/app/@/4096/live/head", 1, 0]]', '2027-01-04 18:45:05.133325+00');
INSERT INTO quorate.commits VALUES ('/app', 13, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.2", 1, 59], ["/app/@/4096/live/head", 2, 0]]', '2027-01-04 18:45:05.14125+00');
INSERT INTO quorate.commits VALUES ('/app', 14, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.3", 1, 58], ["/app/@/4096/live/head", 3, 0]]', '2027-01-04 18:45:05.149463+00');
INSERT INTO quorate.commits VALUES ('/app', 15, 'FNVfp6LOXbFS', '[["/app/@/4096/live/gate", 2, 61]]', '2027-01-04 18:45:05.213202+00');
INSERT INTO quorate.commits VALUES ('/app', 16, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.2.4", 1, 53], ["/app/@/4096/live/head", 4, 0], ["/app/@/4096/live/gate", 3, 33]]', '2027-01-04 18:45:05.312681+00');
INSERT INTO quorate.commits VALUES ('/app', 17, 'FNVfp6LOXbFS', '[["/app/@/4096/live/saving", 1, 16]]', '2027-01-04 18:45:05.322447+00');
INSERT INTO quorate.commits VALUES ('/app', 18, 'FNVfp6LOXbFS', '[["/app/@/4096/live/saving", 2, 16]]', '2027-01-04 18:45:05.331952+00');
INSERT INTO quorate.commits VALUES ('/app', 19, 'FNVfp6LOXbFS', '[["/app/@/4096/live/mark", 2, 37], ["/app/@/4096/writers", 1, 85], ["/app/@/4096/live/snapshot", 1, 190], ["/app/@/4096/live/saving", 3, 0]]', '2027-01-04 18:45:05.354237+00');
INSERT INTO quorate.commits VALUES ('/app', 20, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.5", 1, 1005], ["/app/@/4096/live/head", 5, 0]]', '2027-01-04 18:45:05.361495+00');
INSERT INTO quorate.commits VALUES ('/app', 21, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.6", 1, 1005], ["/app/@/4096/live/head", 6, 0]]', '2027-01-04 18:45:05.37833+00');
INSERT INTO quorate.commits VALUES ('/app', 22, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.7", 1, 89], ["/app/@/4096/live/head", 7, 0]]', '2027-01-04 18:45:05.38639+00');
INSERT INTO quorate.commits VALUES ('/app', 23, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.8", 1, 221], ["/app/@/4096/live/head", 8, 0]]', '2027-01-04 18:45:05.394887+00');
INSERT INTO quorate.commits VALUES ('/app', 24, 'FNVfp6LOXbFS', '[["/app/@/instances/DYxarcm1oHDhoKzA", 5, 318]]', '2027-01-04 18:45:05.413655+00');
INSERT INTO quorate.commits VALUES ('/app', 25, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.9", 1, 39], ["/app/@/4096/live/head", 9, 0]]', '2027-01-04 18:45:05.586058+00');
INSERT INTO quorate.commits VALUES ('/app', 26, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.10", 1, 39], ["/app/@/4096/live/head", 10, 0]]', '2027-01-04 18:45:05.602887+00');
INSERT INTO quorate.commits VALUES ('/app', 27, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.11", 1, 85], ["/app/@/4096/live/head", 11, 0]]', '2027-01-04 18:45:05.617697+00');
INSERT INTO quorate.commits VALUES ('/app', 28, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.12", 1, 195], ["/app/@/4096/live/head", 12, 0]]', '2027-01-04 18:45:05.623958+00');
INSERT INTO quorate.commits VALUES ('/app', 29, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.13", 1, 39], ["/app/@/4096/live/head", 13, 0]]', '2027-01-04 18:45:05.817099+00');
INSERT INTO quorate.commits VALUES ('/app', 30, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.14", 1, 81], ["/app/@/4096/live/head", 14, 0]]', '2027-01-04 18:45:05.824666+00');
INSERT INTO quorate.commits VALUES ('/app', 31, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.15", 1, 169], ["/app/@/4096/live/head", 15, 0]]', '2027-01-04 18:45:05.831882+00');
INSERT INTO quorate.commits VALUES ('/app', 32, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.16", 1, 39], ["/app/@/4096/live/head", 16, 0]]', '2027-01-04 18:45:06.022515+00');
INSERT INTO quorate.commits VALUES ('/app', 33, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.17", 1, 39], ["/app/@/4096/live/head", 17, 0]]', '2027-01-04 18:45:06.036934+00');
INSERT INTO quorate.commits VALUES ('/app', 34, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.18", 1, 81], ["/app/@/4096/live/head", 18, 0]]', '2027-01-04 18:45:06.047733+00');
INSERT INTO quorate.commits VALUES ('/app', 35, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.19", 1, 169], ["/app/@/4096/live/head", 19, 0]]', '2027-01-04 18:45:06.051308+00');
INSERT INTO quorate.commits VALUES ('/app', 36, 'FNVfp6LOXbFS', '[["/app/@/0/live/mark", 2, 37]]', '2027-01-04 18:45:06.121325+00');
INSERT INTO quorate.commits VALUES ('/app', 37, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.20", 1, 39], ["/app/@/4096/live/head", 20, 0]]', '2027-01-04 18:45:06.247663+00');
INSERT INTO quorate.commits VALUES ('/app', 38, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.21", 1, 39], ["/app/@/4096/live/head", 21, 0]]', '2027-01-04 18:45:06.262005+00');
INSERT INTO quorate.commits VALUES ('/app', 39, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.22", 1, 81], ["/app/@/4096/live/head", 22, 0]]', '2027-01-04 18:45:06.268165+00');
INSERT INTO quorate.commits VALUES ('/app', 40, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.23", 1, 169], ["/app/@/4096/live/head", 23, 0]]', '2027-01-04 18:45:06.272944+00');
INSERT INTO quorate.commits VALUES ('/app', 41, 'FNVfp6LOXbFS', '[["/app/@/4096/live/mark", 3, 38]]', '2027-01-04 18:45:06.422109+00');
INSERT INTO quorate.commits VALUES ('/app', 42, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.24", 1, 39], ["/app/@/4096/live/head", 24, 0]]', '2027-01-04 18:45:06.468604+00');
INSERT INTO quorate.commits VALUES ('/app', 43, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.25", 1, 77], ["/app/@/4096/live/head", 25, 0]]', '2027-01-04 18:45:06.473865+00');
INSERT INTO quorate.commits VALUES ('/app', 44, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.26", 1, 143], ["/app/@/4096/live/head", 26, 0]]', '2027-01-04 18:45:06.478261+00');
INSERT INTO quorate.commits VALUES ('/app', 45, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.27", 1, 39], ["/app/@/4096/live/head", 27, 0]]', '2027-01-04 18:45:06.673424+00');
INSERT INTO quorate.commits VALUES ('/app', 46, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.28", 1, 39], ["/app/@/4096/live/head", 28, 0]]', '2027-01-04 18:45:06.688403+00');
INSERT INTO quorate.commits VALUES ('/app', 47, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.29", 1, 73], ["/app/@/4096/live/head", 29, 0]]', '2027-01-04 18:45:06.694028+00');
INSERT INTO quorate.commits VALUES ('/app', 48, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.30", 1, 117], ["/app/@/4096/live/head", 30, 0]]', '2027-01-04 18:45:06.699583+00');
INSERT INTO quorate.commits VALUES ('/app', 49, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.31", 1, 39], ["/app/@/4096/live/head", 31, 0]]', '2027-01-04 18:45:06.895817+00');
INSERT INTO quorate.commits VALUES ('/app', 50, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.32", 1, 69], ["/app/@/4096/live/head", 32, 0]]', '2027-01-04 18:45:06.903046+00');
INSERT INTO quorate.commits VALUES ('/app', 51, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.33", 1, 91], ["/app/@/4096/live/head", 33, 0]]', '2027-01-04 18:45:06.909687+00');
INSERT INTO quorate.commits VALUES ('/app', 52, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.34", 1, 39], ["/app/@/4096/live/head", 34, 0]]', '2027-01-04 18:45:07.102613+00');
INSERT INTO quorate.commits VALUES ('/app', 53, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.35", 1, 39], ["/app/@/4096/live/head", 35, 0]]', '2027-01-04 18:45:07.116505+00');
INSERT INTO quorate.commits VALUES ('/app', 54, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.36", 1, 217], ["/app/@/4096/live/head", 36, 0]]', '2027-01-04 18:45:07.192659+00');
INSERT INTO quorate.commits VALUES ('/app', 55, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.37", 1, 87], ["/app/@/4096/live/head", 37, 0]]', '2027-01-04 18:45:07.222883+00');
INSERT INTO quorate.commits VALUES ('/app', 56, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.38", 1, 340], ["/app/@/4096/live/head", 38, 0]]', '2027-01-04 18:45:07.238+00');
INSERT INTO quorate.commits VALUES ('/app', 57, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.39", 1, 336], ["/app/@/4096/live/head", 39, 0]]', '2027-01-04 18:45:07.277993+00');
INSERT INTO quorate.commits VALUES ('/app', 58, 'FNVfp6LOXbFS', '[["/app/@/4096/live/mark", 4, 38]]', '2027-01-04 18:45:07.530186+00');
INSERT INTO quorate.commits VALUES ('/app', 59, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.40", 1, 94], ["/app/@/4096/live/head", 40, 0]]', '2027-01-04 18:45:08.811986+00');
INSERT INTO quorate.commits VALUES ('/app', 60, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.41", 1, 81], ["/app/@/4096/live/head", 41, 0]]', '2027-01-04 18:45:08.829545+00');
INSERT INTO quorate.commits VALUES ('/app', 61, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.42", 1, 70], ["/app/@/4096/live/head", 42, 0]]', '2027-01-04 18:45:08.833309+00');
INSERT INTO quorate.commits VALUES ('/app', 62, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.43", 1, 94], ["/app/@/4096/live/head", 43, 0]]', '2027-01-04 18:45:08.84016+00');
INSERT INTO quorate.commits VALUES ('/app', 63, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.44", 1, 115], ["/app/@/4096/live/head", 44, 0]]', '2027-01-04 18:45:08.858086+00');
INSERT INTO quorate.commits VALUES ('/app', 64, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.45", 1, 68], ["/app/@/4096/live/head", 45, 0]]', '2027-01-04 18:45:08.900516+00');
INSERT INTO quorate.commits VALUES ('/app', 65, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.46", 1, 70], ["/app/@/4096/live/head", 46, 0]]', '2027-01-04 18:45:08.920571+00');
INSERT INTO quorate.commits VALUES ('/app', 66, 'FNVfp6LOXbFS', '[["/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.47", 1, 108], ["/app/@/4096/live/head", 47, 0]]', '2027-01-04 18:45:08.940033+00');
INSERT INTO quorate.commits VALUES ('/app', 67, 'FNVfp6LOXbFS', '[["/app/@/4096/live/mark", 5, 38]]', '2027-01-04 18:45:08.966783+00');
INSERT INTO quorate.commits VALUES ('/app', 68, 'FNVfp6LOXbFS', '[]', '2027-01-04 18:45:08.974265+00');
INSERT INTO quorate.commits VALUES ('/app', 69, '1gzjweMK4lbg', '[["/app/@/instances/RfVyypDOYzlLTLQc", 1, 171]]', '2027-01-04 18:45:09.304576+00');
INSERT INTO quorate.commits VALUES ('/app', 70, '1gzjweMK4lbg', '[["/app/@/instances/RfVyypDOYzlLTLQc", 2, 196]]', '2027-01-04 18:45:09.413783+00');
INSERT INTO quorate.commits VALUES ('/app', 71, '1gzjweMK4lbg', '[["/app/@/instances/RfVyypDOYzlLTLQc", 3, 319]]', '2027-01-04 18:45:09.449242+00');
INSERT INTO quorate.commits VALUES ('/app', 72, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.1", 1, 81], ["/app/@/4096/live/head", 48, 0]]', '2027-01-04 18:45:09.563731+00');
INSERT INTO quorate.commits VALUES ('/app', 73, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.2", 1, 68], ["/app/@/4096/live/head", 49, 0]]', '2027-01-04 18:45:09.575361+00');
INSERT INTO quorate.commits VALUES ('/app', 74, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.3", 1, 67], ["/app/@/4096/live/head", 50, 0]]', '2027-01-04 18:45:09.582475+00');
INSERT INTO quorate.commits VALUES ('/app', 75, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.4", 1, 945], ["/app/@/4096/live/head", 51, 0]]', '2027-01-04 18:45:09.601839+00');
INSERT INTO quorate.commits VALUES ('/app', 76, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.5", 1, 945], ["/app/@/4096/live/head", 52, 0]]', '2027-01-04 18:45:09.610906+00');
INSERT INTO quorate.commits VALUES ('/app', 77, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.6", 1, 89], ["/app/@/4096/live/head", 53, 0]]', '2027-01-04 18:45:09.618291+00');
INSERT INTO quorate.commits VALUES ('/app', 78, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.7", 1, 192], ["/app/@/4096/live/head", 54, 0]]', '2027-01-04 18:45:09.622861+00');
INSERT INTO quorate.commits VALUES ('/app', 79, '1gzjweMK4lbg', '[["/app/@/instances/RfVyypDOYzlLTLQc", 4, 319]]', '2027-01-04 18:45:09.637328+00');
INSERT INTO quorate.commits VALUES ('/app', 80, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.8", 1, 39], ["/app/@/4096/live/head", 55, 0]]', '2027-01-04 18:45:09.818576+00');
INSERT INTO quorate.commits VALUES ('/app', 81, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.9", 1, 85], ["/app/@/4096/live/head", 56, 0]]', '2027-01-04 18:45:09.826354+00');
INSERT INTO quorate.commits VALUES ('/app', 82, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.10", 1, 175], ["/app/@/4096/live/head", 57, 0]]', '2027-01-04 18:45:09.831592+00');
INSERT INTO quorate.commits VALUES ('/app', 83, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.11", 1, 39], ["/app/@/4096/live/head", 58, 0]]', '2027-01-04 18:45:10.025114+00');
INSERT INTO quorate.commits VALUES ('/app', 84, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.12", 1, 81], ["/app/@/4096/live/head", 59, 0]]', '2027-01-04 18:45:10.031426+00');
INSERT INTO quorate.commits VALUES ('/app', 85, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.13", 1, 153], ["/app/@/4096/live/head", 60, 0]]', '2027-01-04 18:45:10.03564+00');
INSERT INTO quorate.commits VALUES ('/app', 86, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.14", 1, 39], ["/app/@/4096/live/head", 61, 0]]', '2027-01-04 18:45:10.232327+00');
INSERT INTO quorate.commits VALUES ('/app', 87, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.15", 1, 81], ["/app/@/4096/live/head", 62, 0]]', '2027-01-04 18:45:10.238932+00');
INSERT INTO quorate.commits VALUES ('/app', 88, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.16", 1, 153], ["/app/@/4096/live/head", 63, 0]]', '2027-01-04 18:45:10.245177+00');
INSERT INTO quorate.commits VALUES ('/app', 89, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.17", 1, 39], ["/app/@/4096/live/head", 64, 0]]', '2027-01-04 18:45:10.440736+00');
INSERT INTO quorate.commits VALUES ('/app', 90, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.18", 1, 81], ["/app/@/4096/live/head", 65, 0]]', '2027-01-04 18:45:10.44702+00');
INSERT INTO quorate.commits VALUES ('/app', 91, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.19", 1, 153], ["/app/@/4096/live/head", 66, 0]]', '2027-01-04 18:45:10.455867+00');
INSERT INTO quorate.commits VALUES ('/app', 92, '1gzjweMK4lbg', '[["/app/@/4096/live/mark", 6, 38]]', '2027-01-04 18:45:10.64522+00');
INSERT INTO quorate.commits VALUES ('/app', 93, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.20", 1, 39], ["/app/@/4096/live/head", 67, 0]]', '2027-01-04 18:45:10.647648+00');
INSERT INTO quorate.commits VALUES ('/app', 94, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.21", 1, 39], ["/app/@/4096/live/head", 68, 0]]', '2027-01-04 18:45:10.66326+00');
INSERT INTO quorate.commits VALUES ('/app', 95, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.22", 1, 77], ["/app/@/4096/live/head", 69, 0]]', '2027-01-04 18:45:10.672393+00');
INSERT INTO quorate.commits VALUES ('/app', 96, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.23", 1, 131], ["/app/@/4096/live/head", 70, 0]]', '2027-01-04 18:45:10.67881+00');
INSERT INTO quorate.commits VALUES ('/app', 97, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.24", 1, 39], ["/app/@/4096/live/head", 71, 0]]', '2027-01-04 18:45:10.870896+00');
INSERT INTO quorate.commits VALUES ('/app', 98, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.25", 1, 73], ["/app/@/4096/live/head", 72, 0]]', '2027-01-04 18:45:10.883318+00');
INSERT INTO quorate.commits VALUES ('/app', 99, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.26", 1, 109], ["/app/@/4096/live/head", 73, 0]]', '2027-01-04 18:45:10.891857+00');
INSERT INTO quorate.commits VALUES ('/app', 100, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.27", 1, 39], ["/app/@/4096/live/head", 74, 0]]', '2027-01-04 18:45:11.082318+00');
INSERT INTO quorate.commits VALUES ('/app', 101, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.28", 1, 39], ["/app/@/4096/live/head", 75, 0]]', '2027-01-04 18:45:11.096725+00');
INSERT INTO quorate.commits VALUES ('/app', 102, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.29", 1, 69], ["/app/@/4096/live/head", 76, 0]]', '2027-01-04 18:45:11.103594+00');
INSERT INTO quorate.commits VALUES ('/app', 103, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.30", 1, 87], ["/app/@/4096/live/head", 77, 0]]', '2027-01-04 18:45:11.113918+00');
INSERT INTO quorate.commits VALUES ('/app', 104, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.31", 1, 39], ["/app/@/4096/live/head", 78, 0]]', '2027-01-04 18:45:11.303639+00');
INSERT INTO quorate.commits VALUES ('/app', 105, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.32", 1, 39], ["/app/@/4096/live/head", 79, 0]]', '2027-01-04 18:45:11.31753+00');
INSERT INTO quorate.commits VALUES ('/app', 106, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.33", 1, 202], ["/app/@/4096/live/head", 80, 0]]', '2027-01-04 18:45:11.381192+00');
INSERT INTO quorate.commits VALUES ('/app', 107, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.34", 1, 82], ["/app/@/4096/live/head", 81, 0]]', '2027-01-04 18:45:11.439268+00');
INSERT INTO quorate.commits VALUES ('/app', 108, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.35", 1, 429], ["/app/@/4096/live/head", 82, 0]]', '2027-01-04 18:45:11.460839+00');
INSERT INTO quorate.commits VALUES ('/app', 109, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.36", 1, 196], ["/app/@/4096/live/head", 83, 0]]', '2027-01-04 18:45:11.495461+00');
INSERT INTO quorate.commits VALUES ('/app', 110, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.37", 1, 39], ["/app/@/4096/live/head", 84, 0]]', '2027-01-04 18:45:11.540019+00');
INSERT INTO quorate.commits VALUES ('/app', 111, '1gzjweMK4lbg', '[["/app/@/4096/live/mark", 7, 38]]', '2027-01-04 18:45:11.652851+00');
INSERT INTO quorate.commits VALUES ('/app', 112, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.38", 1, 89], ["/app/@/4096/live/head", 85, 0]]', '2027-01-04 18:45:13.027544+00');
INSERT INTO quorate.commits VALUES ('/app', 113, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.39", 1, 81], ["/app/@/4096/live/head", 86, 0]]', '2027-01-04 18:45:13.046691+00');
INSERT INTO quorate.commits VALUES ('/app', 114, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.40", 1, 70], ["/app/@/4096/live/head", 87, 0]]', '2027-01-04 18:45:13.055257+00');
INSERT INTO quorate.commits VALUES ('/app', 115, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.41", 1, 90], ["/app/@/4096/live/head", 88, 0]]', '2027-01-04 18:45:13.060376+00');
INSERT INTO quorate.commits VALUES ('/app', 116, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.42", 1, 112], ["/app/@/4096/live/head", 89, 0]]', '2027-01-04 18:45:13.072832+00');
INSERT INTO quorate.commits VALUES ('/app', 117, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.43", 1, 69], ["/app/@/4096/live/head", 90, 0]]', '2027-01-04 18:45:13.080156+00');
INSERT INTO quorate.commits VALUES ('/app', 118, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.44", 1, 70], ["/app/@/4096/live/head", 91, 0]]', '2027-01-04 18:45:13.104913+00');
INSERT INTO quorate.commits VALUES ('/app', 119, '1gzjweMK4lbg', '[["/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.45", 1, 99], ["/app/@/4096/live/head", 92, 0]]', '2027-01-04 18:45:13.112213+00');
INSERT INTO quorate.commits VALUES ('/app', 120, '1gzjweMK4lbg', '[["/app/@/4096/live/mark", 8, 38]]', '2027-01-04 18:45:13.137239+00');
INSERT INTO quorate.commits VALUES ('/app', 121, '1gzjweMK4lbg', '[]', '2027-01-04 18:45:13.144442+00');
INSERT INTO quorate.keys VALUES ('@rows/1', 0, 0, NULL, '\x');
INSERT INTO quorate.keys VALUES ('@rows/-1', 0, 1799088304895, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/id', 2, 1, NULL, '\x7b22666f726d6174223a322c2265746364436c7573746572223a2231222c226964223a2241504356324b43795a684a62436d7535222c22636f756e7446726f6d223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/gate', 3, 1, NULL, '\x7b22666972737456657273696f6e223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/log/DYxarcm1oHDhoKzA.1.1', 7, 1, NULL, '\x9192cb427a2dcde97a4000c43c0a05079293b071756f726174652d7365727669636573b071756f726174652d7365727669636573019901a472616674c093a161a162a16390c0c0c305');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/head', 7, 1, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.1', 12, 1, NULL, '\x9192cb427a2dcde97eb000c43d064270000000000000402e0000000000000a050293c0d92462316333363764352d303964612d346236302d623135632d616234383561386165666465c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.2', 13, 1, NULL, '\x9192cb427a2dcde97f4000c42e0642700000000000004039000000000000013ff00000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.1.3', 14, 1, NULL, '\x9192cb427a2dcde97fc000c42d0642700000000000004040800000000000013ff000000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.2.4', 16, 1, NULL, '\x9192cb427a2dcde989f000c42803929902a472616674c093a161a162a16390a16208c305b04459786172636d316f4844686f4b7a41');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/gate', 16, 3, NULL, '\x7b22666972737456657273696f6e223a312c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/chunks/0000000000000017/0000000000000000', 18, 1, NULL, '\x0000008f9e06080402cb427a2dcde97fc000c3c4429401919701c0d92462316333363764352d303964612d346236302d623135632d616234383561386165666465cb427a2dcde97fc00002919202c4049291c0c09090909902a472616674c093a161a162a16390a16208c3050492ceca21dae3ce31bac61cb063633266383536313530626536636433c0932100c292cd1000900000000c92a87265766973696f6e91000000000a92a66c61796f757491c00000002f92ad686973746f72794c696d6974739182aa6368616e6765734d6178ce000186a0a862797465734d6178ce0200000000000000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/writers', 19, 1, NULL, '\x7b226166746572223a302c227468726f756768223a31362c226c617374223a5b5b224459786172636d316f4844686f4b7a412e32222c31365d2c5b224459786172636d316f4844686f4b7a412e31222c31345d5d7d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/snapshot', 19, 1, NULL, '\x5b7b22636c61696d223a31372c2273697a654279746573223a3233322c22736861323536223a2239356466376236393265323839343764356337653363343161326266643562616464323935356432643465383831323764363134363163303637626461326135222c22706c616365223a7b226b6579223a222f6170702f402f343039362f6c6976652f6c6f672f4459786172636d316f4844686f4b7a412e322e34222c227265766973696f6e223a31362c22636f756e74223a347d7d5d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/saving', 19, 3, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.5', 20, 1, NULL, '\x9192cb427a2dcde98cd000c503df0b4270000000000000406e400000000000427a2dcde98cd00001013ff0000000000000400800000000000040080000000000009192329696b1736e617073686f742d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d382d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.6', 21, 1, NULL, '\x9192cb427a2dcde98e1000c503df0b42700000000000004070600000000000427a2dcde98e100001013ff0000000000000401000000000000040100000000000009192329696b1736e617073686f742d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d382d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.7', 22, 1, NULL, '\x9192cb427a2dcde98e9000c44c0b42700000000000004070e00000000000427a2dcde98e900001013ff000000000000040140000000000004014000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.8', 23, 1, NULL, '\x9192cb427a2dcde98f2000c4d00b42700000000000004071700000000000427a2dcde98f200001013ff0000000000000401800000000000040180000000000009699420d90090991af736e617073686f742d6c6f73742d319063c099420e90090991af736e617073686f742d6c6f73742d329063c099420f90090991af736e617073686f742d6c6f73742d359063c099421090090991af736e617073686f742d6c6f73742d369063c099421190090991af736e617073686f742d6c6f73742d379063c099421290090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.9', 25, 1, NULL, '\x9192cb427a2dcde99b1000c41a0b4270000000000000407d500000000000427a2dcde99b100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.10', 26, 1, NULL, '\x9192cb427a2dcde99c1000c41a0b4270000000000000407e600000000000427a2dcde99c100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.11', 27, 1, NULL, '\x9192cb427a2dcde99d0000c4480b4270000000000000407f500000000000427a2dcde99d000001013ff0000000000000401c000000000000401c000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.12', 28, 1, NULL, '\x9192cb427a2dcde99d7000c4b60b4270000000000000407fc00000000000427a2dcde99d700001013ff0000000000000402000000000000040200000000000009599421f90090991af736e617073686f742d6c6f73742d329063c099422090090991af736e617073686f742d6c6f73742d359063c099422190090991af736e617073686f742d6c6f73742d369063c099422290090991af736e617073686f742d6c6f73742d379063c099422390090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.13', 29, 1, NULL, '\x9192cb427a2dcde9a98000c41a0b42700000000000004085e80000000000427a2dcde9a9800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.14', 30, 1, NULL, '\x9192cb427a2dcde9a9f000c4440b42700000000000004086200000000000427a2dcde9a9f00001013ff000000000000040220000000000004022000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.15', 31, 1, NULL, '\x9192cb427a2dcde9aa6000c49c0b42700000000000004086580000000000427a2dcde9aa600001013ff0000000000000402400000000000040240000000000009499422e90090991af736e617073686f742d6c6f73742d359063c099422f90090991af736e617073686f742d6c6f73742d369063c099423090090991af736e617073686f742d6c6f73742d379063c099423190090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.16', 32, 1, NULL, '\x9192cb427a2dcde9b66000c41a0b4270000000000000408c500000000000427a2dcde9b6500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.17', 33, 1, NULL, '\x9192cb427a2dcde9b73000c41a0b4270000000000000408cc00000000000427a2dcde9b7300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.18', 34, 1, NULL, '\x9192cb427a2dcde9b7e000c4440b4270000000000000408d180000000000427a2dcde9b7e00001013ff000000000000040260000000000004026000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.19', 35, 1, NULL, '\x9192cb427a2dcde9b82000c49c0b4270000000000000408d380000000000427a2dcde9b8200001013ff0000000000000402800000000000040280000000000009499423a90090991af736e617073686f742d6c6f73742d359063c099423b90090991af736e617073686f742d6c6f73742d369063c099423c90090991af736e617073686f742d6c6f73742d379063c099423d90090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/mark', 36, 2, NULL, '\x7b22636f756e74223a312c2268617368223a2237323439323233376532373534393033227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.20', 37, 1, NULL, '\x9192cb427a2dcde9c45000c41a0b42700000000000004091a80000000000427a2dcde9c4500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.21', 38, 1, NULL, '\x9192cb427a2dcde9c54000c41a0b42700000000000004091e40000000000427a2dcde9c5400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.45', 119, 1, NULL, '\x9192cb427a2dcdeb716000c4560b427000000000000040b2ec0000000000427a2dcdeb71500001014008000000000000403e000000000000403e000000000000919942ccd990090992ab6c6f672d72756e6e696e67aa6c6f672d6c6f73742d369063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/head', 119, 92, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/mark', 120, 8, NULL, '\x7b22636f756e74223a39322c2268617368223a2233393263383433333934313837386333227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.22', 39, 1, NULL, '\x9192cb427a2dcde9c5b000c4440b42700000000000004092000000000000427a2dcde9c5b00001013ff0000000000000402a000000000000402a000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.23', 40, 1, NULL, '\x9192cb427a2dcde9c60000c49c0b42700000000000004092140000000000427a2dcde9c6000001013ff0000000000000402c000000000000402c0000000000009499424690090991af736e617073686f742d6c6f73742d359063c099424790090991af736e617073686f742d6c6f73742d369063c099424890090991af736e617073686f742d6c6f73742d379063c099424990090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.24', 42, 1, NULL, '\x9192cb427a2dcde9d23000c41a0b42700000000000004095200000000000427a2dcde9d2300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.25', 43, 1, NULL, '\x9192cb427a2dcde9d29000c4400b42700000000000004095380000000000427a2dcde9d2900001013ff0000000000000402e000000000000402e000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.26', 44, 1, NULL, '\x9192cb427a2dcde9d2d000c4820b42700000000000004095480000000000427a2dcde9d2d00001013ff0000000000000403000000000000040300000000000009399425290090991af736e617073686f742d6c6f73742d369063c099425390090991af736e617073686f742d6c6f73742d379063c099425490090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.27', 45, 1, NULL, '\x9192cb427a2dcde9df0000c41a0b42700000000000004098540000000000427a2dcde9df000001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.28', 46, 1, NULL, '\x9192cb427a2dcde9dff000c41a0b42700000000000004098900000000000427a2dcde9dff00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.29', 47, 1, NULL, '\x9192cb427a2dcde9e05000c43c0b42700000000000004098a80000000000427a2dcde9e0500001013ff000000000000040310000000000004031000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.30', 48, 1, NULL, '\x9192cb427a2dcde9e0b000c4680b42700000000000004098bc0000000000427a2dcde9e0b00001013ff0000000000000403200000000000040320000000000009299425b90090991af736e617073686f742d6c6f73742d379063c099425c90090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.31', 49, 1, NULL, '\x9192cb427a2dcde9ece000c41a0b4270000000000000409bcc0000000000427a2dcde9ece00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.32', 50, 1, NULL, '\x9192cb427a2dcde9ed6000c4380b4270000000000000409bec0000000000427a2dcde9ed600001013ff000000000000040330000000000004033000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.33', 51, 1, NULL, '\x9192cb427a2dcde9edd000c44e0b4270000000000000409c080000000000427a2dcde9edd00001013ff0000000000000403400000000000040340000000000009199426190090991af736e617073686f742d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.34', 52, 1, NULL, '\x9192cb427a2dcde9f9d000c41a0b4270000000000000409f080000000000427a2dcde9f9d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.35', 53, 1, NULL, '\x9192cb427a2dcde9fab000c41a0b4270000000000000409f400000000000427a2dcde9fab00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.36', 54, 1, NULL, '\x9192cb427a2dcde9ff7000c4cc0b427000000000000040a0380000000000427a2dcde9ff700001013ff00000000000004035000000000000403500000000000091943fb1736e617073686f742d6d7967376162696991019196b3736e617073686f742d6d796737616269692d31a761776169746564a672657475726e00cb427a2dd158e4a00098b0736e617073686f742d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.37', 55, 1, NULL, '\x9192cb427a2dcdea014000c44a0b427000000000000040a0720000000000427a2dcdea01400001013ff00000000000004036000000000000403600000000000091943fb1736e617073686f742d6d796737616269699090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.38', 56, 1, NULL, '\x9192cb427a2dcdea023000c501460b427000000000000040a0900000000000427a2dcdea02300001013ff00000000000004037000000000000403700000000000091943fb1736e617073686f742d6d796737616269699202039296b3736e617073686f742d6d796737616269692d32a761776169746564a672657475726e00cb429204784f3fcc0098b0736e617073686f742d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b3736e617073686f742d6d796737616269692d33a761776169746564a672657475726e000098b0736e617073686f742d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.39', 57, 1, NULL, '\x9192cb427a2dcdea04c000c501420b427000000000000040a0e20000000000427a2dcdea04c00001013ff00000000000004038000000000000403800000000000091943fb1736e617073686f742d6d796737616269699204059296b3736e617073686f742d6d796737616269692d34a761776169746564a672657475726e000098b2736e617073686f742d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b3736e617073686f742d6d796737616269692d35a761776169746564a672657475726e000098b2736e617073686f742d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.40', 59, 1, NULL, '\x9192cb427a2dcdea648000c4510b427000000000000040a2d60000000000427a2dcdea64800001013ff000000000000040390000000000004039000000000000919334b3736e617073686f742d6d796737616269692d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.41', 60, 1, NULL, '\x9192cb427a2dcdea65c000c4440b427000000000000040a2f00000000000427a2dcdea65c000010293c0d92436366137643735642d363730352d346364632d623961632d383135356362623033303033c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.42', 61, 1, NULL, '\x9192cb427a2dcdea660000c4390b427000000000000040a2f80000000000427a2dcdea660000010140000000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.43', 62, 1, NULL, '\x9192cb427a2dcdea667000c4510b427000000000000040a3060000000000427a2dcdea66700001013ff0000000000000403a000000000000403a0000000000009199426990646491b2736e617073686f742d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.44', 63, 1, NULL, '\x9192cb427a2dcdea676000c4660b427000000000000040a3240000000000427a2dcdea67600001013ff0000000000000403b000000000000403b0000000000009199426991946a000193a8636f6d706c657465a5302e372e3090646491b2736e617073686f742d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.45', 64, 1, NULL, '\x9192cb427a2dcdea6a3000c4370b427000000000000040a37e0000000000427a2dcdea6a300001013ff0000000000000403c000000000000403c00000000000091920569');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.46', 65, 1, NULL, '\x9192cb427a2dcdea6b7000c4390b427000000000000040a3a60000000000427a2dcdea6b700001013ff0000000000000403d000000000000403d000000000000919203cd07d0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/DYxarcm1oHDhoKzA.3.47', 66, 1, NULL, '\x9192cb427a2dcdea6cb000c45f0b427000000000000040a3cc0000000000427a2dcdea6cb00001013ff0000000000000403e000000000000403e0000000000009199426b90090992b0736e617073686f742d72756e6e696e67af736e617073686f742d6c6f73742d369063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.1', 72, 1, NULL, '\x9192cb427a2dcdea93a000c4440b427000000000000040a3d40000000000427a2dcdea93a000010293c0d92434386435613434662d323766392d346466662d396336382d303636623539616261623638c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.2', 73, 1, NULL, '\x9192cb427a2dcdea945000c4370b427000000000000040a3ea0000000000427a2dcdea945000010140080000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.3', 74, 1, NULL, '\x9192cb427a2dcdea94d000c4360b427000000000000040a3fc0000000000427a2dcdea94d0000101400800000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.4', 75, 1, NULL, '\x9192cb427a2dcdea961000c503a30b427000000000000040a4220000000000427a2dcdea96100001014008000000000000400800000000000040080000000000009192329696ac6c6f672d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d382d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.38', 112, 1, NULL, '\x9192cb427a2dcdeb6c2000c44c0b427000000000000040b29d0000000000427a2dcdeb6c20000101400800000000000040390000000000004039000000000000919334ae6c6f672d6d796737616572312d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.39', 113, 1, NULL, '\x9192cb427a2dcdeb6cd000c4440b427000000000000040b2a30000000000427a2dcdeb6cd000010293c0d92466333137626435372d313437312d343665662d623236332d343132646632633838623266c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.40', 114, 1, NULL, '\x9192cb427a2dcdeb6dd000c4390b427000000000000040b2b40000000000427a2dcdeb6dd000010140100000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.41', 115, 1, NULL, '\x9192cb427a2dcdeb6e3000c44d0b427000000000000040b2ba0000000000427a2dcdeb6e300001014008000000000000403a000000000000403a000000000000919942ccd790646491ad6c6f672d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.5', 76, 1, NULL, '\x9192cb427a2dcdea96a000c503a30b427000000000000040a4340000000000427a2dcdea96a00001014008000000000000401000000000000040100000000000009192329696ac6c6f672d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d382d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d38d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.6', 77, 1, NULL, '\x9192cb427a2dcdea971000c44c0b427000000000000040a4420000000000427a2dcdea9710000101400800000000000040140000000000004014000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.7', 78, 1, NULL, '\x9192cb427a2dcdea976000c4b30b427000000000000040a44c0000000000427a2dcdea97600001014008000000000000401800000000000040180000000000009699427b90090991aa6c6f672d6c6f73742d319063c099427c90090991aa6c6f672d6c6f73742d329063c099427d90090991aa6c6f672d6c6f73742d359063c099427e90090991aa6c6f672d6c6f73742d369063c099427f90090991aa6c6f672d6c6f73742d379063c09942cc8090090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.8', 80, 1, NULL, '\x9192cb427a2dcdeaa39000c41a0b427000000000000040a5d20000000000427a2dcdeaa3900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.9', 81, 1, NULL, '\x9192cb427a2dcdeaa3f000c4480b427000000000000040a5e00000000000427a2dcdeaa3f00001014008000000000000401c000000000000401c000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.10', 82, 1, NULL, '\x9192cb427a2dcdeaa46000c4a20b427000000000000040a5ee0000000000427a2dcdeaa460000101400800000000000040200000000000004020000000000000959942cc8d90090991aa6c6f672d6c6f73742d329063c09942cc8e90090991aa6c6f672d6c6f73742d359063c09942cc8f90090991aa6c6f672d6c6f73742d369063c09942cc9090090991aa6c6f672d6c6f73742d379063c09942cc9190090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.11', 83, 1, NULL, '\x9192cb427a2dcdeab08000c41a0b427000000000000040a7700000000000427a2dcdeab0800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.12', 84, 1, NULL, '\x9192cb427a2dcdeab0e000c4440b427000000000000040a77c0000000000427a2dcdeab0e0000101400800000000000040220000000000004022000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.13', 85, 1, NULL, '\x9192cb427a2dcdeab13000c48c0b427000000000000040a7860000000000427a2dcdeab130000101400800000000000040240000000000004024000000000000949942cc9c90090991aa6c6f672d6c6f73742d359063c09942cc9d90090991aa6c6f672d6c6f73742d369063c09942cc9e90090991aa6c6f672d6c6f73742d379063c09942cc9f90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.14', 86, 1, NULL, '\x9192cb427a2dcdeabd6000c41a0b427000000000000040a90c0000000000427a2dcdeabd600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.15', 87, 1, NULL, '\x9192cb427a2dcdeabde000c4440b427000000000000040a91c0000000000427a2dcdeabde0000101400800000000000040260000000000004026000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.16', 88, 1, NULL, '\x9192cb427a2dcdeabe2000c48c0b427000000000000040a9260000000000427a2dcdeabe20000101400800000000000040280000000000004028000000000000949942cca890090991aa6c6f672d6c6f73742d359063c09942cca990090991aa6c6f672d6c6f73742d369063c09942ccaa90090991aa6c6f672d6c6f73742d379063c09942ccab90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.17', 89, 1, NULL, '\x9192cb427a2dcdeaca7000c41a0b427000000000000040aaae0000000000427a2dcdeaca700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.18', 90, 1, NULL, '\x9192cb427a2dcdeacae000c4440b427000000000000040aabc0000000000427a2dcdeacae00001014008000000000000402a000000000000402a000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.19', 91, 1, NULL, '\x9192cb427a2dcdeacb6000c48c0b427000000000000040aace0000000000427a2dcdeacb600001014008000000000000402c000000000000402c000000000000949942ccb490090991aa6c6f672d6c6f73742d359063c09942ccb590090991aa6c6f672d6c6f73742d369063c09942ccb690090991aa6c6f672d6c6f73742d379063c09942ccb790090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.20', 93, 1, NULL, '\x9192cb427a2dcdead75000c41a0b427000000000000040ac4a0000000000427a2dcdead7500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.21', 94, 1, NULL, '\x9192cb427a2dcdead84000c41a0b427000000000000040ac680000000000427a2dcdead8300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.22', 95, 1, NULL, '\x9192cb427a2dcdead8e000c4400b427000000000000040ac7c0000000000427a2dcdead8e00001014008000000000000402e000000000000402e000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.23', 96, 1, NULL, '\x9192cb427a2dcdead95000c4760b427000000000000040ac8c0000000000427a2dcdead950000101400800000000000040300000000000004030000000000000939942ccc090090991aa6c6f672d6c6f73742d369063c09942ccc190090991aa6c6f672d6c6f73742d379063c09942ccc290090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.24', 97, 1, NULL, '\x9192cb427a2dcdeae55000c41a0b427000000000000040ae0c0000000000427a2dcdeae5500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.25', 98, 1, NULL, '\x9192cb427a2dcdeae62000c43c0b427000000000000040ae240000000000427a2dcdeae620000101400800000000000040310000000000004031000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.26', 99, 1, NULL, '\x9192cb427a2dcdeae6b000c4600b427000000000000040ae360000000000427a2dcdeae6b0000101400800000000000040320000000000004032000000000000929942ccc990090991aa6c6f672d6c6f73742d379063c09942ccca90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.27', 100, 1, NULL, '\x9192cb427a2dcdeaf29000c41a0b427000000000000040afb20000000000427a2dcdeaf2900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.28', 101, 1, NULL, '\x9192cb427a2dcdeaf37000c41a0b427000000000000040afd00000000000427a2dcdeaf3700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.29', 102, 1, NULL, '\x9192cb427a2dcdeaf3e000c4380b427000000000000040afde0000000000427a2dcdeaf3e0000101400800000000000040330000000000004033000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.30', 103, 1, NULL, '\x9192cb427a2dcdeaf48000c44a0b427000000000000040aff20000000000427a2dcdeaf480000101400800000000000040340000000000004034000000000000919942cccf90090991aa6c6f672d6c6f73742d389063c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.31', 104, 1, NULL, '\x9192cb427a2dcdeb006000c41a0b427000000000000040b0b60000000000427a2dcdeb00600001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.32', 105, 1, NULL, '\x9192cb427a2dcdeb014000c41a0b427000000000000040b0c40000000000427a2dcdeb01400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.33', 106, 1, NULL, '\x9192cb427a2dcdeb053000c4bd0b427000000000000040b1030000000000427a2dcdeb053000010140080000000000004035000000000000403500000000000091943fac6c6f672d6d7967376165723191019196ae6c6f672d6d796737616572312d31a761776169746564a672657475726e00cb427a2dd159ead00098ab6c6f672d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.34', 107, 1, NULL, '\x9192cb427a2dcdeb08b000c4450b427000000000000040b13c0000000000427a2dcdeb08b000010140080000000000004036000000000000403600000000000091943fac6c6f672d6d796737616572319090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.35', 108, 1, NULL, '\x9192cb427a2dcdeb0a4000c5019f0b427000000000000040b1540000000000427a2dcdeb0a3000010140080000000000004037000000000000403700000000000091943fac6c6f672d6d79673761657231930203049396ae6c6f672d6d796737616572312d32a761776169746564a672657475726e00cb429204784f813c0098ab6c6f672d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ae6c6f672d6d796737616572312d33a761776169746564a672657475726e000098ab6c6f672d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ae6c6f672d6d796737616572312d34a761776169746564a672657475726e000098ad6c6f672d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.36', 109, 1, NULL, '\x9192cb427a2dcdeb0c6000c4b70b427000000000000040b1770000000000427a2dcdeb0c6000010140080000000000004038000000000000403800000000000091943fac6c6f672d6d7967376165723191059196ae6c6f672d6d796737616572312d35a761776169746564a672657475726e000098ad6c6f672d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.37', 110, 1, NULL, '\x9192cb427a2dcdeb0f3000c41a0b427000000000000040b1a30000000000427a2dcdeb0f300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.42', 116, 1, NULL, '\x9192cb427a2dcdeb6ef000c4630b427000000000000040b2c60000000000427a2dcdeb6ef00001014008000000000000403b000000000000403b000000000000919942ccd79194ccd8000193a8636f6d706c657465a5302e372e3090646491ad6c6f672d636f6d706c657465649001c0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.43', 117, 1, NULL, '\x9192cb427a2dcdeb6f7000c4380b427000000000000040b2ce0000000000427a2dcdeb6f700001014008000000000000403c000000000000403c000000000000919205ccd7');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/RfVyypDOYzlLTLQc.1.44', 118, 1, NULL, '\x9192cb427a2dcdeb70f000c4390b427000000000000040b2e60000000000427a2dcdeb70f00001014008000000000000403d000000000000403d000000000000919203cd07d0');
INSERT INTO quorate.prefixes VALUES ('@rows/-1', '1799088304895');
INSERT INTO quorate.prefixes VALUES ('@rows/1', '{"keys": "7727025283435741078/5/16385/734", "commits": "7727025283435741078/5/16392/734", "prefixes": "7727025283435741078/5/16400/734", "actor_jobs": "7727025283435741078/5/16501/734", "actor_keys": "7727025283435741078/5/16437/734", "actor_kinds": "7727025283435741078/5/16413/734", "actor_lanes": "7727025283435741078/5/16482/734", "actor_wakes": "7727025283435741078/5/16445/734", "actor_states": "7727025283435741078/5/16430/734", "actor_commits": "7727025283435741078/5/16516/734", "actor_entries": "7727025283435741078/5/16463/734", "actor_defaults": "7727025283435741078/5/16423/734", "actor_messages": "7727025283435741078/5/16471/734", "actor_outboxes": "7727025283435741078/5/16491/734", "actor_collections": "7727025283435741078/5/16454/734"}');
INSERT INTO quorate.prefixes VALUES ('/app', '{"breaks": [], "process": "1799088304.030124/5/16385/16400", "timeline": "7727025283435741078/00000001/5/16385/16400"}');
SELECT pg_catalog.setval('quorate.actor_collections_number_seq', 1, false);
SELECT pg_catalog.setval('quorate.actor_jobs_number_seq', 12, true);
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
