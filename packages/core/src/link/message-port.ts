/**
 * The link between two threads of a process: a direct port, over which frames are transferred.
 *
 * When a thread ends, Node closes its ports. A thread that closes a port and keeps running sends a farewell message
 * first. The other end can therefore tell the two cases apart without asking the app's thread, which may be busy.
 */
import type { MessagePort } from 'node:worker_threads';
import type { Link, SignsOfLife } from './link.ts';

/** What happens at this end of a port. */
export interface PortEvents {
  onFrame(frame: Uint8Array): void;
  /** The port was closed by either end, or, if `hasThreadEnded`, because the other thread has ended. */
  onClosed(hasThreadEnded: boolean): void;
}

/** Sent before a port is closed. Frames are never strings. */
const farewell = 'farewell';

/** Closes a port of a thread that keeps running. */
export function closePort(port: MessagePort): void {
  port.postMessage(farewell);
  port.close();
}

/** A link over `port`, which it starts. Frames that arrive are not checked here. */
export function messagePortLink(port: MessagePort, events: PortEvents): Link {
  let isOpen = true;
  let isDeliberate = false;
  const signsOfLife = new SharedSigns();
  port.on('message', (frame) => {
    if (frame === farewell) isDeliberate = true;
    else if (frame instanceof BigInt64Array) signsOfLife.peerGivesIn(frame);
    else events.onFrame(frame);
  });
  port.postMessage(signsOfLife.givenIn);
  port.on('close', () => {
    isOpen = false;
    events.onClosed(!isDeliberate);
  });
  return {
    send(frame) {
      if (isOpen) port.postMessage(frame, [frame.buffer as ArrayBuffer]);
    },
    close() {
      if (isOpen) closePort(port);
      isOpen = false;
      isDeliberate = true;
    },
    signsOfLife,
  };
}

/**
 * Each end writes the time of its last sign of life to memory that the other can read. Frames are never
 * `BigInt64Array`s.
 */
class SharedSigns implements SignsOfLife {
  readonly givenIn = new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
  #peersIn: BigInt64Array | undefined;

  constructor() {
    this.give();
  }

  peerGivesIn(memory: BigInt64Array): void {
    this.#peersIn = memory;
  }

  give(): void {
    Atomics.store(this.givenIn, 0, process.hrtime.bigint());
  }

  ageMs(): number | undefined {
    if (this.#peersIn === undefined) return undefined;
    const givenAtNs = Atomics.load(this.#peersIn, 0);
    // All threads share this clock; `performance.now()` starts at another time in each thread.
    return Number(process.hrtime.bigint() - givenAtNs) / 1e6;
  }
}
