/** Evaluates cron expressions. This happens outside the state machine, because time zone data differs between machines. */
import { createRequire } from 'node:module';
import { CodedError, messageOf } from '@quorate/core';
import { descriptorShortage } from '@quorate/core/internal';
import type { Call } from '../../client/call.ts';
import { repeat } from '../../client/repeat.ts';
import type { ServiceGroup } from '../../client/service-group.ts';
import { checkName, invalid } from '../../format/limits.ts';
import { commandKind } from '../../format/message.ts';
import type { Unplanned } from '../../format/queue-messages.ts';

const retryAfterMs = 1_000;

interface Croner {
  readonly Cron: new (cron: string, options: { timezone: string }) => { nextRun(after: Date): Date | null };
}

let croner: Croner | undefined;

/** Clocks are set back by one of these. */
const setBacksMs = [30, 60, 120].map((minutes) => minutes * 60_000);

/** Whether the local time of `atMs` has occurred before, because the clocks were set back. */
function isRepeated(atMs: number, timeZone: string): boolean {
  const local = new Intl.DateTimeFormat('en', { timeZone, timeStyle: 'short' });
  return setBacksMs.some((backMs) => local.format(atMs - backMs) === local.format(atMs));
}

/** Croner misses a skipped time only if it finds another one on the same day, which is never further away than this. */
const missedWithinMs = 2 * 86_400_000;

/** How far the local time is ahead of UTC. */
function offsetMsOf(atMs: number, zone: Intl.DateTimeFormat): number {
  const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(zone.format(atMs)) ?? [];
  return (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
}

/** The moment in (`afterMs`, `tickMs`] at which the clocks skip a time that the expression names, if there is one. */
function skippedTickOf(cron: string, timeZone: string, afterMs: number, tickMs: number): number | undefined {
  const zone = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  let [beforeMs, changeMs] = [Math.max(afterMs, tickMs - missedWithinMs), tickMs];
  const [formerOffsetMs, laterOffsetMs] = [offsetMsOf(beforeMs, zone), offsetMsOf(changeMs, zone)];
  if (laterOffsetMs <= formerOffsetMs) return undefined;
  while (changeMs - beforeMs > 1) {
    const middleMs = Math.floor((beforeMs + changeMs) / 2);
    if (offsetMsOf(middleMs, zone) === formerOffsetMs) beforeMs = middleMs;
    else changeMs = middleMs;
  }
  // Read as UTC, which skips nothing, the expression yields the local times that it names.
  const named = new (loadCroner().Cron)(cron, { timezone: 'UTC' }).nextRun(
    new Date(changeMs + formerOffsetMs - 1_000),
  );
  return named !== null && named.getTime() < changeMs + laterOffsetMs ? changeMs : undefined;
}

/**
 * Loaded on demand because every task thread imports this package, and synchronously because a simulation cannot wait.
 * @throws CodedError ERR_DISK_FAILED
 */
function loadCroner(): Croner {
  const errno = croner === undefined ? descriptorShortage(1) : undefined;
  // Node would remember that it has found no `package.json`.
  if (errno !== undefined)
    throw new CodedError('ERR_DISK_FAILED', `croner cannot be loaded: ${errno}, too many files are open`, {
      errno,
    });
  croner ??= createRequire(import.meta.url)('croner') as Croner;
  return croner;
}

/** The first tick later than `afterMs`, or null if there is none. */
export function nextTickOf(cron: string, timezone: string, afterMs: number): number | null {
  const schedule = new (loadCroner().Cron)(cron, { timezone });
  // As in cron(8), only an expression with a wildcard in its minute or hour follows the clocks when they change.
  const namesTimes = /(^|\s)[^*?\s]+\s+[^*?\s]+(\s+\S+){3}$/.test(cron.trim());
  let tick = schedule.nextRun(new Date(afterMs));
  while (tick !== null && namesTimes && isRepeated(tick.getTime(), timezone)) tick = schedule.nextRun(tick);
  if (tick === null) return null;
  return (namesTimes ? skippedTickOf(cron, timezone, afterMs, tick.getTime()) : undefined) ?? tick.getTime();
}

/** The expression has to have a tick later than `afterMs`. @throws CodedError ERR_OPTION_INVALID */
export function checkCron(cron: unknown, timezone: unknown, afterMs: number): void {
  const allowed = "an expression with five or six fields, such as '30 9 * * MON-FRI'";
  // The library would take a text with a colon for a single date.
  if (typeof cron !== 'string' || cron.includes(':')) throw invalid('cron', cron, allowed);
  checkName('cron', cron);
  checkName('timezone', timezone);
  try {
    new Intl.DateTimeFormat('en', { timeZone: timezone }).format(0);
  } catch {
    throw invalid('timezone', timezone, "an IANA time zone, such as 'Europe/Berlin'");
  }
  loadCroner();
  let nextAtMs: number | null;
  try {
    nextAtMs = nextTickOf(cron, timezone, afterMs);
  } catch (error) {
    throw invalid(
      'cron',
      cron,
      allowed,
      `the cron expression ${JSON.stringify(cron)} is invalid: ${messageOf(error)}`,
    );
  }
  if (nextAtMs === null)
    throw invalid(
      'cron',
      cron,
      allowed,
      `the cron expression ${JSON.stringify(cron)} matches no future date`,
    );
}

/** The error for a valid timing that has other ticks here than in the system from which it was probably copied. */
export function ambiguityOf(cron: string, timezone: string): CodedError | undefined {
  if (/^(?!UTC|UCT|GMT|[CEMW]ET|[EHM]ST|PRC|RO[CK])[A-Z]{3}$/i.test(timezone)) {
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: timezone }).resolvedOptions();
    const why = `the abbreviation ${timezone} is ambiguous, and is read as ${timeZone}`;
    return invalid('timezone', timezone, "an IANA time zone, such as 'Europe/London'", why);
  }
  const ambiguous = (why: string, allowed: string): CodedError =>
    invalid('cron', cron, allowed, `the cron expression ${JSON.stringify(cron)} is ambiguous: ${why}`);
  const fields = cron.trim().split(/\s+/);
  const days = fields.length === 5 ? [fields[2], fields[4]] : [fields[3], fields[5]];
  const hasWeekdayNumber = /(^|[,-])\d/.test(days[1] ?? '');
  const harmlessMarks = hasWeekdayNumber ? 0 : days.filter((day) => day === '?').length;
  if (fields.filter((field) => field.includes('?')).length > harmlessMarks)
    return ambiguous(
      '? comes from AWS or Quartz, whose fields and weekday numbers differ',
      "'[second] minute hour day month weekday', with * in place of ?",
    );
  if (!days.includes('*') && !days.includes('?') && days.some((day) => day?.startsWith('*')))
    return ambiguous(
      'in cron(8) both of its day fields have to match, and here either',
      "a plain * in one day field, as in '0 0 * * SUN#1' for the first Sunday, or ranges in both",
    );
  return undefined;
}

export async function planTick(root: ServiceGroup, unplanned: Unplanned, call: Call): Promise<void> {
  const [name, hash, afterMs, cron, timezone] = unplanned;
  const command = [commandKind.planTick, name, hash, afterMs, nextTickOf(cron, timezone, afterMs)] as const;
  await call.step((options) => root.proposeUntilKnown(command, options));
}

/** Plans the next tick of each cron schedule that has had one, until the call ends. Every worker does this. */
export function keepPlanning(
  root: ServiceGroup,
  call: Call,
  warn: (line: string, error?: string) => void,
): Promise<void> {
  const reportCause = (error: unknown): void =>
    warn('the next tick of a schedule could not be planned', messageOf(error));
  const retrying = {
    clock: root.clock,
    signal: call.signal,
    warn,
    reportCause,
    retryAfterMs,
    retriesNotFound: true,
  };
  return repeat(retrying, async () => {
    const due = await root.waitFor<Unplanned[]>(['unplannedTicks'], call);
    // An expression that this machine cannot evaluate must not hold up the others.
    const plans = await Promise.allSettled(due.map((unplanned) => planTick(root, unplanned, call)));
    for (const plan of plans) if (plan.status === 'rejected') throw plan.reason;
  });
}
