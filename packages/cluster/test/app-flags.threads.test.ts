// @module-tag slow
// @module-tag rotating
/** Nodes run under all flags of the app's process, or the error names the flag that prevents it. */
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from './running-cluster.ts';

const programAt = (name: string): string =>
  fileURLToPath(new URL(`./processes/${name}.mjs`, import.meta.url));
const useAndStop = programAt('use-and-stop');
const tsx = import.meta.resolve('tsx');

/** Runs Node with `flags` until it ends by itself. */
function run(flags: readonly string[]): Promise<{ code: number | null; said: string }> {
  const child = spawn(process.execPath, flags, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let said = '';
  child.stdout.on('data', (chunk: Buffer) => {
    said += chunk.toString();
  });
  return new Promise((resolve) => child.on('close', (code) => resolve({ code, said })));
}

describe('a cluster on disk runs in an app that is started by', () => {
  const imported = `import(${JSON.stringify(useAndStop)})`;
  test.each<[string, readonly string[]]>([
    ['--input-type=module --eval', ['--input-type=module', '--eval', `await ${imported}`, useAndStop]],
    ['--input-type=commonjs --eval', ['--input-type=commonjs', '--eval', imported, useAndStop]],
    ['--print', ['--print', `${imported}; ''`, useAndStop]],
    ['--import tsx', ['--import', tsx, useAndStop]],
    ['--loader', ['--no-warnings', '--loader', 'data:text/javascript,', useAndStop]],
    ['--max-old-space-size', ['--max-old-space-size=512', '--expose-gc', useAndStop]],
  ])('%s', async (_, flags) => {
    const { code, said } = await run([...flags, temporaryDirectory()]);
    expect({ code, said: said.trim() }).toEqual({ code: 0, said: 'used\n2\ntrue' });
  });
});

test.each([
  [256, 12],
  [1_024, 24],
])('with a heap of %i MiB, a node has a young generation of %i MiB', async (heapMiB, youngMiB) => {
  const source = `
    process.once('worker', (worker) => {
      console.log('young ' + worker.resourceLimits.maxYoungGenerationSizeMb);
      process.exit();
    });
    import(${JSON.stringify(useAndStop)});`;
  const { said } = await run([`--max-old-space-size=${heapMiB}`, '--eval', source, '', temporaryDirectory()]);
  expect(said).toContain(`young ${youngMiB}\n`);
});

test.each(['strict', 'throw', 'warn-with-error-code'])(
  'under --unhandled-rejections=%s a promise that the state machine leaves behind is told of, and ends no node',
  async (mode) => {
    const flags = ['--no-warnings', `--unhandled-rejections=${mode}`, programAt('propose-carelessly')];
    expect((await run(flags)).said).toBe('first\nsecond\n');
  },
);

test('what keeps the thread of a disk from starting is told, and the process ends by itself', async () => {
  const source = `
    process.env.NODE_OPTIONS = '--require=/missing.pnp.cjs';
    await import(${JSON.stringify(programAt('fail-to-start'))});`;
  const flags = ['--input-type=module', '--eval', source, '', temporaryDirectory()];
  const { code, said } = await run(flags);
  expect(said).toMatch(/^ERR_DISK_FAILED .*: the disk thread exited: .*\/missing\.pnp\.cjs/);
  expect(code).toBe(0);
});

describe('a process with --permission, whose app catches the error and ends by itself,', () => {
  const permission = process.allowedNodeEnvironmentFlags.has('--permission')
    ? '--permission'
    : '--experimental-permission';
  const refused = (flags: readonly string[]) =>
    run([permission, '--no-warnings', ...flags, programAt('fail-to-start')]);

  test('and without --allow-worker', async () => {
    const { code, said } = await refused(['--allow-fs-read=*', '--allow-fs-write=*']);
    expect(said).toMatch(/^ERR_THREAD_REFUSED .*--allow-worker is missing\n$/);
    expect(code).toBe(0);
  });

  test('and with data on disk, where Node disables fsync: nothing is written', async () => {
    const directory = join(temporaryDirectory(), 'data');
    const allowed = ['--allow-worker', '--allow-fs-read=*', '--allow-fs-write=*'];
    const { code, said } = await run([
      permission,
      '--no-warnings',
      ...allowed,
      programAt('fail-to-start'),
      directory,
    ]);
    expect(said).toMatch(/^ERR_DISK_FAILED data on disk needs fsync, which Node disables .*--permission/);
    expect(code).toBe(0);
    expect(existsSync(directory)).toBe(false);
  });

  test('and without --allow-child-process, but with a state machine whose syntax is wrong', async () => {
    const machine = join(temporaryDirectory(), 'machine.mjs');
    writeFileSync(machine, 'const two = = 2;\n');
    const { said } = await run([
      permission,
      '--no-warnings',
      '--allow-worker',
      '--allow-fs-read=*',
      programAt('fail-to-start'),
      '',
      machine,
    ]);
    expect(said).toMatch(/^ERR_MODULE_INVALID module file:.* cannot be loaded: Unexpected token '='/);
  });
});
