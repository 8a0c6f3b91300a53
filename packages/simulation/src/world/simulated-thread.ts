/** A thread of a simulated process. It is the clock of all code that runs in it, and carries that code's platform. */
import type { Platform } from '@quorate/cluster/platform/platform';
import type { Random, Timer } from '@quorate/core';
import { platformKey } from '@quorate/core/internal';
import type { SimulatedDisk } from '../cluster/simulated-disk.ts';
import { NodeClock, type NodeClockOptions } from '../cluster/virtual-time.ts';
import type { SimulatedEtcd } from './simulated-etcd.ts';
import type { SimulatedPostgres } from './simulated-postgres.ts';
import type { SimulatedRoutes } from './simulated-routes.ts';
import type { SimulatedScratch } from './simulated-scratch.ts';
import type { SimulatedSockets, SocketsParts } from './simulated-sockets.ts';

/** What all machines share. */
export interface Surroundings extends SocketsParts {
  readonly routes: SimulatedRoutes;
  readonly etcd: SimulatedEtcd;
  readonly postgres: SimulatedPostgres;
  readonly disksHaveSize: boolean;
  readonly cacheBytes: number | undefined;
  readonly handlerLoadMs: number | undefined;
  statementMs(text: string): number;
}

/** What all processes of a machine share. */
export interface Kernel {
  readonly name: string;
  readonly world: Surroundings;
  readonly random: Random;
  readonly disk: SimulatedDisk;
  readonly scratch: SimulatedScratch;
  readonly wallSkewMs: number;
  readonly sockets: SimulatedSockets;
  /** The pid of the holder, by directory. */
  readonly locks: Map<string, number>;
}

export class SimulatedThread extends NodeClock {
  readonly name: string;
  readonly kernel: Kernel;
  readonly random: Random;
  /** What the operating system does when the thread ends. */
  readonly atEnd: (() => void)[] = [];
  [platformKey]: Platform | undefined;
  isEnded = false;

  constructor(kernel: Kernel, name: string, options: Omit<NodeClockOptions, 'wallSkewMs'>) {
    super(kernel.world.time, { ...options, wallSkewMs: kernel.wallSkewMs });
    this.name = name;
    this.kernel = kernel;
    this.random = kernel.random.fork(name);
  }

  /** As in Node, a timer that has expired during a pause can still be cancelled. */
  override after(delayMs: number, run: () => void): Timer {
    let isCancelled = false;
    const timer = super.after(delayMs, () => isCancelled || run());
    return {
      cancel() {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  /** Never resolves if the thread ends meanwhile. */
  takeTime(msMax: number): Promise<void> {
    return new Promise((resolve) => this.after(this.random.next() * msMax, resolve));
  }

  /** A system call: a thread that has ended makes none, and one that is paused gets the outcome when it continues. */
  call<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.isEnded) return;
      this.output(() =>
        work().then(
          (value) => this.whenRunning(() => resolve(value)),
          (error: unknown) => this.whenRunning(() => reject(error)),
        ),
      );
    });
  }

  note(what: string): void {
    const { trace, time } = this.kernel.world;
    if (!this.isEnded) trace.add(time.nowMs, `${this.name} ${what}`);
  }

  override end(): void {
    this.note('ends');
    this.isEnded = true;
    super.end();
    for (const { sockets } of [this.kernel, this.kernel.world.routes]) sockets.closeAllOf(this);
    for (const close of this.atEnd.splice(0)) close();
  }
}
