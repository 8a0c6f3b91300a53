/** Runs a workload on instances that share a simulated etcd, and checks lease time and the replicas meanwhile. */
import { clockRateRatioMax, type StateMachineDefinition } from '@quorate/consensus';
import { type AnyDefinition, type EngineReplica, etcdLeaseSlackMs } from '@quorate/consensus/internal';
import { messageOf, type Random, seededRandom } from '@quorate/core';
import { runPhase } from '../cluster/run-phase.ts';
import { NodeClock, VirtualTime } from '../cluster/virtual-time.ts';
import { SimulatedEtcd } from '../world/simulated-etcd.ts';
import { type EtcdFaults, noEtcdFaults } from '../world/simulated-store.ts';
import { type InstanceOptions, SimulatedInstance } from './simulated-instance.ts';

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

export class InstancesRun<D extends AnyDefinition = StateMachineDefinition> {
  readonly time = new VirtualTime();
  /** It does not drift, and never pauses. */
  readonly clock = new NodeClock(this.time);
  readonly random: Random;
  readonly etcd: SimulatedEtcd;
  readonly #options: InstancesOptions<D>;
  readonly #instances: SimulatedInstance<D>[] = [];
  /** By group: the highest index applied anywhere, and the limit on lease time, less what the fastest clock has counted. */
  readonly #leaseTimes = new Map<number, { index: number; limitMs: number }>();
  #violation: string | undefined;

  constructor(options: InstancesOptions<D>) {
    this.#options = options;
    this.random = seededRandom(options.seed);
    this.etcd = new SimulatedEtcd(this.time, this.random.fork('etcd'));
    this.etcd.faults = options.faults ?? noEtcdFaults;
  }

  get running(): readonly SimulatedInstance<D>[] {
    return this.#instances.filter(({ stopped }) => !stopped.aborted);
  }

  /** Begins the start of an instance. Calls wait for it. */
  add(options: InstanceOptions<D> = {}): SimulatedInstance<D> {
    const name = `instance-${this.#instances.length + 1}`;
    const random = this.random.fork(name);
    const rate = this.#options.drifts === false ? 1 : rateMax ** (random.below(3) - 1);
    const onOpened = (group: number, replica: EngineReplica): void => this.#watchLeaseTime(group, replica);
    const instance = new SimulatedInstance(
      { name, etcd: this.etcd, random, onOpened },
      { rate, ...this.#options, ...options },
    );
    this.#instances.push(instance);
    return instance;
  }

  /** Like `Cluster.start`. */
  async start(options: InstanceOptions<D> = {}): Promise<SimulatedInstance<D>> {
    const instance = this.add(options);
    await instance.started;
    return instance;
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.after(durationMs, resolve));
  }

  /** @throws if it has not held within a minute */
  async until(holds: () => boolean): Promise<void> {
    for (const untilMs = this.time.nowMs + 60_000; !holds(); await this.sleep(10))
      if (this.time.nowMs > untilMs) throw new Error(`it never held that ${holds}`);
  }

  /** Lets time pass. @throws what did not hold */
  async runUntil(isOver: () => boolean, withinMs: number, otherwise: string): Promise<void> {
    await this.time.settle();
    const check = (): string | undefined => this.#violation ?? this.#failure();
    const describe = (): string =>
      this.running.map(({ name, warnings }) => `${name}: ${warnings.at(-1)}`).join('; ');
    const violation = await runPhase(this.time, { isOver, withinMs, otherwise, check, describe });
    if (violation !== undefined) throw new Error(violation);
  }

  /** Ends all faults, and waits until the running instances have the same states. */
  async finish(): Promise<void> {
    if (this.#options.mayFail === true) return;
    this.etcd.faults = noEtcdFaults;
    this.etcd.isDown = false;
    for (const instance of this.running) {
      instance.store.isCutOff = false;
      instance.resume();
    }
    await this.runUntil(
      () => this.#haveOneState(),
      settleMsMax,
      'the instances did not reach the same state',
    );
  }

  /** The controllers of instances stay registered in this real process until they end. */
  end(): void {
    for (const instance of this.running) instance.kill();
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
  #watchLeaseTime(group: number, { state }: EngineReplica): void {
    const watched = this.#leaseTimes.get(group) ?? { index: 0, limitMs: Number.POSITIVE_INFINITY };
    this.#leaseTimes.set(group, watched);
    const apply = state.apply.bind(state);
    state.apply = (entry) => {
      const applied = apply(entry);
      if (entry.index <= watched.index) return applied;
      const aheadMs = state.leaseTimeMs - rateMax * this.time.nowMs;
      if (aheadMs > watched.limitMs + roundingMs)
        this.#violation ??= `lease time ran ${Math.round(aheadMs - watched.limitMs)} ms beyond its slack in group ${group}`;
      watched.index = entry.index;
      watched.limitMs = Math.min(watched.limitMs, aheadMs + etcdLeaseSlackMs);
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
    const outcome = workload(run);
    let isOver = false;
    void Promise.allSettled([outcome]).then(() => {
      isOver = true;
    });
    await run.runUntil(() => isOver, runMsMax, 'the workload did not end');
    const value = await outcome;
    await run.finish();
    return value;
  } catch (cause) {
    throw new Error(`etcd, seed ${options.seed}, at ${Math.round(run.time.nowMs)} ms: ${messageOf(cause)}`, {
      cause,
    });
  } finally {
    run.end();
  }
}
