/**
 * The side threads of a node. They start when they are needed, and end when they are idle or their node ends. Callers limit
 * their tasks, so each task gets a thread at once, and the failure of a thread concerns exactly one task.
 */
import { MessageChannel, type Worker } from 'node:worker_threads';
import { onAbort, startThread, systemClock, type Timer } from '@quorate/core';
import { blameShortage, retry, shortagePauseMs } from '@quorate/core/internal';
import type { SideOrder } from './side-task.ts';
import type { SideMessage, ThreadOrder } from './side-thread.ts';

const idleMs = 5_000;

/** With the timers that end them. */
const idle = new Map<Worker, Timer>();

/** A task that has not begun has done nothing, so it is retried for as long as descriptors or threads are lacking. */
export async function runInPool(order: SideOrder): Promise<void> {
  const { signal } = order;
  signal.throwIfAborted();
  let hasBegun = false;
  const onBegin = (): void => {
    hasBegun = true;
  };
  await retry(
    { clock: systemClock, backoff: [shortagePauseMs, shortagePauseMs], signal },
    async () => {
      const thread = takeThread();
      await runIn(thread, order, onBegin).catch((error: unknown) => {
        // This also discards a failed import, which Node remembers.
        void thread.terminate();
        throw error;
      });
      keepThread(thread);
    },
    (error) => !hasBegun && !signal.aborted && blameShortage(error),
  );
}

function takeThread(): Worker {
  // The latest comes first, so that the surplus after a burst ends.
  const thread = [...idle.keys()].at(-1) ?? newThread();
  forget(thread);
  thread.ref();
  return thread;
}

function newThread(): Worker {
  const thread = startThread(new URL('./side-thread.js', import.meta.url), { name: 'quorate-side' });
  return thread.on('error', () => forget(thread)).on('exit', () => forget(thread));
}

function keepThread(thread: Worker): void {
  thread.unref();
  const end = (): void => {
    forget(thread);
    void thread.terminate();
  };
  idle.set(thread, systemClock.after(idleMs, end));
}

function forget(thread: Worker): void {
  idle.get(thread)?.cancel();
  idle.delete(thread);
}

function runIn(thread: Worker, order: SideOrder, onBegin: () => void): Promise<void> {
  const { module, appModule, input, file, signal, answer, take } = order;
  const { port1: own, port2: port } = new MessageChannel();
  const gate = new Int32Array(new SharedArrayBuffer(4));
  return new Promise<void>((resolve, reject) => {
    const release = (): void => {
      stopListening();
      thread.off('error', fail).off('exit', exited);
      own.close();
    };
    const fail = (error: unknown): void => {
      release();
      reject(error);
    };
    const exited = (code: number): void => fail(new Error(`the side thread has exited with code ${code}`));
    const stopListening = onAbort(signal, () => fail(signal.reason));
    thread.on('error', fail).on('exit', exited);
    own.on('message', async (message: SideMessage) => {
      if (message === 'end') return resolve(release());
      try {
        if (message === 'begin') own.postMessage(onBegin());
        else own.postMessage('piece' in message ? await take(message.piece) : answer(message.request));
        // A port delivers up to 1,000 messages in one turn, so an immediate reply could delay the node's timers.
        systemClock.defer(() => {
          Atomics.store(gate, 0, 1);
          Atomics.notify(gate, 0);
        });
      } catch (error) {
        fail(error);
      }
    });
    try {
      thread.postMessage({ module, appModule, input, path: file?.path, port, gate } satisfies ThreadOrder, [
        port,
      ]);
    } catch (error) {
      fail(error);
    }
  });
}
