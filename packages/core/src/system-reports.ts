/** Passes what happens on the nodes of an actor system to the app: to a listener, to its log, or as a process warning. */
import { inspect } from 'node:util';
import type { ActorFailure } from './actor/node-runtime.ts';
import type { NodeId } from './brand.ts';
import type { Clock } from './clock.ts';
import { assertNever } from './invariant.ts';
import { Listeners } from './listeners.ts';
import { type Log, logApart, silentLog } from './log.ts';
import { ProcessWarnings } from './process-warnings.ts';
import type { ActorSystemEvents } from './system-events.ts';
import type { ActorSystemOptions } from './system-options.ts';
import type { NodeReport } from './thread/control.ts';
import type { NodeExit } from './thread/node-handle.ts';
import { type ReportingOptions, reportingTo } from './thread/reporter.ts';

export class SystemReports {
  readonly listeners = new Listeners<ActorSystemEvents>();
  /** Never throws. */
  readonly log: Log;
  /** Undefined if the app has a logger. */
  readonly #warnings: ProcessWarnings | undefined;

  constructor({ log }: Pick<ActorSystemOptions, 'log' | 'local'>, clock: Clock) {
    this.#warnings = log === undefined ? new ProcessWarnings(clock) : undefined;
    // The error of a `stopped` handler has no event, so it would otherwise go unnoticed.
    this.log = logApart(
      log ?? {
        ...silentLog,
        error: (line, fields) =>
          this.#warnings?.emit(fields === undefined ? line : `${line} ${inspect(fields)}`),
      },
    );
  }

  /** The options with which the runtime in the app's thread reports. */
  optionsOfLocal(node: NodeId): ReportingOptions {
    return reportingTo((report) => this.hear(node, [report]), this.log);
  }

  /** Writes `line` to the log, or emits it as a process warning if there is no log. */
  warn(line: string): void {
    this.log.warn(line);
    this.#warnings?.emit(line);
  }

  nodeUp(node: NodeId, incarnation: number): void {
    this.listeners.emit('node-up', { node, incarnation });
  }

  nodeDown(node: NodeId, incarnation: number, exit: NodeExit): void {
    if (exit.error !== undefined && !this.listeners.has('node-down'))
      this.#warnings?.emit(`node ${node} is down: ${exit.error.message}`);
    this.listeners.emit('node-down', { node, incarnation, ...exit });
  }

  /** Handles one batch of reports. */
  hear(node: NodeId, reports: readonly NodeReport[]): void {
    for (const report of reports) {
      switch (report.type) {
        case 'dead-letter':
          this.listeners.emit('dead-letter', { node, ...report.letter });
          break;
        case 'actor-failed':
          this.#actorFailed(node, report.failure);
          break;
        case 'frame-invalid':
          this.listeners.emit('frame-invalid', { node, peer: report.peer, error: report.error });
          break;
        case 'log':
          this.log[report.level](report.line, { node, ...report.fields });
          break;
        case 'warning':
          this.log.warn(report.line, { node });
          this.#warnings?.emit(report.line);
          break;
        case 'suppressed':
          this.log.warn(suppressedLine(report.count, reports), { node });
          break;
        default:
          assertNever(report, 'report');
      }
    }
  }

  #actorFailed(node: NodeId, failure: ActorFailure): void {
    const { address, error } = failure;
    if (!this.listeners.has('actor-failed'))
      this.#warnings?.emit(
        `actor ${address} has failed and is not restarted: ${error.stack ?? error.message}`,
      );
    this.listeners.emit('actor-failed', { node, ...failure });
  }
}

/** Dropped reports are only counted, so the line names the kinds of those that came with them. */
function suppressedLine(count: number, told: readonly NodeReport[]): string {
  const kinds = new Set(told.map(({ type }) => type).filter((type) => type !== 'suppressed'));
  return `${count} reports were left out, because too many arrived at the same time; told just before: ${[...kinds].join(', ')}`;
}
