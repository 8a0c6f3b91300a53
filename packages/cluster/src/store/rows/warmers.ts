/**
 * A statement reads its pages from the disk one after another. While a late one reads its first share, further connections
 * read the others. Nothing waits for them or uses their rows, so safety does not depend on them.
 */
import type { Timer } from '@quorate/core';
import { Connection, type ConnectionParts } from '@quorate/storage/stores/postgres/connection';

/** The arguments of `actor_warm_1`, in the order in which the statement needs the pages. */
export interface ColdPages {
  readonly kind: number;
  readonly wanted: readonly object[];
}

const connectionsDefault = 10;
/** Those of the log and of the rows. */
const standingConnections = 2;
const shareMin = 4;
/** What a statement on cached pages may take beyond the quickest of its routine. */
const [slackMs, msPerItem] = [3, 0.02];
const idleMsMax = 10_000;
/** For how long an instance uses fewer connections after one has failed. */
const restraintMs = 60_000;

export class Warmers {
  readonly #parts: ConnectionParts;
  readonly #statement: string;
  readonly #all = new Set<Connection>();
  readonly #idle: Connection[] = [];
  readonly #quickestMs = new Map<string, number>();
  #restraint = { count: 0, untilMs: Number.NEGATIVE_INFINITY };
  #idleTimer: Timer | undefined;

  constructor(parts: ConnectionParts, statement: string) {
    this.#parts = parts;
    this.#statement = statement;
  }

  /** Settles like the answer to a statement that has just been sent. */
  async beside<Answer>(
    answer: Promise<Answer>,
    routine: string,
    pages: ColdPages | undefined,
  ): Promise<Answer> {
    const { clock } = this.#parts;
    const sentAtMs = clock.nowMs();
    const quickestMs = this.#quickestMs.get(routine);
    const timer =
      pages !== undefined && pages.wanted.length > shareMin
        ? clock.after((quickestMs ?? 0) + slackMs + msPerItem * pages.wanted.length, () => this.#warm(pages))
        : undefined;
    const result = await answer.finally(() => timer?.cancel());
    this.#quickestMs.set(routine, Math.min(quickestMs ?? Infinity, clock.nowMs() - sentAtMs));
    return result;
  }

  close(): void {
    this.#idleTimer?.cancel();
    for (const connection of this.#all) connection.close();
    this.#all.clear();
    this.#idle.length = 0;
  }

  #warm({ kind, wanted }: ColdPages): void {
    const { clock, options } = this.#parts;
    const { connectionsMax = connectionsDefault } = options;
    const allowed =
      clock.nowMs() < this.#restraint.untilMs ? this.#restraint.count : connectionsMax - standingConnections;
    const free = allowed - this.#all.size + this.#idle.length;
    const share = Math.max(shareMin, Math.ceil(wanted.length / (free + 1)));
    for (let from = share; from < wanted.length; from += share)
      void this.#read(kind, wanted.slice(from, from + share));
    this.#idleTimer?.cancel();
    this.#idleTimer = clock.after(idleMsMax, () => this.close());
  }

  async #read(kind: number, wanted: readonly object[]): Promise<void> {
    let connection = this.#idle.pop();
    try {
      connection ??= new Connection(this.#parts);
      this.#all.add(connection);
      await connection.send(this.#statement, [kind, JSON.stringify(wanted)]);
      if (this.#all.has(connection)) this.#idle.push(connection);
    } catch {
      if (connection === undefined || !this.#all.has(connection)) return;
      // The server may be full, and others need its last connections more.
      this.#restraint = { count: this.#all.size >> 1, untilMs: this.#parts.clock.nowMs() + restraintMs };
      this.close();
    }
  }
}
