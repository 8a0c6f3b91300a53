/**
 * What operations cost the nodes in messages, bytes and syncs. The nodes count these anyway, so measuring them only
 * takes two readings.
 */

import type { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { CodedError, printable } from '@quorate/core';
import type { MessageCost, OperationCost } from './result.ts';
import { groupedBy } from './samples.ts';

type Sent = readonly [name: string, messages: number, bytes: number];

/** Totals since the node's thread started. */
export interface NodeCounters {
  readonly node: string;
  readonly byType: readonly Sent[];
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
  cluster: Cluster,
  nodes: readonly string[],
  members: readonly string[],
): Promise<NodeCounters[]> {
  const [reports, inspections] = await Promise.all([
    observerOf(cluster).survey([], 10_000),
    Promise.all(nodes.map((node) => cluster.inspect(node))),
  ]);
  return inspections.map(({ node, peers }) => {
    const report = reports.get(node);
    if (typeof report !== 'object')
      throw new CodedError('ERR_ASK_TIMEOUT', `node ${node} sent no metrics`, { node });
    const links = peers.filter(({ peer }) => members.includes(peer));
    return {
      messages: links.reduce((sum, { messagesSent }) => sum + messagesSent, 0),
      bytes: links.reduce((sum, { bytesSent }) => sum + bytesSent, 0),
      syncs: report.syncs.total,
      node,
      byType: report.survey?.sentByType ?? [],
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
    const perOperation = (name: 'messages' | 'bytes' | 'syncs'): number => {
      const growths = after.nodes.map((node, at) => node[name] - (before.nodes[at]?.[name] ?? 0));
      if (growths.some((growth) => growth < 0)) return Number.NaN;
      return growths.reduce((sum, growth) => sum + growth, 0) / operations;
    };
    const [messages, bytes, syncs] = [perOperation('messages'), perOperation('bytes'), perOperation('syncs')];
    if (!Number.isFinite(messages + bytes + syncs)) return undefined;
    const by = (partsOf: (node: NodeCounters) => readonly Sent[]) =>
      growthByName(before.nodes.flatMap(partsOf), after.nodes.flatMap(partsOf), operations);
    return {
      operations,
      messages,
      bytes,
      syncs: sources.hasDisk ? syncs : null,
      byType: by(({ byType }) => byType),
      byNode: by((one) => [[one.node, one.messages, one.bytes]]),
    };
  };
  let ended: Promise<OperationCost | undefined> | undefined;
  return () => (ended ??= end());
}

/** Leaves out the names under which nothing was sent between the readings. */
function growthByName(
  before: readonly Sent[],
  after: readonly Sent[],
  operations: number,
): Record<string, MessageCost> {
  const changes = [...after, ...before.map(([name, messages, bytes]): Sent => [name, -messages, -bytes])];
  const growths = groupedBy(changes, ([name]) => name).map((alike) => {
    const perOperation = (column: 1 | 2): number =>
      alike.reduce((sum, sent) => sum + sent[column], 0) / operations;
    return [printable(alike[0][0]), { messages: perOperation(1), bytes: perOperation(2) }] as const;
  });
  return Object.fromEntries(growths.filter(([, { messages }]) => messages > 0));
}

async function reading({ counters, acknowledged }: CostSources) {
  try {
    return { acknowledged: acknowledged(), nodes: await counters() };
  } catch (error) {
    if (error instanceof CodedError) return undefined;
    throw error;
  }
}
