/** Runs the background work of each replica of a node for as long as it leads. */
import { setMaxListeners } from 'node:events';
import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import type { BackgroundWork } from '@quorate/consensus/state/background-work';
import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import type { ActorContext } from '@quorate/core';
import { onAbort } from '@quorate/core/internal';
import type { NodeGroups } from './node-groups.ts';

interface WatchedReplica {
  onProgress: ((leads: boolean) => void) | undefined;
}

interface Running {
  readonly work: BackgroundWork;
  readonly ending: AbortController;
}

export class BackgroundRunner {
  readonly #context: ActorContext;
  readonly #groups: NodeGroups;
  readonly #running = new Set<Running>();

  constructor(context: ActorContext, groups: NodeGroups) {
    this.#context = context;
    this.#groups = groups;
    onAbort(groups.stopped, () => {
      for (const { ending } of this.#running) ending.abort();
    });
  }

  get problems(): string[] {
    return [...this.#running].flatMap(({ work }) => work.problems());
  }

  /** @param entries of the catalog. Only a group that they list has background work */
  watch(
    group: number,
    replica: WatchedReplica,
    state: ReplicatedState,
    entries: Iterable<CatalogEntry>,
  ): void {
    const start = state.startBackgroundWork;
    if (start === undefined) return;
    const name = [...entries].find(({ number }) => number === group)?.name;
    if (name === undefined) return;
    const { clock, random, log } = this.#context;
    const groups = this.#groups;
    let running: Running | undefined;
    replica.onProgress = (leads) => {
      if (leads && running === undefined && !groups.stopped.aborted && state.builtInState !== undefined) {
        const ending = new AbortController();
        const { signal } = ending;
        setMaxListeners(0, signal);
        const work = start({
          name,
          clock,
          signal,
          isOneOfMany: groups.isOnStore,
          state: () => state.builtInState,
          findActors: (other) => groups.findActors(other, { signal }),
          createActors: (other) => groups.createActors(other, state.version, { signal }),
          nonce: () => `${clock.wallMs()} ${random.next()}`,
          warn: (message) => log.warn(message),
        });
        running = { work, ending };
        this.#running.add(running);
      }
      if (running === undefined) return;
      if (leads) return running.work.review();
      running.ending.abort();
      this.#running.delete(running);
      running = undefined;
    };
  }
}
