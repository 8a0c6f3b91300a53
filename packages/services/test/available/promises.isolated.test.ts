// @module-tag slow
/** The promises in simulation, each red under its planted bug. `SEEDS=100` in the environment runs so many seeds. */
import { algorithms } from '@quorate/consensus/algorithm';
import { describe, expect, onTestFinished, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { neverWritten, putOf } from '../../src/available/key-state.ts';
import { chaos } from '../contract/test-cluster.ts';
import { simulated } from './in-simulation.ts';
import { promises, valuesAt } from './promises.ts';

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 1) }, (_, at) => at + 1);

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  for (const [name, run] of Object.entries(promises))
    test.each(seeds)(`${name}, seed %i`, async (seed) => {
      await simulated(run, { algorithm, seed, faults: [], calm: ['weather'] });
    });

  test.each(seeds)(
    'under the faults of seed %i, exactly the values that nobody replaced remain',
    async (seed) => {
      // Without the end of a thread, which may take an acknowledged write with it.
      const faults = chaos.faults.filter((kind) => !/crash|kill|hunt/.test(kind));
      const long = { timeoutMs: 120_000 };
      await simulated(
        async ({ cluster, available }) => {
          const { random } = cluster;
          const remaining = new Map(['x', 'y', 'z'].map((key) => [key, new Set<string>()]));
          const work = async (key: string, values: Set<string>, worker: number) => {
            for (let step = 0; step < 25; step++) {
              const anyNode = () => (random.chance(0.5) ? undefined : cluster.nodes[random.below(3)]);
              const read = random.chance(0.8)
                ? await available.get<string>(key, { node: anyNode(), ...long })
                : undefined;
              await cluster.sleep(random.below(400));
              for (const value of read?.values ?? []) values.delete(value);
              const options = { node: anyNode(), version: read?.version, ...long };
              if (read !== undefined && random.chance(0.2)) await available.delete(key, options);
              else {
                values.add(`${worker}.${step}`);
                await available.put(key, `${worker}.${step}`, options);
              }
            }
          };
          await Promise.all(
            [...remaining].flatMap(([key, values]) => [1, 2, 3].map((at) => work(key, values, at))),
          );
          cluster.faults.stop();
          await available.sync(long);
          for (const [key, values] of remaining)
            for (const found of await valuesAt(available, key))
              expect(found.sort()).toEqual([...values].sort());
        },
        { algorithm, seed, faults },
      );
    },
  );
});

const folder = 'services/src/available';
const receive = `${folder}/actor.ts#AvailableNode#receive`;
let attempts = 0;

const plantedBugs: Record<string, [promise: keyof typeof promises, plant: Removal, red: RegExp]> = {
  'the newest clock wins silently': [
    'both sides write, and both values remain',
    method(
      `${folder}/hash-tree.ts#HashTree#set`,
      (set) =>
        (self, key, [seen, siblings, unconfirmed]) =>
          set.call(self, key, [seen, siblings.slice(0, 1), unconfirmed]),
    ),
    /values of rivals: expected \[ '\w+' \] to deeply equal \[ 'book', 'pen' \]/,
  ],
  'changes are sent once only': [
    'all nodes are equal within 5 s of healing',
    method(
      receive,
      (sound) => (self, request, from) =>
        request[0] === 'branches' ? null : sound.call(self, request, from),
    ),
    /keys that differ: expected 300/,
  ],
  'the version is ignored': [
    'a value that was read and replaced stays gone',
    method(
      `${folder}/available-kv.ts#AvailableKv#put`,
      (put) => (self, key, value, options) => put.call(self, key, value, { ...options, version: undefined }),
    ),
    /values of replaced: expected \[ 'new', 'old', 'unread' \]/,
  ],
  'there is no tombstone': [
    'a delete does not come back, and spares a value that it has not seen',
    method(`${folder}/hash-tree.ts#HashTree#stateOf`, (stateOf) => (self, key) => {
      const state = stateOf.call(self, key);
      return state[1].length === 0 ? neverWritten : state;
    }),
    /values of deleted: expected \[ 'old' \]/,
  ],
  'the counter restarts at 0 under the old name': [
    'a restarted node uses no old dot, and gets everything back',
    method(`${folder}/writer.ts#Writer#name`, () => () => 'a'),
    /values of restart: expected \[ 'after' \]/,
  ],
  "the minority's leader serves reads": [
    'in the minority Kv refuses, and AvailableKv answers',
    method(
      'consensus/src/replica/reads.ts#Reads#read',
      (read) => (self, asker, message) =>
        read.call(
          self,
          asker,
          message.consistency === 'linearizable' ? { ...message, consistency: 'eventual' } : message,
        ),
    ),
    /the read in the minority: expected 'fulfilled' to be 'rejected'/,
  ],
  'each attempt of a put gets a dot': [
    'a put whose answer is lost goes to another node, and is one value',
    method(receive, (sound) => (self, request, from) => {
      if (request[0] !== 'write') return sound.call(self, request, from);
      const [, key, [seen, [[, timeMs, value]]]] = request;
      return sound.call(
        self,
        ['write', key, putOf(seen, [['attempt', ++attempts], timeMs, value]), true],
        from,
      );
    }),
    /values of retried: expected \[ 'next', 'once' \]/,
  ],
};

for (const [bug, [promise, plant, red]] of Object.entries(plantedBugs))
  test.each(oneInCi(algorithms))(`%s: red when ${bug}`, async (algorithm) => {
    onTestFinished(putAllBack);
    await takeOut([plant]);
    await expect(simulated(promises[promise], { algorithm }).then(() => 'green')).rejects.toThrow(red);
  });
