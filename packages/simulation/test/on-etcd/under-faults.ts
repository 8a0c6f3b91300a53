/** Instances write to a ledger and read it while etcd, their links and their processes fail. */
import assert from 'node:assert/strict';
import { noEtcdFaults, usualEtcdFaults } from '../../src/world/simulated-store.ts';
import type { SimulatedInstance } from '../instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import { keys, type Ledger, ledgerWith, patient, read, snapshotsIn, tuning } from './ledger.ts';

const stateMachine = ledgerWith({ isTimed: true });
const durationMs = 40_000;

/** What a run has been through, so that a test can tell that it was not too calm. */
export interface Experience {
  readonly acknowledged: number;
  /** Commands that are in more than one record. */
  readonly repeated: number;
  readonly snapshots: number;
}

class Calls {
  readonly acknowledged = new Map<string, number>();
  readonly rejected: string[] = [];
  isOver = false;
  #sent = 0;
  #highest = 0;

  async run(run: InstancesRun<Ledger>, instance: SimulatedInstance<Ledger>): Promise<void> {
    const { group, clock } = instance;
    while (!this.isOver) {
      const id = `<${++this.#sent}>`;
      const timeoutMs = run.random.chance(0.2) ? 500 : patient.timeoutMs;
      await group.propose(id, { timeoutMs }).then(
        (number) => {
          this.acknowledged.set(id, number);
          this.#highest = Math.max(this.#highest, number);
        },
        ({ code }: { code: string }) => code === 'ERR_OUTCOME_UNKNOWN' || this.rejected.push(id),
      );
      await new Promise<void>((resolve) => clock.after(run.random.below(300), resolve));
      const least = this.#highest;
      const consistency = run.random.chance(0.5) ? 'lease' : 'linearizable';
      const { length } = await group.query(null, { ...patient, consistency });
      assert(length >= least, `a stale read: ${length} ids after number ${least} was acknowledged`);
    }
  }

  check(ids: readonly string[]): void {
    assert.equal(new Set(ids).size, ids.length, 'a command was applied twice');
    for (const [id, number] of this.acknowledged)
      assert.equal(ids[number - 1], id, 'an acknowledged command was lost');
    for (const id of this.rejected) assert(!ids.includes(id), 'a rejected command took effect');
  }
}

export function runUnderFaults(seed: number): Promise<Experience> {
  return simulateInstances({ seed, stateMachine, tuning, faults: usualEtcdFaults }, async (run) => {
    const calls = new Calls();
    const recorded: string[] = [];
    let snapshots = 0;
    run.etcd.listeners.add((change) => {
      for (const { key, value } of change) {
        if (key === keys.snapshot) snapshots += 1;
        if (key.startsWith(keys.log))
          recorded.push(...(Buffer.from(value).toString('latin1').match(/<\d+>/g) ?? []));
      }
    });
    let fail = (_: unknown): void => undefined;
    const failed = new Promise<never>((_, reject) => {
      fail = reject;
    });
    const add = (): void => {
      const instance = run.add();
      const work = () => Promise.all([calls.run(run, instance), calls.run(run, instance)]);
      instance.started.then(work).catch((error) => error.code === 'ERR_ABORTED' || fail(error));
    };
    for (let count = 0; count < 3; count++) add();
    await Promise.race([failed, strikeOften(run, add)]);
    calls.isOver = true;
    run.etcd.faults = noEtcdFaults;
    // Requests that were delayed can still take effect.
    await Promise.race([failed, run.sleep(10_000)]);
    calls.check(await read(await run.start()));
    assert.equal(snapshotsIn(run).length, 2);
    return {
      acknowledged: calls.acknowledged.size,
      repeated: recorded.length - new Set(recorded).size,
      snapshots,
    };
  });
}

async function strikeOften(run: InstancesRun<Ledger>, add: () => void): Promise<void> {
  const { random, etcd, time } = run;
  while (time.nowMs < durationMs) {
    await run.sleep(random.below(3_000));
    const instance = run.running[random.below(run.running.length)] as SimulatedInstance<Ledger>;
    const { store = { isCutOff: false } } = instance.process;
    const later = (run: () => void): unknown => time.after(random.below(6_000), run);
    const strikes = [
      () => {
        instance.kill();
        add();
      },
      () => {
        instance.pause();
        later(() => instance.resume());
      },
      () => {
        store.isCutOff = true;
        later(() => Object.assign(store, { isCutOff: false }));
      },
      () => {
        etcd.isDown = true;
        time.after(random.below(1_500), () => Object.assign(etcd, { isDown: false }));
      },
      () => void instance.started.then(() => instance.clock.whenRunning(() => void instance.restartThread())),
    ];
    strikes[random.below(strikes.length)]?.();
  }
}
