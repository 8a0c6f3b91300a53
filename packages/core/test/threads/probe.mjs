/** An actor that does what it is told, for tests with real threads. */
import { copyFileSync, open, stat, writeFileSync } from 'node:fs';
import { threadId } from 'node:worker_threads';
import { defineActor } from '@quorate/core';

export default defineActor((context) => {
  const heard = [];
  const signalledAtMs = [];
  const does = {
    echo: ({ value }) => value,
    where: () => ({ node: context.node, threadId, argument: context.argument }),
    note: ({ value }) => void heard.push(value),
    heard: () => heard,
    signalled: () => signalledAtMs,
    tell: ({ to, message }) => context.actor(to).tell(message),
    flood: ({ to, count }) => {
      for (let value = 0; value < count; value++) context.actor(to).tell({ do: 'note', value });
    },
    ask: ({ to, message, timeoutMs }) => context.actor(to).ask(message, { timeoutMs }),
    watch: ({ address }) => context.watch(context.actor(address)),
    stop: () => context.stop(),
    never: () => new Promise(() => {}),
    fail: () => {
      throw new Error('told to fail');
    },
    exit: ({ code }) => process.exit(code),
    crash: () => {
      setImmediate(() => {
        throw new Error('nobody catches this');
      });
    },
    // It answers only if the thread survives the error.
    stray: ({ isRejection }) =>
      new Promise((resolve) =>
        setImmediate(() => {
          setTimeout(resolve, 1, 'survived');
          if (isRejection) return Promise.reject(new Error('nobody handles this'));
          throw new Error('nobody catches this');
        }),
      ),
    exhaust: () => {
      const hoard = [];
      while (true) hoard.push(Array.from({ length: 10_000 }, () => ({})));
    },
    // One native call opens the gate and then the pipe. Once a test has passed the gate, the thread can therefore
    // no longer be terminated before it blocks.
    hold: ({ pipe }) => {
      try {
        copyFileSync(`${pipe}.gate`, pipe);
      } catch {
        // Only the blocking matters, not whether a pipe can be copied.
      }
    },
    holdInPool: ({ pipe }) => {
      open(pipe, 'r', () => undefined);
      // The pool starts calls in order, and one that has not started is cancelled when the thread ends.
      stat('.', () => writeFileSync(`${pipe}.held`, ''));
    },
    spin: ({ forMs }) => {
      const untilMs = performance.now() + forMs;
      while (performance.now() < untilMs);
    },
  };
  return {
    receive: (message) => does[message.do](message),
    signal(signal) {
      heard.push(signal);
      signalledAtMs.push(Date.now());
    },
  };
});
