/** An actor that works with memory, blocks its thread, and streams. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineActor, methods, transfer } from '@quorate/core';

const patienceMs = 30_000;

export default defineActor((context) => {
  let given;
  return {
    receive: methods({
      echo: (value) => value,
      give: (memory) => (given = transfer(memory)),
      kept: () => given.byteLength,
      layout: (...views) => views.map(({ byteOffset, buffer }) => [byteOffset, buffer.byteLength]),
      greet: (port) => port.postMessage('hello'),
      relay: (address, call) => context.actor(address).ask(call, { timeoutMs: patienceMs }),
      raise(flags, at) {
        Atomics.store(flags, at, 1);
        Atomics.notify(flags, at);
      },
      /** Raises the first flag, and blocks until the second one is raised. */
      block(flags) {
        Atomics.store(flags, 0, 1);
        Atomics.wait(flags, 1, 0, patienceMs);
      },
      /** Blocks after each report until the app has counted it. */
      report: (heard, sizes) =>
        sizes.every((size, step) => {
          context.actor('app/progress').tell(new Uint8Array(size));
          return Atomics.wait(heard, 0, step, patienceMs) !== 'timed-out';
        }),
      sleep: (ms) => sleep(ms, 'slept', { signal: context.abortSignal() }),
      fail() {
        throw new Error('a bad input');
      },
      spin() {
        while (true);
      },
      *count(length) {
        for (let item = 0; item < length; item++) yield item;
      },
      heapBytes() {
        globalThis.gc();
        const { heapUsed, external } = process.memoryUsage();
        return heapUsed + external;
      },
    }),
    stopped: () => context.argument && context.log.info(context.argument),
  };
});
