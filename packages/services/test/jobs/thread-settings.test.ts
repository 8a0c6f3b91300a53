/** How the flags of the process and the limits of its container affect task threads. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { threadFlagsOf } from '@quorate/cluster/platform/thread-flags';
import { heapLimitWarning } from '@quorate/core/internal';
import { expect, onTestFinished, test } from 'vitest';
import { cpuQuota } from '../../src/jobs/process/usable-cores.ts';

test.each<[string, number, string, Record<string, string>]>([
  ['a container', 1.5, '0::/', { 'cpu.max': '150000 100000\n' }],
  ['no quota', Number.POSITIVE_INFINITY, '0::/', { 'cpu.max': 'max 100000\n' }],
  [
    'a parent group',
    2,
    '0::/pod/app',
    { 'pod/cpu.max': '200000 100000\n', 'pod/app/cpu.max': '400000 100000\n' },
  ],
  [
    'version 1',
    0.5,
    '5:cpuset:/\n4:cpu,cpuacct:/docker/1',
    { 'cpu/cpu.cfs_quota_us': '50000\n', 'cpu/cpu.cfs_period_us': '100000\n' },
  ],
  [
    'version 1 without one',
    Number.POSITIVE_INFINITY,
    '4:cpu:/',
    { 'cpu/cpu.cfs_quota_us': '-1\n', 'cpu/cpu.cfs_period_us': '100000\n' },
  ],
  ['no files', Number.POSITIVE_INFINITY, '0::/', {}],
])('the CPU quota with %s is %d', (_, cores, groups, files) => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-cgroup-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  write('proc/self/cgroup', `${groups}\n`);
  for (const [path, text] of Object.entries(files)) write(`sys/fs/cgroup/${path}`, text);
  expect(cpuQuota(root)).toBe(cores);
});

test('threads inherit all flags, except in an app with --input-type', () => {
  const kept = ['--import', 'tsx', '--allow-fs-read=/app'];
  const execArgv = ['--max-old-space-size=99', ...kept, '--eval', 'code'];
  expect(threadFlagsOf({ execArgv, env: {} })).toEqual({});
  expect(threadFlagsOf({ execArgv: ['--input-type', 'module', ...execArgv], env: {} }).execArgv).toEqual(
    kept,
  );
  const env = { HOME: '/home', NODE_OPTIONS: '--no-warnings --input-type=module' };
  expect(threadFlagsOf({ execArgv, env })).toEqual({
    execArgv: kept,
    env: { HOME: '/home', NODE_OPTIONS: '--no-warnings ' },
  });
});

test.each(['--max-old-space-size=2048', '--max_old_space_size=2048', '--max-heap-size=2048'])(
  '%s causes a warning',
  (flag) => {
    expect(heapLimitWarning(64, ['--no-warnings', flag])).toContain(flag);
    expect(heapLimitWarning(64, ['--max-semi-space-size=16'])).toBeUndefined();
  },
);
