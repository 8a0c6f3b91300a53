/** The node's half of a draft in a side thread. The thread lasts for the turn, so that a long write is not repeated. */
import { serialize } from 'node:v8';
import { platformOf } from '@quorate/cluster/platform/platform';
import type { PageImage } from '@quorate/consensus/state/pages/page-image';
import type { Fetch, SideHost } from '@quorate/consensus/state/pages/side-host';
import { messageOf } from '@quorate/core';
import type { CursorName } from '../side/read-messages.ts';
import { callAside } from '../side/side-calls.ts';
import type { Seed, StepAnswer, StepQuery } from './draft.ts';

const module = new URL('./draft-task.js', import.meta.url);

interface Request {
  readonly query: StepQuery;
  answer?: StepAnswer;
  reply?(answer: StepAnswer): void;
}

export class SideDraft {
  readonly #host: SideHost;
  readonly #name: CursorName;
  readonly #turn: number;
  readonly #abort = new AbortController();
  /** Its caller has lost interest in all earlier ones. */
  #latest: Request | undefined;
  /** Set while the thread waits for a statement. */
  #resume: (() => void) | undefined;
  #hasFailed = false;

  constructor(host: SideHost, image: PageImage, seed: Seed) {
    this.#host = host;
    this.#name = { node: host.node, cursor: platformOf(host.clock).randomUuid() };
    this.#turn = seed.position;
    host.calls.set(this.#name.cursor, this);
    let running: Request | undefined;
    const next = (): Uint8Array => {
      running = this.#latest;
      this.#resume = undefined;
      return serialize(running?.query);
    };
    const take = async (answer: StepAnswer): Promise<void> => {
      if (running !== this.#latest) return;
      await new Promise<void>((resolve) => {
        this.#resume = resolve;
        this.#answer(answer);
      });
    };
    callAside(host, {
      kind: 'draft',
      module,
      input: seed,
      image,
      signal: this.#abort.signal,
      next,
      take,
    }).catch((error: unknown) => {
      this.#hasFailed = true;
      const outcome = {
        code: 'SQLITE_ABORT',
        message: `the thread of the statement has failed: ${messageOf(error)}`,
      };
      this.#answer({ outcome, effect: 'spoiled' });
    });
  }

  serves({ turn, number }: StepQuery): boolean {
    return turn === this.#turn && (!this.#hasFailed || number === this.#latest?.query.number);
  }

  step(query: StepQuery): StepAnswer | CursorName {
    const number = this.#latest?.query.number ?? 0;
    if (query.number < number) return 'missing';
    if (query.number > number || (this.#latest?.answer === 'missing' && query.writes !== undefined)) {
      this.#latest = { query };
      this.#resume?.();
    }
    return this.#latest?.answer ?? this.#name;
  }

  fetch({ piece }: Fetch, reply: (answer: StepAnswer) => void): void {
    const latest = this.#latest;
    if (latest === undefined || latest.query.number !== piece) reply('missing');
    else if (latest.answer !== undefined) reply(latest.answer);
    else latest.reply = reply;
  }

  /** An idle thread returns to the pool, and a busy one is terminated. */
  stop(): void {
    this.#host.calls.delete(this.#name.cursor);
    this.#answer('missing');
    this.#latest = undefined;
    if (this.#resume === undefined) this.#abort.abort();
    else this.#resume();
  }

  #answer(answer: StepAnswer): void {
    const latest = this.#latest;
    if (latest === undefined) return;
    latest.reply?.(answer);
    this.#latest = { query: latest.query, answer };
  }
}
