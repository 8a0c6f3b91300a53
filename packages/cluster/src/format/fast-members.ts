/** Compares the quorum round trips that members report. Nodes and `transfer --away` choose successors by the same rule. */
import type { NodeId } from '@quorate/core';

export const factor = 3;
/** Smaller differences are the noise of a busy machine. */
export const marginMs = 20;

/** Leaves out the nodes that are known to be much slower than another of them, whether that is new or not. */
export function fastAmong(
  nodes: readonly NodeId[],
  msOf: (node: NodeId) => number | undefined,
): readonly NodeId[] {
  const limitMs = limitMsOf(Math.min(...nodes.flatMap((node) => msOf(node) ?? [])));
  return nodes.filter((node) => (msOf(node) ?? 0) <= limitMs);
}

export function limitMsOf(bestMs: number): number {
  return factor * bestMs + marginMs;
}
