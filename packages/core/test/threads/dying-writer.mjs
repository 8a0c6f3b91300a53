/** Sends one record over a link and, after a frame from its peer, hangs at the given point of the second. */
import { parentPort, workerData } from 'node:worker_threads';
import { messagePortLink } from '../../dist/link/message-port.js';

const { port, point } = workerData;
const ignore = () => {};
const link = messagePortLink(port, { onFrame: sendSecond, onRecord: ignore, onClosed: ignore });
link.sendRecord([Uint8Array.of(1)], 1);

function hang() {
  parentPort.postMessage('hanging');
  for (;;);
}

function sendSecond() {
  const parts = [Uint8Array.of(2), Uint8Array.of(3)];
  if (point === 'in a record') Object.defineProperty(parts, 1, { get: hang });
  else port.postMessage = hang;
  link.sendRecord(parts, 2);
}
