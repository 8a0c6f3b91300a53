// @module-tag slow
/** Most steps of these calls are queries with `wait`, as those of a watch are, for which `close` does not wait. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { commandLoop, emptyApp, linkQuorate, quorateCommand, startServer } from './room-app.ts';

const main = `
  import { embed } from 'quorate/embed';
  import { Database } from 'quorate/sql';
  const quorate = embed({ nodes: 1, storage: 'memory' });
  const db = await Database.open((await quorate.open()).cluster, 'shop');
  const countUpTo = 'with recursive n(x) as (select 1 union all select x + 1 from n limit ?) select count(*) from n';
  await db.transaction((tx) => tx.run('create table t (v)'));
  await db.query(countUpTo, [100_000]);
  async function insertForAWhile(tx) {
    for (const endMs = Date.now() + 200; Date.now() < endMs; ) await tx.run('insert into t values (1)');
  }
  async function closeDuring(call) {
    const outcome = call.then(() => 'finished', (error) => error.code);
    await quorate.close();
    return outcome;
  }
  ${commandLoop}`;

test.each([
  ['a transaction', 'db.transaction(insertForAWhile)'],
  ['a long read', 'db.query(countUpTo, [300_000])'],
])('close lets %s in flight finish', async (_, call) => {
  const app = emptyApp();
  app.write('package.json', {});
  app.write(
    'actors/mail.mjs',
    `import { defineTask } from 'quorate/services'; export default defineTask(() => 'sent');`,
  );
  app.write('server.mjs', main);
  linkQuorate(app);
  execFileSync(process.execPath, [quorateCommand, 'build'], { cwd: app.folder });
  expect(await startServer(app, 'server.mjs').run(`return closeDuring(${call});`)).toBe('finished');
});
