// @module-tag slow
// @module-tag rotating
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { startBench } from '../start-bench.ts';

test.each([
  ['limit --clients 1 --duration 30s', 'quorate-limit'],
  ['groups --groups 1 --idle 30s', 'quorate-groups'],
  ['sql --part compare --compared 2', 'quorate-sql'],
  ['actors --actors 2000 --clients 8', 'quorate-actors'],
])('kill -9 of %s leaves no process and no file', async (line, prefix) => {
  const { child, directory, ended } = startBench(line, {}, []);
  const patient = { timeout: 20_000 };
  const files = (): string[] => readdirSync(directory, { recursive: true, encoding: 'utf8' });
  await expect
    .poll(() => files().filter((file) => file.startsWith(prefix)).length, patient)
    .toBeGreaterThan(1);
  const listed = (...args: string[]): string[] =>
    spawnSync('ps', args, { encoding: 'utf8' }).stdout.split('\n').filter(Boolean);
  const started = listed('-A', '-o', 'ppid=,pid=').flatMap((row) => {
    const [parent, pid = ''] = row.trim().split(/ +/);
    return Number(parent) === child.pid ? pid : [];
  });
  child.kill('SIGKILL');
  await expect.poll(() => readdirSync(directory), patient).toEqual([]);
  // In a container nobody may collect a process that has ended.
  const running = () =>
    listed('-o', 'stat=', '-p', started.join(',')).filter((state) => !state.includes('Z'));
  await expect.poll(running, patient).toEqual([]);
  await ended;
});
