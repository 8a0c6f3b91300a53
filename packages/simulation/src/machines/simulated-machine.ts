/** A machine of a cluster with addresses: it runs one process, as a member or as a client, which a supervisor restarts. */

import type { ClusterIdentity } from '@quorate/cluster/membership/cluster-directory';
import type { ReplicaTuning } from '@quorate/consensus';
import { messageOf, type NodeId, type Random, type Timer } from '@quorate/core';
import { networkedAlgorithm } from '../algorithms.ts';
import type { WatchedNode } from '../cluster/simulated-node.ts';
import { deadlineMs, modules, stateMachine } from '../processes/checked-calls.ts';
import type { Machine } from '../world/machine.ts';
import type { NodeWorker } from '../world/node-worker.ts';
import type { Process } from '../world/process.ts';
import { addressOf } from '../world/simulated-routes.ts';
import type { World } from '../world/world.ts';

/** What all machines of a run share. */
export interface Site {
  readonly world: World;
  /** The founders. */
  readonly members: readonly NodeId[];
  readonly algorithm: string;
  readonly acceptQuorum?: number | undefined;
  readonly groups: number;
  readonly tuning: Partial<ReplicaTuning>;
  readonly started: (process: Process) => void;
  /** Its process could not start, or a replica has stopped. */
  readonly failed: (machine: SimulatedMachine, error: unknown) => void;
}

const restartMs = 500;
const directory = '/data';
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';

const addressesOf = (names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, addressOf(name)]));

/** It runs a client. */
export class SimulatedMachine {
  readonly name: string;
  readonly hardware: Machine;
  /** Undefined while it is down. */
  process: Process | undefined;
  protected readonly site: Site;
  #restart: Timer | undefined;

  constructor(site: Site, name: string) {
    this.site = site;
    this.name = name;
    this.hardware = site.world.machine(name);
    this.hardware.jumpWall(this.hardware.random.next() * 2_000 - 1_000);
  }

  /** Does nothing if its process runs. */
  start(): void {
    if (this.process !== undefined) return;
    const { started, failed, tuning } = this.site;
    const process = this.hardware.spawn({ modules, tuning, onFailure: (error) => failed(this, error) });
    this.#restart?.cancel();
    this.process = process;
    this.reach(process).then(
      () => started(process),
      (error: unknown) => {
        if (!process.isRunning) return;
        process.clock.note(`cannot start: ${messageOf(error)}`);
        failed(this, error);
        this.end('kill');
        this.startAfter(restartMs);
      },
    );
  }

  startAfter(delayMs: number): void {
    this.#restart?.cancel();
    this.#restart = this.site.world.time.after(delayMs, () => this.start());
  }

  /** @param fate as for {@link Machine.losePower}. Writes that a killed process has left unsynced can be lost too */
  end(how: 'kill' | 'power', fate?: Random): void {
    this.#restart?.cancel();
    this.hardware.drive.strikeAtWrite(undefined);
    if (how === 'power') this.hardware.losePower(fate);
    else this.hardware.killAll();
    this.process = undefined;
  }

  /** Stops the process for a while. The clocks of a `suspended` machine stop too, so it does not learn how long that was. */
  pause(durationMs: number, { isSuspended }: { readonly isSuspended: boolean }): void {
    const { process } = this;
    if (process === undefined || process.clock.isPaused) return;
    process.pause();
    this.site.world.time.after(durationMs, () => {
      if (isSuspended) for (const thread of process.threads) thread.miss(durationMs);
      process.resume();
    });
  }

  protected reach(process: Process): Promise<unknown> {
    return process.connect({
      nodes: addressesOf(this.site.members),
      secret,
      version: 1,
      timeoutMs: deadlineMs,
    });
  }
}

export class MemberMachine extends SimulatedMachine {
  /** Whether its disk is an image from an earlier time. */
  isRestored = false;
  readonly #down: WatchedNode;
  #read:
    | { readonly node: WatchedNode; readonly atChange: number; readonly identity: ClusterIdentity }
    | undefined;

  /** @param name differs from `member` for a second machine that runs the same member */
  constructor(site: Site, member: NodeId, name: string = member) {
    super(site, name);
    this.#down = {
      name: member,
      life: 0,
      isTouched: false,
      opened: undefined,
      openedOf: () => undefined,
      replicas: [],
    };
  }

  get node(): WatchedNode & Partial<Pick<NodeWorker, 'runtime' | 'clock'>> {
    return this.process?.nodes.get(this.#down.name) ?? this.#down;
  }

  /** Its `cluster.json`; undefined unless its process has founded or joined a cluster, and runs the node. */
  get identity(): ClusterIdentity | undefined {
    const { node, hardware } = this;
    if (node === this.#down) return undefined;
    const atChange = hardware.drive.diskChanges;
    if (this.#read?.node !== node || this.#read.atChange !== atChange) {
      // The second line is the checksum.
      const text = Buffer.from(hardware.disk.content.image(`${directory}/cluster.json`)).toString();
      this.#read = { node, atChange, identity: JSON.parse(text.slice(0, text.indexOf('\n'))) };
    }
    return this.#read.identity;
  }

  /** The id of its disk, as far as `cluster.json` has it. That of a member that joins is added when its node has opened. */
  get diskId(): string | undefined {
    const { identity, node } = this;
    return identity?.disks?.[node.name] ?? identity?.firstDisks?.[node.name];
  }

  /** A machine that joins lists the founders and itself, and has to find the others. */
  protected override reach(process: Process): Promise<unknown> {
    const { members, algorithm, acceptQuorum, groups } = this.site;
    const here = this.node.name;
    return process.start({
      ...networkedAlgorithm(algorithm),
      ...(acceptQuorum !== undefined && { acceptQuorum }),
      ...{ groups, stateMachine, stateMachines: { ids: stateMachine } },
      ...{ nodes: addressesOf([...members, here]), here, secret },
      storage: { directory },
      startTimeoutMs: 10_000,
    });
  }
}
