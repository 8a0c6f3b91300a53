/**
 * The controller runs the background work of the services whose data the cluster holds, whether or not the app has opened
 * them: repair, garbage collection, and their part in a change of members. Two controllers at the same time are harmless,
 * so a service has to fence its own work. With addresses, only the process whose member leads group 0 is the controller.
 */

import { reservedKeyOf } from '@quorate/consensus/format/names';
import type { ServiceFindings } from '@quorate/consensus/format/node-message';
import { CodedError, messageOf } from '@quorate/core';
import { inTime, onAbort } from '@quorate/core/internal';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ActorSource } from '../groups/service-actor.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import { type ControlledService, processServices, type StartService } from '../groups/service-registry.ts';

interface Running {
  /** The number of the group. A group that is removed and created again has a new one. */
  readonly group: number;
  readonly service: Promise<ControlledService>;
  readonly ending: AbortController;
}

export class Controller {
  readonly #cluster: ActorSource;
  readonly #named: Pick<NamedGroups, 'numberOf'>;
  readonly #isActive: () => boolean;
  readonly #starts: ReadonlyMap<string, StartService>;
  readonly #running = new Map<string, Running>();
  #isRetired = false;

  /** @param isActive whether this process is the controller at the moment; call `update` when that changes */
  constructor(
    cluster: ActorSource,
    named: Pick<NamedGroups, 'numberOf'>,
    isActive = (): boolean => true,
    registry = processServices,
  ) {
    this.#starts = registry.all('start');
    this.#isActive = isActive;
    this.#cluster = cluster;
    this.#named = named;
    onAbort(cluster.stopped, () => this.update());
  }

  /** Starts the services whose group is known, retries those that failed to start, and stops the others. */
  update(): void {
    const { stopped } = this.#cluster;
    const isActive = !stopped.aborted && !this.#isRetired && this.#isActive();
    for (const [name, start] of this.#starts) {
      const group = isActive ? this.#named.numberOf(name, reservedKeyOf(name)) : undefined;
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
    return new Map(Array.from(this.#running, ([name, { service }]) => [name, stepOf(() => service)]));
  }

  /** The same steps for any process. Each starts its service for one phase, because the controller may move meanwhile. */
  standaloneHandOvers(): ReadonlyMap<string, HandOverStep> {
    const steps = new Map<string, HandOverStep>();
    for (const [name, start] of this.#starts) {
      const step = stepOf((signal) => start(this.#cluster, signal, { isForHandOver: true }));
      if (this.#named.numberOf(name, reservedKeyOf(name)) !== undefined) steps.set(name, step);
    }
    return steps;
  }

  /** The names of the groups for which it has a service. */
  get groups(): readonly string[] {
    return [...this.#starts.keys()];
  }

  get hasServices(): boolean {
    return this.#running.size > 0;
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
        return uncounted(`cannot run (${messageOf(error)})`);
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

function stepOf(service: (signal: AbortSignal) => Promise<ControlledService>): HandOverStep {
  const step: HandOverStep = async (handOver) => (await service(handOver.signal)).handOver?.(handOver);
  return Object.assign(step, { hasOwnTimeouts: true });
}

function endOfWork(isActive: boolean): CodedError {
  return isActive
    ? new CodedError('ERR_NOT_FOUND', 'the group was removed', {})
    : new CodedError('ERR_ABORTED', 'this process is no longer the controller', {});
}
