/** Needs `etcd` on the PATH (Debian: `apt install etcd-server`). `npm run test:etcd` runs it. */
import { spawnSync } from 'node:child_process';
import { beforeAll, expect, test } from 'vitest';
import { etcd } from '../dist/peers/etcd.js';
import type { PeersResult } from '../src/peers/result.ts';
import { cleanExit, startBench, temporaryDirectory } from './start-bench.ts';

beforeAll(async () => {
  const found = await etcd.find();
  if ('install' in found) throw new Error(`these tests need etcd: ${found.install}`);
});

/** The ids of the processes that keep their data below the directory. */
function membersIn(directory: string): number[] {
  const { stdout } = spawnSync('pgrep', ['-f', `data-dir=${directory}/`], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean).map(Number);
}

const peers = 'peers --algorithm raft --peer etcd --clients 16 --keys 4 --cas 0.3 --duration 1s';
const patient = { timeoutMs: 10_000 };

test('both systems pass the same checks, whatever ETCD_ variables are set, and nothing is left', async () => {
  const { ended, directory } = startBench<PeersResult>(peers, { ETCD_NAME: 'mine' });
  const { exit, result } = await ended;
  expect(exit).toEqual(cleanExit);
  const good = { verified: true, acknowledgement: { isSynced: true }, operations: { failed: 0, unknown: 0 } };
  const ofEtcd = { ...good, system: expect.stringMatching(/^etcd 3/) };
  expect(result?.rows).toMatchObject([good, ofEtcd, good, ofEtcd]);
  expect(membersIn(directory)).toEqual([]);
});

test('Ctrl-C leaves no process and no file', async () => {
  const { ended, directory, child } = startBench(peers);
  await expect.poll(() => membersIn(directory), { timeout: 60_000 }).toHaveLength(3);
  child.kill('SIGINT');
  expect((await ended).exit).toEqual({ ...cleanExit, status: 130 });
  expect(membersIn(directory)).toEqual([]);
});

test('a member that dies fails the measurement, and the others are stopped', async () => {
  const directory = temporaryDirectory();
  const measuring = etcd.withCluster(directory, async ({ openLocks }) => {
    await openLocks();
    const member = membersIn(directory)[0] as number;
    process.kill(member, 'SIGKILL');
    await expect.poll(() => spawnSync('ps', ['-p', `${member}`]).status).toBe(1);
  });
  await expect(measuring).rejects.toMatchObject({ code: 'ERR_STOPPED' });
  expect(membersIn(directory)).toEqual([]);
});

test('a waiter that gives up leaves the queue, and does not pass the lock on', () =>
  etcd.withCluster(temporaryDirectory(), async ({ openLocks }) => {
    const locks = await openLocks();
    const held = await locks.acquire('a', patient);
    const waits = [500, 1_000, 1_500].map((timeoutMs) => locks.acquire('a', { timeoutMs }));
    expect(await Promise.allSettled(waits)).toMatchObject(
      waits.map(() => ({ reason: { code: 'ERR_LOCK_HELD' } })),
    );
    await held.release();
    expect((await locks.acquire('a', patient)).token).toBeGreaterThan(held.token);
  }));
