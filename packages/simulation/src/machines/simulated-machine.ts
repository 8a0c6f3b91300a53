/** A simulated machine: at most one process at a time, a supervisor that restarts it, and a disk if it runs a member. */
import { messageOf, type NodeId, type Random, type Timer } from '@quorate/core';
import { loadSimulatedProtocol } from '../algorithms.ts';
import { clusterDirectory } from '../cluster/simulated-directory.ts';
import { SimulatedNode } from '../cluster/simulated-node.ts';
import { idList } from '../processes/checked-calls.ts';
import { ClientProcess, MemberProcess, type NetworkProcess, type Site } from './network-process.ts';

export interface MachineParts extends Site {
  readonly started: (process: NetworkProcess) => void;
  /** Its process could not start, or a replica has stopped. */
  readonly failed: (machine: SimulatedMachine, error: unknown) => void;
}

const restartMs = 500;

export abstract class SimulatedMachine<Process extends NetworkProcess = NetworkProcess> {
  readonly name: string;
  /** Undefined while it is down. */
  process: Process | undefined;
  protected readonly parts: MachineParts;
  #starts = 0;
  #restart: Timer | undefined;

  constructor(parts: MachineParts, name: string) {
    this.parts = parts;
    this.name = name;
  }

  /** Does nothing if its process runs. */
  start(): void {
    if (this.process !== undefined) return;
    const { started, failed } = this.parts;
    const process = this.newProcess(`${this.name}.${++this.#starts}`);
    this.#restart?.cancel();
    this.process = process;
    this.#trace('starts');
    process.start().then(
      () => (process.isRunning ? started(process) : undefined),
      (error: unknown) => {
        if (!process.isRunning) return;
        this.#trace(`cannot start: ${messageOf(error)}`);
        failed(this, error);
        this.end('kill');
        this.startAfter(restartMs);
      },
    );
  }

  startAfter(delayMs: number): void {
    this.#restart?.cancel();
    this.#restart = this.parts.time.after(delayMs, () => this.start());
  }

  /** After a `kill` the operating system closes the sockets. After a failure of the `power` the peers only notice silence. */
  end(how: 'kill' | 'power'): void {
    this.#restart?.cancel();
    if (this.process === undefined) return;
    this.#trace(`ends: ${how}`);
    if (how === 'power')
      for (const end of this.parts.routes.endsAt(this.name)) end.other.halfOpen({ otherFails: false });
    this.process.kill();
    this.process = undefined;
  }

  /** Stops the process for a while. The clocks of a `suspended` machine stop too, so it does not learn how long that was. */
  pause(durationMs: number, { isSuspended }: { readonly isSuspended: boolean }): void {
    const { process } = this;
    if (process === undefined || process.clock.isPaused) return;
    for (const thread of process.threads) thread.pause();
    this.parts.time.after(durationMs, () => {
      for (const thread of process.threads) {
        if (isSuspended) thread.miss(durationMs);
        thread.resume(process.random.chance(0.5));
      }
    });
  }

  protected abstract newProcess(name: string): Process;

  #trace(what: string): void {
    this.parts.trace.add(this.parts.time.nowMs, `${this.process?.name} ${what}`);
  }
}

export class ClientMachine extends SimulatedMachine<ClientProcess> {
  protected newProcess(name: string): ClientProcess {
    return new ClientProcess(this.parts, this.name, name);
  }
}

export class MemberMachine extends SimulatedMachine<MemberProcess> {
  readonly node: SimulatedNode;
  /** Whether its disk is an image from an earlier time. */
  isRestored = false;

  /** @param name differs from `member` for a second machine that runs the same member */
  constructor(parts: MachineParts, member: NodeId, name: string = member) {
    super(parts, name);
    const { time, trace, tuning, groups, algorithm, members } = parts;
    const random = parts.random.fork(`machine ${name}`);
    this.node = new SimulatedNode({
      ...{ time, trace, random, name: member },
      latency: { writeMs: [0.01, 0.1], datasyncMs: [0.1, 3], slowRate: 0.01 },
      wallSkewMs: random.next() * 2_000 - 1_000,
      directory: `${clusterDirectory}/${member}`,
      replica: {
        ...{ tuning, groups, machine: idList, loadMachine: async () => idList },
        // The process tells the real ones at each start.
        ...{ clusterId: '', epoch: { number: 1, algorithm, acceptQuorum: undefined, members } },
        loadProtocol: (source) => loadSimulatedProtocol(time, source),
      },
      opened: () => undefined,
      failed: (_, error) => parts.failed(this, error),
    });
  }

  /** The id of its disk, as far as `cluster.json` has it. That of a member that joins is added when its node has opened. */
  get diskId(): string | undefined {
    const identity = this.process?.identity;
    return identity?.disks?.[this.node.name] ?? identity?.firstDisks?.[this.node.name];
  }

  /** @param fate as for {@link SimulatedNode.end}. Writes that a killed process has left unsynced can be lost too */
  override end(how: 'kill' | 'power', fate?: Random): void {
    super.end(how);
    this.node.strikeAtWrite(undefined);
    this.node.end(how, fate);
  }

  protected newProcess(name: string): MemberProcess {
    return new MemberProcess(this.parts, this.name, name, this.node);
  }
}
