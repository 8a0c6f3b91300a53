/** One seed of the model: twelve runs and their children in a simulated cluster, from their start to their end. */
import { DurableActors, type WorkflowEvent, type WorkflowInfo } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import runActor from '../../../src/workflows/actor.ts';
import type { Entry, RunState } from '../../../src/workflows/run-format.ts';
import { eventOf } from '../../../src/workflows/run-info.ts';
import type { RunActors } from '../../../src/workflows/run-reader.ts';
import { range } from '../../contract/steps.ts';
import { all, stock } from '../contract.ts';
import { openStarters, order, type Receipt, type Starter } from './customer.ts';
import { sendLateBegins } from './late-begins.ts';
import { type Objection, Operator, type Ticket } from './operator.ts';
import { Outside, type Sighting } from './outside.ts';
import { drawRun } from './plan.ts';
import { Workers } from './workers.ts';

export const runCount = 12;

export interface EndedRun {
  readonly info: WorkflowInfo;
  readonly state: RunState;
  readonly entries: readonly Entry[];
  /** The same entries, as users see them. */
  readonly history: readonly WorkflowEvent[];
  readonly sightings: readonly Sighting[];
  /** The paths of the calls that the actor has got. */
  readonly calls: readonly string[];
  /** A child has none. */
  readonly receipt: Receipt | undefined;
  readonly tickets: readonly Ticket[];
  readonly objections: readonly Objection[];
  /** Whether a `force` may have come before the code had asked for everything. */
  readonly isForced: boolean;
}

export async function play(cluster: WorkloadCluster): Promise<EndedRun[]> {
  const { random } = cluster;
  using outside = new Outside();
  const starters = await openStarters(cluster);
  const [{ runs }] = starters;
  // The compiler takes the package's types from the build, and those of the actor from the sources.
  const actors = (await DurableActors.open(cluster, 'order', runActor as never)) as object as RunActors;
  const shelves = await DurableActors.open(cluster, 'stock', stock);
  using _late = sendLateBegins(cluster, actors);
  const workers = new Workers(cluster, outside);

  const receipts = new Map<string, Receipt>();
  const orders = range(runCount).map(async (at) => {
    const plan = drawRun(random, at === 0 && random.chance(0.3));
    const starter = starters[random.below(starters.length)] as Starter;
    receipts.set(`run ${at}`, await order(cluster, workers, starter, `run ${at}`, plan));
  });
  await workers.sufferDuring(Promise.all(orders));
  const operator = new Operator({ cluster, runs, actors, workers, outside });
  await operator.finishAll();

  const read = async (info: WorkflowInfo): Promise<EndedRun> => {
    const { id } = info;
    const entries = (await all(actors.entries(id, 'history'))).map(([, entry]) => entry);
    const objections = operator.objections.filter((objection) => objection.id === id);
    return {
      info,
      state: (await actors.get(id)) as RunState,
      entries,
      history: entries.map(eventOf),
      sightings: outside.sightingsOf(id),
      calls: (await shelves.get(id))?.notes ?? [],
      receipt: receipts.get(id),
      tickets: operator.tickets.filter((ticket) => ticket.id === id),
      objections,
      isForced: receipts.get(id)?.isForced === true || objections.some(({ isOfEnd }) => !isOfEnd),
    };
  };
  return Promise.all((await all(runs.list())).map(read));
}
