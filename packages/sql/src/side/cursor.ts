/**
 * The node's half of a long read. It depends only on its image, so it continues through changes of leader, upgrades and
 * long writes.
 */

import { platformOf } from '@quorate/cluster/platform/platform';
import type { PageImage } from '@quorate/consensus/state/pages/page-image';
import type { Fetch, SideHost } from '@quorate/consensus/state/pages/side-host';
import { messageOf, type Timer } from '@quorate/core';
import { SqlError } from '../engine/sql-error.ts';
import { firstAttemptOf, outgrown } from '../engine/transaction.ts';
import type { SqlStatement, SqlValue } from '../engine/values.ts';
import { valuesOfQuery } from '../named-values.ts';
import type { SqlState } from '../sql-state.ts';
import { errorOf, type Failure } from './failure.ts';
import type { LongTexts } from './long-texts.ts';
import {
  type CursorName,
  cursorLost,
  hints,
  interrupted,
  type Piece,
  type ReadKind,
} from './read-messages.ts';
import type { LongRead, ThreadPiece } from './read-task.ts';
import { callAside, hasFreeThread } from './side-calls.ts';

const module = new URL('./read-task.js', import.meta.url);
const idleMs = 60_000;
/** Lets the caller reach its deadline first, and report that. */
const graceMs = 1_000;

/** @returns the answer of `run`, or the name of a cursor if the statement is long and its caller accepts one */
export function answerOrOpen(
  { home, pages }: SqlState,
  longTexts: LongTexts,
  given: SqlStatement,
  run: (statement: SqlStatement) => unknown,
): unknown {
  const kind = given[0]?.startsWith?.(hints.query) ? 'query' : 'stream';
  if (home.side === undefined || !given[0]?.startsWith?.(hints[kind])) return run(given);
  const text = given[0].slice(hints[kind].length);
  // The read may be short this time, so it must not wait behind long ones without an attempt.
  const skipsAttempt = longTexts.take(text) && hasFreeThread(home.side, kind);
  try {
    const answer = skipsAttempt
      ? outgrown
      : firstAttemptOf(() => run(given.with(0, text) as unknown as SqlStatement));
    if (answer !== outgrown) return answer;
  } catch (error) {
    if (!(kind === 'stream' && error instanceof SqlError && error.details?.limit === 'result')) throw error;
  }
  const { clock } = home.side;
  const timeMs = Math.max(pages.marks.timeMs, clock.wallMs());
  const read = {
    text,
    values: valuesOf(text, given.slice(1)),
    timeMs,
    level: pages.marks.level,
    seed: [timeMs, platformOf(clock).randomSeed()],
  };
  return new Cursor(home.side, kind, read, pages.image(), longTexts).name;
}

/** If the attempt was skipped, nothing has checked the values yet. */
function valuesOf(text: string, given: readonly unknown[]): SqlValue[] {
  try {
    return valuesOfQuery(text, given);
  } catch (error) {
    throw error instanceof SqlError ? errorOf(error) : error;
  }
}

export class Cursor {
  readonly name: CursorName;
  readonly #host: SideHost;
  readonly #kind: ReadKind;
  readonly #read: LongRead;
  readonly #image: PageImage;
  readonly #longTexts: LongTexts | undefined;
  readonly #stop = new AbortController();
  /** The number of the piece that was last requested. A retried query opens several cursors, so no thread starts before. */
  #piece = -1;
  /** That piece, which is kept in case its request is retried. */
  #ready: Piece | Failure | undefined;
  #reply: ((answer: Piece | Failure) => void) | undefined;
  #resume: (() => void) | undefined;
  #expiry: Timer | undefined;

  constructor(host: SideHost, kind: ReadKind, read: LongRead, image: PageImage, longTexts?: LongTexts) {
    this.name = { node: host.node, cursor: platformOf(host.clock).randomUuid() };
    this.#host = host;
    this.#kind = kind;
    this.#read = read;
    this.#image = image;
    this.#longTexts = longTexts;
    host.calls.set(this.name.cursor, this);
    this.#expireAfter(idleMs);
  }

  fetch({ piece, leftMs = 0 }: Fetch, reply: (answer: Piece | Failure) => void): void {
    if (piece === undefined) this.stop();
    const isNext = piece === this.#piece + 1 && (piece === 0 || this.#ready !== undefined);
    if (!isNext && piece !== this.#piece) return reply(cursorLost);
    this.#reply = reply;
    this.#expireAfter(Math.min(leftMs + graceMs, idleMs));
    if (isNext) this.#advance(leftMs);
    else if (this.#ready !== undefined) this.#offer(this.#ready);
  }

  stop(): void {
    this.#host.calls.delete(this.name.cursor);
    this.#offer(cursorLost);
    this.#expiry?.cancel();
    this.#stop.abort();
    void this.#image.close();
  }

  #advance(leftMs: number): void {
    this.#ready = undefined;
    if (++this.#piece > 0) return this.#resume?.();
    let last: Piece | Failure = cursorLost;
    const take = async ({ isLong, ...piece }: ThreadPiece): Promise<void> => {
      if (isLong) this.#longTexts?.add(this.#read.text);
      // The last piece is offered when the thread is free, so that closing the cursor does not terminate it.
      if ('code' in piece || piece.isLast) last = piece;
      else
        await new Promise<void>((resolve) => {
          this.#resume = resolve;
          this.#offer(piece);
        });
    };
    const [input, { signal }] = [{ ...this.#read, leftMs }, this.#stop];
    callAside(this.#host, { kind: this.#kind, module, input, image: this.#image, signal, take }).then(
      () => this.#offer(last),
      (error: unknown) => {
        this.#offer(interrupted(messageOf(error)));
        this.stop();
      },
    );
  }

  #offer(ready: Piece | Failure): void {
    if (this.#stop.signal.aborted) return;
    this.#ready = ready;
    this.#reply?.(ready);
    this.#reply = undefined;
    if (this.#kind === 'stream') this.#expireAfter(idleMs);
  }

  #expireAfter(delayMs: number): void {
    this.#expiry?.cancel();
    this.#expiry = this.#host.clock.after(delayMs, () => this.stop());
  }
}
