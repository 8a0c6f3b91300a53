/** The side threads of a node. They start when they are needed, and end when they are idle or their node ends. */
import { EventEmitter } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import { blameShortage, onAbort, retry, shortagePauseMs, threadPump } from '@quorate/core/internal';
import { GuardedPool } from './guarded-pool.ts';
import { type SideOrder, threadsMax } from './side-task.ts';
import type { SideMessage, ThreadOrder } from './side-thread.ts';

const trialThreads = 2;
const filename = new URL('../../side-entry.cjs', import.meta.url).href;
// Callers limit their tasks, because piscina starts no thread for its queue when a running task is aborted.
const maxThreads = Object.values(threadsMax).reduce<number>((sum, count) => sum + count, trialThreads);
const pool = new GuardedPool<ThreadOrder, void>(
  (options, Pool) => new Pool({ ...options, filename, maxThreads }),
);

/** A task that has not begun has done nothing, so it is retried for as long as descriptors or threads are lacking. */
export async function runInPool(order: SideOrder): Promise<void> {
  const { signal } = order;
  signal.throwIfAborted();
  const progress = { hasBegun: false };
  await retry(
    { clock: systemClock, backoff: [shortagePauseMs, shortagePauseMs], signal },
    () => runOnce(order, progress),
    (error) => !progress.hasBegun && !signal.aborted && blameShortage(error),
  );
}

async function runOnce(order: SideOrder, progress: { hasBegun: boolean }): Promise<void> {
  const { module, appModule, input, file, signal, answer, take } = order;
  const { port1: own, port2: port } = new MessageChannel();
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const stop = new EventEmitter();
  let cause: unknown;
  const abort = (error: unknown): void => {
    cause ??= error;
    stop.emit('abort');
  };
  const stopListening = onAbort(signal, () => abort(signal.reason));
  own.on('message', async (message: SideMessage) => {
    try {
      if (message === 'begin') progress.hasBegun = true;
      else own.postMessage('piece' in message ? await take(message.piece) : answer(message.request));
      // A port delivers up to 1,000 messages in one turn, so an immediate reply could delay the node's timers.
      systemClock.defer(() => {
        Atomics.store(gate, 0, 1);
        Atomics.notify(gate, 0);
      });
    } catch (error) {
      abort(error);
    }
  });
  try {
    const nodeBell = threadPump.bell;
    await pool.run({ module, appModule, input, path: file?.path, port, gate, nodeBell }, [port], stop);
  } catch (error) {
    throw cause ?? error;
  } finally {
    stopListening();
    own.close();
  }
}
