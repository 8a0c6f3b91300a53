/** The app of `embed` inside `simulateCluster`. It loads the code as any test does, and never touches `storage`. */
import { EventEmitter } from 'node:events';
import { Cluster } from '@quorate/cluster';
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import type { AppForSimulation } from '@quorate/cluster/groups/simulated-app';
import { type AnyDefinition, asStateMachineDefinition } from '@quorate/consensus/state-machine';
import { type Clock, CodedError } from '@quorate/core';
import { loadModule } from '@quorate/core/internal';
import { availableActor, availableActorName } from '@quorate/services/available/actor';
import { serviceStateMachines } from '@quorate/services/client/service-group';
import { blockActorName } from '@quorate/services/files/block-message';
import { blockActor } from '@quorate/services/files/node/block-actor';
import { workflowActor } from '@quorate/services/workflows/workflows';
import { type AppCode, loadCode } from './app-code.ts';
import type { BuiltModules } from './built-modules.ts';
import type { EmbeddedApp, Settings } from './embed-options.ts';
import { requireSameModules } from './embedded-cluster.ts';
import { registry, type Simulation } from './registry.ts';
import { RunningApp } from './running-app.ts';
import { modulesForTests } from './test-builds.ts';

/** A test runs many seeds of one app. */
const builds = new WeakMap<Settings, BuiltModules>();

export class SimulatedEmbed implements AppForSimulation, Simulation {
  readonly options: AppForSimulation['options'];
  clock: Clock | undefined;
  readonly #given: Settings;
  readonly #code: AppCode;
  readonly #stopping = new AbortController();
  #running: RunningApp | undefined;
  #services: Promise<EmbeddedApp> | undefined;

  /** @throws CodedError ERR_CONFLICT, and as `loadCode` */
  static async load(given: Settings): Promise<SimulatedEmbed> {
    const built = builds.get(given) ?? (await modulesForTests(given.build));
    builds.set(given, built);
    const loaded = await loadCode(inOneThread(given), built, new AbortController().signal);
    const options = await optionsOf(given, loaded);
    if (registry.simulation !== undefined)
      throw new CodedError('ERR_CONFLICT', 'another simulation of an app is running: await it first', {});
    const actors = new Map(Object.entries(given.actors)) as AppCode['actors'];
    const simulation = new SimulatedEmbed(given, { ...loaded, actors }, options);
    registry.simulation = simulation;
    return simulation;
  }

  private constructor(given: Settings, code: AppCode, options: AppForSimulation['options']) {
    this.#given = given;
    this.#code = code;
    this.options = options;
  }

  open(client: ActorSource): Promise<EmbeddedApp> {
    this.clock = client.clock;
    const cluster = asCluster(client, () => this.#stop());
    this.#running = new RunningApp(inOneThread(this.#given), this.#code, cluster);
    this.#services = this.#running.open(this.#stopping.signal);
    return this.#services;
  }

  end(): void {
    registry.simulation = undefined;
  }

  runs(settings: Settings): boolean {
    const storageOf = ({ cluster }: Settings) => JSON.stringify(cluster.storage);
    return settings === this.#given || storageOf(settings) === storageOf(this.#given);
  }

  servicesFor(settings: Settings): Promise<EmbeddedApp> {
    if (!this.runs(settings) || this.#services === undefined) {
      const line = 'while simulateCluster runs an app, only its workload can open that app, and no other';
      throw new CodedError('ERR_CONFLICT', line, {});
    }
    requireSameModules(settings, this.#given);
    this.#stopping.signal.throwIfAborted();
    return this.#services;
  }

  async close(drainMs: number | undefined): Promise<void> {
    await this.#running?.stop(drainMs);
  }

  /** The nodes keep running, because the simulation compares them at its end. */
  async #stop(): Promise<void> {
    this.#stopping.abort(new CodedError('ERR_STOPPED', 'this embedded cluster has been closed', {}));
  }
}

function inOneThread(given: Settings): Settings {
  const jobs = { ...given.jobs, threads: false };
  return { ...given, cluster: { ...given.cluster, storage: 'memory' }, jobs, reload: false, isTest: true };
}

/** The nodes run the app's own definitions instead of the built ones, so that mocks, coverage and breakpoints reach them. */
async function optionsOf(given: Settings, code: AppCode): Promise<AppForSimulation['options']> {
  const load = async ({ href }: URL) => asStateMachineDefinition((await loadModule(href))['default'], href);
  const own = { ...given.stateMachines, ...given.actors };
  const stateMachines: Record<string, AnyDefinition> = { ...serviceStateMachines };
  for (const [key, url] of Object.entries(code.modules.stateMachines ?? {})) {
    if (code.workflows.has(key)) stateMachines[key] = workflowActor;
    else if (own[key] instanceof URL) stateMachines[key] = await load(url);
    else stateMachines[key] = asStateMachineDefinition(own[key], key);
  }
  const { algorithm } = given.cluster;
  const { stateMachine } = code.modules;
  return {
    ...(algorithm && { algorithm }),
    ...(stateMachine && { stateMachine: await load(stateMachine) }),
    stateMachines,
    actors: { [blockActorName]: blockActor, [availableActorName]: availableActor },
  };
}

/** An app can add its listeners as always, but gets no events. A method that the simulation lacks says so. */
function asCluster(client: ActorSource, stop: () => Promise<void>): Cluster {
  const added = Object.assign(new EventEmitter(), { stop });
  return new Proxy(added, {
    has: (_, name) => name in added || name in client,
    get(_, name) {
      if (name in added) return Reflect.get(added, name);
      const member: unknown = Reflect.get(client, name);
      if (member !== undefined) return typeof member === 'function' ? member.bind(client) : member;
      if (typeof Object.getOwnPropertyDescriptor(Cluster.prototype, name)?.value !== 'function') return;
      return () => {
        throw new CodedError('ERR_NOT_ALLOWED', `cluster.${String(name)} does not exist in a simulation`, {});
      };
    },
  }) as Cluster;
}
