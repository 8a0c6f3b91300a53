/** The Next.js example, copied from the installed package. Needs the npm registry, PostgreSQL and Chromium. */
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { useBrowser } from '../../examples/browse-example.ts';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';
import type { App } from './app.ts';
import { filesWith } from './frameworks/published.ts';
import { testRecovery } from './frameworks/recovery.ts';
import { Server } from './frameworks/server.ts';
import { npmInstall, Workshop } from './frameworks/workshop.ts';

const workshop = new Workshop();
const visit = useBrowser();
const line = 'next start --hostname 127.0.0.1';
let app: App;

beforeAll(async () => {
  app = workshop.app('example');
  await app.run('tar', '-xzf', workshop.tarball, '--strip-components=3', 'package/examples/next');
  await app.run('npm', ...npmInstall, workshop.tarball);
  await app.run('npm', 'run', 'build');
});

test("two instances on PostgreSQL with rows show each other's lines, and the summary by the timer's job", async () => {
  await using postgres = await RealPostgres.start();
  const serve = () => Server.start(app, line, { DATABASE_URL: postgres.url });
  const [one, other] = await Promise.all([serve(), serve()]);
  const [ann, bob] = [await visit(one.url, 'Ann'), await visit(other.url, 'Bob')];

  for (const [writer, reader, author, text] of [
    [ann, bob, 'Ann', 'Is <b>anyone</b> here?'],
    [bob, ann, 'Bob', 'Yes, on the other instance.'],
  ] as const) {
    await writer.getByText('live', { exact: true }).waitFor();
    await writer.getByLabel('Your name').fill(author);
    await writer.getByLabel('Message').fill(text);
    await writer.getByRole('button', { name: 'Send' }).click();
    await reader.getByText(`${author} ${text}`).waitFor();
  }

  // The timer is in the database, so it does not need the instance that has set it.
  await other.stop();
  await bob.getByText('connecting…').waitFor();
  await ann.getByText('Ann and Bob wrote 8 words.').waitFor();
  expect(await ann.getByRole('listitem').count()).toBe(2);
  const { QUORATE_SCREENSHOT: path } = process.env;
  if (path !== undefined) await ann.screenshot({ path });
  await one.stop();
});

test("a page shows a run's status and what it waits for, and a discarded draft is not published", async () => {
  const server = await Server.start(app, line, workshop.data());
  const page = await visit(server.url, 'Ann');
  await page.getByText('live', { exact: true }).waitFor();
  async function decide(text: string, decision: string) {
    await page.getByLabel('Message').fill(text);
    await page.getByRole('button', { name: 'Save draft' }).click();
    const draft = page.getByRole('article', { name: text });
    await draft.getByText('Status: waiting for your decision').waitFor();
    const { QUORATE_SCREENSHOT: path } = process.env;
    if (path !== undefined) await page.screenshot({ path: path.replace(/(\.\w+)$/, '-drafts$1') });
    await draft.getByRole('button', { name: decision }).click();
    return draft;
  }

  await (await decide('Coffee?', 'Discard')).getByText('Status: completed, discarded').waitFor();
  const draft = await decide('Tea?', 'Publish');
  await draft.getByText('Status: waiting for five seconds to pass').waitFor();
  await draft.getByText('Status: completed, published').waitFor();
  await expect.poll(() => page.getByRole('listitem').allTextContents()).toEqual(['Ann Tea?']);
});

test('no static file has text of the actor or the task', () => {
  for (const text of ['The summary has failed', 'ListFormat(']) {
    expect(filesWith(join(app.folder, '.quorate'), text), text).not.toEqual([]);
    expect(filesWith(join(app.folder, '.next/static'), text), text).toEqual([]);
  }
});

testRecovery({
  app: () => app,
  line,
  data: () => workshop.data(),
  variable: 'DATABASE_URL',
  request: (server) => server.request('GET', '/'),
  async write(server) {
    const page = await visit(server.url, 'Ann');
    await page.getByText('live', { exact: true }).waitFor();
    await page.getByLabel('Message').fill('This will be lost.');
    await page.getByRole('button', { name: 'Send' }).click();
    await page.getByText('Ann This will be lost.').waitFor();
  },
});
