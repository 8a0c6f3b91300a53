/** The caller's half of reads. It fetches the pieces of a long one from the node that has opened its cursor. */

import type { QueryOptions } from '@quorate/consensus/client/queries';
import { type CallOptions, callTimeoutMsDefault } from '@quorate/consensus/client/waiting-call';
import { CodedError, hasCode } from '@quorate/core';
import { abortedBy } from '@quorate/core/internal';
import type { DatabaseGroup } from '../database-group.ts';
import { resultBytesMax } from '../engine/limits.ts';
import { bytesOfRow, objectsOf, type SqlResult, type SqlStatement } from '../engine/values.ts';
import { type Failure, failed } from './failure.ts';
import {
  type CursorName,
  cursorLost,
  hints,
  interrupted,
  type Piece,
  type ReadKind,
  readLimitExceeded,
} from './read-messages.ts';

export type ReadAnswer = SqlResult | CursorName;

/** A query begins again elsewhere if its node confirms no request for this long. The time doubles with each attempt. */
const silenceMs = 1_000;
/** A stream cannot begin again, so it waits longer. */
const streamSilenceMs = 30_000;
const attemptsMax = 5;
const closeMs = 500;
const keepOpenEveryMs = 5_000;

/** A slow consumer can need longer for the rows of one piece than a node keeps an idle cursor. */
type HeldPiece = SqlResult & { keepOpen?(): void };

/** Sends a statement. It is called again if a query loses its node. */
export type Ask = (kind: ReadKind, options: QueryOptions | undefined) => Promise<ReadAnswer>;

function ask(
  group: DatabaseGroup,
  read: SqlStatement | Ask,
  kind: ReadKind,
  options: QueryOptions | undefined,
): Promise<ReadAnswer> {
  return typeof read === 'function'
    ? read(kind, options)
    : group.query(read.with(0, hints[kind] + read[0]), options);
}

export async function* readInPieces(
  group: DatabaseGroup,
  read: SqlStatement | Ask,
  options?: QueryOptions,
  untilMs?: number,
): AsyncGenerator<HeldPiece> {
  yield* piecesOf(group, await ask(group, read, 'stream', options), { ...options, untilMs });
}

export async function* rowsOf<Row>(
  pieces: AsyncIterable<HeldPiece>,
  signal?: AbortSignal,
): AsyncGenerator<Row> {
  for await (const piece of pieces)
    for (const row of objectsOf<Row>(piece)) {
      if (signal?.aborted) throw abortedBy(signal);
      piece.keepOpen?.();
      yield row;
    }
}

export function readAll(
  group: DatabaseGroup,
  read: SqlStatement | Ask,
  options: QueryOptions | undefined,
): Promise<SqlResult> {
  const beganMs = group.clock.nowMs();
  return ask(group, read, 'query', options).then((answer) =>
    'cursor' in answer ? readCursor(group, read, answer, beganMs, options) : answer,
  );
}

async function readCursor(
  group: DatabaseGroup,
  read: SqlStatement | Ask,
  first: CursorName,
  beganMs: number,
  options: QueryOptions | undefined,
): Promise<SqlResult> {
  const untilMs = beganMs + (options?.timeoutMs ?? callTimeoutMsDefault);
  let answer: ReadAnswer = first;
  for (let attempt = 1; 'cursor' in answer; attempt++) {
    try {
      return await joined(
        piecesOf(group, answer, { ...options, untilMs, silenceMs: silenceMs * 2 ** (attempt - 1) }),
      );
    } catch (error) {
      const isLost = error instanceof CodedError && error.details['code'] === 'SQLITE_ABORT';
      const timeoutMs = untilMs - group.clock.nowMs();
      if (!isLost || attempt === attemptsMax) throw error;
      if (timeoutMs <= 1) throw failed(readLimitExceeded('time'));
      answer = await ask(group, read, 'query', { ...options, timeoutMs });
    }
  }
  return answer;
}

async function joined(pieces: AsyncIterable<SqlResult>): Promise<SqlResult> {
  const result = { columns: [] as string[], rows: [] as SqlResult['rows'], changes: 0, lastId: 0 };
  let bytes = 0;
  for await (const { columns, rows } of pieces) {
    for (const row of rows) bytes += bytesOfRow(row);
    if (bytes > resultBytesMax) throw failed(readLimitExceeded('result'));
    result.columns = columns;
    result.rows.push(...rows);
  }
  return result;
}

interface Patience extends CallOptions {
  /** Default: `timeoutMs` applies to each piece. */
  readonly untilMs?: number | undefined;
  readonly silenceMs?: number;
}

/** Yields at least one piece, so that the columns are known. */
async function* piecesOf(
  group: DatabaseGroup,
  answer: ReadAnswer,
  patience: Patience,
): AsyncGenerator<HeldPiece> {
  if (!('cursor' in answer)) return yield answer;
  // The node also closes the cursor by itself after a while.
  const close = () =>
    group
      .query({ quorateCursor: answer.cursor }, { ...routeTo(answer), timeoutMs: closeMs })
      .catch(() => undefined);
  patience.signal?.addEventListener('abort', close);
  try {
    for (let number = 0, isOver = false; !isOver; number++) {
      const piece = await fetchPiece(group, answer, number, patience);
      if ('code' in piece) throw failed(piece);
      isOver = piece.isLast;
      let fetchedMs = group.clock.nowMs();
      const keepOpen = (): void => {
        if (piece.isLast || group.clock.nowMs() - fetchedMs < keepOpenEveryMs) return;
        fetchedMs = group.clock.nowMs();
        // If the cursor is lost, the request for the next piece reports it.
        fetchPiece(group, answer, number, {}).catch(() => undefined);
      };
      yield { columns: piece.columns, rows: piece.rows, changes: 0, lastId: 0, keepOpen };
    }
  } finally {
    patience.signal?.removeEventListener('abort', close);
    await close();
  }
}

/** The image already has the consistency that the caller has asked for. */
export function routeTo({ node }: CursorName): QueryOptions {
  return { node, consistency: 'eventual', wait: true };
}

async function fetchPiece(
  group: DatabaseGroup,
  name: CursorName,
  piece: number,
  patience: Patience,
): Promise<Piece | Failure> {
  const { timeoutMs = callTimeoutMsDefault, untilMs = group.clock.nowMs() + timeoutMs, signal } = patience;
  // The wait grows, so that a large piece can cross a slow network.
  for (let waitMs = patience.silenceMs ?? streamSilenceMs; ; waitMs *= 1.5) {
    const leftMs = Math.floor(untilMs - group.clock.nowMs());
    if (leftMs <= 0) return readLimitExceeded('time');
    try {
      const options = { ...routeTo(name), timeoutMs: Math.min(leftMs, waitMs), ...(signal && { signal }) };
      return (
        (await group.query<Piece | Failure | null>({ quorateCursor: name.cursor, piece, leftMs }, options)) ??
        cursorLost
      );
    } catch (error) {
      // The option `node` is invalid once that member has left the group.
      if (hasCode(error, 'ERR_NO_QUORUM') || hasCode(error, 'ERR_OPTION_INVALID'))
        return interrupted(`node ${name.node} does not answer`);
      if (!hasCode(error, 'ERR_ASK_TIMEOUT')) throw error;
      if (waitMs >= leftMs) return readLimitExceeded('time');
    }
  }
}
