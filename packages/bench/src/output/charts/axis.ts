/** The axes of a chart: where a value lies, and which values are labeled. */
import { failedMs } from '../../measurement/latencies.ts';
import { failed } from '../../platform/numbers.ts';

export interface Axis {
  readonly title: string;
  /** From 0 at the origin to 1 at the far end. */
  readonly placeOf: (value: number) => number;
  readonly ticks: readonly { readonly value: number; readonly label: string }[];
  /** Whether every other label stands in a second row. */
  readonly isStaggered?: boolean;
  /** What the labels stand for, if they are abbreviated. */
  readonly key?: string;
}

/** Few enough for their labels to fit on a phone. */
const ticksMax = 6;
/** The ticks within a decade of a logarithmic axis, from dense to sparse. */
const factorSets = [
  [1, 1.5, 2, 3, 5, 7],
  [1, 2, 5],
  [1, 3],
];

/** From zero to just beyond the highest value. */
export function linearAxis(title: string, values: readonly number[], headroom = 1.05): Axis {
  const max = Math.max(0, ...values) * headroom || 1;
  const decade = 10 ** Math.floor(Math.log10(max / ticksMax));
  const step = decade * ([1, 2, 5].find((factor) => max / (factor * decade) < ticksMax) ?? 10);
  const ticks = Array.from({ length: Math.floor(max / step) + 1 }, (_, at) => tickAt(at * step));
  return { title, placeOf: (value) => value / max, ticks };
}

/** The share of an axis that is left to the measured latencies if it also has a place for failed operations. */
const measuredShare = 0.86;

/** Latencies that fall among failed operations get a tick of their own, above all others. */
export function latencyAxis(title: string, values: readonly number[]): Axis {
  return withLevelForInfinity(values, failed, (finite) => logAxis(title, finite));
}

export function withLevelForInfinity(
  values: readonly number[],
  label: string,
  axisOf: (finite: readonly number[]) => Axis,
): Axis {
  const measured = axisOf(values.filter((ms) => ms !== failedMs));
  if (!values.includes(failedMs)) return measured;
  return {
    title: measured.title,
    placeOf: (ms) => (ms === failedMs ? 0.97 : measuredShare * measured.placeOf(ms)),
    ticks: [...measured.ticks, { value: failedMs, label }],
  };
}

/** The characters that fit side by side below a chart on a phone. */
const labelCharactersMax = 42;

/**
 * Evenly spaced places for values such as `150-300`, which are numbered from 0. Crowded labels alternate between two
 * rows. If that is not enough, they are replaced by numbers, which the `key` explains.
 */
export function categoryAxis(title: string, labels: readonly string[]): Axis {
  const rows = (labels.length * (Math.max(...labels.map(({ length }) => length)) + 1)) / labelCharactersMax;
  const isNumbered = rows > 2;
  const every = isNumbered ? Math.ceil(labels.length / (2 * ticksMax)) : 1;
  return {
    title,
    placeOf: (value) => (value + 0.5) / labels.length,
    ticks: labels
      .map((label, value) => ({ value, label: isNumbered ? String(value + 1) : label }))
      .filter(({ value }) => value % every === 0),
    isStaggered: rows > 1 && !isNumbered,
    ...(isNumbered && { key: labels.map((label, at) => `${at + 1}: ${label}`).join(' · ') }),
  };
}

/** Spans at least a factor of four, so that a difference of a few percent does not look large. */
export function logAxis(title: string, values: readonly number[]): Axis {
  const positive = values.filter((value) => value > 0);
  const logs = positive.length === 0 ? [0] : positive.map(Math.log10);
  const [least, most] = [Math.min(...logs), Math.max(...logs)];
  const margin = Math.max((most - least) * 0.06, (Math.log10(4) - (most - least)) / 2);
  const [low, high] = [least - margin, most + margin];
  const decades = Array.from({ length: Math.ceil(high - low) + 1 }, (_, at) => 10 ** (Math.floor(low) + at));
  // A simulated read can take no time at all, and is then drawn on the lower edge.
  const placeOf = (value: number): number => (value > 0 ? (Math.log10(value) - low) / (high - low) : 0);
  const ticksOf = (factors: readonly number[]): number[] =>
    decades
      .flatMap((decade) => factors.map((factor) => factor * decade))
      .filter((value) => placeOf(value) >= 0 && placeOf(value) <= 1);
  const fitting = factorSets.map(ticksOf).find(({ length }) => length <= ticksMax);
  return { title, placeOf, ticks: (fitting ?? ticksOf([1])).map(tickAt) };
}

/** Gives each further nine the same room, because the tail is where distributions differ. */
export function percentileAxis(percentiles: readonly number[]): Axis {
  const nines = (percentile: number): number => -Math.log10(1 - percentile / 100);
  const max = Math.max(90, ...percentiles);
  const ticks = [50, 90, 99, 99.9, 99.99].filter((value) => value <= max).map(tickAt);
  return { title: 'percentile', placeOf: (value) => nines(value) / nines(max), ticks };
}

function tickAt(value: number): Axis['ticks'][number] {
  const [divisor, suffix] = value >= 1e6 ? [1e6, 'M'] : value >= 1e3 ? [1e3, 'k'] : [1, ''];
  return { value, label: `${Number((value / divisor).toPrecision(6))}${suffix}` };
}
