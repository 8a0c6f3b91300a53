/** Passes what happens on the nodes of an actor system to the app: to a listener, to its log, or as a process warning. */

import type { Clock } from '../async/clock.ts';
import { Listeners } from '../async/listeners.ts';
import type { NodeId } from '../brand.ts';
import { errorToData, optionInvalid } from '../errors/coded-error.ts';
import { errorSummary, errorText, isErrorData } from '../errors/error-text.ts';
import { assertNever } from '../errors/invariant.ts';
import { isError } from '../errors/portable.ts';
import { ProcessWarnings } from '../errors/process-warnings.ts';
import { fieldsFirstLog, type Log, type LogFields, logApart, silentLog } from '../log.ts';
import type { DeadLetterReport, NodeReport } from '../thread/control.ts';
import type { NodeExit } from '../thread/node-handle.ts';
import { type ReportingOptions, reportingTo, shown } from '../thread/reporter.ts';
import type { ActorSystemEvents } from './system-events.ts';
import type { ActorSystemOptions } from './system-options.ts';

const eventNames = Object.keys({
  'dead-letter': true,
  'actor-failed': true,
  'actor-restarting': true,
  'node-up': true,
  'node-down': true,
  'frame-invalid': true,
} satisfies Record<keyof ActorSystemEvents, true>);

export class SystemReports {
  readonly #listeners = new Listeners<ActorSystemEvents>();
  /** Never throws. */
  readonly log: Log;
  /** A cluster repeats its lost messages, and turns each warning into an event of one line. */
  readonly #isStandalone: boolean;
  /** Whether the log gets the objects in a worker's fields as text. */
  readonly #takesText: boolean;
  /** Undefined if the app has a logger. */
  readonly #warnings: ProcessWarnings | undefined;
  /** Restarts and dead letters have their own limits, so that a flood of them does not hide a final failure. */
  readonly #restartWarnings: ProcessWarnings | undefined;
  readonly #lossWarnings: ProcessWarnings;

  constructor(log: ActorSystemOptions['log'], isStandalone: boolean, clock: Clock) {
    const structured = log && fieldsFirstLog(log);
    this.#isStandalone = isStandalone;
    this.#takesText = log !== undefined && structured === undefined;
    this.#warnings = log === undefined ? new ProcessWarnings(clock) : undefined;
    this.#restartWarnings = log === undefined ? new ProcessWarnings(clock) : undefined;
    this.#lossWarnings = new ProcessWarnings(clock, {
      advice: "listen to the event 'dead-letter' to receive them",
      write: log && ((line) => this.log.warn(line)),
    });
    // The error of a `stopped` handler has no event, so it would otherwise go unnoticed.
    const error: Log['error'] = (line, fields) => this.#warnings?.emit(warningOf(line, fields));
    this.log = logApart(structured ?? log ?? { ...silentLog, error });
  }

  on<Name extends keyof ActorSystemEvents>(
    name: Name,
    listener: (event: ActorSystemEvents[Name]) => void,
  ): () => void {
    if (!eventNames.includes(name)) throw optionInvalid('event', name, eventNames.join(', '));
    return this.#listeners.on(name, listener);
  }

  /** The options with which the runtime in the app's thread reports. */
  optionsOfLocal(node: NodeId): ReportingOptions {
    return reportingTo((report) => this.#hear(node, report), this.log);
  }

  /** Writes `line` to the log, or emits it as a process warning if there is no log. */
  warn(...said: [line: string, fields?: LogFields]): void {
    this.log.warn(...said);
    this.#warnings?.emit(said[0]);
  }

  nodeUp(node: NodeId, incarnation: number): void {
    this.#listeners.emit('node-up', { node, incarnation });
  }

  nodeDown(node: NodeId, incarnation: number, exit: NodeExit, isRestarted: boolean): void {
    const isUnexpected = exit.reason !== 'killed' && exit.reason !== 'stopped';
    if ((isUnexpected || exit.error !== undefined) && !this.#listeners.has('node-down')) {
      const why =
        exit.error === undefined ? `its thread exited with code ${exit.exitCode}` : errorText(exit.error);
      this.#warnings?.emit(`node ${node} is down${isRestarted ? ' and will be restarted' : ''}: ${why}`);
    }
    this.#listeners.emit('node-down', { node, incarnation, ...exit });
  }

  /** Handles one batch of reports from a worker. */
  hear(node: NodeId, reports: readonly NodeReport[]): void {
    for (const report of reports) this.#hear(node, report);
  }

  #hear(node: NodeId, report: NodeReport): void {
    switch (report.type) {
      case 'dead-letter':
        this.#deadLetter(node, report.letter);
        break;
      case 'actor-failed':
      case 'actor-restarting':
        this.#actorFailed(node, report);
        break;
      case 'frame-invalid': {
        const { peer, error } = report;
        if (!this.#listeners.has('frame-invalid'))
          this.#warnings?.emit(`node ${node} rejected an invalid frame from ${peer}: ${error.message}`);
        this.#listeners.emit('frame-invalid', { node, peer, error });
        break;
      }
      case 'log':
        this.log[report.level](report.line, { node, ...this.#fieldsForLog(report.fields) });
        break;
      case 'warning':
        this.warn(report.line, { node });
        break;
      case 'suppressed':
        this.#suppressed(node, report);
        break;
      default:
        assertNever(report, 'report');
    }
  }

  #deadLetter(node: NodeId, letter: DeadLetterReport): void {
    // The message is left out, because it may be private and would make each warning a different one.
    if (this.#isStandalone && !this.#listeners.has('dead-letter'))
      this.#lossWarnings.emit(
        `a message to ${letter.to} was not delivered (${letter.reason}); listen to the event 'dead-letter' to see each one`,
      );
    this.#listeners.emit('dead-letter', { node, ...letter });
  }

  #actorFailed(node: NodeId, { type, failure }: Extract<NodeReport, { failure: unknown }>): void {
    if (!this.#listeners.has(type)) {
      const isFinal = type === 'actor-failed';
      const warnings = isFinal ? this.#warnings : this.#restartWarnings;
      const fate = isFinal ? 'is not restarted' : 'will be restarted';
      warnings?.emit(`actor ${failure.address} has failed and ${fate}: ${errorText(failure.error)}`);
    }
    this.#listeners.emit(type, { node, ...failure });
  }

  #suppressed(node: NodeId, { count, kind }: Extract<NodeReport, { type: 'suppressed' }>): void {
    // A cluster loses and repeats many messages to replicas that are not open yet, and discards these levels.
    if (!this.#isStandalone && (kind === 'dead-letter' || kind === 'debug' || kind === 'info')) return;
    const line = `${count} reports were left out, because too many arrived at the same time: ${kind}`;
    this.log.warn(line, { node });
    if (this.#warnings !== undefined) this.#lossWarnings.emit(`node ${node}: ${line}`);
  }

  #fieldsForLog(fields: LogFields): LogFields {
    if (!this.#takesText) return fields;
    const textOf = (value: unknown): string => {
      if (!isErrorData(value)) return shown(value);
      return this.#isStandalone ? errorText(value) : errorSummary(value);
    };
    return Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [
        name,
        typeof value === 'object' ? textOf(value) : value,
      ]),
    );
  }
}

/** A log line with its fields as one text. */
function warningOf(line: string, fields?: LogFields): string {
  const texts = Object.entries(fields ?? {}).map(([name, value]) => {
    const data = isError(value) ? errorToData(value) : value;
    return `${name}: ${isErrorData(data) ? errorText(data) : shown(data)}`;
  });
  return [line, ...texts].join('; ');
}
