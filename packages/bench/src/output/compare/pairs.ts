/** Finds for the runs of one result those of another that had the same conditions. */
import { CodedError } from '@quorate/core';
import { millisecondsIn } from '@quorate/core/internal';
import { groupedBy } from '../../measurement/samples.ts';
import { showDuration } from '../../platform/options.ts';
import { workloadDefault } from '../../workloads/kinds.ts';
import { timeDefaults } from '../../workloads/load-options.ts';
import { showAlgorithm } from '../figures.ts';
import type { StoredResult, StoredRun } from './read-result.ts';

/** Results from before `--warm-up` had this one or 0.7 s, and do not say which. */
const earlierWarmUpSeconds = 1.5;

type Time = keyof typeof timeDefaults;
const times = Object.keys(timeDefaults) as Time[];

/** By the names of the options of `run`. Null: it does not apply, or was not set. */
export type Conditions = Readonly<Record<string, string | number | null>>;

/** Runs under the same conditions. Those that differ only in their seed are repeats too. */
export interface Repeats {
  readonly conditions: Conditions;
  readonly runs: readonly [StoredRun, ...StoredRun[]];
}

export type NamedRepeats = Repeats & { readonly name: string };

export interface Pairing {
  readonly pairs: readonly { readonly name: string; readonly a: Repeats; readonly b: Repeats }[];
  /** The runs without a partner. */
  readonly onlyInA: readonly NamedRepeats[];
  readonly onlyInB: readonly NamedRepeats[];
}

/**
 * If each result has one algorithm only, these are partners, whichever they are. Likewise, if one result has a single
 * accept quorum, it is the partner of each in the other.
 * @throws CodedError `ERR_OPTION_INVALID` if no run has a partner
 */
export function pairRuns(resultA: StoredResult, resultB: StoredResult): Pairing {
  // They part runs only where a result has several: a longer run measures the same thing.
  const parting = times.filter((name) =>
    [resultA, resultB].some(({ runs }) => new Set(runs.map(({ swept }) => swept?.[name])).size > 1),
  );
  const [ofA, ofB] = [repeatsOf(resultA, parting), repeatsOf(resultB, parting)];
  const isOneEach = [ofA, ofB].every((side) => !varyingIn(side).includes('algorithm'));
  const hasOneQuorum = [ofA, ofB].some((side) => !varyingIn(side).includes('accept-quorum'));
  const ignored = { ...(isOneEach && { algorithm: null }), ...(hasOneQuorum && { 'accept-quorum': null }) };
  const keyOf = ({ conditions }: Repeats): string => JSON.stringify({ ...conditions, ...ignored });
  const shown = varyingIn([...ofA, ...ofB]).filter(
    (name) => name !== 'algorithm' && name !== 'accept-quorum',
  );
  const nameOf = ({ conditions, runs }: Repeats, partner?: Repeats): string =>
    [
      [...new Set([runs, partner?.runs ?? runs].map(([run]) => showAlgorithm(run)))].join(' → '),
      ...shown.flatMap((name) => (conditions[name] === null ? [] : `${name} ${conditions[name]}`)),
    ].join(', ');
  const byKey = (side: readonly Repeats[]) =>
    new Map(groupedBy(side, keyOf).map((alike) => [keyOf(alike[0]), alike]));
  const [inA, inB] = [byKey(ofA), byKey(ofB)];
  const pairs = ofA.flatMap((a) => (inB.get(keyOf(a)) ?? []).map((b) => ({ name: nameOf(a, b), a, b })));
  if (pairs.length === 0) {
    const valuesOf = (side: readonly Repeats[], name: string): string =>
      JSON.stringify([...new Set(side.map(({ conditions }) => conditions[name]))].sort());
    const differing = ['algorithm', 'accept-quorum', ...shown].filter(
      (name) => !(name in ignored) && valuesOf(ofA, name) !== valuesOf(ofB, name),
    );
    const why = `no run has a partner: A and B differ in ${differing.join(', ') || 'how they combine their options'}`;
    throw new CodedError('ERR_OPTION_INVALID', why);
  }
  return {
    pairs,
    onlyInA: ofA.filter((one) => !inB.has(keyOf(one))).map((one) => ({ ...one, name: nameOf(one) })),
    onlyInB: ofB.filter((one) => !inA.has(keyOf(one))).map((one) => ({ ...one, name: nameOf(one) })),
  };
}

function repeatsOf({ runs, commandLine }: StoredResult, parting: readonly Time[]): Repeats[] {
  const typed = (name: string) => new RegExp(` --${name}[ =]([\\w.]+)`).exec(commandLine)?.[1];
  // Earlier versions kept `--cas` only in the command line.
  const cas = Number(typed('cas') ?? 0);
  const timeOf = ({ swept }: StoredRun, name: Time): string | null =>
    parting.includes(name)
      ? showDuration(Math.round(millisecondsIn(swept?.[name] ?? typed(name) ?? timeDefaults[name])))
      : null;
  const allOf = (run: StoredRun): Conditions => ({
    ...conditionsOf(run, cas),
    ...Object.fromEntries(times.map((name) => [name, timeOf(run, name)])),
  });
  return groupedBy(runs, (run) => JSON.stringify(allOf(run))).map((repeats) => ({
    conditions: allOf(repeats[0]),
    runs: repeats,
  }));
}

function conditionsOf(run: StoredRun, cas: number): Conditions {
  return {
    algorithm: run.algorithm,
    'accept-quorum': run.acceptQuorum ?? null,
    workload: run.workload ?? workloadDefault,
    // Only a sweep makes the files a condition, so that two results can compare an old file with a new one.
    'state-machine': run.swept?.['state-machine'] ?? null,
    commands: run.swept?.['commands'] ?? null,
    nodes: run.nodes,
    processes: run.processes ?? 1,
    latency: run.linkDelayMs
      ? `${Array.isArray(run.linkDelayMs) ? run.linkDelayMs.join(';') : run.linkDelayMs}ms`
      : null,
    jitter: run.jitterMs ? `${run.jitterMs}ms` : null,
    loss: run.loss || null,
    regions: run.regions?.join('+') ?? null,
    simulated: run.simulated ? 'on' : null,
    sync: run.simulated ? `${run.simulated.syncMs}ms` : null,
    'election-timeout': run.swept?.['election-timeout'] ?? null,
    heartbeat: run.swept?.['heartbeat'] ?? null,
    'hand-over': run.swept?.['hand-over'] ?? null,
    shards: run.shards ?? null,
    replicas: run.replicas ?? null,
    span: run.span ?? null,
    preload: run.preload ?? null,
    storage: run.storage,
    clients: run.clients,
    'clients-at': run.clientsAt?.map(({ at }) => at).join('+') ?? null,
    rate: run.ratePerSecond ?? null,
    payload: run.payloadBytes,
    keys: run.keys ?? null,
    zipf: run.zipf ?? null,
    reads: run.reads ?? null,
    cas: run.compareAndSets ?? cas,
    consistency: run.consistency ?? null,
    spread: run.spread ? 'on' : 'off',
    'warm-up': `${run.warmUpSeconds ?? earlierWarmUpSeconds}s`,
    faults: run.runningCluster
      ? 'those of a running cluster'
      : run.faults.map(({ kind }) => kind).join('+') || 'none',
    history: run.recorded ? 'recorded' : 'not recorded',
  };
}

function varyingIn(all: readonly Repeats[]): string[] {
  const first = all[0]?.conditions ?? {};
  return Object.keys(first).filter((name) => all.some(({ conditions }) => conditions[name] !== first[name]));
}
