/** What `study --paper` knows about a published experiment, and how figures are taken from its results. */

import { invariant } from '@quorate/core';
import { failedMs } from '../../../measurement/latencies.ts';
import { longestOutageMs } from '../../../measurement/outages.ts';
import type { RunResult } from '../../../measurement/result.ts';
import { groupedBy, median } from '../../../measurement/samples.ts';
import type { Bar, BarChart } from '../../../output/charts/bar-chart.ts';

/** The timeouts of the experiments that do not vary them. They are named, so that no default can change a result. */
export const electionTimeoutMs = [150, 300] as const;
export const namedTimeouts = `--election-timeout ${electionTimeoutMs.join('-')} --heartbeat 50ms --hand-over off`;

export interface Claim {
  readonly published: string;
  readonly measured: string;
  readonly agrees: boolean;
}

export interface Finding {
  readonly chart: BarChart;
  readonly claims: readonly Claim[];
}

export interface Paper<Result = unknown> {
  readonly name: string;
  readonly source: string;
  readonly url: string;
  /** Whether the claims are results that the source has published, or what we expect from its argument. */
  readonly basis: 'published' | 'expected';
  /** Our conditions, and how they differ from the published ones. */
  readonly setup: string;
  /** Arguments of `quorate-bench`, without `--simulated` and `--seed`. */
  commands(repeats: number): readonly string[];
  /** @param results what each command wrote to `--json` */
  evaluate(results: readonly Result[]): Finding;
}

/** Combines the samples of each bar into their median and range. */
export function medianBars(samples: readonly Bar[]): Bar[] {
  return groupedBy(samples, ({ group, name }) => `${group}/${name}`).map((alike) => {
    const all = alike.map((sample) => sample.ms ?? Number.POSITIVE_INFINITY);
    const finite = (ms: number): Bar['ms'] => (Number.isFinite(ms) ? ms : null);
    return {
      ...(alike.find(({ isNullFailed }) => isNullFailed) ?? alike[0]),
      ms: finite(median(all)),
      rangeMs: [finite(Math.min(...all)), finite(Math.max(...all))],
    };
  });
}

export function latencyBar(group: string, name: string, ms: number | null): Bar {
  return ms === failedMs ? { group, name, ms: null, isNullFailed: true } : { group, name, ms };
}

export function barOf(bars: readonly Bar[], group: string, name: string): Bar {
  const bar = bars.find((one) => one.group === group && one.name === name);
  invariant(bar !== undefined, `the experiment has measured ${name} in ${group}`);
  return bar;
}

export function msOf(bars: readonly Bar[], group: string, name: string): Bar['ms'] {
  return barOf(bars, group, name).ms;
}

export function isShorter(ms: Bar['ms'], otherMs: Bar['ms']): boolean {
  return ms !== null && (otherMs === null || ms < otherMs);
}

/** The longest outage after the only fault of a run. It is a stall if writes resumed only when the fault ended. */
export function outageBar({ algorithm, faults: [fault] }: RunResult): Bar {
  invariant(fault !== undefined, 'the fault of an experiment is injected');
  const { kind, atMs, healedAtMs, firstAckAfterMs } = fault;
  const hasResumed = isShorter(firstAckAfterMs, healedAtMs && healedAtMs - atMs);
  return { group: kind, name: algorithm, ms: hasResumed ? longestOutageMs([fault]) : null };
}

export function showSeeds(runs: readonly RunResult[]): string {
  const { size } = new Set(runs.map(({ repeat }) => repeat));
  return size === 1 ? 'one seed' : `median and range of ${size} seeds`;
}
