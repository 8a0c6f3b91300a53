/** Restarts the nodes whose threads have ended by themselves, as the system's option `restart` allows, and those that a pool interrupts. */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import { type RestartPolicy, Supervisor } from '../actor/supervision.ts';
import { backoffMs } from '../async/backoff.ts';
import type { Timer } from '../async/clock.ts';
import type { NodeId } from '../brand.ts';
import { errorToData, hasCode } from '../errors/coded-error.ts';
import type { Log } from '../log.ts';
import type { NodeDownReason } from './node-down-reason.ts';
import type { Threads } from './threads.ts';

interface NodeRestartsParts {
  readonly policy: RestartPolicy | undefined;
  readonly local: Pick<NodeRuntime, 'clock'>;
  readonly threads: Threads;
  readonly log: Log;
  readonly restart: (node: NodeId) => Promise<void>;
  /** Called when a restart is no longer due. */
  readonly onChange: () => void;
}

/** The thread did not start, or could not load a module. */
const retriedCodes = ['ERR_THREAD_REFUSED', 'ERR_MODULE_INVALID', 'ERR_DISK_FAILED'] as const;

/** The restart after an interruption is tried for about a minute, whatever the policy says. */
const interruption = { attemptsMax: 10, backoff: [1, 20_000, 4] } as const;

export class NodeRestarts {
  readonly #parts: NodeRestartsParts;
  readonly #supervisors = new Map<NodeId, Supervisor>();
  readonly #due = new Map<NodeId, Timer>();

  constructor(parts: NodeRestartsParts) {
    this.#parts = parts;
  }

  isDue(node: NodeId): boolean {
    return this.#due.has(node);
  }

  up(node: NodeId): void {
    this.#supervisorOf(node).started();
  }

  down(node: NodeId, reason: NodeDownReason): void {
    if (reason === 'stopped') this.#supervisors.delete(node);
    else if (reason !== 'killed') this.#judge(node);
  }

  cancel(node: NodeId): void {
    this.#due.get(node)?.cancel();
    this.#due.delete(node);
    this.#parts.onChange();
  }

  /** Ends the thread at once, because a restart that is in progress may be waiting for the very handler that blocks it. */
  interrupt(node: NodeId): void {
    const { threads, onChange } = this.#parts;
    const handle = threads.find(node);
    if (handle?.isUp !== true) return;
    void handle.kill();
    this.#restartInterrupted(node, 0);
    onChange();
  }

  #restartInterrupted(node: NodeId, attempts: number): void {
    const { threads, log } = this.#parts;
    if (!threads.isStaying(node)) return;
    if (attempts === interruption.attemptsMax)
      log.error(`node ${node} is not restarted again: ${attempts} attempts have failed`);
    else
      this.#restartAfter(node, backoffMs(interruption.backoff, attempts), () =>
        this.#restartInterrupted(node, attempts + 1),
      );
  }

  #judge(node: NodeId): void {
    const { policy, threads, log } = this.#parts;
    if (policy === undefined || !threads.isStaying(node)) return;
    const verdict = this.#supervisorOf(node).failed();
    if (verdict.type === 'restart') this.#restartAfter(node, verdict.afterMs);
    else
      log.error(
        `node ${node} is not restarted again: it has failed more than ${policy.max} times within ${policy.withinMs} ms`,
      );
  }

  /** @param retry takes the place of the policy if the restart fails */
  #restartAfter(node: NodeId, afterMs: number, retry?: () => void): void {
    const { local, threads, log, restart, onChange } = this.#parts;
    const failed = (error: unknown): void => {
      const hasEnded = hasCode(error, 'ERR_STOPPED') && !threads.find(node)?.isUp;
      // The policy judges the end of a thread that has started in `down`, and one that was killed stays down.
      if (
        hasEnded &&
        (retry === undefined || errorToData(error).details['reason'] === 'killed' || !threads.isStaying(node))
      )
        return;
      log.error(`the restart of node ${node} failed`, { error: errorToData(error) });
      // Node remembers a failed import, so only another thread can try the module again.
      if (hasEnded || retriedCodes.some((code) => hasCode(error, code))) {
        if (retry === undefined) this.#judge(node);
        else retry();
      }
      onChange();
    };
    const timer = local.clock.after(afterMs, () => {
      // The restart during which the thread has ended may not have failed yet, and a call now would only join it.
      if (threads.isRestarting(node)) this.#restartAfter(node, afterMs, retry);
      else restart(node).catch(failed);
    });
    this.#due.get(node)?.cancel();
    this.#due.set(node, timer);
  }

  #supervisorOf(node: NodeId): Supervisor {
    const supervisor =
      this.#supervisors.get(node) ?? new Supervisor(this.#parts.policy, this.#parts.local.clock);
    this.#supervisors.set(node, supervisor);
    return supervisor;
  }
}
