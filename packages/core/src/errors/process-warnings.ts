/** Passes warnings that have neither a listener nor a logger to `process.emitWarning`, without flooding the terminal. */
import type { Clock } from '../async/clock.ts';
import { printableLines } from './printable.ts';

const periodMinutes = 10;
const warningsPerPeriod = 10;

/** The name of an unknown option may be data, so the number of different warnings is limited. */
const mistakesMax = 100;
const mistakes = new Set<string>();

/** Reports a mistake in the app's code once per thread. With `--trace-warnings`, Node shows the call that made it. */
export function warnOnce(line: string): void {
  if (mistakes.has(line) || mistakes.size === mistakesMax) return;
  mistakes.add(line);
  process.emitWarning(printableLines(line), 'QuorateWarning');
}

interface WarningOutput {
  /** What to do to receive the omitted warnings. */
  readonly advice?: string;
  /** Receives the warnings in place of the process. */
  readonly write?: ((text: string) => void) | undefined;
}

export class ProcessWarnings {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #output: WarningOutput;
  readonly #emitted = new Set<string>();
  #periodEndMs = -Infinity;

  constructor(clock: Pick<Clock, 'nowMs'>, output: WarningOutput = {}) {
    this.#output = output;
    this.#clock = clock;
  }

  emit(message: string): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs >= this.#periodEndMs) {
      this.#emitted.clear();
      this.#periodEndMs = nowMs + periodMinutes * 60_000;
    }
    if (this.#emitted.has(message) || this.#emitted.size > warningsPerPeriod) return;
    this.#emitted.add(message);
    const { advice = 'set the option log to receive all of them', write } = this.#output;
    const text =
      this.#emitted.size > warningsPerPeriod
        ? `further warnings are omitted for up to ${periodMinutes} minutes; ${advice}`
        : printableLines(message);
    if (write !== undefined) write(text);
    else process.emitWarning(text, 'QuorateWarning');
  }
}
