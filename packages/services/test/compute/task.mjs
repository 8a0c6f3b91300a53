// Stored fixtures name this path, so the file cannot move.
/** A task for real threads that does what its input names. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, resourceLimits, threadId } from 'node:worker_threads';
import { defineTask, NonRetryableError } from '@quorate/services';

function compute(durationMs) {
  for (const untilMs = performance.now() + durationMs; performance.now() < untilMs; );
}

let runsInThread = 0;

const behaviors = {
  echo: (value) => value,
  inflate: (length) => 'x'.repeat(length),
  count: () => ++runsInThread,
  report(value, { progress, signal }) {
    progress('begun');
    progress([value, signal.aborted]);
  },
  compute,
  async sign({ key, durationMs }, { put, progress }) {
    put(key, threadId);
    progress(threadId);
    await sleep(durationMs);
    return threadId;
  },
  linger(durationMs, { progress }) {
    progress('begun');
    return sleep(durationMs, 'done');
  },
  block(durationMs, { progress }) {
    progress(threadId);
    compute(durationMs);
  },
  throw() {
    throw new RangeError('no good');
  },
  exit: () => process.exit(3),
  throwLater() {
    setTimeout(() => {
      throw new Error('from a timer');
    });
    return new Promise(() => undefined);
  },
  forgetToAwait: () => void Promise.reject(new Error('not awaited')),
  fillHeap() {
    for (const kept = []; ; ) kept.push(Array(10_000).fill(kept.length));
  },
  chatter(_, { progress }) {
    for (const message of [null, 7, { type: 'read' }]) parentPort.postMessage(message);
    for (let step = 1; step <= 1_000_000; step++) progress(step);
  },
  async heed(file, { signal, progress }) {
    progress('begun');
    await sleep(60_000, undefined, { signal }).catch(() => appendFileSync(file, signal.reason.code));
  },
  async cleanUp(file, { signal, progress }) {
    progress(threadId);
    await sleep(600_000, undefined, { signal }).catch(() => undefined);
    appendFileSync(file, `${signal.reason.message}\n`);
    return 'partial';
  },
  async untilExists(file, { progress }) {
    progress('begun');
    while (!existsSync(file)) await sleep(10);
    return 'done';
  },
  /** The child process tells that it has begun, so that the thread is certainly in the call. */
  child: (file) =>
    void execFileSync('sh', ['-c', 'touch "$0"; while [ -e "$0" ]; do sleep 0.05; done', file]),
  giveUp() {
    throw new NonRetryableError('declined', { cause: { status: 402 } });
  },
  environment: (name) => process.env[name],
  required: () => Object.keys(createRequire(import.meta.url).cache),
  limits: () => resourceLimits,
  thread: () => threadId,
  ignore({ looksAtSignal }, context) {
    context.progress(looksAtSignal && context.signal.aborted);
    compute(Number.POSITIVE_INFINITY);
  },
  async read({ path, ...options }, { readFile, createReadStream }) {
    const pieces = await createReadStream(path, { ...options, encoding: 'utf8' }).toArray();
    return [(await readFile(path)).length, pieces.join('')];
  },
};

export default defineTask(([behavior, input], context) => behaviors[behavior](input, context));
