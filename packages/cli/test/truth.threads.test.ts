// @module-tag slow
/** Looking creates nothing, and the command's exit status and verdicts are true. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { Locks } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { Folder, patient, program } from './command.ts';

const slowly = { timeoutMs: 60_000 };

function startIn(folder: Folder): Promise<Cluster> {
  folder.write('quorate.json', { storage: { directory: 'data' } });
  return Cluster.start({ nodes: 1, storage: { directory: join(folder.path, 'data'), shared: true } });
}

async function expectCalls(folder: Folder, calls: readonly (readonly [string, number, string?])[]) {
  for (const [line, expected, text = ''] of calls) {
    const { code, stdout, stderr } = await folder.call(line);
    const printed = (stdout + stderr).replaceAll(/\s+/g, ' ');
    expect.soft([code, printed], line).toEqual([expected, expect.stringContaining(text)]);
  }
}

test('only a command that adds data creates a group, and a stopped directory is judged truly', async () => {
  const folder = new Folder();
  await using cluster = await startIn(folder);
  await expectCalls(folder, [
    ...['list', 'export', 'locks', 'actors', 'rebalance', 'delete a --prefix'].map(
      (line) => [line, 0] as const,
    ),
    ...['jobs', 'jobs list', 'jobs retry --queue q --state failed', 'files', 'files check'].map(
      (line) => [line, 0] as const,
    ),
    ...['get a', 'delete a', 'jobs get a', 'jobs cancel a', 'files get /a -', 'files rm /a'].map(
      (line) => [line, 1, 'ERR_NOT_FOUND'] as const,
    ),
    ['watch --timeout 1000', 1],
    ['sql shop select(6*7)', 0, '42'],
  ]);
  expect(await observerOf(cluster).namedGroups(slowly)).toEqual([]);

  await expectCalls(folder, [
    ['files put quorate.json /photos/a', 0],
    ['files ls /photos/', 0, '/photos/a'],
    ['files rm /photos/ --recursive', 2],
  ]);
  await cluster.stop();
  await expectCalls(folder, [['inspect data', 0, 'quorate files check']]);

  // The first letter of a claim says whether its holder saw a local file system or a shared one.
  for (const [claim, code, text] of [
    ['lock.l00000000000', 0, '/photos/'],
    ['lock.s00000000000', 1, 'is locked by process 7 on elsewhere'],
  ] as const) {
    folder.write(`data/${claim}.holder`, { pid: 7, host: 'elsewhere', boot: 'earlier' });
    const link = join(folder.path, 'data/lock.0.sock');
    symlinkSync(`${claim}.sock`, link);
    await expectCalls(folder, [['files ls', code, text]]);
    rmSync(link);
  }
}, 300_000);

test('no option of a command under a lock is lost in silence', () =>
  expectCalls(new Folder(), [
    ['lock --timeout 5 name -h', 0, 'Usage'],
    ['lock name job -h db1', 2, 'put -- before'],
    ['lock name job --version 1.2', 2, 'put -- before'],
    ['lock name --unknown -- job -h', 2, 'unknown option'],
    ['lock name --directory absent job --json', 2, 'To pass --json on to it, put -- before'],
    ['lock name --directory absent npm test -- -u', 2, 'To pass -- on to it, put -- before'],
    ['lock name --directory absent job today', 1, 'absent'],
  ]));

test('a command that SIGINT cuts short dies of it, after it has cleaned up', async () => {
  const folder = new Folder();
  await using cluster = await startIn(folder);
  const locks = await Locks.open(cluster, slowly);
  const waitersOf = async () =>
    (await locks.list('name', slowly)[Symbol.asyncIterator]().next()).value?.waiters;
  const lock = (script: string) => {
    const child = spawn(process.execPath, [program, 'lock', 'name', '--', 'sh', '-c', script], {
      cwd: folder.path,
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    return {
      begun: once(child.stdout, 'data'),
      interrupt: () => child.kill('SIGINT') && once(child, 'close'),
    };
  };
  const holder = lock('echo begun; exec sleep 120');
  await holder.begun;
  const waiter = lock('true');
  await expect.poll(waitersOf, patient).toBe(1);
  expect(await waiter.interrupt()).toEqual([null, 'SIGINT']);
  expect(await holder.interrupt()).toEqual([null, 'SIGINT']);
  expect(await waitersOf()).toBeUndefined();

  const handling = lock('trap "exit 3" INT; echo begun; for i in $(seq 120); do sleep 1; done');
  await handling.begun;
  expect(await handling.interrupt()).toEqual([3, null]);
}, 300_000);

test('removing all files asks on a terminal, and Ctrl-C at the question stops a script', async () => {
  const folder = new Folder();
  folder.write('script.sh', `'${process.execPath}' '${program}' files rm / --recursive; echo continued`);
  const terminal = spawn('script', ['-qec', 'exec bash script.sh', '/dev/null'], { cwd: folder.path });
  onTestFinished(() => void terminal.kill('SIGKILL'));
  let shown = '';
  terminal.stdout.on('data', (chunk) => (shown += chunk));
  await expect.poll(() => shown, patient).toContain('remove all files');
  terminal.stdin.write('\x03');
  await once(terminal, 'close');
  expect(shown).toContain('nothing was changed');
  expect(shown).not.toContain('continued');
}, 300_000);
