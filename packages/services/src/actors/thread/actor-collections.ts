/** The collections of one actor in the handler thread, as the turns of one request have left them. */
import { CodedError } from '@quorate/core';
import { invalid } from '../../format/limits.ts';
import { collectionsByName } from '../collection.ts';
import { type Handlers, synchronousOnly } from '../handlers.ts';
import { AwaitedUpgrade, runAgain } from '../message.ts';
import { changedRowsMax, overLimit } from '../turn-size.ts';
import type { TurnCollections } from '../turns/handler-run.ts';
import { LayeredRows, type Rows, Writes, type Written } from '../writes.ts';
import { askedRows, type RowsCall } from './asked-rows.ts';
import { type CollectionHost, type Findings, TurnCollection } from './turn-collection.ts';

/**
 * Asks about a collection as it was before the request. The answer is that of the method of `Rows`, with null for a
 * missing value. It is undefined if the turn must not count.
 */
export type Question = readonly [id: string, name: string, ...RowsCall];

/** Takes the place of an answer for which the node has asked a database. */
export interface FetchedAnswer {
  readonly trips: number;
  readonly answer: unknown;
}

/** For one run of a handler. It is a count and not a time, so that a slow database fails no handler. */
export const tripsMax = 500;

export interface CollectionParts {
  readonly declared: Handlers['collections'];
  /** False until the group has been upgraded. */
  readonly isAvailable: boolean;
  /** For the changes of one turn. */
  readonly bytesMax: number;
  ask(question: Question): unknown;
}

/** `prune` leaves the rest of a turn's bytes to its state, result and messages. */
const prunedShare = 7 / 8;

const notUpgraded =
  'collections are available once every member has this release, and the actors are converted';

export class ActorCollections {
  /** Set once the node has given no answer. No further turn of the request can count for this actor. */
  isUnreadable = false;
  readonly #parts: CollectionParts;
  readonly #id: string;
  readonly #writes: Writes;
  readonly #onNode = new Map<string, Rows>();
  readonly #findings = new Map<string, Findings>();
  #turn: RunningTurn | undefined;

  /** @param isNew whether the actor does not exist, so that there is nothing to ask about */
  constructor(parts: CollectionParts, id: string, isNew: boolean) {
    this.#parts = parts;
    this.#id = id;
    this.#writes = new Writes(0, isNew);
  }

  /** Whether `prune` has returned true in the last turn. */
  get hasMoreToPrune(): boolean {
    return this.#turn?.hasMoreToPrune === true;
  }

  beginTurn(): TurnCollections {
    this.#turn = new RunningTurn(this.#parts, this.#id, (name) => [
      LayeredRows.of(name, [this.#writes], this.#rowsOnNode(name)),
      this.#findings.get(name),
    ]);
    return this.#turn;
  }

  /** A handler can catch an error, so this throws in its place. @throws `runAgain`; Suspension; CodedError */
  endTurn(): void {
    const turn = this.#turn as RunningTurn;
    turn.hasEnded = true;
    if (this.isUnreadable) throw runAgain;
    if (turn.tooManyTrips) throw turn.tooManyTrips;
    if (turn.awaitsUpgrade) throw new AwaitedUpgrade(notUpgraded);
  }

  /** Later turns see what the last one has written. */
  keepTurn(written: Written | undefined): void {
    if (written !== undefined) this.#writes.add(written);
    for (const [name, one] of (this.#turn as RunningTurn).used)
      this.#findings.set(name, TurnCollection.findingsOf(one));
  }

  #rowsOnNode(name: string): Rows {
    const rows = this.#onNode.get(name) ?? askedRows((...call) => this.#ask([this.#id, name, ...call]));
    this.#onNode.set(name, rows);
    return rows;
  }

  #ask(question: Question): unknown {
    let answer = this.isUnreadable ? undefined : this.#parts.ask(question);
    if (typeof answer === 'object' && answer !== null && 'trips' in answer)
      answer = (this.#turn as RunningTurn).countTrips(answer as FetchedAnswer, question[1]);
    if (answer !== undefined) return answer;
    this.isUnreadable = true;
    throw new CodedError(
      'ERR_ABORTED',
      'the collection cannot be read now, so this run of the handler does not count',
      {},
    );
  }
}

class RunningTurn implements TurnCollections, CollectionHost {
  hasEnded = false;
  awaitsUpgrade = false;
  hasMoreToPrune = false;
  tooManyTrips: Error | undefined;
  readonly used = new Map<string, TurnCollection>();
  readonly #parts: CollectionParts;
  readonly #id: string;
  readonly open: CollectionHost['open'];
  #byName: object | undefined;
  #rows = 0;
  #bytes = 0;
  #trips = 0;

  constructor(parts: CollectionParts, id: string, open: CollectionHost['open']) {
    this.#parts = parts;
    this.#id = id;
    this.open = open;
  }

  get byName(): object {
    this.#byName ??= collectionsByName(this.#parts.declared, (name) => {
      const one = new TurnCollection(name, this);
      this.used.set(name, one);
      return one;
    });
    return this.#byName;
  }

  written(): Written | undefined {
    const written = [...this.used.values()].flatMap(TurnCollection.writtenTo);
    return written.length === 0 ? undefined : written;
  }

  requireUsable(name: string): void {
    if (this.hasEnded) {
      const line = `the actor ${JSON.stringify(this.#id)} used the collection ${JSON.stringify(name)} after its handler had returned, which has no effect`;
      throw invalid('handler', name, synchronousOnly, line);
    }
    if (this.tooManyTrips) throw this.tooManyTrips;
    if (this.#parts.isAvailable) return;
    this.awaitsUpgrade = true;
    throw new CodedError('ERR_UPGRADE_PENDING', notUpgraded, {});
  }

  countTrips({ trips, answer }: FetchedAnswer, name: string): unknown {
    this.#trips += trips;
    if (this.#trips <= tripsMax) return answer;
    const line =
      `one handler needs too many round trips to PostgreSQL for the collection ${JSON.stringify(name)}: ` +
      'read neighbouring keys with range(), keep what is used together in one entry, or continue in a timer';
    this.tooManyTrips = overLimit(invalid('handler', undefined, `at most ${tripsMax} round trips`, line));
    throw this.tooManyTrips;
  }

  hasRoomToPrune(bytes: number): boolean {
    return this.#rows < changedRowsMax && this.#bytes + bytes <= prunedShare * this.#parts.bytesMax;
  }

  reserve(rows: number, bytes: number): void {
    const { bytesMax } = this.#parts;
    if (this.#rows + rows > changedRowsMax || this.#bytes + bytes > bytesMax) {
      const line =
        'one handler has changed too much in its collections: continue in a timer, or use prune() or clear()';
      throw overLimit(
        invalid('handler', undefined, `at most ${changedRowsMax} entries and ${bytesMax} bytes`, line),
      );
    }
    this.#rows += rows;
    this.#bytes += bytes;
  }
}
