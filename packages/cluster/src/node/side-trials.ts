/**
 * Runs the trials of custom protocols in side threads. The leader keeps serving however slow the protocol is, and does not
 * import a module that fails: Node would cache it, and the repaired one could not be loaded without a restart.
 */

import { type TrialPlan, trialFailure } from '@quorate/consensus/replica/custom/protocol-trial';
import { type Clock, messageOf } from '@quorate/core';
import { platformOf } from '../platform/platform.ts';

/** Less than the 30 s without progress after which a change fails, so that the caller learns the reason. */
const trialMsMax = 20_000;
/** The groups of a swap share a trial that was passed. It expires because the file may change. */
const passedForMs = 10_000;

interface SharedTrial {
  readonly obstacle: Promise<string | undefined>;
  untilMs: number;
}

export class SideTrials {
  readonly #clock: Clock;
  readonly #trials = new Map<string, SharedTrial>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** As `obstacleToSwap`, for the protocol in `module`. */
  obstacleToSwap(module: string, plan: TrialPlan): Promise<string | undefined> {
    const clock = this.#clock;
    for (const [key, { untilMs }] of this.#trials) if (untilMs <= clock.nowMs()) this.#trials.delete(key);
    const key = JSON.stringify(plan);
    const trial: SharedTrial = this.#trials.get(key) ?? {
      untilMs: Number.POSITIVE_INFINITY,
      obstacle: this.#run(module, plan).then((obstacle) => {
        trial.untilMs = clock.nowMs() + (obstacle === undefined ? passedForMs : 0);
        return obstacle;
      }),
    };
    this.#trials.set(key, trial);
    return trial.obstacle;
  }

  async #run(appModule: string, plan: TrialPlan): Promise<string | undefined> {
    const thread = new AbortController();
    const late = `by not finishing within ${trialMsMax} ms: its import or one of its functions does not end`;
    let obstacle: string | undefined = trialFailure(plan, late);
    const timer = this.#clock.after(trialMsMax, () => {
      const shortage = platformOf(this.#clock).shortage?.();
      if (shortage !== undefined)
        obstacle = `the swap to ${plan.algorithm} was rejected: the leader ${shortage}`;
      thread.abort();
    });
    try {
      await platformOf(this.#clock).runAside({
        module: new URL('./trial-task.js', import.meta.url).href,
        appModule,
        input: plan,
        file: undefined,
        signal: thread.signal,
        answer: () => undefined,
        take(result) {
          obstacle = result as string | undefined;
          // The pool would reuse the thread, with the module in its cache.
          thread.abort();
        },
      });
    } catch (error) {
      if (!thread.signal.aborted) return `the swap to ${plan.algorithm} was rejected: ${messageOf(error)}`;
    } finally {
      timer.cancel();
    }
    return obstacle;
  }
}
