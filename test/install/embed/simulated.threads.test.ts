// @module-tag slow
// @module-tag rotating
/** Tests of a whole app in `simulateCluster`. They replace globals and build a folder, so they run in an app of their own. */
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import type { App } from '../app.ts';
import { pageFiles } from '../page-files.ts';
import { addLibraryModules } from './guide-library.ts';
import { emptyApp, linkQuorate } from './room-app.ts';

function linkedApp(): App {
  const app = emptyApp();
  app.write('package.json', { type: 'module' });
  linkQuorate(app);
  return app;
}

test.each(['app.check.mjs', 'real-io.check.mjs'])('%s passes with node --test', async (file) => {
  const app = linkedApp();
  cpSync(join(import.meta.dirname, 'library'), app.folder, { recursive: true });
  const { stdout } = await app.run('node', '--test', '--test-reporter=tap', file);
  expect(stdout).toMatch(/^# pass [1-9]/m);
});

test("the guide's tests pass with Vitest, and so does one with fake timers", async () => {
  const app = linkedApp();
  symlinkSync(join(root, 'node_modules/vitest'), join(app.folder, 'node_modules/vitest'));
  addLibraryModules(app);
  for (const name of ['library.ts', 'library.test.ts']) app.write(name, pageFiles().get(name) ?? '');
  app.write(
    'fake.test.ts',
    `import { simulateCluster } from 'quorate/simulation';
    import { expect, test, vi } from 'vitest';
    import { quorate } from './library.ts';
    test('fake timers do not disturb a simulation', async () => {
      vi.useFakeTimers();
      const { value } = await simulateCluster({ seed: 1, app: quorate, nodes: 1 }, async () => new Date());
      expect(value.toISOString()).toMatch(/^2026-01-01T00:00/);
    });`,
  );
  // Vitest would transform a linked package, but not an installed one.
  app.write(
    'vitest.config.js',
    'export default { test: { server: { deps: { external: [/\\/dist\\//] } } } };',
  );
  const { stdout } = await app.run(
    'node',
    'node_modules/vitest/vitest.mjs',
    'run',
    '--maxWorkers=1',
    '--testTimeout=60000',
  );
  expect(stdout).toContain('3 passed');
});
