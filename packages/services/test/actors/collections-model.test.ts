// @module-tag slow
/**
 * Collections against a plain map, in a simulated cluster. Each call runs a seeded program and returns all that it has
 * read. The programs are then replayed on the model, in the order in which they took effect.
 */
import { seededRandom } from '@quorate/core';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { collection, DurableActors, defineDurableActor } from '../../src/index.ts';
import { type ProgramRun, replay } from './collection-model.ts';
import { runProgram } from './collection-program.mjs';
import { storage } from './ways.ts';

const patient = { timeoutMs: 60_000 };
const url = new URL('simulated:room');
const ids = [...'abcdefgh'];

test.for([
  [1, 'raft'],
  [2, 'multi-paxos'],
] as const)(
  'collections agree with a map through slow turns, eviction and failovers: seed %i, %s',
  async ([seed, algorithm]) => {
    const world = new World({ seed });
    // The states alone are larger, so actors and pages keep leaving the memory.
    world.cacheBytes = 16_384;
    const random = seededRandom(seed);
    const room = defineDurableActor({
      state: { turns: 0, pad: 'p'.repeat(3_000) },
      collections: { one: collection<number, string>(), other: collection<number, string>() },
      methods: {
        run({ state, collections: { one, other } }, program: number, ms: number, fails: boolean) {
          world.spend(ms);
          const seen = runProgram(program, [one, other]);
          if (fails) throw new Error('changed its mind');
          return { turn: state.turns++, seen };
        },
      },
    });
    const story = async (): Promise<void> => {
      const process = world.machine('a').spawn({ modules: { [url.href]: room } });
      const cluster = await process.start({
        storage,
        algorithm,
        snapshotEveryBytes: 131_072,
        stateMachines: { room: url },
      });
      const rooms = await DurableActors.open(cluster, 'room', room, patient);
      const group = await cluster.openGroup('room', { stateMachine: 'room' });
      const history: ProgramRun[] = [];
      const keepCalling = async (): Promise<void> => {
        while (history.length < 500) {
          const id = ids[random.chance(0.5) ? 0 : random.below(ids.length)] as string;
          const [program, fails] = [random.below(2 ** 30), random.chance(0.1)];
          const running = rooms.at(id, patient).run(program, random.chance(0.02) ? 120 : 0, fails);
          if (fails) await expect(running).rejects.toThrow('changed its mind');
          else history.push({ id, program, ...(await running) });
          // The calls are staggered, so that an entry is prepared while earlier ones are in flight.
          await world.sleep(random.below(3));
        }
      };
      const killLeaders = async (): Promise<void> => {
        for (const count of [100, 200, 300]) {
          while (history.length < count) await world.sleep(2);
          const leader = (await group.status()).leader ?? expect.unreachable();
          await cluster.faults.kill(leader);
          await cluster.faults.restart(leader);
        }
      };
      await Promise.all([killLeaders(), ...Array.from({ length: 12 }, keepCalling)]);
      for (const id of ids) {
        const expected = replay(history, id);
        for (const name of ['one', 'other'] as const) {
          const stored: unknown[] = [];
          for await (const entry of rooms.entries(id, name, patient)) stored.push(entry);
          expect(stored).toEqual(expected[name]);
        }
      }
      expect(process.warnings.join()).toContain('is slow');
    };
    await world.complete('the story', story(), 300_000).finally(() => world.end());
  },
);
