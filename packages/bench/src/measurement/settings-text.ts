/** The settings of a measured cluster as text, for progress lines and results. */
import { showCount } from '../platform/numbers.ts';
import type { Layout, LinkDelay, Links, RunResult, Simulated } from './result.ts';

export function showLayout({ shards, replicas, span, preload }: Layout): string[] {
  return [
    ...(shards === undefined ? [] : [`${shards} ${shards === 1 ? 'shard' : 'shards'}`]),
    ...(replicas === undefined ? [] : [`${replicas} ${replicas === 1 ? 'replica' : 'replicas'}`]),
    ...(span === undefined ? [] : [`span ${span}`]),
    ...(preload === undefined ? [] : [`${showCount(preload)} keys preloaded`]),
  ];
}

export const simulatedNote = 'simulated time: CPU time is not modelled';

export function showStorage({
  storage,
  simulated,
}: {
  readonly storage: string;
  readonly simulated?: Simulated | undefined;
}): string[] {
  if (simulated === undefined) return [storage];
  return [simulatedNote, storage === 'disk' ? `disk with syncs of ${simulated.syncMs} ms` : storage];
}

export function showLinkDelay(delay: LinkDelay): string {
  const all = typeof delay === 'number' ? [delay] : delay.flatMap((row, at) => row.toSpliced(at, 1));
  return `links delayed by ${[...new Set([Math.min(...all), Math.max(...all)])].join(' to ')} ms`;
}

/** The regions, the delay, the jitter and the loss. Empty if the links were left as they are. */
export function showLinks({ linkDelayMs, jitterMs, loss, regions }: Links): string[] {
  return [
    ...(regions === undefined ? [] : [`regions ${regions.join(', ')}`]),
    ...(linkDelayMs === undefined ? [] : [showLinkDelay(linkDelayMs)]),
    ...(jitterMs ? [`jitter up to ${jitterMs} ms`] : []),
    ...(loss ? [`${+(loss * 100).toPrecision(6)} % loss`] : []),
  ];
}

export function showElection({ electionTimeoutMs, heartbeatMs }: NonNullable<RunResult['timeouts']>): string {
  return `election ${electionTimeoutMs.join('-')} ms, heartbeat ${heartbeatMs} ms`;
}

export function showWarmUp(seconds: number): string {
  return `warm-up ${seconds} s`;
}
