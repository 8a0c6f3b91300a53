/** One process of an app on a shared directory, in place of `Cluster`. Its `App` and `SharedHost` are the production classes. */
import { setMaxListeners } from 'node:events';
import { App, SharedHost } from '@quorate/consensus/internal';
import { CodedError, type NodeId, NodeRuntime, type Random } from '@quorate/core';
import { appName } from '../cluster/simulated-app.ts';
import { NodeClock } from '../cluster/virtual-time.ts';
import type { Machine, SimulatedClaim, SimulatedLock } from './simulated-claim.ts';

/** Longer than the faults of a run last. */
export const deadlineMs = 300_000;

export class SimulatedProcess {
  readonly name: string;
  readonly canOwn: boolean;
  readonly app: App;
  readonly host: SharedHost;
  readonly clock: NodeClock;
  readonly random: Random;
  state: 'joining' | 'joined' | 'stopping' | 'ended' = 'joining';
  /** How many timers and messages its main thread has handled. */
  turns = 0;
  hasTakenOver = false;
  readonly #machine: Machine;
  readonly #lock: SimulatedLock;
  readonly #stopped = new AbortController();

  /** @param canOwn false for a process that has called `Cluster.connect` */
  constructor(machine: Machine, lock: SimulatedLock, name: string, canOwn: boolean) {
    const { time, trace, sockets, violated } = machine;
    const random = machine.random.fork(`process ${name}`);
    const clock = new NodeClock(time, { ran: () => void this.turns++ });
    const stopped = this.#stopped.signal;
    setMaxListeners(0, stopped);
    this.name = name;
    this.canOwn = canOwn;
    this.clock = clock;
    this.random = random;
    this.#machine = machine;
    this.#lock = lock;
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
      nonce: () => `${name} ${random.next()}`,
      emit: (event, ...details) => {
        if (this.state === 'ended') return;
        trace.add(time.nowMs, `${name} emits ${event} ${JSON.stringify(details)}`);
        if (event === 'takeover') this.hasTakenOver = true;
        if (event === 'warning') violated(`${name} warns: ${JSON.stringify(details)}`);
      },
    });
    this.host = new SharedHost({
      app: this.app,
      random: random.fork('shared directory'),
      directory: 'the directory',
      self: `${appName}~${name}` as NodeId,
      stateMachine: undefined,
      connect: (socket) => sockets.connect(socket, name, clock),
      claim: canOwn ? () => lock.claim(this) : undefined,
      onReplaced: ({ message }) => violated(`${name}: ${message}`),
      loadVersions: async () => [1],
    });
  }

  get isRunning(): boolean {
    return this.state === 'joining' || this.state === 'joined';
  }

  get #claim(): SimulatedClaim | undefined {
    const { holder } = this.#lock;
    return holder?.claimant === this ? holder : undefined;
  }

  async join(): Promise<void> {
    await this.host.join(deadlineMs);
    if (!this.isRunning) return;
    this.state = 'joined';
    this.app.started();
  }

  /** As `Cluster.stop`, followed by the end of the process. */
  stop(): void {
    this.clock.whenRunning(() => {
      if (this.state !== 'joined') return;
      const { violated } = this.#machine;
      const error = new CodedError('ERR_STOPPED', 'the cluster has stopped', {});
      this.state = 'stopping';
      const stopping = this.app.stop(error);
      this.#stopped.abort(error);
      stopping.then(
        () => {
          if (this.#claim !== undefined) violated(`${this.name} has stopped, and still has the lock`);
          this.kill();
        },
        (failure) => violated(`${this.name} cannot stop: ${failure}`),
      );
    });
  }

  /** As SIGKILL: the operating system closes the sockets, frees the lock, and keeps the writes. */
  kill(): void {
    this.state = 'ended';
    this.clock.end();
    this.#machine.sockets.closeAllOf(this.clock);
    this.#claim?.release();
    // The controller is registered in a module of this real process until the signal aborts.
    this.#stopped.abort(new CodedError('ERR_STOPPED', 'the process was killed', {}));
  }

  /** As SIGSTOP, or with `mainOnly` as an app that blocks its event loop while the nodes go on. */
  pause(durationMs: number, { mainOnly }: { readonly mainOnly: boolean }): void {
    if (this.clock.isPaused) return;
    const threads = [this.clock, ...(mainOnly ? [] : (this.#claim?.nodeClocks ?? []))];
    for (const thread of threads) thread.pause();
    this.#machine.time.after(durationMs, () => {
      for (const thread of threads) thread.resume(this.random.chance(0.5));
    });
  }
}
