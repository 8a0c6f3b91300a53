// @module-tag slow
/** `quorate lock` never lets two commands work at once. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Locks } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { batchArguments } from '../src/lock/windows-command.ts';
import { Folder, patient, program } from './command.ts';

function stateOf(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[2]?.replace('Z', 'ended');
  } catch {
    return 'ended';
  }
}

function startIn(folder: Folder): Promise<Cluster> {
  folder.write('quorate.json', { storage: { directory: 'data' } });
  return Cluster.start({ nodes: 1, storage: { directory: join(folder.path, 'data'), shared: true } });
}

test('the program that a script started has ended before the next holder begins', async () => {
  const folder = new Folder();
  await using cluster = await startIn(folder);
  const locks = await Locks.open(cluster, { timeoutMs: 60_000, ttlMs: 600_000 });
  folder.write('script.sh', 'ulimit -c 0; sh $1.sh $PPID; true');
  folder.write('stubborn.sh', 'trap "" TERM; echo $$ $1; exec sleep 120');
  folder.write(
    'slow.sh',
    'trap "sleep 2; exit" TERM QUIT; echo $$ $1; for i in $(seq 120); do sleep 1; done',
  );
  folder.write('regrouped.sh', 'timeout 120 sh slow.sh $1');
  const cases = [
    ['SIGTERM', 'quorate', 'regrouped', 143],
    ['SIGSTOP', 'quorate', 'stubborn', 1],
    ['SIGKILL', 'quorate', 'stubborn', null],
    ['SIGKILL', 'supervisor', 'stubborn', 1],
    ['SIGTERM', 'quorate', 'slow', 143],
    ['SIGQUIT', 'quorate', 'slow', 131],
  ] as const;
  await Promise.all(
    cases.map(async ([signal, target, work, code]) => {
      const name = `${signal}-${target}-${work}`;
      const run = folder.start(`lock ${name} --timeout 90000 -- sh script.sh ${work}`);
      await vi.waitUntil(() => run.stdout.endsWith('\n'), patient);
      const [worker, supervisor] = run.stdout.split(' ').map(Number) as [number, number];
      // It sleeps again once it has reported the command's id.
      await vi.waitUntil(() => stateOf(supervisor) === 'S', patient);
      if (target === 'supervisor') process.kill(supervisor, signal);
      else void run.end(signal);
      await locks.acquire(name);
      expect(stateOf(worker), name).toBe('ended');
      expect((await run.end('SIGCONT')).code, name).toBe(code);
    }),
  );
}, 300_000);

test('a command reads the terminal, survives Ctrl-C, and gets the secret unless it is hidden', async () => {
  const folder = new Folder();
  await using _ = await startIn(folder);
  folder.write(
    'ask.sh',
    'exec < $1; trap "echo caught" INT; echo ready; for i in 1 2; do read word && break; done; echo "got $word [$QUORATE_SECRET]"',
  );
  for (const [words, secret] of [
    ['-- sh ask.sh /dev/tty', 'hidden'],
    ['--foreground --hide-secret -- sh ask.sh /dev/tty', ''],
  ]) {
    const line = `exec ${process.execPath} ${program} lock name --timeout 90000 ${words}`;
    const env = { ...process.env, QUORATE_SECRET: 'hidden' };
    const terminal = spawn('script', ['-qec', line, '/dev/null'], { cwd: folder.path, env });
    onTestFinished(() => void terminal.kill('SIGKILL'));
    let shown = '';
    terminal.stdout.on('data', (chunk) => (shown += chunk));
    for (const [awaited, typed] of [
      ['ready', '\x03'],
      ['caught', 'hello\n'],
    ] as const) {
      await expect.poll(() => shown, patient).toContain(awaited);
      terminal.stdin.write(typed);
    }
    expect((await once(terminal, 'close'))[0]).toBe(0);
    expect(shown).toContain(`got hello [${secret}]`);
    expect(shown.includes('warning: with --foreground')).toBe(line.includes('--foreground'));
  }
  expect(await folder.run('lock name -- ./absent')).toMatchObject({
    code: 127,
    stderr: expect.stringContaining('does not exist'),
  });
}, 300_000);

test('on a terminal, the descendants of a command are ended, and the rest of its pipeline is not', async () => {
  const folder = new Folder();
  await using _ = await startIn(folder);
  folder.write(
    'work.sh',
    'trap "sleep 1; echo ended; exit" TERM; echo ready; for i in $(seq 120); do sleep 1; done',
  );
  folder.write('script.sh', '(sh work.sh &); env -i sh work.sh; true');
  folder.write(
    'lock.sh',
    `echo pid $$; exec ${process.execPath} ${program} lock name --timeout 90000 -- sh script.sh`,
  );
  const line = '(sh lock.sh; echo released $?) | cat';
  const terminal = spawn('script', ['-qec', line, '/dev/null'], { cwd: folder.path });
  onTestFinished(() => void terminal.kill('SIGKILL'));
  let shown = '';
  terminal.stdout.on('data', (chunk) => (shown += chunk));
  await expect.poll(() => shown, patient).toMatch(/ready.*ready/s);
  process.kill(Number(/pid (\d+)/.exec(shown)?.[1]), 'SIGTERM');
  await expect.poll(() => shown, patient).toMatch(/ended.*ended.*released 143/s);
}, 300_000);

test('for Windows, a batch file is found in PATH, and its arguments stay text', () => {
  const folder = new Folder();
  for (const name of ['npm', 'npm.cmd', 'node.exe', 'node.cmd']) folder.write(`my tools/${name}`, '');
  const tools = join(folder.path, 'my tools');
  expect(batchArguments(['npm', 'run', 'a&b', '', 'c d\\'], `absent;"${tools}"`)?.at(-1)).toBe(
    `""${join(tools, 'npm.cmd')}" run "a&b" "" "c d\\\\""`,
  );
  expect(batchArguments(['node', '%PATH%'], tools)).toBeUndefined();
  expect(() => batchArguments(['npm', '%PATH%'], tools)).toThrow('would interpret');
});
