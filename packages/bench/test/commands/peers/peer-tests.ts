/** What has to hold of every peer that runs as processes of its own. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import type { Peer } from '../../../dist/commands/peers/peer.js';
import type { PeersResult } from '../../../src/commands/peers/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

export const patient = { timeoutMs: 10_000 };

interface PeerCase {
  /** Options of `peers` that choose this peer and its load. */
  readonly options: string;
  /** Variables of the user that must not reach the members. */
  readonly env?: NodeJS.ProcessEnv;
  readonly system: RegExp;
  readonly isSynced: boolean;
}

/** The ids of the processes that keep their data below the directory. */
function membersIn(directory: string): number[] {
  const { stdout } = spawnSync('pgrep', ['-f', `dir=${directory}/`], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean).map(Number);
}

export function testPeer(peer: Peer, { options, env, system, isSynced }: PeerCase): void {
  const line = `peers --algorithm raft --clients 16 --keys 4 --warm-up 200ms --repeat 1 ${options}`;

  beforeAll(async () => {
    const found = await peer.find();
    if ('install' in found) throw new Error(`these tests need ${peer.name}: ${found.install}`);
  });

  test('both systems pass the same checks, each row says whether it syncs, and nothing is left', async () => {
    const { ended, directory } = startBench<PeersResult>(line, env);
    const { exit, result } = await ended;
    expect(exit).toEqual(cleanExit);
    const good = { verified: true, operations: { failed: 0, unknown: 0 } };
    const ours = { ...good, acknowledgement: { isSynced: true } };
    const theirs = { ...good, system: expect.stringMatching(system), acknowledgement: { isSynced } };
    expect(result?.rows).toMatchObject([ours, theirs, ours, theirs]);
    expect(membersIn(directory)).toEqual([]);
  });

  test('Ctrl-C leaves no process and no file', async () => {
    const { ended, directory, child } = startBench(line);
    await expect.poll(() => membersIn(directory), { timeout: 60_000 }).toHaveLength(3);
    child.kill('SIGINT');
    expect((await ended).exit).toEqual({ ...cleanExit, status: 130 });
    expect(membersIn(directory)).toEqual([]);
  });

  test('kill -9 leaves no process and no file', async () => {
    const { directory, child } = startBench(line);
    await expect.poll(() => membersIn(directory), { timeout: 60_000 }).toHaveLength(3);
    child.kill('SIGKILL');
    await expect
      .poll(() => [...membersIn(directory), ...readdirSync(directory)], { timeout: 10_000 })
      .toEqual([]);
  });

  test('a member that dies fails the measurement, and the others are stopped', async () => {
    const directory = temporaryDirectory();
    const measuring = peer.withCluster(directory, async ({ openLocks }) => {
      await openLocks();
      const member = membersIn(directory)[0] as number;
      process.kill(member, 'SIGKILL');
      await expect.poll(() => spawnSync('ps', ['-p', `${member}`]).status, { timeout: 10_000 }).toBe(1);
    });
    await expect(measuring).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    expect(membersIn(directory)).toEqual([]);
  });
}
