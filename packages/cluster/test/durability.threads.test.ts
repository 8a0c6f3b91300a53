// @module-tag slow
/**
 * No command is acknowledged before a majority has it on disk. The disk traces of a real run prove it for every
 * acknowledgement. Killing processes could not, because the page cache survives them.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { DiskTraceLine } from '@quorate/cluster/node/disk-trace';
import { traceNowMs } from '@quorate/cluster/node/disk-trace';
import { describe, expect, test } from 'vitest';
import { type Acknowledgement, type AuditInput, auditDurability, readTrace } from './durability-audit.ts';
import { algorithms, leaderOf, startLedger, temporaryDirectory, withOutstanding } from './running-cluster.ts';

const nodes = ['a', 'b', 'c'];
const ids = Array.from({ length: 6_000 }, (_, at) => `<${at}>`);
const pattern = /<\d+>/g;

/**
 * A traced load with many commands under way that loses its leader half-way. The disks are slow, so that an early
 * answer would show.
 */
async function tracedRun(algorithm: string): Promise<AuditInput> {
  const traceDirectory = temporaryDirectory();
  const cluster = await startLedger({
    algorithm,
    nodes,
    storage: { directory: temporaryDirectory(), traceDirectory },
    electionTimeoutMs: [500, 1_000],
    segmentBytes: 16 * 1024,
  });
  await leaderOf(cluster);
  for (const node of nodes) cluster.faults.disk(node, { delayMs: 1 });
  const acknowledgements: Acknowledgement[] = [];
  const halfTime = ids[ids.length / 2];
  await withOutstanding(ids, 256, async (id) => {
    if (id === halfTime) await cluster.faults.kill(await leaderOf(cluster));
    await cluster.propose(id, { timeoutMs: 30_000 }).then(() => {
      acknowledgements.push({ id, atMs: traceNowMs() });
    });
  });
  await cluster.stop();
  const files = readdirSync(traceDirectory);
  const traces = new Map(files.map((file) => [file, readTrace(join(traceDirectory, file))]));
  return { traces, acknowledgements, pattern };
}

/** The same run, with altered traces of some disks. */
function withTraces(
  input: AuditInput,
  count: number,
  change: (trace: readonly DiskTraceLine[]) => DiskTraceLine[],
): AuditInput {
  const traces = [...input.traces].map(
    ([node, trace], at) => [node, at < count ? change(trace) : trace] as const,
  );
  return { ...input, traces: new Map(traces) };
}

const withoutSyncs = (trace: readonly DiskTraceLine[]) => trace.filter(({ kind }) => kind !== 'datasync');
const withLateSyncs = (trace: readonly DiskTraceLine[]) =>
  trace.map((line) => (line.kind === 'datasync' ? { ...line, endMs: line.endMs + 60_000 } : line));
/** Syncs that began during the write do not cover it. */
const withHastySyncs = (trace: readonly DiskTraceLine[]) =>
  trace.map((line) => (line.kind === 'datasync' ? { ...line, startMs: line.startMs - 60_000 } : line));
const withoutWrites = (trace: readonly DiskTraceLine[]) => trace.filter(({ kind }) => kind !== 'write');

describe.each(algorithms)('%s', (algorithm) => {
  test('every command was durable on a majority at the moment of its acknowledgement', async () => {
    const run = await tracedRun(algorithm);
    expect(run.acknowledgements).toHaveLength(ids.length);
    const report = auditDurability(run);
    expect(report.violations).toEqual([]);
    // Make sure that the run had what the audit is for: shared entries, and many segments.
    expect(report.entries).toBeGreaterThan(3 * 20);
    expect(report.segments).toBeGreaterThan(3 * 3);

    // The audit finds errors: with altered traces of two of the three disks it complains about every command.
    for (const change of [withoutSyncs, withLateSyncs, withHastySyncs, withoutWrites]) {
      expect(auditDurability(withTraces(run, 1, change)).violations.length).toBeLessThan(ids.length);
      expect(auditDurability(withTraces(run, 2, change)).violations).toHaveLength(ids.length);
    }
    // It also finds a single command that is acknowledged just before the second disk has it.
    const early = run.acknowledgements.map((ack, at) =>
      at === 3_000 ? { ...ack, atMs: ack.atMs - 1_000 } : ack,
    );
    expect(auditDurability({ ...run, acknowledgements: early }).violations).toHaveLength(1);
  });
});
