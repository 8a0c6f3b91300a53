// @module-tag slow
// @module-tag rotating
/** A process with nodes that were not stopped ends in time, whatever they are doing. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const program = fileURLToPath(new URL('./threads/exit-while.mjs', import.meta.url));

/** Runs a command as process 1 of a namespace of its own, as a container does. */
const asProcess1 = ['unshare', '--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc'] as const;
const hasNamespaces = spawnSync(asProcess1[0], [...asProcess1.slice(1), 'true']).status === 0;

interface End {
  readonly code: number | null;
  readonly signal: string | null;
  /** Time since the listeners of `exit` were called. */
  readonly tookMs: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the program until it calls `process.exit(3)` and ends. */
function run(what: string, launcher: readonly string[] = []): Promise<End> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-end-'));
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe, `${pipe}.gate`]);
  const [command, ...args] = [...launcher, process.execPath, program, what, pipe];
  // In that directory, so that a core dump is removed with it.
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], cwd: directory });
  onTestFinished(() => {
    child.kill('SIGKILL');
    rmSync(directory, { recursive: true });
  });
  let toldAtMs = Number.NaN;
  const output = { stdout: '', stderr: '' };
  child.stderr.on('data', (said: Buffer) => {
    output.stderr += said;
  });
  child.stdout.on('data', (said: Buffer) => {
    output.stdout += said;
    if (said.toString() === 'exit 3\n') toldAtMs = performance.now();
  });
  return new Promise((resolve) =>
    child.on('close', (code, signal) =>
      resolve({ code, signal, tookMs: performance.now() - toldAtMs, ...output }),
    ),
  );
}

test.each([
  ['they idle', 'nothing'],
  ['one computes without end', 'spin'],
  ["a worker of the app's computes without end and its file call waits", 'spinHere'],
  ["the pool computes for longer than a node may hang, beside a file call of the app's", 'computeInPool'],
])('with its exit code, while %s', async (_, what) => {
  expect(await run(what)).toMatchObject({ code: 3, signal: null });
});

test.each([
  ['a call of one', 'hold'],
  ['a call of one in the pool of libuv', 'holdInPool'],
])('by SIGKILL, while %s hangs, and listeners are heard before', async (_, what) => {
  const { signal, tookMs } = await run(what);
  expect(signal).toBe('SIGKILL');
  expect(tookMs).toBeLessThan(10_000);
});

test.skipIf(!hasNamespaces)(
  'as process 1, which cannot kill itself, and listeners are heard once',
  async () => {
    const { code, stdout, stderr } = await run('hold', asProcess1);
    expect(code).not.toBe(0);
    expect(stdout).toBe('exit 3\n');
    expect(stderr).toContain('aborts instead of exiting with code 3');
  },
);
