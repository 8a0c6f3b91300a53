/** `run --config`: puts a cluster that is already running under load, and touches only keys under a fresh prefix. */
import { randomBytes } from 'node:crypto';
import { connectByConfig } from '@quorate/cli/internal';
import type { Cluster } from '@quorate/cluster';
import { type Clock, CodedError, optionInvalid } from '@quorate/core';
import type { Kv } from '@quorate/services';
import { isLaidOut } from '@quorate/services/internal';
import type { Command } from 'commander';
import { warningsOf } from '../../measurement/load/workload.ts';
import { measureLoad } from '../../measurement/measure-load.ts';
import { observedOutages, outageMin } from '../../measurement/outages.ts';
import type { Swept } from '../../measurement/result.ts';
import { finishOnCtrlC, isInterrupted, undoOnInterrupt, withStarted } from '../../platform/cleanup.ts';
import { printError } from '../../platform/lines.ts';
import { unhurried } from '../../workloads/kind.ts';
import { type KvStore, keyName, kvKind, kvLoad } from '../../workloads/kv.ts';
import { openStore } from '../../workloads/store.ts';
import { callForEach, numbersBelow } from '../../workloads/whole-store.ts';
import { type LoadedCluster, plannedLoop, watchLeaders } from './load-cluster.ts';
import { type RunPlan, settingsOf } from './plan.ts';

const commonPrefix = 'quorate-bench/';

export const runningClusterNotes = `A running cluster:
  --config takes the file of "quorate serve", and runs the workload kv on that
  cluster. It writes only keys under a fresh prefix in quorate-bench/, and
  removes them afterwards. It injects no faults, but reports each outage of at
  least ${outageMin.ms} ms and ${outageMin.medians} times the usual latency. Use --rate to limit the load.
  Ctrl-C ends the load and shows the result; a second one exits without it.
  If the cluster has no store yet, the run creates it with --shards and
  --replicas, which cannot be changed later.`;

/** The other options shape or disturb a cluster that the bench starts. */
const allowedOptions = [
  ...['clients', 'rate', 'duration', 'warm-up', 'payload', 'keys', 'reads', 'cas', 'timeout', 'consistency'],
  ...['shards', 'replicas', 'seed', 'no-verify', 'sweep', 'repeat', 'history', 'report', 'json', 'csv'],
  ...['summary', 'charts', 'zipf'],
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireOnlyLoadOptions(config: string, command: Command, swept: Swept = {}): void {
  for (const option of command.options) {
    const name = option.name();
    const isGiven = command.getOptionValueSource(option.attributeName()) === 'cli' || name in swept;
    if (!isGiven || name === 'config' || allowedOptions.includes(name)) continue;
    if (name === 'workload' && String(command.getOptionValue(name)) === kvKind.name) continue;
    const allowed = `only without --${name}; a running cluster takes --workload kv, --${allowedOptions.join(', --')}`;
    throw optionInvalid('--config', config, allowed);
  }
}

/** @throws CodedError if the file is invalid, or the cluster cannot be reached */
export function loadRunningCluster(
  config: string,
  plan: RunPlan,
  onBegin: (clock: Clock) => void,
): Promise<LoadedCluster> {
  return withStarted(
    connectByConfig(config),
    (cluster) => cluster.stop(),
    (cluster) => loadUnderPrefix(cluster, plan, onBegin),
  );
}

async function loadUnderPrefix(
  cluster: Cluster,
  plan: RunPlan,
  onBegin: (clock: Clock) => void,
): Promise<LoadedCluster> {
  const { clock } = cluster;
  const warnings = warningsOf(cluster);
  const prefix = `${commonPrefix}${randomBytes(8).toString('hex')}/`;
  const hadStore = await isLaidOut(cluster, unhurried);
  const { kv, group } = await openStore(cluster, plan, prefix + keyName(0));
  const shards = (await kv.shards(unhurried)).length;
  const { algorithm, members } = cluster.status();
  const notes = hadStore ? [] : [`the cluster had no store, so this run created it with shards: ${shards}`];
  if (await hasKeys(kv, commonPrefix))
    notes.push(
      `another run is in progress, or was killed and left its keys; once none is running, remove them with: quorate delete --prefix ${commonPrefix}`,
    );
  const keys = new PrefixedKeys(kv, prefix);
  const release = undoOnInterrupt(async () => void (await keys.remove()));
  try {
    const {
      operations: workload,
      errors,
      conclude,
    } = await kvLoad(keys, { ...settingsOf(plan), shards }, { hasOtherWriters: true });
    const leaders = watchLeaders(cluster, group);
    onBegin(clock);
    const load = await measureLoad({
      ...plan,
      clock,
      drive: (meter, signal) => plannedLoop(plan, { workload, meter, clock, signal }),
      onBegin: (_beganMs, _meter, finish) => finishOnCtrlC(finish),
    }).finally(() => finishOnCtrlC(undefined));
    const evidence = await conclude();
    const observed = {
      algorithm,
      nodes: members.length,
      ...(shards > 1 && { shards }),
      faults: observedOutages(load),
      runningCluster: { prefix, keysRemoved: await keys.remove() },
    };
    return {
      load,
      struck: [],
      cost: undefined,
      leaders,
      evidence,
      errors,
      warnings: [...notes, ...warnings],
      observed,
    };
  } finally {
    await keys.remove();
    release();
  }
}

/** The only access that the load has to the store. */
class PrefixedKeys implements KvStore {
  readonly #kv: Kv;
  readonly #prefix: string;
  readonly #writing = new Set<Promise<number>>();
  #removal: Promise<boolean> | undefined;

  constructor(kv: Kv, prefix: string) {
    this.#kv = kv;
    this.#prefix = prefix;
  }

  readonly shardOf = (key: string): number => this.#kv.shardOf(this.#prefix + key);

  readonly get: KvStore['get'] = (key, options) => this.#kv.get(this.#prefix + key, options);

  readonly put: KvStore['put'] = (key, value, options) => {
    // After Ctrl-C, the load goes on while its keys are removed.
    if (isInterrupted()) return new Promise(() => {});
    const write = this.#kv.put(this.#prefix + key, value, options);
    this.#writing.add(write);
    return write.finally(() => this.#writing.delete(write));
  };

  /** Resolves with whether the keys are gone. */
  remove(): Promise<boolean> {
    this.#removal ??= this.#remove();
    return this.#removal;
  }

  async #remove(): Promise<boolean> {
    // An interrupted process may exit before the cluster answers.
    const report = (): void =>
      printError(`keys may be left; remove them with: quorate delete --prefix ${this.#prefix}`);
    process.once('exit', report);
    await Promise.allSettled(this.#writing);
    try {
      await removeKeys(this.#kv, this.#prefix);
    } catch (error) {
      if (error instanceof CodedError) return false;
      throw error;
    }
    process.off('exit', report);
    return true;
  }
}

/** Unlike `count`, this also works while version 1 of the services is in force. */
async function hasKeys(kv: Kv, prefix: string): Promise<boolean> {
  for await (const _ of kv.list(prefix, unhurried)) return true;
  return false;
}

/** Unlike `deletePrefix`, this also works while version 1 of the services is in force. */
async function removeKeys(kv: Kv, prefix: string): Promise<void> {
  const keys: string[] = [];
  for await (const { key } of kv.list(prefix)) keys.push(key);
  await callForEach(numbersBelow(keys.length), (at) => kv.delete(keys[at] as string));
}
