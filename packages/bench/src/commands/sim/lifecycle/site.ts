/** An installation of the app. Its subclasses have the steps of the manual that depend on the way to run. */

import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { inspectDirectoryOn } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { type RecoveryPlan, recover } from '@quorate/cluster/maintenance/move/recover';
import { messageOf } from '@quorate/core';
import { type Machine, networkedAlgorithm, oneOf, type Process } from '@quorate/simulation/internal';
import type { Way } from './plan.ts';
import { machinesOf } from './releases.ts';
import { NotYet, type Run } from './run.ts';
import { type Configuration, Server, type ServerParts, spawnRelease } from './server.ts';

export type ClusterWork = (cluster: Cluster, process: Process) => Promise<unknown>;

export abstract class Site {
  readonly run: Run;
  readonly way: Way;
  /** Where the operator runs commands and keeps backups. */
  readonly terminal: Machine;
  /** The processes that should be running. */
  servers: Server[] = [];
  configuration: Configuration;

  constructor(run: Run) {
    this.run = run;
    this.way = run.plan.way;
    this.terminal = run.world.machine('host');
    this.configuration = {
      release: Math.min(1, run.random.below(run.has('sqlMachine') ? 4 : 2)),
      migrations: 0,
      shards: oneOf(run.random, [1, 1, 2, 3]),
      lostAfterMs: oneOf(run.random, [4_000, 30_000, 30_000]),
      nodes: {},
    };
  }

  /** Starts all servers with the current configuration. */
  abstract install(): void;
  /** Makes the data for the next {@link install} from a backup. */
  abstract restore(folder: string): Promise<void>;
  /** Reaches the cluster from a further process. */
  abstract join(process: Process, configuration: Configuration): Promise<Cluster>;

  /** The names of those of which any one may crash while the health is `ok`. */
  get expendable(): readonly string[] {
    return this.servers.map(({ name }) => name);
  }

  /** Ends a member or an instance abruptly, and keeps its data. @returns the function that starts it again */
  async crash(name: string): Promise<() => unknown> {
    const server = this.serverOf(name);
    if (server.machine !== this.terminal && this.run.noise.chance(0.5)) server.machine.losePower();
    server.kill();
    return () => server.start();
  }

  /** The server with this name, or the one that runs this member. */
  serverOf(name: string): Server {
    const server = this.servers.find((one) => one.name === name || one.cluster?.here.includes(name));
    if (server === undefined) throw new NotYet(`no process runs ${name}`);
    return server;
  }

  backUp(folder: string): Promise<unknown> {
    return this.administer((cluster, process) => this.interruptible(process, cluster.backup(folder)));
  }

  /** Runs `work` in a process that has connected for it, as `quorate` does. */
  administer(work: ClusterWork): Promise<unknown> {
    return this.inProcess(async (process) => {
      const cluster = await this.join(process, this.configuration);
      await work(cluster, process);
      await cluster.stop();
    });
  }

  async inProcess<Result>(
    work: (process: Process) => Promise<Result>,
    machine = this.terminal,
  ): Promise<Result> {
    const process = spawnRelease(this.run, machine, this.configuration);
    return this.run.within(process, work(process)).finally(() => process.kill());
  }

  /** Sometimes kills the process of a command while that runs. */
  async interruptible<Result>(process: Process, command: Promise<Result>): Promise<Result> {
    const { noise, world } = this.run;
    if (noise.chance(0.7)) return command;
    const timer = world.time.after(noise.next() * oneOf(noise, [30, 200, 1_000]), () => process.kill());
    return command.finally(() => timer.cancel());
  }

  async stopAll(): Promise<void> {
    const stopping = this.servers.splice(0);
    await Promise.all(
      stopping.map((server) => (this.run.random.chance(0.7) ? server.stop() : server.kill())),
    );
  }

  async inspect(directory: string, machine = this.terminal): Promise<void> {
    const { problems } = await this.run.persist('inspect', () =>
      this.inProcess(({ platform }) => inspectDirectoryOn(platform, directory), machine),
    );
    if (problems.length > 0) throw new Error(`inspect finds damage in ${directory}: ${problems.join('; ')}`);
  }

  protected addServer(name: string, machine: Machine, open: ServerParts['open']): Server {
    const server = new Server({ run: this.run, name, machine, open, current: () => this.configuration });
    this.servers.push(server);
    return server;
  }

  /** The options that all ways share. Small snapshots make a short run compact its log. */
  protected optionsOf({ release }: Configuration): Omit<ClusterOptions, 'storage'> {
    const sizes = { snapshotEveryBytes: 16_384, startTimeoutMs: 10_000 };
    return { ...machinesOf(release, this.run), ...(release > 0 && { version: 1 }), ...sizes };
  }

  /**
   * Repeats a command that works on stopped data until it has succeeded.
   * @param done the error of a repetition whose predecessor was killed only after it had finished
   */
  protected async offline(
    what: string,
    command: (process: Process) => Promise<unknown>,
    done?: RegExp,
  ): Promise<void> {
    let attempts = 0;
    await this.run.persist(what, async () => {
      attempts += 1;
      await this.inProcess((process) => this.interruptible(process, command(process))).catch((error) => {
        if (attempts === 1 || done?.test(messageOf(error)) !== true) throw error;
      });
    });
  }
}

/** A site whose members the operator manages, which is any but one on a store. */
export abstract class MemberSite extends Site {
  members: readonly string[];
  algorithm: string;
  /** Registers the protocol of the first epoch, unless it is built in. */
  protected readonly custom: Pick<ClusterOptions, 'protocols'>;
  #names = 0;

  constructor(run: Run, algorithm: string) {
    super(run);
    const { algorithm: key, ...custom } = networkedAlgorithm(algorithm);
    this.algorithm = String(key);
    this.custom = custom;
    this.members = Array.from({ length: oneOf(run.random, [1, 1, 3, 3, 3, 3, 3, 3, 5]) }, () =>
      this.newName(),
    );
    run.tell(`the founders are ${this.members}`);
  }

  override get expendable(): readonly string[] {
    return this.members;
  }

  newName(): string {
    return String.fromCharCode(97 + this.#names++);
  }

  /** The folder with the data of a member, on the machine of its server. */
  abstract folderOf(member: string): string;
  /** Ends a member, and erases its data. */
  abstract destroy(member: string): Promise<void>;
  /** Runs `recover` on the stopped survivors, and starts the member that it makes. */
  abstract recover(survivors: readonly string[], confirm: (plan: RecoveryPlan) => void): Promise<void>;
  /** Starts blank members, where a change does not do that itself. */
  provide(_members: readonly string[], _isCalm: boolean): void {}
  /** Disposes of removed members, where a change does not do that itself. */
  discard(_members: readonly string[]): void {}

  protected override optionsOf(configuration: Configuration): Omit<ClusterOptions, 'storage'> {
    // Heartbeats take most of a seed's CPU time, so they are rarer than by default.
    const timing = { heartbeatMs: 300, electionTimeoutMs: [600, 1_000] } as const;
    return {
      ...super.optionsOf(configuration),
      ...timing,
      ...this.custom,
      algorithm: this.algorithm,
      segmentBytes: 131_072,
    };
  }

  protected async recoverInto(
    out: string,
    [directory = '', ...others]: readonly string[],
    accept: (plan: RecoveryPlan) => void,
  ): Promise<void> {
    const confirm = async (plan: RecoveryPlan): Promise<void> => {
      accept(plan);
      this.members = [plan.member];
    };
    const options = { ...machinesOf(this.configuration.release, this.run), ...this.custom, others, confirm };
    await this.offline('recover', (process) => recover(directory, out, process.on(options)), /already been/);
    await this.inspect(out);
    const again = () => this.inProcess((process) => recover(directory, `${out}-again`, process.on(options)));
    if (await this.run.tryForbidden('to recover from the same data again', again))
      throw new Error('the source of a recovery has made a second cluster');
  }
}
