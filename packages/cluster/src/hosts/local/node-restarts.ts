/**
 * Brings back nodes whose threads have died, and reconciles that with the app's own `faults.kill` and `faults.restart`.
 *
 * It ends a thread itself only if that has failed to start for lack of descriptors. A replica that has failed in a living thread waits for an operator.
 */

import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { type Clock, type ErrorCode, messageOf, type NodeId, type Timer } from '@quorate/core';
import { backoffMs, shortageIn, shortagePauseMs } from '@quorate/core/internal';
import type { ClusterEvents } from '../../app/cluster-events.ts';
import type { EpochControl } from '../../membership/epoch-control.ts';
import type { RestartOptions } from '../../options/restart-options.ts';
import type { NodeLifecycle } from './node-lifecycle.ts';

/** A dead node for which no further attempt is made. */
export type GivenUpNode = ClusterEvents['node-given-up'][0];

export interface NodeRestartsParts {
  readonly clock: Clock;
  /** Undefined: no node is restarted unless the app says so. */
  readonly options: Required<RestartOptions> | undefined;
  readonly lifecycle: Pick<
    NodeLifecycle,
    'nodes' | 'isUp' | 'isOpen' | 'isBeginning' | 'restart' | 'threadChanged'
  >;
  /** Why the node did not open, or one of its replicas has stopped, since its thread was started. */
  readonly failureOf: (node: NodeId) => { readonly code: ErrorCode; readonly message: string } | undefined;
  /** Set if the nodes keep their data in memory. */
  readonly inMemory?:
    | {
        readonly hasMajority: () => boolean;
        readonly replace: (node: NodeId, signal: AbortSignal) => Promise<unknown>;
      }
    | undefined;
  /** Whether the process lacks descriptors or threads now. */
  readonly isShort?: () => boolean;
  readonly warn: (message: string) => void;
  readonly givenUp: (node: GivenUpNode) => void;
}

interface RestartState {
  attempts: number;
  timer: Timer | undefined;
  underWay: AbortController | undefined;
  upSinceMs: number;
  /** How its thread died last. */
  cause: string;
  /** The latest attempt has failed for lack of descriptors or threads. That passes, so it does not count. */
  metShortage: boolean;
  isKilled: boolean;
  isGivenUp: boolean;
  /** The app is restarting the node while it lives, so that end needs no answer. */
  isEndOrdered: boolean;
  /** When the app was told of each end that it has not answered by `faults.restart`. */
  unansweredMs: number[];
}

/** How a thread ends without being told to. */
const deaths = ['exit', 'error', 'out-of-memory'];

/**
 * A restart does not fix these, and may hide them: after a failed sync the page cache shows data that the disk does not
 * have, and a diverged replica answers again until the next comparison.
 */
const lastingFailures: readonly ErrorCode[] = [
  'ERR_DISK_FAILED',
  'ERR_DISK_FULL',
  'ERR_LOG_CORRUPT',
  'ERR_FOREIGN_DATA',
  'ERR_STATE_DIVERGED',
  'ERR_MODULE_INVALID',
];

/** A later `faults.restart` is taken for an order of its own, and not for the answer to a `node-down`. */
const answerMsMax = 3_600_000;

/** A node that kept its data in memory has forgotten its votes, so only a new epoch can readmit it. */
export function replacingInMemory(
  epochs: Pick<EpochControl, 'identity' | 'replaceDead'>,
  lifecycle: Pick<NodeLifecycle, 'nodes' | 'isUp'>,
  { startTimeoutMs }: { readonly startTimeoutMs: number },
): NodeRestartsParts['inMemory'] {
  return {
    hasMajority: () =>
      lifecycle.nodes.filter((node) => lifecycle.isUp(node)).length >=
      majoritySize(epochs.identity.members.length),
    replace: (node, signal) => epochs.replaceDead(node, { timeoutMs: startTimeoutMs, signal }),
  };
}

export class NodeRestarts {
  readonly #parts: NodeRestartsParts;
  readonly #states = new Map<NodeId, RestartState>();
  #isStopped = false;

  constructor(parts: NodeRestartsParts) {
    this.#parts = parts;
  }

  /** To be called before the app is told. @param isHeard whether the app listens to `node-down` */
  nodeDown(node: NodeId, reason: string, { cause, isHeard }: { cause: string; isHeard: boolean }): void {
    const { clock, options } = this.#parts;
    const state = this.#stateOf(node);
    if (isHeard && !state.isEndOrdered) state.unansweredMs = [...this.#unanswered(state), clock.nowMs()];
    state.isEndOrdered = false;
    if (!deaths.includes(reason)) return;
    state.cause = cause;
    // The attempt in progress sees the death when it ends.
    if (options === undefined || state.underWay !== undefined) return;
    if (clock.nowMs() - state.upSinceMs >= options.resetAfterMs) state.attempts = 0;
    this.#plan(node, options);
  }

  nodeUp(node: NodeId): void {
    // A thread that dies while it is being connected is reported as up after that.
    if (!this.#parts.lifecycle.isUp(node)) return;
    const state = this.#stateOf(node);
    this.#cancelTimer(state);
    if (state.isGivenUp) state.attempts = 0;
    state.isGivenUp = false;
    state.metShortage = false;
    state.isKilled = false;
    state.upSinceMs = this.#parts.clock.nowMs();
  }

  /** `faults.kill`: the node stays down, also if it is dead already or on its way back. */
  async kill(node: NodeId, endThread: () => Promise<void>): Promise<void> {
    const { lifecycle } = this.#parts;
    const state = this.#stateOf(node);
    this.#cancelTimer(state);
    state.underWay?.abort();
    // The new thread may not exist yet, and would outlive the kill.
    if (state.underWay !== undefined && lifecycle.isBeginning(node)) await lifecycle.threadChanged(node);
    state.isKilled = true;
    await endThread();
  }

  /** `faults.restart`: a node that lives is ended only if the call is not the answer to a `node-down`. */
  async restart(node: NodeId): Promise<void> {
    const { lifecycle, failureOf, inMemory } = this.#parts;
    const state = this.#stateOf(node);
    state.unansweredMs = this.#unanswered(state);
    const isAnswer = state.unansweredMs.shift() !== undefined;
    const lives = lifecycle.isOpen(node) && failureOf(node) === undefined;
    if (lives && isAnswer) return;
    // In memory the call is rejected, so it cannot take the place of the replacement.
    if (inMemory === undefined) {
      this.#cancelTimer(state);
      state.isEndOrdered ||= lives;
    }
    try {
      await lifecycle.restart(node);
    } finally {
      if (lives) state.isEndOrdered = false;
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const state of this.#states.values()) this.#cancelTimer(state);
  }

  #plan(node: NodeId, options: Required<RestartOptions>): void {
    const state = this.#stateOf(node);
    if (this.#isStopped || state.isKilled || state.isGivenUp) return;
    const obstacle = this.#obstacle(node, options);
    const delayMs = state.metShortage
      ? Math.max(options.delayMs, shortagePauseMs)
      : backoffMs([options.delayMs, options.delayMsMax], state.attempts);
    this.#cancelTimer(state);
    // Giving up waits for a timer too, so that the app hears of the death first and can restart the node itself.
    state.timer = this.#parts.clock.after(obstacle === undefined ? delayMs : 0, () => {
      state.timer = undefined;
      void this.#attempt(node, options);
    });
  }

  /** Why no attempt is made. */
  #obstacle(node: NodeId, { max }: Required<RestartOptions>): string | undefined {
    const { inMemory } = this.#parts;
    const { attempts, cause, metShortage } = this.#stateOf(node);
    const failure = metShortage ? undefined : this.#lastingFailureOf(node);
    if (failure !== undefined) return `it had failed before it died (${failure.code}: ${failure.message})`;
    if (inMemory?.hasMajority() === false)
      return `it died (${cause}) with its data in memory, and no majority is left to readmit it`;
    return attempts < max ? undefined : `${attempts} consecutive restarts have failed (${cause})`;
  }

  async #attempt(node: NodeId, options: Required<RestartOptions>): Promise<void> {
    const { lifecycle, inMemory, warn } = this.#parts;
    const state = this.#stateOf(node);
    if (!lifecycle.nodes.includes(node) || lifecycle.isBeginning(node)) return;
    if (inMemory === undefined && lifecycle.isUp(node) && !state.metShortage) return;
    const obstacle = this.#obstacle(node, options);
    if (obstacle !== undefined) return this.#giveUp(node, obstacle);
    const hadShortage = state.metShortage;
    state.attempts += 1;
    state.underWay = new AbortController();
    const { signal } = state.underWay;
    const attempt = inMemory?.replace(node, signal) ?? lifecycle.restart(node);
    const failure = await attempt.then(() => undefined, messageOf);
    state.underWay = undefined;
    state.metShortage = failure !== undefined && this.#isOfShortage(node, failure);
    if (state.metShortage) state.attempts -= 1;
    if (this.#isStopped || signal.aborted || !lifecycle.nodes.includes(node)) return;
    if (failure === undefined && lifecycle.isUp(node)) return;
    if (failure !== undefined) {
      // Its thread runs and has rejected its data or its modules, as the next one would.
      if (inMemory === undefined && lifecycle.isUp(node) && !state.metShortage)
        return this.#giveUp(node, failure);
      state.cause = failure;
      if (!(hadShortage && state.metShortage)) warn(`node ${node} did not come back: ${failure}`);
    }
    this.#plan(node, options);
  }

  /** Node reports some files that it cannot open as missing, so a module's error need not name the shortage. */
  #isOfShortage(node: NodeId, failure: string): boolean {
    if (shortageIn(failure) !== undefined) return true;
    const code = this.#lastingFailureOf(node)?.code;
    return (code === undefined || code === 'ERR_MODULE_INVALID') && this.#parts.isShort?.() === true;
  }

  #lastingFailureOf(node: NodeId): ReturnType<NodeRestartsParts['failureOf']> {
    const failure = this.#parts.failureOf(node);
    if (failure === undefined || shortageIn(failure.message) !== undefined) return undefined;
    return lastingFailures.includes(failure.code) ? failure : undefined;
  }

  #giveUp(node: NodeId, why: string): void {
    const state = this.#stateOf(node);
    state.isGivenUp = true;
    const message = `node ${node} will not be restarted again: ${why}`;
    this.#parts.givenUp({ node, attempts: state.attempts, message });
  }

  #unanswered({ unansweredMs }: RestartState): number[] {
    const nowMs = this.#parts.clock.nowMs();
    return unansweredMs.filter((toldMs) => nowMs - toldMs <= answerMsMax);
  }

  #cancelTimer(state: RestartState): void {
    state.timer?.cancel();
    state.timer = undefined;
  }

  #stateOf(node: NodeId): RestartState {
    let state = this.#states.get(node);
    if (state === undefined) {
      state = {
        attempts: 0,
        timer: undefined,
        underWay: undefined,
        upSinceMs: 0,
        cause: '',
        metShortage: false,
        isKilled: false,
        isGivenUp: false,
        isEndOrdered: false,
        unansweredMs: [],
      };
      this.#states.set(node, state);
    }
    return state;
  }
}
