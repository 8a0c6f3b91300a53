/** What a link offers beside frames and records if it leads to another thread of the same system. */
import { type Attachment, closePorts } from '../attachments.ts';

/** A record with its attachments. */
export interface Shipment {
  /** Its bytes as Latin-1 text. While a thread holds large buffers that it has just received, V8 collects garbage for each new buffer. */
  readonly record: string;
  readonly attachments: readonly Attachment[];
}

export interface ThreadLane {
  /** Whether a record of this length would gain nothing by waiting for others. */
  isReadyFor(length: number): boolean;
  /**
   * Keeps its order with frames and records. What the sender has given up has been moved when this returns.
   * @throws CodedError `ERR_VALUE_INVALID`, and nothing is sent or moved
   */
  ship(shipment: Shipment): void;
}

/** Must be called for whatever a link drops, because that may be a shipment with ports. */
export function dropped(posted: unknown): void {
  closePorts((posted as Partial<Shipment> | undefined)?.attachments);
}
