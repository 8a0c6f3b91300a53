/** One process of an app on a shared directory, in place of `Cluster`. Its `App` and `SharedHost` are the production classes. */
import { SharedHost } from '@quorate/consensus/internal';
import { CodedError, type NodeId } from '@quorate/core';
import { appName } from '../cluster/simulated-app.ts';
import { AppThread, deadlineMs } from './app-thread.ts';
import type { Machine, SimulatedClaim, SimulatedLock } from './simulated-claim.ts';

export class SimulatedProcess extends AppThread {
  readonly canOwn: boolean;
  readonly host: SharedHost;
  state: 'joining' | 'joined' | 'stopping' | 'ended' = 'joining';
  hasTakenOver = false;
  readonly #machine: Machine;
  readonly #lock: SimulatedLock;

  /** @param canOwn false for a process that has called `Cluster.connect` */
  constructor(machine: Machine, lock: SimulatedLock, name: string, canOwn: boolean) {
    super(machine, name);
    const { sockets, violated } = machine;
    const { clock, random } = this;
    this.canOwn = canOwn;
    this.#machine = machine;
    this.#lock = lock;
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

  protected override emitted(event: string, details: string): void {
    if (event === 'takeover') this.hasTakenOver = true;
    if (event === 'warning') this.#machine.violated(`${this.name} warns: ${details}`);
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
      this.stopped.abort(error);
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
    this.forget();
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
