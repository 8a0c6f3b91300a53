/** An open transaction, on a second connection that never commits. It is only a cache, which its caller can rebuild. */

import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import { mayOnlyRead } from '../engine/allowed.ts';
import { Connection } from '../engine/connection.ts';
import { Engine } from '../engine/engine.ts';
import { type Budget, budgets, revisesSql, type SqlLimits } from '../engine/limits.ts';
import { type Terms, verdictOn } from '../engine/transaction.ts';
import type { SqlStatement } from '../engine/values.ts';
import { failureOf } from '../side/failure.ts';
import { type Outcome, runStep } from './steps.ts';

export interface StepQuery {
  /** A `stream` has `writes`, and is answered with a cursor. */
  readonly op: 'step' | 'stream';
  readonly ticket: string;
  readonly turn: number;
  /** Counts the statements of the transaction from 1. */
  readonly number: number;
  /** The number of the last write, or 0. */
  readonly after: number;
  /** All writes so far, if there are none or the replica has answered `missing`. */
  readonly writes?: readonly SqlStatement[];
  readonly statement: SqlStatement;
  readonly limits: SqlLimits;
  readonly timeoutMs: number;
}

export interface StepResult {
  readonly outcome: Outcome;
  /** After `spoiled`, the statement does not count and the draft is unusable. `rollback` ends the transaction. */
  readonly effect: 'read' | 'write' | 'spoiled' | 'rollback';
}

export type StepAnswer = StepResult | 'missing';
export type Seed = Pick<Terms, 'position' | 'timeMs' | 'digest' | 'level'>;

export const isSpoiled = (answer: StepAnswer): boolean => answer !== 'missing' && answer.effect === 'spoiled';

/** Offsets in SQLite's header. */
const [changeCounterAt, schemaCookieAt, validForAt] = [24, 40, 92];

export class Draft {
  readonly #pages: PageStore;
  readonly #engine = new Engine();
  #connection: Connection | undefined;
  #schemaCookie = 0;
  #generation = 0;
  #writes = 0;
  #last: { turn: number; number: number; write: number; result: StepResult } | undefined;

  constructor(pages: PageStore) {
    this.#pages = pages;
  }

  /** @throws only for a fault of this node */
  step(query: StepQuery, seed: Seed, allowed: Readonly<Record<'read' | 'write', Budget>>): StepAnswer {
    const { turn, number, after, writes, statement } = query;
    const last = this.#last?.turn === turn ? this.#last : undefined;
    // A query can arrive twice, or after a later one.
    if (last !== undefined && number <= last.number) return number === last.number ? last.result : 'missing';
    let budget = allowed.read;
    try {
      if (last?.write !== after) {
        if (writes === undefined) return 'missing';
        this.#begin(seed);
        this.#engine.allow(budget);
        for (const write of writes) this.#run(write, 'write', this.#writes++);
      }
      this.#engine.allow(budget);
      let result = mayOnlyRead(statement[0]) ? this.#run(statement, 'read', -number) : undefined;
      if (result === undefined || ('code' in result.outcome && result.outcome.code === 'SQLITE_READONLY')) {
        budget = allowed.write;
        // A long merge must not run on the node's thread, where a draft has the small budget.
        this.#engine.allow(budget, revisesSql(seed.level) && budget !== budgets.cached);
        result = this.#run(statement, 'write', this.#writes++);
      }
      this.#last = { turn, number, write: result.effect === 'read' ? after : number, result };
      return result;
    } catch (error) {
      const verdict = verdictOn(error, this.#engine, budget);
      if (verdict === undefined) throw error;
      return { outcome: failureOf(verdict), effect: 'spoiled' };
    }
  }

  #run(statement: SqlStatement, effect: 'read' | 'write', ordinal: number): StepResult {
    const connection = this.#connection as Connection;
    const outcome = runStep(connection, statement, ordinal, effect === 'write');
    if (!connection.isInTransaction) return { outcome, effect: 'rollback' };
    return { outcome, effect: 'code' in outcome && outcome.code === 'SQLITE_LIMIT' ? 'spoiled' : effect };
  }

  #begin({ position, timeMs, digest, level }: Seed): void {
    const engine = this.#engine;
    const first = Buffer.from(this.#pages.read(0));
    engine.allow(budgets.ample);
    this.#connection?.rollBack();
    if (this.#connection?.isSpent || first.readUInt32BE(schemaCookieAt) !== this.#schemaCookie) {
      this.#connection?.close();
      this.#connection = undefined;
    }
    this.#schemaCookie = first.readUInt32BE(schemaCookieAt);
    this.#generation += 1;
    this.#writes = 0;
    this.#connection ??= new Connection(engine, this.#view(first), false);
    this.#connection.followLevel(level);
    engine.timeMs = timeMs;
    engine.seed.set([timeMs, position, digest]);
    this.#connection.beginCall(true, false);
  }

  /** A new change counter makes SQLite drop its cached pages, but keep its schema and prepared statements. */
  #view(first: Buffer): PageStore {
    const pages = this.#pages;
    return {
      pageBytes: pages.pageBytes,
      get count() {
        return pages.count;
      },
      read: (number) => {
        if (number > 0) return pages.read(number);
        first.set(pages.read(0));
        for (const at of [changeCounterAt, validForAt]) first.writeUInt32BE(this.#generation >>> 0, at);
        return first;
      },
      write: () => undefined,
    };
  }
}
