/** Three processes send and deliver, the first through pgbouncer, while they are killed and frozen and the database crashes. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@quorate/core';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../../../../build/workspace.js';
import { App } from '../../../../../test/install/app.ts';
import { buildRelease, previous, withoutHistory } from '../../../../cli/test/network/previous-release.ts';
import { urlOf } from '../../../../storage/test/stores/postgres/real-postgres.ts';
import type { InstancePlan } from './audit-instance.ts';
import {
  addActors,
  eventually,
  folder,
  openShop,
  patient,
  postgres,
  useShops,
  withPublicImports,
} from './shop.ts';

const setting = 'max_prepared_transactions=20';
useShops(setting);

const faults = ['kill', 'freeze', 'crash', 'expire', 'kill'] as const;

/** @returns the folder of the app as this checkout of Quorate builds it */
async function deploy(release: string): Promise<string> {
  const app = new App(join(folder.folder, release === root ? 'present' : 'previous', `${Date.now()}`));
  app.write('package.json', { type: 'module' });
  app.write('missing', '');
  // The previous release has no transactions of actors.
  const edit = (code: string): string =>
    withPublicImports(release === root ? code : code.replace(/transactions: \{.*/, ''));
  addActors(app, edit);
  mkdirSync(join(app.folder, 'node_modules'));
  symlinkSync(release, join(app.folder, 'node_modules/quorate'));
  symlinkSync(join(root, 'node_modules/pg'), join(app.folder, 'node_modules/pg'));
  await app.run(process.execPath, join(release, 'packages/cli/bin/quorate.js'), 'build');
  const entryPoints = [join(import.meta.dirname, 'audit-instance.ts')];
  const { outputFiles } = await build({
    entryPoints,
    write: false,
    bundle: true,
    format: 'esm',
    packages: 'external',
  });
  app.write('main.js', edit(outputFiles[0]?.text ?? ''));
  return app.folder;
}

async function audit(
  seed: number,
  actors: InstancePlan['actors'],
  rounds: number,
  release?: string,
): Promise<void> {
  const random = seededRandom(seed);
  const present = await deploy(root);
  const folders = [present, present, release === undefined ? present : await deploy(release)];
  const urls = [urlOf(await postgres.startPooler()), postgres.url, postgres.url];
  await postgres.sql(
    'DROP SCHEMA IF EXISTS quorate, quorate_inbox CASCADE; DROP TABLE IF EXISTS turns, truth',
    `SET ROLE shop; CREATE TABLE turns AS SELECT 'r' || generate_series(0, 5) AS id, 0 AS number;
    ALTER TABLE turns ADD PRIMARY KEY (id); CREATE TABLE truth (id text, number int, at int, kind text, token text, way text, seed int)`,
  );
  const children: ChildProcess[] = [];
  let launches = 0;
  async function launch(at: number): Promise<void> {
    const [cwd = '', url = ''] = [folders[at], urls[at]];
    const plan = {
      url,
      actors,
      seed: 1_000 * seed + ++launches,
      workers: at === 0 ? 1 : 2,
      hasInbox: cwd === present,
    };
    const options = { cwd, env: { ...process.env, NODE_ENV: 'production' }, execArgv: ['--no-warnings'] };
    const child = fork(join(cwd, 'main.js'), [JSON.stringify(plan satisfies InstancePlan)], options);
    onTestFinished(() => void child.kill('SIGKILL'));
    children[at] = child;
    expect((await Promise.race([once(child, 'message'), once(child, 'exit')]))[0]).toBe('ready');
  }
  const count = async (rows: string): Promise<number> =>
    Number(await postgres.sql(`SELECT count(*) FROM ${rows}`));
  /** Also ends the prepared transactions that have lost their process. */
  async function untilMore(): Promise<void> {
    const before = await count('truth');
    await eventually(async () => {
      await endPrepared("prepared < now() - interval '1 s'");
      expect(await count('truth')).toBeGreaterThan(before + 60);
    });
  }
  async function endPrepared(condition: string): Promise<void> {
    for (const name of (await postgres.sql(`SELECT gid FROM pg_prepared_xacts WHERE ${condition}`)).split(
      '\n',
    ))
      if (name !== '')
        await postgres
          .sql(`${random.chance(0.5) ? 'COMMIT' : 'ROLLBACK'} PREPARED '${name}'`)
          .catch(() => undefined);
  }

  // The previous release comes first, so that it creates the data and leads.
  await launch(2);
  await Promise.all([launch(0), launch(1)]);
  for (let round = 0; round < rounds; round++)
    for (const fault of faults) {
      await untilMore();
      const at = random.below(3);
      const child = children[at] as ChildProcess;
      if (fault === 'crash') await postgres.restart(setting);
      else if (fault === 'kill') {
        child.kill('SIGKILL');
        await launch(at);
      } else if (fault === 'freeze') {
        // Longer than a claim.
        child.kill('SIGSTOP');
        await sleep(4_500);
        child.kill('SIGCONT');
      } else {
        // Several instances then hold the same entries.
        await postgres.sql(
          `SET synchronous_commit = off`,
          `DO $$ BEGIN FOR i IN 1..300 LOOP
          UPDATE quorate_inbox.entries SET due_at = NULL WHERE key IN (SELECT key FROM quorate_inbox.entries WHERE due_at > now() FOR UPDATE SKIP LOCKED);
          COMMIT; PERFORM pg_sleep(0.005); END LOOP; END $$`,
        );
      }
    }
  await untilMore();
  for (const child of children) child.send('stop');
  await Promise.all(children.map((child) => once(child, 'message')));
  await endPrepared('true');
  await eventually(async () => expect(await count("quorate_inbox.entries WHERE state <> 'refused'")).toBe(0));

  const shop = await openShop({
    storage: { postgres: { url: `${postgres.url}&application_name=audit${seed}`, actors } },
    inbox: false,
  });
  const truth = async (condition: string): Promise<string[]> =>
    (await postgres.sql(`SELECT token FROM truth WHERE ${condition} ORDER BY number, at`))
      .split('\n')
      .filter(Boolean);
  for (const id of (await postgres.sql('SELECT id FROM turns')).split('\n')) {
    expect((await shop.tokensOf(id)) ?? [], id).toEqual(
      await truth(`id = '${id}' AND kind IN ('add', 'send')`),
    );
    const appended = [];
    for await (const event of shop.workflows.order.history(id, patient))
      if (event.type === 'notified') appended.push(event.value);
    expect(appended, id).toEqual(await truth(`id = '${id}' AND kind = 'append'`));
  }
  const jobs = [];
  for await (const { id } of shop.jobs.list({ queue: 'default', ...patient })) jobs.push(id);
  expect(jobs.sort()).toEqual((await truth("kind = 'job'")).sort());
  expect(await count('quorate_inbox.entries')).toBe((await truth("kind = 'refuse'")).length);
  const missing = readFileSync(join(present, 'missing'), 'utf8').split('\n');
  expect((await truth('true')).filter((token) => missing.includes(token))).toEqual([]);
  expect(await count('(SELECT DISTINCT kind, way FROM truth) x')).toBe(10);
}

test('each committed entry counts once and in order, and no other does', { timeout: 600_000 }, () =>
  audit(1, 'rows', 1),
);

test.for([
  [2, 'rows'],
  [3, 'log'],
] as const)(
  'the same through more faults, with the seed %i in the %s',
  { tags: ['long'], timeout: 900_000 },
  ([seed, actors]) => audit(seed, actors, 3),
);

test.for([
  [4, 'rows'],
  [5, 'log'],
] as const)(
  'the same beside the previous release, with the seed %i in the %s',
  { tags: ['long'], timeout: 900_000 },
  async ([seed, actors], { skip }) => {
    const release = await buildRelease(previous);
    if (release === undefined) return skip(withoutHistory);
    await audit(seed, actors, 1, release);
  },
);
