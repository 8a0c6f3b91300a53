/** Gives each put its dot and its time, before the value is sent. */
import { createHash } from 'node:crypto';
import { type ActorContext, CodedError } from '@quorate/core';
import { bytesOf, type KeyState } from './key-state.ts';
import type { Answer } from './message.ts';
import { type Dot, includes, type VersionVector } from './version-vector.ts';

const siblingsMax = 100;
const siblingBytesMax = 8 * 2 ** 20;

/** At least so many reservations are remembered. One that is forgotten and asked for again only leaves a gap. */
const rememberedMin = 4_096;

export interface PlannedPut {
  readonly key: string;
  /** The same in each attempt. */
  readonly id: string;
  readonly replaced: VersionVector;
  readonly bytes: number;
}

export class Writer {
  readonly #context: ActorContext;
  readonly #name: string;
  readonly #lastDots = new Map<string, Dot>();
  #recent = new Map<string, Answer<'reserve'>>();
  #older = new Map<string, Answer<'reserve'>>();
  #renamings = 0;

  constructor(context: ActorContext) {
    const { node, random, clock } = context;
    this.#context = context;
    // The random numbers repeat when the actor restarts in the same thread; the clocks do not.
    const start = JSON.stringify([node, random.next(), clock.nowMs(), clock.wallMs()]);
    this.#name = createHash('sha256').update(start).digest('base64url').slice(0, 11);
  }

  /** New at each start, because the counters are lost with the memory. */
  name(): string {
    return this.#name;
  }

  /** @throws CodedError ERR_CONFLICT */
  reserve(put: PlannedPut, state: KeyState): Answer<'reserve'> {
    const known = this.#recent.get(put.id) ?? this.#older.get(put.id);
    if (known !== undefined) return known;
    requireRoom(put, state);
    const [seen, [newest]] = state;
    const [writer, counter] = this.#lastDots.get(put.key) ?? [this.name(), 0];
    let dot: Dot = [writer, counter + 1];
    // A version that someone made up may hold dots of the future, and a put with one of them would count as replaced.
    while (includes(seen, dot) || includes(put.replaced, dot))
      dot = [`${this.name()}.${++this.#renamings}`, 1];
    this.#lastDots.set(put.key, dot);
    // Later than the values that are here, whatever the clocks of their writers said.
    const timeMs = Math.max(Math.floor(this.#context.clock.wallMs()), (newest?.[1] ?? 0) + 1);
    const reserved: Answer<'reserve'> = [[...dot], timeMs];
    if (this.#recent.size === rememberedMin) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(put.id, reserved);
    return reserved;
  }
}

function requireRoom({ key, replaced, bytes }: PlannedPut, [, siblings]: KeyState): void {
  const staying = siblings.filter(([dot]) => !includes(replaced, dot));
  // A put that replaces something is how a key gets smaller again.
  if (staying.length < siblings.length) return;
  if (siblings.length < siblingsMax && bytesOf(siblings) + bytes <= siblingBytesMax) return;
  throw new CodedError(
    'ERR_CONFLICT',
    `the key has ${siblings.length} values of ${bytesOf(siblings)} bytes; allowed: ${siblingsMax} values of ${siblingBytesMax} bytes. Get it, and put with its version`,
    { key, values: siblings.length },
  );
}
