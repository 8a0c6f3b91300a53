/** A machine for each member, and one for a client. */
import { Cluster } from '@quorate/cluster';
import type { RecoveryPlan } from '@quorate/cluster/maintenance/move/recover';
import { split } from '@quorate/cluster/maintenance/move/split';
import type { Machine, Process } from '@quorate/simulation/internal';
import type { Configuration, Server } from './server.ts';
import { MemberSite } from './site.ts';

const secret = 'the secret of a simulated cluster';
const directory = '/data';

export class MachinesSite extends MemberSite {
  readonly #machines = new Map<string, Machine>();
  /** The configuration files that outlived the data of their members. */
  readonly #leftBehind = new Map<string, Configuration>();
  #count = 0;

  install(): void {
    this.#list(this.members);
    for (const member of this.members) this.#addMember(member).start();
    this.addServer('client', this.run.world.machine('client'), (...given) => this.join(...given)).start();
  }

  join(process: Process, { nodes, release }: Configuration): Promise<Cluster> {
    return process.connect({ nodes, secret, ...(release > 0 && { version: 1 }) });
  }

  startMember(here: string, process: Process, configuration: Configuration): Promise<Cluster> {
    const { nodes } = configuration;
    return process.start({ ...this.optionsOf(configuration), nodes, here, secret, storage: { directory } });
  }

  folderOf(): string {
    return directory;
  }

  async destroy(member: string): Promise<void> {
    const server = this.servers.find(({ name }) => name === member);
    if (server !== undefined) this.#leftBehind.set(member, server.configuration);
    if (this.run.random.chance(0.5)) this.#machineOf(member).losePower();
    server?.kill();
    this.servers = this.servers.filter((other) => other !== server);
    this.#machineOf(member).wipe();
  }

  override provide(members: readonly string[], isCalm: boolean): void {
    const { run } = this;
    for (const member of members.filter((one) => this.#leftBehind.has(one) && run.random.chance(0.3))) {
      this.#leftBehind.delete(member);
      this.#machines.set(member, run.world.machine(`${member}${++this.#count}`));
      run.tell(`${member} gets the new machine ${this.#machineOf(member).name}`);
    }
    this.#list([...this.members, ...members]);
    for (const member of members) {
      const server = this.#addMember(member);
      const { nodes } = this.#leftBehind.get(member) ?? this.configuration;
      // A blank member whose file lists nobody else rightly founds a cluster if a fault keeps the others from dialling it.
      if (isCalm || Object.keys(nodes).length > 1) server.configuration = { ...this.configuration, nodes };
      run.tell(`${member} starts blank, and its file lists ${Object.keys(server.configuration.nodes)}`);
      server.start();
    }
  }

  override discard(members: readonly string[]): void {
    for (const member of members) void this.destroy(member);
    this.#list(this.members);
  }

  async restore(folder: string): Promise<void> {
    const [restored, out] = [`/restored-${++this.#count}`, `/members-${this.#count}`];
    const options = { ...this.custom, directory: restored };
    await this.offline('restore', (process) => Cluster.restore(folder, process.on(options)), /cluster\.json/);
    await this.offline('split', ({ platform }) => split(restored, out, platform));
    for (const member of this.members) await this.#ship(`${out}/${member}`, member);
  }

  async recover(survivors: readonly string[], confirm: (plan: RecoveryPlan) => void): Promise<void> {
    const out = `/recovered-${++this.#count}`;
    const copyOf = (member: string): string => `${out}-from-${member}`;
    for (const member of survivors) {
      const machine = this.#machineOf(member);
      await this.inspect(directory, machine);
      await machine.disk.copyFolder(directory, this.terminal.disk, copyOf(member));
      machine.wipe();
    }
    await this.recoverInto(out, survivors.map(copyOf), confirm);
    for (const member of this.members) await this.#ship(out, member);
    this.#leftBehind.clear();
    this.install();
  }

  async #ship(folder: string, member: string): Promise<void> {
    const machine = this.#machineOf(member);
    machine.wipe();
    await this.terminal.disk.copyFolder(folder, machine.disk, directory);
  }

  /** Updates `nodes`. The operator forgets some of the servers' files. */
  #list(members: readonly string[]): void {
    const nodes = Object.fromEntries(members.map((one) => [one, `${this.#machineOf(one).name}:7400`]));
    this.configuration = { ...this.configuration, nodes };
    for (const server of this.servers)
      if (this.run.random.chance(0.3)) server.configuration = { ...server.configuration, nodes };
  }

  #machineOf(member: string): Machine {
    return this.#machines.get(member) ?? this.run.world.machine(member);
  }

  #addMember(here: string): Server {
    return this.addServer(here, this.#machineOf(here), (...given) => this.startMember(here, ...given));
  }
}
