/** One round: the proposer of the log runs the handlers on a view, and one statement commits their effects. */
import { randomInt } from 'node:crypto';
import { etcdCommandBytesMax, type HandlerThreads, type RowHost } from '@quorate/consensus/internal';
import { seededRandom } from '@quorate/core';
import type { AnyCall } from '../message.ts';
import { Proposer } from '../proposer/proposer.ts';
import { decodeEffects, type LoggedCall, type LoggedKeyedCall } from '../replicated/effects.ts';
import { textOf } from '../replicated/pages/bytes.ts';
import type { ActorCode } from '../thread/task-runner.ts';
import { Batch } from './batch.ts';
import type { View } from './view.ts';

export interface RoundParts {
  readonly host: RowHost;
  readonly kind: number;
  readonly code: ActorCode;
  readonly threads: HandlerThreads;
}

export interface RoundResult extends Pick<Batch, 'refused'> {
  /** One for each call. */
  readonly logged: readonly (LoggedCall | LoggedKeyedCall)[];
  /** Whether each change has counted. */
  readonly stored: readonly boolean[];
  /** The actors that another instance has changed first. */
  readonly lost: ReadonlySet<string>;
}

export class RoundRunner {
  readonly proposer: Proposer;
  readonly #parts: RoundParts;
  readonly #random = seededRandom(randomInt(2 ** 32));
  /** Set by the round that records the defaults, before anything else uses the proposer. */
  #view!: View;

  constructor(parts: RoundParts) {
    this.#parts = parts;
    this.proposer = new Proposer(
      { ...parts.code, keepsDictionaries: true },
      () => this.#view,
      () => this.#view.keys,
    );
  }

  /** One at a time. Without calls it runs the due timers. Afterwards the view shows what has counted. */
  async run(view: View, calls: readonly AnyCall[], turnMs: number): Promise<RoundResult> {
    const { host, kind, threads } = this.#parts;
    this.#view = view;
    const prepared = await this.proposer.prepare(calls, {
      clock: host.clock,
      random: this.#random,
      warn: host.warn,
      // The limit is that of the log, so that an app can move between the two.
      bytesMax: etcdCommandBytesMax,
      hasRivals: true,
      stamp: { ms: view.wall.startMs, isAgreed: view.wall.isAgreed },
      threads,
    });
    const entry = typeof prepared === 'object' ? prepared : undefined;
    const effects = entry && decodeEffects(entry.effects);
    const isWake = calls.length === 0;
    const batch = new Batch(view, effects, { kind, turnMs, isWake });
    const { refused } = batch;
    let stored: boolean[] = [];
    try {
      // The load may have seen a commit that the standby lacks. Only a later commit shows that an answer will last.
      const lost = new Set(isWake && batch.isEmpty ? [] : (await host.rows.commit(batch.rows)).map(textOf));
      batch.applyToView(lost);
      stored = effects?.[2].map(([id]) => !lost.has(id) && !refused.has(id)) ?? [];
      return { logged: (entry?.commands ?? []) as RoundResult['logged'], stored, lost, refused };
    } finally {
      // The database keeps the turns. Like a wake, a round takes no place in the proposer's own queues.
      if (effects !== undefined)
        this.proposer.noteApplied(effects, stored, true, { notify: () => undefined, leaseTimeMs: 0 });
    }
  }
}
