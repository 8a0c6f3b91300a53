// @module-tag slow
// @module-tag nightly
/** The recipes of examples/recipes/README.md that call `quorate.open`, on a real cluster. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { installIn } from '../run-example.ts';
import { cancelReport } from './cancel-job.ts';
import { openAccounts } from './partitions.ts';
import { quorate } from './quorate.ts';
import { pay } from './retried-request.ts';

const [root, app] = [process.cwd(), mkdtempSync(join(tmpdir(), 'quorate-recipes-'))];
installIn(app);
for (const name of ['recipes', 'library'])
  cpSync(join(import.meta.dirname, '..', name), join(app, name), { recursive: true });
process.chdir(join(app, 'recipes'));
const { actors, cluster, jobs, workflows } = await quorate.open();
afterAll(async () => {
  await quorate.close({ drainMs: 0 });
  process.chdir(root);
  rmSync(app, { recursive: true, force: true });
});

const patiently = { timeout: 30_000 };
const withKey = (key: string) => new Headers({ 'idempotency-key': key });

test('a retried request gets the same answer, even if that was a refusal', async () => {
  await actors.account.at('ada').charge(300);
  expect(await pay('ada', 100, withKey('one'))).toEqual({ status: 200, owed: 200 });
  expect(await pay('ada', 100, withKey('one'))).toEqual({ status: 200, owed: 200 });
  expect(await pay('ada', 50, withKey('one'))).toEqual({ status: 422 });
  expect(await pay('ada', 900, withKey('two'))).toEqual({ status: 400, excess: 700 });
  await actors.account.at('ada').charge(800);
  expect(await pay('ada', 900, withKey('two'))).toEqual({ status: 400, excess: 700 });
  expect(await pay('ada', 50, withKey(''))).toEqual({ status: 400 });
  expect(await pay('ada', 50, new Headers())).toEqual({ status: 400 });
  expect(await actors.account.get('ada')).toEqual({ owed: 1_000 });
});

test('a cancellation aborts a running task, and keeps a waiting one from working', async () => {
  const jobIdOf = async (id: string) => (await actors.report.get(id))?.jobId ?? '';
  await jobs.configure('reports', { concurrency: 1 });
  await actors.report.at('running').start();
  await expect.poll(() => jobIdOf('running'), patiently).not.toBe('');
  await actors.report.at('waiting').start();
  await cancelReport('waiting');
  await cancelReport('running');
  expect(await jobs.get(await jobIdOf('running'))).toMatchObject({ state: 'cancelled' });

  // Had it begun to render, its job would take ten minutes.
  await expect.poll(() => jobIdOf('waiting'), patiently).not.toBe('');
  await jobs.wait(await jobIdOf('waiting'), { timeoutMs: patiently.timeout });
  for (const id of ['running', 'waiting'])
    expect(await actors.report.get(id)).toMatchObject({ status: 'cancelled' });
});

test('a step reads a collection', async () => {
  await actors.history.at('ada').record(['lent a book', 'paid']);
  await workflows.summary.at('1').start('ada');
  expect(await workflows.summary.at('1').result()).toBe(4);
});

test('the partitions share the module of the account', async () => {
  const accountsOf = await openAccounts(cluster);
  expect(await accountsOf('alan').at('alan').charge(200)).toBe(200);
});
