/** Preloaded into every thread of a counting process, where it counts function calls and allocated bytes. */
import { type Profiler, Session } from 'node:inspector';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { BroadcastChannel, isMainThread } from 'node:worker_threads';
import type { ThreadCounts } from './counts.ts';

export const channels = { request: 'cost-request', report: 'cost-report', start: 'cost-start' };

// Otherwise the slow code of this process would cause early snapshots, which `put-snapshots` counts separately.
Reflect.set(globalThis, Symbol.for('quorate.countsCost'), true);

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });

let collections: GCProfiler | undefined;
let usedBefore = 0;
let sinceMs = 0;

/** The functions of Node itself are left out, because they change with its version. */
function callsIn(scripts: readonly Profiler.ScriptCoverage[]): ThreadCounts['calls'] {
  return scripts
    .flatMap(({ url, functions }) => (url.startsWith('file:') ? functions : []))
    .map(({ functionName, ranges }) => [functionName || '(anonymous)', ranges[0]?.count ?? 0]);
}

/** Reports what the thread has done since the last call. The report itself is not counted. */
export function takeCounts(report: (counts: ThreadCounts) => void): void {
  const elapsedMs = performance.now() - sinceMs;
  let bytes = getHeapStatistics().used_heap_size - usedBefore;
  for (const { beforeGC, afterGC } of collections?.stop().statistics ?? [])
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  session.post('Profiler.takePreciseCoverage', (error, coverage) => {
    if (error !== null) throw error;
    report({ elapsedMs, bytes, calls: callsIn(coverage.result) });
  });
  collections = new GCProfiler();
  collections.start();
  sinceMs = performance.now();
  usedBefore = getHeapStatistics().used_heap_size;
}

export function broadcast(name: string, message: unknown): void {
  const channel = new BroadcastChannel(name);
  channel.postMessage(message);
  channel.close();
}

// Reports have a channel of their own, since a thread that received those of the others would count their bytes.
if (!isMainThread) {
  new BroadcastChannel(channels.request).unref().onmessage = () =>
    takeCounts((counts) => broadcast(channels.report, counts));
  broadcast(channels.start, null);
}
