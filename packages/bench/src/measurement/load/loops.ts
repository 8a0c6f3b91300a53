/**
 * The loops that put a cluster under load: a closed one, an open one, and a few slow readers beside another load.
 * Each of them ends when its signal is aborted and every operation that was outstanding has ended.
 */
import type { Clock, Timer } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { carryOut, type Meter, type Outcome, type Workload } from './workload.ts';

/** What both loops that are measured are given. */
export interface LoopOptions {
  readonly workload: Workload<unknown>;
  readonly meter: Meter;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * How long a client waits after an operation that did not end well. Without it, a stopped cluster would make it spin.
 */
const pauseAfterFailureMs = 5;

/** A closed loop: every client has one operation outstanding, and starts the next when that has ended. */
export async function closedLoop(options: LoopOptions & { readonly clients: number }): Promise<void> {
  const { clients, workload, meter, clock, signal } = options;
  const nowMs = turnClock(clock);
  let unusedProcess = clients;
  // Every operation looks at this. A variable is cheaper to read than the signal.
  let isOver = signal.aborted;
  signal.addEventListener('abort', () => (isOver = true), { once: true });

  // In a variable of each client these would be objects on the heap, which the garbage collector has to move.
  const startedMs = new Float64Array(clients);

  const client = async (number: number): Promise<void> => {
    let process = number;
    startedMs[number] = nowMs();
    while (!isOver) {
      const operation = workload.next(process);
      let outcome: Outcome = 'ok';
      let answer: unknown;
      try {
        answer = await workload.ask(operation);
      } catch (error) {
        outcome = workload.failed(operation, error);
      }
      if (outcome === 'ok') workload.succeeded(operation, answer);
      const endedMs = nowMs();
      meter.record(outcome, startedMs[number] as number, endedMs, workload.isRead?.(operation));
      startedMs[number] = endedMs;
      if (outcome === 'ok') continue;
      if (outcome === 'unknown') process = unusedProcess++;
      await pause(clock, pauseAfterFailureMs);
      startedMs[number] = nowMs();
    }
  };

  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
}

/** How often the open loop looks for operations that are due. */
const tickMs = 1;

/**
 * An open loop: operations start at a given rate, whether or not the earlier ones have ended.
 *
 * Latency counts from the moment at which an operation was due, even if it started later. So a cluster that stalls
 * for a second has delayed a second's worth of operations, and not one for each client. An operation that was due and
 * could not start before the end counts as failed.
 *
 * @param options.outstandingMax further operations that are due wait until one of these has ended
 */
export async function openLoop(
  options: LoopOptions & { readonly ratePerSecond: number; readonly outstandingMax: number },
): Promise<void> {
  const { ratePerSecond, outstandingMax, workload, meter, clock, signal } = options;
  const beganMs = clock.nowMs();
  const dueMs = (operation: number): number => beganMs + (operation * 1_000) / ratePerSecond;
  const idleProcesses: number[] = [];
  let unusedProcess = 0;
  let outstanding = 0;
  let issued = 0;

  await new Promise<void>((resolve) => {
    let timer: Timer | undefined;

    const endIfIdle = (): void => {
      if (signal.aborted && outstanding === 0) resolve();
    };
    const issueOne = async (startedMs: number, sentMs: number): Promise<void> => {
      const process = idleProcesses.pop() ?? unusedProcess++;
      outstanding += 1;
      const operation = workload.next(process);
      const outcome = await carryOut(workload, process, operation);
      outstanding -= 1;
      if (outcome !== 'unknown') idleProcesses.push(process);
      meter.record(outcome, startedMs, clock.nowMs(), workload.isRead?.(operation), sentMs);
      if (signal.aborted) endIfIdle();
      // Calls that fail at once would otherwise start each other, and never let the event loop run.
      else if (outcome === 'ok') issueDue();
    };
    const issueDue = (): void => {
      const nowMs = clock.nowMs();
      while (outstanding < outstandingMax && dueMs(issued) <= nowMs) void issueOne(dueMs(issued++), nowMs);
    };
    const tick = (): void => {
      issueDue();
      timer = clock.after(tickMs, tick);
    };
    const stop = (): void => {
      timer?.cancel();
      const nowMs = clock.nowMs();
      // What became due since the last tick has not failed, if there is room for it.
      if (timer !== undefined) issueDue();
      // These were never drawn, so they are neither reads nor writes.
      const never = Number.POSITIVE_INFINITY;
      for (; dueMs(issued) <= nowMs; issued += 1)
        meter.record('failed', dueMs(issued), nowMs, undefined, never);
      endIfIdle();
    };

    if (signal.aborted) return stop();
    signal.addEventListener('abort', stop, { once: true });
    tick();
  });
}

/** The readers' processes are numbered from here, far above those of the load beside them. */
const firstProcess = 2 ** 30;

/**
 * A few readers beside a load of writes, each with a pause after every read: enough for the history to show what was to
 * be seen, and too few to change the load.
 */
export async function pacedReaders(options: {
  readonly readers: number;
  /** From the end of a read to the reader's next one. */
  readonly pauseMs: number;
  readonly workload: Workload<unknown>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { readers, pauseMs, workload, clock, signal } = options;
  const read = async (process: number): Promise<void> => {
    while (!signal.aborted) {
      await carryOut(workload, process);
      await pause(clock, pauseMs);
    }
  };
  await Promise.all(Array.from({ length: readers }, (_, reader) => read(firstProcess + reader)));
}

/**
 * A clock that is read once for all promises that go on in the same turn. The answers to a batch arrive together, and a
 * reading for each of them would cost as much as the rest that is done with them.
 */
export function turnClock(clock: Pick<Clock, 'nowMs'>): () => number {
  let nowMs = 0;
  let isCurrent = false;
  // Runs after every promise that was already settled when the clock was read.
  const expire = (): void => {
    isCurrent = false;
  };
  return () => {
    if (!isCurrent) {
      nowMs = clock.nowMs();
      isCurrent = true;
      queueMicrotask(expire);
    }
    return nowMs;
  };
}
