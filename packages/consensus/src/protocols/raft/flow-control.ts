/** How much a Raft leader sends to one follower at a time: see `leadership/flow-control.ts`. */
import { isWindowOpen, piecesInFlight } from '../leadership/flow-control.ts';
import type { PageLimits } from '../protocol.ts';
import { appendEntriesMax } from './message-codec.ts';
import type { Progress } from './progress.ts';

export interface FlowLimits {
  readonly appendBytesMax: number;
  readonly appendsInFlightMax: number;
}

/** For a follower that is catching up. */
const catchUpEntriesMax = 1_024;

/** So many full appends, by their bytes, may be under way to a follower whose answers commit entries. */
const fullAppendsInFlightMax = 8;

/** What the next append may hold. @param pieceBytes set for a follower that is catching up */
export function appendLimits(pieceBytes: number | undefined, { appendBytesMax }: FlowLimits): PageLimits {
  return pieceBytes !== undefined
    ? { bytesMax: Math.min(pieceBytes, appendBytesMax), entriesMax: catchUpEntriesMax }
    : { bytesMax: appendBytesMax, entriesMax: appendEntriesMax };
}

/** Whether one more append may be sent. @param pieceBytes as for {@link appendLimits} */
export function hasRoom(
  { state, inFlight }: Pick<Progress, 'state' | 'inFlight'>,
  pieceBytes: number | undefined,
  { appendBytesMax, appendsInFlightMax }: FlowLimits,
): boolean {
  switch (state) {
    case 'probe':
      return inFlight.count === 0;
    case 'replicate':
      return isWindowOpen(
        { messages: inFlight.count, bytes: inFlight.bytes },
        pieceBytes !== undefined
          ? {
              messagesMax: Math.min(piecesInFlight(pieceBytes, appendBytesMax), appendsInFlightMax),
              bytesMax: Number.POSITIVE_INFINITY,
            }
          : { messagesMax: appendsInFlightMax, bytesMax: appendBytesMax * fullAppendsInFlightMax },
      );
    case 'stalled':
    case 'snapshot':
      return false;
  }
}
