// @module-tag slow
/** A disk hangs and blocks its thread, and the other nodes of the process are not affected. */
import { execFileSync, spawn } from 'node:child_process';
import { constants, existsSync, readdirSync, rmSync } from 'node:fs';
import { access, open } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '@quorate/cluster';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import {
  algorithms,
  countsOf,
  eventually,
  freshIds,
  type Ledger,
  leaderOf,
  nodeIs,
  outcomeOf,
  preparedDirectory,
  startLedger,
  temporaryDirectory,
} from './running-cluster.ts';

const stopTimeoutMs = 1_000;
const timeoutMs = 20_000;
const heldDiskCalls = fileURLToPath(new URL('./held-disk-calls.pnp.cjs', import.meta.url));

beforeEach(() => {
  vi.stubEnv('NODE_OPTIONS', `--require=${heldDiskCalls}`);
  return () => vi.unstubAllEnvs();
});

/** The threads of this process: those of the nodes, of their disks, and of Node. */
const threads = (): number => readdirSync('/proc/self/task').length;

/** How long a command takes, in milliseconds: the median of several, one after the other. */
async function pace(cluster: Cluster<Ledger>, ids: readonly string[]): Promise<number> {
  const tookMs: number[] = [];
  for (const id of ids) {
    const startMs = performance.now();
    await cluster.propose(id, { timeoutMs });
    tookMs.push(performance.now() - startMs);
  }
  return tookMs.sort((a, b) => a - b)[Math.floor(ids.length / 2)] as number;
}

/** Stops the cluster. @returns how long that took, and the warnings */
async function stop(cluster: Cluster<Ledger>): Promise<{ tookMs: number; warnings: string[] }> {
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  const startMs = performance.now();
  await cluster.stop();
  return { tookMs: performance.now() - startMs, warnings };
}

/** Makes such calls of `node` hang from now on. @returns a function that lets them return */
function hold(directory: string, node: string, call: string): () => Promise<void> {
  const pipe = join(directory, `${node}.held-${call}`);
  execFileSync('mkfifo', [pipe]);
  const letGo = async (): Promise<void> => {
    if (!existsSync(pipe)) return;
    const end = await open(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    rmSync(pipe);
    await end.close();
  };
  onTestFinished(letGo);
  return letGo;
}

describe.each(oneInCi(algorithms, 1))('%s', (algorithm) => {
  test('a leader whose disk hangs by a fault is deposed, the other two go on, and all threads end', async () => {
    // Node starts its pool of threads for files at the first asynchronous call, and never ends it.
    await access(heldDiskCalls);
    const threadsBefore = threads();
    const cluster = await startLedger({
      algorithm,
      storage: { directory: temporaryDirectory() },
      stopTimeoutMs,
    });
    const ids = freshIds(30);
    const healthyMs = await pace(cluster, ids.slice(0, 15));
    const hung = await leaderOf(cluster);
    cluster.faults.disk(hung, { hang: true });
    // The first write notices that the disk hangs, and waits for the next leader.
    expect(await pace(cluster, ids.slice(15))).toBeLessThan(3 * healthyMs + 20);
    await leaderOf(cluster, hung);
    expect(await countsOf(cluster)).toEqual(new Map(ids.map((id) => [id, 1])));

    const { tookMs, warnings } = await stop(cluster);
    expect(tookMs).toBeLessThan(stopTimeoutMs + 1_000);
    expect(warnings).toEqual([]);
    await eventually('all threads are gone', () => threads() <= threadsBefore);
  });

  test.each([
    ['writevSync', 1],
    ['fdatasyncSync', 2],
  ])(
    'a leader whose disk the kernel holds in %s holds nobody else, only its directory',
    async (call, disks) => {
      const nodes = 2 * disks + 1;
      const directory = temporaryDirectory();
      const options = { algorithm, nodes, storage: { directory }, stopTimeoutMs };
      const cluster = await startLedger(options);
      const ids = freshIds(15 * (1 + disks));
      const healthyMs = await pace(cluster, ids.slice(0, 15));
      // The leader's disk hangs, and among five nodes also its successor's. The others are still a quorum.
      const hung: string[] = [];
      const letGo: (() => Promise<void>)[] = [];
      for (let first = 15; first < ids.length; first += 15) {
        const leader = await leaderOf(cluster, ...hung);
        hung.push(leader);
        letGo.push(hold(directory, leader, call));
        expect(await pace(cluster, ids.slice(first, first + 15))).toBeLessThan(3 * healthyMs + 20);
        await leaderOf(cluster, ...hung);
      }
      for (const node of Object.keys(cluster.status().nodes)) {
        if (!hung.includes(node))
          await nodeIs(cluster, node, ({ appliedIndex }) => appliedIndex >= ids.length);
      }
      const threadsMeanwhile = threads();

      const { tookMs, warnings } = await stop(cluster);
      expect(tookMs).toBeLessThan(stopTimeoutMs + 1_000);
      expect(warnings).toEqual([
        expect.stringMatching(`^the disk of ${hung.map(() => '[a-e]').join(', ')} hangs`),
      ]);
      // The two threads of each healthy node have ended; those of the others cannot yet.
      await eventually('only what hangs is left', () => threads() <= threadsMeanwhile - 2 * (nodes - disks));
      await expect(startLedger(options)).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });

      await Promise.all(letGo.map((release) => release()));
      await eventually('their threads are gone, too', () => threads() <= threadsMeanwhile - 2 * nodes);
      const again = await eventually('the directory is free', () =>
        startLedger(options).catch(() => undefined),
      );
      expect(await countsOf(again)).toEqual(new Map(ids.map((id) => [id, 1])));
    },
  );
});

test('a majority of disks held by the kernel acknowledges nothing, until one of them lets go', async () => {
  const directory = temporaryDirectory();
  const cluster = await startLedger({ storage: { directory }, stopTimeoutMs });
  const [before, meanwhile, after] = freshIds(3) as [string, string, string];
  await cluster.propose(before, { timeoutMs });
  const releases = ['a', 'b'].map((node) => hold(directory, node, 'fdatasyncSync'));
  expect(await outcomeOf(cluster.propose(meanwhile, { timeoutMs: 1_000 }))).not.toBe('acknowledged');
  await releases[0]?.();
  await cluster.propose(after, { timeoutMs });
  const counts = await countsOf(cluster);
  expect([counts.get(before), counts.get(after)]).toEqual([1, 1]);
  expect(counts.get(meanwhile) ?? 0).toBeLessThanOrEqual(1);
  await Promise.all(releases.map((release) => release()));
});

const usedDirectory = preparedDirectory(async (directory) => {
  const before = await startLedger({ storage: { directory } });
  await before.propose('before', { timeoutMs });
  await before.stop();
});

test('a start does not wait for a disk that the kernel holds, and its node joins when it lets go', async () => {
  const storage = { directory: await usedDirectory() };
  const letGo = hold(storage.directory, 'c', 'writevSync');
  const warnings: string[] = [];
  const cluster = await startLedger({ storage });
  cluster.on('warning', ({ message }) => warnings.push(message));
  await cluster.propose('without c', { timeoutMs });
  expect(warnings).toEqual([expect.stringMatching(/^node c has not opened its disk/)]);
  expect(cluster.status().nodes['c']?.role).toBe('starting');
  await letGo();
  const { appliedIndex } = cluster.status().nodes[await leaderOf(cluster)] ?? { appliedIndex: 0 };
  await nodeIs(cluster, 'c', (status) => status.role === 'follower' && status.appliedIndex >= appliedIndex);
});

test('a start whose majority of disks the kernel holds ends in time, and says which', async () => {
  const storage = { directory: await usedDirectory() };
  const releases = ['b', 'c'].map((node) => hold(storage.directory, node, 'writevSync'));
  const startTimeoutMs = 3_000;
  const startMs = performance.now();
  const started = startLedger({ storage, stopTimeoutMs, startTimeoutMs });
  await expect(started).rejects.toMatchObject({
    code: 'ERR_DISK_FAILED',
    message: expect.stringMatching(/: .*\bb, c\b.* did not answer$/),
  });
  expect(performance.now() - startMs).toBeLessThan(startTimeoutMs + stopTimeoutMs + 2_000);
  await Promise.all(releases.map((release) => release()));
  const again = await eventually('the directory is free', () =>
    startLedger({ storage }).catch(() => undefined),
  );
  expect(await countsOf(again)).toEqual(new Map([['before', 1]]));
});

test('faults name a disk that the kernel holds, and its node is back when that lets go', async () => {
  const storage = { directory: temporaryDirectory() };
  const cluster = await startLedger({ storage, stopTimeoutMs, startTimeoutMs: 5_000 });
  await cluster.propose('before', { timeoutMs });
  const node = await leaderOf(cluster);
  const letGo = hold(storage.directory, node, 'fdatasyncSync');
  await cluster.propose('meanwhile', { timeoutMs });
  const hangs = (message: RegExp) => ({
    code: 'ERR_DISK_FAILED',
    message: expect.stringMatching(message),
    details: { node },
  });
  await expect(cluster.faults.kill(node)).rejects.toMatchObject(
    hangs(/thread .* has not ended within 1000 ms/),
  );
  await expect(cluster.faults.restart(node)).rejects.toMatchObject(
    hangs(/thread .* has not ended within 5000 ms/),
  );
  await cluster.faults.heal();
  await cluster.propose('healed', { timeoutMs });
  // The restarted node opens its disk, which still hangs.
  const letGoOfOpening = hold(storage.directory, node, 'writevSync');
  await letGo();
  await eventually('its former thread has ended', () => cluster.status().nodes[node]?.role === 'starting');
  await expect(cluster.faults.restart(node)).rejects.toMatchObject(
    hangs(/has not opened its disk within 5000 ms/),
  );
  await letGoOfOpening();
  await nodeIs(cluster, node, ({ role, appliedIndex }) => role === 'follower' && appliedIndex >= 3);
});

test.each([
  ['stop', 'acknowledged\nstopped\n'],
  ['exit', 'acknowledged\n'],
])('a process that ends by %s while the kernel holds a disk does not stay for it', async (end, says) => {
  const directory = temporaryDirectory();
  const program = fileURLToPath(new URL('./processes/stop-with-hung-disk.mjs', import.meta.url));
  const child = spawn(process.execPath, [program, directory, end], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let said = '';
  child.stdout.on('data', (chunk: Buffer) => {
    said += chunk.toString();
  });
  const [, signal] = await new Promise<unknown[]>((resolve) =>
    child.on('close', (...end: unknown[]) => resolve(end)),
  );
  expect(said).toBe(says);
  expect(signal).toBe('SIGKILL');
  for (const name of readdirSync(directory)) if (name.includes('.held-')) rmSync(join(directory, name));
  const again = await startLedger({ storage: { directory } });
  expect(await countsOf(again)).toEqual(new Map([['while it hangs', 1]]));
});
