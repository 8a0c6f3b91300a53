/** A simulated machine: a disk, a wall clock, the locks and Unix sockets of its kernel, and its processes. */
import type { Random } from '@quorate/core';
import { DiskDrive, type DiskLatency } from '../cluster/disk-drive.ts';
import { SimulatedDisk } from '../cluster/simulated-disk.ts';
import { Process, type ProcessOptions } from './process.ts';
import { SimulatedScratch } from './simulated-scratch.ts';
import { SimulatedSockets } from './simulated-sockets.ts';
import type { Kernel, Surroundings } from './simulated-thread.ts';

const usualLatency: DiskLatency = { writeMs: [0.01, 0.1], datasyncMs: [0.1, 3], slowRate: 0.01 };

export class Machine implements Kernel {
  readonly name: string;
  readonly world: Surroundings;
  readonly random: Random;
  readonly sockets: SimulatedSockets;
  readonly drive: DiskDrive;
  readonly locks = new Map<string, number>();
  readonly scratch: SimulatedScratch = new SimulatedScratch();
  disk = new SimulatedDisk();
  wallSkewMs = 0;
  #processes: readonly Process[] = [];
  #lastPid = 0;

  constructor(world: Surroundings, name: string, latency = usualLatency) {
    const { time, trace } = world;
    const random = world.random.fork(`machine ${name}`);
    this.name = name;
    this.world = world;
    this.random = random;
    this.sockets = new SimulatedSockets({ time, trace, random: random.fork('sockets') });
    this.drive = new DiskDrive({ name, time, trace, random, latency });
    this.insertDisk(this.disk);
  }

  /** Those that run, oldest first. */
  get processes(): readonly Process[] {
    return this.#processes.filter(({ isRunning }) => isRunning);
  }

  spawn(options: ProcessOptions = {}): Process {
    const process = new Process(this, ++this.#lastPid, options);
    this.#processes = [...this.processes, process];
    return process;
  }

  killAll(): void {
    for (const process of this.processes) process.kill();
  }

  /** The peers notice only silence. @param fate decides which of the unsynced writes survive */
  losePower(fate = this.random): void {
    for (const end of this.world.routes.endsAt(this.name)) end.other.halfOpen({ otherFails: false });
    this.killAll();
    this.disk.content.crash(fate);
  }

  /** Kills the processes first. */
  insertDisk(disk: SimulatedDisk): void {
    this.killAll();
    disk.plugInto((operation) => this.drive.settle(operation));
    this.disk = disk;
  }

  wipe(): void {
    this.insertDisk(new SimulatedDisk());
  }

  jumpWall(byMs: number): void {
    this.wallSkewMs += byMs;
    for (const { threads } of this.processes) for (const thread of threads) thread.jumpWall(byMs);
  }
}
