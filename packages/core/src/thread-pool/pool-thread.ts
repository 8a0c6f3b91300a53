/** One thread of a pool that owns it. It runs a single actor, and has a link only to the app's node. */
import { mailboxCapacityDefault } from '../actor/mailbox.ts';
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import type { SystemReports } from '../system/system-reports.ts';
import type { NodeBirth } from '../thread/control.ts';
import { endingMs, NodeHandle, settlesWithin } from '../thread/node-handle.ts';
import { handlersMsOf } from '../thread/orderly-stops.ts';
import type { ThreadPlatform } from '../thread/thread-platform.ts';
import { causeOf } from '../thread/threads.ts';
import type { Wiring } from '../thread/wiring.ts';
import type { PoolSettings } from './settings.ts';

/** The name of the pool in the app's node, and of its member in each thread. */
export const poolName = 'pool';
export const address = `app/${poolName}`;

export interface PoolParts {
  readonly moduleUrl: string;
  readonly settings: PoolSettings;
  readonly platform: ThreadPlatform;
  readonly local: NodeRuntime;
  readonly wiring: Wiring;
  readonly reports: SystemReports;
}

export class PoolThread {
  readonly handle: NodeHandle;
  /** A `spare` or `spent` thread gets no call, and ends with its last one. Only a spare one may serve again. */
  phase: 'starting' | 'serving' | 'spare' | 'spent' | 'ending' = 'starting';
  readonly calls = { given: 0, running: 0, finished: 0 };
  /** Set if it has stopped serving by itself. */
  fault: Error | undefined;
  /** Resolves when the thread has ended and its calls have failed. */
  readonly exited: Promise<void>;
  readonly #parts: PoolParts;

  /**
   * @param onLost called when the thread or its actor ends without being told to
   * @throws CodedError `ERR_THREAD_REFUSED`
   */
  constructor(parts: PoolParts, node: NodeId, incarnation: number, onLost: (why: string) => void) {
    const { settings, platform, wiring, reports } = parts;
    const { heapMiB } = settings;
    const lose = (why: string): void => void (this.phase !== 'ending' && onLost(why));
    this.#parts = parts;
    const birth: NodeBirth = {
      node,
      incarnation,
      seed: platform.randomSeed(),
      limits: {},
      stopTimeoutMs: handlersMsOf(settings.stopTimeoutMs),
      isStandalone: true,
      isLogging: settings.log !== undefined,
      ...(heapMiB !== undefined && { heapMiB }),
      onReports: (batch) => reports.hear(node, batch),
      onActorEnded: () => lose('its actor has ended'),
    };
    this.handle = new NodeHandle(birth, platform);
    this.exited = this.handle.exited.then((exit) => {
      const cause = causeOf(exit, heapMiB);
      if (exit.reason !== 'stopped') reports.log.warn(`node ${node} is down`, { incarnation, ...exit });
      reports.nodeDown(node, incarnation, exit, true);
      lose(cause);
      wiring.ended(node, cause);
    });
  }

  /** Resolves when the module is loaded and the factory of its actor has succeeded, or the thread was told to end. */
  async start(argument: unknown): Promise<void> {
    const { moduleUrl, settings, platform, local, wiring } = this.#parts;
    const { handle } = this;
    await handle.call((control) => control.ready());
    if (this.phase !== 'starting') return;
    const [own, other] = platform.newChannel();
    wiring.attach(handle.node, own, handle.incarnation);
    // The pool limits what a member gets, so its own mailbox must never be full.
    const mailbox = { capacity: Math.max(settings.concurrency, mailboxCapacityDefault) };
    const options = { argument, resume: settings.resume, mailbox };
    await Promise.all([
      handle.call((control) => control.attach(local.node, other, 0)),
      handle.call((control) => control.spawn(poolName, moduleUrl, options, 0, 'sole')),
    ]);
  }

  /** Stops the actor and then the thread, which is terminated if that takes too long. */
  async end(withinMs: number): Promise<void> {
    const { handle } = this;
    const { clock } = this.#parts.platform;
    this.phase = 'ending';
    const untilMs = clock.nowMs() + withinMs;
    const stopping = handle.call((control) => control.stopActors(handlersMsOf(withinMs), poolName));
    const line = `node ${handle.node} is terminated, because its actor has not stopped within stopTimeoutMs`;
    // The call fails if the thread has ended, which leaves no actor to stop.
    const hasStopped = await settlesWithin(clock, stopping, withinMs - endingMs).catch(() => true);
    if (!hasStopped) this.#parts.reports.log.error(line);
    if (!(await handle.stop(untilMs - clock.nowMs()))) handle.abandon();
  }
}
