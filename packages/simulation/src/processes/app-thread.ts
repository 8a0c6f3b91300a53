/** The main thread of a simulated process, in place of `Cluster`. Its `App` is the production class. */
import { setMaxListeners } from 'node:events';
import { App, type Host, ServiceRegistry } from '@quorate/consensus/internal';
import { CodedError, type NodeId, NodeRuntime, type Random } from '@quorate/core';
import { appName } from '../cluster/simulated-app.ts';
import { NodeClock } from '../cluster/virtual-time.ts';
import type { SocketsParts } from '../world/simulated-sockets.ts';

/** Longer than the faults of a run last. */
export const deadlineMs = 300_000;

export abstract class AppThread {
  readonly name: string;
  readonly app: App;
  readonly clock: NodeClock;
  readonly random: Random;
  /** How many timers and messages it has handled. */
  turns = 0;
  abstract readonly host: Host;
  abstract readonly isRunning: boolean;
  protected readonly stopped = new AbortController();
  #isForgotten = false;

  constructor({ time, trace, random: shared }: SocketsParts, name: string) {
    const random = shared.fork(`process ${name}`);
    const clock = new NodeClock(time, { ran: () => void this.turns++ });
    const stopped = this.stopped.signal;
    setMaxListeners(0, stopped);
    this.name = name;
    this.clock = clock;
    this.random = random;
    this.app = new App({
      cluster: {
        clock,
        stopped,
        members: (options = {}) => this.app.connection.named.members(options),
        openGroup: (group, options) => this.app.connection.open(group, options),
        spawn: (actor, module, options = {}) => this.app.services.spawn(actor, module, options),
      },
      runtime: new NodeRuntime({ node: appName as NodeId, clock, random: random.fork('runtime') }),
      host: () => this.host,
      modules: new Map(),
      registry: new ServiceRegistry(),
      nonce: () => `${name} ${random.next()}`,
      emit: (event, ...details) => {
        if (this.#isForgotten) return;
        const text = JSON.stringify(details);
        trace.add(time.nowMs, `${name} emits ${event} ${text}`);
        this.emitted?.(event, text);
      },
    });
  }

  protected emitted?(event: string, details: string): void;

  /** To be called when the process has ended. */
  protected forget(): void {
    this.#isForgotten = true;
    this.stopped.abort(new CodedError('ERR_STOPPED', 'the process was killed', {}));
  }
}
