/** The order in which the waiting jobs of one queue start: by priority, and then by age. */
import { RankedSet } from '../../collections/ranked-set.ts';
import { termAt } from '../../format/queue-messages.ts';
import { type Tier, tierOf, tiers } from '../lost-workers.ts';
import type { QueuedJob } from './queued-job.ts';

interface TierOrder {
  readonly all: RankedSet;
  /** The same order for each module that has waiting jobs. */
  readonly byModule: Map<string, RankedSet>;
}

export class WaitingOrder {
  /** By tier. Most queues only ever have the first. */
  readonly #tiers: (TierOrder | undefined)[] = [];

  get modules(): Iterable<string> {
    return this.#tiers.flatMap((order) => [...(order?.byModule.keys() ?? [])]);
  }

  get hasSuspects(): boolean {
    return this.first([], tiers.primeSuspect, tiers.suspect) !== undefined;
  }

  /** The number of the first job in these tiers that is of none of the skipped modules. */
  first(skipped: readonly string[], tierMax: Tier, tierMin: Tier = tiers.ordinary): number | undefined {
    let best: RankedSet | undefined;
    for (let tier: number = tierMin; tier <= tierMax; tier++) {
      const order = this.#tiers[tier];
      if (order === undefined) continue;
      if (skipped.length === 0) best = earlier(best, order.all);
      else
        for (const [module, set] of order.byModule) if (!skipped.includes(module)) best = earlier(best, set);
    }
    return best?.first;
  }

  firstOf(module: string): number | undefined {
    return this.#tiers.map((order) => order?.byModule.get(module)).reduce(earlier, undefined)?.first;
  }

  add({ terms, number, losses }: QueuedJob): void {
    const tier = tierOf(losses);
    this.#tiers[tier] ??= { all: new RankedSet(), byModule: new Map() };
    const { all, byModule } = this.#tiers[tier];
    all.add(-terms[termAt.priority], number);
    const ofModule = byModule.get(terms[termAt.module]) ?? new RankedSet();
    ofModule.add(-terms[termAt.priority], number);
    byModule.set(terms[termAt.module], ofModule);
  }

  delete({ terms, number, losses }: QueuedJob): void {
    const order = this.#tiers[tierOf(losses)];
    const ofModule = order?.byModule.get(terms[termAt.module]);
    order?.all.delete(-terms[termAt.priority], number);
    ofModule?.delete(-terms[termAt.priority], number);
    if (ofModule?.first === undefined) order?.byModule.delete(terms[termAt.module]);
  }
}

/** The set whose first job starts earlier. An empty set has an infinite rank. */
function earlier(one: RankedSet | undefined, other: RankedSet | undefined): RankedSet | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  if (one.firstRank !== other.firstRank) return one.firstRank < other.firstRank ? one : other;
  return (one.first ?? 0) < (other.first ?? 0) ? one : other;
}
