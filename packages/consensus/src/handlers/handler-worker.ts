/** Starts a real `HandlerThread`. */
import { availableParallelism } from 'node:os';
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  resourceLimits,
  SHARE_ENV,
} from 'node:worker_threads';
import { systemClock } from '@quorate/core';
import {
  descriptorShortage,
  noteShortage,
  spareDescriptors,
  startThread,
  threadFailureOf,
  threadPump,
} from '@quorate/core/internal';
import {
  type FromHandlerThread,
  type HandlerThread,
  type HandlerThreadEvents,
  markAnswered,
  newProgress,
  progressAt,
} from './handler-thread.ts';

const sliceMsMax = 5;
/** A handler that takes longer to ask again is computing, so the node returns to its other work. */
const nextQuestionMsMax = 1;

/** In a worker thread `inspector.url()` is undefined, so this reads the flags. */
const mayBeDebugged =
  process.env['VSCODE_INSPECTOR_OPTIONS'] !== undefined ||
  /--inspect(-brk|-wait)?(=|\s|$)/.test([...process.execArgv, process.env['NODE_OPTIONS']].join(' '));

export function startHandlerWorker({ received, exited }: HandlerThreadEvents): HandlerThread {
  const shortage = descriptorShortage(spareDescriptors);
  if (shortage !== undefined) {
    noteShortage(shortage);
    throw new Error(`the process is out of file descriptors (${shortage})`);
  }
  // The app's module may use `parentPort` itself.
  const { port1: own, port2: port } = new MessageChannel();
  const { port1: ownAnswers, port2: answers } = new MessageChannel();
  const progress = newProgress();
  const worker = startThread(new URL('./handler-entry.js', import.meta.url), {
    name: 'handlers',
    workerData: { port, answers, progress, nodeBell: threadPump.bell },
    transferList: [port, answers],
    resourceLimits,
    env: SHARE_ENV,
  });
  worker.on('error', (error) => exited(threadFailureOf(error)));
  worker.on('exit', (code) => exited(`it exited with code ${code}`));
  /** Set while `received` runs and has not answered. An answer at any other time has to wake the thread itself. */
  let isAsking = false;
  const isAnsweredAtOnce = (message: FromHandlerThread): boolean => {
    isAsking = true;
    received(message);
    const isAnswered = !isAsking;
    isAsking = false;
    return isAnswered;
  };
  own.on('message', inSlices(own, progress, received, isAnsweredAtOnce));
  return {
    progress,
    isInterruptible: !mayBeDebugged,
    cores: availableParallelism(),
    post: (message) => own.postMessage(message),
    answer(value) {
      ownAnswers.postMessage(value);
      if (!isAsking) markAnswered(progress);
      isAsking = false;
    },
    terminate() {
      own.close();
      void worker.terminate();
    },
  };
}

/**
 * Returns a listener that lets the thread continue after each question, and stays for its next ones. Otherwise each read
 * would wait for a whole turn of the node's event loop. A slice is no longer than the time since the previous one, so
 * quick work of other groups is hardly delayed.
 */
function inSlices(
  port: MessagePort,
  progress: Int32Array,
  received: HandlerThreadEvents['received'],
  isAnsweredAtOnce: (message: FromHandlerThread) => boolean,
): HandlerThreadEvents['received'] {
  let endedAtMs = 0;
  return (first) => {
    if (first[0] !== 'question') return received(first);
    const beganAtMs = systemClock.nowMs();
    const untilMs = beganAtMs + Math.min(sliceMsMax, beganAtMs - endedAtMs);
    for (let message: FromHandlerThread | undefined = first; message; message = nextMessage(port, progress)) {
      if (!isAnsweredAtOnce(message)) break;
      if (systemClock.nowMs() >= untilMs) {
        // A port delivers up to 1,000 messages in one turn, so an immediate answer could delay the node's timers.
        systemClock.defer(() => markAnswered(progress));
        break;
      }
      markAnswered(progress);
    }
    endedAtMs = systemClock.nowMs();
  };
}

function nextMessage(port: MessagePort, progress: Int32Array): FromHandlerThread | undefined {
  // A message is counted after it was posted, so the count of the previous one can end a wait too.
  for (;;) {
    const posts = Atomics.load(progress, progressAt.posts);
    const next = receiveMessageOnPort(port);
    if (next !== undefined) return next.message;
    if (Atomics.wait(progress, progressAt.posts, posts, nextQuestionMsMax) === 'timed-out') return undefined;
  }
}
