/** Needs `nats-server` (Debian: `apt install nats-server`). `npm run test:nats` runs it. */
import { spawnSync } from 'node:child_process';
import { beforeAll, expect, test } from 'vitest';
import { nats } from '../dist/peers/nats.js';
import type { PeersResult } from '../src/peers/result.ts';
import { cleanExit, startBench, temporaryDirectory } from './start-bench.ts';

beforeAll(async () => {
  const found = await nats.find();
  if ('install' in found) throw new Error(`these tests need NATS: ${found.install}`);
});

/** The ids of the processes that keep their data below the directory. */
function membersIn(directory: string): number[] {
  const { stdout } = spawnSync('pgrep', ['-f', `store_dir=${directory}/`], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean).map(Number);
}

const peers = 'peers --algorithm raft --peer nats --clients 16 --keys 4 --duration 500ms';
const patient = { timeoutMs: 10_000 };

test('both systems pass the same checks, each row says whether it syncs, and nothing is left', async () => {
  const { ended, directory } = startBench<PeersResult>(peers);
  const { exit, result } = await ended;
  expect(exit).toEqual(cleanExit);
  const good = { verified: true, operations: { failed: 0, unknown: 0 } };
  const ours = { ...good, acknowledgement: { isSynced: true } };
  const theirs = {
    ...good,
    system: expect.stringMatching(/^JetStream 2/),
    acknowledgement: { isSynced: false },
  };
  expect(result?.rows).toMatchObject([ours, theirs, ours, theirs]);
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
  const measuring = nats.withCluster(directory, async () => {
    const member = membersIn(directory)[0] as number;
    process.kill(member, 'SIGKILL');
    await expect.poll(() => spawnSync('ps', ['-p', `${member}`]).status, { timeout: 10_000 }).toBe(1);
  });
  await expect(measuring).rejects.toMatchObject({ code: 'ERR_STOPPED' });
  expect(membersIn(directory)).toEqual([]);
});

test('the largest value is kept, an old revision conflicts, and a waiter gives up at its deadline', () =>
  nats.withCluster(temporaryDirectory(), async ({ openKv, openLocks }) => {
    const kv = await openKv();
    const value = 'x'.repeat(2 ** 20);
    expect(await kv.get('a', patient)).toBeUndefined();
    const revision = await kv.put('a', value, { ...patient, ifRevision: 0 });
    expect(await kv.get('a', patient)).toEqual({ value, revision });
    await kv.put('a', 'second', { ...patient, ifRevision: revision });
    await expect(kv.put('a', 'third', { ...patient, ifRevision: revision })).rejects.toMatchObject({
      code: 'ERR_CONFLICT',
    });

    const locks = await openLocks();
    const held = await locks.acquire('a', patient);
    await expect(locks.acquire('a', { timeoutMs: 200 })).rejects.toMatchObject({ code: 'ERR_LOCK_HELD' });
    const waiting = locks.acquire('a', patient);
    await held.release();
    expect((await waiting).token).toBeGreaterThan(held.token);
  }));
