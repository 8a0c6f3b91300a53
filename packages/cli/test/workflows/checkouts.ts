/** An app with runs in every kind of trouble, and what the command has to do with them wherever it runs. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import {
  DurableActors,
  defineWorkflow,
  NonRetryableError,
  Workflows,
  workflowActorUrl,
} from '@quorate/services';
import { expect, onTestFinished } from 'vitest';
import till from '../actors/till.mjs';
import { type Folder, patient } from '../command.ts';

export const limits = { timeoutMs: 90_000 };
/** An input, an error and a problem contain it. */
export const markup = '<img src=x class=injected>\u001b[2J';

export async function startCheckouts(options: Pick<ClusterOptions, 'storage' | 'nodes' | 'here' | 'secret'>) {
  const code = { cents: 5 };
  const checkout = defineWorkflow({
    steps: {
      charge: {
        run({ attempt }, cents: number) {
          if (attempt === 1) throw new Error(`${markup} is down`);
          return cents;
        },
        undo() {
          throw new NonRetryableError(`${markup} refuses`);
        },
        backoff: { delayMs: 100 },
      },
    },
    async run({ id, steps, call, waitFor, sleep }, input: string) {
      if (id.startsWith('bug')) throw new TypeError(input);
      await steps.charge(id === 'changed' ? code.cents : 1);
      await call<typeof till>('till', 'ada').closeAt(Date.UTC(2100, 0));
      return Promise.race([waitFor('shipped'), sleep(86_400_000)]);
    },
  });
  const cluster = await Cluster.start({
    ...options,
    stateMachines: { checkout: workflowActorUrl, till: new URL('../actors/till.mjs', import.meta.url) },
    startTimeoutMs: limits.timeoutMs,
  });
  onTestFinished(() => cluster.stop());
  cluster.on('warning', () => undefined);
  await DurableActors.open(cluster, 'till', till, limits);
  const first = await Workflows.open(cluster, 'checkout', checkout, limits);
  for (const id of ['changed', 'late', 'usual']) {
    await first.at(id, limits).start(markup);
    await expect
      .poll(async () => (await first.get(id, limits))?.waitingFor, patient)
      .toContain('notice shipped');
  }
  await first.close(limits);
  code.cents = 6;
  const runs = await Workflows.open(cluster, 'checkout', checkout, limits);
  await runs.at('changed', limits).notify('shipped', 'parcel 1');
  await expectTroubles(cluster, 1, 0);
  return { cluster, runs };
}

export async function expectTroubles(cluster: Cluster, stuck: number, undoFailed: number): Promise<void> {
  await expect
    .poll(async () => (await cluster.prometheus()).match(/^quorate_workflow_.*/gm), patient)
    .toEqual([
      `quorate_workflow_runs_stuck{workflow="checkout"} ${stuck}`,
      `quorate_workflow_runs_undo_failed{workflow="checkout"} ${undoFailed}`,
    ]);
  const health = async () => {
    const { status, warnings = [] } = await cluster.health();
    return [status, ...warnings.filter((line) => line.includes('workflow'))];
  };
  const warning = (count: number, what: string) =>
    count === 0 ? [] : [expect.stringContaining(`"checkout" has ${count} ${what}`)];
  await expect
    .poll(health, patient)
    .toEqual(['ok', ...warning(stuck, 'stuck run'), ...warning(undoFailed, 'run with a failed undo')]);
}

/** @returns a function that gives the output of a command which has to succeed */
export function commandIn(folder: Folder, target: string): (line: string) => Promise<string> {
  return async (line) => {
    const { code, stdout, stderr } = await folder.call(`workflows ${line} ${target}`);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    return stdout;
  };
}

/** It leaves only the run `usual` waiting. */
export async function expectRepairs(
  { cluster, runs }: Awaited<ReturnType<typeof startCheckouts>>,
  shown: ReturnType<typeof commandIn>,
): Promise<void> {
  expect(await shown('list')).toMatch(/undo failed\n +checkout +3 +1 +0\n$/);
  expect(await shown('retry checkout changed --force')).toContain('tried again');
  for (const _ of ['first', 'again'])
    expect(await shown('append checkout usual note 1 --idempotency-key k')).toContain('round 0 of "note"');
  expect(await runs.at('changed', limits).result()).toBe('parcel 1');
  await runs.at('late', limits).cancel();
  await expectTroubles(cluster, 0, 1);
  expect(await shown('list checkout --undo-failed')).toMatch(
    /^late\tcancelled\t.*an undo has failed.*refuses\n$/,
  );
  await expect.poll(() => runs.get('usual', limits), patient).toMatchObject({ status: 'waiting' });
}
