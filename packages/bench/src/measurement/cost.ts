/**
 * What operations cost the nodes in messages, bytes and syncs. The nodes count these anyway, so measuring them only
 * takes two readings.
 */
import type { Cluster } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import type { OperationCost } from './result.ts';

/** Totals since the node's thread started. */
export interface NodeCounters {
  readonly messages: number;
  readonly bytes: number;
  readonly syncs: number;
}

/**
 * @param nodes must run in this process
 * @param members what is sent to others, such as replies to clients, is not counted
 * @throws CodedError if a node does not answer
 */
export async function readCounters(
  cluster: Pick<Cluster, 'inspect' | 'metrics'>,
  nodes: readonly string[],
  members: readonly string[],
): Promise<NodeCounters[]> {
  const [metrics, inspections] = await Promise.all([
    cluster.metrics({ timeoutMs: 10_000 }),
    Promise.all(nodes.map((node) => cluster.inspect(node))),
  ]);
  return inspections.map(({ node, peers }) => {
    const syncs = metrics.nodes[node]?.syncs.total;
    if (syncs === undefined)
      throw new CodedError('ERR_ASK_TIMEOUT', `node ${node} sent no metrics`, { node });
    const links = peers.filter(({ peer }) => members.includes(peer));
    return {
      messages: links.reduce((sum, { messagesSent }) => sum + messagesSent, 0),
      bytes: links.reduce((sum, { bytesSent }) => sum + bytesSent, 0),
      syncs,
    };
  });
}

interface CostSources {
  readonly counters: () => Promise<readonly NodeCounters[]>;
  readonly acknowledged: () => number;
  readonly hasDisk: boolean;
}

/**
 * Takes the first reading, and returns a function that takes the second when it is first called. That resolves with
 * undefined if nothing was acknowledged in between, or if a node did not answer or has reset its counters.
 */
export function beginCost(sources: CostSources): () => Promise<OperationCost | undefined> {
  const first = reading(sources);
  const end = async (): Promise<OperationCost | undefined> => {
    const before = await first;
    const after = await reading(sources);
    if (before === undefined || after === undefined) return undefined;
    const operations = after.acknowledged - before.acknowledged;
    const perOperation = (name: keyof NodeCounters): number => {
      const growths = after.nodes.map((node, at) => node[name] - (before.nodes[at]?.[name] ?? 0));
      if (growths.some((growth) => growth < 0)) return Number.NaN;
      return growths.reduce((sum, growth) => sum + growth, 0) / operations;
    };
    const [messages, bytes, syncs] = [perOperation('messages'), perOperation('bytes'), perOperation('syncs')];
    if (!Number.isFinite(messages + bytes + syncs)) return undefined;
    return { operations, messages, bytes, syncs: sources.hasDisk ? syncs : null };
  };
  let ended: Promise<OperationCost | undefined> | undefined;
  return () => (ended ??= end());
}

async function reading({ counters, acknowledged }: CostSources) {
  try {
    return { acknowledged: acknowledged(), nodes: await counters() };
  } catch (error) {
    if (error instanceof CodedError) return undefined;
    throw error;
  }
}
