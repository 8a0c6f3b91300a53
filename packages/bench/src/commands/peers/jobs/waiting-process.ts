/** One run of the operation `wait`. It has a process of its own, because memory that an earlier run has freed stays resident. */
import { setTimeout as sleep } from 'node:timers/promises';
import { answerRequests } from '../../../platform/called-process.ts';
import { bullmq } from './bullmq.ts';
import { quorateJobsWith } from './quorate-jobs.ts';
import type { JobRun } from './result.ts';

const waitMs = 1_000;
const sampleEveryMs = 50;

interface WaitingOrder {
  /** Undefined for BullMQ. */
  readonly algorithm: string | undefined;
  readonly directory: string;
  readonly clients: number;
  readonly warmUpMs: number;
  readonly durationMs: number;
}

export type WaitingRequests = { readonly measure: typeof measure };

function measure({ algorithm, directory, clients, warmUpMs, durationMs }: WaitingOrder): Promise<JobRun> {
  let [running, atOnce] = [0, 0];
  const task = async (): Promise<null> => {
    atOnce = Math.max(atOnce, ++running);
    await sleep(waitMs);
    running -= 1;
    return null;
  };
  const system = algorithm === undefined ? bullmq : quorateJobsWith(algorithm);
  return system.withQueue(directory, { operation: 'wait', clients, task }, async (operate) => {
    const bytesBefore = process.memoryUsage.rss();
    let addedBytes = 0;
    setInterval(() => {
      addedBytes = Math.max(addedBytes, process.memoryUsage.rss() - bytesBefore);
    }, sampleEveryMs);
    await runRounds(operate, clients, warmUpMs);
    return { ...(await runRounds(operate, clients, durationMs)), atOnce, addedBytes };
  });
}

/** The jobs end in waves, so a count within a fixed period would depend on where that period ends. */
async function runRounds(
  operate: () => Promise<unknown>,
  clients: number,
  durationMs: number,
): Promise<JobRun> {
  const latenciesMs: number[] = [];
  const client = async (): Promise<void> => {
    for (let round = 0; round < durationMs / waitMs; round++) {
      const askedMs = performance.now();
      await operate();
      latenciesMs.push(performance.now() - askedMs);
    }
  };
  const beganMs = performance.now();
  await Promise.all(Array.from({ length: clients }, client));
  const perSecond = (1_000 * latenciesMs.length) / (performance.now() - beganMs);
  latenciesMs.sort((a, b) => a - b);
  const at = (share: number): number => latenciesMs[Math.floor(share * latenciesMs.length)] ?? 0;
  return { perSecond, p50Ms: at(0.5), p99Ms: at(0.99) };
}

answerRequests({ measure });
