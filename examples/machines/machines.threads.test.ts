// @module-tag slow
// @module-tag nightly
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';
import { freeAddresses } from './members.ts';

const program = (name: string) => fileURLToPath(new URL(`../dist/machines/${name}.js`, import.meta.url));

/** The members share the example's stderr, so `close` also means that all of them have ended. */
async function run(interruptAt?: RegExp) {
  const folder = temporaryDirectory();
  const example = spawn(process.execPath, [program('main')], { env: { ...process.env, TMPDIR: folder } });
  onTestFinished(() => void example.kill('SIGTERM'));
  const lines: string[] = [];
  let stderr = '';
  example.stderr.on('data', (chunk) => {
    stderr += chunk;
  });
  createInterface(example.stdout).on('line', (line) => {
    lines.push(line);
    if (interruptAt?.test(line) === true) example.kill('SIGINT');
  });
  const [code] = await once(example, 'close');
  return { code, lines, stderr, left: readdirSync(folder) };
}

test("killing the leader's process loses nothing", async () => {
  const { lines, ...end } = await run();
  expect(end).toEqual({ code: 0, stderr: '', left: [] });
  expect(lines.slice(-3)).toEqual([
    expect.stringMatching(/^Killing the leader [abc] with SIGKILL, after 500 writes\.$/),
    expect.stringMatching(/^[abc] has taken over/),
    'Nothing was lost: all 1000 keys have their value and their revision.',
  ]);
});

test('an interrupt leaves no process and no folder', async () => {
  expect(await run(/^Starting/)).toMatchObject({ code: 130, left: [] });
});

test('an app runs a member, and a script finds it by its address', async () => {
  const nodes = await freeAddresses(['a']);
  const env = {
    ...process.env,
    NODES: JSON.stringify(nodes),
    QUORATE_HERE: 'a',
    QUORATE_SECRET: 'x'.repeat(32),
  };
  const app = spawn(process.execPath, [program('app')], {
    env,
    cwd: temporaryDirectory(),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(app, 'close');
  onTestFinished(async () => {
    app.kill('SIGKILL');
    await closed;
  });
  expect(await Promise.race([once(createInterface(app.stdout), 'line'), closed])).toEqual(['ready']);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [program('client'), ...Object.values(nodes)],
    { env },
  );
  expect(stdout).toContain('revision');
  app.kill('SIGTERM');
  expect(await closed).toEqual([0, null]);
});
