// @module-tag slow
// @module-tag rotating
/** A project of `quorate-bench new-protocol` outside the checkout, with links in place of an install from the registry. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';
import { edit, guideBlocks } from './protocol-guide.ts';
import { tsc } from './uses.ts';

const parent = new App(mkdtempSync(join(tmpdir(), 'quorate-protocol-')));
const project = new App(join(parent.folder, 'My Protocol'));
afterAll(() => rmSync(parent.folder, { recursive: true, force: true }));

const bench = 'node_modules/quorate/packages/bench/bin/quorate-bench.js';
const readManifest = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
let printed: string[] = [];

beforeAll(async () => {
  printed = await parent.node(
    join(root, 'packages/bench/bin/quorate-bench.js'),
    'new-protocol',
    'My Protocol',
  );
  const tarball = readManifest(project.folder).dependencies.quorate.replace('file:', '');
  mkdirSync(join(project.folder, 'node_modules/quorate'), { recursive: true });
  await project.run('tar', '-xzf', tarball, '-C', 'node_modules/quorate', '--strip-components=1');
  for (const name of [...Object.keys(readManifest(root).dependencies), '@types/node']) {
    const link = join(project.folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(root, 'node_modules', name), link);
  }
  await project.node(tsc);
});

test('the next steps fit a terminal, and name a guide that the project has', () => {
  expect(printed).toContain("  cd 'My Protocol'");
  expect(printed.filter((line) => line.length > 80)).toEqual([]);
  expect(readFileSync(join(project.folder, printed.at(-1) ?? ''), 'utf8')).toContain('new-protocol');
});

test('the simulation runs it under its name', async () => {
  const options = '--algorithm ./dist/protocol.js --seeds 1 --seed 2 --operations 10'.split(' ');
  expect((await project.node(bench, 'sim', ...options)).join('\n')).toMatch(/^my-protocol: /m);
});

// The example's own test runs the whole suite on the same sources.
test("the suite passes, and catches the guide's mistake with the guide's words", {
  tags: ['nightly'],
}, async () => {
  const suite = () => project.node('--test-name-pattern=before a majority has it', 'dist/conformance.js');
  expect(await suite()).toContainEqual(expect.stringMatching(/ pass 1$/));
  const [mistake = '', improvement = ''] = guideBlocks('diff');
  edit(project, mistake);
  // This only shows that the guide's other edit still applies and compiles.
  edit(project, improvement);
  await project.node(tsc);
  await expect(suite()).rejects.toThrow(guideBlocks('text')[0]);
});
