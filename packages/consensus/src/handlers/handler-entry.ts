/** The entry point of a real `HandlerThread`. */
import { type MessagePort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import { bellBits, loadModule, outliveUnhandledRejections, ringBell } from '@quorate/core/internal';
import {
  type FromHandlerThread,
  markProgress,
  progressAt,
  serveHandlers,
  type ToHandlerThread,
} from './handler-thread.ts';
import { sourceHashOf } from './source-hash.ts';

const { port, answers } = workerData as Record<'port' | 'answers', MessagePort>;
const progress: Int32Array = workerData.progress;
const post = (message: FromHandlerThread): void => {
  port.postMessage(message);
  Atomics.add(progress, progressAt.posts, 1);
  Atomics.notify(progress, progressAt.posts);
  ringBell(workerData.nodeBell, bellBits.posted);
};
const receive = serveHandlers({
  nowMs: systemClock.nowMs,
  mark: (task, handler) => markProgress(progress, task, handler),
  progress,
  takeAnswer: () => receiveMessageOnPort(answers)?.message,
  loadModule,
  sourceHashOf,
  post,
});

// A request that throws gets no answer, so it has to end the thread. A callback that a handler has left behind need not.
let isServing = false;
outliveUnhandledRejections(
  (error) => post(['uncaught', error]),
  () => false,
  () => isServing,
);
port.on('message', (message: ToHandlerThread) => {
  isServing = true;
  receive(message);
  isServing = false;
});
