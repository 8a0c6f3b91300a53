/**
 * Plans a bench: from its options to the single runs.
 */

import { algorithmName } from '../algorithm-names.ts';
import type { Fault } from '../faults/faults.ts';
import { warmUpMsDefault } from '../measurement/measure-load.ts';
import type { Layout, StorageKind, Swept, Variant } from '../result.ts';
import type { WorkloadSettings } from '../workloads/kind.ts';
import { workloadDefault, workloadNamed } from '../workloads/kinds.ts';
import { type LayoutChoices, layoutsOf } from '../workloads/layout.ts';
import { listOptions } from './sweep.ts';

/** The settings that all runs of a benchmark share. */
export interface RunConditions
  extends Omit<WorkloadSettings, 'isRecorded' | 'measuresOutages' | keyof Layout>,
    Variant {
  readonly nodes: number;
  /** 1, or as many as `nodes`: then each member is a process of its own, and the bench is a client. Default: 1. */
  readonly processes?: number | undefined;
  readonly storage: StorageKind;
  /** Operations to start per second, whether or not earlier ones have completed; `undefined` for a closed loop. */
  readonly ratePerSecond: number | undefined;
  /** The duration of each run, excluding warm-up. */
  readonly durationMs: number;
  /** The time under load before measuring. Default: 1,500. */
  readonly warmUpMs?: number;
  readonly faults: readonly Fault[];
  readonly verify: boolean;
}

/** Options of {@link measureRuns}: the parsed options of `quorate-bench run`. */
export interface RunOptions extends RunConditions, LayoutChoices {
  /** `raft`, `multi-paxos`, or the path or `file:` URL of a protocol's module. */
  readonly algorithms: readonly string[];
  /** The workloads, with one run for each. Default: only `register`. */
  readonly workloads?: readonly string[];
  /** Numbers of operations in flight, with one run for each. In an open loop, each is an upper limit. */
  readonly clients: readonly number[];
  /** The file to write the history to. With several runs, each run's name is inserted before the extension. */
  readonly historyFile: string | undefined;
  /** Whether to measure the machine's limit as well. */
  readonly limit: boolean;
}

/** One run: an algorithm under one load. */
export interface RunPlan extends RunConditions, Layout {
  readonly algorithm: string;
  readonly workload: string;
  readonly clients: number;
  readonly warmUpMs: number;
  readonly historyFile: string | undefined;
}

/** A run of each algorithm with each workload, layout and number of clients. Runs to be compared follow each other. */
export function planRuns(options: RunOptions): RunPlan[] {
  const {
    algorithms,
    workloads = [workloadDefault],
    clients,
    historyFile,
    limit: _limit,
    shards,
    replicas,
    spans,
    preload,
    swept,
    warmUpMs = warmUpMsDefault,
    ...conditions
  } = options;
  const planOf = (count: number, algorithm: string, workload: string, layout: Layout): RunPlan => {
    const names = [
      ...(algorithms.length > 1 ? [algorithmName(algorithm).replaceAll(/[^\p{L}\p{N}_-]/gu, '-')] : []),
      ...(workloads.length > 1 ? [workload] : []),
      ...((shards?.length ?? 0) > 1 && layout.shards !== undefined ? [`${layout.shards}-shards`] : []),
      ...(clients.length > 1 ? [count] : []),
      ...Object.entries(swept ?? {}).flatMap((entry) => (listOptions.includes(entry[0]) ? [] : entry)),
      ...(options.repeat === undefined ? [] : ['repeat', options.repeat]),
    ];
    const isWritten = workloadNamed(workload).hasHistory && historyFile !== undefined;
    const file = isWritten ? withSuffix(historyFile, names.join('-')) : undefined;
    const plan = {
      ...conditions,
      ...layout,
      warmUpMs,
      algorithm,
      workload,
      clients: count,
      historyFile: file,
    };
    return swept === undefined ? plan : { ...plan, swept: withOwnItems(swept, plan) };
  };
  const variants = workloads.flatMap((workload) =>
    layoutsOf(workloadNamed(workload), options.nodes, { shards, replicas, spans, preload }).map((layout) => ({
      workload,
      layout,
    })),
  );
  return clients.flatMap((count) =>
    algorithms.flatMap((algorithm) =>
      variants.map(({ workload, layout }) => planOf(count, algorithm, workload, layout)),
    ),
  );
}

/** Of a list that is swept, a run has one item, or none if the option does not apply to its workload. */
function withOwnItems(swept: Swept, plan: RunPlan): Swept {
  const named = { ...plan, algorithm: algorithmName(plan.algorithm) };
  const entries = Object.entries(swept).flatMap(([name, text]) => {
    const own = listOptions.includes(name) ? named[name as keyof RunPlan] : text;
    return own === undefined ? [] : [[name, String(own)] as const];
  });
  return Object.fromEntries(entries);
}

export function settingsOf(plan: RunPlan): WorkloadSettings {
  return { ...plan, isRecorded: plan.verify || plan.historyFile !== undefined, measuresOutages: false };
}

/** Makes `history-raft.jsonl` of `history.jsonl` and `raft`. */
function withSuffix(file: string, suffix: string): string {
  if (suffix === '') return file;
  const [, stem = file, extension = ''] = /^(.*[^/])(\.[^./]+)$/.exec(file) ?? [];
  return `${stem}-${suffix}${extension}`;
}
