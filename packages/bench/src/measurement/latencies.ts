/**
 * An operation that has not succeeded ranks above all others, so that a worse fault cannot show a better latency.
 *
 * In calculations, a figure that falls among such operations is infinite, which medians and comparisons handle by
 * themselves. JSON has no such number, so a result holds `null` instead, and names the field in `amongFailed`.
 */
import type { AmongFailed, OperationCounts } from './result.ts';

export const failedMs = Number.POSITIVE_INFINITY;

type Stored<Name extends string> = Readonly<Record<Name, number | null>> & AmongFailed<Name>;

/** Turns calculated figures into the form that a result holds. */
export function storedLatencies<Name extends string>(figures: Record<Name, number | null>): Stored<Name> {
  const amongFailed = (Object.keys(figures) as Name[]).filter((name) => figures[name] === failedMs);
  if (amongFailed.length === 0) return figures;
  return { ...figures, ...Object.fromEntries(amongFailed.map((name) => [name, null])), amongFailed };
}

/** Reads a figure of a result. It is {@link failedMs} if it falls among failed operations, and null if there were none at all. */
export function latencyOf<Name extends string>(
  figures: (Readonly<Record<NoInfer<Name>, number | null>> & AmongFailed<string>) | undefined,
  name: Name,
): number | null {
  return figures?.amongFailed?.includes(name) ? failedMs : (figures?.[name] ?? null);
}

/** The place of a percentile among `count` sorted operations, from 1. */
export function rankOf(percentile: number, count: number): number {
  // Without the margin, a rounding error in a product such as 99.9 × 1,000 would add a place.
  return Math.max(Math.ceil((percentile * count) / 100 - 1e-6), 1);
}

export function isAmongFailed(percentile: number, { ok, failed, unknown }: OperationCounts): boolean {
  return failed + unknown > 0 && rankOf(percentile, ok + failed + unknown) > ok;
}
