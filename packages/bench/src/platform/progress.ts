/** The progress bar: on a terminal only, on standard error, and removed when the work is done. */
import { printable, systemClock } from '@quorate/core';
import cliProgress, { type GenericFormatter, Presets, SingleBar } from 'cli-progress';
import { undoOnInterrupt } from './cleanup.ts';
import { terminalWidth, wrapped } from './lines.ts';
import { Pace } from './pace.ts';

/** Told how far the whole work is, 0 to 1, in a few words what is being done, and the time left if the work knows it. */
export type OnProgress = (fraction: number, note: string, leftMs?: number) => void;

export interface Progress {
  readonly update: OnProgress;
  /** Prints lines that stay, above the bar. Without a terminal too. */
  say(text: string): void;
  stop(): void;
}

interface ProgressOptions {
  readonly stream?: NodeJS.WriteStream;
  /** For work of long parts, whose pace is known late: about how long all of it takes. */
  readonly expectedMs?: number;
}

/** Shows a bar while `work` goes on. */
export async function withProgress<T>(
  work: (progress: Progress) => Promise<T>,
  options?: ProgressOptions,
): Promise<T> {
  const progress = startProgress(options);
  const release = undoOnInterrupt(() => progress.stop());
  try {
    return await work(progress);
  } finally {
    release();
    progress.stop();
  }
}

/** Shows the time left, as the work tells it or as its pace suggests. */
function lineWithin(columns: number, pace: Pace): GenericFormatter {
  return (options, { progress, value }, told: { note: string; leftMs?: number }) => {
    const { note, leftMs = pace.leftMs(systemClock.nowMs()) } = told;
    const time = `${leftMs === undefined ? '?' : showTime(Math.max(leftMs, 1_000))} left`;
    const line = ` ${cliProgress.Format.BarFormat(progress, options)} ${value}%  ${time}  ${printable(note)}`;
    return line.length < columns ? line : `${line.slice(0, columns - 2)}…`;
  };
}

/** `45s`, `2m05s`, `1h20m`. */
function showTime(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1_000);
  const inTwoUnits = (amount: number, large: string, small: string): string =>
    `${Math.floor(amount / 60)}${large}${String(amount % 60).padStart(2, '0')}${small}`;
  if (seconds < 60) return `${seconds}s`;
  return seconds < 3_600 ? inTwoUnits(seconds, 'm', 's') : inTwoUnits(Math.round(seconds / 60), 'h', 'm');
}

export function startProgress({ stream = process.stderr, expectedMs }: ProgressOptions = {}): Progress {
  const say = (text: string): void => {
    stream.write(`${wrapped(text)}\n`);
  };
  if (!stream.isTTY) return { update: () => {}, say, stop: () => {} };
  const pace = new Pace(systemClock.nowMs(), expectedMs);
  const bar = new SingleBar(
    {
      format: lineWithin(Math.min(stream.columns || terminalWidth, terminalWidth), pace),
      // Short, so that the longest note still fits the line.
      barsize: 10,
      stream,
      hideCursor: true,
      clearOnComplete: true,
      fps: 10,
    },
    Presets.shades_classic,
  );
  bar.start(100, 0, { note: '' });
  return {
    update: (fraction, note, leftMs) => {
      pace.reach(fraction, systemClock.nowMs());
      bar.update(Math.round(Math.min(Math.max(fraction, 0), 1) * 100), { note, leftMs });
    },
    say: (text) => {
      // The text takes the line of the bar, which then draws itself again below.
      stream.cursorTo(0);
      stream.clearLine(0);
      say(text);
    },
    stop: () => bar.stop(),
  };
}
