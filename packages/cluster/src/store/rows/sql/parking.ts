/**
 * One claim makes an instance serve all lanes of a receiver, so only the first has to be due. The others are *parked*: they
 * are never due, and the commit that serves the first one wakes the next. The ready lanes and those whose retry is due are
 * two such lines. In case a commit has to skip a locked lane, each search from the start wakes the first of both.
 */
import { s } from './dialect.ts';

/** No clock reaches it. The routines of revision 2 would claim such a lane at once, as after the clocks were set back. */
export const parkedDueMin = 2 ** 52;

/** The search for an earlier lane ends this far back, because dead entries gather before the first one. */
const reach = { numbers: 4_096, retryMs: 10_000 };

/** The parked lanes of a receiver share one value, so a search passes them in one step. */
export function parkedDueOf(receiver: string): string {
  return `${parkedDueMin} + (hashtextextended(encode(${receiver}, 'hex'), 0) & ${parkedDueMin - 1})`;
}

/** Whether another lane is ahead in its line. The lock makes the commit that serves that one see this one parked. */
export function followsAnother(lane: string): string {
  const finds = (condition: string) => `(
          SELECT true
          FROM ${s}.actor_lanes
          WHERE kind = own_kind AND id = ${lane}.id AND ${condition}
          ORDER BY retry DESC, first DESC
          LIMIT 1
          FOR UPDATE SKIP LOCKED)`;
  return `CASE WHEN ${lane}.retry = 0
        THEN ${finds(`retry = 0 AND first BETWEEN ${lane}.first - ${reach.numbers} AND ${lane}.first - 1`)}
        ELSE ${finds(`retry BETWEEN greatest(${lane}.retry - ${reach.retryMs}, 1) AND ${lane}.retry
            AND (retry < ${lane}.retry OR first < ${lane}.first)`)} END`;
}

/**
 * Wakes the first lane of some lines, if it is parked. It waits for no lock, because lanes have to be locked in order.
 * @param lines a query for their `kind` and `id`, and for the `retry` and `first` at which the search begins
 */
export function wakeFirst(lines: string, due: string): string {
  const firstWhere = (condition: string) => `(
          SELECT o.ctid AS place, o.due
          FROM ${s}.actor_lanes o
          WHERE o.kind = line.kind AND o.id = line.id AND ${condition}
          ORDER BY o.retry, o.first
          LIMIT 1)`;
  return `UPDATE ${s}.actor_lanes
      SET due = ${due}, claimer = NULL
      WHERE ctid = ANY (ARRAY(
        SELECT locked.ctid
        FROM (${lines}) line (kind, id, retry, first), LATERAL (
          ${firstWhere('line.retry = 0 AND o.retry = 0 AND o.first >= line.first')}
          UNION ALL ${firstWhere('line.retry > 0 AND o.retry >= line.retry')}) head, LATERAL (
          SELECT o.ctid
          FROM ${s}.actor_lanes o
          WHERE o.ctid = head.place AND head.due >= ${parkedDueMin}
          FOR UPDATE SKIP LOCKED) locked))`;
}

/** The whole poll waits for this search, and with it the calls of its instance. */
const searchedReceiversMax = 1_024;

/** It begins at a receiver that depends on the time, and wraps around, so each has its chance if there are too many. */
export const wakeParked = `DECLARE
      receiver bytea;
      origin bigint := ${parkedDueOf('int8send(now_ms)')};
      parked_due bigint := origin;
      last_due bigint := ${2 * parkedDueMin};
    BEGIN
      FOR step IN 1..${searchedReceiversMax} LOOP
        SELECT id, due
        INTO receiver, parked_due
        FROM ${s}.actor_lanes
        WHERE kind = own_kind AND due > parked_due AND due <= last_due
        ORDER BY due
        LIMIT 1;
        IF NOT FOUND THEN
          EXIT WHEN last_due = origin;
          parked_due := ${parkedDueMin - 1};
          last_due := origin;
          CONTINUE;
        END IF;
        ${wakeFirst('VALUES (own_kind, receiver, 0, 0), (own_kind, receiver, 1, 0)', 'now_ms')};
      END LOOP;
    END`;
