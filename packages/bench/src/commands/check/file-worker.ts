/** The thread that reads history files and checks them. It loads no cluster, so it starts fast. */
import { parentPort } from 'node:worker_threads';
import { hasCode, messageOf } from '@quorate/core';
import {
  type CheckProgress,
  checkLinearizability,
  type LinearizabilityVerdict,
  type ModelName,
  readHistoryFile,
} from '@quorate/simulation/histories';

export interface FileTask {
  readonly file: string;
  readonly model: ModelName;
  /** When to give up the search. */
  readonly timeoutMs?: number | undefined;
}

/** What is wrong with a file that is no history, and where. In a JSON array, `line` counts events. */
export interface Malformed {
  readonly unit: 'line' | 'event';
  readonly line: number;
  readonly reason: string;
}

export type FileJudgement =
  | LinearizabilityVerdict
  | { readonly malformed: Malformed }
  /** Why, in the words of the system. */
  | { readonly unreadable: string };

const reportIntervalMs = 200;

/** Posts to the main thread how far the search is, as {@link CheckProgress}. */
export default async function judgeFile({
  file,
  model,
  timeoutMs = Infinity,
}: FileTask): Promise<FileJudgement> {
  try {
    const history = await readHistoryFile(file);
    if (history.kinds.length === 0) {
      // An empty history is linearizable, but whoever has one checked has most likely named the wrong file.
      return {
        malformed: {
          unit: 'line',
          line: 1,
          reason: 'the file contains no operations to check',
        },
      };
    }
    const startedMs = performance.now();
    let reportedMs = startedMs;
    const goesOn = (progress: CheckProgress): boolean => {
      const nowMs = performance.now();
      if (nowMs - reportedMs > reportIntervalMs) {
        parentPort?.postMessage(progress);
        reportedMs = nowMs;
      }
      return nowMs - startedMs < timeoutMs;
    };
    return checkLinearizability(history, model, { goesOn });
  } catch (error) {
    if (!hasCode(error, 'ERR_HISTORY_INVALID')) return { unreadable: messageOf(error) };
    const { details } = error as { readonly details: Malformed };
    // An error of the encoding has no place.
    if (details.line === undefined) return { unreadable: messageOf(error) };
    return { malformed: { unit: details.unit, line: details.line, reason: details.reason } };
  }
}
