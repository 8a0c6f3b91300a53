/**
 * Gives each put its dot and its time, before the value is sent.
 *
 * The dots are laid out so that two kinds of sets have few ranges. A key that is rewritten gets a block of counters, which
 * keeps its version short. Keys get their counters one after the other, which keeps the dots of dropped tombstones short.
 */
import { createHash } from 'node:crypto';
import { type ActorContext, CodedError } from '@quorate/core';
import { bytesOf, type KeyState } from './key-state.ts';
import type { Answer } from './message.ts';
import { type Dot, includes, type VersionVector } from './version-vector.ts';

const siblingsMax = 100;
const siblingBytesMax = 8 * 2 ** 20;

/** At least this many reservations are remembered. One that is forgotten and asked for again only leaves a gap. */
const rememberedMin = 4_096;

/** The first put of a key takes a single counter, because most short-lived keys have no second one. */
const blockSize = 2 ** 20;

/**
 * A node writes under several names in turn. The dropped dots of a name are merged and sent as a whole, and each live
 * value leaves a gap in them, so one name for all keys would make that slow.
 */
const lanes = 1_024;
const blocksPerTurn = 256;

/** The counters of a key that are still unused; none if `next` is above `last`. */
type Block = readonly [writer: string, next: number, last: number];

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
  readonly #blocks = new Map<string, Block>();
  /** The name and the highest assigned counter of each lane. */
  readonly #lanes: Dot[] = [];
  #blockCount = 0;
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
    let [writer, next, last] = this.#blocks.get(put.key) ?? this.#newBlock(1);
    if (next > last) [writer, next, last] = this.#newBlock(blockSize);
    // A version that someone made up may hold dots of the future, and a put with one of them would count as replaced.
    while (includes(seen, [writer, next]) || includes(put.replaced, [writer, next]))
      [writer, next, last] = [`${this.name()}+${++this.#renamings}`, 1, blockSize];
    this.#blocks.set(put.key, [writer, next + 1, last]);
    // Later than the values that are here, whatever the clocks of their writers said.
    const timeMs = Math.max(Math.floor(this.#context.clock.wallMs()), (newest?.[1] ?? 0) + 1);
    const reserved: Answer<'reserve'> = [[writer, next], timeMs];
    if (this.#recent.size === rememberedMin) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(put.id, reserved);
    return reserved;
  }

  /** Forgets a key. Returns the dots of its block that will now never be used. */
  release(key: string): VersionVector {
    const block = this.#blocks.get(key);
    this.#blocks.delete(key);
    return block === undefined || block[1] > block[2] ? [] : [block];
  }

  #newBlock(size: number): Block {
    const lane = Math.floor(this.#blockCount++ / blocksPerTurn) % lanes;
    const [writer, counter] = this.#lanes[lane] ?? [`${this.name()}.${lane}`, 0];
    this.#lanes[lane] = [writer, counter + size];
    return [writer, counter + 1, counter + size];
  }
}

function requireRoom({ key, replaced, bytes }: PlannedPut, [, siblings]: KeyState): void {
  const staying = siblings.filter(([dot]) => !includes(replaced, dot));
  // A put that replaces something is how a key gets smaller again.
  if (staying.length < siblings.length) return;
  if (siblings.length < siblingsMax && bytesOf(siblings) + bytes <= siblingBytesMax) return;
  throw new CodedError(
    'ERR_CONFLICT',
    `the key has ${siblings.length} values of ${bytesOf(siblings)} bytes; allowed: ${siblingsMax} values of ${siblingBytesMax} bytes. Call get(), merge the values, and pass its version to put()`,
    { key, values: siblings.length },
  );
}
