/** Runs a workload on instances that share a simulated store, and checks lease time and the replicas meanwhile. */

import { storeLeaseSlackMs } from '@quorate/cluster/format/on-store';
import type { StoreReplica } from '@quorate/cluster/store/node/store-replica';
import { clockRateRatioMax, type StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/state-machine';
import { messageOf } from '@quorate/core';
import { NodeClock } from '../../src/cluster/virtual-time.ts';
import { type EtcdFaults, noEtcdFaults } from '../../src/world/simulated-store.ts';
import { World } from '../../src/world/world.ts';
import { type InstanceOptions, SimulatedInstance } from './instance.ts';

/** The options that every instance has unless `start` overrides them, and those of the run. */
export interface InstancesOptions<D extends AnyDefinition> extends InstanceOptions<D> {
  readonly seed: number;
  /** Default: none. */
  readonly faults?: EtcdFaults;
  /** Whether clocks run at different rates, up to the ratio that leases allow for. Default true. */
  readonly drifts?: boolean;
  /** Whether replicas may stop with an error or end up different. Default false. */
  readonly mayFail?: boolean;
}

const runMsMax = 900_000;
const settleMsMax = 30_000;
const rateMax = Math.sqrt(clockRateRatioMax);
/** Stamps are whole milliseconds. */
const roundingMs = 1;

export class InstancesRun<D extends AnyDefinition = StateMachineDefinition> extends World {
  /** It does not drift, and never pauses. */
  readonly clock = new NodeClock(this.time);
  readonly #options: InstancesOptions<D>;
  readonly #instances: SimulatedInstance<D>[] = [];
  /** By group: the highest index applied anywhere, and the limit on lease time, less what the fastest clock has counted. */
  readonly #leaseTimes = new Map<number, { index: number; limitMs: number }>();

  constructor(options: InstancesOptions<D>) {
    super(options);
    this.#options = options;
    this.check = () => this.#failure();
    this.describe = () => this.running.map(({ name, warnings }) => `${name}: ${warnings.at(-1)}`).join('; ');
    this.etcd.faults = options.faults ?? noEtcdFaults;
  }

  get running(): readonly SimulatedInstance<D>[] {
    return this.#instances.filter(({ process }) => process.isActive);
  }

  /** Begins the start of an instance. Calls wait for it. */
  add(options: InstanceOptions<D> = {}): SimulatedInstance<D> {
    const name = `instance-${this.#instances.length + 1}`;
    const random = this.random.fork(name);
    const rate = this.#options.drifts === false ? 1 : rateMax ** (random.below(3) - 1);
    const onEtcdReplica = (group: number, replica: StoreReplica): void =>
      this.#watchLeaseTime(group, replica);
    const instance = new SimulatedInstance(this.machine(name), {
      rate,
      ...this.#options,
      ...options,
      onEtcdReplica,
    });
    this.#instances.push(instance);
    return instance;
  }

  /** Like `Cluster.start`. */
  async start(options: InstanceOptions<D> = {}): Promise<SimulatedInstance<D>> {
    const instance = this.add(options);
    await instance.started;
    return instance;
  }

  /** @throws if it has not held within a minute */
  async until(holds: () => boolean): Promise<void> {
    for (const untilMs = this.time.nowMs + 60_000; !holds(); await this.sleep(10))
      if (this.time.nowMs > untilMs) throw new Error(`it never held that ${holds}`);
  }

  /** Ends all faults, and waits until the running instances have the same states. */
  async finish(): Promise<void> {
    if (this.#options.mayFail === true) return;
    this.etcd.faults = noEtcdFaults;
    this.etcd.isDown = false;
    for (const instance of this.running) {
      if (instance.process.store !== undefined) instance.store.isCutOff = false;
      instance.resume();
    }
    await this.runUntil(
      () => this.#haveOneState(),
      'the instances did not reach the same state',
      settleMsMax,
    );
  }

  #failure(): string | undefined {
    if (this.#options.mayFail === true) return undefined;
    const failed = this.#instances.find(({ failures }) => failures.length > 0);
    return failed && `${failed.name} stopped with ${failed.failures[0]}`;
  }

  #haveOneState(): boolean {
    const hashes = new Map<number, string>();
    for (const { replicas } of this.running) {
      const listed = Array.from(replicas.get(0)?.state.catalog.entries() ?? [], ({ number }) => number);
      for (const [group, replica] of replicas) {
        if (group !== 0 && !listed.includes(group)) continue;
        if (replica.status().role !== 'leader') return false;
        const hash = replica.state.stateHash();
        if (hash !== (hashes.get(group) ?? hash)) return false;
        hashes.set(group, hash);
      }
    }
    return true;
  }

  /** After any entry, lease time grows by no more than the slack and what the fastest clock counts. */
  #watchLeaseTime(group: number, { state }: StoreReplica): void {
    const watched = this.#leaseTimes.get(group) ?? { index: 0, limitMs: Number.POSITIVE_INFINITY };
    this.#leaseTimes.set(group, watched);
    const apply = state.apply.bind(state);
    state.apply = (entry) => {
      const applied = apply(entry);
      if (entry.index <= watched.index) return applied;
      const aheadMs = state.leaseTimeMs - rateMax * this.time.nowMs;
      if (aheadMs > watched.limitMs + roundingMs)
        this.violated(
          `lease time ran ${Math.round(aheadMs - watched.limitMs)} ms beyond its slack in group ${group}`,
        );
      watched.index = entry.index;
      watched.limitMs = Math.min(watched.limitMs, aheadMs + storeLeaseSlackMs);
      return applied;
    };
  }
}

/** @throws what did not hold, with the seed and the time */
export async function simulateInstances<Value, D extends AnyDefinition = StateMachineDefinition>(
  options: InstancesOptions<D>,
  workload: (run: InstancesRun<D>) => Promise<Value>,
): Promise<Value> {
  const run = new InstancesRun(options);
  try {
    const value = await run.complete('the workload', workload(run), runMsMax);
    await run.finish();
    return value;
  } catch (cause) {
    throw new Error(
      `${options.engine ?? 'etcd'}, seed ${options.seed}, at ${Math.round(run.time.nowMs)} ms: ${messageOf(cause)}`,
      {
        cause,
      },
    );
  } finally {
    run.end();
  }
}
