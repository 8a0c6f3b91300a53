/**
 * The services of one process in a cluster with addresses. It supplies its own members, runs the controller while one
 * of them leads group 0, and finds out about the rest from the members.
 */

import { type CallOptions, callTimeoutMsMax } from '@quorate/consensus/client/waiting-call';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { ServiceStep } from '@quorate/consensus/format/node-message';
import { CodedError, messageOf, type NodeId, type Timer } from '@quorate/core';
import { type NodeRuntime, onAbort } from '@quorate/core/internal';
import type { Connection } from '../groups/connection.ts';
import { provideEnvironment } from '../groups/environment.ts';
import type { GroupClients } from '../groups/group-clients.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import type { ServiceRegistry } from '../groups/service-registry.ts';
import type { AppModules } from './app-modules.ts';
import type { AppServices } from './app-services.ts';
import type { Emit } from './cluster-events.ts';
import type { Controller } from './controller.ts';
import type { HostView, ProcessRole } from './host.ts';
import { MemberFill } from './member-fill.ts';
import { MemberReports, missingModules } from './member-reports.ts';
import type { MemorySources } from './service-memories.ts';

/** The parts of the `App` that this uses. */
interface AppSide extends Pick<ActorSource, 'clock' | 'stopped'> {
  readonly runtime: NodeRuntime;
  readonly emit: Emit;
  readonly registry: ServiceRegistry;
  readonly clients: GroupClients;
  readonly connection: Connection;
  readonly modules: AppModules;
  readonly services: AppServices;
  readonly controller: Controller;
}

export interface NetworkServicesParts {
  readonly app: AppSide;
  readonly cluster: ActorSource;
  readonly host: () => HostView;
  readonly role: ProcessRole;
}

/** The controller reads the catalog at most this often while group 0 is busy. */
const catalogEveryMs = 1_000;

export class NetworkServices {
  readonly reports: MemberReports;
  readonly fill: MemberFill;
  readonly #parts: NetworkServicesParts;
  /** The member services that were spawned. */
  readonly #spawned = new Set<string>();
  /** How far the own leader of group 0 had applied when the catalog was last read, and how far it has now. */
  readonly #applied = { read: -1, reported: -1 };
  #catalogPause: Timer | undefined;

  constructor(parts: NetworkServicesParts) {
    const { app, cluster, host, role } = parts;
    this.#parts = parts;
    this.reports = new MemberReports(app.runtime, host);
    this.fill = new MemberFill(cluster, app.connection.named, app.registry);
    provideEnvironment(cluster, {
      ...role,
      electionTimeoutMs: host().tuning.electionTimeoutMs[1],
      membersRunning: (actor) => this.#membersRunning(actor),
      isolationNote: () => host().isolationNote,
    });
    onAbort(app.stopped, () => this.#catalogPause?.cancel());
  }

  get ownMembers(): readonly NodeId[] {
    return this.#parts.role.ownMembers;
  }

  /** Whether a node of this process leads group 0. */
  get isController(): boolean {
    const { app, host } = this.#parts;
    const leader = app.clients.started.get(0)?.leader;
    return leader !== undefined && host().here.includes(leader);
  }

  /** Gives the own members the registered state machines and actors that they do not have yet. */
  supply(): void {
    const { app, cluster } = this.#parts;
    app.modules.supplyRegistered();
    for (const { name, spawn } of app.registry.all('actor').values()) {
      if (this.#spawned.has(name)) continue;
      this.#spawned.add(name);
      spawn(cluster, { timeoutMs: callTimeoutMsMax }).catch((error: unknown) => {
        if (!app.stopped.aborted) app.emit('warning', { message: `${name} cannot run: ${messageOf(error)}` });
      });
    }
  }

  /** Moves the controller with the lead, and lets it find the groups that other processes create. */
  firstGroupReported({ node, role, appliedIndex }: ReplicaStatus): void {
    this.#parts.app.controller.update();
    if (role !== 'leader' || !this.#parts.host().here.includes(node)) return;
    this.#applied.reported = appliedIndex;
    this.#followCatalog();
  }

  /** @returns a sentence for each own member whose service actors have not caught up */
  async reasonsNotReady(timeoutMs: number): Promise<Record<string, string>> {
    const { registry, services } = this.#parts.app;
    const reasons: Record<string, string> = {};
    const ask = async (node: NodeId): Promise<void> => {
      for (const { name, reasonNotReady } of registry.all('actor').values()) {
        const reason = await reasonNotReady?.(services.actorsOf(name), node, timeoutMs);
        if (reason !== undefined) reasons[node] ??= `node ${node} ${reason}`;
      }
    };
    await Promise.all(this.#parts.host().here.map(ask));
    return reasons;
  }

  /** A node that lacks a module would never catch up in its groups. @throws CodedError ERR_MODULE_INVALID */
  async requireModules(nodes: readonly string[], until: CallOptions): Promise<void> {
    if (nodes.length === 0) return;
    const groups = await this.#parts.app.connection.named.refresh(until);
    const reports = [...(await this.reports.ask())].filter(([node]) => nodes.includes(node));
    const missing = missingModules(new Map(reports), groups);
    if (missing.length > 0)
      throw new CodedError('ERR_MODULE_INVALID', `nothing was changed: ${missing.join('; ')}`, { nodes });
  }

  /** The steps of all service actors that the members run. @throws CodedError as `#stepsOf` */
  handOvers(): Promise<ReadonlyMap<string, HandOverStep>> {
    return this.#stepsOf('handOver', (name) => this.#parts.app.services.spawned.get(name)?.handOver);
  }

  /** @param own those of the nodes in this directory. @throws CodedError as `#stepsOf` */
  async memories(own: MemorySources): Promise<MemorySources> {
    const { services } = this.#parts.app;
    const all = await this.#stepsOf('memory', (name): ReturnType<MemorySources['get']> => {
      const memory = services.spawned.get(name)?.memory;
      return own.get(name) ?? (memory && ((saving) => memory.save(services.actorsOf(name), saving)));
    });
    return new Map([...own, ...all]);
  }

  /**
   * A step is a function, which cannot be borrowed from another machine. Without it the actor's data would be left out.
   * @throws CodedError ERR_MODULE_INVALID if this process lacks one; ERR_NO_QUORUM
   */
  async #stepsOf<T>(step: ServiceStep, find: (name: string) => T | undefined): Promise<Map<string, T>> {
    const steps = new Map<string, T>();
    for (const [name, node] of await this.reports.actorsWith(step)) {
      const found = find(name);
      if (found === undefined) {
        const line =
          `node ${node} runs the service actor ${name}, and this process cannot ${step === 'memory' ? 'save' : 'move'} ` +
          "its data. Import its library here too, such as 'quorate/services', or call spawn with the same options";
        throw new CodedError('ERR_MODULE_INVALID', line, { name, node });
      }
      steps.set(name, found);
    }
    return steps;
  }

  async #membersRunning(actor: string): Promise<ReadonlyMap<string, boolean>> {
    const known = () =>
      new Map(
        [...this.reports.latest].map(([node, { actors }]) => [node, actors.some(([name]) => name === actor)]),
      );
    if (![...known().values()].includes(true)) await this.reports.ask();
    return known();
  }

  /** The catalog changes only when group 0 applies something, so an idle cluster is not polled. */
  #followCatalog(): void {
    const { app } = this.#parts;
    const applied = this.#applied;
    if (this.#catalogPause !== undefined || applied.read === applied.reported) return;
    if (app.stopped.aborted || !this.isController) return;
    applied.read = applied.reported;
    this.#catalogPause = app.clock.after(catalogEveryMs, () => {
      this.#catalogPause = undefined;
      this.#followCatalog();
    });
    app.connection.named.refresh({}).catch(() => {
      applied.read = -1;
      this.#followCatalog();
    });
  }
}
