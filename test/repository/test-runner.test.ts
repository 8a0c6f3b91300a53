// @module-tag slow
/** What CONTRIBUTING.md promises of running Vitest. `test/install/build.threads.test.ts` checks the build itself. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { root } from '../../build/workspace.js';
import configOf from '../../vitest.config.ts';

test('every project builds first, unless it reads the sources', () => {
  const modes = readFileSync(join(root, 'package.json'), 'utf8').match(/(?<=vitest run --mode )\w+/g) ?? [];
  expect(modes.length).toBeGreaterThan(5);
  const projects = ['test', ...modes].flatMap((mode) => {
    const config = configOf({ mode, command: 'serve' });
    return (config.test?.projects ?? [config]) as TestProjectInlineConfiguration[];
  });
  for (const { test: project } of projects)
    expect(project?.globalSetup, `${project?.include}`).toEqual(
      project?.env?.['QUORATE_TEST_CODE'] === 'sources' ? undefined : ['build/before-tests.js'],
    );
});

test("in a package's folder, Vitest finds the tests of that package", () => {
  const list = [join(root, 'node_modules/vitest/vitest.mjs'), 'list', '--filesOnly'];
  const files = execFileSync(process.execPath, list, {
    cwd: join(root, 'packages/storage'),
    encoding: 'utf8',
  })
    .trim()
    .split('\n');
  expect(files.length).toBeGreaterThan(5);
  expect(files.filter((file) => !/^\[\w+\] test[\\/]/.test(file))).toEqual([]);
});
