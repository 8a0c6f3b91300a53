/**
 * The operator believes what the product says. It repeats a command until that succeeds, and takes its next step as soon
 * as it has, or as soon as the health is `ok`.
 */

import { messageOf, type Random, seededRandom } from '@quorate/core';
import { oneOf } from '@quorate/simulation/internal';
import type { App } from './app.ts';
import { Faults } from './faults.ts';
import { isStore } from './plan.ts';
import { NotYet, type Run } from './run.ts';
import type { Server } from './server.ts';
import type { ClusterWork, Site } from './site.ts';

/** A command that the operator runs if, and for as long as, the health asks for it. */
export interface Remedy {
  readonly what: string;
  readonly isNamedIn: (problem: string) => boolean;
  readonly work: ClusterWork;
}

export class Operator<AnySite extends Site = Site> {
  readonly run: Run;
  readonly site: AnySite;
  readonly faults: Faults;
  /** Decides where the operator departs from a procedure. */
  readonly mistakes: Random;

  constructor(site: AnySite) {
    this.run = site.run;
    this.site = site;
    this.faults = new Faults(site);
    this.mistakes = seededRandom(site.run.seed).fork('mistakes');
  }

  get anyServer(): Server {
    return oneOf(this.run.noise, this.site.servers);
  }

  async command(what: string, work: ClusterWork): Promise<void> {
    const { run, site } = this;
    run.tell(`quorate ${what}`);
    await run.persist(what, () =>
      site.administer((cluster, process) => site.interruptible(process, work(cluster, process))),
    );
    run.tell(`  ${what}: done`);
  }

  async awaitHealth(server = this.anyServer, remedy?: Remedy): Promise<void> {
    const { run, site, faults } = this;
    await this.#persist(`the health at ${server.name}`, async () => {
      const askedMs = run.nowMs;
      const { status, problems } = await server.withCluster((cluster) => cluster.health());
      if (remedy !== undefined && problems.some(remedy.isNamedIn)) {
        run.tell(`quorate ${remedy.what}, as the health suggests`);
        await site.administer((cluster, process) =>
          site.interruptible(process, remedy.work(cluster, process)),
        );
      }
      if (status !== 'ok') throw new NotYet(`${status}: ${problems.join('; ')}`);
      const fault = faults.evident(askedMs);
      if (fault !== undefined) throw new Error(`the health is ok although ${fault}`);
    });
    run.tell(`the health at ${server.name} is ok`);
  }

  async startWith(server: Server, release: number): Promise<void> {
    this.run.tell(`${server.name} restarts with release ${release}`);
    await server.stop();
    server.configuration = { ...server.configuration, release };
    server.start();
  }

  async restart(server: Server, release: number): Promise<void> {
    const { run, site, faults } = this;
    // On a store only running instances compare their clocks, so a wrong one is one of two until this instance is back.
    const areClocksTied = isStore(site.way) && faults.isClockAheadBesides(server);
    const stoppedMs = run.nowMs;
    await this.startWith(server, release);
    await this.#persist(`the readiness of ${server.name}`, () =>
      server.withCluster((cluster) => cluster.ready({ timeoutMs: 10_000 })),
    );
    if (areClocksTied) for (const write of run.ledger.since(stoppedMs)) write.mayExpireLate = true;
  }

  /** Repeats `work` until it succeeds, by default at any server. */
  withApp(what: string, work: (app: App) => Promise<void>, server?: Server): Promise<void> {
    return this.#persist(what, () => (server ?? this.anyServer).withApp(work));
  }

  audit(): Promise<void> {
    return this.withApp('reading all data', (app) => app.audit());
  }

  async reconcile(): Promise<void> {
    if (!this.run.has('bank')) return;
    return this.withApp('counting the money', async (app) => app.services.bank?.reconcile());
  }

  useUpTokens(): Promise<void> {
    return this.withApp('taking locks', (app) => app.useUpTokens());
  }

  requireWrites(server = this.anyServer): Promise<void> {
    return this.#persist(`writing at ${server.name}`, () => server.withApp((app) => app.writeEachKind()));
  }

  /** Each running server makes every kind of write, without a second attempt. */
  async writeEverywhere(): Promise<void> {
    const running = this.site.servers.filter(({ process }) => process !== undefined);
    await Promise.all(running.map((server) => server.withApp((app) => app.writeEachKind())));
  }

  /** Waits until the faults have ended, every process has opened its services, and the health is `ok`. */
  async settle(): Promise<void> {
    await this.faults.calm();
    for (const server of this.site.servers)
      await this.#persist(`the start of ${server.name}`, () => server.withApp(async () => undefined));
    await this.awaitHealth();
  }

  /** Once the faults have ended, every process is healthy and serves, and the work in the background gets done. */
  async finish(): Promise<void> {
    const { run, site } = this;
    await this.faults.calm();
    run.tell('the faults have ended');
    await Promise.all(site.servers.map((one) => this.awaitHealth(one).then(() => this.requireWrites(one))));
    await this.audit();
    await this.reconcile();
    for (const write of [...run.ledger.writes])
      await run.persist('the background work', () =>
        this.anyServer.withApp((app) => app.requireFinished(write)),
      );
    const metrics = await this.anyServer.withCluster((cluster) => cluster.prometheus());
    // The quantiles of a method without recent calls are NaN by convention.
    const invalid = /^(?!quorate_actor_call_duration_seconds\{.* NaN$).* (NaN|undefined)$/m.exec(metrics);
    if (invalid !== null) throw new Error(`a metric has no value: ${invalid[0]}`);
  }

  /** Like `Run.persist`, for calls at a server, which may be a client that has missed a change of members. */
  #persist(what: string, attempt: () => Promise<void>): Promise<void> {
    return this.run.persist(what, () =>
      attempt().catch(async (error: unknown) => {
        await this.#restartIsolatedClient(messageOf(error));
        throw error;
      }),
    );
  }

  async #restartIsolatedClient(message: string): Promise<void> {
    const { servers, configuration } = this.site;
    const client = servers.find(({ name }) => name === 'client');
    if (client === undefined || !message.includes('restart it with the current `nodes`')) return;
    // A client that was always connected, or knows the address of a running member, has to recover by itself.
    if (!this.faults.hasCutOff(client)) return;
    if (servers.some(({ name }) => message.includes(`at ${configuration.nodes[name]} `))) return;
    this.run.tell('client gets the current nodes, as it suggests');
    client.configuration = { ...client.configuration, nodes: configuration.nodes };
    await this.startWith(client, client.configuration.release);
  }
}
