/** The keys and values of an inbox's index (`../replicated/lanes.ts`). This is a stored format. */
import { createHash } from 'node:crypto';
import type { Load, Message } from '../../message.ts';
import { type Bytes, fromU64, u64 } from './bytes.ts';
import type { RowFormat, ValueFormat } from './shelves.ts';

export type Pair = Pick<Message, 'from' | 'fromId' | 'toId'>;

export interface Lane extends Load {
  /** It is 0 in an empty lane. */
  first: number;
  last: number;
  retryAtMs: number | null;
}

export interface Receiver {
  readonly ready: Load;
  readonly stuck: Load;
  isAside: boolean;
}

/** Lanes and receivers are decimal numbers with commas, which takes a fraction of the time of `packRow`. */
const numbersOf = <Row extends number[]>(row: Bytes): Row => JSON.parse(`[${row}]`);

const lane: RowFormat<Lane> = {
  pack: ({ count, bytes, first, last, retryAtMs }) =>
    `${count},${bytes},${first},${last}${retryAtMs === null ? '' : `,${retryAtMs}`}`,
  unpack(row) {
    const [count, bytes, first, last, ...retry] =
      numbersOf<[number, number, number, number, ...number[]]>(row);
    return { count, bytes, first, last, retryAtMs: retry[0] ?? null };
  },
};

const receiver: RowFormat<Receiver> = {
  pack: ({ ready, stuck, isAside }) =>
    `${ready.count},${ready.bytes},${stuck.count},${stuck.bytes},${Number(isAside)}`,
  unpack(row) {
    const [count, bytes, stuckCount, stuckBytes, aside] =
      numbersOf<[number, number, number, number, number]>(row);
    return { ready: { count, bytes }, stuck: { count: stuckCount, bytes: stuckBytes }, isAside: aside === 1 };
  },
};

const mark: RowFormat<true> = { pack: () => '', unpack: () => true };
const link: ValueFormat<number> = { bytesOf: () => 0, pack: u64, unpack: (row) => fromU64(row, 0) };
const key: ValueFormat<Bytes> = { bytesOf: ({ length }) => length, pack: (row) => row, unpack: (row) => row };

export const formats = { lane, receiver, mark, link, key } as const;

const plainKeyBytesMax = 63;

/** No key is the beginning of another. */
export function keyOf(text: string): Bytes {
  const bytes = Buffer.from(text);
  if (bytes.length <= plainKeyBytesMax) return String.fromCharCode(bytes.length) + bytes.toString('latin1');
  return String.fromCharCode(plainKeyBytesMax + 1) + createHash('sha256').update(bytes).digest('binary');
}

/** It follows the key of the receiver in the key of a lane. */
export function senderKeyOf({ from, fromId }: Pair): Bytes {
  return keyOf(`${from.length} ${from}${fromId}`);
}
