/** A task that runs until its port is closed, in a thread that can be told to fail at its start. */
import { once } from 'node:events';

if (process.env.FAULT === 'error') throw new Error('no thread');

export default async function run({ port }) {
  if (port !== undefined) {
    port.on('message', () => undefined).postMessage('begun');
    await once(port, 'close');
  }
  return 'done';
}
