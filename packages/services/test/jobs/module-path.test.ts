/** Which paths a task may have in a cluster that is reached over a network. */
import { expect, test } from 'vitest';
import { modulePathOf, moduleUrlOf, requireInsideRoot } from '../../src/jobs/module-path.ts';

const rejected = expect.objectContaining({ code: 'ERR_OPTION_INVALID' });

test.each([
  'task.js',
  'dist/a%20task%25.mjs',
  'src/..task.tsx',
  'node_modules/.pnpm/@scope+tasks@1.0.0/node_modules/@scope/tasks/resize.cjs',
])('%s is inside the root', (path) => {
  requireInsideRoot(path);
  expect(moduleUrlOf(path)).toBe(moduleUrlOf('') + path);
});

test.each([
  '../task.js',
  'dist/../../task.js',
  '%2e%2E/task.js',
  '.%2e/task.js',
  '.\t./task.js',
  '..%2ftask.js',
  '..\\task.js',
  '..%5Ctask.js',
  '/srv/task.js',
  '//host/task.js',
  'file:///srv/task.js',
  'task.js?v=2',
  'block?.js',
  'block#.js',
  'block%00.js',
  'task%.js',
  `data/a/services/quorate-blocks/ab/${'ab'.repeat(32)}`,
  'addon.node',
  '',
  7,
])('%j is rejected', (path) => {
  expect(() => requireInsideRoot(path)).toThrow(rejected);
});

test('a URL outside the root, or with a query, is rejected only where tasks are confined', () => {
  for (const url of [
    new URL('file:///elsewhere/task.js'),
    new URL('../compute/task.mjs?v=2', import.meta.url),
  ]) {
    expect(moduleUrlOf(modulePathOf(url))).toBe(url.href);
    expect(() => modulePathOf(url, true)).toThrow(rejected);
  }
});
