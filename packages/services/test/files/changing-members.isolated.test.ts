// @module-tag slow
/**
 * Files are written under the faults of a seed, while members are added, removed and replaced, while such changes are
 * aborted or time out, and while the app's state machine is upgraded. `SEEDS=1-20` in the environment runs these seeds.
 */
import assert from 'node:assert/strict';
import type { ChangeOptions } from '@quorate/cluster';
import { algorithms } from '@quorate/consensus/algorithm';
import { CodedError } from '@quorate/core';
import type { WorkloadCluster } from '@quorate/simulation';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { first, second } from '../../../simulation/test/journal-versions.ts';
import { Files, serviceStateMachines } from '../../src/index.ts';
import { doesNothing } from '../contract/planting.ts';
import { chaos, patient } from '../contract/test-cluster.ts';
import { blockBytes, contentOf } from './files-cluster.ts';
import { runInSimulation, type SimulationOptions, seedsOr } from './in-simulation.ts';

const names = ['a', 'b', 'c', 'd', 'e', 'f'];
const changes = 4;

/** Any call may fail under faults. What counts is that an acknowledged one holds. */
async function succeeds(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (error instanceof CodedError) return false;
    throw error;
  }
}

/** Every other change is cut short, at a moment between one millisecond and a few seconds after its start. */
async function changeOnce(cluster: WorkloadCluster, isCutShort: boolean): Promise<boolean> {
  const { random } = cluster;
  const afterMs = 3_000 ** random.next();
  const aborting = new AbortController();
  const timer = cluster.clock.after(afterMs, () => aborting.abort());
  const cut: ChangeOptions = random.next() < 0.5 ? { timeoutMs: afterMs } : { signal: aborting.signal };
  const options = isCutShort ? cut : {};
  const left = [...names];
  const members = Array.from({ length: 3 + random.below(2) }, () =>
    left.splice(random.below(left.length), 1),
  ).flat();
  const replaced = cluster.nodes[random.below(cluster.nodes.length)] as string;
  const change =
    random.next() < 0.4 ? cluster.replace(replaced, options) : cluster.reconfigure({ members }, options);
  return succeeds(change).finally(() => timer.cancel());
}

async function upgrade(cluster: WorkloadCluster): Promise<void> {
  cluster.deploy({ stateMachine: second, stateMachines: serviceStateMachines });
  for (const node of cluster.nodes) {
    if (!cluster.nodes.includes(node)) continue;
    // The faults of the seed may keep a node down, or a change that was cut short may remove it meanwhile.
    await Promise.race([succeeds(cluster.faults.restart(node)), cluster.sleep(5_000)]);
  }
}

function play(options: SimulationOptions): Promise<void> {
  return runInSimulation(
    { nodes: 3, stateMachine: first, virtualMsMax: 3_600_000, ...options },
    async (cluster) => {
      const { simulated } = cluster;
      const acknowledged = new Map<string, Buffer>();
      let isOver = false;
      const write = async (replicas: number): Promise<void> => {
        const files = await Files.open(cluster.addClient(), { blockBytes, replicas, ...patient });
        for (let at = 0; !isOver; at++) {
          const path = `/${replicas}/${at}`;
          const content = contentOf(path, 3 * blockBytes);
          const pauseMs = 1_000 ** simulated.random.next();
          async function* slowly(): AsyncGenerator<Uint8Array> {
            yield content.subarray(0, 2 * blockBytes);
            await simulated.sleep(pauseMs);
            yield content.subarray(2 * blockBytes);
          }
          if (await succeeds(files.writeFile(path, slowly(), patient))) acknowledged.set(path, content);
          await simulated.sleep(pauseMs + 5 * acknowledged.size);
        }
      };
      const writing = Promise.all([write(1), write(3)]);
      while (acknowledged.size < 4) await simulated.sleep(100);
      for (let change = 0; change < changes; change++) {
        await changeOnce(simulated, change % 2 === 0);
        if (change === changes / 2) await upgrade(simulated);
      }
      simulated.faults.stop();
      // An interrupted change can leave the groups on different members, and retrying a change completes it.
      for (let attempt = 1; !(await succeeds(simulated.reconfigure({ members: ['b', 'd', 'f'] }))); attempt++)
        assert(attempt < 5, 'the members cannot be changed without faults');
      isOver = true;
      await writing;

      const files = await Files.open(simulated, patient);
      for (const [path, content] of acknowledged) {
        const read = await files
          .readFile(path)
          .catch((error) => assert.fail(`${path} was lost: ${error.message}`));
        assert(read.equals(content), `${path} has other bytes`);
      }
      expect((await files.check()).lacking).toEqual([]);
      const upgraded = simulated.addClient<typeof second>('upgraded');
      await upgraded.propose('after the upgrade', patient);
    },
  );
}

describe.each(oneInCi(algorithms, 1))('%s', (algorithm) => {
  test.each(seedsOr(1))('every acknowledged file can be read, seed %i', (seed) => play({ algorithm, seed }));
  test.each(seedsOr(2))('every acknowledged file can be read after the faults of seed %i', (seed) =>
    play({ algorithm, seed, ...chaos }),
  );
});

test('red when nodes leave without a hand-over', async () => {
  await takeOut([doesNothing('services/src/files/repair/block-hand-over.ts#BlockHandOver#run')]);
  await expect(play({ seed: 1 }).finally(putAllBack)).rejects.toThrow(/was lost/);
});
