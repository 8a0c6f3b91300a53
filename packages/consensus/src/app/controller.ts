/**
 * The controller runs the background work of the services whose data the cluster holds, whether or not the app has opened
 * them: repair, garbage collection, and their part in a change of members. Two controllers at the same time are harmless,
 * so a service has to fence its own work. With addresses, only the process whose member leads group 0 is the controller.
 */
import { CodedError, inTime, messageOf, onAbort } from '@quorate/core';
import type { ServiceFindings } from '../format/node-message.ts';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import { announceRegistration } from './registrations.ts';

/** A service as its controller sees it. */
export interface ControlledService {
  /** It has to stop waiting for a silent node on its own, because even a forced change lets it finish. */
  readonly handOver?: HandOverStep;
  /** What is wrong, in sentences for `health()`. It resolves within `timeoutMs`. */
  problems?(timeoutMs: number): Promise<readonly string[]>;
  /**
   * The count behind the latest `problems`, or null if there is none yet. `missing` is the number of copies that still
   * have to be made. `fewest` is the lowest number of copies of any item that the service keeps outside its groups.
   */
  copies?(): { readonly missing: number; readonly fewest?: number } | null;
}

/**
 * Starts the background work of a service, which continues until `signal` aborts. With `isForHandOver`, a process that
 * changes the members of a cluster with addresses needs only the `handOver`, and the background work can be left out.
 */
type StartService = (
  cluster: ActorSource,
  signal: AbortSignal,
  purpose: { readonly isForHandOver: boolean },
) => Promise<ControlledService>;

const registered = new Map<string, StartService>();

/**
 * For libraries: every cluster of this process calls `start` as soon as it has a named group called `group`. A cluster
 * with addresses does so only while a member of this process leads group 0.
 */
export function registerService(group: string, start: StartService): void {
  registered.set(group, start);
  announceRegistration();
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
  readonly #isActive: () => boolean;
  readonly #running = new Map<string, Running>();
  #isRetired = false;

  /** @param isActive whether this process is the controller at the moment; call `update` when that changes */
  constructor(cluster: ActorSource, named: Pick<NamedGroups, 'numberOf'>, isActive = (): boolean => true) {
    this.#isActive = isActive;
    this.#cluster = cluster;
    this.#named = named;
    onAbort(cluster.stopped, () => this.update());
  }

  /** Starts the services whose group is known, retries those that failed to start, and stops the others. */
  update(): void {
    const { stopped } = this.#cluster;
    const isActive = !stopped.aborted && !this.#isRetired && this.#isActive();
    for (const [name, start] of registered) {
      const group = isActive ? this.#named.numberOf(name) : undefined;
      const running = this.#running.get(name);
      if (running?.group === group) continue;
      running?.ending.abort(stopped.reason ?? endOfWork(isActive));
      this.#running.delete(name);
      if (group !== undefined) this.#start(name, group, start);
    }
  }

  /** Stops the services permanently, in a process that only watches the cluster. */
  retire(): void {
    this.#isRetired = true;
    this.update();
  }

  /** The steps of the services that run. A service that cannot start fails its step, because it may have data. */
  handOvers(): ReadonlyMap<string, HandOverStep> {
    // The owner of a shared directory may borrow a step from any guest, and data would be lost without it.
    if (this.#isRetired) return this.standaloneHandOvers();
    this.update();
    const steps = new Map<string, HandOverStep>();
    for (const [name, { service }] of this.#running) {
      const step: HandOverStep = async (handOver) => (await service).handOver?.(handOver);
      steps.set(name, Object.assign(step, { hasOwnTimeouts: true }));
    }
    return steps;
  }

  /** The same steps for any process. Each starts its service for one phase, because the controller may move meanwhile. */
  standaloneHandOvers(): ReadonlyMap<string, HandOverStep> {
    const steps = new Map<string, HandOverStep>();
    for (const [name, start] of registered) {
      if (this.#named.numberOf(name) === undefined) continue;
      const step: HandOverStep = async (handOver) =>
        (await start(this.#cluster, handOver.signal, { isForHandOver: true })).handOver?.(handOver);
      steps.set(name, Object.assign(step, { hasOwnTimeouts: true }));
    }
    return steps;
  }

  get hasServices(): boolean {
    return this.#running.size > 0;
  }

  /** @deprecated Use {@link findings}, which also counts the copies. */
  async problems(timeoutMs: number): Promise<readonly string[]> {
    return (await this.findings(timeoutMs)).problems;
  }

  /** Never rejects. */
  async findings(timeoutMs: number): Promise<ServiceFindings> {
    const { clock } = this.#cluster;
    const untilMs = clock.nowMs() + timeoutMs;
    this.update();
    const findingsOf = async ([name, { service }]: [string, Running]): Promise<ServiceFindings> => {
      const uncounted = (why: string) => ({
        problems: [`the background work of ${name} ${why}`],
        copies: [null],
      });
      try {
        const started = await inTime<ControlledService | undefined>(
          clock,
          timeoutMs,
          service,
          () => undefined,
        );
        if (started === undefined) return uncounted('is still starting');
        const problems = (await started.problems?.(Math.max(0, untilMs - clock.nowMs()))) ?? [];
        return { problems, copies: started.copies ? [started.copies()] : [] };
      } catch (error) {
        return uncounted(`cannot run: ${messageOf(error)}`);
      }
    };
    const found = await Promise.all([...this.#running].map(findingsOf));
    return {
      problems: found.flatMap(({ problems }) => problems),
      copies: found.flatMap(({ copies }) => copies),
    };
  }

  #start(name: string, group: number, start: StartService): void {
    const ending = new AbortController();
    // The service opens its group, which must not happen in the middle of the call that has just found that group.
    const service = Promise.resolve().then(() =>
      start(this.#cluster, ending.signal, { isForHandOver: false }),
    );
    const running = { group, service, ending };
    this.#running.set(name, running);
    service.catch((error: unknown) => {
      ending.abort(error);
      if (this.#running.get(name) === running) this.#running.delete(name);
    });
  }
}

function endOfWork(isActive: boolean): CodedError {
  return isActive
    ? new CodedError('ERR_NOT_FOUND', 'the group was removed', {})
    : new CodedError('ERR_ABORTED', 'this process is no longer the controller', {});
}
