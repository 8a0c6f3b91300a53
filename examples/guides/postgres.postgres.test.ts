// @module-tag rotating
/** The program of docs/deploy/postgres.md, as two instances on one database. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/bench/dist/platform/free-ports.js';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';
import { temporaryDirectory } from '../run-example.ts';

const program = fileURLToPath(new URL('../dist/guides/shop/main.js', import.meta.url));

/** The build imports Quorate as an installed package, so it needs the directory of an app. */
async function builtApp(): Promise<string> {
  const [root, app] = [join(import.meta.dirname, '../..'), temporaryDirectory()];
  cpSync(join(import.meta.dirname, 'shop/actors'), join(app, 'actors'), { recursive: true });
  mkdirSync(join(app, 'node_modules'));
  symlinkSync(root, join(app, 'node_modules/quorate'), 'junction');
  const command = join(root, 'packages/cli/bin/quorate.js');
  await promisify(execFile)(process.execPath, [command, 'build'], { cwd: app });
  return app;
}

async function serve(app: string, url: string, port: number) {
  const child = spawn(process.execPath, [program, String(port)], {
    cwd: app,
    env: { ...process.env, DATABASE_URL: url, NODE_ENV: 'production' },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = Promise.all([once(child, 'exit'), text(child.stderr)]).then(([[code], errors]) => ({
    code,
    errors,
  }));
  expect(await Promise.race([once(child.stdout, 'data').then(String), ended])).toBe('listening\n');
  const add = async (item: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}/ada/${item}`, { method: 'POST' })).text();
  return { child, ended, add };
}

test('two instances share a cart; one stops at SIGTERM, and the other exits at a break', async () => {
  await using server = await RealPostgres.start();
  const [onePort = 0, otherPort = 0] = await freePorts(2);
  const app = await builtApp();
  const one = await serve(app, server.url, onePort);
  expect(await one.add('tea')).toBe('items: 1\n');
  const other = await serve(app, server.url, otherPort);
  expect(await other.add('milk')).toBe('items: 2\n');

  one.child.kill('SIGTERM');
  expect(await one.ended).toMatchObject({ code: 0 });
  expect(await server.sql("SELECT count(*) FROM quorate.keys WHERE key LIKE '%/instances/%'")).toBe('1');

  // To an instance, this is a database that has lost the commits which it has seen.
  await server.sql("UPDATE quorate.commits SET writer = 'another history'");
  await server.sql(
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'quorate'",
  );
  expect(await other.ended).toEqual({ code: 1, errors: expect.stringContaining('Start this process again') });
});
