-- An inbox with entries of format 1, and routines of revision 1. Never change this file.
BEGIN ISOLATION LEVEL READ COMMITTED;
DO $install$
DECLARE entry record; known oid[]; added regprocedure; caller text;
routines text := $routines$
CREATE FUNCTION "quorate_inbox".send(name text, id text, method text, args jsonb DEFAULT '[]') RETURNS uuid LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE own uuid := gen_random_uuid();
BEGIN
  IF (octet_length(method) BETWEEN 1 AND 1024 AND jsonb_typeof(args) = 'array') IS NOT TRUE THEN
    RAISE invalid_parameter_value USING MESSAGE = 'method needs a text of 1 to 1,024 bytes, and args a JSON array';
  END IF;
  IF octet_length(args::text) > 1048576 THEN
    RAISE program_limit_exceeded USING MESSAGE = 'the arguments have more than 1 MiB';
  END IF;
  IF args @? 'strict $.** ? (@.type() == "number" && @.abs() > 9007199254740991)' THEN
    RAISE numeric_value_out_of_range USING MESSAGE = 'JavaScript would round a number in the arguments. Cast it to text';
  END IF;
  IF (octet_length(name) BETWEEN 1 AND 1024 AND octet_length(id) BETWEEN 1 AND 1024) IS NOT TRUE THEN
    RAISE invalid_parameter_value USING MESSAGE = 'the name and the id need a text of 1 to 1,024 bytes';
  END IF;
  SET CONSTRAINTS "quorate_inbox".renumber DEFERRED;
  INSERT INTO "quorate_inbox".entries (key, name, id, method, args, packed) VALUES (own, name, id, method, args, NULL);
  RETURN own;
END $$;

CREATE FUNCTION "quorate_inbox".enqueue(task text, input jsonb DEFAULT NULL, options jsonb DEFAULT '{}') RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE own uuid := gen_random_uuid(); name text := task; id text := coalesce(options->>'id', own::text);
  args jsonb := jsonb_build_array(input, options);
BEGIN
  IF jsonb_typeof(options) IS DISTINCT FROM 'object' THEN
    RAISE invalid_parameter_value USING MESSAGE = 'options has to be a JSON object';
  END IF;
  IF octet_length(args::text) > 1048576 THEN
    RAISE program_limit_exceeded USING MESSAGE = 'the arguments have more than 1 MiB';
  END IF;
  IF args @? 'strict $.** ? (@.type() == "number" && @.abs() > 9007199254740991)' THEN
    RAISE numeric_value_out_of_range USING MESSAGE = 'JavaScript would round a number in the arguments. Cast it to text';
  END IF;
  IF (octet_length(name) BETWEEN 1 AND 1024 AND octet_length(id) BETWEEN 1 AND 1024) IS NOT TRUE THEN
    RAISE invalid_parameter_value USING MESSAGE = 'the name and the id need a text of 1 to 1,024 bytes';
  END IF;
  SET CONSTRAINTS "quorate_inbox".renumber DEFERRED;
  INSERT INTO "quorate_inbox".entries (key, name, id, method, args, packed) VALUES (own, name, id, NULL, args, NULL);
  RETURN id;
END $$;

-- The token proves the transaction to put, and the lock shows its end to progress.
CREATE FUNCTION "quorate_inbox".attach(token text, owner text) RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off AS $$
DECLARE tokens text := coalesce(current_setting('quorate.inbox_tokens', true), '');
BEGIN
  IF (SELECT name FROM "quorate_inbox"._owner WHERE one) IS DISTINCT FROM owner THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'another cluster has taken over the inbox quorate_inbox. '
      'Clusters that run at the same time, as in parallel tests, each need their own database or inbox.schema';
  END IF;
  IF length(tokens) >= 1000 * (length(token) + 1) THEN
    RAISE program_limit_exceeded USING MESSAGE = 'afterCommit was called 1000 times in this transaction. Reuse its result';
  END IF;
  PERFORM set_config('quorate.inbox_tokens', tokens || token || ' ', true), pg_advisory_xact_lock(hashtextextended(token, 0));
  RETURN token;
END $$;

-- The key begins with the token. The other texts are base64. A late call may have reached the transaction of another
-- request, which an error would abort, so it raises only if the caller cannot read the result.
CREATE FUNCTION "quorate_inbox".put(own text, name text, id text, method text, packed text, raises boolean) RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF strpos(coalesce(current_setting('quorate.inbox_tokens', true), ''), left(own, 24) || ' ') = 0 THEN
    IF raises THEN RAISE no_active_sql_transaction USING MESSAGE = 'the call was not made in the open transaction that afterCommit was given'; END IF;
    RETURN NULL;
  END IF;
  name := convert_from(decode(name, 'base64'), 'UTF8');
  id := convert_from(decode(id, 'base64'), 'UTF8');
  method := convert_from(decode(method, 'base64'), 'UTF8');
  IF (octet_length(name) BETWEEN 1 AND 1024 AND octet_length(id) BETWEEN 1 AND 1024) IS NOT TRUE THEN
    RAISE invalid_parameter_value USING MESSAGE = 'the name and the id need a text of 1 to 1,024 bytes';
  END IF;
  SET CONSTRAINTS "quorate_inbox".renumber DEFERRED;
  INSERT INTO "quorate_inbox".entries (key, name, id, method, args, packed) VALUES (own::uuid, name, id, method, NULL, decode(packed, 'base64'));
  RETURN own;
END $$;

-- It runs at the commit, when the transaction has all its locks, so the numbers follow the commits. If SET CONSTRAINTS has
-- fired it earlier, it queues itself again. It reads no index, which would make serializable transactions conflict.
CREATE FUNCTION "quorate_inbox".renumber() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
DECLARE context text;
BEGIN
  GET DIAGNOSTICS context = PG_CONTEXT;
  IF NEW.sent_at <> statement_timestamp() AND strpos(lower(context || left(current_query(), 4096)), 'constraints') > 0 THEN
    SET CONSTRAINTS "quorate_inbox".renumber DEFERRED;
    UPDATE "quorate_inbox".entries SET sent_at = statement_timestamp() WHERE ctid = NEW.ctid;
  ELSE
    UPDATE "quorate_inbox".entries SET number = nextval('"quorate_inbox".numbers'), sent_at = clock_timestamp() WHERE ctid = NEW.ctid;
  END IF;
  -- The transaction has changed the row by hand.
  IF NOT FOUND THEN UPDATE "quorate_inbox".entries SET number = nextval('"quorate_inbox".numbers'), sent_at = clock_timestamp() WHERE key = NEW.key; END IF;
  RETURN NULL;
END $$;

-- An outcome that comes after the next claim must not release that one.
CREATE FUNCTION "quorate_inbox".settle(done uuid[], others jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE o record;
BEGIN
  DELETE FROM "quorate_inbox".entries WHERE ctid = ANY (ARRAY(SELECT ctid FROM "quorate_inbox".entries WHERE key = ANY (done) FOR UPDATE SKIP LOCKED));
  FOR o IN SELECT * FROM jsonb_to_recordset(others)
    x (key uuid, claims int, round int, verdict text, error text, code text, details text, "isCertain" boolean)
  LOOP
    PERFORM FROM "quorate_inbox".entries WHERE key = o.key AND round = o.round AND state = 'waiting' FOR UPDATE SKIP LOCKED;
    CONTINUE WHEN NOT FOUND;
    UPDATE "quorate_inbox".entries SET state = CASE WHEN o.verdict = 'refused' OR (o.verdict = 'doubtful' AND claims = o.claims) THEN o.verdict ELSE state END,
      failures = failures + (o.verdict = 'failed')::int,
      error = coalesce(o.error, error), error_code = o.code, error_details = decode(o.details, 'base64'),
      due_at = CASE WHEN claims <> o.claims THEN due_at
        WHEN o.verdict = 'failed' THEN now() + least(2 ^ least(failures - 2, 6), 60) * interval '1 s' END,
      in_doubt_since = CASE WHEN claims <> o.claims OR NOT o."isCertain" THEN in_doubt_since END
    WHERE key = o.key;
  END LOOP;
END $$;

-- Claims the first entries of each receiver whose id follows "after". The entries behind a failing one cost nothing.
CREATE FUNCTION "quorate_inbox".claim(wanted text, after text, room int, span interval) RETURNS json LANGUAGE plpgsql AS $$
DECLARE e record; item json; items json[] := '{}'; bytes int := 0; seen int; is_open boolean;
BEGIN
  <<batches>> FOR batch IN 1..64 LOOP
    seen := 0;
    FOR e IN SELECT ctid AS place, key, id, state = 'waiting' AND (due_at > now()) IS NOT TRUE AS is_due, in_doubt_since, error
      FROM "quorate_inbox".entries WHERE number > 0 AND state <> 'refused' AND name = wanted AND id > after ORDER BY id, number LIMIT 32
    LOOP
      EXIT batches WHEN cardinality(items) >= room OR bytes > 4194304;
      seen := seen + 1;
      is_open := e.is_due AND (is_open OR e.id <> after) IS TRUE;
      after := e.id;
      CONTINUE WHEN NOT is_open;
      UPDATE "quorate_inbox".entries SET due_at = now() + span, claims = claims + 1, in_doubt_since = coalesce(in_doubt_since, now())
      WHERE ctid = (SELECT ctid FROM "quorate_inbox".entries WHERE ctid = e.place FOR UPDATE SKIP LOCKED)
      RETURNING json_build_object('key', key, 'format', format, 'id', id, 'method', method, 'args', args,
        'packed', encode(packed, 'base64'), 'claims', claims, 'failures', failures, 'round', round,
        'doubtMs', 1000 * extract(epoch FROM now() - e.in_doubt_since)) INTO item;
      is_open := FOUND AND e.error IS NULL;
      CONTINUE WHEN NOT FOUND;
      items := array_append(items, item);
      bytes := bytes + pg_column_size(item);
    END LOOP;
    IF seen < 32 THEN after := ''; EXIT; END IF;
  END LOOP;
  RETURN json_build_object('name', wanted, 'after', after, 'bytes', bytes, 'entries', items);
END $$;

-- The entries are read after the lock, so that those of a transaction which has just ended are seen.
CREATE FUNCTION "quorate_inbox".progress(token text) RETURNS json LANGUAGE plpgsql AS $$
DECLARE first uuid := token || '00000000'; last uuid := token || 'ffffffff'; e "quorate_inbox".entries;
BEGIN
  IF NOT pg_try_advisory_xact_lock_shared(hashtextextended(token, 0)) THEN RETURN '{"state": "open"}'; END IF;
  SELECT * INTO e FROM "quorate_inbox".entries WHERE key BETWEEN first AND last AND state <> 'refused' ORDER BY key LIMIT 1;
  IF NOT FOUND THEN SELECT * INTO e FROM "quorate_inbox".entries WHERE key BETWEEN first AND last ORDER BY key LIMIT 1; END IF;
  RETURN json_build_object('state', coalesce(e.state, 'gone'), 'key', e.key, 'name', e.name, 'id', e.id, 'method', e.method,
    'error', e.error, 'code', e.error_code, 'details', encode(e.error_details, 'base64'));
END $$;

CREATE FUNCTION "quorate_inbox".serve(request jsonb) RETURNS json LANGUAGE plpgsql
  SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET jit = off SET plan_cache_mode = force_generic_plan SET lock_timeout = '1s' AS $$
DECLARE began timestamptz := clock_timestamp(); claimed json; awaited json;
BEGIN
  IF (SELECT name FROM "quorate_inbox"._owner WHERE one) IS DISTINCT FROM request->>'owner' THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'another cluster has taken over the inbox quorate_inbox. '
      'Clusters that run at the same time, as in parallel tests, each need their own database or inbox.schema';
  END IF;
  PERFORM "quorate_inbox".settle(ARRAY(SELECT jsonb_array_elements_text(request->'done')::uuid), request->'others');
  SELECT coalesce(json_agg("quorate_inbox".claim(key, value, (request->>'room')::int, (request->>'claimMs')::int * interval '1 ms')), '[]')
    INTO claimed FROM jsonb_each_text(request->'cursors');
  SELECT coalesce(json_object_agg(value, "quorate_inbox".progress(value)), '{}') INTO awaited FROM jsonb_array_elements_text(request->'awaited');
  RETURN json_build_object('claimed', claimed, 'awaited', awaited, 'tookMs', 1000 * extract(epoch FROM clock_timestamp() - began));
END $$;

CREATE PROCEDURE "quorate_inbox".exchange(request jsonb, INOUT answer json) LANGUAGE plpgsql AS $$
-- Revision 1
BEGIN
  -- The role may have other defaults, and only a new transaction can change its isolation.
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  -- A claim follows the app's commit in the WAL, so nothing is passed on that a crash could still take back.
  SET LOCAL synchronous_commit = on;
  SET LOCAL client_min_messages = warning;
  answer := "quorate_inbox".serve(request);
  -- An instance that is frozen, and does not read the answer, must hold no lock.
  COMMIT;
END $$;
$routines$;
BEGIN
PERFORM pg_advisory_xact_lock(hashtext('quorate'), hashtext('quorate_inbox'));
SELECT p.* INTO entry FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
  WHERE nspname = 'quorate_inbox' AND proname = 'exchange';
IF entry.oid IS NULL THEN
IF to_regnamespace('"quorate_inbox"') IS NULL THEN CREATE SCHEMA "quorate_inbox"; END IF;
CREATE TABLE IF NOT EXISTS "quorate_inbox"._owner (one boolean PRIMARY KEY DEFAULT true CHECK (one), name text NOT NULL);
CREATE SEQUENCE "quorate_inbox".numbers;
CREATE TABLE "quorate_inbox".entries (
  key uuid PRIMARY KEY, format smallint NOT NULL DEFAULT 1, number bigint NOT NULL DEFAULT 0,
  name text COLLATE "C" NOT NULL, id text COLLATE "C" NOT NULL, method text, args jsonb, packed bytea,
  sent_at timestamptz NOT NULL DEFAULT clock_timestamp(), state text NOT NULL DEFAULT 'waiting', due_at timestamptz,
  claims int NOT NULL DEFAULT 0, failures int NOT NULL DEFAULT 0, round int NOT NULL DEFAULT 0, in_doubt_since timestamptz,
  error text, error_code text, error_details bytea
) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 5000, vacuum_index_cleanup = on);
CREATE INDEX entries_queued ON "quorate_inbox".entries (name, id, number) WHERE number > 0 AND state <> 'refused';
EXECUTE routines;
CREATE CONSTRAINT TRIGGER renumber AFTER INSERT OR UPDATE OF sent_at ON "quorate_inbox".entries DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.number = 0) EXECUTE FUNCTION "quorate_inbox".renumber();
ALTER TABLE "quorate_inbox".entries ENABLE ALWAYS TRIGGER renumber;
REVOKE ALL ON ROUTINE "quorate_inbox".send, "quorate_inbox".enqueue, "quorate_inbox".attach, "quorate_inbox".put, "quorate_inbox".renumber, "quorate_inbox".settle, "quorate_inbox".claim, "quorate_inbox".progress, "quorate_inbox".serve, "quorate_inbox".exchange FROM PUBLIC;
END IF;
IF entry.oid IS NOT NULL AND coalesce(substring(entry.prosrc FROM '-- Revision ([0-9]+)')::int, 1) < 1 THEN
  IF NOT pg_has_role(entry.proowner, 'USAGE') THEN
    RAISE insufficient_privilege USING MESSAGE = format('only the role %s may replace the routines', entry.proowner::regrole);
  END IF;
  -- A restore would fail at a routine that it has not created itself. It drops the primary keys before the routines, and
  -- creates them afterwards, so the lock keeps it away until the commit.
  IF to_regclass('"quorate_inbox".entries') IS NOT NULL THEN LOCK "quorate_inbox".entries IN ACCESS SHARE MODE; END IF;
  IF to_regclass('"quorate_inbox".entries_pkey') IS NULL THEN
    RAISE 'the schema "quorate_inbox" is incomplete, so its routines were not replaced. Finish its restore first';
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
  
END IF;
END $install$;
COMMIT;

INSERT INTO quorate_inbox._owner (name) VALUES ('memory 00000000-0000-0000-0000-000000000000');
INSERT INTO quorate_inbox.entries (key, number, name, id, method, args, packed) VALUES
  ('00000000-0000-0000-0000-000000000001', 1, 'ledger', 'a', 'add', NULL, '\x9184a26174d7ff01312d0000000000a3626967c70901001000000000000000a3736574c9000000010401a46e6f6e65d40000'),
  ('00000000-0000-0000-0000-000000000002', 2, 'ledger', 'a', 'add', '[{"from": "SQL"}]', NULL),
  ('00000000-0000-0000-0000-000000000003', 3, 'ledger', 'a', 'add', '["kept by its key"]', NULL),
  ('00000000-0000-0000-0000-000000000004', 4, 'order', 'o', 'start', NULL, '\x92c70201000781a776657273696f6e01'),
  ('00000000-0000-0000-0000-000000000005', 5, 'order', 'o', 'notify', '["paid", 8]', NULL),
  ('00000000-0000-0000-0000-000000000006', 6, 'echo', 'packed', NULL, NULL, '\x92c70201000982a572756e4174d6ff3b9aca00a87072696f7269747901'),
  ('00000000-0000-0000-0000-000000000007', 7, 'echo', 'json', NULL, '[10, {"id": "json"}]', NULL),
  ('00000000-0000-0000-0000-000000000008', 8, 'ledger', 'refused', 'add', '[11]', NULL),
  ('00000000-0000-0000-0000-000000000009', 9, 'ledger', 'doubtful', 'add', '[12]', NULL),
  ('00000000-0000-0000-0000-000000000010', 10, 'ledger', 'doubtful', 'add', '[13]', NULL);
SELECT setval('quorate_inbox.numbers', 10);
UPDATE quorate_inbox.entries SET claims = 2, round = 1, due_at = now() + interval '1 day', in_doubt_since = '2020-01-01' WHERE number = 3;
UPDATE quorate_inbox.entries SET claims = 1, state = 'refused', error = 'the ledger is closed', error_code = 'CLOSED',
  error_details = '\x9181a5746f6b656e0b' WHERE number = 8;
UPDATE quorate_inbox.entries SET claims = 2, state = 'doubtful', in_doubt_since = '2020-01-01', error = 'interrupted' WHERE number = 9;
