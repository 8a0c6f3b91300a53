/** A process of the app under a supervisor, which starts it again whenever it has ended. */
import type { Cluster } from '@quorate/cluster';
import { CodedError, hasCode } from '@quorate/core';
import { builtInServices } from '@quorate/services/internal';
import type { Machine, Process } from '@quorate/simulation/internal';
import { databaseService } from '@quorate/sql/internal';
import { App, type AppSettings } from './app.ts';
import { modulesOf } from './releases.ts';
import { describeError, NotYet, type Run } from './run.ts';

/** What the operator has installed on a server. It may be outdated. */
export interface Configuration extends AppSettings {
  /** The addresses of the members, on several machines. */
  readonly nodes: Readonly<Record<string, string>>;
}

export interface ServerParts {
  readonly run: Run;
  readonly name: string;
  readonly machine: Machine;
  readonly current: () => Configuration;
  readonly open: (process: Process, configuration: Configuration) => Promise<Cluster>;
}

interface Life {
  readonly process: Process;
  cluster?: Cluster;
  app?: App;
  hasCrashed?: boolean;
}

export function spawnRelease(run: Run, machine: Machine, settings: AppSettings): Process {
  return machine.spawn({
    modules: modulesOf(settings.release, settings.migrations, run),
    services: run.has('sqlBank') || run.hasSlowWork ? [...builtInServices, databaseService] : builtInServices,
    weigh: run.ballast.weigh,
    onOutOfMemory: (node) => run.world.violated(`node ${node} has run out of memory`),
  });
}

export class Server {
  readonly name: string;
  readonly machine: Machine;
  configuration: Configuration;
  readonly #parts: ServerParts;
  #life: Life | undefined;

  constructor(parts: ServerParts) {
    this.#parts = parts;
    this.name = parts.name;
    this.machine = parts.machine;
    this.configuration = parts.current();
  }

  get process(): Process | undefined {
    return this.#life?.process.isRunning === true ? this.#life.process : undefined;
  }

  get cluster(): Cluster | undefined {
    return this.process && this.#life?.cluster;
  }

  start(): void {
    this.#parts.run.background(this.#supervise());
  }

  crashThread(node: string): void {
    if (this.#life === undefined) return;
    this.#life.hasCrashed = true;
    this.#life.process.nodes.get(node)?.crash();
  }

  /** Disables the supervisor, and kills the process. */
  kill(): void {
    this.#life?.process.kill();
    this.#life = undefined;
  }

  /** Disables the supervisor, and lets the process shut down. */
  async stop(): Promise<void> {
    const { process, cluster } = this;
    this.#life = undefined;
    if (process !== undefined && cluster !== undefined)
      await this.#parts.run.within(process, cluster.stop()).catch((error: unknown) => {
        if (process.isRunning) throw error;
      });
    process?.kill();
  }

  withCluster<Result>(work: (cluster: Cluster, process: Process) => Promise<Result>): Promise<Result> {
    const { process, cluster } = this;
    if (process === undefined || cluster === undefined)
      return Promise.reject(new NotYet(`${this.name} is down`));
    return this.#parts.run.within(process, work(cluster, process));
  }

  withApp(work: (app: App) => Promise<void>): Promise<void> {
    const app = this.#life?.app;
    return this.withCluster(async () => {
      if (app === undefined) throw new NotYet(`${this.name} has not opened its services`);
      await work(app);
    });
  }

  async #supervise(): Promise<void> {
    const { run, open } = this.#parts;
    const { configuration } = this;
    const process = spawnRelease(run, this.machine, configuration);
    const life: Life = { process };
    this.#life = life;
    const live = async (): Promise<void> => {
      const cluster = await open(process, configuration);
      life.cluster = cluster;
      // As under `quorate serve`, a member keeps running while the services cannot be opened.
      while (life.app === undefined) {
        // Where one process runs all members, it is not ready while one of them is lost, but it can serve.
        if (cluster.isNetworked) await cluster.ready();
        try {
          life.app = await App.open({ run, process, cluster }, configuration);
        } catch (error) {
          if (!isTransient(error)) throw error;
          run.trace(`${this.name} cannot open its services: ${describeError(error)}`);
          await new Promise<void>((resolve) => process.clock.after(250, resolve));
        }
      }
      life.app.serve();
      await new Promise((resolve) => cluster.stopped.addEventListener('abort', resolve));
      throw cluster.stopped.reason;
    };
    const error = await run.within(process, live()).catch((reason: unknown) => reason);
    if (this.#life !== life) return;
    // A start may fail if the thread of a node ends during it.
    const isExcused = life.hasCrashed === true && life.cluster === undefined && hasCode(error, 'ERR_STOPPED');
    if (process.isRunning && !isExcused) this.#failed(error, configuration);
    process.kill();
    await run.world.sleep(run.noise.below(1_000));
    if (this.#life === life) this.start();
  }

  /** An outdated configuration may be rejected, and is then corrected. The current one has to start. */
  #failed(error: unknown, configuration: Configuration): void {
    const { run, current } = this.#parts;
    const line = `${this.name} exits with ${describeError(error)}`;
    const isOutdated = JSON.stringify(configuration) !== JSON.stringify(current());
    if (!isTransient(error) && !(isOutdated && error instanceof CodedError)) throw new Error(line);
    run.tell(`  ${line}${isOutdated ? '. It gets the current configuration' : ''}`);
    this.configuration = current();
  }
}

function isTransient(error: unknown): boolean {
  const codes = ['ERR_NO_QUORUM', 'ERR_OUTCOME_UNKNOWN', 'ERR_ASK_TIMEOUT', 'ERR_OVERLOADED'] as const;
  return codes.some((code) => hasCode(error, code));
}
