/** How the store of a workload is spread over shards and nodes: defaults, and what cannot be combined. */
import { optionInvalid } from '@quorate/core';
import type { Layout } from '../measurement/result.ts';
import type { WorkloadKind } from './kind.ts';

/** As the options give it. There is a run for each item of a list. */
export interface LayoutChoices {
  readonly shards?: readonly number[] | undefined;
  readonly replicas?: number | undefined;
  readonly spans?: readonly number[] | undefined;
  readonly preload?: number | undefined;
}

export function nodesDefault(kinds: readonly WorkloadKind[]): number {
  return Math.max(...kinds.map(({ nodes = 3 }) => nodes));
}

/**
 * The layouts in which a workload is to run, with its defaults and without what does not apply to it.
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function layoutsOf(
  { layout: defaults }: WorkloadKind,
  nodes: number,
  chosen: LayoutChoices,
): Layout[] {
  if (defaults === undefined) return [{}];
  const replicas = chosen.replicas ?? defaults.replicas;
  if (replicas !== undefined && replicas > nodes)
    throw optionInvalid('--replicas', replicas, `at most --nodes, which is ${nodes}`);
  const preload = defaults.preload && (chosen.preload ?? defaults.preload);
  const shardCounts = chosen.shards ?? [defaults.shards ?? (replicas === undefined ? undefined : 1)];
  const layouts = shardCounts.flatMap((shards): Layout[] => {
    if (shards === undefined) return [{}];
    if (defaults.span === undefined) return [{ shards, replicas, preload }];
    const spans = chosen.spans ?? [Math.min(defaults.span, shards)];
    return spans.filter((span) => span <= shards).map((span) => ({ shards, replicas, span }));
  });
  if (layouts.length === 0) throw optionInvalid('--span', String(chosen.spans), 'at most --shards');
  return layouts;
}

/** @throws CodedError `ERR_OPTION_INVALID` for a choice that none of the layouts has taken up */
export function requireUsed(
  { shards, replicas, spans, preload }: LayoutChoices,
  layouts: readonly Layout[],
): void {
  const uses = [
    ['shards', shards, 'a --workload other than register and files'],
    ['replicas', replicas, 'a --workload other than register and files'],
    ['span', spans, '--workload bank'],
    ['preload', preload, '--workload migration'],
  ] as const;
  for (const [name, value, workload] of uses) {
    if (value !== undefined && layouts.every((layout) => layout[name] === undefined))
      throw optionInvalid(`--${name}`, String(value), `only with ${workload}`);
  }
}
