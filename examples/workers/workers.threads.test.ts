// @module-tag slow
// @module-tag nightly
/** The example under `node:cluster`. `test/install/pm2.install.test.ts` runs the same worker under pm2. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';
import { startLoad } from './ticket-load.ts';

const program = (name: string) => fileURLToPath(new URL(`../dist/workers/${name}.js`, import.meta.url));
const patient = { timeout: 120_000, interval: 50 };

test('a reload under load fails no request and issues each ticket once, and a script reads the result', async () => {
  const directory = temporaryDirectory();
  const env = { ...process.env, DATA_DIRECTORY: directory, PORT: '0' };
  const app = spawn(process.execPath, [program('main')], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  // The workers exit with their primary, and `close` waits for them because they share its output.
  const closed = once(app, 'close');
  onTestFinished(async () => {
    app.kill('SIGKILL');
    await closed;
  });
  const lines: string[] = [];
  createInterface(app.stdout).on('line', (line) => lines.push(line));
  await vi.waitUntil(() => lines.includes('ready'), patient);
  const first = lines.map((line) => Number.parseInt(line, 10));

  const load = startLoad(/http:[/\d.:]+/.exec(lines.join())?.[0] ?? '');
  onTestFinished(load.end);
  await vi.waitUntil(() => load.tickets.length >= 10, patient);
  app.kill('SIGHUP');
  await vi.waitUntil(() => lines.includes('reloaded'), patient);
  const { length } = load.tickets;
  await vi.waitUntil(() => load.tickets.length >= length + 10 || load.failures.length > 0, patient);
  await load.end();

  expect(load.failures).toEqual([]);
  expect(first).not.toContain(load.tickets.at(-1)?.pid);
  const tickets = load.tickets.map(({ ticket }) => ticket).sort((one, other) => one - other);
  expect(tickets).toEqual(tickets.map((_, index) => index + 1));
  const { stdout } = await promisify(execFile)(process.execPath, [program('script'), directory], patient);
  expect(stdout).toContain(String(tickets.length));
  app.kill('SIGTERM');
  expect(await closed).toEqual([0, null]);
}, 300_000);
