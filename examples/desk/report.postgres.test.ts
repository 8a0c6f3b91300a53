// @module-tag rotating
/** The desk on rows, where SQL reads its tickets. */
import { cpSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { embed } from 'quorate/embed';
import { expect, onTestFinished, test } from 'vitest';
import { eventually, RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';
import { installIn } from '../run-example.ts';
import ticket from './actors/ticket.ts';
import { backlog } from './report.ts';

test('the report counts the open tickets of each owner', { timeout: 120_000 }, async () => {
  const [former, folder] = [process.cwd(), realpathSync(mkdtempSync(join(tmpdir(), 'quorate-desk-')))];
  installIn(folder);
  cpSync(join(import.meta.dirname, 'actors'), join(folder, 'actors'), { recursive: true });
  process.chdir(folder);
  const server = await RealPostgres.start();
  const quorate = embed({ actors: { ticket }, storage: { postgres: { url: server.url, actors: 'rows' } } });
  const pool = new pg.Pool({ connectionString: server.url });
  onTestFinished(async () => {
    await Promise.all([quorate.close(), pool.end()]);
    await server.stop();
    process.chdir(former);
    rmSync(folder, { recursive: true, force: true });
  });

  const { actors } = await quorate.open();
  // On a busy machine, `open` may have stopped waiting for the view.
  await eventually(async () => expect(await backlog(pool)).toEqual([]));
  for (const [id, owner] of ['ada', 'bob', 'bob', 'bob'].entries())
    await actors.ticket.at(`${id}`).create(owner, 'No paper');
  await actors.ticket.at('1').close('bob');
  const createdAt = async (id: string) => new Date((await actors.ticket.get(id))?.createdMs ?? 0);
  expect(await backlog(pool)).toEqual([
    { owner: 'bob', open: 2, oldest: await createdAt('2') },
    { owner: 'ada', open: 1, oldest: await createdAt('0') },
  ]);
});
