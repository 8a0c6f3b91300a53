/** Several simulated processes on one shared directory, and what has to hold of them. Its methods throw what did not. */
import { defaultTuning } from '@quorate/consensus';
import { hasCode, invariant, messageOf, type Random, seededRandom } from '@quorate/core';
import { loadSimulatedProtocol } from '../algorithms.ts';
import { calmNetwork } from '../cluster/circumstances.ts';
import { describeReplicas } from '../cluster/run-judgement.ts';
import { runPhase } from '../cluster/run-phase.ts';
import { SafetyWatch } from '../cluster/safety-watch.ts';
import { memberNames, SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { Trace } from '../cluster/trace.ts';
import { VirtualTime } from '../cluster/virtual-time.ts';
import { SimulatedSockets } from '../world/simulated-sockets.ts';
import { CheckedCalls, idList } from './checked-calls.ts';
import { type Machine, SimulatedLock } from './simulated-claim.ts';
import { SimulatedProcess } from './simulated-process.ts';

export interface ProcessesOptions {
  readonly algorithm: string;
  readonly seed: number;
  readonly keepTrace?: boolean;
}

/** It covers the longest pause, and after it the time in which a link notices silence. */
const settleMsMax = 60_000;

export class ProcessesRun {
  readonly time = new VirtualTime();
  readonly random: Random;
  readonly trace: Trace;
  readonly cluster: SimulatedCluster;
  readonly sockets: SimulatedSockets;
  readonly lock: SimulatedLock;
  readonly calls: CheckedCalls;
  readonly #machine: Machine;
  readonly #safety: SafetyWatch;
  #processes: SimulatedProcess[] = [];
  #started = 0;
  #violation: string | undefined;

  constructor({ algorithm, seed, keepTrace = false }: ProcessesOptions) {
    const { time } = this;
    const random = seededRandom(seed);
    const trace = new Trace(keepTrace);
    const tuning = { ...defaultTuning, segmentBytes: 64 * 1024, snapshotEveryBytes: 12_000 };
    const violated = (what: string): void => {
      this.#violation ??= what;
    };
    const cluster = new SimulatedCluster({
      time,
      trace,
      algorithm,
      random: random.fork('cluster'),
      members: memberNames(3),
      latency: { writeMs: [0.01, 0.1], datasyncMs: [0.1, 3], slowRate: 0.01 },
      replica: { machine: idList, tuning, loadProtocol: (name) => loadSimulatedProtocol(time, name) },
      tellsOfExits: true,
      failed: (node, error) => violated(`${node} stopped: ${messageOf(error)}`),
    });
    cluster.network.setNetworkConditions(calmNetwork);
    const sockets = new SimulatedSockets({ time, trace, random: random.fork('sockets') });
    this.random = random.fork('strikes');
    this.trace = trace;
    this.cluster = cluster;
    this.sockets = sockets;
    this.#machine = { time, trace, random, cluster, sockets, algorithm, tuning, violated };
    this.lock = new SimulatedLock(this.#machine);
    this.calls = new CheckedCalls(violated);
    this.#safety = new SafetyWatch(cluster);
  }

  /** Those that have not ended, oldest first. */
  get processes(): readonly SimulatedProcess[] {
    if (this.#processes.some(({ state }) => state === 'ended'))
      this.#processes = this.#processes.filter(({ state }) => state !== 'ended');
    return this.#processes;
  }

  /** The process that has the lock. */
  get owner(): SimulatedProcess | undefined {
    return this.#processes.find((process) => process === this.lock.holder?.claimant);
  }

  /** Starts a process, which makes calls as soon as it has joined. */
  start({ canOwn } = { canOwn: true }): SimulatedProcess {
    const name = `${canOwn ? 'worker' : 'script'}${++this.#started}`;
    const process = new SimulatedProcess(this.#machine, this.lock, name, canOwn);
    this.#processes = [...this.#processes, process];
    this.trace.add(this.time.nowMs, `${name} starts`);
    process.join().then(
      () => this.calls.start(process),
      (error: unknown) => {
        // An owner that was paused before it listened cannot be told from one that does not share the directory.
        const isExplained = hasCode(error, 'ERR_DIRECTORY_IN_USE') && this.owner?.clock.isPaused === true;
        if (process.isRunning && !isExplained)
          this.#machine.violated(`${name} cannot join: ${messageOf(error)}`);
        process.kill();
      },
    );
    return process;
  }

  sleep(durationMs: number): Promise<void> {
    let isOver = false;
    this.time.after(durationMs, () => {
      isOver = true;
    });
    return this.runUntil(() => isOver, 'time did not pass');
  }

  /** Waits until a process owns the directory, and each process has completed all earlier calls and a new one of each kind. */
  settle(): Promise<void> {
    const sinceMs = this.time.nowMs;
    const missing = (process: SimulatedProcess) => this.calls.missing(process, sinceMs);
    return this.runUntil(
      () => this.owner !== undefined && this.processes.every((process) => missing(process).length === 0),
      'the calls did not complete',
      (process) => `waits for [${missing(process)}]`,
    );
  }

  /** Settles, checks the applied commands, and stops every process. */
  async finish(): Promise<void> {
    await this.settle();
    const [auditor] = this.processes;
    invariant(auditor !== undefined, 'a process owns the directory');
    let isAudited = false;
    this.calls.audit(auditor).then(
      () => {
        isAudited = true;
      },
      (error: unknown) => this.#machine.violated(`the audit failed: ${messageOf(error)}`),
    );
    await this.runUntil(() => isAudited, 'the audit did not complete');
    for (const process of this.processes) process.stop();
    await this.runUntil(() => this.processes.length === 0, 'the processes did not stop');
  }

  async runUntil(
    isOver: () => boolean,
    otherwise: string,
    detail: (process: SimulatedProcess) => string = () => '',
  ): Promise<void> {
    await this.time.settle();
    const violation = await runPhase(this.time, {
      isOver,
      otherwise,
      withinMs: settleMsMax,
      check: () => this.#violation ?? this.#checkOwners() ?? this.#safety.check(),
      describe: () =>
        [
          `the lock is with ${this.owner?.name}`,
          ...this.processes.map((process) => `${process.name} (${process.state}) ${detail(process)}`),
          describeReplicas(this.cluster.nodes, [0]),
        ].join('; '),
    });
    if (violation !== undefined) throw new Error(violation);
  }

  #checkOwners(): string | undefined {
    const { owner } = this;
    const other = this.processes.find((process) => process !== owner && process.host.here.length > 0);
    return other && `${other.name} runs nodes without the lock`;
  }
}
