// @module-tag slow
/** On a terminal, `quorate members` removes only the members that the operator has confirmed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Folder, patient } from './command.ts';

const slowly = { timeoutMs: 60_000 };

function onTerminal({ path }: Folder, line: string) {
  const command = `'${process.execPath}' '${join(import.meta.dirname, '../bin/quorate.js')}' ${line}`;
  const child = spawn('script', ['-qec', command, '/dev/null'], { cwd: path });
  onTestFinished(() => void child.kill());
  const terminal = { text: '', input: child.stdin, ended: once(child, 'close') };
  child.stdout.on('data', (chunk) => {
    terminal.text += chunk;
  });
  return terminal;
}

test('no member is removed with stderr redirected, or after a change during the question', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  folder.write('quorate.json', { storage });
  await using cluster = await Cluster.start({ nodes: 2, storage });

  const piped = onTerminal(folder, 'members a 2>&1 | cat');
  await piped.ended;
  expect.soft(piped.text).toContain('this would remove b');

  await cluster.reconfigure({ members: ['a', 'b'] }, slowly);
  const asked = onTerminal(folder, 'members a');
  await vi.waitUntil(() => asked.text.includes('Type "yes"'), patient);
  await cluster.reconfigure({ members: ['a', 'b', 'c'] }, slowly);
  asked.input.write('yes\n');
  await asked.ended;
  expect(asked.text).toContain('ERR_EPOCH_CHANGED');
  expect(await cluster.members(slowly)).toHaveLength(3);
}, 300_000);
