/** A handler thread of a simulated node. Its marks and answers appear when the time that its handlers spend has passed. */

import type { Platform } from '@quorate/cluster/platform/platform';
import {
  type HandlerThread,
  type HandlerThreadEvents,
  markAnswered,
  markProgress,
  newProgress,
  serveHandlers,
} from '@quorate/consensus/handlers/handler-thread';
import { pause } from '@quorate/core/internal';
import type { SimulatedThread } from './simulated-thread.ts';

const loadMsMax = 100;
/** Other events can fall between a request and its answer. */
const requestMsMax = 0.2;

export function simulateHandlerThread(
  node: SimulatedThread,
  thread: SimulatedThread,
  { loadModule }: Platform,
  { received }: HandlerThreadEvents,
): HandlerThread {
  const progress = newProgress();
  const { handlerLoadMs } = thread.kernel.world;
  const takeLoadTime = (): Promise<void> =>
    handlerLoadMs === undefined ? thread.takeTime(loadMsMax) : pause(thread, handlerLoadMs);
  let answer: unknown;
  const receive = serveHandlers({
    nowMs: () => thread.nowMs(),
    mark: (task, handler) => thread.output(() => markProgress(progress, task, handler)),
    progress,
    takeAnswer: () => answer,
    loadModule: (url) => takeLoadTime().then(() => loadModule(url)),
    post(message) {
      const copy = structuredClone(message);
      // A simulated thread cannot block, so its node answers at once.
      if (copy[0] === 'question') received(copy);
      else thread.output(() => node.defer(() => received(copy)));
    },
  });
  const terminate = (): void => {
    if (!thread.isEnded) thread.end();
  };
  node.atEnd.push(terminate);
  if (node.isEnded) terminate();
  return {
    progress,
    isInterruptible: true,
    cores: Number.POSITIVE_INFINITY,
    post(message) {
      const copy = structuredClone(message);
      node.output(() => thread.after(thread.random.next() * requestMsMax, () => receive(copy)));
    },
    answer(value) {
      answer = structuredClone(value);
      markAnswered(progress);
    },
    terminate,
  };
}
