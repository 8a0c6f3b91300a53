/**
 * Sends a worker's events to the app's thread in batches.
 *
 * The next batch leaves only when the last one was received, and reports beyond a limit are counted and dropped. So a
 * node with a flood of dead letters does not flood its app with reports.
 */
import { inspect } from 'node:util';
import type { DeadLetter, NodeRuntimeOptions } from '../actor/node-runtime.ts';
import { type Clock, systemClock } from '../clock.ts';
import { errorToData, messageOf } from '../coded-error.ts';
import { type Log, type LogFields, type LogLevel, silentLog } from '../log.ts';
import type { DeadLetterReport, NodeReport } from './control.ts';

/** How many reports may wait. */
const waitingMax = 256;
const shownCharactersMax = 200;

/** The options through which a runtime tells what happens in it. */
export type ReportingOptions = Required<
  Pick<NodeRuntimeOptions, 'log' | 'onDeadLetter' | 'onActorFailed' | 'onFrameInvalid'>
> & { readonly onWarning: (line: string) => void };

/** Turns the callbacks of a runtime into reports. */
export function reportingTo(report: (report: NodeReport) => void, log: Log): ReportingOptions {
  return {
    log,
    onDeadLetter: (letter) => report({ type: 'dead-letter', letter: shownLetter(letter) }),
    onActorFailed: (failure) => report({ type: 'actor-failed', failure }),
    onFrameInvalid: (peer, error) => report({ type: 'frame-invalid', peer, error: errorToData(error) }),
    onWarning: (line) => report({ type: 'warning', line }),
  };
}

export class Reporter {
  readonly #send: (reports: readonly NodeReport[]) => Promise<void>;
  readonly #clock: Clock;
  #waiting: NodeReport[] = [];
  #suppressed = 0;
  #sending: Promise<void> | undefined;

  constructor(send: (reports: readonly NodeReport[]) => Promise<void>, clock = systemClock) {
    this.#send = send;
    this.#clock = clock;
  }

  report(report: NodeReport): void {
    // A flood of dead letters leaves room for warnings.
    const room = report.type === 'dead-letter' ? waitingMax / 2 : waitingMax;
    if (this.#waiting.length < room) this.#waiting.push(report);
    else this.#suppressed++;
    this.#sending ??= this.#sendAll();
  }

  /** Resolves when all reports were received. */
  async drain(): Promise<void> {
    await this.#sending;
  }

  /** @param isLogging whether the app has a log; without one, only lines of the level `error` are sent */
  runtimeOptions(isLogging: boolean): ReportingOptions {
    const log = this.log();
    return reportingTo((report) => this.report(report), isLogging ? log : { ...silentLog, error: log.error });
  }

  /** A log whose lines become reports. */
  log(): Log {
    const at =
      (level: LogLevel) =>
      (line: string, fields: LogFields = {}) =>
        this.report({ type: 'log', level, line, fields: shownFields(fields) });
    return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  }

  async #sendAll(): Promise<void> {
    // Deferred, so that all reports of one turn go together.
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
    while (this.#waiting.length > 0) {
      const batch = this.#waiting;
      this.#waiting = [];
      if (this.#suppressed > 0) batch.push({ type: 'suppressed', count: this.#suppressed });
      this.#suppressed = 0;
      await this.#send(batch);
    }
    this.#sending = undefined;
  }
}

/** A dead letter with its message as text, because the message may be large or unfit for another thread. */
export function shownLetter(letter: DeadLetter): DeadLetterReport {
  return { ...letter, message: shown(letter.message) };
}

function shownFields(fields: LogFields): LogFields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, typeof value === 'object' ? shown(value) : value]),
  );
}

/** Never throws, although the app's objects may define how they are shown and fail at that. */
function shown(value: unknown): string {
  let text: string;
  try {
    text = inspect(value, { depth: 3, breakLength: Infinity, maxArrayLength: 20, maxStringLength: 100 });
  } catch (error) {
    text = `cannot be shown: ${messageOf(error)}`;
  }
  return text.length > shownCharactersMax ? `${text.slice(0, shownCharactersMax - 1)}…` : text;
}
