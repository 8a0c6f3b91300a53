/** publint finds manifests that some runtime or bundler would misread. Needs the npm registry. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { App } from './app.ts';
import { installTool, pack } from './sources.ts';

test('publint finds no error or warning in the tarball', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-publint-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const publint = join(await installTool(folder, 'publint@0.3.25'), 'publint');
  const { stdout } = await new App(folder).run(publint, await pack(folder), '--strict', '--level=warning');
  expect(stdout).toContain('All good');
});
