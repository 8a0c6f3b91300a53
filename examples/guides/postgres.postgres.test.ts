/** The program of docs/deploy/postgres.md, as two instances on one database. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/bench/dist/platform/free-ports.js';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';

const program = fileURLToPath(new URL('../dist/guides/postgres.js', import.meta.url));

async function serve(url: string, port: number) {
  const child = spawn(process.execPath, [program, String(port)], {
    env: { ...process.env, DATABASE_URL: url },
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
  const one = await serve(server.url, onePort);
  expect(await one.add('tea')).toBe('items: 1\n');
  const other = await serve(server.url, otherPort);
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
