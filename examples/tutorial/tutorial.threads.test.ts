// @module-tag slow
// @module-tag nightly
/** The programs of the tutorial, saved from its page, print what it shows. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { App } from '../../test/install/app.ts';
import { installIn, temporaryDirectory } from '../run-example.ts';

const page = readFileSync(new URL('../../docs/start/tutorial.md', import.meta.url), 'utf8');
const blocksIn = (language: string): string[] =>
  Array.from(page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms')), ([, block = '']) => block);
const [firstGuest = '', quorate = '', visit = '', thank = '', guest = '', count = ''] = blocksIn('ts');

async function build(app: App, files: Record<string, string>): Promise<void> {
  for (const [name, code] of Object.entries(files)) app.write(name, code);
  await app.node(join(import.meta.dirname, '../../packages/cli/bin/quorate.js'), 'build');
}

function newApp(): App {
  const app = new App(temporaryDirectory());
  installIn(app.folder);
  app.write('quorate.js', quorate);
  return app;
}

/** Kills the program when it has printed each of these texts. @returns all that it has printed */
async function countUntil(app: App, ...awaited: string[]): Promise<string> {
  const child = app.start('node', 'count.js');
  onTestFinished(() => void child.kill('SIGKILL'));
  const exit = once(child, 'exit');
  let printed = '';
  for await (const line of createInterface({ input: child.stdout })) {
    printed += `${line}\n`;
    if (awaited.every((text) => printed.includes(text))) child.kill('SIGKILL');
  }
  expect(await exit).toEqual([null, 'SIGKILL']);
  return printed;
}

const visitsIn = (printed: string): number[] => (printed.match(/(?<=visit )\d+/g) ?? []).map(Number);

test('the actor keeps its state through an edit', async () => {
  const app = newApp();
  for (const [at, greeting] of ['Hello', 'Welcome back'].entries()) {
    await build(app, { 'visit.js': visit, 'actors/guest.js': firstGuest.replace('Hello', greeting) });
    expect(await app.node('visit.js')).toEqual(blocksIn('text')[at]?.trim().split('\n'));
  }
});

test('the count and the timer survive kill -9', async () => {
  const app = newApp();
  await build(app, { 'count.js': count, 'actors/guest.js': guest, 'actors/thank.js': thank });
  const before = visitsIn(await countUntil(app, 'visit'));
  expect(before[0]).toBe(1);
  // The timer has to become due while no process runs.
  await setTimeout(5_000);
  const [next = 0] = visitsIn(await countUntil(app, 'visit', 'Thank you for coming, Cy'));
  // A call that was in flight at the kill may have been committed without being printed.
  expect([1, 2]).toContain(next - before.length);
});
