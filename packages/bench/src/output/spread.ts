/** A figure of repeated runs, as its median with the lowest and the highest value. */

import { failedMs } from '../measurement/latencies.ts';
import { longestOutageMs } from '../measurement/outages.ts';
import type { FaultRecord } from '../measurement/result.ts';
import { median } from '../measurement/samples.ts';
import { absent, showMs } from '../platform/numbers.ts';

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export interface ShownSpread {
  readonly median: string;
  /** Absent if all values look alike. */
  readonly range?: string;
}

/** Undefined if nothing was measured. */
export function spreadOf(figures: readonly (number | null | undefined)[]): Spread | undefined {
  const values = figures.flatMap((figure) => figure ?? []);
  if (values.length === 0) return undefined;
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}

export function showSpread(spread: Spread | undefined, show: (value: number) => string): ShownSpread {
  if (spread === undefined) return { median: absent };
  const [min, max] = [show(spread.min), show(spread.max)];
  return { median: show(spread.median), ...(min !== max && { range: `${min}–${max}` }) };
}

/** The longest outage, which ranks above all others if it never ended. Undefined without a fault. */
export function outageMsOf(faults: readonly FaultRecord[]): number | undefined {
  return faults.length === 0 ? undefined : (longestOutageMs(faults) ?? failedMs);
}

export const endless = 'endless';

export function showOutageMs(ms: number): string {
  if (ms === failedMs) return endless;
  return ms === 0 ? 'no gap' : showMs(ms);
}
