import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/consensus';
import { expect, onTestFinished, test } from 'vitest';

const modeOf = (path: string): number => statSync(path).mode & 0o777;

test.skipIf(process.platform === 'win32')('only a new top folder gets the mode 0700', async () => {
  const folder = mkdtempSync(`${tmpdir()}/quorate-private-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(`${folder}/prepared`);
  const usual = modeOf(`${folder}/prepared`);
  const storage = { directory: `${folder}/parent/data` };
  await using cluster = await Cluster.start({ nodes: 1, storage, startTimeoutMs: 60_000 });
  for (const name of ['backup', 'prepared']) await cluster.backup(`${folder}/${name}`, { timeoutMs: 60_000 });
  await Cluster.restore(`${folder}/backup`, { directory: `${folder}/restored` });
  const modes = (...names: string[]) => new Set(names.map((name) => modeOf(`${folder}/${name}`)));
  expect(modes('parent/data', 'backup', 'restored')).toEqual(new Set([0o700]));
  expect(modes('parent', 'parent/data/a', 'prepared')).toEqual(new Set([usual]));
});
