/** Instances take tokens while their PostgreSQL restarts, fails over and loses commits. */
import assert from 'node:assert/strict';
import { defineStateMachine } from '@quorate/consensus';
import type { SimulatedInstance } from '../instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import { patient, tuning } from '../on-etcd/ledger.ts';

/** The token of a command is its position, as that of a lock follows from it. */
export const tokens = defineStateMachine<string, null, number, readonly string[]>({ version: 1 }, () => {
  let ids: string[] = [];
  return {
    apply(id, { position }) {
      ids.push(id);
      return position;
    },
    query: () => ids,
    digest: () => `${ids.length} ${ids.at(-1)}`,
    snapshot: () => ids,
    restore(saved) {
      ids = saved as string[];
    },
  };
});

type Instance = SimulatedInstance<typeof tokens>;

const rounds = 3;

class Fleet {
  readonly #run: InstancesRun<typeof tokens>;
  /** The acknowledged commands that no loss may have taken. */
  readonly #kept = new Set<string>();
  readonly #issued = new Set<number>();
  #sent = 0;
  #highest = 0;

  constructor(run: InstancesRun<typeof tokens>) {
    this.#run = run;
  }

  get breaks(): number {
    return this.#run.postgres.data.standing?.breaks.length ?? 0;
  }

  /** @returns whether the command was acknowledged, and not stopped by a break */
  async take(instance: Instance, isKept = true): Promise<boolean> {
    const [id, least] = [`${++this.#sent}`, this.#highest];
    const token = await instance.started
      .then((cluster) => cluster.propose(id, patient))
      .catch((error) => {
        if (!/Start this process again/.test(error.message)) throw error;
      });
    if (token === undefined) return false;
    assert(token > least && !this.#issued.has(token), `token ${token} was issued after ${least}, or twice`);
    this.#issued.add(token);
    this.#highest = Math.max(this.#highest, token);
    if (isKept) this.#kept.add(id);
    return true;
  }

  /** Each instance takes a few tokens. One that has stopped is replaced, as by a liveness check. */
  async work(): Promise<void> {
    const run = this.#run;
    while (run.running.length < 3) run.add();
    const wereServed = await Promise.all(
      run.running.map(async (instance) => {
        for (let left = run.random.below(4); left >= 0; left--) {
          if (await this.take(instance)) continue;
          instance.kill();
          return false;
        }
        return true;
      }),
    );
    if (wereServed.includes(false)) await this.work();
  }

  async check(): Promise<void> {
    const [first, ...others] = await Promise.all(
      this.#run.running.map(({ group }) => group.query(null, patient)),
    );
    for (const other of others) assert.deepEqual(other, first, 'two instances differ');
    assert.equal(new Set(first).size, first?.length, 'a command was applied twice');
    for (const id of this.#kept) assert(first?.includes(id), 'an acknowledged command was lost');
  }
}

/** @returns the number of breaks */
export function runUnderLosses(seed: number): Promise<number> {
  return simulateInstances(
    { seed, engine: 'postgres', stateMachine: tokens, tuning, mayFail: true },
    async (run) => {
      const fleet = new Fleet(run);
      run.postgres.resetChance = 0.01;
      await fleet.work();
      for (let round = 0; round < rounds; round++) {
        const before = fleet.breaks;
        const loses = run.random.chance(0.7);
        await (loses ? loseCommits(run, fleet) : loseNothing(run, fleet));
        await fleet.work();
        await fleet.check();
        assert.equal(
          fleet.breaks > before,
          loses,
          loses ? 'a loss was not noticed' : 'a break without a loss',
        );
      }
      return fleet.breaks;
    },
  );
}

async function loseNothing(
  { postgres, random, time }: InstancesRun<typeof tokens>,
  fleet: Fleet,
): Promise<void> {
  const strike = new Promise<void>((resolve) =>
    time.after(random.below(30), () =>
      resolve(random.chance(0.5) ? postgres.restart() : postgres.failOver()),
    ),
  );
  await Promise.all([strike, fleet.work()]);
}

/** It stays within the guarantee: a witness of the loss comes back within 10 s, unless no instance does. */
async function loseCommits(run: InstancesRun<typeof tokens>, fleet: Fleet): Promise<void> {
  const { postgres, random, time } = run;
  const [witness, ...others] = run.running as [Instance, ...Instance[]];
  const standby = postgres.data.save();
  if (random.chance(0.7)) for (const { process } of others) postgres.refused.add(process.name);
  for (let left = random.below(20); left >= 0; left--) await fleet.take(witness, false);
  postgres.refused.add(witness.process.name);
  const fate = random.below(4);
  if (fate === 0) for (const instance of run.running) instance.kill();
  if (fate === 1) await witness.restartThread();
  if (fate === 2) for (const instance of others) instance.kill();
  // A disk image keeps its timeline, so there is no pause, and only an instance that is the first to return can tell.
  if (fate === 2 && random.chance(0.5)) {
    postgres.restart(standby);
    postgres.refused.clear();
    await fleet.take(witness);
    return;
  }
  postgres.failOver(standby);
  postgres.refused.clear();
  postgres.refused.add(witness.process.name);
  time.after(random.below(5_000), () => postgres.refused.delete(witness.process.name));
  if (random.chance(0.5)) run.add();
}
