/** The progress bar: on a terminal only, on standard error, and removed when the work is done. */
import { Presets, SingleBar } from 'cli-progress';
import { undoOnInterrupt } from './cleanup.ts';
import { wrapped } from './terminal/lines.ts';

/** Told how far the whole work is, 0 to 1, and in a few words what is being done. */
export type OnProgress = (fraction: number, note: string) => void;

export interface Progress {
  readonly update: OnProgress;
  /** Prints lines that stay, above the bar. Without a terminal too. */
  say(text: string): void;
  stop(): void;
}

/** Shows a bar while `work` goes on. */
export async function withProgress<T>(work: (progress: Progress) => Promise<T>): Promise<T> {
  const progress = startProgress();
  const release = undoOnInterrupt(() => progress.stop());
  try {
    return await work(progress);
  } finally {
    release();
    progress.stop();
  }
}

export function startProgress(stream: NodeJS.WriteStream = process.stderr): Progress {
  const say = (text: string): void => {
    stream.write(`${wrapped(text)}\n`);
  };
  if (!stream.isTTY) return { update: () => {}, say, stop: () => {} };
  const bar = new SingleBar(
    {
      format: ' {bar} {percentage}%  {duration_formatted}  {note}',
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
    update: (fraction, note) => bar.update(Math.round(Math.min(Math.max(fraction, 0), 1) * 100), { note }),
    say: (text) => {
      // The text takes the line of the bar, which then draws itself again below.
      stream.cursorTo(0);
      stream.clearLine(0);
      say(text);
    },
    stop: () => bar.stop(),
  };
}
