/** The routine that tells watchers which actors may have changed. It returns only hints, so it needs no lease. */
import { isLate, s } from './dialect.ts';

/** Each writer keeps at least so many of its commits. */
export const commitsKept = 64;

export const changes = `
CREATE FUNCTION ${s}.actor_changes_1(h int, me text, request jsonb) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
  w record; wanted record; seen bigint; part bytea; was_retired boolean;
  cursors jsonb := '{}'; hashes bytea := ''; revisions bigint[] := '{}';
BEGIN
  FOR w IN SELECT o.writer, c.number FROM ${s}.actor_writers o, LATERAL (SELECT number FROM ${s}.actor_commits
    WHERE home = h AND writer = o.writer ORDER BY number DESC LIMIT 1) c WHERE o.home = h
  LOOP
    cursors := cursors || jsonb_build_object(w.writer, w.number);
    seen := coalesce((request->'cursors'->>w.writer)::bigint, 0);
    CONTINUE WHEN w.writer = me OR w.number <= seen OR hashes IS NULL;
    SELECT string_agg(c.changed, ''), bool_or(c.retired IS NOT NULL) INTO part, was_retired FROM ${s}.actor_commits c
      WHERE c.home = h AND c.writer = w.writer AND c.number BETWEEN greatest(seen, w.number - ${commitsKept}) + 1 AND w.number;
    -- Null stands for a gap. A writer that has returned to the list has no cursor, and all before its return was seen.
    hashes := CASE WHEN (w.number - seen <= ${commitsKept} OR was_retired) AND octet_length(hashes) < ${2 ** 20}
      THEN hashes || coalesce(part, '') END;
  END LOOP;
  FOR wanted IN SELECT * FROM jsonb_to_recordset(request->'wanted') x (kind int, id bytea) LOOP
    revisions := array_append(revisions, coalesce((SELECT revision FROM ${s}.actor_states WHERE kind = wanted.kind AND id = wanted.id), 0));
    EXIT WHEN ${isLate};
  END LOOP;
  RETURN json_build_object('cursors', cursors, 'hashes', encode(hashes, 'base64'), 'revisions', revisions);
END $$;`;
