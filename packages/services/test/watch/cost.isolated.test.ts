// @module-tag slow
// @module-tag nightly
/** Watches cost what they deliver. Each check is also run with a planted bug, which has to turn it red. */
import { algorithms } from '@quorate/consensus/algorithm';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { commandKind } from '../../src/format/message.ts';
import { Kv, serviceStateMachines, servicesGroupName } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';
import { next, range } from '../contract/steps.ts';
import { intercepted, keyIn } from '../intercept.ts';

type Check = (cluster: WorkloadCluster) => Promise<void>;

const history = 'services/src/state/history.ts#History';
const patient = { timeoutMs: 30_000 };
const tuning = { snapshotEveryBytes: 2 ** 28, segmentBytes: 2 ** 24 };

async function run(check: Check, options: object, planted: readonly Removal[] = []): Promise<void> {
  await takeOut(planted);
  await simulateCluster(
    { seed: 1, faults: false, stateMachines: serviceStateMachines, tuning, ...options },
    check,
  ).finally(putAllBack);
}

/** @param keysAtOnce with many, the answer about the progress cannot list them */
const idleWatches =
  (layout: { shards?: number }, keysAtOnce = 1): Check =>
  async (cluster) => {
    const kv = await Kv.open(cluster, { ...layout, ...patient });
    const name =
      layout.shards === undefined ? servicesGroupName : `${servicesGroupName}-${kv.shardOf('{tag}')}`;
    const group = await cluster.openGroup(name, { stateMachine: servicesGroupName });
    await group.propose([commandKind.limitHistory, { changesMax: 16 * keysAtOnce, bytesMax: 2 ** 20 }]);
    await kv.count('');
    let queries = 0;
    const watcher = await Kv.open(intercepted(cluster.addClient('watcher'), () => void queries++));
    const keys = range(20).map((at) => `{tag}/quiet/${at}/`);
    const watches = keys.map((key, at) => watcher.watch(key, { exact: at % 2 === 0 }));
    await cluster.sleep(500);
    queries = 0;
    for (const _ of range(24)) {
      await kv.transact((t) => range(keysAtOnce).map((at) => t.put(`{tag}/busy/${at}`, 1)));
      await cluster.sleep(10);
    }
    if (keysAtOnce === 1) expect(queries, 'idle watches were answered').toBeLessThan(keys.length);
    await cluster.faults.kill(await cluster.leader(name));
    for (const [at, watch] of watches.slice(0, 2).entries()) {
      await kv.put(keys[at] as string, 1, patient);
      expect((await next(watch)).key).toBe(keys[at]);
    }
  };

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  test.each([{}, { shards: 2 }])(
    'idle watches keep up with the history without queries of their own, %o',
    (layout) => run(idleWatches(layout), { algorithm }),
  );
});

test('idle watches keep up with more keys than are worth listing', () => run(idleWatches({}, 400), {}));

test('red when the progress answers each watch', () => {
  const wakesAll = method(`${history}#changesOf`, (changesOf) => (self, selector, position, bytesMax) => {
    const answer = changesOf.call(self, selector, position, bytesMax);
    answer.topics?.push('progress/kv');
    return answer;
  });
  return expect(run(idleWatches({}), {}, [wakesAll])).rejects.toThrow('idle watches were answered');
});

test('red when idle watches are not advanced', () => {
  const alone = method('services/src/watch/shared-progress.ts#SharedProgress#add', () => () => undefined);
  return expect(run(idleWatches({}), {}, [alone])).rejects.toThrow('too far behind');
});

describe('read-ahead', () => {
  const shards = 24;
  const value = new Uint8Array(700_000);
  let received = 0;
  const countsValues = ['waitFor', 'waitTogether'].map((name) =>
    method(`services/src/client/service-group.ts#ServiceGroup#${name}`, (wait) => async (self, ...given) => {
      const answer = await wait.call(self, ...given);
      const fields: unknown[] = answer?.rows?.flat() ?? answer ?? [];
      received += fields.filter((field) => field instanceof Uint8Array).length;
      return answer;
    }),
  );
  const slowConsumer: Check = async (cluster) => {
    const kv = await Kv.open(cluster, { shards, replicas: 1, ...patient });
    const keys = range(shards).map((shard) => keyIn(kv, shard));
    await kv.count('', patient);
    for (const initial of [false, true]) {
      received = 0;
      await using watch = kv.watch('', { initial });
      if (!initial) await Promise.all(keys.map((key) => kv.put(key, value, patient)));
      await cluster.sleep(200);
      expect(received, `it has read too far ahead, initial: ${initial}`).toBeLessThanOrEqual(10);
      const changes = await take(watch, shards);
      expect(changes.map(({ key }) => key).sort()).toEqual(keys.toSorted());
      expect(changes.every((change) => (change.value as Uint8Array).length === value.length)).toBe(true);
    }
  };

  test.each(oneInCi(algorithms))(
    '%s: it does not grow with the shards, and every value arrives',
    (algorithm) => run(slowConsumer, { algorithm, nodes: 1 }, countsValues),
  );

  test('red when each shard sends a full page', () => {
    const fullPages = method(
      `${history}#changesOf`,
      (changesOf) => (self, selector, position) => changesOf.call(self, selector, position, null),
    );
    return expect(run(slowConsumer, { nodes: 1 }, [...countsValues, fullPages])).rejects.toThrow(
      'too far ahead',
    );
  });
});
