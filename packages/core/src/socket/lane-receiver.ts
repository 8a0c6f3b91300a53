/** Joins the pieces that a `LaneSender` has sent into frames, and answers each piece with a receipt. */
import { nameLengthMax } from '../actor/address.ts';
import type { Clock } from '../async/clock.ts';
import { CodedError } from '../errors/coded-error.ts';
import { decodeControlFrame, encodeControlFrame, frameBytesMax, frameTypes } from '../wire/frame.ts';
import { flag, integer, text, tuple } from '../wire/schema.ts';
import { FrameReader } from './frame-reader.ts';
import { LaneActivity } from './lane-activity.ts';

const pieceSchema = tuple(text(2 * nameLengthMax + 1), integer(0), flag);
const lanesMax = 2 ** 16;

export class LaneReceiver {
  readonly activity = new LaneActivity();
  readonly #clock: Clock;
  readonly #write: (bytes: Uint8Array) => void;
  readonly #readers = new Map<string, FrameReader>();
  #piece: { lane: string; reader: FrameReader; left: number; hasMore: boolean } | undefined;
  #heldBytes = 0;

  constructor(clock: Clock, write: (bytes: Uint8Array) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** Whether the next bytes of the stream are for {@link read}. */
  get isInPiece(): boolean {
    return this.#piece !== undefined;
  }

  /** The memory that the incomplete frames take. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Takes the frame that announces a piece. @throws CodedError `ERR_FRAME_INVALID` */
  begin(frame: Uint8Array): void {
    const [lane, left, hasMore] = pieceSchema(decodeControlFrame(frameTypes.piece, frame), 'piece');
    if (left === 0) this.#sendReceipt();
    else this.#piece = { lane, reader: this.#readers.get(lane) ?? this.#open(lane), left, hasMore };
  }

  /** @returns how many of the bytes belong to the current piece @throws CodedError `ERR_FRAME_INVALID` */
  read(bytes: Uint8Array, onFrame: (frame: Uint8Array) => boolean): number {
    const piece = this.#piece;
    if (piece === undefined) return 0;
    const { lane, reader, hasMore } = piece;
    const count = Math.min(piece.left, bytes.length);
    const nowMs = this.#clock.nowMs();
    this.activity.moved(nowMs);
    piece.left -= count;
    this.#heldBytes -= reader.heldBytes;
    reader.read(bytes.subarray(0, count), onFrame);
    if (piece.left > 0 || hasMore) this.#heldBytes += reader.heldBytes;
    else {
      this.#readers.delete(lane);
      this.activity.ended(lane, nowMs);
    }
    if (piece.left > 0) return count;
    this.#piece = undefined;
    this.#sendReceipt();
    return count;
  }

  #sendReceipt(): void {
    this.#write(encodeControlFrame(frameTypes.receipt, this.#clock.nowMs()));
  }

  #open(lane: string): FrameReader {
    if (this.#readers.size >= lanesMax)
      throw new CodedError('ERR_FRAME_INVALID', `frame: more than ${lanesMax} lanes are incomplete`);
    const reader = new FrameReader(frameBytesMax);
    this.#readers.set(lane, reader);
    this.#heldBytes += reader.heldBytes;
    this.activity.began(lane, this.#clock.nowMs());
    return reader;
  }
}
