// @module-tag slow
// @module-tag rotating
/** A full or stalled standard output neither ends a member nor keeps a command from ending. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { Folder, program } from './command.ts';

const slowly = { timeoutMs: 60_000 };

test('a member serves with a full log, and an export fails on a full disk or a stalled pipe', async () => {
  const folder = new Folder();
  const start = (line: string) => {
    const child = spawn('sh', ['-c', `exec ${process.execPath} ${program} ${line}`], { cwd: folder.path });
    onTestFinished(() => void child.kill('SIGKILL'));
    return { child, code: once(child, 'exit').then(([code]) => code) };
  };
  folder.write('quorate.json', { nodes: 1, storage: { directory: 'data' } });
  const member = start('serve --config quorate.json > /dev/full 2>&1');
  await using cluster = await Cluster.connect({ directory: join(folder.path, 'data'), ...slowly });
  const kv = await Kv.open(cluster, slowly);
  for (let key = 0; key < 20; key++) await kv.put(`${key}`, 'x'.repeat(100_000), slowly);

  const [full, late, interrupted] = [
    start('export > /dev/full'),
    start('export --timeout 3000'),
    start('export 2>&1'),
  ];
  await once(interrupted.child.stdout, 'readable');
  interrupted.child.kill('SIGTERM');
  expect(await Promise.all([full.code, late.code, interrupted.code])).toEqual([1, 1, 1]);
  member.child.kill('SIGTERM');
  expect(await member.code).toBe(0);
}, 180_000);

test('a member whose own module prints to a stopped terminal serves, and ends at a signal', async () => {
  const folder = new Folder();
  const ledger = new URL('../../cluster/test/machines/ledger.mjs', import.meta.url);
  folder.write(
    'machine.mjs',
    `console.log('out'); console.error('error'); export { default } from '${ledger}';`,
  );
  folder.write('quorate.json', { nodes: 1, stateMachine: './machine.mjs', storage: { directory: 'data' } });
  const line = `read go; ${process.execPath} ${program} serve quorate.json & read stop; kill $!; wait 2> /dev/null; touch ended`;
  const terminal = spawn('script', ['-qec', line, '/dev/null'], { cwd: folder.path });
  onTestFinished(() => void terminal.kill('SIGKILL'));
  const ctrlS = '\x13';
  terminal.stdin.write(`${ctrlS}\n`);
  await using cluster = await Cluster.connect({ directory: join(folder.path, 'data'), ...slowly });
  await cluster.propose('one', slowly);
  terminal.stdin.write('\n');
  await expect.poll(() => existsSync(join(folder.path, 'ended')), { timeout: slowly.timeoutMs }).toBe(true);
}, 180_000);
