/** Runs one read in a side thread, and yields its rows in pieces. */
import type { SideLink } from '@quorate/cluster/platform/side-task';
import { Connection } from '../engine/connection.ts';
import { Engine } from '../engine/engine.ts';
import { budgets } from '../engine/limits.ts';
import { SqlError } from '../engine/sql-error.ts';
import { verdictOn } from '../engine/transaction.ts';
import { bytesOfRow, type SqlStatement, type SqlValue } from '../engine/values.ts';
import { runStep } from '../transactions/steps.ts';
import { type Failure, failureOf } from './failure.ts';
import { type Piece, readLimitExceeded, readMemoryMiB } from './read-messages.ts';
import { type PageRequest, type SharedImage, ThreadPages } from './thread-pages.ts';

export interface LongRead {
  readonly text: string;
  readonly values: readonly SqlValue[];
  /** Of the transaction that it belongs to. */
  readonly writes?: readonly SqlStatement[] | undefined;
  readonly timeMs: number;
  readonly level: number | undefined;
  readonly seed: readonly number[];
}

/** `isLong` tells the node, with the last piece, that a first attempt would not have been enough. */
export type ThreadPiece = (Piece | Failure) & { readonly isLong?: boolean };

const pieceBytes = 2 ** 18;
/** Rows that are found slowly are sent after this much work, so that a stream does not time out while it has some. */
const pieceWork = 250e6;

export default function* read(
  input: LongRead & SharedImage & { readonly leftMs: number },
  link: SideLink<PageRequest>,
): Generator<ThreadPiece> {
  const work = Math.min(budgets.ample.work, Math.ceil(input.leftMs * link.instructionsPerMs));
  const budget = { ...budgets.call, work, memoryBytes: readMemoryMiB * 2 ** 20 };
  const pages = new ThreadPages(input, link);
  const engine = new Engine();
  try {
    const connection = new Connection(engine, pages);
    connection.followLevel(input.level);
    engine.allow(budget);
    engine.timeMs = input.timeMs;
    engine.seed.set(input.seed);
    connection.beginCall(input.writes !== undefined, false);
    for (const [at, write] of input.writes?.entries() ?? []) runStep(connection, write, at);
    engine.seed[3] = -1;
    const { columns, next } = connection.openRead(input.text, input.values);
    const rows: SqlValue[][] = [];
    let workDone = 0;
    for (let row = next(), bytes = 0; row !== undefined; row = next()) {
      rows.push(row);
      bytes += bytesOfRow(row);
      if (bytes < pieceBytes && work - engine.workLeft < pieceWork) continue;
      yield { columns, rows: rows.splice(0), isLast: false };
      bytes = 0;
      workDone += work - engine.workLeft;
      engine.workLeft = work;
    }
    workDone += work - engine.workLeft;
    const isLong = workDone > budgets.cached.work || engine.heap.length > budgets.cached.memoryBytes;
    yield { columns, rows, isLast: true, isLong };
  } catch (error) {
    const verdict = error instanceof SqlError ? error : verdictOn(error, engine, budget);
    if (verdict === undefined) throw error;
    const limit = verdict.details?.limit;
    if (limit === 'work') yield readLimitExceeded('time');
    else yield limit === 'memory' ? readLimitExceeded(limit) : failureOf(verdict);
  }
}
