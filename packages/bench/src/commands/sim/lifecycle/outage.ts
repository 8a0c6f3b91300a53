/** Something that the app's handlers depend on, and that is down for a quarter of the time. */
import { hasCode, messageOf } from '@quorate/core';

const periodMs = 8_000;
const downMs = 2_000;
/** Retries whose pauses double would otherwise keep meeting the next outage. */
const failuresMax = 3;
/** A node notices this late that it has room again. */
const roomNoticedMs = 1_000;
const message = 'a dependency of the handler is down';

interface Circumstances {
  has(feature: 'catalog'): boolean;
  readonly guarantee: object | undefined;
  readonly nowMs: number;
}

export class Outage {
  readonly #run: Circumstances;
  readonly #failures = new Map<string, number>();
  readonly #ranWithoutRoom = new Set<string>();
  #lacksRoomUntilMs = 0;

  constructor(run: Circumstances) {
    this.#run = run;
  }

  /** Handlers call this last, so that they fail with changes that have to be undone. */
  mayFail(handler: string): void {
    const { guarantee, nowMs } = this.#run;
    if (nowMs < this.#lacksRoomUntilMs) this.#ranWithoutRoom.add(handler);
    if (!this.#run.has('catalog') || guarantee !== undefined || nowMs % periodMs >= downMs) return;
    const failures = this.#failures.get(handler) ?? 0;
    if (failures === failuresMax) return;
    this.#failures.set(handler, failures + 1);
    throw new Error(message);
  }

  /** A heap is nearly full. A handler that adds data meanwhile may be rejected, and is then retried as if it had thrown. */
  lacksRoomFor(durationMs: number): void {
    this.#lacksRoomUntilMs = Math.max(this.#lacksRoomUntilMs, this.#run.nowMs + durationMs + roomNoticedMs);
  }

  mayHaveFailed(handler: string): boolean {
    return this.#failures.has(handler) || this.#ranWithoutRoom.has(handler);
  }
}

export function isFromOutage(error: unknown): boolean {
  return hasCode(error, 'ERR_COMMAND_FAILED') && messageOf(error).includes(message);
}
