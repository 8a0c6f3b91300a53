/** The body of `/metrics`: the metrics of the cluster, and the verdicts and the free space that alerts need. */
import { statfs } from 'node:fs/promises';
import type { Cluster } from '@quorate/consensus';
import { spaceOf } from '@quorate/consensus/internal';
import { inTime, systemClock } from '@quorate/core';

export interface Measured {
  readonly cluster: Cluster;
  /** Undefined on a store. */
  readonly directory: string | undefined;
  /** Rejects unless `/ready` would answer 200. */
  readonly ready: Promise<unknown>;
  readonly timeoutMs: number;
}

export async function metricsText({ cluster, directory, ready, timeoutMs }: Measured): Promise<string> {
  const [metrics, health, isReady, disk] = await Promise.all([
    cluster.prometheus({ timeoutMs }),
    cluster.health({ timeoutMs }),
    ready.then(
      () => true,
      () => false,
    ),
    directory === undefined ? undefined : diskOf(directory, timeoutMs),
  ]);
  const tolerated = health.failuresTolerated;
  return [
    metrics,
    gauge(
      'available',
      'Whether every group can commit, as this process sees it.',
      health.status !== 'unavailable',
    ),
    gauge('healthy', 'Whether the health is ok, as this process sees it.', health.status === 'ok'),
    tolerated === undefined ? '' : gauge('failures_tolerated', 'Members that may still fail.', tolerated),
    gauge('missing_copies', 'Missing replicas of groups and copies of blocks.', health.missingCopies ?? 0),
    byNode('entries_behind', 'Entries that a lagging member has yet to apply.', health.entriesBehind),
    byNode('clock_skew_seconds', 'How far a wrong clock is ahead.', health.clockSkewMs, 1_000),
    gauge('ready', 'Whether this member has caught up and votes.', isReady),
    disk && gauge('disk_size_bytes', 'Size of the file system with the data.', disk.totalBytes),
    disk && gauge('disk_free_bytes', 'Free space on it.', disk.freeBytes),
  ].join('');
}

/** A disk that hangs or fails must not take the other metrics with it. */
function diskOf(directory: string, withinMs: number) {
  const asked = statfs(directory).then(spaceOf, () => undefined);
  return inTime(systemClock, withinMs, asked, () => undefined);
}

function gauge(name: string, help: string, value: number | boolean): string {
  return `${header(name, help)}quorate_${name} ${Number(value)}\n`;
}

function byNode(name: string, help: string, values: Readonly<Record<string, number>> = {}, unit = 1): string {
  const samples = Object.entries(values).map(
    ([node, value]) => `quorate_${name}{node=${JSON.stringify(node)}} ${value / unit}\n`,
  );
  return header(name, help) + samples.join('');
}

function header(name: string, help: string): string {
  return `# HELP quorate_${name} ${help}\n# TYPE quorate_${name} gauge\n`;
}
