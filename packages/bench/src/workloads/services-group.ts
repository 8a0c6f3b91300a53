/** The one group that all services of a cluster share. */
import type { Cluster } from '@quorate/consensus';
import { type LoadedGroup, unhurried } from './kind.ts';

export function servicesGroup(cluster: Cluster): Promise<LoadedGroup> {
  return cluster.openGroup('quorate-services', { stateMachine: 'quorate-services', ...unhurried });
}
