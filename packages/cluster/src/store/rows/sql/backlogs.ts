/** The routines that count waiting messages and jobs for their limits. A counter would make all commits wait for each other. */
import { isLate, s } from './dialect.ts';

/** It is above the limit. */
const countedJobsMax = 110_000;

const load = (count: string, bytes: string): string =>
  `json_build_object('count', ${count}, 'bytes', ${bytes})`;

export const backlogs = `
-- Returns a RowBacklog.
CREATE FUNCTION ${s}.actor_backlog_1(owner text, wanted text, large_count int, large_bytes int) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE
  k int; opened boolean; r record; receivers json[] := '{}';
  all_count bigint := 0; all_bytes bigint := 0; stuck_count bigint := 0; stuck_bytes bigint := 0;
BEGIN
  SELECT kind, is_opened INTO k, opened FROM ${s}.actor_kinds WHERE cluster = owner AND name = wanted;
  FOR r IN SELECT id, sum(count) AS count, sum(bytes) AS bytes,
      sum(count * (retry > 0)::int) AS count_stuck, sum(bytes * (retry > 0)::int) AS bytes_stuck,
      array_agg(replace(lane::text, '-', '')) FILTER (WHERE retry > 0 AND (count >= large_count OR bytes >= large_bytes)) AS full_lanes
    FROM ${s}.actor_lanes WHERE kind = k AND id IS NOT NULL GROUP BY id ORDER BY id
  LOOP
    all_count := all_count + r.count; all_bytes := all_bytes + r.bytes;
    stuck_count := stuck_count + r.count_stuck; stuck_bytes := stuck_bytes + r.bytes_stuck;
    IF r.count >= large_count OR r.bytes >= large_bytes THEN
      receivers := array_append(receivers, json_build_object('id', encode(r.id, 'base64'), 'fullLanes', coalesce(r.full_lanes, '{}'),
        'ready', ${load('r.count - r.count_stuck', 'r.bytes - r.bytes_stuck')}, 'stuck', ${load('r.count_stuck', 'r.bytes_stuck')}));
    END IF;
    EXIT WHEN ${isLate};
  END LOOP;
  RETURN json_build_object('isOpened', opened IS TRUE, 'receivers', receivers,
    'all', ${load('all_count', 'all_bytes')}, 'stuck', ${load('stuck_count', 'stuck_bytes')});
END $$;

CREATE FUNCTION ${s}.actor_measure_1(owner text, request jsonb) RETURNS json LANGUAGE plpgsql STABLE AS $$
DECLARE k int := request->>'kind'; size int; jobs int := 0; job_bytes bigint := 0;
BEGIN
  FOR size IN SELECT octet_length(body) FROM ${s}.actor_jobs WHERE kind = k AND stage <= 1 LIMIT ${countedJobsMax} LOOP
    jobs := jobs + 1; job_bytes := job_bytes + size;
    EXIT WHEN jobs % 64 = 0 AND ${isLate};
  END LOOP;
  RETURN json_build_object('jobs', ${load('jobs', 'job_bytes')}, 'messages', ARRAY(
    SELECT ${s}.actor_backlog_1(owner, name, (request->>'count')::int, (request->>'bytes')::int) FROM jsonb_array_elements_text(request->'names') name));
END $$;`;
