/** The code of the app that a replay of the log runs, and what to tell the user when it has changed. */
import { createHash } from 'node:crypto';

export interface AppCode {
  /** Of the text of its functions. It changes with a comment and misses an import, so it justifies only a warning. */
  readonly hash: string;
  /** Whether the user wrote the handlers of actors, and so knows nothing of `apply` or `digest`. */
  readonly isOfActors: boolean;
  /** The names of the handlers that this replica has run, the latest first. */
  readonly lastRun?: (() => readonly string[]) | undefined;
}

const namedHandlersMax = 10;

export function appCodeOf(functions: readonly unknown[], lastRun?: AppCode['lastRun']): AppCode {
  const hash = createHash('sha256').update(functions.join('\n')).digest('hex').slice(0, 16);
  return { hash, isOfActors: lastRun !== undefined, lastRun };
}

/** @param markedHash undefined for a mark of release 0.2 or earlier */
export function hasChanged(code: AppCode | undefined, markedHash: string | undefined): boolean {
  return code !== undefined && markedHash !== undefined && code.hash !== markedHash;
}

/** What applies a command, in the user's terms. A hash covers many entries, so the exact handler is unknown. */
export function applierOf(code: AppCode | undefined): string {
  const names = code?.lastRun?.().slice(0, namedHandlersMax);
  if (names === undefined) return 'apply()';
  return `a method or timer${names.length === 0 ? '' : ` (last run: "${names.join('", "')}")`}`;
}

export const startOverAdvice =
  "In development, you can delete the data directory (or the prefix in the store), or use storage: 'memory'";

export const uncheckedReplayWarning =
  'the code was edited without a new version, and now runs the last commands from before the restart again. Their ' +
  'results cannot be checked, and may differ from those that the callers got: check the data. In production, raise ' +
  'the version with every change';
