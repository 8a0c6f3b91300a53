/** Reads of states and collections. None shows an actor before the timers have run that were due when the read began. */

import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { ActorRow, ShownRow, ShownSlice, WantedActor } from '@quorate/cluster/store/format/row-views';
import { SharedPolls } from '../../../client/shared-polls.ts';
import { firstBatch } from '../../../state/batch.ts';
import type { ActorQuery, ActorView, EntryPage, ListedActor, SliceRange } from '../../message.ts';
import { type PackedState, stateToBytes } from '../../packed-state.ts';
import type { ObstacleOf } from '../../replicated/group-state.ts';
import { beyond, textKey, textOf } from '../../replicated/pages/bytes.ts';
import { rowBytes } from '../../replicated/pages/collections.ts';
import { sliceBytesMax } from '../../replicated/stored-slices.ts';
import type { AgreedTime } from '../agreed-time.ts';
import { Request } from '../request.ts';
import { actorOf } from '../row-format.ts';
import { dueTimeOf } from '../view.ts';
import { type InTurn, type Patience, ReadQueue, takingTurns } from './read-queue.ts';

export interface ReadsParts {
  readonly host: RowHost;
  readonly kind: number;
  /** A tool cannot run timers, and shows actors as they are stored. */
  readonly timers?: {
    readonly time: AgreedTime;
    readonly obstacleOf: ObstacleOf;
    readonly wake: (id: string) => void;
  };
}

type Current = readonly [shown: ShownRow | null, obstacle?: string];

const readAgainMs = 15;

export class Reads {
  /** Actors as they are stored. */
  readonly stored: ReadQueue<WantedActor, ShownRow | null>;
  readonly #parts: ReadsParts;
  readonly #inTurn: InTurn;
  /** By version and id, the waits for a due timer. */
  readonly #polls = new SharedPolls<ShownRow | null>();

  constructor(parts: ReadsParts) {
    const { host, kind } = parts;
    const room = { bytesMax: sliceBytesMax, entryBytes: rowBytes };
    this.stored = new ReadQueue(host, (wanted) => host.views.actors(kind, wanted, room));
    this.#parts = parts;
    this.#inTurn = takingTurns(host);
  }

  async get(id: string, patience: Patience, ranges?: readonly SliceRange[]): Promise<ActorView> {
    const [shown, obstacle] = await this.#current(id, ranges, patience);
    if (shown === null) return [0, null];
    const view = viewOf(shown.row);
    if (ranges === undefined) return obstacle === undefined ? view : [...view, obstacle];
    return [
      ...view,
      obstacle,
      undefined,
      shown.slices.map((slice) => [entriesOf(slice), slice[1], slice[2]]),
    ];
  }

  /** Waits until the actor has another revision. */
  async next(id: string, revision: number, patience: Patience): Promise<ActorView> {
    const { host, kind } = this.#parts;
    for (;;) {
      const change = new Request<void>(host, patience.deadlineMs, () => undefined, patience.signal);
      await change.promise.finally(host.views.watch(kind, textKey(id), revision, () => change.resolve()));
      const view = await this.get(id, patience);
      if (view[0] !== revision) return view;
    }
  }

  async entries(query: ActorQuery & { 0: 'entries' }, patience: Patience): Promise<EntryPage> {
    const { 1: id, 2: name, 3: from, 4: to, 5: isReverse, 6: limit } = query;
    const [shown, obstacle] = await this.#current(id, [[name, from, to, isReverse, limit]], patience);
    if (shown === null) return [[], false, 0];
    const { revision, migrations } = shown.row;
    if (obstacle !== undefined) return [[], false, revision, obstacle];
    const slice = shown.slices[0] as ShownSlice;
    return [entriesOf(slice), slice[1], revision, null, migrations, slice[3]];
  }

  /** An empty page ends a list, so one whose actors have all removed themselves is read again. */
  async list(prefix: string, from: string, patience: Patience): Promise<ListedActor[]> {
    const { host, kind, timers } = this.#parts;
    for (;;) {
      const rows = await this.#inTurn(patience, () =>
        host.rows.list(kind, textKey(from), textKey(prefix) + beyond),
      );
      const startMs = timers?.time.now().startMs ?? Number.NEGATIVE_INFINITY;
      const current = rows.map(async ([key, row]): Promise<ListedActor[]> => {
        const id = textOf(key);
        const [, state, migrations = 0, obstacle] =
          dueTimeOf(actorOf(row)) > startMs ? viewOf(row) : await this.get(id, patience);
        return state === null
          ? []
          : [obstacle === undefined ? [id, state, migrations] : [id, state, migrations, obstacle]];
      });
      const page = (await Promise.all(current)).flat();
      if (page.length > 0 || rows.length === 0) return firstBatch(page, ([, state]) => state.length);
    }
  }

  async #current(
    id: string,
    ranges: readonly SliceRange[] | undefined,
    patience: Patience,
  ): Promise<Current> {
    const { timers } = this.#parts;
    const wanted: WantedActor = {
      id: textKey(id),
      ranges: ranges?.map(([name, ...span]) => [textKey(name), ...span]),
    };
    // The first attempt sets the time. A timer that repeats quickly would otherwise hold the read up for ever.
    let asOfMs = Number.POSITIVE_INFINITY;
    let shown = await this.stored.add(wanted, patience);
    while (shown !== null && timers !== undefined) {
      const actor = actorOf(shown.row);
      // Only timers depend on the time, which takes long to read.
      const wall = actor.timers.length > 0 ? timers.time.now() : undefined;
      const obstacle = timers.obstacleOf(id, actor, wall?.nowMs ?? 0);
      asOfMs = Math.min(asOfMs, wall?.startMs ?? 0);
      // Without a due timer the state is current, and a caller with newer code can use it.
      if (dueTimeOf(actor) > asOfMs) break;
      if (obstacle !== undefined) return [shown, obstacle];
      if (wall?.isAgreed) timers.wake(id);
      shown = await this.#afterTimer(id, shown.row.version, patience);
      if (ranges !== undefined) shown = await this.stored.add(wanted, { ...patience, awaits: 'timer' });
    }
    return [shown];
  }

  /** All reads that wait for the timer of one actor share a poll. Each keeps its own deadline and signal. */
  #afterTimer(id: string, version: number, { deadlineMs, signal }: Patience): Promise<ShownRow | null> {
    const ending = new AbortController();
    const request = new Request<ShownRow | null>(
      this.#parts.host,
      deadlineMs,
      () => ending.abort(null),
      signal,
    );
    request.awaits = 'timer';
    this.#polls
      .wait(`${version} ${id}`, ending.signal, (shared) => this.#pollTimer(id, version, shared))
      .then(
        (shown) => request.resolve(shown),
        (error: unknown) => request.reject(error),
      );
    return request.promise;
  }

  /** Ends when the actor has changed, or its timer has turned out to have an obstacle. */
  async #pollTimer(id: string, version: number, signal: AbortSignal): Promise<ShownRow | null> {
    const { timers } = this.#parts;
    const patience = { deadlineMs: Number.POSITIVE_INFINITY, signal };
    for (;;) {
      const shown = await this.stored.add({ id: textKey(id) }, patience, readAgainMs);
      if (timers === undefined || shown?.row.version !== version) return shown;
      const [actor, wall] = [actorOf(shown.row), timers.time.now()];
      const isDue = dueTimeOf(actor) <= wall.startMs;
      if (!isDue || timers.obstacleOf(id, actor, wall.nowMs) !== undefined) return shown;
      if (wall.isAgreed) timers.wake(id);
    }
  }
}

function viewOf({ revision, state, migrations }: ActorRow): readonly [number, Uint8Array, number] {
  return [revision, stateToBytes(state as PackedState), migrations];
}

function entriesOf([entries]: ShownSlice): EntryPage[0] {
  return entries.map(([key, value]) => [key, stateToBytes(value as PackedState)]);
}
