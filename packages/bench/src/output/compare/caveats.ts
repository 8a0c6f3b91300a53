/** What a reader has to know before trusting a comparison. */

import { isDeepStrictEqual } from 'node:util';
import { countsOnlySurvivors, survivorsNote } from '../../measurement/earlier-results.ts';
import type { Machine, Timeouts } from '../../measurement/result.ts';
import { median } from '../../measurement/samples.ts';
import { simulatedNote } from '../../measurement/settings-text.ts';
import { showBytes, showCount, showMs } from '../../platform/numbers.ts';
import { whyStoppedForGood } from '../terminal/verdict.ts';
import type { Pairing, Repeats } from './pairs.ts';
import type { StoredResult, StoredRun } from './read-result.ts';

/** With fewer runs on a side, the test finds only changes of many times the noise. */
const runsAdvised = 5;

export function caveatsOf(a: StoredResult, b: StoredResult, { pairs }: Pairing): string[] {
  const unfinished = Object.entries({ A: a, B: b }).filter(([, { incomplete }]) => incomplete === true);
  return [
    ...(pairs.some((pair) => pair.a.runs[0].simulated) ? [simulatedNote] : []),
    ...(pairs.every((pair) => pair.a.runs[0].simulated) ? [] : machineCaveats(a.machine, b.machine)),
    ...diskCaveats(a.diskSync?.p50Ms, b.diskSync?.p50Ms),
    ...timeoutCaveats(a, b),
    ...warmUpCaveats(a, b),
    ...Object.entries({ A: a, B: b }).flatMap(([side, { runs }]) =>
      runs.some(countsOnlySurvivors) ? `in ${side}, ${survivorsNote}` : [],
    ),
    ...new Set(pairs.flatMap((pair) => outageCaveats(pair.a, pair.b))),
    ...(pairs.some((pair) => !pair.a.runs[0].spareFollowers !== !pair.b.runs[0].spareFollowers)
      ? ['only one side has spare followers, which spare=off turns off']
      : []),
    ...(pairs.some((pair) => !pair.a.runs[0].handOverWhenSlow !== !pair.b.runs[0].handOverWhenSlow)
      ? ['a slow leader hands over on only one side; see --hand-over']
      : []),
    ...(pairs.some((pair) => differInLease(pair.a, pair.b))
      ? ['only one side may read from a lease, which saves a round trip; see the variant lease']
      : []),
    ...unfinished.map(([side]) => `${side} was stopped before all its runs were done`),
    ...new Set(pairs.flatMap((pair) => sampleCaveats(pair.a.runs.length, pair.b.runs.length))),
    ...pairs.flatMap((pair) => pairCaveats(pair.a, pair.b).map((caveat) => `${pair.name}: ${caveat}`)),
  ];
}

export function failuresOf({ runs }: Repeats): string[] {
  return [
    ...(runs.some(({ verified }) => verified === false) ? ['a run failed its check'] : []),
    ...(runs.some(({ operations }) => operations.ok === 0) ? ['a run acknowledged nothing'] : []),
    ...(runs.some(whyStoppedForGood) ? ['a run lost its quorum for good'] : []),
  ];
}

/** Up to 0.8.0, threads with `--latency` kept their lease. The earliest results do not say whether they had one. */
function differInLease(a: Repeats, b: Repeats): boolean {
  const leases = [a, b].map(({ runs }) => runs[0].leaseReads);
  return leases.includes(true) && leases.includes(false);
}

function machineCaveats(a: Machine, b: Machine): string[] {
  const traits: Record<string, (machine: Machine) => string | number> = {
    CPU: ({ cpu }) => cpu,
    cores: ({ cores }) => cores,
    memory: ({ memoryBytes }) => showBytes(memoryBytes),
    platform: ({ platform }) => platform,
    Node: ({ node }) => node,
  };
  const differing = differingIn(traits, a, b);
  if (differing.length === 0) return [];
  return [`the machines differ (${differing.join(', ')}), which may be the cause of any change`];
}

function diskCaveats(a: number | null | undefined, b: number | null | undefined): string[] {
  if (!a || !b || !areFarApart(a, b)) return [];
  return [`the disks differ: a sync took ${showMs(a)} ms in A and ${showMs(b)} ms in B`];
}

function timeoutCaveats(a: StoredResult, b: StoredResult): string[] {
  const [ofA, ofB] = [a.timeouts, b.timeouts];
  if (!ofA || !ofB) return [];
  // Several timeouts of operations part the runs, so partners have the same.
  const isSwept = [a, b].some(({ runs }) => new Set(runs.map(({ swept }) => swept?.['timeout'])).size > 1);
  const traits: Record<string, (timeouts: Timeouts) => string | number> = {
    election: ({ electionTimeoutMs }) => electionTimeoutMs.join(),
    heartbeat: ({ heartbeatMs }) => heartbeatMs,
    ...(isSwept ? {} : { operation: ({ operationTimeoutMs }) => operationTimeoutMs }),
  };
  const differing = differingIn(traits, ofA, ofB);
  return differing.length === 0 ? [] : [`the timeouts differ (${differing.join(', ')})`];
}

function warmUpCaveats(a: StoredResult, b: StoredResult): string[] {
  const [inA, inB] = [a, b].map(({ runs }) => runs.some(({ warmUpSeconds }) => warmUpSeconds !== undefined));
  return inA === inB ? [] : [`${inA ? 'B' : 'A'} does not say its warm-up, which was 1.5 s or 0.7 s`];
}

function outageCaveats(a: Repeats, b: Repeats): string[] {
  const [inA, inB] = [a, b].map(({ runs }) => runs[0].faults.some(({ outages }) => outages !== undefined));
  return inA === inB ? [] : [`${inA ? 'B' : 'A'} counts only the first gap after a fault, not the longest`];
}

function differingIn<T>(traits: Record<string, (of: T) => string | number>, a: T, b: T): string[] {
  return Object.entries(traits).flatMap(([name, of]) => (of(a) === of(b) ? [] : name));
}

function sampleCaveats(a: number, b: number): string[] {
  const advice = `use run --repeat ${runsAdvised} or more`;
  if (Math.max(a, b) === 1)
    return [
      `single runs do not show their noise; "maybe" rests on the seconds of their timelines, which understate it: ${advice}`,
    ];
  if (Math.min(a, b) === 1) return [`a single run is taken to be as noisy as its partners: ${advice}`];
  return Math.min(a, b) < runsAdvised ? [`so few runs show only large changes: ${advice}`] : [];
}

function pairCaveats(a: Repeats, b: Repeats): string[] {
  const seconds = ({ runs }: Repeats): number => median(runs.map((run) => run.durationSeconds));
  const notOk = ({ operations }: StoredRun): number => operations.failed + operations.unknown;
  const errors = ({ runs }: Repeats): number => runs.reduce((sum, run) => sum + notOk(run), 0);
  return [
    ...failuresOf(a).map((failure) => `in A ${failure}`),
    ...(isDeepStrictEqual(a.runs[0].timeouts, b.runs[0].timeouts)
      ? []
      : ['the election timeouts or heartbeats differ']),
    ...(areFarApart(seconds(a), seconds(b))
      ? [`a run took ${seconds(a).toFixed(1)} s in A and ${seconds(b).toFixed(1)} s in B`]
      : []),
    ...(errors(a) + errors(b) > 0
      ? [`operations that did not end well: ${showCount(errors(a))} in A, ${showCount(errors(b))} in B`]
      : []),
  ];
}

function areFarApart(one: number, other: number): boolean {
  return Math.max(one, other) > 1.5 * Math.min(one, other);
}
