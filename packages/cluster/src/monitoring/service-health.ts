/** Gets the findings of the services from the controller, wherever it runs, so that all processes report the same health. */

import { controllerActorName, nodeActorName } from '@quorate/consensus/format/names';
import type { ProblemsMessage, ServiceFindings } from '@quorate/consensus/format/node-message';
import { defineActor, hasCode, type NodeId } from '@quorate/core';
import type { App } from '../app/app.ts';
import type { Host } from '../app/host.ts';

/**
 * A node gives the controller half of its own time. The read of the catalog may exceed that by this factor, because on a
 * distant leader it waits for the round of the requester's read, and then for its own.
 */
const readOverrun = 1.5;

export class ServiceHealth {
  readonly #app: App;
  readonly #host: () => Pick<Host, 'here' | 'problems'>;

  constructor(app: App, host: () => Pick<Host, 'here' | 'problems'>) {
    this.#app = app;
    this.#host = host;
    const controller = defineActor<number, ServiceFindings | null>(() => ({
      // A process that is still starting cannot tell whether it is the controller.
      receive: (timeoutMs) => (app.hasStarted ? this.#ownFindings(timeoutMs, readOverrun * timeoutMs) : null),
    }));
    app.runtime.spawn(controllerActorName, controller);
  }

  /** Null if no process is known to be the controller, as during an election. Never rejects. */
  async findings(timeoutMs: number): Promise<ServiceFindings | null> {
    const { network, controller, clients } = this.#app;
    // A guest of a shared directory runs no services if it only watches, or has not imported them.
    const isOwn = network?.isController ?? (this.#host().here.length > 0 || controller.hasServices);
    if (isOwn) return this.#ownFindings(timeoutMs);
    const { leader } = clients.of(0);
    return leader === undefined ? null : this.#findingsOf(leader, timeoutMs);
  }

  async #findingsOf(leader: NodeId, timeoutMs: number): Promise<ServiceFindings | null> {
    const { runtime } = this.#app;
    try {
      return await runtime
        .ref<ProblemsMessage, ServiceFindings | null>(`${leader}/${nodeActorName}`)
        .ask({ type: 'report-problems', timeoutMs }, { timeoutMs });
    } catch (error) {
      if (!hasCode(error, 'ERR_ASK_TIMEOUT')) return null;
      const problem = `the process of node ${leader}, which runs the background work, has not answered`;
      return { problems: [problem], copies: [null] };
    }
  }

  async #ownFindings(timeoutMs: number, readMs = timeoutMs): Promise<ServiceFindings | null> {
    const { clock, connection, controller } = this.#app;
    const untilMs = clock.nowMs() + timeoutMs;
    // After a start or an election, the controller may not know yet which services have data.
    const catalog = await connection.named.refresh({ timeoutMs: readMs }).catch(() => undefined);
    if (catalog === undefined || this.#app.network?.isController === false) return null;
    // An overrun must not leave the services without time.
    const leftMs = Math.max((readMs - timeoutMs) / 2, untilMs - clock.nowMs());
    const { problems, copies } = await controller.findings(leftMs);
    return { problems: [...(this.#host().problems?.() ?? []), ...problems], copies };
  }
}
