/**
 * Interrupts a handler that does not return. Node starts a thread for each timeout of `vm`, so there is one around all
 * handlers of an entry. The interrupted work is discarded, and when it is repeated, the culprit fails without running.
 *
 * Each interruption blocks the node for a second. A handler that hangs for many actors is therefore suspended for all.
 */
import { createContext, Script } from 'node:vm';
import { systemClock } from '@quorate/core';
import { descriptorShortage } from '@quorate/core/internal';
import { describeHandler, type HandlerKind } from '../handlers.ts';
import { Suspension } from '../message.ts';

const handlerMsMax = 1_000;
/** No further call or message begins after this long, so each has at least `handlerMsMax` until the timeout. */
export const entryMsMax = 100;
const timeoutMsMin = handlerMsMax + 2 * entryMsMax;
/** Node aborts the process if it cannot open these for the event loop of a timeout. */
const timeoutDescriptors = 5;
const banMs = 10_000;
const culpritsToSuspend = 3;
/** It is longer than the interval at which timers and messages are retried. */
const culpritsKeptMs = 120_000;

export interface Run {
  readonly kind: HandlerKind;
  readonly name: string;
  readonly id: string;
  /** The number of the message that it handles, if any. */
  readonly message: number | undefined;
}

let sandbox: { readonly script: Script; readonly context: { work?: (() => void) | undefined } } | undefined;

/** A breakpoint looks like an endless loop. In a worker thread `inspector.url()` is undefined, so this reads the flags. */
const mayBeDebugged =
  process.env['VSCODE_INSPECTOR_OPTIONS'] !== undefined ||
  /--inspect(-brk|-wait)?(=|\s|$)/.test([...process.execArgv, process.env['NODE_OPTIONS']].join(' '));

export class Watchdog {
  isEnabled = true;
  /** The interrupted runs, by handler and then by actor. */
  readonly #culprits = new Map<string, Map<string, Run>>();
  readonly #suspended = new Set<string>();
  /** Each interruption bans all culprits again, or an entry with many of them would never be completed. */
  #interruptedAtMs = 0;
  #isBanning = false;
  readonly #onInterrupted: (run: Run) => void;
  #running: Run | undefined;
  #beganAtMs = 0;
  #timeoutMs = timeoutMsMin;

  constructor(onInterrupted: (run: Run) => void) {
    this.#onInterrupted = onInterrupted;
  }

  /** @returns false if the work was interrupted, in which case not even its `finally` blocks have run */
  guard(work: () => void): boolean {
    if (this.#culprits.size > 0) this.#expireBans();
    if (!this.isEnabled || mayBeDebugged || descriptorShortage(timeoutDescriptors) !== undefined) {
      work();
      return true;
    }
    sandbox ??= { script: new Script('work()'), context: createContext({}) };
    sandbox.context.work = work;
    const beganAtMs = systemClock.nowMs();
    try {
      sandbox.script.runInContext(sandbox.context, { timeout: this.#timeoutMs });
      if (systemClock.nowMs() - beganAtMs < timeoutMsMin)
        this.#timeoutMs = Math.max(timeoutMsMin, this.#timeoutMs - entryMsMax);
      return true;
    } catch (error) {
      if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      this.#blame();
      return false;
    } finally {
      sandbox.context.work = undefined;
    }
  }

  /**
   * The run of the same handler and actor that was interrupted a moment ago, if any.
   * @throws Suspension if the handler may not run because of other actors
   */
  banOf(run: Run): Run | undefined {
    if (!this.#isBanning) return undefined;
    const interrupted = this.#culprits.get(handlerOf(run))?.get(run.id);
    if (interrupted !== undefined || !this.#suspended.has(handlerOf(run))) return interrupted;
    throw new Suspension(
      `${describeHandler(run)} did not run: it was interrupted for several other actors, and is suspended for ` +
        `${banMs / 1_000} s. Look for an endless loop`,
    );
  }

  begin(run: Run): void {
    this.#beganAtMs = systemClock.nowMs();
    this.#running = run;
  }

  /** The handler has returned, so its actor is no longer a culprit. */
  end(run: Run): void {
    this.#running = undefined;
    if (this.#culprits.size > 0) this.#culprits.get(handlerOf(run))?.delete(run.id);
  }

  #expireBans(): void {
    const calmMs = systemClock.nowMs() - this.#interruptedAtMs;
    this.#isBanning = calmMs < banMs;
    if (!this.#isBanning) this.#suspended.clear();
    if (calmMs >= culpritsKeptMs) this.#culprits.clear();
  }

  #ban(run: Run, nowMs: number): void {
    const handler = handlerOf(run);
    const culprits = this.#culprits.get(handler) ?? new Map<string, Run>();
    // The retry of a known culprit suspends nothing, so that the actors behind it get their turn.
    if (!culprits.has(run.id) && culprits.size + 1 >= culpritsToSuspend) this.#suspended.add(handler);
    this.#culprits.set(handler, culprits.set(run.id, run));
    this.#interruptedAtMs = nowMs;
  }

  #blame(): void {
    const run = this.#running;
    const nowMs = systemClock.nowMs();
    this.#running = undefined;
    if (run !== undefined && nowMs - this.#beganAtMs >= handlerMsMax) {
      this.#ban(run, nowMs);
      this.#onInterrupted(run);
    } else {
      // Many short runs have used up the time, such as those of a timer that is catching up.
      this.#timeoutMs *= 2;
    }
  }
}

function handlerOf({ kind, name }: Run): string {
  return `${kind} ${name}`;
}

export function interruptionOf(run: Run): string {
  return (
    `${describeHandler(run)} was interrupted after ${handlerMsMax} ms, and is rejected for ${banMs / 1_000} s. ` +
    'Look for an endless loop, or enqueue a task for long work'
  );
}
