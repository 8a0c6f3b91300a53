/** What the caller and the node of a long read exchange. */
import type { SqlResult } from '../engine/values.ts';
import type { Failure } from './failure.ts';

/**
 * A query whose text begins with one of these comments accepts a `CursorName` as its answer. SQLite ignores the
 * comment, so long reads need no version of the state machine.
 */
export const hints = { query: '/*+quorate:query*/', stream: '/*+quorate:stream*/' } as const;
export type ReadKind = keyof typeof hints;

export interface CursorName {
  readonly node: string;
  /** Random, so that it names one image, also across restarts of the node. */
  readonly cursor: string;
}

export type Piece = Pick<SqlResult, 'columns' | 'rows'> & { readonly isLast: boolean };

export const readMemoryMiB = 256;

const remedies = {
  time: 'time limit: use an index, raise timeoutMs, or run fewer long reads and streams at once',
  memory: `memory limit of ${readMemoryMiB} MiB: use an index, or sort fewer rows or columns`,
  result: 'result limit of 16 MiB: return fewer rows, or use stream()',
} as const;

export function readLimitExceeded(limit: keyof typeof remedies): Failure {
  return { code: 'SQLITE_LIMIT', message: `the call exceeds SQL's ${remedies[limit]}`, details: { limit } };
}

export function interrupted(why: string): Failure {
  return { code: 'SQLITE_ABORT', message: `the read was interrupted, so begin it again: ${why}` };
}

export const cursorLost = interrupted('its replica has stopped, or no rows were requested for a minute');
