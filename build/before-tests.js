/** The `globalSetup` of the tests that load `dist/`. It builds before each run, which takes a moment if nothing has changed. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** @param {import('vitest/node').TestProject} project */
export function setup(project) {
  const build = () => {
    const { status } = spawnSync(process.execPath, [join(import.meta.dirname, 'build.js')], {
      stdio: 'inherit',
    });
    project.provide('isBuilt', status === 0);
    return status === 0;
  };
  // The module graph of Vitest ends at `dist/`, so it cannot tell which of these tests depend on a source.
  project.vitest.config.forceRerunTriggers.push(
    '**/packages/*/src/**',
    '**/examples/!(dist)/**/!(*.test).ts',
  );
  // An error here would end the watch mode, so `require-build.ts` fails the tests instead.
  project.onTestsRerun((files) => {
    if (files.some((file) => file.project === project)) build();
  });
  if (!build() && !project.vitest.config.watch) throw new Error('the build has failed, so no test has run');
}
