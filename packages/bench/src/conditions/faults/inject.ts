/**
 * Strikes a running cluster with faults: plans when, carries them out, and records what was hit.
 */

import type { Cluster } from '@quorate/cluster';
import { type Clock, optionInvalid, type Random } from '@quorate/core';
import type { PeriodMeter } from '../../measurement/load-meter.ts';
import type { StruckFault } from '../../measurement/result.ts';
import { showDuration } from '../../platform/options.ts';
import type { Fault, Scene } from './faults.ts';

interface ScheduledFault {
  readonly fault: Fault;
  /** Since the start of the run. */
  readonly strikeAtMs: number;
  /** From the strike until it is mended. */
  readonly lastsMs: number;
}

/**
 * Every fault has an equal share of the run to itself, and by default lasts for this part in the middle of it. The time
 * before shows what is normal, the time after that the cluster is back to it.
 */
const lastingShare = 0.3;
const lastingShareMax = 0.9;
/** Of the time in which the fault does not last. A longer delay would leave too little after it has ended. */
const delayShareMax = 2 / 7;

/** @throws CodedError `ERR_OPTION_INVALID` if a fault would outlast its share of the run */
export function requireTimeFor(faults: readonly Fault[], durationMs: number): void {
  for (const { name, lastsMs = 0 } of faults) {
    const neededMs = (faults.length * lastsMs) / lastingShareMax;
    if (durationMs >= neededMs) continue;
    throw optionInvalid(
      '--duration',
      showDuration(durationMs),
      `at least ${Math.ceil(neededMs / 1_000)}s with ${name}`,
    );
  }
}

/**
 * An outage depends on the phase of the protocol's timers at which the fault strikes. Each strike is therefore delayed by
 * a random part of `periodMs`, so that repeats sample all phases.
 */
export function scheduleFaults(
  faults: readonly Fault[],
  durationMs: number,
  { periodMs, random }: { readonly periodMs: number; readonly random: Random },
): ScheduledFault[] {
  const shareMs = durationMs / faults.length;
  return faults.map((fault, at) => {
    const { lastsMs = lastingShare * shareMs } = fault;
    const spareMs = shareMs - lastsMs;
    const delayMs = random.next() * Math.min(periodMs, delayShareMax * spareMs);
    return {
      fault,
      strikeAtMs: Math.round(at * shareMs + spareMs / 2 + delayMs),
      lastsMs: Math.round(lastsMs),
    };
  });
}

/** How long a run is undisturbed before its first fault. */
export function calmMsOf([first]: readonly ScheduledFault[]): number {
  return first === undefined ? Number.POSITIVE_INFINITY : beginsAtMs(first);
}

function beginsAtMs({ fault, strikeAtMs, lastsMs }: ScheduledFault): number {
  return fault.prepare === undefined ? strikeAtMs : strikeAtMs - lastsMs;
}

/** How often a fault that waits for a leader asks whether there is one. */
const leaderPollMs = 5;

export interface Injection {
  readonly cluster: Pick<Cluster, 'status'> & Pick<Scene, 'faults' | 'processes' | 'regions'>;
  /** All members of the cluster, if `status` is that of a group on some of them. */
  readonly members?: () => readonly string[];
  readonly schedule: readonly ScheduledFault[];
  readonly isDurable: boolean;
  readonly random: Random;
  readonly clock: Clock;
  /** The clock's reading at the start of the run. */
  readonly beganMs: number;
  /** Aborted when the load has ended: then no further fault strikes, and none is mended. */
  readonly signal: AbortSignal;
  /** Is awaited before anything is done to the cluster. */
  readonly beforeFault?: () => Promise<unknown>;
  /** Measures the load before the first fault, and while each fault lasts. */
  readonly meter?: PeriodMeter;
}

/** @returns what struck, in order; resolves when the last fault is mended, or the load has ended */
export async function injectFaults(injection: Injection): Promise<StruckFault[]> {
  const { cluster, schedule, isDurable, random, clock, beganMs, signal } = injection;
  const struck: StruckFault[] = [];
  const elapsedMs = (): number => clock.nowMs() - beganMs;
  const sceneAt = async (atMs: number): Promise<Scene | undefined> => {
    await waitUntil(beganMs + atMs, clock, signal);
    injection.meter?.endCalm(clock.nowMs());
    await injection.beforeFault?.();
    const nodes = await nodesUnderLeader(cluster, clock, signal);
    const { faults, processes, regions } = cluster;
    const currentLeader = (): string | undefined => cluster.status().leader;
    const members = injection.members?.();
    return (
      nodes && {
        faults,
        processes,
        regions,
        isDurable,
        random,
        clock,
        signal,
        currentLeader,
        members,
        ...nodes,
      }
    );
  };
  for (const scheduled of schedule) {
    const { fault, strikeAtMs, lastsMs } = scheduled;
    const earlier = fault.prepare && (await sceneAt(beginsAtMs(scheduled)));
    if (earlier !== undefined) await fault.prepare?.(earlier);
    const scene = await sceneAt(strikeAtMs);
    if (scene === undefined) break;
    const atMs = elapsedMs();
    const band = injection.meter?.beginBand(clock.nowMs());
    const { target, mend } = await fault.strike(scene);
    const inEffectAtMs = elapsedMs();
    const period = injection.meter?.beginPeriod(clock.nowMs());
    if (mend !== undefined) await waitUntil(beganMs + atMs + lastsMs, clock, signal);
    const isMended = mend !== undefined && !signal.aborted;
    if (isMended) {
      period?.end(clock.nowMs());
      await mend();
      band?.end(clock.nowMs());
    }
    struck.push({ kind: fault.name, target, atMs, inEffectAtMs, healedAtMs: isMended ? elapsedMs() : null });
  }
  return struck;
}

/** Waits for a leader; undefined when the load ended before there was one. */
async function nodesUnderLeader(
  cluster: Pick<Cluster, 'status'>,
  clock: Clock,
  signal: AbortSignal,
): Promise<{ readonly leader: string; readonly followers: readonly string[] } | undefined> {
  while (!signal.aborted) {
    const { leader, nodes } = cluster.status();
    const up = Object.keys(nodes).filter(
      (node) => !['down', 'failed', 'unreachable'].includes(nodes[node]?.role ?? 'down'),
    );
    if (leader !== undefined && up.includes(leader)) {
      return { leader, followers: up.filter((node) => node !== leader) };
    }
    await waitUntil(clock.nowMs() + leaderPollMs, clock, signal);
  }
  return undefined;
}

/** Resolves at the moment, or when the signal is aborted. */
function waitUntil(momentMs: number, clock: Clock, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const done = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = clock.after(Math.max(momentMs - clock.nowMs(), 0), done);
    signal.addEventListener('abort', done);
  });
}
