/**
 * The hand-over: services that keep data beside the log move it off a node before that node leaves or is wiped.
 * The reasons for its phases are in docs/internals/cluster.md.
 */
import { CodedError, hasCode, messageOf, type NodeId, type Timer } from '@quorate/core';
import { onAbort } from '@quorate/core/internal';
import type { AdminOperation } from '../groups/admin-operation.ts';
import type { HandOver, HandOverStep } from '../groups/service-hand-over.ts';
import type { Nodes } from './nodes.ts';

/** A step that runs in another process, which may end before the phase does. */
export interface LapsingStep extends HandOverStep {
  /** Whether its latest run has resolved and then ended, so that the service may use the leaving nodes again. */
  readonly hasLapsed?: () => boolean;
}

export interface HandOversParts {
  /** By the name of the service, in the order in which they run. */
  readonly steps: (operation: AdminOperation) => Promise<ReadonlyMap<string, LapsingStep>>;
  readonly lifecycle: Pick<Nodes, 'isUp' | 'hasLostData' | 'failureOf' | 'restart'>;
  readonly warn: (message: string) => void;
}

/** The nodes of one phase. */
interface Move extends Pick<HandOver, 'confirm'> {
  readonly leaving: readonly NodeId[];
  readonly members: readonly NodeId[];
}

type Phase = Move & Pick<HandOver, 'phase' | 'signal'>;

/** With `force`, a step without timeouts of its own that makes no progress may use up this share of the time that the change has left. */
const forcedPatience = 1 / 3;

/** Runs the hand-over steps of all services for an admin operation. */
export class HandOvers {
  /** The members whose replacement has been committed since the last complete fill. */
  readonly unfilled = new Set<NodeId>();
  readonly #parts: HandOversParts;

  constructor(parts: HandOversParts) {
    this.#parts = parts;
  }

  /** Copies the data to the next members, before anything is committed. */
  async copy(move: Move, operation: AdminOperation): Promise<void> {
    if (move.leaving.length === 0) return;
    await during((signal) => this.#runAll({ ...move, phase: 'copy', signal }, operation));
  }

  /** Runs `remove`, which stops or wipes the nodes, once no service needs them. */
  async leave(move: Move, operation: AdminOperation, remove: () => Promise<void>): Promise<void> {
    if (move.leaving.length === 0) return remove();
    // The operation can be abandoned while `remove` is in flight, and the services have to avoid the nodes until it ends.
    const ending = new AbortController();
    try {
      await this.#runAll({ ...move, phase: 'leave', signal: ending.signal }, operation);
      await remove();
    } finally {
      ending.abort(phaseEnded());
    }
  }

  /**
   * Gives all data its copies on the members of a committed epoch.
   * @throws CodedError ERR_OUTCOME_UNKNOWN if some may be missing, unless the change is forced
   */
  async fill(epoch: number, members: readonly NodeId[], operation: AdminOperation): Promise<void> {
    // A shard gets its replicas by a move of its group, which would otherwise wait for the end of this operation.
    operation.openTurn();
    const failures = new Map<string, unknown>();
    await during(async (signal) => {
      // A service that fails must not keep the others from making their copies.
      for (const [name, step] of await this.#parts.steps(operation)) {
        if (operation.signal.aborted && failures.size > 0) return;
        await this.#attempt(name, step, { leaving: [], members, phase: 'fill', signal }, operation).catch(
          (error: unknown) => failures.set(name, error),
        );
        operation.advanced();
      }
    }).catch((error: unknown) => failures.set('services', error));
    if (failures.size === 0) return this.unfilled.clear();
    const reasons = Array.from(failures, ([name, error]) => `${name}: ${messageOf(error)}`).join('; ');
    const line = `epoch ${epoch} was decided, but some data may lack copies until the change is repeated (${reasons})`;
    if (operation.isForced) return this.#parts.warn(line);
    const [cause] = failures.values();
    throw new CodedError('ERR_OUTCOME_UNKNOWN', line, { epoch, phase: 'fill' }, { cause });
  }

  async #runAll(phase: Phase, operation: AdminOperation): Promise<void> {
    const steps = await this.#parts.steps(operation);
    if (steps.size > 0 && !operation.isForced) await this.#reopenFailed(phase.leaving, operation);
    for (let due = [...steps]; due.length > 0; ) {
      await this.#runEach(due, phase, operation);
      due = phase.phase === 'leave' ? [...steps].filter(([, step]) => step.hasLapsed?.()) : [];
    }
  }

  async #runEach(
    steps: readonly (readonly [string, HandOverStep])[],
    phase: Phase,
    operation: AdminOperation,
  ): Promise<void> {
    for (const [name, step] of steps) {
      try {
        await this.#run(name, step, phase, operation);
      } catch (error) {
        operation.check();
        // A change that was overtaken has lost no data, and `force` would not help it.
        if (phase.confirm !== undefined && hasCode(error, 'ERR_EPOCH_CHANGED')) throw error;
        if (!operation.isForced) throw rejection(name, phase, error);
        const what = `has not handed over the data of ${phase.leaving.join(', ')}, and the change is forced`;
        this.#parts.warn(`${name} ${what}: ${messageOf(error)}`);
      }
      operation.advanced();
    }
  }

  /** An I/O error at a start may have been temporary, so such a disk counts as lost only if it still cannot be opened. */
  async #reopenFailed(leaving: readonly NodeId[], operation: AdminOperation): Promise<void> {
    const { lifecycle } = this.#parts;
    const failed = leaving.filter((node) => lifecycle.failureOf(node)?.code === 'ERR_DISK_FAILED');
    if (failed.length === 0) return;
    const line = `${failed.join(', ')} did not open in time for the hand-over. Pass force: true to continue without that data`;
    await operation.wait(
      () => Promise.allSettled(failed.map((node) => lifecycle.restart(node))),
      () => new CodedError('ERR_NO_QUORUM', line, { nodes: failed, option: 'force' }),
    );
    operation.advanced();
  }

  /** A node that is down may have the last copy on an intact disk, so it is restarted before the step counts as failed. */
  async #run(name: string, step: HandOverStep, phase: Phase, operation: AdminOperation): Promise<void> {
    const { lifecycle } = this.#parts;
    try {
      await this.#attempt(name, step, phase, operation);
    } catch (error) {
      const lost = await this.#lostAmong(phase.leaving, operation);
      const down = phase.leaving.filter((node) => !lifecycle.isUp(node) && !lost.includes(node));
      if (!hasCode(error, 'ERR_DATA_LOST') || down.length === 0 || operation.isForced) throw error;
      await operation.wait(
        () => Promise.allSettled(down.map((node) => lifecycle.restart(node))),
        () => rejection(name, phase, error),
      );
      await this.#attempt(name, step, phase, operation);
    }
  }

  async #lostAmong(nodes: readonly NodeId[], operation: AdminOperation): Promise<NodeId[]> {
    const areLost = await operation.wait(() =>
      Promise.all(nodes.map((node) => this.#parts.lifecycle.hasLostData(node))),
    );
    return nodes.filter((_, at) => areLost[at]);
  }

  async #attempt(name: string, step: HandOverStep, phase: Phase, operation: AdminOperation): Promise<void> {
    const { clock } = operation;
    const lost = await this.#lostAmong(phase.leaving, operation);
    const attempt = new AbortController();
    onAbort(phase.signal, () => attempt.abort(phase.signal.reason));
    const task = phase.phase === 'fill' ? 'finish' : `hand over the data of ${phase.leaving.join(', ')}`;
    const late = (): CodedError =>
      new CodedError('ERR_NO_QUORUM', `${name} did not ${task} in time`, {
        name,
        nodes: phase.leaving,
        option: 'force',
      });
    const stalled = new Promise<never>((_, reject) => onAbort(attempt.signal, () => reject(late())));
    let isRunning = true;
    let timer: Timer | undefined;
    const renewPatience = (): void => {
      timer?.cancel();
      if (!operation.isForced || step.hasOwnTimeouts === true) return;
      timer = clock.after(forcedPatience * (operation.deadlineMs - clock.nowMs()), () =>
        attempt.abort(late()),
      );
    };
    const handOver: HandOver = {
      ...phase,
      lost,
      signal: attempt.signal,
      onProgress: (done, total) => {
        if (!isRunning) return;
        operation.advanced({ phase: phase.phase, name, done, total });
        renewPatience();
      },
    };
    renewPatience();
    stalled.catch(() => undefined);
    try {
      await operation.wait(() => Promise.race([step(handOver), stalled]), late);
    } catch (error) {
      // A step that has failed has to release what it holds before the next attempt. A forced change continues without
      // one, so its service keeps avoiding the nodes until they are gone.
      if (!operation.isForced) attempt.abort(phaseEnded());
      throw error;
    } finally {
      isRunning = false;
      timer?.cancel();
    }
  }
}

async function during(run: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const ending = new AbortController();
  await run(ending.signal).finally(() => ending.abort(phaseEnded()));
}

function phaseEnded(): CodedError {
  return new CodedError('ERR_ABORTED', 'this phase of the hand-over has ended', {});
}

function rejection(name: string, { leaving }: Move, cause: unknown): CodedError {
  const { code, details } = cause instanceof CodedError ? cause : { code: undefined, details: {} };
  const line =
    `${name} cannot hand over the data of ${leaving.join(', ')}: ${messageOf(cause)}. ` +
    'Retry when that is fixed, or pass force: true to accept the loss';
  // Any other code could be taken for the outcome of the change itself.
  const said = code === 'ERR_NO_QUORUM' ? code : 'ERR_DATA_LOST';
  return new CodedError(said, line, { ...details, name, nodes: leaving, option: 'force' }, { cause });
}
