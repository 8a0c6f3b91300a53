/**
 * Frees large byte arrays immediately. The garbage collector would let tens of megabytes of them pile up in each
 * thread.
 *
 * A large message has a frame to itself, so the receiver of one from another node may free its bytes.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';

/** Byte arrays that are longer than this count as large. */
export const smallBytesMax = 2 ** 18;

let closedPort: MessagePort | undefined;

/** If `bytes` is large, it is empty afterwards, and so is every other view of its buffer. */
export function freeIfLarge({ buffer, length }: Uint8Array): void {
  if (length <= smallBytesMax || !(buffer instanceof ArrayBuffer)) return;
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1;
    closedPort.close();
  }
  // A buffer that is transferred to a closed port is freed. Node 20 has no `ArrayBuffer.transfer`.
  closedPort.postMessage(null, [buffer]);
}
