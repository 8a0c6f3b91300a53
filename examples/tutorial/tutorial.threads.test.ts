// @module-tag slow
// @module-tag nightly
/** The programs of the tutorial print what its page shows. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';

const page = readFileSync(new URL('../../docs/start/tutorial.md', import.meta.url), 'utf8');
const outputs = Array.from(page.matchAll(/^```text\n(.*?)^```/gms), ([, output]) => output);

const program = (name: string): string =>
  fileURLToPath(new URL(`../dist/tutorial/${name}.js`, import.meta.url));

async function run(file: string, cwd: string): Promise<string> {
  const options = { cwd, timeout: 50_000 };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [file], options);
  return stdout + stderr;
}

/** Kills the counter after its first write. @returns the number that it found, and the last that it saved */
async function countAndKill(cwd: string): Promise<{ found: number; saved: number }> {
  const child = spawn(process.execPath, [program('count')], { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const exit = once(child, 'exit');
  const counts = { found: Number.NaN, saved: Number.NaN };
  for await (const line of createInterface({ input: child.stdout })) {
    const [, word, count] = line.match(/^(found|saved) (\d+)/) ?? [];
    counts[word as keyof typeof counts] = Number(count);
    if (word === 'saved') child.kill('SIGKILL');
  }
  expect(await exit).toEqual([null, 'SIGKILL']);
  return counts;
}

test('the actor keeps its state through an edit', async () => {
  const folder = temporaryDirectory();
  const [guest = '', visit = ''] = Array.from(page.matchAll(/^```ts\n(.*?)^```/gms), ([, code]) => code);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(join(import.meta.dirname, '../..'), join(folder, 'node_modules/quorate'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'visit.js'), visit);
  for (const [at, greeting] of ['Hello', 'Welcome back'].entries()) {
    writeFileSync(join(folder, 'guest.js'), guest.replace('Hello', greeting));
    expect(await run('visit.js', folder)).toBe(outputs[at]);
  }
});

test('the key survives a restart, as the tutorial shows', async () => {
  const folder = temporaryDirectory();
  for (const output of outputs.slice(2, 4)) expect(await run(program('key'), folder)).toBe(output);
});

test('the counter resumes from its last acknowledged write after kill -9', async () => {
  const folder = temporaryDirectory();
  const first = await countAndKill(folder);
  expect(first.found).toBe(0);
  const { found } = await countAndKill(folder);
  // A write that was in flight at the kill may have been committed without being printed.
  expect([first.saved, first.saved + 1]).toContain(found);
});
