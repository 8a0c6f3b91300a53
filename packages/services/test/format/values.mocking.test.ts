// @module-tag slow
/** Every service returns values as what they were, also after all nodes have restarted from their snapshots. */
import assert from 'node:assert';
import { afterEach, describe, expect, test } from 'vitest';
import { both, rule } from '../../../simulation/test/guards/removal.ts';
import { prepare, putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';

const dropsBuffers = rule(
  'services/src/format/value.ts#toStored',
  (toStored) => (value) => toStored(Buffer.isBuffer(value) ? new Uint8Array(value) : value),
);
prepare([dropsBuffers]);
const { simulateCluster } = await import('@quorate/simulation');
const { Kv, Names, serviceStateMachines } = await import('../../src/index.ts');

afterEach(putAllBack);

const patient = { timeoutMs: 30_000 };
const marked = `\ufeff${'id,name\n'.repeat(10)}`;
const values = [
  new Date(1_500),
  -(2n ** 70n),
  Buffer.from('hi'),
  Uint8Array.of(1),
  marked,
  { deep: [new Map([[new Date(0), new Set([Buffer.alloc(300, 1), 1n, marked])]])], nothing: undefined },
];

function storeAndRestart(algorithm: string, shards: number | undefined) {
  const tuning = { snapshotEveryBytes: 1_024 };
  return simulateCluster(
    { algorithm, seed: 1, faults: false, stateMachines: serviceStateMachines, tuning },
    async (cluster) => {
      await using kv = await Kv.open(cluster, { ...patient, ...(shards !== undefined && { shards }) });
      await Promise.all(values.map((value, at) => kv.put(`put/${at}`, value, patient)));
      await kv.transact((t) => {
        for (const [at, value] of values.entries()) t.put(`transact/${at}`, value);
      }, patient);
      await using names = await Names.open(cluster, patient);
      await names.write('/file', values, patient);
      for (const node of cluster.nodes) await cluster.faults.restart(node);

      for (const prefix of ['put/', 'transact/']) {
        const found = [];
        for await (const { value } of kv.list(prefix, patient)) found.push(value);
        assert.deepStrictEqual(found, values);
      }
      assert.deepStrictEqual((await names.read('/file', patient))?.contents, values);
    },
  );
}

describe.each(both)('%s', (algorithm) => {
  test.each([undefined, 3])('values keep their types with %s shards', async (shards) => {
    await storeAndRestart(algorithm, shards);
  });

  test('the run goes red when a Buffer is encoded as plain bytes', async () => {
    await takeOut([dropsBuffers]);
    await expect(storeAndRestart(algorithm, undefined)).rejects.toThrow(/deep-equal/);
  });
});
