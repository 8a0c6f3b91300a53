/** No recipe leaves a server that can never answer again: it recovers, or it exits. Needs PostgreSQL. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RealPostgres, urlOf } from '../../../packages/storage/test/stores/postgres/real-postgres.ts';
import type { App } from '../app.ts';
import { patiently, Server } from './server.ts';

interface Recipe {
  app(): App;
  /** Starts its server. */
  readonly line: string;
  /** The variables that select a new directory. */
  data(): NodeJS.ProcessEnv;
  /** The variable that selects PostgreSQL. */
  readonly variable?: string;
  /** A request that needs the cluster. */
  request(server: Server): Promise<unknown>;
  /** Changes the data, if `request` does not. */
  write?(server: Server): Promise<unknown>;
}

async function expectQuickExit(server: Server): Promise<void> {
  const startedAtMs = performance.now();
  await server.stop();
  expect(performance.now() - startedAtMs).toBeLessThan(5_000);
}

export function testRecovery(recipe: Recipe): void {
  const { app, line, data, variable = 'QUORATE_DATABASE_URL', request, write = request } = recipe;

  test('after a start on a busy directory, SIGTERM ends it, or a request starts it once that is free', async () => {
    const directory = data();
    const owner = await Server.start(app(), line, directory);
    await request(owner);
    const [stopped, waiting] = [
      await Server.start(app(), line, directory),
      await Server.start(app(), line, directory),
    ];
    for (const server of [stopped, waiting]) {
      await expect.poll(() => server.output(), patiently).toContain('ERR_DIRECTORY_IN_USE');
      await expect(request(server)).rejects.toThrow('status 500');
    }
    await expectQuickExit(stopped);
    await expectQuickExit(owner);
    await request(waiting);
  });

  test('SIGTERM ends it while its start waits for the database', async () => {
    const silent = createServer((socket) => socket.on('error', () => undefined).resume());
    onTestFinished(() => void silent.close());
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const connected = once(silent, 'connection', { signal: AbortSignal.timeout(patiently.timeout) });
    const server = await Server.launch(app(), line, { [variable]: urlOf(silent.address() as AddressInfo) });
    await connected;
    await expectQuickExit(server);
  });

  test('on PostgreSQL it exits after a restore, even if a request has started the cluster, and its successor answers', async () => {
    await using postgres = await RealPostgres.start();
    const database = { [variable]: postgres.url };
    await postgres.sql('ALTER ROLE shop NOLOGIN');
    const server = await Server.start(app(), line, database);
    await expect.poll(() => server.output(), patiently).toContain('ERR_NOT_ALLOWED');
    await postgres.sql('ALTER ROLE shop LOGIN');
    // Node would warn of a listener for each request.
    for (let count = 0; count < 12; count++) await request(server);
    expect(server.output()).not.toContain('MaxListenersExceededWarning');

    const dump = join(postgres.folder, 'dump');
    await postgres.tool('pg_dump', '--format=custom', `--file=${dump}`, 'shop');
    await write(server);
    await postgres.tool('pg_restore', '--clean', '--single-transaction', '--dbname=shop', dump);
    expect(await server.exitCode()).toBe(1);
    expect(server.output()).toContain('Start this process again');
    await request(await Server.start(app(), line, database));
  });
}
