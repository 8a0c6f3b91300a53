/** The options with which `failover` and `swap` choose their nodes and shards. */
import { count, option, preloadOption, replicasOption, shardCount, spanCount } from '../options.ts';
import type { Layout } from '../result.ts';
import { workloadNamed } from '../workloads/kinds.ts';
import { layoutsOf, nodesDefault, requireUsed } from '../workloads/layout.ts';
import type { ClusterLayout } from './audited-load.ts';

export interface LayoutFlags extends Layout {
  readonly workload: string;
  readonly nodes?: number;
}

/** Fewer could not go on without their leader. */
const replicasMin = 3;

export const layoutOptions = () => [
  option('--nodes <count>', 'number of nodes (default: 3; 4 for migration)', count(replicasMin, 31)),
  option('--shards <count>', 'number of shards (default: depends on the workload)', shardCount),
  replicasOption(replicasMin),
  option('--span <count>', 'bank: shards per transaction, 1 or 2', spanCount),
  preloadOption(),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function chosenLayout(flags: LayoutFlags): ClusterLayout {
  const kind = workloadNamed(flags.workload);
  const { nodes = nodesDefault([kind]), shards, replicas, span, preload } = flags;
  const listed = (one: number | undefined) => (one === undefined ? undefined : [one]);
  const chosen = { shards: listed(shards), replicas, spans: listed(span), preload };
  const layouts = layoutsOf(kind, nodes, chosen);
  requireUsed(chosen, layouts);
  return { nodes, ...layouts[0] };
}
