/** Puts the state of an effect machine into pages, which replicas save, send and back up as they do a database. */

import { type EffectUser, withdrawn } from '@quorate/consensus/state/effects';
import { builtInKey, pagedKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import type { Paged, PagedCopy, PagedHome } from '@quorate/consensus/state/paged';
import { startsWithPages } from '@quorate/consensus/state/pages/page-format';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { drained, fixed } from '@quorate/consensus/state/state-bytes';
import type { WallTimeUser } from '@quorate/consensus/state/wall-time';
import { CodedError, messageOf } from '@quorate/core';
import { GroupState } from '../group-state.ts';
import type { ActorMachine } from '../machine.ts';
import { HeapCopy } from './heap-copy.ts';
import { TreeShelves } from './shelves.ts';

class ActorPages implements Paged {
  home: PagedHome = {};
  fault: CodedError | undefined;
  pages: Pages = this.#blankPages();
  state = new GroupState(new TreeShelves(this.pages));

  copyOf(state: unknown): PagedCopy {
    return new HeapCopy(state as GroupState, this.state);
  }

  /** A handler may be reading a collection, so the former state stays until the new one is whole. */
  async restore(saved: unknown, adopt?: (state: GroupState) => void): Promise<void> {
    const [former, pages] = [this.pages, this.#blankPages()];
    const [hasPages, chunks] = await startsWithPages(saved as AsyncIterable<Uint8Array>);
    try {
      if (hasPages) await pages.restore(chunks, this.home.folder, this.home.scratch);
      const state = new GroupState(new TreeShelves(pages));
      // The upgrade from a definition with `migrate` brings a snapshot of the heap.
      this.state = hasPages ? state : await GroupState.restore(chunks, undefined, state);
    } catch (error) {
      await pages.close();
      throw error;
    }
    this.pages = pages;
    adopt?.(this.state);
    await former.close();
  }

  /** For a caller that no error may reach. The fault has stopped the replica already. */
  unlessFault<Result>(read: () => Result, fallback: Result): Result {
    try {
      const result = read();
      return this.fault === undefined ? result : fallback;
    } catch (error) {
      if (this.fault === undefined) throw error;
      return fallback;
    }
  }

  #blankPages(): Pages {
    const fail = (cause: unknown): void => {
      this.fault ??=
        cause instanceof CodedError
          ? cause
          : new CodedError('ERR_DISK_FAILED', messageOf(cause), {}, { cause });
      this.home.onFault?.(this.fault);
    };
    return new Pages(fail, () => this.home.cache);
  }
}

export function inPages<Command>(
  machine: ActorMachine<Command, WallTimeUser>,
): ActorMachine<Command, WallTimeUser> {
  const paged = new ActorPages();
  const { [builtInKey]: builtIn, [wallTimeKey]: time } = machine;
  const { prepare, ...others } = builtIn.effects as EffectUser;
  builtIn.adopt(paged.state);
  // A handler may have caught the error of a damaged page, so no entry is proposed after one.
  const effects: EffectUser = {
    ...others,
    prepare(commands, proposing) {
      const prepared = paged.unlessFault(() => prepare(commands, proposing), withdrawn);
      if (!(prepared instanceof Promise)) return prepared;
      return prepared.then(
        (entry) => (paged.fault === undefined ? entry : withdrawn),
        (error: unknown) => (paged.fault === undefined ? Promise.reject(error) : withdrawn),
      );
    },
  };
  const parts = {
    [pagedKey]: paged,
    [builtInKey]: { ...builtIn, effects },
    [wallTimeKey]: {
      ...time,
      wakeAtMs: () => paged.unlessFault(time.wakeAtMs, Number.POSITIVE_INFINITY),
      needsDate: (command: unknown) => paged.unlessFault(() => time.needsDate(command), false),
    },
    snapshot: () => fixed(drained(paged.pages.image(new Uint8Array(0)))),
    restore: (saved: unknown) => paged.restore(saved, builtIn.adopt),
  };
  return { ...machine, ...parts };
}
