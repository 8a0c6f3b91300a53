/**
 * The routines for the relay of jobs. A queue skips all numbers up to the highest that it has seen, so a job gets its number
 * only after its commit, under the lock of the outbox. A sequence would lose whatever commits late.
 */
import { isLate, s } from './dialect.ts';

const jobsMax = 1_024;

const inStage = (stage: number): string => `FROM ${s}.actor_jobs j WHERE j.kind = k AND j.stage = ${stage}`;
const hasNew = `EXISTS (SELECT ${inStage(0)})`;
const jobRow = `json_build_array(j.number, encode(j.id, 'base64'), encode(j.body, 'base64'), encode(j.reply, 'base64'), j.trace)`;

export const jobs = `
-- Stores JobMoves, and returns the first number that it has given.
CREATE FUNCTION ${s}.actor_move_jobs_1(k int, moves jsonb, bytes bytea) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE box ${s}.actor_outboxes; through bigint := moves->>'relayed'; outcomes jsonb; next bigint; numbered int := 0;
BEGIN
  IF NOT EXISTS (SELECT FROM ${s}.actor_outboxes WHERE kind = k) THEN
    INSERT INTO ${s}.actor_outboxes SELECT j.made, 0, 0, k ${inStage(0)} ORDER BY j.number LIMIT 1 ON CONFLICT DO NOTHING;
  END IF;
  SELECT * INTO box FROM ${s}.actor_outboxes WHERE kind = k FOR UPDATE;
  IF NOT FOUND THEN RETURN NULL; END IF;

  IF through BETWEEN box.relayed + 1 AND box.last THEN
    WITH r AS (DELETE ${inStage(1)} AND j.number BETWEEN box.relayed + 1 AND through RETURNING j.number, j.made, j.id, j.reply, j.trace)
    INSERT INTO ${s}.actor_jobs SELECT number, made, k, 2, id, NULL, reply, trace FROM r WHERE reply IS NOT NULL;
    -- The relay is the first to know of these jobs, so it is on duty for their outcomes too.
    IF FOUND THEN box.settler := moves->>'mover'; END IF;
    box.relayed := through;
    box.mover := moves->>'mover';
  END IF;
  IF moves->'settled' <> '[]' THEN
    WITH u AS (UPDATE ${s}.actor_jobs o SET reply = NULL
      FROM jsonb_array_elements(moves->'settled') x (outcome), LATERAL (SELECT ctid, reply ${inStage(2)} AND j.number = (outcome->>'job')::bigint LIMIT 1) j
      WHERE o.ctid = j.ctid AND j.reply IS NOT NULL RETURNING outcome) SELECT jsonb_agg(outcome) INTO outcomes FROM u;
    IF outcomes IS NOT NULL THEN
      PERFORM ${s}.actor_mail_1(k, '[]', jsonb_build_object(outcomes->0->>'to', k), outcomes, bytes, (moves->>'nowMs')::bigint);
      box.settler := moves->>'settler';
    END IF;
  END IF;
  IF moves->'forgotten' <> '[]' THEN
    DELETE FROM ${s}.actor_jobs WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid ${inStage(2)} AND j.number = n::bigint AND j.reply IS NULL) FROM jsonb_array_elements_text(moves->'forgotten') n));
  END IF;
  IF (moves->>'numbers')::boolean THEN
    next := greatest(box.last, (moves->>'floor')::bigint) + 1;
    UPDATE ${s}.actor_jobs o SET stage = 1, number = next + u.n - 1
      FROM unnest(ARRAY(SELECT ctid ${inStage(0)} ORDER BY j.number LIMIT ${jobsMax})) WITH ORDINALITY u (place, n) WHERE o.ctid = u.place;
    GET DIAGNOSTICS numbered = ROW_COUNT;
    IF numbered > 0 THEN box.last := next + numbered - 1; END IF;
  END IF;
  UPDATE ${s}.actor_outboxes o SET last = box.last, relayed = box.relayed, mover = box.mover, settler = box.settler WHERE kind = k AND o <> box;
  RETURN CASE WHEN numbered > 0 THEN next END;
END $$;

-- Answers a JobsRequest.
CREATE FUNCTION ${s}.actor_read_jobs_1(request jsonb) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
  k int := request->>'kind'; wants_waiting boolean := request->>'wantsWaiting'; box ${s}.actor_outboxes;
  item json; n bigint; waiting json[] := '{}'; wanted json[] := '{}'; room int := ${2 * 2 ** 20};
BEGIN
  SELECT * INTO box FROM ${s}.actor_outboxes WHERE kind = k;
  FOR n IN SELECT jsonb_array_elements_text(request->'wanted') LOOP
    item := (SELECT ${jobRow} ${inStage(2)} AND j.number = n);
    wanted := array_append(wanted, item);
    room := room - coalesce(pg_column_size(item), 0);
    EXIT WHEN room <= 0 OR ${isLate};
  END LOOP;
  FOR n IN SELECT j.number ${inStage(1)} AND j.number > box.relayed AND wants_waiting ORDER BY j.number LIMIT 256 LOOP
    item := (SELECT ${jobRow} ${inStage(1)} AND j.number = n);
    waiting := array_append(waiting, item);
    room := room - pg_column_size(item);
    EXIT WHEN room <= 0 OR ${isLate};
  END LOOP;
  RETURN json_build_object('createdAtMs', coalesce(box.created, 0), 'relayed', coalesce(box.relayed, 0), 'mover', coalesce(box.mover, ''),
    'settler', coalesce(box.settler, ''), 'hasNew', wants_waiting AND ${hasNew}, 'waiting', waiting, 'found', wanted,
    'awaited', ARRAY(SELECT to_json(ARRAY(SELECT j.number ${inStage(2)} AND j.number > low::bigint ORDER BY j.number LIMIT ${jobsMax}))
      FROM jsonb_array_elements_text(request->'awaitedAfter') low));
END $$;

CREATE FUNCTION ${s}.actor_poll_jobs_1(k int) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE box ${s}.actor_outboxes;
BEGIN
  SELECT * INTO box FROM ${s}.actor_outboxes WHERE kind = k;
  RETURN json_build_object('relayed', coalesce(box.relayed, 0), 'hasWaiting', (box.last > box.relayed) IS TRUE OR ${hasNew});
END $$;`;
