/** The routine that tells watchers which actors may have changed. It returns only hints, so it needs no lease. */
import { isLate, s } from './dialect.ts';

/** Each writer keeps at least so many of its commits. */
export const commitsKept = 64;

export const changes = `
CREATE FUNCTION ${s}.actor_changes_1(h int, me text, request jsonb) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
  w record; wanted record; seen bigint; part bytea; was_retired boolean; present bigint; room int := ${2 ** 20};
  writers text[] := '{}'; numbers bigint[] := '{}'; hashes bytea[] := '{}'; revisions bigint[] := '{}';
BEGIN
  FOR w IN SELECT o.writer, c.number FROM ${s}.actor_writers o, LATERAL (SELECT number FROM ${s}.actor_commits
    WHERE home = h AND writer = o.writer ORDER BY number DESC LIMIT 1) c WHERE o.home = h
  LOOP
    writers := array_append(writers, w.writer); numbers := array_append(numbers, w.number);
    seen := coalesce((request->'cursors'->>w.writer)::bigint, 0);
    CONTINUE WHEN w.writer = me OR w.number <= seen OR hashes IS NULL;
    SELECT string_agg(c.changed, ''), bool_or(c.retired IS NOT NULL) INTO part, was_retired FROM ${s}.actor_commits c
      WHERE c.home = h AND c.writer = w.writer AND c.number BETWEEN greatest(seen, w.number - ${commitsKept}) + 1 AND w.number;
    -- Null stands for a gap. A writer that has returned to the list has no cursor, and all before its return was seen.
    IF (w.number - seen <= ${commitsKept} OR was_retired) AND room > 0 THEN hashes := array_append(hashes, part);
    ELSE hashes := NULL;
    END IF;
    room := room - coalesce(octet_length(part), 0);
  END LOOP;
  FOR wanted IN SELECT * FROM jsonb_to_recordset(request->'wanted') x (kind int, id bytea) LOOP
    -- With a subquery in its arguments, array_append would copy the array.
    SELECT revision INTO present FROM ${s}.actor_states WHERE kind = wanted.kind AND id = wanted.id;
    revisions := array_append(revisions, coalesce(present, 0));
    EXIT WHEN ${isLate};
  END LOOP;
  RETURN json_build_object('revisions', revisions,
    'cursors', (SELECT coalesce(json_object_agg(writer, number), '{}') FROM unnest(writers, numbers) u (writer, number)),
    'hashes', (SELECT encode(coalesce(string_agg(one, ''::bytea), ''), 'base64') FROM unnest(hashes) one HAVING hashes IS NOT NULL));
END $$;`;
