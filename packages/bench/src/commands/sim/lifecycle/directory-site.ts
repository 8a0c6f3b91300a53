/** All members in one directory, which one process uses or three share. */
import { Cluster } from '@quorate/cluster';
import type { RecoveryPlan } from '@quorate/cluster/maintenance/move/recover';
import { oneOf, type Process } from '@quorate/simulation/internal';
import type { Configuration } from './server.ts';
import { type ClusterWork, MemberSite } from './site.ts';

export class DirectorySite extends MemberSite {
  /** The option `nodes` is never updated, because the directory takes precedence. */
  readonly #founders = this.members;
  #generation = 0;

  get #directory(): string {
    return `/data-${this.#generation}`;
  }

  install(): void {
    const shared = this.way === 'shared-directory';
    const storage = { directory: this.#directory, shared, takeOverLock: this.run.has('takeOverLock') };
    for (const name of shared ? ['app1', 'app2', 'app3'] : ['app'])
      this.addServer(name, this.terminal, (process, configuration) =>
        process.start({ ...this.optionsOf(configuration), nodes: this.#founders, storage }),
      ).start();
  }

  join(process: Process, { release }: Configuration): Promise<Cluster> {
    return process.connect({ directory: this.#directory, ...(release > 0 && { version: 1 }) });
  }

  override administer(work: ClusterWork): Promise<unknown> {
    const { noise } = this.run;
    if (this.way === 'shared-directory' && noise.chance(0.5)) return super.administer(work);
    return oneOf(noise, this.servers).withCluster(work);
  }

  /** In a shared directory, the process that runs all members may crash too. */
  override get expendable(): readonly string[] {
    const owners = this.servers.filter(({ cluster }) => this.servers.length > 1 && cluster?.here.length);
    return [...this.members, ...owners.map(({ name }) => name)];
  }

  override async crash(name: string): Promise<() => unknown> {
    if (!this.members.includes(name)) return super.crash(name);
    const owner = this.serverOf(name);
    await owner.withCluster((cluster) => cluster.faults.kill(name));
    return () => owner.withCluster((cluster) => cluster.faults.restart(name));
  }

  folderOf(member: string): string {
    return `${this.#directory}/${member}`;
  }

  destroy(member: string): Promise<void> {
    return this.run.persist(`the loss of ${member}`, async () => {
      await this.serverOf(member).withCluster((cluster) => cluster.faults.kill(member));
      // The folder is gone from the moment of the call, even if the power fails before that returns.
      await Promise.allSettled([
        this.terminal.disk.content.rename(this.folderOf(member), `/lost-${this.run.nowMs}`),
      ]);
    });
  }

  async restore(folder: string): Promise<void> {
    this.#generation += 1;
    const options = { ...this.custom, directory: this.#directory };
    await this.offline('restore', (process) => Cluster.restore(folder, process.on(options)), /cluster\.json/);
  }

  async recover(_survivors: readonly string[], confirm: (plan: RecoveryPlan) => void): Promise<void> {
    const damaged = this.#directory;
    this.#generation += 1;
    await this.recoverInto(this.#directory, [damaged], confirm);
    const options = { ...this.optionsOf(this.configuration), storage: { directory: damaged } };
    const start = () => this.inProcess((process) => process.start(options));
    if (await this.run.tryForbidden('to start on the old directory', start))
      throw new Error('the source of a recovery has started again');
    this.install();
  }
}
