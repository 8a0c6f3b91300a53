/** `examples/workers/` under the real pm2, with a daemon of its own. Needs the npm registry. `npm run test:install` runs it. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { root } from '../../build/workspace.js';
import { startLoad } from '../../examples/workers/ticket-load.ts';
import { App } from './app.ts';

const patient = { timeout: 120_000, interval: 10 };
const worker = join(root, 'examples/dist/workers/worker.js');

test('pm2 reloads three processes under HTTP load, and no request fails', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-pm2-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const app = new App(folder, [], {
    PM2_HOME: join(folder, 'pm2'),
    // Without these, pm2 asks its makers' server for the latest version.
    PM2_DISCRETE_MODE: 'true',
    PM2_DISABLE_VERSION_CHECK: 'true',
    DATA_DIRECTORY: join(folder, 'data'),
    PORT: '0',
  });
  app.write('package.json', { private: true });
  await app.run('npm', 'install', '--prefer-offline', '--no-audit', 'pm2');
  const pm2 = async (...args: string[]): Promise<string> =>
    (await app.run(join(folder, 'node_modules/.bin/pm2'), ...args)).stdout;
  const online = async (): Promise<number[]> =>
    (JSON.parse(await pm2('jlist')) as { pid: number; pm2_env: { status: string } }[])
      .filter(({ pm2_env }) => pm2_env.status === 'online')
      .map(({ pid }) => pid);
  onTestFinished(async () => void (await pm2('kill')));

  const log = join(folder, 'log');
  const options = '--name tickets -i 3 --wait-ready --listen-timeout 60000 --kill-timeout 30000'.split(' ');
  await pm2('start', worker, ...options, '--merge-logs', '--log', log);
  const origin = await vi.waitUntil(() => /http:[/\d.:]+/.exec(readFileSync(log, 'utf8'))?.[0], patient);
  const before = await online();
  const load = startLoad(origin);
  onTestFinished(load.end);
  await vi.waitUntil(() => load.tickets.length >= 100, patient);
  await pm2('reload', 'tickets');
  const { length } = load.tickets;
  await vi.waitUntil(() => load.tickets.length >= length + 100 || load.failures.length > 0, patient);
  await load.end();

  const after = await online();
  const version = (await pm2('--version')).trim();
  console.log(
    `pm2 ${version}: ${before} -> ${after}; ${load.tickets.length} ok, ${load.failures.length} failed`,
  );
  expect(load.failures).toEqual([]);
  expect([before.length, after.length, new Set([...before, ...after]).size]).toEqual([3, 3, 6]);
  expect(after).toContain(load.tickets.at(-1)?.pid);
  const tickets = load.tickets.map(({ ticket }) => ticket).sort((one, other) => one - other);
  expect(tickets).toEqual(tickets.map((_, index) => index + 1));
  expect(readFileSync(log, 'utf8').replaceAll(/^\d+ listens on .*\n/gm, '')).toBe('');
});
