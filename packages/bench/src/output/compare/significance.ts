/**
 * Whether two sets of measurements differ beyond noise: Welch's t-test on their logarithms, since noise multiplies, and
 * Holm's correction for the number of tests.
 */
import { mean, variance } from '../../measurement/samples.ts';

/** The chance that any of a family of tests calls equal things different. */
export const significanceLevel = 0.05;

/** Latencies are exact to three digits, so equal values do not show that there is no noise. */
const varianceMin = 0.001 ** 2;

export interface RatioTest {
  /** Two-sided. */
  readonly p: number;
  /** The 95 % confidence interval of the ratio of the geometric means, second to first. */
  readonly interval: readonly [low: number, high: number];
}

/**
 * Welch's test is too quick to find a change where one side has very few values, and impossible where it has one. So
 * Student's test, which takes both sides to be equally noisy, has to agree.
 * @param first positive values, as is `second`
 * @returns undefined if neither side has two values
 */
export function testRatio(first: readonly number[], second: readonly number[]): RatioTest | undefined {
  const [a, b] = [first.map(Math.log), second.map(Math.log)];
  if (Math.max(a.length, b.length) < 2) return undefined;
  const difference = mean(b) - mean(a);
  const estimates = Math.min(a.length, b.length) > 1 ? [student(a, b), welch(a, b)] : [student(a, b)];
  let [p, margin] = [0, 0];
  for (const { error, degrees } of estimates) {
    const tailsBeyond = studentTails(degrees);
    p = Math.max(p, tailsBeyond(Math.abs(difference) / error));
    margin = Math.max(margin, error * criticalValue(tailsBeyond));
  }
  return { p, interval: [Math.exp(difference - margin), Math.exp(difference + margin)] };
}

/** The standard error of a difference of means, and its degrees of freedom. */
interface Estimate {
  readonly error: number;
  readonly degrees: number;
}

function student(a: readonly number[], b: readonly number[]): Estimate {
  const squares = (side: readonly number[]): number =>
    side.length > 1 ? noiseOf(side) * (side.length - 1) : 0;
  const degrees = a.length + b.length - 2;
  return { error: Math.sqrt(((squares(a) + squares(b)) / degrees) * (1 / a.length + 1 / b.length)), degrees };
}

function welch(a: readonly number[], b: readonly number[]): Estimate {
  const [ofA, ofB] = [noiseOf(a) / a.length, noiseOf(b) / b.length];
  const degrees = (ofA + ofB) ** 2 / (ofA ** 2 / (a.length - 1) + ofB ** 2 / (b.length - 1));
  return { error: Math.sqrt(ofA + ofB), degrees };
}

function noiseOf(logarithms: readonly number[]): number {
  return Math.max(variance(logarithms), varianceMin);
}

/** Holm's step-down method: the greatest p that is significant among these, or -1 if none is. */
export function holmThreshold(ps: readonly number[]): number {
  const sorted = ps.toSorted((one, other) => one - other);
  const firstKept = sorted.findIndex((p, rank) => p * (sorted.length - rank) > significanceLevel);
  return sorted[(firstKept === -1 ? sorted.length : firstKept) - 1] ?? -1;
}

/**
 * Both tails of Student's distribution with one degree of freedom or more. With t = √ν / tan θ its density is
 * proportional to sin θ to the power of ν - 1, from 0 to π/2, which Simpson's rule integrates.
 */
function studentTails(degrees: number): (t: number) => number {
  const intervals = 128;
  const power = Math.max(degrees - 1, 0);
  const areaTo = (angle: number): number => {
    let sum = 0;
    for (let at = 0; at <= intervals; at++) {
      const weight = at === 0 || at === intervals ? 1 : 2 + 2 * (at % 2);
      sum += weight * Math.sin((angle * at) / intervals) ** power;
    }
    return sum * angle;
  };
  const whole = areaTo(Math.PI / 2);
  return (t) => areaTo(Math.atan2(Math.sqrt(degrees), t)) / whole;
}

/** By bisection. It is greatest with one degree of freedom: 12.7. */
function criticalValue(tailsBeyond: (t: number) => number): number {
  let [low, high] = [0, 16];
  while (high - low > 0.001) {
    const middle = (low + high) / 2;
    if (tailsBeyond(middle) > significanceLevel) low = middle;
    else high = middle;
  }
  return high;
}
