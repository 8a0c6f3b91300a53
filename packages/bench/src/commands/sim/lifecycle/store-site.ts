/** Three instances that keep their data in etcd or PostgreSQL. */
import { Cluster } from '@quorate/cluster';
import { inspectPrefix } from '@quorate/cluster/store/inspect-prefix';
import { type Process, simulatedPostgresUrl } from '@quorate/simulation/internal';
import { placeOf, type StoreOptions } from '@quorate/storage/stores/store-options';
import { machinesOf } from './releases.ts';
import type { Configuration } from './server.ts';
import { Site } from './site.ts';

export class StoreSite extends Site {
  readonly #emptyDatabase = this.run.world.postgres.data.save();
  #generation = 0;

  get #storage(): StoreOptions {
    const prefix = `/app-${this.#generation}`;
    return this.way === 'etcd'
      ? { etcd: { endpoints: ['http://etcd:2379'], prefix } }
      : { postgres: { url: simulatedPostgresUrl, schema: 'quorate', prefix } };
  }

  install(): void {
    for (const name of ['app1', 'app2', 'app3'])
      this.addServer(name, this.run.world.machine(name), (...given) => this.join(...given)).start();
  }

  join(process: Process, configuration: Configuration): Promise<Cluster> {
    return process.start({ ...this.optionsOf(configuration), storage: this.#storage });
  }

  override backUp(folder: string): Promise<unknown> {
    const options = { ...this.#storage, ...machinesOf(this.configuration.release, this.run) };
    return this.inProcess((process) =>
      this.interruptible(process, Cluster.backup(folder, process.on(options))),
    );
  }

  async restore(folder: string): Promise<void> {
    this.#generation += 1;
    const storage = this.#storage;
    // The simulated PostgreSQL holds only one prefix, so the new one gets an empty database.
    if ('postgres' in storage) this.run.world.postgres.restart(this.#emptyDatabase);
    await this.offline(
      'restore',
      (process) => Cluster.restore(folder, process.on(storage)),
      /already has data/,
    );
    const { engine, name, prefix } = placeOf(storage);
    const { problems } = await this.inProcess(async ({ clock, platform }) => {
      const store = await platform.openStore(storage, { access: 'read' });
      return inspectPrefix({ store, engine, prefix, clock, verifies: true });
    });
    if (problems.length > 0) throw new Error(`inspect finds damage in ${name}: ${problems.join('; ')}`);
  }
}
