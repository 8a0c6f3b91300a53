/** The side threads of a node. They start when they are needed, and end when they are idle or their node ends. */
import { MessageChannel } from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import { Piscina } from 'piscina';
import type { SideOrder } from './side-task.ts';
import type { SideMessage, ThreadOrder } from './side-thread.ts';
import { threadFlagsOf } from './thread-flags.ts';

const pool = new Piscina<ThreadOrder, void>({
  filename: new URL('../../side-entry.cjs', import.meta.url).href,
  minThreads: 0,
  // Callers limit their tasks, because piscina starts no thread for its queue when a running task is aborted.
  maxThreads: 1_024,
  idleTimeout: 5_000,
  ...threadFlagsOf(process),
  // Otherwise an idle thread blocks, and does not collect the memory of its last task.
  atomics: 'disabled',
  recordTiming: false,
});
// This reports only the failure of a thread without a task, which has lost nothing.
pool.on('error', () => undefined);

export async function runInPool(order: SideOrder): Promise<void> {
  const { module, appModule, input, file, signal, answer, take } = order;
  signal.throwIfAborted();
  const { port1: own, port2: port } = new MessageChannel();
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const stop = new AbortController();
  signal.addEventListener('abort', () => stop.abort(signal.reason));
  own.on('message', async (message: SideMessage) => {
    try {
      own.postMessage('piece' in message ? await take(message.piece) : answer(message.request));
      // A port delivers up to 1,000 messages in one turn, so an immediate reply could delay the node's timers.
      systemClock.defer(() => {
        Atomics.store(gate, 0, 1);
        Atomics.notify(gate, 0);
      });
    } catch (error) {
      stop.abort(error);
    }
  });
  try {
    // Piscina's type for the list resolves to the options of postMessage, but it takes an array.
    const options = { signal: stop.signal, transferList: [port] as never };
    await pool.run({ module, appModule, input, path: file?.path, port, gate }, options);
  } catch (error) {
    throw stop.signal.reason ?? error;
  } finally {
    own.close();
  }
}
