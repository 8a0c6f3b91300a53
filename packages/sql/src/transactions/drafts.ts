/** Keeps the draft of one replica. It runs on the node's thread until a statement is long, and then in a side thread. */

import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import type { Pages } from '@quorate/consensus/state/pages/pages';
import type { SideHost } from '@quorate/consensus/state/pages/side-host';
import type { Timer } from '@quorate/core';
import { budgets } from '../engine/limits.ts';
import type { CursorName } from '../side/read-messages.ts';
import type { SqlState } from '../sql-state.ts';
import { Draft, isSpoiled, type Seed, type StepAnswer, type StepQuery } from './draft.ts';
import { SideDraft } from './side-draft.ts';

const idleMs = 10_000;
const short = { read: budgets.cached, write: budgets.cached };

export class Drafts {
  readonly #state: SqlState;
  /** The next transaction uses it again, with its prepared statements. */
  #near: Draft | undefined;
  #nearPages: Pages | undefined;
  #aside: SideDraft | undefined;
  #expiry: Timer | undefined;

  constructor(state: SqlState) {
    this.#state = state;
  }

  /** @returns where to fetch the answer, if it is not ready */
  step(host: SideHost, query: StepQuery, seed: Seed): StepAnswer | CursorName {
    this.#expiry?.cancel();
    this.#expiry = host.clock.after(idleMs, () => this.stop());
    host.calls.set('drafts', this);
    if (!this.#aside?.serves(query)) {
      this.endTurn();
      const answer = this.#stepNear(query, seed);
      if (!isSpoiled(answer)) return answer;
      this.#near = undefined;
      this.#aside = new SideDraft(host, this.#state.pages.image(), seed);
    }
    return this.#aside.step(query);
  }

  endTurn(): void {
    this.#aside?.stop();
    this.#aside = undefined;
  }

  stop(): void {
    this.endTurn();
    this.#expiry?.cancel();
    this.#near = undefined;
    this.#nearPages = undefined;
  }

  #stepNear(query: StepQuery, seed: Seed): StepAnswer {
    const { pages } = this.#state;
    try {
      if (this.#near === undefined || this.#nearPages !== pages)
        this.#near = new Draft(failingAtDamage(pages));
      this.#nearPages = pages;
      return this.#near.step(query, seed, short);
    } catch (error) {
      // A draft writes no pages, so only this query fails, unless a page could not be read.
      this.#near = undefined;
      throw error;
    }
  }
}

/** A page that cannot be read stops the replica. */
function failingAtDamage(pages: Pages): PageStore {
  return {
    pageBytes: pages.pageBytes,
    get count() {
      return pages.count;
    },
    read(number) {
      try {
        return pages.read(number);
      } catch (error) {
        // If V8 has refused memory or stack, the disk is not at fault.
        if (!(error instanceof RangeError)) pages.fail(error);
        throw error;
      }
    },
    write: () => undefined,
  };
}
