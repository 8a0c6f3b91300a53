/**
 * The routines that tell whether tables which were all replaced come from one dump.
 *
 * The *stamp* is a time that one transaction writes to every table, so each snapshot has the same one in all of them.
 */
import { s } from './dialect.ts';
import { markings } from './markers.ts';

const stampEveryMs = 10_000;
const nowMs = '(extract(epoch FROM clock_timestamp()) * 1000)::bigint';

const writes = markings.map(
  ({ table, column, type, where }) => `UPDATE ${table} SET ${column} = stamp::${type} WHERE ${where('-h')};`,
);
const reads = markings.map(({ name, table, column, type, where }) => {
  const text = type === 'bytea' ? `encode(${column}, 'escape')` : `${column}::text`;
  return `('${name}', (SELECT ${text} FROM ${table} WHERE ${where('-h')} LIMIT 1))`;
});

export const stamps = `
CREATE FUNCTION ${s}.actor_stamp_1(h int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE stamp text := ${nowMs};
BEGIN
  ${writes.join('\n  ')}
END $$;

-- The tables whose stamp differs from that of most, or null.
CREATE FUNCTION ${s}.actor_strays_1(h int) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN (WITH stamps (part, stamp) AS (VALUES
    ${reads.join(',\n    ')})
    SELECT string_agg(part, ', ') FROM stamps WHERE stamp <> (SELECT mode() WITHIN GROUP (ORDER BY stamp) FROM stamps));
END $$;

-- Calls wait for the same connection, so it gives way to any lock, and leaves the stamp to a later attempt.
CREATE FUNCTION ${s}.actor_renew_stamp_1(h int) RETURNS void LANGUAGE plpgsql SET lock_timeout = '20ms' AS $$
BEGIN
  IF (SELECT abs(${nowMs} - version) < ${stampEveryMs} FROM ${s}.actor_defaults WHERE kind = -h LIMIT 1) THEN RETURN; END IF;
  IF ${s}.actor_damage_1(h) IS NULL THEN PERFORM ${s}.actor_stamp_1(h); END IF;
EXCEPTION WHEN lock_not_available OR disk_full THEN NULL;
END $$;`;
