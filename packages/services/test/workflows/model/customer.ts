/** Starts a run from one of three processes, and calls it at random times. */
import { defineWorkflow, Workflows } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect } from 'vitest';
import { range } from '../../contract/steps.ts';
import { patient } from '../contract.ts';
import { definitionOf } from './code.ts';
import { notices, type Plan, rounds } from './plan.ts';
import { faultyMs } from './workers.ts';

export interface Starter {
  readonly runs: Workflows<Plan, string>;
  /** A stand-in for the definition has none. */
  readonly version?: number;
}

/** What a customer knows of a run. */
export interface Receipt {
  readonly version: number | undefined;
  /** The appended values, by the rounds that they have got. */
  readonly appended: ReadonlyMap<number, string>;
  readonly isForced: boolean;
}

export async function openStarters(cluster: WorkloadCluster): Promise<[Starter, Starter, Starter]> {
  const options = { ...patient, work: false };
  const open = async (version: number): Promise<Starter> => {
    const definition = definitionOf({ version, release: 'usual' }, () => expect.unreachable());
    return { version, runs: await Workflows.open(cluster, 'order', definition, options) };
  };
  const standIn = defineWorkflow({ run: (_, _plan: Plan) => '' });
  return [{ runs: await Workflows.open(cluster, 'order', standIn, options) }, await open(1), await open(2)];
}

export async function order(
  cluster: WorkloadCluster,
  { runs, version }: Starter,
  id: string,
  plan: Plan,
): Promise<Receipt> {
  const { random } = cluster;
  const run = runs.at(id, patient);
  await cluster.sleep(random.below(faultyMs / 2));
  await run.start(plan);

  const appended = new Map<number, string>();
  const append = async (value: string): Promise<void> => {
    const round = await run.append(rounds.name, value);
    expect([...appended.keys()], 'each value has a round of its own').not.toContain(round);
    appended.set(round, value);
  };
  const calls = [
    ...notices.map((name) => () => run.notify(name, name)),
    // Two of the values are equal.
    ...range(rounds.count).map((at) => () => append(`value ${at % 2}`)),
  ];
  if (random.chance(0.3)) calls.push(run.cancel);
  const isForced = random.chance(0.08);
  if (isForced) calls.push(() => run.retry({ force: true }));
  const ofEndedRun = (error: unknown) => expect(error).toMatchObject({ code: 'ERR_CONFLICT' });
  await Promise.all(calls.map((call) => cluster.sleep(random.below(6_000)).then(call).catch(ofEndedRun)));
  return { version, appended, isForced };
}
