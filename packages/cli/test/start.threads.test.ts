/** What the command loads before it knows its subcommand. Every run pays for that. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Folder } from './command.ts';

test('--help loads no package of the library except core', async () => {
  const folder = new Folder();
  // The coverage lists every file that has run, whether as a module or as a script.
  const coverage = join(folder.path, 'coverage');
  expect(await folder.run('--help', { NODE_V8_COVERAGE: coverage })).toMatchObject({ code: 0 });
  const urls = readdirSync(coverage)
    .flatMap((file): { url: string }[] => JSON.parse(readFileSync(join(coverage, file), 'utf8')).result)
    .map(({ url }) => url);
  const packages = urls.flatMap((url) => /\/packages\/(\w+)\/dist\//.exec(url)?.[1] ?? []);
  expect([...new Set(packages)].sort()).toEqual(['cli', 'core']);
});
