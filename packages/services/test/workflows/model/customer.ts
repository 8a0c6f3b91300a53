/** Starts a run from one of three processes, and calls it at random times. Many calls are first tried in a worker. */
import { defineWorkflow, type WorkflowRun, type WorkflowRunOptions, Workflows } from '@quorate/services';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect } from 'vitest';
import { range } from '../../contract/steps.ts';
import { patient } from '../contract.ts';
import { definitionOf } from './code.ts';
import { notices, type Plan, rounds } from './plan.ts';
import { faultyMs, type Workers } from './workers.ts';

/** That of each append without a key. One whose outcome is unknown is repeated, so it can have further rounds. */
const plainValue = 'plain';

export interface Starter {
  readonly runs: Workflows<Plan, string>;
  readonly version: number;
}

/** What a customer knows of a run. */
export interface Receipt {
  readonly version: number;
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
  const standIn = defineWorkflow({ version: 2, run: (_, _plan: Plan) => '' });
  return [
    { version: 2, runs: await Workflows.open(cluster, 'order', standIn, options) },
    await open(1),
    await open(2),
  ];
}

export async function order(
  cluster: WorkloadCluster,
  workers: Workers,
  { runs, version }: Starter,
  id: string,
  plan: Plan,
): Promise<Receipt> {
  const { random } = cluster;
  const run = runs.at(id, patient);
  /** An eager worker continues the run itself. The result is undefined if the outcome of the call is unknown. */
  const inWorker = async <Result>(
    call: (run: WorkflowRun<Plan, string>) => Promise<Result>,
    { version, ...options }: WorkflowRunOptions & { readonly version?: number | undefined } = {},
  ): Promise<Result | undefined> => {
    const own = random.chance(0.7) ? workers.draw(version) : undefined;
    const left = new AbortController();
    if (random.chance(0.2)) void cluster.sleep(random.next() * 2).then(() => left.abort());
    const made = own && call(own.at(id, { ...patient, ...options, signal: left.signal }));
    return await Promise.race([made?.catch(() => undefined), cluster.sleep(200).then(() => undefined)]);
  };
  await cluster.sleep(random.below(faultyMs / 2));
  await inWorker((own) => own.start(plan), { version });
  await run.start(plan);

  const appended = new Map<number, string>();
  const note = (round: number, value: string): void => {
    expect([...appended.keys()], 'each value has a round of its own').not.toContain(round);
    appended.set(round, value);
  };
  const appendPlainly = async (): Promise<void> => {
    const append = (one: typeof run) => one.append(rounds.name, plainValue);
    note((await inWorker(append)) ?? (await append(run)), plainValue);
  };
  const appendWithKey = async (idempotencyKey: string): Promise<void> => {
    const append = (one: typeof run) => one.append(rounds.name, idempotencyKey);
    const earlier = [await inWorker(append, { idempotencyKey }), await inWorker(append, { idempotencyKey })];
    const round = await append(runs.at(id, { ...patient, idempotencyKey }));
    for (const one of earlier) expect(one ?? round, 'a repetition gets the same round').toBe(round);
    note(round, idempotencyKey);
  };
  const calls: (() => Promise<void>)[] = [
    ...notices.map(
      (name) => () => inWorker((own) => own.notify(name, name)).then(() => run.notify(name, name)),
    ),
    ...range(rounds.count).map((at) => (at === 1 ? () => appendWithKey('keyed') : appendPlainly)),
  ];
  if (random.chance(0.3)) calls.push(run.cancel);
  const isForced = random.chance(0.08);
  if (isForced) calls.push(() => run.retry({ force: true }));
  const ofEndedRun = (error: unknown) => expect(error).toMatchObject({ code: 'ERR_CONFLICT' });
  await Promise.all(calls.map((call) => cluster.sleep(random.below(6_000)).then(call).catch(ofEndedRun)));
  for (const round of range(rounds.count)) if (!appended.has(round)) appended.set(round, plainValue);
  return { version, appended, isForced };
}
