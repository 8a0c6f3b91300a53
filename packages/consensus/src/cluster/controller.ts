/**
 * The controller runs the background work of the services whose data the cluster holds, whether or not the app has opened
 * them: repair, garbage collection, and their part in a change of members. Two controllers at the same time are harmless,
 * so a service has to fence its own work.
 */
import { CodedError, inTime, messageOf, onAbort } from '@quorate/core';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';

/** A service as its controller sees it. */
export interface ControlledService {
  /** It has to stop waiting for a silent node on its own, because even a forced change lets it finish. */
  readonly handOver?: HandOverStep;
  /** What is wrong, in sentences for `health()`. It resolves within `timeoutMs`. */
  problems?(timeoutMs: number): Promise<readonly string[]>;
}

/** Starts the background work of a service, which continues until `signal` aborts. */
type StartService = (cluster: ActorSource, signal: AbortSignal) => Promise<ControlledService>;

const registered = new Map<string, StartService>();
const watchers = new Set<() => void>();

/** For libraries: every cluster of this process calls `start` as soon as it has a named group called `group`. */
export function registerService(group: string, start: StartService): void {
  registered.set(group, start);
  for (const watcher of watchers) watcher();
}

/** The names of the groups for which this process has registered a service. */
export function controlledGroups(): readonly string[] {
  return [...registered.keys()];
}

interface Running {
  /** The number of the group. A group that is removed and created again has a new one. */
  readonly group: number;
  readonly service: Promise<ControlledService>;
  readonly ending: AbortController;
}

/** Exported for simulators; apps use a `Cluster`. */
export class Controller {
  readonly #cluster: ActorSource;
  readonly #named: Pick<NamedGroups, 'numberOf'>;
  readonly #running = new Map<string, Running>();

  constructor(cluster: ActorSource, named: Pick<NamedGroups, 'numberOf'>) {
    this.#cluster = cluster;
    this.#named = named;
    onAbort(cluster.stopped, () => this.update());
  }

  /** Also starts the services that are imported later, until the cluster stops. */
  watchRegistrations(): void {
    const watcher = (): void => this.update();
    watchers.add(watcher);
    onAbort(this.#cluster.stopped, () => watchers.delete(watcher));
  }

  /** Starts the services whose group is known, retries those that failed to start, and stops the others. */
  update(): void {
    const { stopped } = this.#cluster;
    for (const [name, start] of registered) {
      const group = stopped.aborted ? undefined : this.#named.numberOf(name);
      const running = this.#running.get(name);
      if (running?.group === group) continue;
      running?.ending.abort(stopped.reason ?? new CodedError('ERR_NOT_FOUND', 'the group was removed', {}));
      this.#running.delete(name);
      if (group !== undefined) this.#start(name, group, start);
    }
  }

  /** The steps of the services that run. A service that cannot start fails its step, because it may have data. */
  handOvers(): ReadonlyMap<string, HandOverStep> {
    this.update();
    const steps = new Map<string, HandOverStep>();
    for (const [name, { service }] of this.#running) {
      const step: HandOverStep = async (handOver) => (await service).handOver?.(handOver);
      steps.set(name, Object.assign(step, { hasOwnTimeouts: true }));
    }
    return steps;
  }

  /** Never rejects. A service that is still starting after `timeoutMs` has nothing to report yet. */
  async problems(timeoutMs: number): Promise<readonly string[]> {
    const { clock } = this.#cluster;
    const untilMs = clock.nowMs() + timeoutMs;
    this.update();
    const problemsOf = async ([name, { service }]: [string, Running]): Promise<readonly string[]> => {
      try {
        const started = await inTime<ControlledService>(clock, timeoutMs, service, () => ({}));
        return (await started.problems?.(Math.max(0, untilMs - clock.nowMs()))) ?? [];
      } catch (error) {
        return [`the background work of ${name} cannot run: ${messageOf(error)}`];
      }
    };
    return (await Promise.all([...this.#running].map(problemsOf))).flat();
  }

  #start(name: string, group: number, start: StartService): void {
    const ending = new AbortController();
    // The service opens its group, which must not happen in the middle of the call that has just found that group.
    const service = Promise.resolve().then(() => start(this.#cluster, ending.signal));
    const running = { group, service, ending };
    this.#running.set(name, running);
    service.catch((error: unknown) => {
      ending.abort(error);
      if (this.#running.get(name) === running) this.#running.delete(name);
    });
  }
}
