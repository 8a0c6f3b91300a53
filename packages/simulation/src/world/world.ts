/**
 * Machines, the network between them, an etcd and a PostgreSQL, in one virtual time. Their processes run the real `Cluster`: only the
 * platform below it is simulated.
 */
import { invariant, type Random, seededRandom } from '@quorate/core';
import type { DiskLatency } from '../cluster/disk-drive.ts';
import { runPhase } from '../cluster/run-phase.ts';
import { Trace } from '../cluster/trace.ts';
import { VirtualTime } from '../cluster/virtual-time.ts';
import { Machine } from './machine.ts';
import { SimulatedEtcd } from './simulated-etcd.ts';
import { SimulatedPostgres } from './simulated-postgres.ts';
import { SimulatedRoutes } from './simulated-routes.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly keepTrace?: boolean;
}

/** It covers the longest pause, and after it the time in which a link notices silence. */
export const settleMsMax = 60_000;

export class World {
  readonly time = new VirtualTime();
  readonly trace: Trace;
  readonly random: Random;
  readonly routes: SimulatedRoutes;
  readonly etcd: SimulatedEtcd;
  readonly postgres: SimulatedPostgres;
  /** Whether the threads that start from now on can ask their disks for free space. */
  disksHaveSize = false;
  /** For the threads that start from now on. See `Platform.cacheBytes`. */
  cacheBytes: number | undefined;
  /** How long the handler threads that start from now on take to load a module. Default: drawn for each load. */
  handlerLoadMs: number | undefined;
  /** How long an SQL statement takes in the thread of a node. */
  statementMs: (text: string) => number = () => 0;
  /** Called after every step. Returns what does not hold. */
  check: () => string | undefined = () => undefined;
  /** Describes the state for the message of a wait that does not end. */
  describe: () => string = () => '';
  readonly #machines = new Map<string, Machine>();
  #violation: string | undefined;

  constructor({ seed, keepTrace = false }: WorldOptions) {
    const { time } = this;
    this.trace = new Trace(keepTrace);
    this.random = seededRandom(seed);
    this.routes = new SimulatedRoutes({ time, trace: this.trace, random: this.random.fork('sockets') });
    this.etcd = new SimulatedEtcd(time, this.random.fork('etcd'));
    this.postgres = new SimulatedPostgres(time, this.random.fork('postgres'));
  }

  /** The machine to which addresses with this host lead. The first call creates it. */
  machine(name: string, diskLatency?: DiskLatency): Machine {
    const machine = this.#machines.get(name) ?? new Machine(this, name, diskLatency);
    this.#machines.set(name, machine);
    return machine;
  }

  /** Fails the run after the present step. The first violation is reported. */
  violated(what: string): void {
    this.#violation ??= what;
  }

  /**
   * Makes synchronous code, such as a handler, take time. The clock of the calling thread advances at once. Until the
   * world has caught up, that thread handles nothing else, and its later outputs wait.
   */
  spend(durationMs: number): void {
    invariant(this.time.running !== undefined, 'the caller runs in a simulated thread');
    this.time.running.spend(durationMs);
  }

  /** For scripts that run inside {@link complete}. It does not make time pass itself. */
  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.time.after(durationMs, resolve));
  }

  /** Lets time pass. @throws what did not hold */
  async runUntil(
    isOver: () => boolean,
    otherwise: string,
    withinMs = settleMsMax,
    option?: string,
  ): Promise<void> {
    await this.time.settle();
    const check = (): string | undefined => this.#violation ?? this.check();
    const violation = await runPhase(this.time, {
      isOver,
      otherwise,
      withinMs,
      option,
      check,
      describe: this.describe,
    });
    if (violation !== undefined) throw new Error(violation);
  }

  runFor(durationMs: number): Promise<void> {
    return this.complete('a pause', this.sleep(durationMs), Number.POSITIVE_INFINITY);
  }

  /** Lets time pass until `work` has settled. @throws its error, or what did not hold */
  async complete<T>(what: string, work: Promise<T>, withinMs?: number, option?: string): Promise<T> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => {
      isOver = true;
    });
    await this.runUntil(() => isOver, `${what} did not complete`, withinMs, option);
    return work;
  }

  /** Kills all processes. */
  end(): void {
    for (const machine of this.#machines.values()) machine.killAll();
  }
}
