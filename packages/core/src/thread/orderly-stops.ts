/**
 * Stops actors without losing the messages that were sent to them before.
 *
 * A call of the control plane can overtake messages, which take other ports. So the links are flushed before each step.
 * A link that loses frames by an injected fault is not, because the flush could be lost too.
 */
import { addressOf } from '../actor/address.ts';
import type { Party } from '../actor/death-watch.ts';
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import { CodedError, hasCode } from '../errors/coded-error.ts';
import type { Log } from '../log.ts';
import type { Outcome, RemoteControl } from './control.ts';
import { endingMs, type NodeHandle, settlesWithin } from './node-handle.ts';
import type { Placements } from './placements.ts';
import type { PortMesh } from './port-mesh.ts';
import type { Threads } from './threads.ts';

interface OrderlyStopsParts {
  readonly local: NodeRuntime;
  readonly ownsLocal: boolean;
  readonly finishPools: (withinMs: number) => Promise<void>;
  readonly threads: Threads;
  readonly mesh: PortMesh;
  readonly placements: Placements;
  readonly log: Log;
  readonly stopTimeoutMs: number;
}

/** The part of `stopTimeoutMs` in which actors handle messages. The rest is for `stopped` and for ending the threads. */
export function handlersMsOf(stopTimeoutMs: number): number {
  const actorsMs = Math.max(0, stopTimeoutMs - endingMs);
  return actorsMs - Math.min(endingMs, actorsMs / 4);
}

export class OrderlyStops {
  readonly #parts: OrderlyStopsParts;

  constructor(parts: OrderlyStopsParts) {
    this.#parts = parts;
  }

  /** @throws CodedError `ERR_ASK_TIMEOUT` */
  async stopActor({ node, name }: Party, withinMs = handlersMsOf(this.#parts.stopTimeoutMs)): Promise<void> {
    const { local, threads, placements, stopTimeoutMs } = this.#parts;
    const address = addressOf(node, name);
    const handle = threads.find(node);
    placements.forgetAddress(address);
    const untilMs = local.clock.nowMs() + withinMs;
    const stop = async (): Promise<void> => {
      if (node === local.node) await local.stopActors(withinMs, name);
      if (handle === undefined) return;
      await this.#flushFromLocal([node]);
      await call(handle, (control) => control.stopActors(this.#msUntil(untilMs), name));
    };
    if (await settlesWithin(local.clock, stop(), Math.max(endingMs, stopTimeoutMs))) return;
    const line = `${address} has not stopped within ${stopTimeoutMs} ms: a stopped() handler has not settled, or its thread is paused or blocked`;
    throw new CodedError('ERR_ASK_TIMEOUT', line, { address, timeoutMs: stopTimeoutMs });
  }

  /**
   * Ends the actors of these threads. First they catch up while all still accept messages, because a handler may need
   * other actors. Then they accept no more, handle what they have, and end. What arrives later is a dead letter.
   * The app's actors end last, if the whole system stops and its node is the system's own.
   */
  async drain(all: readonly NodeHandle[], isWhole: boolean): Promise<void> {
    const { local, ownsLocal, finishPools, log, stopTimeoutMs } = this.#parts;
    const handles = all.filter(({ isUp }) => isUp);
    const nodes = handles.map(({ node }) => node);
    const handlersUntilMs = local.clock.nowMs() + handlersMsOf(stopTimeoutMs);
    const untilMs = local.clock.nowMs() + stopTimeoutMs - endingMs;
    const onEach = (ask: Parameters<typeof call>[1]) => handles.map((handle) => call(handle, ask));
    const flush = (): Promise<unknown> => this.#flush(isWhole ? [...nodes, local.node] : nodes, nodes);
    const wait = (step: Promise<unknown>, withinMs: number) => settlesWithin(local.clock, step, withinMs);
    for (const handle of handles) void handle.resume();

    const catchUp = async (): Promise<void> => {
      await flush();
      await Promise.all([isWhole ? local.caughtUp() : undefined, ...onEach((control) => control.catchUp())]);
      await flush();
    };
    // One handler that hangs must leave the other actors time for their `stopped`.
    await wait(catchUp(), this.#msUntil(handlersUntilMs) / 2);
    if (isWhole) await finishPools(this.#msUntil(handlersUntilMs));

    const busy = new Set(nodes);
    const stops = onEach((control) => control.stopActors(this.#msUntil(handlersUntilMs)));
    const stopped = Promise.all(stops.map((stop, at) => stop.then(() => busy.delete(nodes[at] as NodeId))));
    await wait(stopped.then(flush), this.#msUntil(untilMs));
    if (isWhole && ownsLocal)
      await wait(local.stopActors(this.#msUntil(handlersUntilMs)).then(flush), this.#msUntil(untilMs));
    for (const node of busy)
      log.error(
        `node ${node} is terminated, because its actors have not stopped within stopTimeoutMs (${stopTimeoutMs} ms)`,
      );
  }

  /** Resolves when all that was sent to `receivers`, and all that `senders` have sent, has arrived. */
  #flush(receivers: readonly NodeId[], senders: readonly NodeId[]): Promise<unknown> {
    const { local, threads, mesh } = this.#parts;
    const running = threads.upNodes.filter(
      (node) => senders.includes(node) || !threads.handle(node).isPaused,
    );
    const flushes = running.map((node) => {
      const peers = senders.includes(node) ? [...running, local.node] : receivers;
      const reached = peers.filter((peer) => peer !== node && !mesh.isLossy(node, peer));
      return call(threads.handle(node), (control) => control.flush(reached));
    });
    return Promise.all([this.#flushFromLocal(senders), ...flushes]);
  }

  #flushFromLocal(nodes: readonly NodeId[]): Promise<unknown> {
    const { local, mesh } = this.#parts;
    return Promise.all(
      nodes.filter((node) => !mesh.isLossy(local.node, node)).map((node) => local.flushTo(node)),
    );
  }

  #msUntil(atMs: number): number {
    return Math.max(0, atMs - this.#parts.local.clock.nowMs());
  }
}

/** The actors of a thread that has ended have ended with it, so that is no failure of a stop. */
async function call(
  handle: NodeHandle,
  ask: (control: RemoteControl) => Promise<Outcome<void>>,
): Promise<void> {
  await handle.call(ask).catch((error: unknown) => {
    if (!hasCode(error, 'ERR_STOPPED')) throw error;
  });
}
