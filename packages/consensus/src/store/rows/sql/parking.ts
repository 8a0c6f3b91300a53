/**
 * A receiver with many senders has only its last lanes claimed again and again. The others are *parked*: they are never due,
 * and the instance that has claimed them serves them in order. In case it does not, each search from the start wakes them.
 */
import { s } from './dialect.ts';

/** So many lanes of a receiver keep their claims, through which the health sees a backlog that nobody serves. */
export const awakeLanes = 200;

/** No clock reaches it. The routines of revision 2 would claim such a lane at once, as after the clocks were set back. */
export const parkedDueMin = 2 ** 52;

/** The parked lanes of a receiver share one value, so a search passes them in one step. */
export function parkedDueOf(receiver: string): string {
  return `${parkedDueMin} + (hashtextextended(encode(${receiver}, 'hex'), 0) & ${parkedDueMin - 1})`;
}

/** The `first` of the receiver's last lane that may be parked, or null. The search stops at `lowest`, before the dead entries. */
export function lastToPark(receiver: string, lowest: string): string {
  return `(
        SELECT first
        FROM ${s}.actor_lanes
        WHERE kind = own_kind AND id = ${receiver} AND retry = 0 AND first >= ${lowest}
        ORDER BY first DESC
        OFFSET ${awakeLanes} LIMIT 1)`;
}

/** Makes the first lane of each receiver with parked lanes due, so that its claim tells an instance where they begin. */
export const wakeParked = `DECLARE
      receiver bytea;
      parked_due bigint := ${parkedDueMin - 1};
    BEGIN
      LOOP
        SELECT id, due
        INTO receiver, parked_due
        FROM ${s}.actor_lanes
        WHERE kind = own_kind AND due > parked_due
        ORDER BY due
        LIMIT 1;
        EXIT WHEN NOT FOUND;
        UPDATE ${s}.actor_lanes
        SET due = least(due, now_ms)
        WHERE ctid = (
          SELECT ctid
          FROM ${s}.actor_lanes
          WHERE kind = own_kind AND id = receiver AND retry = 0
          ORDER BY first
          LIMIT 1
          FOR UPDATE SKIP LOCKED);
      END LOOP;
    END`;
