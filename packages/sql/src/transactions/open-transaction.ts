/** The caller's half of a transaction that has its turn. Its statements run in the order of the calls. */

import { atLeader } from '@quorate/consensus/client/queries';
import { callBytesMax, callTimeoutMsDefault, callTimeoutMsMax } from '@quorate/consensus/client/waiting-call';
import type { Fetch } from '@quorate/consensus/state/pages/side-host';
import type { CodedError } from '@quorate/core';
import { Semaphore, whenAborted } from '@quorate/core/internal';
import type { DatabaseGroup } from '../database-group.ts';
import { mayOnlyRead, noTransactions } from '../engine/allowed.ts';
import { budgetOf, limitsOfTransaction, type SqlLimits, textBytesMax, valuesMax } from '../engine/limits.ts';
import { SqlError } from '../engine/sql-error.ts';
import { checkedValue, type SqlParameters, type SqlResult, type SqlStatement } from '../engine/values.ts';
import { runCheck, StepwiseGuard } from '../migrations/stepwise-guard.ts';
import { statementOf } from '../named-values.ts';
import { failed } from '../side/failure.ts';
import { readInPieces, routeTo } from '../side/long-reads.ts';
import type { CursorName } from '../side/read-messages.ts';
import type { Deadline } from './deadline.ts';
import type { StepAnswer, StepQuery, StepResult } from './draft.ts';
import { type Commit, digestOf } from './steps.ts';
import type { WriteTicket } from './write-ticket.ts';

interface Parts {
  readonly group: DatabaseGroup;
  readonly turn: WriteTicket;
  readonly deadline: Deadline;
  readonly limits: SqlLimits;
  /** Lets the next transaction of this process join the queue. */
  release(): void;
}

/** Upper bounds on what the encoding adds to a commit, and to each of its values. */
const framingBytes = { commit: 4_096, value: 12 };

/** During a long statement, the caller asks the leader again at this interval, in case that has changed. */
const askAgainMs = 1_000;
/** The commit repeats the writes, on replicas that may be slower or share their cores. */
const commitSlowdown = 4;
/**
 * A statement needs no round of confirmation while its ticket is fresh. A replica answers it only from a state that has
 * the turn, during which nothing is written, so even a deposed leader answers as the new one would. If a clock fails and
 * the turn is lost after all, the transaction reads the state at which its turn began, and cannot commit.
 * It goes to the leader, which has the draft.
 */
const unconfirmed = atLeader({ consistency: 'session' });
const ended = { code: 'SQLITE_MISUSE', message: 'the transaction has ended: await each of its statements' };

export class OpenTransaction {
  readonly deadline: Deadline;
  isOpen = true;
  readonly #parts: Parts;
  readonly #calls = new Semaphore(1);
  readonly #guard = new StepwiseGuard();
  readonly #writes: SqlStatement[] = [];
  readonly #seen: number[] = [];
  #bytes = framingBytes.commit;
  #lastNumber = 0;
  #lastWrite = 0;
  #writesTookMs = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.deadline = parts.deadline;
    parts.turn.keep();
    whenAborted(this.deadline.signal, () => void this.rollback());
  }

  async run(text: string, values: SqlParameters = []): Promise<SqlResult> {
    const statement = copyOf(statementOf(text, values));
    return this.#calls.run(async () => {
      await runCheck(this.#guard.before(text), this.#step);
      return this.#step(statement);
    });
  }

  /** A result that is too large for one answer comes from a cursor, which repeats the writes first. */
  async *stream(text: string, values: SqlParameters): AsyncGenerator<SqlResult> {
    const { group } = this.#parts;
    try {
      yield await this.run(text, values);
    } catch (error) {
      if (Object((error as CodedError).details?.['details']).limit !== 'result' || !mayOnlyRead(text))
        throw error;
      const query = this.#queryOf('stream', statementOf(text, values), true);
      const options = { timeoutMs: query.timeoutMs, signal: this.deadline.signal };
      yield* readInPieces(group, () => group.query(query, options), options);
    }
  }

  commit(): Promise<void> {
    const { group, turn, limits } = this.#parts;
    return this.#calls.run(async () => {
      try {
        await runCheck(this.#guard.finish(), this.#step);
        if (!this.#guard.settings.foreign_keys) await this.#step(['pragma foreign_keys = on']);
        this.#requireOpen();
        // Each read was answered during the turn, so they have all seen the same state.
        if (this.#writes.length === 0) return await this.rollback();
        const commit: Commit = {
          op: 'commit',
          ticket: turn.ticket,
          turn: turn.position,
          statements: this.#writes,
          seen: this.#seen,
          limits: limitsOfTransaction(limits),
        };
        // To give up at the deadline would only leave the outcome unknown.
        const timeoutMs = Math.max(
          this.deadline.leftMs,
          (callTimeoutMsDefault * budgetOf(limits).work) / 1e9 + commitSlowdown * this.#writesTookMs,
        );
        this.#end();
        await group.propose(commit, { timeoutMs: Math.min(timeoutMs, callTimeoutMsMax) });
      } catch (error) {
        this.#end();
        void turn.leave();
        throw error;
      }
    });
  }

  /** Does nothing after the end, and never rejects. */
  async rollback(): Promise<void> {
    if (!this.isOpen) return;
    this.#end();
    // This ends a statement that is still in flight.
    if (this.#calls.length > 0) this.deadline.abort(failed(ended));
    await this.#parts.turn.leave();
  }

  #end(): void {
    this.isOpen = false;
    this.deadline.clear();
    this.#parts.turn.stopRenewing();
    this.#parts.release();
  }

  #requireOpen(): void {
    this.deadline.signal.throwIfAborted();
    if (!this.isOpen) throw failed(ended);
  }

  readonly #step = async (statement: SqlStatement): Promise<SqlResult> => {
    this.#requireOpen();
    const bytes = this.#bytesWith(statement);
    const number = ++this.#lastNumber;
    const { clock } = this.#parts.group;
    const beganMs = clock.nowMs();
    const { outcome, effect } = await this.#ask(statement);
    if (effect === 'write') {
      this.#writesTookMs += clock.nowMs() - beganMs;
      this.#writes.push(statement);
      this.#seen.push(digestOf(outcome));
      [this.#lastWrite, this.#bytes] = [number, bytes];
    }
    if (!('code' in outcome)) return outcome;
    const line = outcome.message.replace(
      noTransactions,
      'a transaction commits when its function returns, and rolls back when it throws',
    );
    const error = failed({ ...outcome, message: line });
    if (effect === 'rollback') this.deadline.abort(error);
    throw error;
  };

  async #ask(statement: SqlStatement): Promise<StepResult> {
    const { group, turn } = this.#parts;
    const { signal } = this.deadline;
    try {
      for (let sendsWrites = this.#lastWrite === 0; ; ) {
        const query = this.#queryOf('step', statement, sendsWrites);
        const wasFresh = turn.isFresh;
        let answer = await group.query<StepAnswer | CursorName | null>(query, {
          timeoutMs: callTimeoutMsMax,
          signal,
          ...(wasFresh && unconfirmed),
        });
        // The turn may have ended while the answer was delayed. A draft does not run a repeated statement again.
        if (wasFresh && !turn.isFresh) continue;
        if (answer !== 'missing' && answer && 'cursor' in answer) {
          const fetch: Fetch = { quorateCursor: answer.cursor, piece: query.number };
          const options = { ...routeTo(answer), timeoutMs: askAgainMs, signal };
          answer = await group.query<StepAnswer | null>(fetch, options).catch(() => null);
        }
        if (answer !== 'missing' && answer) return answer;
        sendsWrites = answer === 'missing';
      }
    } catch (error) {
      this.deadline.abort(error);
      throw signal.reason;
    }
  }

  #queryOf(op: StepQuery['op'], statement: SqlStatement, sendsWrites: boolean): StepQuery {
    const { turn, limits } = this.#parts;
    const place = {
      ticket: turn.ticket,
      turn: turn.position,
      number: this.#lastNumber,
      after: this.#lastWrite,
    };
    const writes = sendsWrites ? this.#writes : undefined;
    return { op, ...place, ...(writes && { writes }), statement, limits, timeoutMs: this.deadline.leftMs };
  }

  #bytesWith(statement: SqlStatement): number {
    let bytes = this.#bytes + framingBytes.value * (statement.length + 1);
    for (const value of statement)
      if (typeof value === 'string' || value instanceof Uint8Array) bytes += Buffer.byteLength(value);
    const bytesMax = Math.min(callBytesMax, this.#parts.group.environment.commandBytesMax);
    if (bytes <= bytesMax) return bytes;
    const line = `the transaction exceeds ${bytesMax / 2 ** 20} MiB of text and values, and was rolled back: divide it`;
    // It cannot continue, because there may be no room to roll back a savepoint.
    this.deadline.abort(failed({ code: 'SQLITE_TOOBIG', message: line }));
    throw this.deadline.signal.reason;
  }
}

/** The commit sends the values again, when the app may have reused its buffers. */
function copyOf([text, ...values]: SqlStatement): SqlStatement {
  if (text.length > textBytesMax || values.length > valuesMax)
    throw failed({
      code: 'SQLITE_TOOBIG',
      message: `a statement can have 1 MiB of text and ${valuesMax} values`,
    });
  try {
    return [text, ...values.map(checkedValue)];
  } catch (error) {
    throw error instanceof SqlError ? failed(error) : error;
  }
}
