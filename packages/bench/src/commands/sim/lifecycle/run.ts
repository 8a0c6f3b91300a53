/** What the parts of one seed share: the simulated world, the record of writes, and the story for a failure report. */
import { type Clock, CodedError, messageOf, type Random, seededRandom } from '@quorate/core';
import { backoffMs } from '@quorate/core/internal';
import { type Process, World } from '@quorate/simulation/internal';
import { ExclusionMonitor } from '../../../workloads/exclusion-monitor.ts';
import { Ballast } from './ballast.ts';
import { Ledger, type Write } from './ledger.ts';
import { Outage } from './outage.ts';
import type { Feature, Plan } from './plan.ts';
import { WorkTime } from './work-time.ts';

/** Far longer than any fault lasts, so whatever takes this long is stuck. */
const patienceMs = 100_000;
const pollMs = 250;

export class Run {
  readonly seed: number;
  readonly plan: Plan;
  readonly world: World;
  /** For the operator's steps. No draw depends on timing, so a seed keeps its steps when the product changes. */
  readonly random: Random;
  /** For choices whose number and order depend on timing. */
  readonly noise: Random;
  /** A clock that is never wrong. */
  readonly clock: Clock;
  readonly workTime: WorkTime;
  readonly ledger = new Ledger();
  readonly ballast = new Ballast();
  readonly holders = new ExclusionMonitor();
  readonly outage: Outage = new Outage(this);
  /** The actors of the catalog for which code with a migration has run a handler. */
  readonly migrated = new Set<string>();
  /** How each process of the app repeats a call with an idempotency key. */
  readonly repeaters = new Map<Process, (write: Write) => Promise<void>>();
  readonly story: string[] = [];
  /** Set while no call of the app may fail. */
  guarantee: { readonly when: string } | undefined;
  /** Set while some process may lack a migration that an actor has had. */
  isMigrating = false;
  /** When a member last crashed as a test of the health. */
  crashedAtMs = Number.NEGATIVE_INFINITY;

  constructor(seed: number, plan: Plan, keepTrace: boolean, timing: number) {
    this.seed = seed;
    this.plan = plan;
    this.world = new World({ seed: seed + timing, keepTrace });
    this.random = seededRandom(seed).fork('lifecycle');
    this.noise = this.world.random.fork('noise');
    this.workTime = new WorkTime(this.world, this.hasSlowWork);
    this.world.statementMs = (text) => this.workTime.statementMs(text);
    // A handful of actors fills it, so that they keep leaving the heap.
    this.world.cacheBytes = 2_048;
    this.clock = this.world.machine('reference').spawn().clock;
  }

  get nowMs(): number {
    return this.world.time.nowMs;
  }

  get hasSlowWork(): boolean {
    return this.plan.slowWork !== undefined;
  }

  has(feature: Feature): boolean {
    return this.plan.features.includes(feature);
  }

  tell(line: string): void {
    this.story.push(`${(this.nowMs / 1_000).toFixed(2).padStart(7)} s  ${line}`);
    this.trace(line);
  }

  trace(line: string): void {
    this.world.trace.add(this.nowMs, line);
  }

  /** Runs `work` beside the operator. The seed fails if it throws. */
  background(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.world.violated(messageOf(error)));
  }

  /** Runs `work` once. The seed fails if that does, or any call that the app makes meanwhile. */
  async withoutErrors(when: string, work: () => Promise<unknown>): Promise<void> {
    this.guarantee = { when };
    try {
      await work();
    } catch (error) {
      throw error instanceof CodedError ? brokenGuarantee(when, error) : error;
    } finally {
      this.guarantee = undefined;
    }
  }

  /** Tries what a guard should reject. @returns whether it has succeeded */
  async tryForbidden(what: string, attempt: () => Promise<unknown>): Promise<boolean> {
    this.tell(`the operator tries ${what}`);
    try {
      await attempt();
      return true;
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.tell(`  rejected with ${describeError(error)}`);
      return false;
    }
  }

  /** Repeats `attempt` while it fails with one of the product's errors. Any other error is a failed check. */
  async persist<Result>(what: string, attempt: () => Promise<Result>): Promise<Result> {
    let last = 'it has not answered';
    const deadline = this.world.time.after(patienceMs, () =>
      this.world.violated(`${what} is stuck: ${last}`),
    );
    try {
      for (let earlier = 0; ; earlier++) {
        try {
          return await attempt();
        } catch (error) {
          if (!(error instanceof CodedError || error instanceof NotYet)) throw error;
          const line = describeError(error);
          if (withoutNumbers(line) !== withoutNumbers(last)) this.tell(`  ${what}: ${line}`);
          last = line;
        }
        await this.world.sleep(backoffMs([100, 1_000, 1.5], earlier));
      }
    } finally {
      deadline.cancel();
    }
  }

  /** The promises of a killed process never settle, so this rejects in their place. */
  async within<Result>(process: Process, work: Promise<Result>): Promise<Result> {
    const settled = Promise.allSettled([work]);
    while (process.isRunning)
      if ((await Promise.race([settled, this.world.sleep(pollMs)])) && process.isRunning) return work;
    throw new NotYet('its process has ended');
  }
}

/** A reason to try again that does not come from the product. */
export class NotYet extends Error {}

export function brokenGuarantee(when: string, error: CodedError): Error {
  return new Error(`a call has failed ${when}: ${describeError(error)}`);
}

export function describeError(error: unknown): string {
  return error instanceof CodedError ? `${error.code}: ${error.message}` : messageOf(error);
}

function withoutNumbers(line: string): string {
  return line.replace(/\d+/g, '');
}
