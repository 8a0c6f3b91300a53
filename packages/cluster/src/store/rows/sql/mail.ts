/** The routines for messages. The sender's commit inserts a message and the receiver's deletes it, so there are no couriers. */
import { bytesAt, claimMs, hint, indexStart, isLate, laneWaitMsMax, s } from './dialect.ts';
import { parkedDueOf, wakeFirst } from './parking.ts';

const taken = `jsonb_to_recordset(taken) x (number bigint, retry bigint, error jsonb),
      LATERAL (SELECT ctid FROM ${s}.actor_messages o WHERE o.kind = k AND o.number = x.number LIMIT 1) place`;
const sent = `jsonb_to_recordset(sent) x ("to" text, "toId" bytea, lane uuid, body jsonb, sender bytea, trace text,
      "isClaimed" boolean, mark text, attempts int, retry bigint, error jsonb)`;
const lines = 'SELECT * FROM jsonb_to_recordset(lines) x (kind int, id bytea, retry bigint, first bigint)';
const mailBytesMax = 2 ** 20;

/** The first lanes of the actor `receiver` of the kind `own_kind`. The condition has to bound their `retry`. */
export function lanesWhere(condition: string, limit: string | number): string {
  return `FROM ${s}.actor_lanes
      WHERE kind = own_kind AND id = receiver AND ${condition}
      ORDER BY retry, first
      LIMIT ${limit}`;
}

export const mail = `
-- Returns a RowMail. Of a lane whose retry is due it reads only the first message, which is likely to fail again.
-- Its hint is a MailCursor. A lane is always read from its first message, so no cursor can change the order within it.
CREATE FUNCTION ${s}.actor_read_mail_1(k int, receiver bytea, most int, t bigint)
RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
  own_kind ALIAS FOR k;
  now_ms ALIAS FOR t;
  given jsonb := coalesce(${hint}, '{"number": ${indexStart}, "retryMs": 1}');
  from_number bigint := given->>'number';
  from_retry bigint := given->>'retryMs';
  waiting record;
  message record;
  items json[] := '{}';
  room int := ${mailBytesMax};
  has_more boolean := false;
BEGIN
  -- These pass the deleted lanes, and leave the cursor at the first ones that exist.
  from_number := (SELECT first ${lanesWhere('retry = 0 AND first >= from_number', 1)});
  IF from_retry IS NOT NULL THEN
    from_retry := greatest(from_retry, 1);
    from_retry := (SELECT retry ${lanesWhere('retry BETWEEN from_retry AND now_ms', 1)});
  END IF;
  <<lanes>>
  FOR waiting IN
    (SELECT * ${lanesWhere('retry BETWEEN from_retry AND now_ms', 'most / 2')})
    UNION ALL
    (SELECT * ${lanesWhere(`retry > now_ms + ${laneWaitMsMax}`, 'most / 2')})
    UNION ALL
    (SELECT * ${lanesWhere('retry = 0 AND first >= from_number', 'most')})
  LOOP
    has_more := has_more OR waiting.retry > 0;
    FOR message IN
      SELECT * ${messagesOf('waiting')}
      LIMIT CASE WHEN waiting.retry = 0 THEN least(waiting.count, most) ELSE 1 END
    LOOP
      items := array_append(items,
        json_build_array(message.number, encode(message.body, 'base64'), message.attempts, message.trace));
      room := room - greatest(octet_length(message.body), ${mailBytesMax} / most + 1);
      IF room <= 0 OR ${isLate} THEN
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

-- The kinds of the receivers by their names. A message to an unknown name waits until a definition is opened under it.
CREATE FUNCTION ${s}.actor_receivers_1(k int, sent jsonb) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE owner text := (SELECT cluster FROM ${s}.actor_kinds WHERE kind = k);
BEGIN
  RETURN (SELECT jsonb_object_agg(name, coalesce(${s}.actor_kind_1(owner, name), ${s}.actor_register_1(owner, name, false)))
    FROM (SELECT DISTINCT x->>'to' FROM jsonb_array_elements(sent) x) u (name));
END $$;

CREATE FUNCTION ${s}.actor_reject_number_1() RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  RAISE check_violation USING MESSAGE = 'the sequence of actor_messages is behind its table, as after a logical replication. '
    'Raise the sequences of actor_messages, actor_jobs and actor_collections to their values on the former server';
END $$;

-- Deletes the taken messages of the kind, or notes their errors, and adds the sent ones in their order. The caller has locked
-- the receivers of the former and the senders of the latter. "kinds" has the number of each name that is sent to.
CREATE FUNCTION ${s}.actor_mail_1(k int, taken jsonb, kinds jsonb, sent jsonb, bytes bytea, t bigint) RETURNS void LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE served uuid[]; lines jsonb;
BEGIN
  -- A sender and its receiver can wait for each other at their lane. One statement locks all lanes in order, against deadlocks.
  WITH handled AS (DELETE FROM ${s}.actor_messages m USING ${taken}
      WHERE x.error IS NULL AND m.ctid = place.ctid RETURNING m.lane, octet_length(m.body) AS size),
    failed AS (UPDATE ${s}.actor_messages m SET attempts = m.attempts + 1, retry = x.retry, error = ${bytesAt('x.error')} FROM ${taken}
      WHERE x.error IS NOT NULL AND m.ctid = place.ctid RETURNING m.lane),
    given AS (SELECT (kinds->>x."to")::int AS kind, x.* FROM ${sent}),
    added AS (INSERT INTO ${s}.actor_messages AS m (made, kind, lane, body, sender, trace, attempts, retry, error)
      SELECT t, x.kind, x.lane, ${bytesAt('x.body')}, x.sender, x.trace, coalesce(x.attempts, 0), x.retry, ${bytesAt('x.error')}
      FROM given x RETURNING m.kind, m.lane, m.number, octet_length(m.body) AS size),
    parts (kind, lane, count, size, number, id, retry, due, mark) AS (
      SELECT kind, lane, 0, 0, NULL::bigint, "toId", retry, t + CASE WHEN "isClaimed" THEN ${claimMs} ELSE 0 END,
        coalesce(mark, '') FROM given
      UNION ALL SELECT kind, lane, 1, size, number, NULL, NULL, NULL, NULL FROM added
      UNION ALL SELECT k, lane, -1, -size, NULL, NULL, NULL, NULL, NULL FROM handled
      UNION ALL SELECT k, lane, 0, 0, NULL, NULL, NULL, NULL, NULL FROM failed),
    sums AS (SELECT kind, lane, coalesce(min(number), 0) AS first, coalesce(max(number), 0) AS last, max(retry) AS retry,
        sum(size) AS size, sum(count) AS count, min(due) AS due, (array_agg(id) FILTER (WHERE id IS NOT NULL))[1] AS id,
        CASE WHEN min(mark) = max(mark) THEN nullif(min(mark), '') END AS mark
      FROM parts GROUP BY kind, lane),
    -- Of the new lanes to one receiver, all but the first are parked at once.
    summed AS (INSERT INTO ${s}.actor_lanes AS l
      SELECT first, last, coalesce(retry, 0), size, count, kind, lane,
        coalesce(retry, CASE WHEN first > min(first) OVER receiver THEN ${parkedDueOf('id')} ELSE due END), id, mark
      FROM sums WINDOW receiver AS (PARTITION BY kind, id) ORDER BY kind, lane
      ON CONFLICT (kind, lane) DO UPDATE SET count = l.count + excluded.count, bytes = l.bytes + excluded.bytes,
        last = CASE WHEN excluded.first BETWEEN 1 AND l.last THEN ${s}.actor_reject_number_1() ELSE greatest(l.last, excluded.last) END)
  SELECT ARRAY(SELECT lane FROM handled UNION SELECT lane FROM failed), (SELECT jsonb_agg(line) FROM (
      SELECT kind, id, 0 AS retry, min(first) AS first FROM sums WHERE id IS NOT NULL GROUP BY kind, id HAVING count(*) > 1) line)
    INTO served, lines;
  -- That first lane may have existed before, and wait for a retry.
  IF lines IS NOT NULL THEN ${wakeFirst(lines, 't')}; END IF;
  IF served = '{}' THEN RETURN; END IF;

  -- This statement also sees the messages of a sender for which the previous one has waited.
  WITH lanes AS MATERIALIZED (SELECT l.* FROM unnest(served) u (lane),
      LATERAL (SELECT ctid AS place, count, kind, id, retry, first FROM ${s}.actor_lanes o WHERE o.kind = k AND o.lane = u.lane LIMIT 1) l),
    emptied AS (DELETE FROM ${s}.actor_lanes WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count = 0))),
    moved AS (UPDATE ${s}.actor_lanes l SET claimer = NULL, (first, retry, due) = (
        SELECT m.number, coalesce(m.retry, 0), coalesce(m.retry, t + ${claimMs}) ${messagesOf('l')} LIMIT 1)
      WHERE ctid = ANY (ARRAY(SELECT place FROM lanes WHERE count > 0)))
  SELECT jsonb_agg(line) INTO lines
    FROM (SELECT kind, id, min(retry) AS retry, min(first) AS first FROM lanes GROUP BY kind, id, retry = 0) line;
  ${wakeFirst(lines, `t + ${claimMs}`)};
END $$;`;

/** The messages `m` of a lane, in order. With `lane =`, the primary key would have that order too, and could be chosen. */
export function messagesOf(lane: string): string {
  return `FROM ${s}.actor_messages m WHERE m.kind = ${lane}.kind AND (m.lane, m.number) >= (${lane}.lane, ${lane}.first)
        AND m.lane <= ${lane}.lane ORDER BY m.lane, m.number`;
}
