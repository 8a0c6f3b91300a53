/** `get` and `list`. Neither shows an actor before the timers have run that were due when the read began. */
import type { ActorRow, RowHost } from '@quorate/consensus/internal';
import { Turns } from '@quorate/core/internal';
import { firstBatch } from '../../state/batch.ts';
import type { ActorView, ListedActor } from '../message.ts';
import type { ObstacleOf } from '../replicated/group-state.ts';
import { type PackedState, stateToBytes } from '../replicated/packed-state.ts';
import { beyond, textKey, textOf } from '../replicated/pages/bytes.ts';
import type { AgreedTime } from './agreed-time.ts';
import type { Loader, Need } from './loader.ts';
import { firstOf, Request } from './request.ts';
import { actorOf } from './row-format.ts';
import { Steps } from './steps.ts';
import { dueTimeOf, type LoadedActor, type View } from './view.ts';

export interface ReadsParts {
  readonly host: RowHost;
  readonly kind: number;
  readonly loader: Loader;
  readonly time: AgreedTime;
  readonly obstacleOf: ObstacleOf;
  readonly wake: (id: string) => void;
}

interface WaitingRead extends Need {
  readonly request: Request<ActorView>;
  readonly wantsDefaults: boolean;
  /** The time of its first attempt. A timer that repeats quickly would otherwise hold it up for ever. */
  asOfMs: number;
}

const readsMax = 1_024;
const readAgainMs = 15;

export class Reads {
  readonly #parts: ReadsParts;
  readonly #steps: Steps;
  readonly #waiting = new Set<WaitingRead>();
  /** Many lists must neither crowd out the calls, nor pile up during an outage. */
  readonly #listing = new Turns(1);

  constructor(parts: ReadsParts) {
    this.#parts = parts;
    this.#steps = new Steps(parts.host.clock, () => this.#step());
  }

  get(id: string, deadlineMs: number, wantsDefaults = false): Promise<ActorView> {
    const request = new Request<ActorView>(this.#parts.host, deadlineMs, () => this.#waiting.delete(read));
    const read: WaitingRead = { id, request, wantsDefaults, asOfMs: Number.POSITIVE_INFINITY };
    this.#add(read);
    return request.promise;
  }

  /** An empty page ends a list, so one whose actors have all removed themselves is read again. */
  async list(prefix: string, from: string, deadlineMs: number): Promise<ListedActor[]> {
    for (;;) {
      const rows = await this.#page(textKey(from), textKey(prefix) + beyond, deadlineMs);
      const { startMs } = this.#parts.time.now();
      const current = rows.map(async ([key, row]): Promise<ListedActor[]> => {
        const id = textOf(key);
        const [, state, migrations = 0, obstacle] =
          dueTimeOf(actorOf(row)) > startMs ? viewOf(row) : await this.get(id, deadlineMs);
        return state === null
          ? []
          : [obstacle === undefined ? [id, state, migrations] : [id, state, migrations, obstacle]];
      });
      const page = (await Promise.all(current)).flat();
      if (page.length > 0 || rows.length === 0) return firstBatch(page, ([, state]) => state.length);
    }
  }

  #page(from: string, until: string, deadlineMs: number): ReturnType<RowHost['rows']['list']> {
    const { host, kind } = this.#parts;
    const ending = new AbortController();
    const request = new Request<Awaited<ReturnType<RowHost['rows']['list']>>>(host, deadlineMs, () =>
      ending.abort(),
    );
    this.#listing
      .run(() => host.rows.list(kind, from, until), ending.signal)
      .then(
        (rows) => request.resolve(rows),
        (error: unknown) => request.reject(error),
      );
    return request.promise;
  }

  #add(read: WaitingRead): void {
    if (read.request.isSettled) return;
    this.#waiting.add(read);
    this.#steps.within(0);
  }

  async #step(): Promise<void> {
    const taken = firstOf(this.#waiting, readsMax);
    if (taken.length === 0) return;
    try {
      const [view, covered] = await this.#parts.loader.read(taken);
      for (const read of covered) this.#answer(read, view);
    } catch (error) {
      for (const { request } of taken) request.reject(error);
    }
    if (this.#waiting.size > 0) this.#steps.within(0);
  }

  #answer(read: WaitingRead, { loaded, wall, defaults }: View): void {
    const { host, obstacleOf, wake } = this.#parts;
    const { id, request } = read;
    const { row, actor } = loaded.get(id) as LoadedActor;
    if (read.wantsDefaults) return request.resolve([0, null, 0, undefined, defaults.rows()]);
    if (row === undefined || actor === undefined) return request.resolve([0, null]);
    const obstacle = obstacleOf(id, actor, wall.nowMs);
    read.asOfMs = Math.min(read.asOfMs, wall.startMs);
    // Without a due timer the state is current, and a caller with newer code can use it.
    if (dueTimeOf(actor) > read.asOfMs) return request.resolve(viewOf(row));
    if (obstacle !== undefined) return request.resolve([...viewOf(row), obstacle]);
    request.awaits = 'timer';
    this.#waiting.delete(read);
    if (wall.isAgreed) wake(id);
    host.clock.after(readAgainMs, () => this.#add(read));
  }
}

function viewOf({ revision, state, migrations }: ActorRow): readonly [number, Uint8Array, number] {
  return [revision, stateToBytes(state as PackedState), migrations];
}
