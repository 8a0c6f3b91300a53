// @module-tag slow
// @module-tag nightly
/** `run --config` against three processes of `quorate serve`, beside an app that writes too. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { BenchResult } from '../../dist/index.js';
import { freePorts } from '../../dist/platform/free-ports.js';
import { cleanExit, startBench } from '../start-bench.ts';

const quorate = fileURLToPath(new URL('../../../cli/bin/quorate.js', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'running-'));
const config = join(directory, 'a.json');
const members = new Map<string, ChildProcess>();
const exits: Promise<unknown>[] = [];
const patient = { timeoutMs: 60_000 };
let cluster: Cluster;
let kv: Kv;

beforeAll(async () => {
  const nodes = Object.fromEntries(
    (await freePorts(3)).map((port, at) => ['abc'.charAt(at), `127.0.0.1:${port}`]),
  );
  const secret = 'Zm9yLXRoZS10ZXN0cy1vZi10aGUtYmVuY2gtb25seS4';
  for (const here of Object.keys(nodes)) {
    const file = join(directory, `${here}.json`);
    writeFileSync(file, JSON.stringify({ nodes, secret, here, storage: { directory: here } }));
    const member = spawn(process.execPath, [quorate, 'serve', file], { stdio: 'ignore' });
    members.set(here, member);
    exits.push(once(member, 'exit'));
  }
  cluster = await Cluster.connect({ nodes, secret, ...patient });
  kv = await Kv.open(cluster, patient);
  await kv.put('k0', 'of the app', patient);
});

afterAll(async () => {
  await cluster?.stop();
  for (const member of members.values()) member.kill('SIGKILL');
  await Promise.all(exits);
  rmSync(directory, { recursive: true });
});

async function startLoad(duration: string) {
  const bench = startBench<BenchResult>(
    `run --config ${config} --rate 200 --warm-up 0s --duration ${duration}`,
  );
  await expect.poll(() => kv.count('quorate-bench/'), { timeout: 60_000 }).toBeGreaterThan(20);
  return bench;
}

test('Ctrl-C shows the result so far, and keys of a killed run are reported but kept', async () => {
  await kv.put('quorate-bench/killed/k0', '', patient);
  const { child, ended } = await startLoad('1m --repeat 2');
  child.kill('SIGINT');
  const { exit, result } = await ended;
  expect(exit).toMatchObject({ status: 130, stderr: '' });
  expect(result).toMatchObject({ incomplete: true, runs: [{ verified: true }] });
  expect(result?.runs[0]?.warnings[0]).toContain('quorate delete --prefix quorate-bench/');
  expect(await kv.count('')).toBe(2);
  await kv.delete('quorate-bench/killed/k0', patient);
});

test('SIGTERM removes the keys', async () => {
  const { child, ended } = await startLoad('1m');
  child.kill('SIGTERM');
  expect((await ended).exit).toMatchObject({ status: 143, stderr: '' });
  expect(await kv.count('')).toBe(1);
});

test("the loss of the leader's machine is reported, and only the app's keys remain", async () => {
  const { ended } = await startLoad('8s');
  const leader = (await kv.shards())[0]?.leader ?? '';
  // Like a pulled plug, a stopped process closes no socket.
  members.get(leader)?.kill('SIGSTOP');
  await kv.put('other', 1, patient);
  members.get(leader)?.kill('SIGKILL');
  const { exit, stdout, result } = await ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.runs).toMatchObject([{ algorithm: 'raft', nodes: 3, workload: 'kv', verified: true }]);
  expect(result?.runs[0]?.faults.some(({ firstAckAfterMs }) => Number(firstAckAfterMs) > 400)).toBe(true);
  expect(stdout).toContain('outage of the service');
  expect(await kv.count('')).toBe(2);
  expect(await kv.get('k0')).toMatchObject({ value: 'of the app' });
});
