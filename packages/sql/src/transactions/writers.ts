/** The writers of one database in this process. They have at most two tickets: for a transaction, and for plain writes. */

import {
  type CallOptions,
  callOptionNames,
  checkOptionNames,
  timeoutMsOf,
} from '@quorate/consensus/client/waiting-call';
import { CodedError, optionInvalid } from '@quorate/core';
import { Semaphore } from '@quorate/core/internal';
import type { DatabaseGroup } from '../database-group.ts';
import type { Write } from '../database-statements.ts';
import { noTransactions } from '../engine/allowed.ts';
import { budgetOf, type SqlLimits } from '../engine/limits.ts';
import type { SqlResult } from '../engine/values.ts';
import { failed } from '../side/failure.ts';
import { Deadline } from './deadline.ts';
import { encloseCaller, enclosing, trackEnclosing } from './enclosing.ts';
import { OpenTransaction } from './open-transaction.ts';
import { type SqlTransaction, withTransaction } from './sql-transaction.ts';
import { WriteTicket } from './write-ticket.ts';

type Options = CallOptions & { readonly limits?: SqlLimits };

const transactionTimeoutMs = 30_000;
const useTransaction =
  'a transaction cannot be controlled by statements: use transaction() of the database, of Kysely or of drizzleDatabase()';

export class Writers {
  readonly #group: DatabaseGroup;
  readonly #transactions = new Semaphore(1);
  /** The transaction whose function is running. */
  #running: OpenTransaction | undefined;
  /** Resolves when the plain writes that wait may be sent. */
  #sharedTurn: Promise<void> | undefined;

  constructor(group: DatabaseGroup) {
    this.#group = group;
  }

  write(command: Write, options: CallOptions | undefined): Promise<SqlResult[]> {
    this.#requireOutside();
    const beganMs = this.#group.clock.nowMs();
    if (this.#sharedTurn !== undefined) return this.#writeInTurn(command, beganMs, options);
    return this.#group
      .propose<SqlResult[] | 'busy'>(command, options)
      .then(
        (results) => (results === 'busy' ? this.#writeInTurn(command, beganMs, options) : results),
        explain,
      );
  }

  async transaction<T>(body: (tx: SqlTransaction) => T | PromiseLike<T>, options?: Options): Promise<T> {
    if (typeof body !== 'function') throw optionInvalid('run', body, 'a function');
    const open = await this.begin(options);
    const outer = enclosing.getStore()?.filter(({ isOpen }) => isOpen) ?? [];
    let result: T;
    this.#running = open;
    const untrack = trackEnclosing();
    try {
      result = await open.deadline.race(
        enclosing.run([...outer, open], () => withTransaction(open.run.bind(open), this.#group.clock, body)),
      );
    } catch (error) {
      await open.rollback();
      throw error;
    } finally {
      if (this.#running === open) this.#running = undefined;
      untrack();
    }
    await open.commit();
    return result;
  }

  /** Like `begin`, for a library that awaits this and then calls the app's function itself. */
  async beginAroundCaller(options?: Options): Promise<OpenTransaction> {
    const scopes = enclosing.getStore()?.filter(({ isOpen }) => isOpen) ?? [];
    encloseCaller(scopes);
    this.#running = await this.begin(options);
    scopes.push(this.#running);
    return this.#running;
  }

  /** The caller has to commit or roll back. */
  async begin(options: Options = {}): Promise<OpenTransaction> {
    const group = this.#group;
    checkOptionNames(options, [...callOptionNames, 'limits']);
    const { timeoutMs = transactionTimeoutMs, signal, limits = {} } = options;
    budgetOf(limits);
    this.#requireOutside();
    const late = `the transaction did not end within ${timeoutMs} ms, including the wait for other writers, and was rolled back`;
    const deadline = new Deadline(group, timeoutMs, signal, late);
    try {
      if (!group.isUpgraded) await group.awaitUpgrade({ timeoutMs, ...(signal && { signal }) });
      const opening = new Promise<OpenTransaction>((resolve, reject) => {
        const hold = async (): Promise<void> => {
          const turn = new WriteTicket(group);
          await turn.take(false);
          await new Promise<void>((release) =>
            resolve(new OpenTransaction({ group, turn, deadline, limits, release })),
          );
        };
        this.#transactions.run(hold, deadline.signal).catch(reject);
      });
      return await deadline.race(opening);
    } catch (error) {
      deadline.clear();
      throw error;
    }
  }

  #requireOutside(): void {
    if (this.#running?.isOpen && enclosing.getStore()?.includes(this.#running))
      throw failed({
        code: 'SQLITE_MISUSE',
        message:
          'this call would wait for the transaction whose function makes it: use tx instead of the database',
      });
  }

  async #writeInTurn(command: Write, beganMs: number, options: CallOptions = {}): Promise<SqlResult[]> {
    const group = this.#group;
    const late =
      'a transaction has held the database until the deadline. Inside a transaction, write through it and not through the database';
    const deadline = new Deadline(
      group,
      beganMs + timeoutMsOf(options) - group.clock.nowMs(),
      options.signal,
      late,
    );
    try {
      for (;;) {
        this.#sharedTurn ??= this.#takeSharedTurn();
        await deadline.race(this.#sharedTurn);
        const results = await group
          .propose<SqlResult[] | 'busy'>(command, { ...options, timeoutMs: deadline.leftMs })
          .catch(explain);
        if (results !== 'busy') return results;
      }
    } finally {
      deadline.clear();
    }
  }

  async #takeSharedTurn(): Promise<void> {
    const turn = new WriteTicket(this.#group);
    try {
      await turn.take(true);
    } finally {
      this.#sharedTurn = undefined;
      // By then the waiting writes have been proposed, and a session keeps the order of its commands.
      this.#group.clock.after(0, () => void turn.leave());
    }
  }
}

/** The text of the replicas cannot change, because it is part of the results of old logs. */
function explain(error: unknown): never {
  if (!(error instanceof CodedError && error.message.includes(noTransactions))) throw error;
  throw failed({ code: 'SQLITE_AUTH', message: error.message.replace(noTransactions, useTransaction) });
}
