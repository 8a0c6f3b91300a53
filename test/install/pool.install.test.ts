/** `startPool` with a native addon, in the form that the guide gives for bundled apps. Needs the npm registry. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';
import { pack } from './sources.ts';

const images = `
  import sharp from 'sharp';
  export const thumbnail = (file) => sharp(file).resize(16).png().toBuffer();`;

const program = `
  import { setTimeout } from 'node:timers/promises';
  import { pathToFileURL } from 'node:url';
  import { calls, startPool } from 'quorate/core';
  import { thumbnail } from './thumbnail.js';

  // Only the pool's threads load the addon, so it also has to survive the end of the last one that uses it.
  const file = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" width="900" height="900"><circle r="700"/></svg>');
  const widthsOf = async (resize, count) =>
    new Set((await Promise.all(Array.from({ length: count }, () => resize(file)))).map((png) => png.readUInt32BE(16)));

  const options = { threadsMin: 0, threadsMax: 8, idleMs: 100, recycleAfterCalls: 5 };
  const pool = await startPool(pathToFileURL('workers/images.js'), options);
  for (let round = 0; round < 2; round++) {
    const [widths] = await Promise.all([widthsOf(calls(pool).thumbnail, 60), pool.renew()]);
    while (pool.stats().threads > 0) await setTimeout(20);
    console.log(...widths);
  }
  await pool.stop();
  console.log(...(await widthsOf(thumbnail, 4)));`;

test('sharp survives growth, recycling, renewal and shrinking, and the process ends by itself', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-pool-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const guide = readFileSync(join(root, 'docs/guides/thread-pools.md'), 'utf8');
  const app = new App(join(folder, 'app'));
  app.write('package.json', { private: true, type: 'module' });
  app.write('workers/images.js', images);
  app.write('thumbnail.js', /^```js\n([\s\S]*?)^```/m.exec(guide)?.[1] ?? '');
  app.write('main.js', program);
  await app.run('npm', 'install', '--no-audit', '--ignore-scripts', await pack(folder), 'sharp');
  expect(await app.node('main.js')).toEqual(['16', '16', '16']);
});
