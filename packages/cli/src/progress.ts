/** The progress of a long command, on stderr: one line that is rewritten on a terminal, and a few lines in a log. */
import { printable } from '@quorate/core';
import { columns } from './layout.ts';

const everyMs = { terminal: 100, log: 5_000 };

export class ProgressLine implements Disposable {
  readonly #isTerminal = process.stderr.isTTY;
  readonly #begun = new Set<string>();
  readonly #isShown: boolean;
  #shownAtMs = 0;

  /** @param isForTerminal whether a log gets nothing */
  constructor({ isForTerminal = false } = {}) {
    this.#isShown = this.#isTerminal || !isForTerminal;
  }

  /** @param total undefined if it is not known */
  show(step: string, done: number, total?: number): void {
    if (!this.#isShown) return;
    const nowMs = performance.now();
    const isDue = nowMs - this.#shownAtMs >= everyMs[this.#isTerminal ? 'terminal' : 'log'];
    if (!isDue && this.#begun.has(step)) return;
    this.#begun.add(step);
    this.#shownAtMs = nowMs;
    const count = total === undefined ? `: ${done}` : `: ${done} of ${total}`;
    const line = printable(step).slice(0, columns - 1 - count.length) + count;
    process.stderr.write(this.#isTerminal ? `\r${line}\u001b[K` : `${line}\n`);
  }

  /** Makes room for other output. */
  clear(): void {
    if (this.#isTerminal && this.#begun.size > 0) process.stderr.write('\r\u001b[K');
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}
