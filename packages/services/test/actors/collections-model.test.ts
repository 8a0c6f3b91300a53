// @module-tag slow
/**
 * Collections against a plain map, in a simulated cluster. Each call runs a seeded program and returns all that it has
 * read. The programs are then replayed on the model, in the order in which they took effect.
 */
import { seededRandom } from '@quorate/core';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { type Collection, collection, DurableActors, defineDurableActor } from '../../src/index.ts';
import { storage } from './ways.ts';

type Lines = Collection<number, string>;

const patient = { timeoutMs: 60_000 };
const url = new URL('simulated:room');
const ids = [...'abcdefgh'];

class Model extends Map<number, string> implements Lines {
  range(from = -Infinity, to = Infinity) {
    return [...this]
      .filter(([key]) => key >= from && key < to)
      .sort(([one], [other]) => one - other)
      .values();
  }

  reverseRange(from?: number, to?: number) {
    return [...this.range(from, to)].reverse().values();
  }

  prune({ keep = 0, before }: Parameters<Lines['prune']>[0]): boolean {
    const doomed = [...this.range(undefined, before)].slice(0, Math.max(0, this.size - keep));
    for (const [key] of doomed.slice(0, 1_000)) this.delete(key);
    return doomed.length > 1_000;
  }
}

function runProgram(seed: number, collections: readonly Lines[]): string {
  const random = seededRandom(seed);
  const seen: unknown[] = [];
  const readLater: Iterator<[number, string], undefined>[] = [];
  const take = (range: (typeof readLater)[number]): number | undefined => {
    const [key, value] = range.next().value ?? [];
    seen.push(key, value?.trim(), value?.length);
    return key;
  };
  const bound = () => (random.chance(0.6) ? undefined : random.below(80));
  for (let steps = 1 + random.below(10); steps > 0; steps--) {
    const lines = collections[Number(random.chance(0.2))] as Lines;
    const [key, draw, from, to] = [random.below(80), random.below(100), bound(), bound()];
    const range = () => (draw % 2 ? lines.range(from, to) : lines.reverseRange(from, to));
    if (draw < 30) for (let at = 0; at <= draw; at++) lines.set(key + at, `${seed}`);
    else if (draw < 38) lines.set(key, `${seed}`.padEnd(random.below(6_000)));
    else if (draw < 46) seen.push(lines.delete(key));
    else if (draw < 52) seen.push(lines.get(key)?.trim(), lines.has(key + 1));
    else if (draw < 58) seen.push(lines.size);
    else if (draw < 76) for (let left = draw - 57; left > 0; left--) lines.delete(take(range()) ?? key);
    else if (draw < 86) readLater.push(range());
    else if (draw < 90) for (const one of readLater) take(one);
    else if (draw < 98) seen.push(lines.prune(draw % 2 ? { keep: key } : { before: key }));
    else if (draw < 99) lines.clear();
    else if (key < 16) for (let at = 1; at <= 1_200; at++) lines.set(-at, '');
  }
  for (const one of readLater) for (let left = 20; left > 0; left--) take(one);
  return JSON.stringify(seen);
}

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
      const history: { id: string; program: number; turn: number; seen: string }[] = [];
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
        const models = { one: new Model(), other: new Model() };
        const calls = history.filter((call) => call.id === id).sort((one, other) => one.turn - other.turn);
        for (const [turn, call] of calls.entries())
          expect(call).toEqual({ ...call, turn, seen: runProgram(call.program, Object.values(models)) });
        for (const name of ['one', 'other'] as const) {
          const stored: unknown[] = [];
          for await (const entry of rooms.entries(id, name, patient)) stored.push(entry);
          expect(stored).toEqual([...models[name].range()]);
        }
      }
      expect(process.warnings.join()).toContain('is slow');
    };
    await world.complete('the story', story(), 300_000).finally(() => world.end());
  },
);
