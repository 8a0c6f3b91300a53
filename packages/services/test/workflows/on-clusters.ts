/** Runs the contract of workflows on real members or instances. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { workflowActorUrl } from '@quorate/services';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { contract, patient, Shop } from './contract.ts';

/** Gives the options of each member or instance of a new cluster. */
type Deploy = () => Promise<ClusterOptions[]>;

/** @param first the variant that the first turn of CI runs, so that the ways to run can differ in each turn */
export function testWorkflows(deploy: Deploy, first = 0): void {
  describe.each(oneInCi([false, true], first))('with eager: %s', (isEager) => testContract(deploy, isEager));
}

/** The cases mostly wait, so they run side by side. */
function testContract(deploy: Deploy, isEager: boolean): void {
  const cases = Object.entries(contract);
  const names = ['parcel', ...cases.map((_, at) => `order-${at}`)];
  const stateMachines = {
    stock: new URL('./stock.mjs', import.meta.url),
    ...Object.fromEntries(names.map((name) => [name, workflowActorUrl])),
  };
  const clusters: Cluster[] = [];

  beforeAll(async () => {
    const common = { stateMachines, startTimeoutMs: patient.timeoutMs };
    await Promise.all(
      (await deploy()).map(async (own) => clusters.push(await Cluster.start({ ...own, ...common }))),
    );
    await Promise.all(clusters.map((cluster) => cluster.ready(patient)));
  });
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  for (const [at, [name, play]] of cases.entries())
    test.concurrent(name, async () => {
      const { default: actor } = await import(workflowActorUrl.href);
      await using shop = new Shop(clusters, `order-${at}`, actor, isEager);
      await play(shop);
    });
}
