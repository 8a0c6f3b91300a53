/**
 * Recognizes that the process has run out of file descriptors or threads. That passes, as after a flood of connections,
 * so the work that meets it waits or is retried, and the health names the cause meanwhile.
 */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { systemClock } from '../async/clock.ts';
import { messageOf } from './coded-error.ts';
import { systemErrorMeaning, systemErrorName } from './system-error.ts';

/** `EAGAIN` stands for the limit of threads. */
export type Shortage = 'EMFILE' | 'ENFILE' | 'EAGAIN';

/** The pause before work is retried. */
export const shortagePauseMs = 250;
/** A thread takes several descriptors, and an import reads several files at the same time. */
export const spareDescriptors = 8;
/** Work that still waits has tried again within this time. */
const rememberedMs = 2_000;

let latest: { readonly shortage: Shortage; readonly untilMs: number } | undefined;

/** The shortage that an error or its message reports. Only the text is left of an error that has crossed threads. */
export function shortageIn(error: unknown): Shortage | undefined {
  const text = `${systemErrorName(error)}: ${messageOf(error)}`;
  if (/(ERR_WORKER_INIT_FAILED|could be started|initialization failure): EAGAIN\b/.test(text))
    return 'EAGAIN';
  return /\b(EMFILE|ENFILE)\b/.exec(text)?.[0] as Shortage | undefined;
}

/** Undefined if the process can open `count` more files now. */
export function descriptorShortage(count: number): Shortage | undefined {
  const opened: number[] = [];
  try {
    while (opened.length < count) opened.push(openSync(devNull, 'r'));
    return undefined;
  } catch (error) {
    return shortageIn(error);
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

/** Records that work in this thread waits because of `shortage`. */
export function noteShortage(shortage: Shortage): void {
  latest = { shortage, untilMs: systemClock.nowMs() + rememberedMs };
}

/**
 * Whether a shortage may be why a thread has not started or loaded its code. The error need not name it, because Node
 * treats a `package.json` that it cannot open as missing.
 */
export function blameShortage(error: unknown): boolean {
  const shortage = shortageIn(error) ?? descriptorShortage(spareDescriptors);
  if (shortage !== undefined) noteShortage(shortage);
  return recentShortage() !== undefined;
}

/** For the health: what this thread lacks, as a sentence without its subject. */
export function describeShortage(): string | undefined {
  const shortage = descriptorShortage(1) ?? recentShortage();
  if (shortage === undefined) return undefined;
  return shortage === 'EAGAIN'
    ? 'is out of threads (EAGAIN): raise the limit of processes (ulimit -u, or pids.max of the container)'
    : `is out of file descriptors (${shortage}, ${systemErrorMeaning(shortage)})`;
}

function recentShortage(): Shortage | undefined {
  return latest !== undefined && systemClock.nowMs() < latest.untilMs ? latest.shortage : undefined;
}
