// @module-tag slow
// @module-tag nightly
/** The program that resizes a folder, with a damaged image and with Ctrl-C. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import jpeg from 'jpeg-js';
import { PNG } from 'pngjs';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';

const main = fileURLToPath(new URL('../dist/resize/main.js', import.meta.url));
const image = new PNG({ width: 800, height: 200 });
const png = PNG.sync.write(image);

async function resize(files: Record<string, Uint8Array | string>, isInterrupted = false) {
  const [source, target] = [temporaryDirectory(), temporaryDirectory()];
  for (const [name, content] of Object.entries(files)) writeFileSync(join(source, name), content);
  const child = spawn(process.execPath, [main, source, target]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  if (isInterrupted) child.stdout.once('data', () => child.kill('SIGINT'));
  const [code] = await once(child, 'close');
  const widths = readdirSync(target).map((name) => jpeg.decode(readFileSync(join(target, name))).width);
  return { code, output, widths };
}

test('a damaged image fails alone', async () => {
  const files = { 'a.png': png, 'b.png': 'no image', 'c.jpg': jpeg.encode(image).data, 'notes.txt': '' };
  const { code, output, widths } = await resize(files);
  expect([code, widths]).toEqual([1, [400, 400]]);
  expect(output).toContain('failed b.png: it is neither');
  expect(output).toMatch(/^\[1\/3\] .*\n\[2\/3\] .*\n\[3\/3\] .*\n2 resized, 1 failed, 0 left\n$/);
});

test.skipIf(process.platform === 'win32')('Ctrl-C ends it, and leaves only whole files', async () => {
  const files = Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`${at}.png`, png]));
  const { code, output, widths } = await resize(files, true);
  expect(code).toBe(130);
  expect(widths.length).toBeLessThan(1_000);
  expect(output).toContain(`${widths.length} resized, 0 failed, ${1_000 - widths.length} left`);
});
