/** Several simulated processes on one shared directory, and what has to hold of them. Its methods throw what did not. */
import { hasCode, invariant, messageOf } from '@quorate/core';
import { describeReplicas } from '../../src/cluster/run-judgement.ts';
import { SafetyWatch } from '../../src/cluster/safety-watch.ts';
import { CheckedCalls, deadlineMs, modules, stateMachine } from '../../src/processes/checked-calls.ts';
import type { NodeWorker } from '../../src/world/node-worker.ts';
import type { Process } from '../../src/world/process.ts';
import { World, type WorldOptions } from '../../src/world/world.ts';

export interface ProcessesOptions extends WorldOptions {
  readonly algorithm: string;
}

const directory = '/data';
const sizes = { segmentBytes: 64 * 1024, snapshotEveryBytes: 12_000 };

export class ProcessesRun extends World {
  readonly host = this.machine('host');
  readonly sockets = this.host.sockets;
  readonly calls = new CheckedCalls((what) => this.violated(what));
  /** The processes that have called `Cluster.start`, and so can own the directory. */
  readonly workers = new Set<Process>();
  /** All processes that have had the lock. */
  readonly owners = new Set<Process>();
  readonly haveTakenOver = new Set<Process>();
  readonly #algorithm: string;

  constructor(options: ProcessesOptions) {
    super(options);
    this.#algorithm = options.algorithm;
    const nodes = (): NodeWorker[] => [...(this.owner?.nodes.values() ?? [])];
    const safety = new SafetyWatch({
      group: 0,
      get nodes() {
        return nodes();
      },
    });
    this.check = () => this.#checkOwners() ?? safety.check();
    this.describe = () => `the lock is with ${this.owner?.name}; ${describeReplicas(nodes(), [0])}`;
  }

  /** Those that have not ended, oldest first. */
  get processes(): readonly Process[] {
    return this.host.processes;
  }

  /** The process that has the lock. */
  get owner(): Process | undefined {
    return this.processes.find(({ pid }) => pid === this.host.locks.get(directory));
  }

  /** Starts a process, which makes calls as soon as it has joined. */
  start({ canOwn } = { canOwn: true }): Process {
    const process: Process = this.host.spawn({
      modules,
      onFailure: (error) => this.violated(`a node of ${process.name} stopped: ${messageOf(error)}`),
      onEvent: ({ event }, message) => {
        if (event === 'takeover') this.haveTakenOver.add(process);
        // A node rightly warns of a guest that a fault has silenced.
        if (event === 'warning' && !/the other end (sent|read) nothing/.test(message))
          this.violated(`${process.name} warns: ${message}`);
      },
    });
    if (canOwn) this.workers.add(process);
    const storage = { directory, shared: true };
    const joining = canOwn
      ? process.start({
          algorithm: this.#algorithm,
          stateMachine,
          storage,
          ...sizes,
          startTimeoutMs: deadlineMs,
        })
      : process.connect({ directory, version: 1, timeoutMs: deadlineMs });
    joining.then(
      () => this.calls.start(process),
      (error: unknown) => {
        // An owner that was paused before it listened cannot be told from one that does not share the directory.
        const isExplained = hasCode(error, 'ERR_DIRECTORY_IN_USE') && this.owner?.clock.isPaused === true;
        if (!isExplained) this.violated(`${process.name} cannot join: ${messageOf(error)}`);
        process.kill();
      },
    );
    return process;
  }

  /** `Cluster.stop`, followed by the end of the process. A process that has not joined yet goes on. */
  stop(process: Process): void {
    const stopped = (): void => {
      if (this.owner === process) this.violated(`${process.name} has stopped, and still has the lock`);
      process.kill();
    };
    const failed = (error: unknown): void => this.violated(`${process.name} cannot stop: ${error}`);
    process.clock.whenRunning(() => process.cluster?.stop().then(stopped, failed));
  }

  /** Waits until a process owns the directory, and each process has completed all earlier calls and a new one of each kind. */
  settle(): Promise<void> {
    const sinceMs = this.time.nowMs;
    const isServed = (process: Process): boolean => this.calls.missing(process, sinceMs).length === 0;
    return this.runUntil(
      () => this.owner !== undefined && this.processes.every(isServed),
      'the calls did not complete',
    );
  }

  /** Settles, checks the applied commands, and stops every process. */
  async finish(): Promise<void> {
    await this.settle();
    const [auditor] = this.processes;
    invariant(auditor !== undefined, 'a process owns the directory');
    await this.complete('the audit', this.calls.audit(auditor));
    for (const process of this.processes) this.stop(process);
    await this.runUntil(() => this.processes.length === 0, 'the processes did not stop');
  }

  #checkOwners(): string | undefined {
    const { owner } = this;
    if (owner !== undefined) this.owners.add(owner);
    const other = this.processes.find((process) => process !== owner && process.nodes.size > 0);
    return other && `${other.name} runs nodes without the lock`;
  }
}
