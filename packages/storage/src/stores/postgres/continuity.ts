/**
 * Decides whether a server continues the history that a store has seen.
 *
 * A fail-over or a restore can drop acknowledged commits, and their fencing tokens would then be issued again. So a new
 * server serves nothing until the running instances have looked for the newest commit that they saw. If one is missing,
 * or nobody can tell, a *break* is recorded: all running instances stop, and later records count on from a higher number.
 */
import { type Break, presenceMs } from '../store.ts';

/**
 * The newest commit that a store has seen. A writer gets a new name after every failure, so all commits of one name belong
 * to one history, and a later one proves this one as well.
 */
export interface Seen {
  readonly revision: number;
  /** Null if the prefix had no commit. */
  readonly writer: string | null;
  /** The time of the latest break; 0 if there was none. */
  readonly era: number;
}

/** What a prefix has stored about its server. */
export interface Standing {
  /** Changes at every start of a server. */
  readonly process: string;
  /** Changes when another server takes over, or the tables are restored. */
  readonly timeline: string;
  readonly breaks: readonly Break[];
  /** Set while the instances are checking a new timeline. */
  readonly takeover?: {
    readonly sinceMs: number;
    /** The presence keys of the instances that have not checked it yet. */
    readonly awaited: readonly string[];
    readonly isConfirmed: boolean;
  };
}

/** What a server answers when it cannot admit a store by itself. */
export interface Facts extends Pick<Standing, 'process' | 'timeline'> {
  /** Null before the first write under the prefix. */
  readonly standing: Standing | null;
  readonly nowMs: number;
  /** Whether it has the commit that the store has seen, and the same latest break. */
  readonly hasSeen: boolean;
  /** The presence keys, including those that have expired. */
  readonly instances: readonly string[];
}

/** Takes effect only if the standing is still `from`. The server fills in the revision of a new break. */
export interface Change {
  readonly from: Standing | null;
  readonly to: Standing;
  readonly hasNewBreak: boolean;
}

export interface Witness {
  readonly seen: Seen | undefined;
  /** Only an instance follows every commit, so the word of a backup or a restore confirms nothing. */
  readonly isInstance: boolean;
  readonly presenceKey: string | undefined;
}

/** By then an instance on a deposed primary has tried to renew its presence, and reads no more. */
const takeoverMsMin = 3_000;
/** If the clock has gone back, a break still has to leave room for all that was counted since the previous one. */
const breakStepMs = 3_600_000;

export function eraOf(breaks: readonly Break[]): number {
  return breaks.at(-1)?.timeMs ?? 0;
}

/** @returns a change after which the store has to ask again, or why it is not served */
export function judge(facts: Facts, { seen, isInstance, presenceKey }: Witness): Change | 'wait' | 'stop' {
  const { standing: from, process, timeline, nowMs } = facts;
  const breaks = from?.breaks ?? [];
  const era = eraOf(breaks);
  const settled: Standing = { process, timeline, breaks };
  const withBreak = (isCertain: boolean): Change => {
    const latestMs = Math.max(era, seen?.era ?? 0);
    const added = { revision: 0, timeMs: nowMs > latestMs ? nowMs : latestMs + breakStepMs, isCertain };
    return { from, to: { ...settled, breaks: [...breaks, added] }, hasNewBreak: true };
  };
  if (seen !== undefined && era > seen.era) return 'stop';
  if (!facts.hasSeen) return withBreak(true);

  const isNew = from !== null && from.timeline !== timeline;
  const before = isNew ? { sinceMs: nowMs, awaited: facts.instances, isConfirmed: false } : from?.takeover;
  if (before === undefined) return { from, to: settled, hasNewBreak: false };
  const awaited = before.awaited.filter((key) => key !== presenceKey);
  const isConfirmed = before.isConfirmed || (isInstance && seen !== undefined);
  if (nowMs - before.sinceMs >= (awaited.length === 0 ? takeoverMsMin : presenceMs))
    return isConfirmed ? { from, to: settled, hasNewBreak: false } : withBreak(false);
  const hasNews =
    isNew ||
    from?.process !== process ||
    awaited.length < before.awaited.length ||
    isConfirmed !== before.isConfirmed;
  if (!hasNews) return 'wait';
  return { from, to: { ...settled, takeover: { ...before, awaited, isConfirmed } }, hasNewBreak: false };
}
