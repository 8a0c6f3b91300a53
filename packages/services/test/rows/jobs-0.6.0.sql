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
    'markers', markers, 'damage', damage, 'hasSeen', "quorate".actor_has_seen_1(h, seen));
END $$;
CREATE FUNCTION quorate.actor_claim_1(k integer, me text, t bigint, low bigint, yields boolean) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
  -- The planner would simplify a comparison with a literal, which then no longer matches the index.
  claimed boolean := true; unclaimed boolean := false;
  fresh tid[]; expired tid[]; early tid[]; fresh_end bigint; expired_end bigint; ids text[] := '{}';
BEGIN
  SELECT array_agg(ctid), CASE WHEN count(*) = 256 THEN max(due) END INTO fresh, fresh_end
    FROM (SELECT ctid, due FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = unclaimed AND due BETWEEN low AND t ORDER BY due LIMIT 256 FOR UPDATE SKIP LOCKED) w;
  SELECT array_agg(ctid), CASE WHEN count(*) = 256 THEN max(due) END INTO expired, expired_end
    FROM (SELECT ctid, due FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = claimed AND due BETWEEN low AND t
      AND NOT (yields AND claimer = me AND due > t - 7000) ORDER BY due LIMIT 256 FOR UPDATE SKIP LOCKED) w;
  -- These were claimed before the clocks were set back.
  early := ARRAY(SELECT ctid FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = claimed AND due > t + 10000 ORDER BY due LIMIT 256 FOR UPDATE SKIP LOCKED);
  IF fresh || expired || early <> '{}' THEN
    WITH w AS (UPDATE "quorate".actor_wakes SET due = t + 2000, claimer = me WHERE ctid = ANY (fresh || expired || early)
      RETURNING encode(id, 'base64')) SELECT ARRAY(TABLE w) INTO ids;
  END IF;
  RETURN json_build_object('ids', ids, 'fromMs', least(fresh_end, expired_end, t - 10000),
    'nextMs', CASE WHEN coalesce(fresh_end, expired_end) IS NOT NULL THEN t
      ELSE (SELECT due FROM "quorate".actor_wakes WHERE kind = k AND (claimer IS NOT NULL) = unclaimed AND due BETWEEN t + 1 AND t + 1000 ORDER BY due LIMIT 1) END);
END $$;
CREATE FUNCTION quorate.actor_claim_lanes_1(k integer, me text, t bigint, low bigint, yields boolean) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE places tid[]; due_end bigint; ids text[] := '{}';
BEGIN
  SELECT array_agg(ctid), CASE WHEN count(*) = 256 THEN max(due) END INTO places, due_end
    FROM (SELECT ctid, due FROM "quorate".actor_lanes WHERE kind = k AND due BETWEEN low AND t
      AND (yields AND claimer = me AND due > t - 7000) IS NOT TRUE ORDER BY due LIMIT 256 FOR UPDATE SKIP LOCKED) l;
  places := places || ARRAY(SELECT ctid FROM "quorate".actor_lanes WHERE kind = k AND due > t + 70000 ORDER BY due LIMIT 256 FOR UPDATE SKIP LOCKED);
  IF places <> '{}' THEN
    WITH ranked AS (SELECT unnest(array_agg(ctid)) AS place, generate_series(0, count(*) - 1) AS rank
        FROM "quorate".actor_lanes WHERE ctid = ANY (places) GROUP BY id),
      claimed AS (UPDATE "quorate".actor_lanes l SET due = t + 2000 + 100 * rank, claimer = me FROM ranked WHERE l.ctid = place RETURNING l.id, rank)
    SELECT ARRAY(SELECT encode(id, 'base64') FROM claimed WHERE rank = 0) INTO ids;
  END IF;
  RETURN json_build_object('ids', ids, 'fromMs', least(due_end, t - 10000), 'nextMs', CASE WHEN due_end IS NOT NULL THEN t END);
END $$;
CREATE FUNCTION quorate.actor_commit_1(caller jsonb, request jsonb, bytes bytea) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
  h int := caller->>'home'; me text := caller->>'writer'; n bigint := caller->>'number'; here text := caller->'pass'->>'server';
  agreed_ms bigint := coalesce((request->>'agreedMs')::bigint, 0); previous record; outcome json;
BEGIN
  PERFORM "quorate".actor_confirm_1(h, me);
  SELECT c.number, c.agreed, c.result INTO previous FROM "quorate".actor_commits c
    WHERE c.home = h AND c.writer = me ORDER BY c.number DESC LIMIT 1;
  IF previous.number >= n THEN RETURN previous.result; END IF;
  IF request ? 'register' THEN outcome := to_json("quorate".actor_register_1(caller->>'cluster', request->>'register'));
  ELSIF request ? 'remove' THEN outcome := "quorate".actor_remove_1((request->>'remove')::int);
  ELSIF "quorate".actor_is_removed_1((request->>'kind')::int) THEN outcome := '"removed"';
  ELSIF request ? 'moves' THEN outcome := to_json("quorate".actor_move_jobs_1((request->>'kind')::int, request->'moves', bytes));
  ELSE outcome := "quorate".actor_store_1(me, request, bytes);
  END IF;
  INSERT INTO "quorate".actor_commits VALUES (h, me, n, here, coalesce(nullif(agreed_ms, 0), previous.agreed, 0), outcome,
    now(), NULL, substring(bytes FROM (request->'changed'->>0)::int + 1 FOR (request->'changed'->>1)::int));
  -- A writer that does not live long tidies up too.
  IF n % 64 = 0 OR (agreed_ms > 0 AND previous.agreed = 0) THEN
    DELETE FROM "quorate".actor_commits WHERE home = h AND writer = me AND server = here
      AND number BETWEEN n - 192 AND n - 64;
    PERFORM "quorate".actor_retire_1(h, agreed_ms);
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
      "isClaimed" boolean, attempts int, retry bigint, error jsonb)),
    added AS (INSERT INTO "quorate".actor_messages AS m (made, kind, lane, body, sender, trace, attempts, retry, error)
      SELECT t, x.kind, x.lane, substring(bytes FROM (x.body->>0)::int + 1 FOR (x.body->>1)::int), x.sender, x.trace, coalesce(x.attempts, 0), x.retry, substring(bytes FROM (x.error->>0)::int + 1 FOR (x.error->>1)::int)
      FROM given x RETURNING m.kind, m.lane, m.number, octet_length(m.body) AS size),
    parts (kind, lane, count, size, number, id, retry, due) AS (
      SELECT kind, lane, 0, 0, NULL::bigint, "toId", retry, t + CASE WHEN "isClaimed" THEN 2000 ELSE 0 END FROM given
      UNION ALL SELECT kind, lane, 1, size, number, NULL, NULL, NULL FROM added
      UNION ALL SELECT k, lane, -1, -size, NULL, NULL, NULL, NULL FROM handled
      UNION ALL SELECT k, lane, 0, 0, NULL, NULL, NULL, NULL FROM failed),
    summed AS (INSERT INTO "quorate".actor_lanes AS l
      SELECT coalesce(min(number), 0), coalesce(max(number), 0), coalesce(max(retry), 0), sum(size), sum(count), kind, lane,
        coalesce(max(retry), min(due)), (array_agg(id) FILTER (WHERE id IS NOT NULL))[1]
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
DECLARE box "quorate".actor_outboxes; through bigint := moves->>'relayed'; outcomes jsonb; next bigint; numbered int := 0;
BEGIN
  IF NOT EXISTS (SELECT FROM "quorate".actor_outboxes WHERE kind = k) THEN
    INSERT INTO "quorate".actor_outboxes SELECT j.made, 0, 0, k FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 0 ORDER BY j.number LIMIT 1 ON CONFLICT DO NOTHING;
  END IF;
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = k FOR UPDATE;
  IF NOT FOUND THEN RETURN NULL; END IF;
  IF through BETWEEN box.relayed + 1 AND box.last THEN
    WITH r AS (DELETE FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 1 AND j.number BETWEEN box.relayed + 1 AND through RETURNING j.number, j.made, j.id, j.reply, j.trace)
    INSERT INTO "quorate".actor_jobs SELECT number, made, k, 2, id, NULL, reply, trace FROM r WHERE reply IS NOT NULL;
    -- The relay is the first to know of these jobs, so it is on duty for their outcomes too.
    IF FOUND THEN box.settler := moves->>'mover'; END IF;
    box.relayed := through;
    box.mover := moves->>'mover';
  END IF;
  IF moves->'settled' <> '[]' THEN
    WITH u AS (UPDATE "quorate".actor_jobs o SET reply = NULL
      FROM jsonb_array_elements(moves->'settled') x (outcome), LATERAL (SELECT ctid, reply FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 2 AND j.number = (outcome->>'job')::bigint LIMIT 1) j
      WHERE o.ctid = j.ctid AND j.reply IS NOT NULL RETURNING outcome) SELECT jsonb_agg(outcome) INTO outcomes FROM u;
    IF outcomes IS NOT NULL THEN
      PERFORM "quorate".actor_mail_1(k, '[]', jsonb_build_object(outcomes->0->>'to', k), outcomes, bytes, (moves->>'nowMs')::bigint);
      box.settler := moves->>'settler';
    END IF;
  END IF;
  IF moves->'forgotten' <> '[]' THEN
    DELETE FROM "quorate".actor_jobs WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 2 AND j.number = n::bigint AND j.reply IS NULL) FROM jsonb_array_elements_text(moves->'forgotten') n));
  END IF;
  IF (moves->>'numbers')::boolean THEN
    next := greatest(box.last, (moves->>'floor')::bigint) + 1;
    UPDATE "quorate".actor_jobs o SET stage = 1, number = next + u.n - 1
      FROM unnest(ARRAY(SELECT ctid FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 0 ORDER BY j.number LIMIT 1024)) WITH ORDINALITY u (place, n) WHERE o.ctid = u.place;
    GET DIAGNOSTICS numbered = ROW_COUNT;
    IF numbered > 0 THEN box.last := next + numbered - 1; END IF;
  END IF;
  UPDATE "quorate".actor_outboxes o SET last = box.last, relayed = box.relayed, mover = box.mover, settler = box.settler WHERE kind = k AND o <> box;
  RETURN CASE WHEN numbered > 0 THEN next END;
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
DECLARE t bigint := request->>'nowMs'; one record; results json[] := '{}';
BEGIN
  FOR one IN SELECT * FROM jsonb_to_recordset(request->'kinds')
    k (kind int, "wakesFromMs" bigint, "lanesFromMs" bigint, "wantsJobs" boolean, "keysFromMs" bigint, yields boolean) LOOP
    results := array_append(results, json_build_object(
      'wakes', CASE WHEN one."wakesFromMs" IS NOT NULL THEN "quorate".actor_claim_1(one.kind, me, t, one."wakesFromMs", one.yields) END,
      'lanes', CASE WHEN one."lanesFromMs" IS NOT NULL THEN "quorate".actor_claim_lanes_1(one.kind, me, t, one."lanesFromMs", one.yields) END,
      'jobs', CASE WHEN one."wantsJobs" THEN "quorate".actor_poll_jobs_1(one.kind) END,
      'hasGarbage', CASE WHEN one."keysFromMs" IS NULL THEN false ELSE "quorate".actor_sweep_entries_1(one.kind) END,
      'keys', CASE WHEN one."keysFromMs" IS NOT NULL THEN "quorate".actor_sweep_1(one.kind, t, one."keysFromMs", least(greatest((extract(epoch FROM clock_timestamp()) * 1000)::bigint - (request->>'askedMs')::bigint, 0), 86400000)) END));
    EXIT WHEN clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN to_json(results);
END $$;
CREATE FUNCTION quorate.actor_poll_jobs_1(k integer) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE box "quorate".actor_outboxes;
BEGIN
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = k;
  RETURN json_build_object('relayed', coalesce(box.relayed, 0), 'hasWaiting', (box.last > box.relayed) IS TRUE OR EXISTS (SELECT FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 0));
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
  k int := request->>'kind'; wanted record; item json; size int; items json[] := '{}'; room int := 4194304;
  defaults_version text; defaults json;
BEGIN
  FOR wanted IN SELECT * FROM jsonb_to_recordset(request->'wanted') w (id bytea, key bytea, spans jsonb, mail int) LOOP
    -- An instance that waits for its turn asks often, and has no use for messages.
    IF wanted.mail IS NOT NULL AND turns @> jsonb_build_array(jsonb_build_array(encode(wanted.id, 'base64'), false)) THEN
      item := NULL; size := 0;
    ELSIF wanted.spans IS NOT NULL OR wanted.mail IS NOT NULL THEN
      item := CASE WHEN wanted.mail IS NULL THEN "quorate".actor_read_spans_1(k, wanted.id, wanted.spans)
        ELSE "quorate".actor_read_mail_1(k, wanted.id, wanted.mail, (request->>'nowMs')::bigint) END;
      size := pg_column_size(item);
    ELSIF wanted.key IS NULL THEN
      SELECT json_build_array(a.version, a.tag, a.revision, a.migrations, encode(a.timers, 'base64'), encode(a.state, 'base64')), octet_length(a.state) + octet_length(a.timers) INTO item, size FROM "quorate".actor_states a WHERE a.kind = k AND a.id = wanted.id;
    ELSE
      SELECT to_json(encode(y.answer, 'base64')), octet_length(y.answer) INTO item, size
        FROM "quorate".actor_keys y WHERE y.kind = k AND y.id = wanted.id AND y.key = wanted.key;
    END IF;
    items := array_append(items, item);
    room := room - coalesce(size, 0);
    EXIT WHEN (room < 0 OR clock_timestamp() > now() + interval '1 s') AND cardinality(items) >= 3;
  END LOOP;
  SELECT coalesce(sum(d.version), 0) INTO defaults_version FROM "quorate".actor_defaults d WHERE d.kind = k;
  IF defaults_version <> request->>'defaultsVersion' THEN
    defaults := to_json(ARRAY(SELECT json_build_array(d.migrations, encode(d.field, 'base64'), encode(d.value, 'base64'))
      FROM "quorate".actor_defaults d WHERE d.kind = k));
  END IF;
  RETURN json_build_object('items', items, 'defaultsVersion', defaults_version, 'defaults', defaults);
END $$;
CREATE FUNCTION quorate.actor_read_jobs_1(request jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  k int := request->>'kind'; wants_waiting boolean := request->>'wantsWaiting'; box "quorate".actor_outboxes;
  item json; n bigint; waiting json[] := '{}'; wanted json[] := '{}'; room int := 2097152;
BEGIN
  SELECT * INTO box FROM "quorate".actor_outboxes WHERE kind = k;
  FOR n IN SELECT jsonb_array_elements_text(request->'wanted') LOOP
    item := (SELECT json_build_array(j.number, encode(j.id, 'base64'), encode(j.body, 'base64'), encode(j.reply, 'base64'), j.trace) FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 2 AND j.number = n);
    wanted := array_append(wanted, item);
    room := room - coalesce(pg_column_size(item), 0);
    EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  FOR n IN SELECT j.number FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 1 AND j.number > box.relayed AND wants_waiting ORDER BY j.number LIMIT 256 LOOP
    item := (SELECT json_build_array(j.number, encode(j.id, 'base64'), encode(j.body, 'base64'), encode(j.reply, 'base64'), j.trace) FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 1 AND j.number = n);
    waiting := array_append(waiting, item);
    room := room - pg_column_size(item);
    EXIT WHEN room <= 0 OR clock_timestamp() > now() + interval '1 s';
  END LOOP;
  RETURN json_build_object('createdAtMs', coalesce(box.created, 0), 'relayed', coalesce(box.relayed, 0), 'mover', coalesce(box.mover, ''),
    'settler', coalesce(box.settler, ''), 'hasNew', wants_waiting AND EXISTS (SELECT FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 0), 'waiting', waiting, 'found', wanted,
    'awaited', ARRAY(SELECT to_json(ARRAY(SELECT j.number FROM "quorate".actor_jobs j WHERE j.kind = k AND j.stage = 2 AND j.number > low::bigint ORDER BY j.number LIMIT 1024))
      FROM jsonb_array_elements_text(request->'awaitedAfter') low));
END $$;
CREATE FUNCTION quorate.actor_read_mail_1(k integer, receiver bytea, most integer, t bigint) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE l record; one record; items json[] := '{}'; room int := 1048576; has_more boolean := false;
BEGIN
  FOR l IN (SELECT * FROM "quorate".actor_lanes WHERE kind = k AND id = receiver AND retry BETWEEN 1 AND t ORDER BY retry, first LIMIT most / 2)
    UNION ALL (SELECT * FROM "quorate".actor_lanes WHERE kind = k AND id = receiver AND retry > t + 70000 ORDER BY retry, first LIMIT most / 2)
    UNION ALL (SELECT * FROM "quorate".actor_lanes WHERE kind = k AND id = receiver AND retry = 0 ORDER BY retry, first LIMIT most)
  LOOP
    has_more := has_more OR l.retry > 0;
    FOR one IN SELECT * FROM "quorate".actor_messages m WHERE m.kind = l.kind AND (m.lane, m.number) >= (l.lane, l.first)
        AND m.lane <= l.lane ORDER BY m.lane, m.number LIMIT CASE WHEN l.retry = 0 THEN least(l.count, most) ELSE 1 END LOOP
      items := array_append(items, json_build_array(one.number, encode(one.body, 'base64'), one.attempts, one.trace));
      room := room - greatest(octet_length(one.body), 1048576 / most + 1);
      IF room <= 0 OR clock_timestamp() > now() + interval '1 s' THEN RETURN json_build_object('messages', items, 'hasMore', true); END IF;
    END LOOP;
  END LOOP;
  RETURN json_build_object('messages', items, 'hasMore', has_more);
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
DECLARE wanted record;
BEGIN
  FOR wanted IN SELECT * FROM jsonb_to_recordset(pages) w (id bytea, key bytea, spans jsonb, mail int, "isWake" boolean) LOOP
    IF wanted."isWake" THEN PERFORM due FROM "quorate".actor_wakes WHERE kind = k AND id = wanted.id;
    ELSIF wanted.spans IS NOT NULL THEN PERFORM "quorate".actor_read_spans_1(k, wanted.id, wanted.spans);
    ELSIF wanted.mail IS NOT NULL THEN PERFORM "quorate".actor_read_mail_1(k, wanted.id, wanted.mail, NULL);
    -- The concatenation reads a state that is stored apart from its row.
    ELSIF wanted.key IS NULL THEN PERFORM state || timers FROM "quorate".actor_states WHERE kind = k AND id = wanted.id;
    ELSE PERFORM expires FROM "quorate".actor_keys WHERE kind = k AND id = wanted.id AND key = wanted.key;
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
INSERT INTO quorate.actor_collections VALUES (0, 1798978720586, -1, NULL, '\x', '\x', '\x');
INSERT INTO quorate.actor_commits VALUES (1, '', 0, NULL, NULL, NULL, '2027-01-03 12:18:12.323291+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 1, '4887fbcdce2ae481', 0, '2', '2027-01-03 12:18:14.306687+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 2, '4887fbcdce2ae481', 1798892294476, '[]', '2027-01-03 12:18:14.514709+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 3, '4887fbcdce2ae481', 1798892299403, '[]', '2027-01-03 12:18:19.488937+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 4, '4887fbcdce2ae481', 1798892299403, '1', '2027-01-03 12:18:19.508016+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 5, '4887fbcdce2ae481', 1798892299622, '[]', '2027-01-03 12:18:19.655122+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 6, '4887fbcdce2ae481', 1798892299622, NULL, '2027-01-03 12:18:19.721493+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 7, '4887fbcdce2ae481', 1798892299850, '[]', '2027-01-03 12:18:19.900809+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 8, '4887fbcdce2ae481', 1798892299850, '2', '2027-01-03 12:18:19.926684+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 9, '4887fbcdce2ae481', 1798892300029, '[]', '2027-01-03 12:18:20.088867+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 10, '4887fbcdce2ae481', 1798892300029, NULL, '2027-01-03 12:18:20.257661+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 11, '4887fbcdce2ae481', 1798892300200, '[]', '2027-01-03 12:18:20.27699+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 12, '4887fbcdce2ae481', 1798892300200, '4', '2027-01-03 12:18:20.355171+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 13, '4887fbcdce2ae481', 1798892300200, NULL, '2027-01-03 12:18:20.602312+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 14, '4887fbcdce2ae481', 1798892303279, '[]', '2027-01-03 12:18:23.307987+00', NULL, '\xcfc0edbf');
INSERT INTO quorate.actor_commits VALUES (1, 'axLdZ2etNc5eF-62', 15, '4887fbcdce2ae481', 1798892303279, '6', '2027-01-03 12:18:23.330262+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 1, '4887fbcdce2ae481', 0, '3', '2027-01-03 12:18:31.806723+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 2, '4887fbcdce2ae481', 0, '2', '2027-01-03 12:18:31.975099+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 3, '4887fbcdce2ae481', 1798892312164, '[]', '2027-01-03 12:18:32.23561+00', NULL, '\x');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 4, '4887fbcdce2ae481', 1798892316791, '[]', '2027-01-03 12:18:36.925162+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 5, '4887fbcdce2ae481', 1798892316791, '1', '2027-01-03 12:18:36.973386+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 6, '4887fbcdce2ae481', 1798892317135, '[]', '2027-01-03 12:18:37.20891+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 7, '4887fbcdce2ae481', 1798892317135, NULL, '2027-01-03 12:18:37.285635+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 8, '4887fbcdce2ae481', 1798892317279, '[]', '2027-01-03 12:18:37.312088+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 9, '4887fbcdce2ae481', 1798892317279, '2', '2027-01-03 12:18:37.357675+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 10, '4887fbcdce2ae481', 1798892317443, '[]', '2027-01-03 12:18:37.488136+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 11, '4887fbcdce2ae481', 1798892317443, NULL, '2027-01-03 12:18:37.850008+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 12, '4887fbcdce2ae481', 1798892317855, '[]', '2027-01-03 12:18:37.963072+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 13, '4887fbcdce2ae481', 1798892317855, '4', '2027-01-03 12:18:38.034109+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 14, '4887fbcdce2ae481', 1798892317855, NULL, '2027-01-03 12:18:38.391935+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (-1, '', 0, NULL, 1798978720586, NULL, '2027-01-03 12:18:12.323291+00', NULL, NULL);
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 15, '4887fbcdce2ae481', 1798892321277, '[]', '2027-01-03 12:18:41.322789+00', NULL, '\xf2a0c40f');
INSERT INTO quorate.actor_commits VALUES (1, 'nLzLOkLzePapQZJo', 16, '4887fbcdce2ae481', 1798892321277, '6', '2027-01-03 12:18:41.347857+00', NULL, NULL);
INSERT INTO quorate.actor_defaults VALUES (0, 0, '\x0003072822b197eb', 0, '\x', NULL);
INSERT INTO quorate.actor_defaults VALUES (1, 0, '\x', 0, '\x2f617070', NULL);
INSERT INTO quorate.actor_defaults VALUES (2, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_defaults VALUES (3, 0, '\xb994278263e7906e3925654120c01d34c283e039057558e2b618756d0604b5a9', 1, '\x7265706c696573', '\x90');
INSERT INTO quorate.actor_defaults VALUES (-1, 0, '\x', 1798978720586, '\x2f617070', NULL);
INSERT INTO quorate.actor_entries VALUES (0, 1, '\x', '\x');
INSERT INTO quorate.actor_entries VALUES (0, -1, '\x', '\x31373938393738373230353836');
INSERT INTO quorate.actor_jobs VALUES (0, 0, 1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1798892299403, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1798892299622, 2, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1798892299850, 2, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1798892300029, 2, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1798892300200, 2, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1798892303279, 2, 1, '\x616461', '\x93a672657475726e0098af736e617073686f742d756e73656e74a772656c65617365000364cd271000ce0036ee80', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (1, 1798892316791, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764656c61796564', NULL);
INSERT INTO quorate.actor_jobs VALUES (2, 1798892317135, 3, 2, '\x616461', NULL, '\x92a4646f6e65a764697374616e74', NULL);
INSERT INTO quorate.actor_jobs VALUES (3, 1798892317279, 3, 2, '\x616461', NULL, '\x92a4646f6e65a772756e6e696e67', NULL);
INSERT INTO quorate.actor_jobs VALUES (4, 1798892317443, 3, 2, '\x616461', NULL, '\x92a4646f6e65a9636f6d706c65746564', NULL);
INSERT INTO quorate.actor_jobs VALUES (5, 1798892317855, 3, 2, '\x616461', NULL, '\x92a4646f6e65a963616e63656c6c6564', NULL);
INSERT INTO quorate.actor_jobs VALUES (0, 1798978720586, -1, 0, NULL, NULL, NULL, NULL);
INSERT INTO quorate.actor_jobs VALUES (6, 1798892321277, 3, 1, '\x616461', '\x93a672657475726e0098aa6c6f672d756e73656e74a772656c65617365000364cd271000ce0036ee80', '\x92a4646f6e65a6756e73656e74', NULL);
INSERT INTO quorate.actor_keys VALUES (NULL, 1, '\x', '\x', '\x');
INSERT INTO quorate.actor_keys VALUES (NULL, -1, '\x', '\x', '\x31373938393738373230353836');
INSERT INTO quorate.actor_kinds VALUES ('YFxAm1TD9KWf4Zml', '', 1, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('YFxAm1TD9KWf4Zml', 'snapshot', 2, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('YFxAm1TD9KWf4Zml', 'log', 3, true, NULL);
INSERT INTO quorate.actor_kinds VALUES ('@rows/-1', '1798978720586', -1, true, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 0, 0, 1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_lanes VALUES (0, 0, 0, 1798978720586, 0, -1, '00000000-0000-0000-0000-000000000000', NULL, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 0, 1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_messages VALUES (0, 1798978720586, -1, NULL, '\x', NULL, NULL, 0, NULL, NULL);
INSERT INTO quorate.actor_outboxes VALUES (0, 0, 0, 1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1798892299403, 6, 5, 2, '1e7ad6c', '1e7ad6c');
INSERT INTO quorate.actor_outboxes VALUES (1798978720586, 0, 0, -1, '', '');
INSERT INTO quorate.actor_outboxes VALUES (1798892316791, 6, 5, 3, '9urvii', '9urvii');
INSERT INTO quorate.actor_states VALUES (0, 0, 0, 1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1544588530386072, 3364832445436134, 1544588530386067, 2, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_states VALUES (1798978720586, 0, 0, -1, 0, '\x', '\x', '\x');
INSERT INTO quorate.actor_states VALUES (1535631156883158, 2380171023840934, 1535631156883153, 3, 0, '\x616461', '\x', '\x81a77265706c69657390');
INSERT INTO quorate.actor_wakes VALUES (NULL, 1, '\x', NULL, NULL);
INSERT INTO quorate.actor_wakes VALUES (NULL, -1, '\x', NULL, 1798978720586);
INSERT INTO quorate.actor_writers VALUES (1, 'axLdZ2etNc5eF-62');
INSERT INTO quorate.actor_writers VALUES (1, 'nLzLOkLzePapQZJo');
INSERT INTO quorate.commits VALUES ('@rows/1', 0, '', '[]', '2027-01-03 12:18:12.323291+00');
INSERT INTO quorate.commits VALUES ('@rows/-1', 0, '1798978720586', '[]', '2027-01-03 12:18:12.323291+00');
INSERT INTO quorate.commits VALUES ('/app', 2, 'k1zylPsFs3wF', '[["/app/@/id", 1, 83]]', '2027-01-03 12:18:12.711588+00');
INSERT INTO quorate.commits VALUES ('/app', 3, 'k1zylPsFs3wF', '[["/app/@/0/live/gate", 1, 33]]', '2027-01-03 12:18:12.874794+00');
INSERT INTO quorate.commits VALUES ('/app', 4, 'k1zylPsFs3wF', '[["/app/@/instances/6DizG0K_IX6hAeME", 1, 170]]', '2027-01-03 12:18:13.028332+00');
INSERT INTO quorate.commits VALUES ('/app', 5, 'k1zylPsFs3wF', '[["/app/@/0/live/mark", 1, 37]]', '2027-01-03 12:18:13.38676+00');
INSERT INTO quorate.commits VALUES ('/app', 6, 'k1zylPsFs3wF', '[["/app/@/instances/6DizG0K_IX6hAeME", 2, 234]]', '2027-01-03 12:18:13.38676+00');
INSERT INTO quorate.commits VALUES ('/app', 7, 'k1zylPsFs3wF', '[["/app/@/instances/6DizG0K_IX6hAeME", 3, 293]]', '2027-01-03 12:18:13.548886+00');
INSERT INTO quorate.commits VALUES ('/app', 8, 'k1zylPsFs3wF', '[["/app/@/0/live/log/6DizG0K_IX6hAeME.1.1", 1, 73], ["/app/@/0/live/head", 1, 0]]', '2027-01-03 12:18:14.52013+00');
INSERT INTO quorate.commits VALUES ('/app', 9, 'k1zylPsFs3wF', '[["/app/@/4096/live/gate", 1, 33]]', '2027-01-03 12:18:14.540497+00');
INSERT INTO quorate.commits VALUES ('/app', 10, 'k1zylPsFs3wF', '[["/app/@/instances/6DizG0K_IX6hAeME", 4, 316]]', '2027-01-03 12:18:14.636175+00');
INSERT INTO quorate.commits VALUES ('/app', 11, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 1, 37]]', '2027-01-03 12:18:14.780605+00');
INSERT INTO quorate.commits VALUES ('/app', 12, 'k1zylPsFs3wF', '[["/app/@/4096/live/gate", 2, 61]]', '2027-01-03 12:18:14.889008+00');
INSERT INTO quorate.commits VALUES ('/app', 13, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.2.1", 1, 52], ["/app/@/4096/live/head", 1, 0], ["/app/@/4096/live/gate", 3, 33]]', '2027-01-03 12:18:14.994461+00');
INSERT INTO quorate.commits VALUES ('/app', 14, 'k1zylPsFs3wF', '[["/app/@/4096/live/saving", 1, 16]]', '2027-01-03 12:18:15.09473+00');
INSERT INTO quorate.commits VALUES ('/app', 15, 'k1zylPsFs3wF', '[["/app/@/instances/6DizG0K_IX6hAeME", 5, 316]]', '2027-01-03 12:18:15.202758+00');
INSERT INTO quorate.commits VALUES ('/app', 16, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.2", 1, 83], ["/app/@/4096/live/head", 2, 0]]', '2027-01-03 12:18:15.202758+00');
INSERT INTO quorate.commits VALUES ('/app', 17, 'k1zylPsFs3wF', '[["/app/@/4096/live/saving", 2, 16]]', '2027-01-03 12:18:15.202758+00');
INSERT INTO quorate.commits VALUES ('/app', 18, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 2, 37], ["/app/@/4096/writers", 1, 85], ["/app/@/4096/live/snapshot", 1, 190], ["/app/@/4096/live/saving", 3, 0]]', '2027-01-03 12:18:15.358742+00');
INSERT INTO quorate.commits VALUES ('/app', 19, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.3", 1, 68], ["/app/@/4096/live/head", 3, 0]]', '2027-01-03 12:18:15.358742+00');
INSERT INTO quorate.commits VALUES ('/app', 20, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.4", 1, 67], ["/app/@/4096/live/head", 4, 0]]', '2027-01-03 12:18:15.467781+00');
INSERT INTO quorate.commits VALUES ('/app', 21, 'k1zylPsFs3wF', '[["/app/@/0/live/mark", 2, 37]]', '2027-01-03 12:18:15.553396+00');
INSERT INTO quorate.commits VALUES ('/app', 22, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.5", 1, 1010], ["/app/@/4096/live/head", 5, 0]]', '2027-01-03 12:18:15.802747+00');
INSERT INTO quorate.commits VALUES ('/app', 23, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.6", 1, 1007], ["/app/@/4096/live/head", 6, 0]]', '2027-01-03 12:18:15.966273+00');
INSERT INTO quorate.commits VALUES ('/app', 24, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.7", 1, 89], ["/app/@/4096/live/head", 7, 0]]', '2027-01-03 12:18:16.037555+00');
INSERT INTO quorate.commits VALUES ('/app', 25, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.8", 1, 222], ["/app/@/4096/live/head", 8, 0]]', '2027-01-03 12:18:16.113216+00');
INSERT INTO quorate.commits VALUES ('/app', 26, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.9", 1, 39], ["/app/@/4096/live/head", 9, 0]]', '2027-01-03 12:18:16.299941+00');
INSERT INTO quorate.commits VALUES ('/app', 27, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.10", 1, 85], ["/app/@/4096/live/head", 10, 0]]', '2027-01-03 12:18:16.499683+00');
INSERT INTO quorate.commits VALUES ('/app', 28, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 3, 37]]', '2027-01-03 12:18:16.499683+00');
INSERT INTO quorate.commits VALUES ('/app', 29, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.11", 1, 196], ["/app/@/4096/live/head", 11, 0]]', '2027-01-03 12:18:16.636554+00');
INSERT INTO quorate.commits VALUES ('/app', 30, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.12", 1, 39], ["/app/@/4096/live/head", 12, 0]]', '2027-01-03 12:18:16.794732+00');
INSERT INTO quorate.commits VALUES ('/app', 31, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.13", 1, 81], ["/app/@/4096/live/head", 13, 0]]', '2027-01-03 12:18:16.886817+00');
INSERT INTO quorate.commits VALUES ('/app', 32, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.14", 1, 170], ["/app/@/4096/live/head", 14, 0]]', '2027-01-03 12:18:16.976321+00');
INSERT INTO quorate.commits VALUES ('/app', 33, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.15", 1, 39], ["/app/@/4096/live/head", 15, 0]]', '2027-01-03 12:18:17.098919+00');
INSERT INTO quorate.commits VALUES ('/app', 34, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.16", 1, 81], ["/app/@/4096/live/head", 16, 0]]', '2027-01-03 12:18:17.158742+00');
INSERT INTO quorate.commits VALUES ('/app', 35, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.17", 1, 170], ["/app/@/4096/live/head", 17, 0]]', '2027-01-03 12:18:17.219759+00');
INSERT INTO quorate.commits VALUES ('/app', 36, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.18", 1, 39], ["/app/@/4096/live/head", 18, 0]]', '2027-01-03 12:18:17.368631+00');
INSERT INTO quorate.commits VALUES ('/app', 37, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.19", 1, 81], ["/app/@/4096/live/head", 19, 0]]', '2027-01-03 12:18:17.410737+00');
INSERT INTO quorate.commits VALUES ('/app', 38, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.20", 1, 170], ["/app/@/4096/live/head", 20, 0]]', '2027-01-03 12:18:17.446645+00');
INSERT INTO quorate.commits VALUES ('/app', 39, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 4, 38]]', '2027-01-03 12:18:17.575278+00');
INSERT INTO quorate.commits VALUES ('/app', 40, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.21", 1, 39], ["/app/@/4096/live/head", 21, 0]]', '2027-01-03 12:18:17.647821+00');
INSERT INTO quorate.commits VALUES ('/app', 41, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.22", 1, 77], ["/app/@/4096/live/head", 22, 0]]', '2027-01-03 12:18:17.698382+00');
INSERT INTO quorate.commits VALUES ('/app', 42, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.23", 1, 144], ["/app/@/4096/live/head", 23, 0]]', '2027-01-03 12:18:17.716941+00');
INSERT INTO quorate.commits VALUES ('/app', 43, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.24", 1, 39], ["/app/@/4096/live/head", 24, 0]]', '2027-01-03 12:18:17.91072+00');
INSERT INTO quorate.commits VALUES ('/app', 44, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.25", 1, 73], ["/app/@/4096/live/head", 25, 0]]', '2027-01-03 12:18:17.949546+00');
INSERT INTO quorate.commits VALUES ('/app', 45, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.26", 1, 118], ["/app/@/4096/live/head", 26, 0]]', '2027-01-03 12:18:17.975506+00');
INSERT INTO quorate.commits VALUES ('/app', 46, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.27", 1, 39], ["/app/@/4096/live/head", 27, 0]]', '2027-01-03 12:18:18.14682+00');
INSERT INTO quorate.commits VALUES ('/app', 47, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.28", 1, 69], ["/app/@/4096/live/head", 28, 0]]', '2027-01-03 12:18:18.194544+00');
INSERT INTO quorate.commits VALUES ('/app', 48, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.29", 1, 92], ["/app/@/4096/live/head", 29, 0]]', '2027-01-03 12:18:18.231969+00');
INSERT INTO quorate.commits VALUES ('/app', 49, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.30", 1, 39], ["/app/@/4096/live/head", 30, 0]]', '2027-01-03 12:18:18.396197+00');
INSERT INTO quorate.commits VALUES ('/app', 50, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.31", 1, 69], ["/app/@/4096/live/head", 31, 0]]', '2027-01-03 12:18:18.43893+00');
INSERT INTO quorate.commits VALUES ('/app', 51, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.32", 1, 92], ["/app/@/4096/live/head", 32, 0]]', '2027-01-03 12:18:18.490362+00');
INSERT INTO quorate.commits VALUES ('/app', 52, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.33", 1, 39], ["/app/@/4096/live/head", 33, 0]]', '2027-01-03 12:18:18.6372+00');
INSERT INTO quorate.commits VALUES ('/app', 53, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.34", 1, 69], ["/app/@/4096/live/head", 34, 0]]', '2027-01-03 12:18:18.703795+00');
INSERT INTO quorate.commits VALUES ('/app', 54, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.35", 1, 92], ["/app/@/4096/live/head", 35, 0]]', '2027-01-03 12:18:18.737829+00');
INSERT INTO quorate.commits VALUES ('/app', 55, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 5, 38]]', '2027-01-03 12:18:18.808585+00');
INSERT INTO quorate.commits VALUES ('/app', 56, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.36", 1, 39], ["/app/@/4096/live/head", 36, 0]]', '2027-01-03 12:18:18.902778+00');
INSERT INTO quorate.commits VALUES ('/app', 57, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.37", 1, 69], ["/app/@/4096/live/head", 37, 0]]', '2027-01-03 12:18:18.937795+00');
INSERT INTO quorate.commits VALUES ('/app', 58, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.38", 1, 92], ["/app/@/4096/live/head", 38, 0]]', '2027-01-03 12:18:18.974716+00');
INSERT INTO quorate.commits VALUES ('/app', 59, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.39", 1, 39], ["/app/@/4096/live/head", 39, 0]]', '2027-01-03 12:18:19.126826+00');
INSERT INTO quorate.commits VALUES ('/app', 60, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.40", 1, 217], ["/app/@/4096/live/head", 40, 0]]', '2027-01-03 12:18:19.627272+00');
INSERT INTO quorate.commits VALUES ('/app', 61, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.41", 1, 87], ["/app/@/4096/live/head", 41, 0]]', '2027-01-03 12:18:20.011739+00');
INSERT INTO quorate.commits VALUES ('/app', 62, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 6, 38]]', '2027-01-03 12:18:20.069211+00');
INSERT INTO quorate.commits VALUES ('/app', 63, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.42", 1, 340], ["/app/@/4096/live/head", 42, 0]]', '2027-01-03 12:18:20.134856+00');
INSERT INTO quorate.commits VALUES ('/app', 64, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.43", 1, 336], ["/app/@/4096/live/head", 43, 0]]', '2027-01-03 12:18:20.516065+00');
INSERT INTO quorate.commits VALUES ('/app', 65, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 7, 38]]', '2027-01-03 12:18:21.1786+00');
INSERT INTO quorate.commits VALUES ('/app', 66, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.44", 1, 94], ["/app/@/4096/live/head", 44, 0]]', '2027-01-03 12:18:22.518248+00');
INSERT INTO quorate.commits VALUES ('/app', 67, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.45", 1, 81], ["/app/@/4096/live/head", 45, 0]]', '2027-01-03 12:18:22.752749+00');
INSERT INTO quorate.commits VALUES ('/app', 68, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.46", 1, 70], ["/app/@/4096/live/head", 46, 0]]', '2027-01-03 12:18:22.795379+00');
INSERT INTO quorate.commits VALUES ('/app', 69, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.47", 1, 94], ["/app/@/4096/live/head", 47, 0]]', '2027-01-03 12:18:22.870797+00');
INSERT INTO quorate.commits VALUES ('/app', 70, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.48", 1, 115], ["/app/@/4096/live/head", 48, 0]]', '2027-01-03 12:18:22.945161+00');
INSERT INTO quorate.commits VALUES ('/app', 71, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.49", 1, 68], ["/app/@/4096/live/head", 49, 0]]', '2027-01-03 12:18:23.050697+00');
INSERT INTO quorate.commits VALUES ('/app', 72, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.50", 1, 70], ["/app/@/4096/live/head", 50, 0]]', '2027-01-03 12:18:23.375153+00');
INSERT INTO quorate.commits VALUES ('/app', 73, 'k1zylPsFs3wF', '[["/app/@/4096/live/log/6DizG0K_IX6hAeME.3.51", 1, 108], ["/app/@/4096/live/head", 51, 0]]', '2027-01-03 12:18:23.409019+00');
INSERT INTO quorate.commits VALUES ('/app', 74, 'k1zylPsFs3wF', '[["/app/@/4096/live/mark", 8, 38]]', '2027-01-03 12:18:23.627841+00');
INSERT INTO quorate.commits VALUES ('/app', 75, 'k1zylPsFs3wF', '[]', '2027-01-03 12:18:23.660178+00');
INSERT INTO quorate.commits VALUES ('/app', 76, '-Kt7WjCoSsrz', '[["/app/@/instances/xWOmYyiq8GPBqJsf", 1, 171]]', '2027-01-03 12:18:28.595939+00');
INSERT INTO quorate.commits VALUES ('/app', 77, '-Kt7WjCoSsrz', '[["/app/@/instances/xWOmYyiq8GPBqJsf", 2, 294]]', '2027-01-03 12:18:29.442655+00');
INSERT INTO quorate.commits VALUES ('/app', 78, '-Kt7WjCoSsrz', '[["/app/@/instances/xWOmYyiq8GPBqJsf", 3, 317]]', '2027-01-03 12:18:29.495137+00');
INSERT INTO quorate.commits VALUES ('/app', 79, '-Kt7WjCoSsrz', '[["/app/@/instances/xWOmYyiq8GPBqJsf", 4, 317]]', '2027-01-03 12:18:32.380689+00');
INSERT INTO quorate.commits VALUES ('/app', 80, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.1", 1, 81], ["/app/@/4096/live/head", 52, 0]]', '2027-01-03 12:18:32.450402+00');
INSERT INTO quorate.commits VALUES ('/app', 81, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.2", 1, 68], ["/app/@/4096/live/head", 53, 0]]', '2027-01-03 12:18:32.608606+00');
INSERT INTO quorate.commits VALUES ('/app', 82, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.3", 1, 67], ["/app/@/4096/live/head", 54, 0]]', '2027-01-03 12:18:32.748928+00');
INSERT INTO quorate.commits VALUES ('/app', 83, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.4", 1, 985], ["/app/@/4096/live/head", 55, 0]]', '2027-01-03 12:18:33.035912+00');
INSERT INTO quorate.commits VALUES ('/app', 84, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.5", 1, 947], ["/app/@/4096/live/head", 56, 0]]', '2027-01-03 12:18:33.1402+00');
INSERT INTO quorate.commits VALUES ('/app', 85, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.6", 1, 89], ["/app/@/4096/live/head", 57, 0]]', '2027-01-03 12:18:33.206771+00');
INSERT INTO quorate.commits VALUES ('/app', 86, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.7", 1, 198], ["/app/@/4096/live/head", 58, 0]]', '2027-01-03 12:18:33.250787+00');
INSERT INTO quorate.commits VALUES ('/app', 87, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.8", 1, 39], ["/app/@/4096/live/head", 59, 0]]', '2027-01-03 12:18:33.406763+00');
INSERT INTO quorate.commits VALUES ('/app', 88, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.9", 1, 85], ["/app/@/4096/live/head", 60, 0]]', '2027-01-03 12:18:33.495368+00');
INSERT INTO quorate.commits VALUES ('/app', 89, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.10", 1, 176], ["/app/@/4096/live/head", 61, 0]]', '2027-01-03 12:18:33.555096+00');
INSERT INTO quorate.commits VALUES ('/app', 90, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 9, 38]]', '2027-01-03 12:18:33.618337+00');
INSERT INTO quorate.commits VALUES ('/app', 91, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.11", 1, 39], ["/app/@/4096/live/head", 62, 0]]', '2027-01-03 12:18:33.694869+00');
INSERT INTO quorate.commits VALUES ('/app', 92, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.12", 1, 81], ["/app/@/4096/live/head", 63, 0]]', '2027-01-03 12:18:33.727983+00');
INSERT INTO quorate.commits VALUES ('/app', 93, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.13", 1, 154], ["/app/@/4096/live/head", 64, 0]]', '2027-01-03 12:18:33.768821+00');
INSERT INTO quorate.commits VALUES ('/app', 94, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.14", 1, 39], ["/app/@/4096/live/head", 65, 0]]', '2027-01-03 12:18:33.94224+00');
INSERT INTO quorate.commits VALUES ('/app', 95, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.15", 1, 81], ["/app/@/4096/live/head", 66, 0]]', '2027-01-03 12:18:34.049848+00');
INSERT INTO quorate.commits VALUES ('/app', 96, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.16", 1, 154], ["/app/@/4096/live/head", 67, 0]]', '2027-01-03 12:18:34.11881+00');
INSERT INTO quorate.commits VALUES ('/app', 97, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.17", 1, 39], ["/app/@/4096/live/head", 68, 0]]', '2027-01-03 12:18:34.270081+00');
INSERT INTO quorate.commits VALUES ('/app', 98, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.18", 1, 81], ["/app/@/4096/live/head", 69, 0]]', '2027-01-03 12:18:34.410737+00');
INSERT INTO quorate.commits VALUES ('/app', 99, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.19", 1, 154], ["/app/@/4096/live/head", 70, 0]]', '2027-01-03 12:18:34.444973+00');
INSERT INTO quorate.commits VALUES ('/app', 100, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.20", 1, 39], ["/app/@/4096/live/head", 71, 0]]', '2027-01-03 12:18:34.60845+00');
INSERT INTO quorate.commits VALUES ('/app', 101, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.21", 1, 77], ["/app/@/4096/live/head", 72, 0]]', '2027-01-03 12:18:34.678791+00');
INSERT INTO quorate.commits VALUES ('/app', 102, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.22", 1, 132], ["/app/@/4096/live/head", 73, 0]]', '2027-01-03 12:18:34.720427+00');
INSERT INTO quorate.commits VALUES ('/app', 103, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 10, 38]]', '2027-01-03 12:18:34.858734+00');
INSERT INTO quorate.commits VALUES ('/app', 104, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.23", 1, 39], ["/app/@/4096/live/head", 74, 0]]', '2027-01-03 12:18:34.902717+00');
INSERT INTO quorate.commits VALUES ('/app', 105, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.24", 1, 73], ["/app/@/4096/live/head", 75, 0]]', '2027-01-03 12:18:34.968758+00');
INSERT INTO quorate.commits VALUES ('/app', 106, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.25", 1, 110], ["/app/@/4096/live/head", 76, 0]]', '2027-01-03 12:18:35.082759+00');
INSERT INTO quorate.commits VALUES ('/app', 107, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.26", 1, 39], ["/app/@/4096/live/head", 77, 0]]', '2027-01-03 12:18:35.17475+00');
INSERT INTO quorate.commits VALUES ('/app', 108, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.27", 1, 69], ["/app/@/4096/live/head", 78, 0]]', '2027-01-03 12:18:35.231668+00');
INSERT INTO quorate.commits VALUES ('/app', 109, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.28", 1, 88], ["/app/@/4096/live/head", 79, 0]]', '2027-01-03 12:18:35.286706+00');
INSERT INTO quorate.commits VALUES ('/app', 110, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.29", 1, 39], ["/app/@/4096/live/head", 80, 0]]', '2027-01-03 12:18:35.436788+00');
INSERT INTO quorate.commits VALUES ('/app', 111, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.30", 1, 69], ["/app/@/4096/live/head", 81, 0]]', '2027-01-03 12:18:35.496097+00');
INSERT INTO quorate.commits VALUES ('/app', 112, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.31", 1, 88], ["/app/@/4096/live/head", 82, 0]]', '2027-01-03 12:18:35.578698+00');
INSERT INTO quorate.commits VALUES ('/app', 113, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.32", 1, 39], ["/app/@/4096/live/head", 83, 0]]', '2027-01-03 12:18:35.790922+00');
INSERT INTO quorate.commits VALUES ('/app', 114, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.33", 1, 39], ["/app/@/4096/live/head", 84, 0]]', '2027-01-03 12:18:35.888647+00');
INSERT INTO quorate.commits VALUES ('/app', 115, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 11, 38]]', '2027-01-03 12:18:36.01076+00');
INSERT INTO quorate.commits VALUES ('/app', 116, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.34", 1, 69], ["/app/@/4096/live/head", 85, 0]]', '2027-01-03 12:18:36.02983+00');
INSERT INTO quorate.commits VALUES ('/app', 117, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.35", 1, 88], ["/app/@/4096/live/head", 86, 0]]', '2027-01-03 12:18:36.094726+00');
INSERT INTO quorate.commits VALUES ('/app', 118, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.36", 1, 39], ["/app/@/4096/live/head", 87, 0]]', '2027-01-03 12:18:36.242777+00');
INSERT INTO quorate.commits VALUES ('/app', 119, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.37", 1, 69], ["/app/@/4096/live/head", 88, 0]]', '2027-01-03 12:18:36.308651+00');
INSERT INTO quorate.commits VALUES ('/app', 120, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.38", 1, 88], ["/app/@/4096/live/head", 89, 0]]', '2027-01-03 12:18:36.37207+00');
INSERT INTO quorate.commits VALUES ('/app', 121, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.39", 1, 39], ["/app/@/4096/live/head", 90, 0]]', '2027-01-03 12:18:36.522737+00');
INSERT INTO quorate.commits VALUES ('/app', 122, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 12, 38]]', '2027-01-03 12:18:37.09473+00');
INSERT INTO quorate.commits VALUES ('/app', 123, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.40", 1, 202], ["/app/@/4096/live/head", 91, 0]]', '2027-01-03 12:18:37.15693+00');
INSERT INTO quorate.commits VALUES ('/app', 124, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.41", 1, 82], ["/app/@/4096/live/head", 92, 0]]', '2027-01-03 12:18:37.474883+00');
INSERT INTO quorate.commits VALUES ('/app', 125, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.42", 1, 315], ["/app/@/4096/live/head", 93, 0]]', '2027-01-03 12:18:37.510876+00');
INSERT INTO quorate.commits VALUES ('/app', 126, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.43", 1, 311], ["/app/@/4096/live/head", 94, 0]]', '2027-01-03 12:18:38.266243+00');
INSERT INTO quorate.commits VALUES ('/app', 127, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 13, 38]]', '2027-01-03 12:18:38.429496+00');
INSERT INTO quorate.commits VALUES ('/app', 128, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.44", 1, 89], ["/app/@/4096/live/head", 95, 0]]', '2027-01-03 12:18:40.396164+00');
INSERT INTO quorate.commits VALUES ('/app', 129, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.45", 1, 81], ["/app/@/4096/live/head", 96, 0]]', '2027-01-03 12:18:40.543654+00');
INSERT INTO quorate.commits VALUES ('/app', 130, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.46", 1, 70], ["/app/@/4096/live/head", 97, 0]]', '2027-01-03 12:18:40.632606+00');
INSERT INTO quorate.commits VALUES ('/app', 131, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.47", 1, 90], ["/app/@/4096/live/head", 98, 0]]', '2027-01-03 12:18:40.716382+00');
INSERT INTO quorate.commits VALUES ('/app', 132, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.48", 1, 112], ["/app/@/4096/live/head", 99, 0]]', '2027-01-03 12:18:40.850814+00');
INSERT INTO quorate.commits VALUES ('/app', 133, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.49", 1, 69], ["/app/@/4096/live/head", 100, 0]]', '2027-01-03 12:18:40.934784+00');
INSERT INTO quorate.commits VALUES ('/app', 134, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.50", 1, 70], ["/app/@/4096/live/head", 101, 0]]', '2027-01-03 12:18:41.357514+00');
INSERT INTO quorate.commits VALUES ('/app', 135, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.51", 1, 99], ["/app/@/4096/live/head", 102, 0]]', '2027-01-03 12:18:41.590703+00');
INSERT INTO quorate.commits VALUES ('/app', 136, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 14, 39]]', '2027-01-03 12:18:41.590703+00');
INSERT INTO quorate.commits VALUES ('/app', 137, '-Kt7WjCoSsrz', '[["/app/@/4096/live/mark", 15, 39]]', '2027-01-03 12:18:41.858785+00');
INSERT INTO quorate.commits VALUES ('/app', 138, '-Kt7WjCoSsrz', '[["/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.52", 1, 39], ["/app/@/4096/live/head", 103, 0]]', '2027-01-03 12:18:41.896564+00');
INSERT INTO quorate.commits VALUES ('/app', 139, '-Kt7WjCoSsrz', '[]', '2027-01-03 12:18:41.896564+00');
INSERT INTO quorate.keys VALUES ('@rows/1', 0, 0, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/id', 2, 1, NULL, '\x7b22666f726d6174223a322c2265746364436c7573746572223a2231222c226964223a22594678416d315444394b5766345a6d6c222c22636f756e7446726f6d223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/gate', 3, 1, NULL, '\x7b22666972737456657273696f6e223a302c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/log/6DizG0K_IX6hAeME.1.1', 8, 1, NULL, '\x9192cb427a2d656111f000c43c0a05079293b071756f726174652d7365727669636573b071756f726174652d7365727669636573019901a472616674c093a161a162a16390c0c0c305');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/head', 8, 1, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.2.1', 13, 1, NULL, '\x9192cb427a2d6561342000c42703929802a472616674c093a161a162a16390a16207c3b03644697a47304b5f4958366841654d45');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/gate', 13, 3, NULL, '\x7b22666972737456657273696f6e223a312c227374617465223a226f70656e227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.2', 16, 1, NULL, '\x9192cb427a2d65613d3000c4460b4270000000000000406f400000000000427a2d65613d3000010a050293c0d92436643166303131342d303862642d343763642d613230302d393537316632373734633736c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/chunks/0000000000000014/0000000000000000', 17, 1, NULL, '\x000000499e0607010000c3c40594009090909802a472616674c093a161a162a16390a16207c30192ce50d0da97ce4b118424b062306638313762656332623539313332c0930000c292cd1000900000000c92a87265766973696f6e91000000002f92ad686973746f72794c696d6974739182aa6368616e6765734d6178ce000186a0a862797465734d6178ce0200000000000000');
INSERT INTO quorate.keys VALUES ('/app/@/4096/writers', 18, 1, NULL, '\x7b226166746572223a302c227468726f756768223a31332c226c617374223a5b5b223644697a47304b5f4958366841654d452e33222c31365d2c5b223644697a47304b5f4958366841654d452e32222c31335d5d7d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/snapshot', 18, 1, NULL, '\x5b7b22636c61696d223a31342c2273697a654279746573223a3134382c22736861323536223a2233326564613833623066323264303263386463306532326563343531356235623637663331363639393336336632363265316165376639363366653263363933222c22706c616365223a7b226b6579223a222f6170702f402f343039362f6c6976652f6c6f672f3644697a47304b5f4958366841654d452e322e31222c227265766973696f6e223a31332c22636f756e74223a317d7d5d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/saving', 18, 3, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.3', 19, 1, NULL, '\x9192cb427a2d65614a0000c4370b42700000000000004074200000000000427a2d656149f00001013ff00000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.4', 20, 1, NULL, '\x9192cb427a2d6561527000c4360b4270000000000000407ca00000000000427a2d656152700001013ff000000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/0/live/mark', 21, 2, NULL, '\x7b22636f756e74223a312c2268617368223a2237323439323233376532373534393033227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.5', 22, 1, NULL, '\x9192cb427a2d6561677000c503e40b42700000000000004086200000000000427a2d656167700001013ff0000000000000400800000000000040080000000000009292329196b1736e617073686f742d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8092329596b1736e617073686f742d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b2736e617073686f742d6c6f73742d31312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098b0736e617073686f742d6c6f73742d3131d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.6', 23, 1, NULL, '\x9192cb427a2d6561713000c503e10b42700000000000004088580000000000427a2d656171300001013ff0000000000000401000000000000040100000000000009192329696b1736e617073686f742d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b1736e617073686f742d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098af736e617073686f742d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b2736e617073686f742d6c6f73742d31312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098b0736e617073686f742d6c6f73742d3131d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.7', 24, 1, NULL, '\x9192cb427a2d6561764000c44c0b4270000000000000408ae00000000000427a2d656176400001013ff000000000000040140000000000004014000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.8', 25, 1, NULL, '\x9192cb427a2d65617b0000c4d10b4270000000000000408d400000000000427a2d65617b000001013ff0000000000000401800000000000040180000000000009699410d90090991af736e617073686f742d6c6f73742d319063c399410e90090991af736e617073686f742d6c6f73742d329063c399410f90090991af736e617073686f742d6c6f73742d359063c399411090090991af736e617073686f742d6c6f73742d369063c399411190090991af736e617073686f742d6c6f73742d379063c399411290090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.9', 26, 1, NULL, '\x9192cb427a2d656184c000c41a0b42700000000000004091100000000000427a2d656184c00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.10', 27, 1, NULL, '\x9192cb427a2d6561919000c4480b42700000000000004093340000000000427a2d656191900001013ff0000000000000401c000000000000401c000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.11', 29, 1, NULL, '\x9192cb427a2d65619a4000c4b70b42700000000000004095600000000000427a2d65619a400001013ff0000000000000402000000000000040200000000000009599411f90090991af736e617073686f742d6c6f73742d329063c399412090090991af736e617073686f742d6c6f73742d359063c399412190090991af736e617073686f742d6c6f73742d369063c399412290090991af736e617073686f742d6c6f73742d379063c399412390090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.12', 30, 1, NULL, '\x9192cb427a2d6561a57000c41a0b42700000000000004098240000000000427a2d6561a5700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.13', 31, 1, NULL, '\x9192cb427a2d6561ab3000c4440b42700000000000004099940000000000427a2d6561ab300001013ff000000000000040220000000000004022000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.14', 32, 1, NULL, '\x9192cb427a2d6561b0e000c49d0b4270000000000000409b000000000000427a2d6561b0e00001013ff0000000000000402400000000000040240000000000009499412e90090991af736e617073686f742d6c6f73742d359063c399412f90090991af736e617073686f742d6c6f73742d369063c399413090090991af736e617073686f742d6c6f73742d379063c399413190090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.15', 33, 1, NULL, '\x9192cb427a2d6561b88000c41a0b4270000000000000409ce80000000000427a2d6561b8800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.16', 34, 1, NULL, '\x9192cb427a2d6561bc3000c4440b4270000000000000409dd40000000000427a2d6561bc200001013ff000000000000040260000000000004026000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.17', 35, 1, NULL, '\x9192cb427a2d6561bf4000c49d0b4270000000000000409e980000000000427a2d6561bf400001013ff0000000000000402800000000000040280000000000009499413a90090991af736e617073686f742d6c6f73742d359063c399413b90090991af736e617073686f742d6c6f73742d369063c399413c90090991af736e617073686f742d6c6f73742d379063c399413d90090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.18', 36, 1, NULL, '\x9192cb427a2d6561c8e000c41a0b427000000000000040a07e0000000000427a2d6561c8d00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.19', 37, 1, NULL, '\x9192cb427a2d6561cc1000c4440b427000000000000040a0e40000000000427a2d6561cc000001013ff0000000000000402a000000000000402a000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.20', 38, 1, NULL, '\x9192cb427a2d6561ce1000c49d0b427000000000000040a1260000000000427a2d6561ce100001013ff0000000000000402c000000000000402c0000000000009499414690090991af736e617073686f742d6c6f73742d359063c399414790090991af736e617073686f742d6c6f73742d369063c399414890090991af736e617073686f742d6c6f73742d379063c399414990090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.38', 120, 1, NULL, '\x9192cb427a2d65666d3000c44b0b427000000000000040c2948000000000427a2d65666d300001014008000000000000403a000000000000403a000000000000919941cce190090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.39', 121, 1, NULL, '\x9192cb427a2d6566764000c41a0b427000000000000040c2dd8000000000427a2d656676400001');
INSERT INTO quorate.keys VALUES ('@rows/-1', 0, 1798978720586, NULL, '\x');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.21', 40, 1, NULL, '\x9192cb427a2d6561da1000c41a0b427000000000000040a2a60000000000427a2d6561da100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.22', 41, 1, NULL, '\x9192cb427a2d6561de1000c4400b427000000000000040a3260000000000427a2d6561de100001013ff0000000000000402e000000000000402e000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.23', 42, 1, NULL, '\x9192cb427a2d6561df4000c4830b427000000000000040a34c0000000000427a2d6561df400001013ff0000000000000403000000000000040300000000000009399415290090991af736e617073686f742d6c6f73742d369063c399415390090991af736e617073686f742d6c6f73742d379063c399415490090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.24', 43, 1, NULL, '\x9192cb427a2d6561ea9000c41a0b427000000000000040a4b60000000000427a2d6561ea900001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.25', 44, 1, NULL, '\x9192cb427a2d6561ed7000c43c0b427000000000000040a5100000000000427a2d6561ed700001013ff000000000000040310000000000004031000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.26', 45, 1, NULL, '\x9192cb427a2d6561ef6000c4690b427000000000000040a5500000000000427a2d6561ef600001013ff0000000000000403200000000000040320000000000009299415b90090991af736e617073686f742d6c6f73742d379063c399415c90090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.27', 46, 1, NULL, '\x9192cb427a2d6561fa1000c41a0b427000000000000040a6a60000000000427a2d6561fa100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.28', 47, 1, NULL, '\x9192cb427a2d6561fd0000c4380b427000000000000040a7040000000000427a2d6561fd000001013ff000000000000040330000000000004033000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.29', 48, 1, NULL, '\x9192cb427a2d6561ff7000c44f0b427000000000000040a7520000000000427a2d6561ff700001013ff0000000000000403400000000000040340000000000009199416190090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.30', 49, 1, NULL, '\x9192cb427a2d656209b000c41a0b427000000000000040a89a0000000000427a2d656209b00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.31', 50, 1, NULL, '\x9192cb427a2d65620c4000c4380b427000000000000040a8ec0000000000427a2d65620c400001013ff000000000000040350000000000004035000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.32', 51, 1, NULL, '\x9192cb427a2d65620e3000c44f0b427000000000000040a92a0000000000427a2d65620e300001013ff0000000000000403600000000000040360000000000009199416490090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.33', 52, 1, NULL, '\x9192cb427a2d656218c000c41a0b427000000000000040aa7c0000000000427a2d656218c00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.34', 53, 1, NULL, '\x9192cb427a2d65621c3000c4380b427000000000000040aaea0000000000427a2d65621c300001013ff000000000000040370000000000004037000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.35', 54, 1, NULL, '\x9192cb427a2d65621f0000c44f0b427000000000000040ab440000000000427a2d65621f000001013ff0000000000000403800000000000040380000000000009199416790090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.36', 56, 1, NULL, '\x9192cb427a2d6562293000c41a0b427000000000000040ac8a0000000000427a2d656229300001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.37', 57, 1, NULL, '\x9192cb427a2d65622a9000c4380b427000000000000040acb60000000000427a2d65622a900001013ff000000000000040390000000000004039000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.38', 58, 1, NULL, '\x9192cb427a2d65622da000c44f0b427000000000000040ad180000000000427a2d65622da00001013ff0000000000000403a000000000000403a0000000000009199416a90090991b0736e617073686f742d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.39', 59, 1, NULL, '\x9192cb427a2d6562372000c41a0b427000000000000040ae480000000000427a2d656237200001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.40', 60, 1, NULL, '\x9192cb427a2d6562565000c4cc0b427000000000000040b01e0000000000427a2d656256500001013ff0000000000000403b000000000000403b00000000000091943fb1736e617073686f742d6d79656531316d7a91019196b3736e617073686f742d6d79656531316d7a2d31a761776169746564a672657475726e00cb427a2d68d130b00098b0736e617073686f742d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.41', 61, 1, NULL, '\x9192cb427a2d65626d1000c44a0b427000000000000040b1180000000000427a2d65626d100001013ff0000000000000403c000000000000403c00000000000091943fb1736e617073686f742d6d79656531316d7a9090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.42', 63, 1, NULL, '\x9192cb427a2d6562733000c501460b427000000000000040b1340000000000427a2d656273300001013ff0000000000000403d000000000000403c00000000000091943fb1736e617073686f742d6d79656531316d7a9202039296b3736e617073686f742d6d79656531316d7a2d32a761776169746564a672657475726e00cb4292045e2d55980098b0736e617073686f742d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b3736e617073686f742d6d79656531316d7a2d33a761776169746564a672657475726e000098b0736e617073686f742d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.43', 64, 1, NULL, '\x9192cb427a2d65628d6000c501420b427000000000000040b22e0000000000427a2d65628d600001013ff0000000000000403e000000000000403e00000000000091943fb1736e617073686f742d6d79656531316d7a9204059296b3736e617073686f742d6d79656531316d7a2d34a761776169746564a672657475726e000098b2736e617073686f742d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096b3736e617073686f742d6d79656531316d7a2d35a761776169746564a672657475726e000098b2736e617073686f742d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.51', 73, 1, NULL, '\x9192cb427a2d6563430000c45f0b427000000000000040b6090000000000427a2d656343000001013ff0000000000000404200000000000040420000000000009199417490090992b0736e617073686f742d72756e6e696e67af736e617073686f742d6c6f73742d369063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.44', 66, 1, NULL, '\x9192cb427a2d656308a000c4510b427000000000000040b3280000000000427a2d656308900001013ff0000000000000403f000000000000403f000000000000919334b3736e617073686f742d6d79656531316d7a2d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.45', 67, 1, NULL, '\x9192cb427a2d656318b000c4440b427000000000000040b3cb0000000000427a2d656318b000010293c0d92437336437623830392d393238302d343364662d616464322d386261303730656362383164c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.46', 68, 1, NULL, '\x9192cb427a2d65631ca000c4390b427000000000000040b40a0000000000427a2d65631ca000010140000000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.47', 69, 1, NULL, '\x9192cb427a2d656320b000c4510b427000000000000040b44b0000000000427a2d656320b00001013ff0000000000000404000000000000040400000000000009199417290646491b2736e617073686f742d636f6d706c657465649001c2');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.48', 70, 1, NULL, '\x9192cb427a2d6563252000c4660b427000000000000040b4920000000000427a2d656325200001013ff00000000000004040800000000000404080000000000091994172919473000193a8636f6d706c657465a5302e362e3090646491b2736e617073686f742d636f6d706c657465649001c2');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.49', 71, 1, NULL, '\x9192cb427a2d65632c1000c4370b427000000000000040b5010000000000427a2d65632c100001013ff00000000000004041000000000000404100000000000091920572');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/6DizG0K_IX6hAeME.3.50', 72, 1, NULL, '\x9192cb427a2d656340c000c4390b427000000000000040b5fb0000000000427a2d656340c00001013ff000000000000040418000000000004041800000000000919203cd07d0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.40', 123, 1, NULL, '\x9192cb427a2d65669e3000c4bd0b427000000000000040c35a8000000000427a2d65669da00001014008000000000000403b000000000000403b00000000000091943fac6c6f672d6d7965653166317a91019196ae6c6f672d6d7965653166317a2d31a761776169746564a672657475726e00cb427a2d68d56f700098ab6c6f672d64656c61796564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.1', 80, 1, NULL, '\x9192cb427a2d6565727000c4440b427000000000000040b69e0000000000427a2d6565727000010293c0d92432393333306233302d623431332d343765352d383431302d343633353262343263376465c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.2', 81, 1, NULL, '\x9192cb427a2d65657dd000c4370b427000000000000040b7350000000000427a2d65657dd000010140080000000000003ff00000000000003ff000000000000091920bc0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.3', 82, 1, NULL, '\x9192cb427a2d65658a5000c4360b427000000000000040b7cf0000000000427a2d65658a50000101400800000000000040000000000000004000000000000000919117');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.41', 124, 1, NULL, '\x9192cb427a2d6566ae0000c4450b427000000000000040c3b50000000000427a2d6566ae000001014008000000000000403c000000000000403c00000000000091943fac6c6f672d6d7965653166317a9090');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.42', 125, 1, NULL, '\x9192cb427a2d6566b41000c5012d0b427000000000000040c3dd8000000000427a2d6566b4000001014008000000000000403d000000000000403d00000000000091943fac6c6f672d6d7965653166317a9202039296ae6c6f672d6d7965653166317a2d32a761776169746564a672657475726e00cb4292045e2e673c0098ab6c6f672d64697374616e74d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ae6c6f672d6d7965653166317a2d33a761776169746564a672657475726e000098ab6c6f672d72756e6e696e67d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.4', 83, 1, NULL, '\x9292cb427a2d65659a8000c503a50b427000000000000040b8c90000000000427a2d65659a800001014008000000000000400800000000000040080000000000009192329696ac6c6f672d6c6f73742d312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d322d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d352d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d362d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d372d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ad6c6f672d6c6f73742d31312d61d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098ab6c6f672d6c6f73742d3131d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8092cb427a2d65659bb000c41a0b427000000000000040b8c90000000000427a2d65659bb00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.5', 84, 1, NULL, '\x9192cb427a2d6565a17000c503a50b427000000000000040b8d70000000000427a2d6565a1700001014008000000000000401000000000000040100000000000009192329696ac6c6f672d6c6f73742d312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d31d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d322d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d32d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d352d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d35d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d362d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d36d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ac6c6f672d6c6f73742d372d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098aa6c6f672d6c6f73742d37d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ad6c6f672d6c6f73742d31312d62d92c49514b636b485831486850326b536a6d3150334d414b6e767a322f4942347a70336b6f5a494b78482f58553da672657475726e000098ab6c6f672d6c6f73742d3131d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.6', 85, 1, NULL, '\x9192cb427a2d6565a70000c44c0b427000000000000040b9300000000000427a2d6565a700000101400800000000000040140000000000004014000000000000969203ccc89203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.7', 86, 1, NULL, '\x9192cb427a2d6565a9f000c4b90b427000000000000040b95f0000000000427a2d6565a9f0000101400800000000000040180000000000004018000000000000969941cc8490090991aa6c6f672d6c6f73742d319063c39941cc8590090991aa6c6f672d6c6f73742d329063c39941cc8690090991aa6c6f672d6c6f73742d359063c39941cc8790090991aa6c6f672d6c6f73742d369063c39941cc8890090991aa6c6f672d6c6f73742d379063c39941cc8990090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.8', 87, 1, NULL, '\x9192cb427a2d6565b38000c41a0b427000000000000040b9f80000000000427a2d6565b3800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.9', 88, 1, NULL, '\x9192cb427a2d6565b86000c4480b427000000000000040ba460000000000427a2d6565b8600001014008000000000000401c000000000000401c000000000000959203ccc89203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.10', 89, 1, NULL, '\x9192cb427a2d6565bcf000c4a30b427000000000000040ba8f0000000000427a2d6565bcf0000101400800000000000040200000000000004020000000000000959941cc9690090991aa6c6f672d6c6f73742d329063c39941cc9790090991aa6c6f672d6c6f73742d359063c39941cc9890090991aa6c6f672d6c6f73742d369063c39941cc9990090991aa6c6f672d6c6f73742d379063c39941cc9a90090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.11', 91, 1, NULL, '\x9192cb427a2d6565c51000c41a0b427000000000000040bb110000000000427a2d6565c5100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.12', 92, 1, NULL, '\x9192cb427a2d6565c7f000c4440b427000000000000040bb3f0000000000427a2d6565c7f0000101400800000000000040220000000000004022000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.13', 93, 1, NULL, '\x9192cb427a2d6565c9e000c48d0b427000000000000040bb5e0000000000427a2d6565c9e0000101400800000000000040240000000000004024000000000000949941cca590090991aa6c6f672d6c6f73742d359063c39941cca690090991aa6c6f672d6c6f73742d369063c39941cca790090991aa6c6f672d6c6f73742d379063c39941cca890090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.14', 94, 1, NULL, '\x9192cb427a2d6565d55000c41a0b427000000000000040bc150000000000427a2d6565d5500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.15', 95, 1, NULL, '\x9192cb427a2d6565d92000c4440b427000000000000040bc520000000000427a2d6565d920000101400800000000000040260000000000004026000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.16', 96, 1, NULL, '\x9192cb427a2d6565def000c48d0b427000000000000040bcaf0000000000427a2d6565def0000101400800000000000040280000000000004028000000000000949941ccb190090991aa6c6f672d6c6f73742d359063c39941ccb290090991aa6c6f672d6c6f73742d369063c39941ccb390090991aa6c6f672d6c6f73742d379063c39941ccb490090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.17', 97, 1, NULL, '\x9192cb427a2d6565e65000c41a0b427000000000000040bd250000000000427a2d6565e6500001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.18', 98, 1, NULL, '\x9192cb427a2d6565f1e000c4440b427000000000000040bdde0000000000427a2d6565f1e00001014008000000000000402a000000000000402a000000000000949203ccc89203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.19', 99, 1, NULL, '\x9192cb427a2d6565f4b000c48d0b427000000000000040be0b0000000000427a2d6565f4b00001014008000000000000402c000000000000402c000000000000949941ccbd90090991aa6c6f672d6c6f73742d359063c39941ccbe90090991aa6c6f672d6c6f73742d369063c39941ccbf90090991aa6c6f672d6c6f73742d379063c39941ccc090090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.20', 100, 1, NULL, '\x9192cb427a2d6565fe8000c41a0b427000000000000040bea80000000000427a2d6565fe800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.21', 101, 1, NULL, '\x9192cb427a2d6566033000c4400b427000000000000040bef30000000000427a2d656603300001014008000000000000402e000000000000402e000000000000939203ccc89203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.22', 102, 1, NULL, '\x9192cb427a2d656605c000c4770b427000000000000040bf1c0000000000427a2d656605b0000101400800000000000040300000000000004030000000000000939941ccc990090991aa6c6f672d6c6f73742d369063c39941ccca90090991aa6c6f672d6c6f73742d379063c39941cccb90090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.23', 104, 1, NULL, '\x9192cb427a2d6566102000c41a0b427000000000000040bfc20000000000427a2d656610100001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.24', 105, 1, NULL, '\x9192cb427a2d6566157000c43c0b427000000000000040c00b8000000000427a2d65661570000101400800000000000040310000000000004031000000000000929203ccc89203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.25', 106, 1, NULL, '\x9192cb427a2d6566192000c4610b427000000000000040c0290000000000427a2d65661920000101400800000000000040320000000000004032000000000000929941ccd290090991aa6c6f672d6c6f73742d379063c39941ccd390090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.26', 107, 1, NULL, '\x9192cb427a2d6566224000c41a0b427000000000000040c0720000000000427a2d656622400001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.27', 108, 1, NULL, '\x9192cb427a2d656625e000c4380b427000000000000040c08f0000000000427a2d656625e0000101400800000000000040330000000000004033000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.28', 109, 1, NULL, '\x9192cb427a2d656628b000c44b0b427000000000000040c0a58000000000427a2d656628b0000101400800000000000040340000000000004034000000000000919941ccd890090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.29', 110, 1, NULL, '\x9192cb427a2d6566327000c41a0b427000000000000040c0f38000000000427a2d656632700001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.30', 111, 1, NULL, '\x9192cb427a2d6566367000c4380b427000000000000040c1138000000000427a2d65663670000101400800000000000040350000000000004035000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.31', 112, 1, NULL, '\x9192cb427a2d656638c000c44b0b427000000000000040c1260000000000427a2d656638c0000101400800000000000040360000000000004036000000000000919941ccdb90090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.32', 113, 1, NULL, '\x9192cb427a2d656643a000c41a0b427000000000000040c17d0000000000427a2d656643a00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.33', 114, 1, NULL, '\x9192cb427a2d656648e000c41a0b427000000000000040c1a30000000000427a2d656648e00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.34', 116, 1, NULL, '\x9192cb427a2d6566567000c4380b427000000000000040c1df0000000000427a2d65665670000101400800000000000040370000000000004037000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.35', 117, 1, NULL, '\x9192cb427a2d65665bb000c44b0b427000000000000040c2088000000000427a2d65665bb0000101400800000000000040380000000000004038000000000000919941ccde90090991ab6c6f672d6c6f73742d31319063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.36', 118, 1, NULL, '\x9192cb427a2d656664a000c41a0b427000000000000040c2508000000000427a2d656664a00001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.37', 119, 1, NULL, '\x9192cb427a2d6566693000c4380b427000000000000040c2750000000000427a2d65666930000101400800000000000040390000000000004039000000000000919203ccc8');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.43', 126, 1, NULL, '\x9192cb427a2d6566e36000c501290b427000000000000040c45a8000000000427a2d6566e3600001014008000000000000403e000000000000403e00000000000091943fac6c6f672d6d7965653166317a9204059296ae6c6f672d6d7965653166317a2d34a761776169746564a672657475726e000098ad6c6f672d636f6d706c65746564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee8096ae6c6f672d6d7965653166317a2d35a761776169746564a672657475726e000098ad6c6f672d63616e63656c6c6564d9337061636b616765732f73657276696365732f746573742f73746f7265642d646174612f72656c656173652d7461736b2e6d6a73000364cd271000ce0036ee80');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.44', 128, 1, NULL, '\x9192cb427a2d656768b000c44c0b427000000000000040c4d78000000000427a2d656768b00001014008000000000000403f000000000000403f000000000000919334ae6c6f672d6d7965653166317a2d35a663616e63656c');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.45', 129, 1, NULL, '\x9192cb427a2d6567708000c4440b427000000000000040c5038000000000427a2d6567708000010293c0d92462366439306130632d346639382d343935382d626666382d646262343130663430666664c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.46', 130, 1, NULL, '\x9192cb427a2d6567773000c4390b427000000000000040c5388000000000427a2d6567773000010140100000000000003ff00000000000003ff0000000000000919203cd1388');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.47', 131, 1, NULL, '\x9192cb427a2d65677c7000c44d0b427000000000000040c5628000000000427a2d65677c70000101400800000000000040400000000000004040000000000000919941cce990646491ad6c6f672d636f6d706c657465649001c2');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.48', 132, 1, NULL, '\x9192cb427a2d6567841000c4630b427000000000000040c5a00000000000427a2d65678410000101400800000000000040408000000000004040800000000000919941cce99194ccea000193a8636f6d706c657465a5302e362e3090646491ad6c6f672d636f6d706c657465649001c2');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.49', 133, 1, NULL, '\x9192cb427a2d6567880000c4380b427000000000000040c5bf8000000000427a2d65678800000101400800000000000040410000000000004041000000000000919205cce9');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.50', 134, 1, NULL, '\x9192cb427a2d6567a4c000c4390b427000000000000040c63c8000000000427a2d6567a4c0000101400800000000000040418000000000004041800000000000919203cd07d0');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.51', 135, 1, NULL, '\x9192cb427a2d6567ad5000c4560b427000000000000040c64f0000000000427a2d6567ad50000101400800000000000040420000000000004042000000000000919941cceb90090992ab6c6f672d72756e6e696e67aa6c6f672d6c6f73742d369063c3');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/mark', 137, 15, NULL, '\x7b22636f756e74223a3130322c2268617368223a2237303636376639366361336639313534227d');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/log/xWOmYyiq8GPBqJsf.1.52', 138, 1, NULL, '\x9192cb427a2d6567c48000c41a0b427000000000000040c6cc0000000000427a2d6567c4800001');
INSERT INTO quorate.keys VALUES ('/app/@/4096/live/head', 138, 103, NULL, '\x');
INSERT INTO quorate.prefixes VALUES ('@rows/1', '{"keys": "7726554512788828600/5/16385/734", "commits": "7726554512788828600/5/16392/734", "prefixes": "7726554512788828600/5/16400/734", "actor_jobs": "7726554512788828600/5/16501/734", "actor_keys": "7726554512788828600/5/16437/734", "actor_kinds": "7726554512788828600/5/16413/734", "actor_lanes": "7726554512788828600/5/16482/734", "actor_wakes": "7726554512788828600/5/16445/734", "actor_states": "7726554512788828600/5/16430/734", "actor_commits": "7726554512788828600/5/16516/734", "actor_entries": "7726554512788828600/5/16463/734", "actor_defaults": "7726554512788828600/5/16423/734", "actor_messages": "7726554512788828600/5/16471/734", "actor_outboxes": "7726554512788828600/5/16491/734", "actor_collections": "7726554512788828600/5/16454/734"}');
INSERT INTO quorate.prefixes VALUES ('/app', '{"breaks": [], "process": "1798978676.729147/5/16385/16400", "timeline": "7726554512788828600/00000001/5/16385/16400"}');
INSERT INTO quorate.prefixes VALUES ('@rows/-1', '1798978720586');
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
