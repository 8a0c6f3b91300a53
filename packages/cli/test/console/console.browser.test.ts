/** The console's page in Chromium. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Files, Jobs, Kv, Locks } from '@quorate/services';
import type { Locator } from 'playwright-core';
import { expect, test, vi } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { startDesk } from '../actors/repairs.ts';
import { expectUnblocked, fillShop, shop } from '../actors/shop.ts';
import { orderId, startStuckOrders } from '../actors/stuck-orders.ts';
import till from '../actors/till.mjs';
import { Folder } from '../command.ts';
import { startCheckouts } from '../workflows/checkouts.ts';
import { limits, open, patient, textOf, useBrowser } from './browse.ts';
import { RunningConsole } from './running-console.ts';

useBrowser();

const numberIn = async (locator: Locator): Promise<number> =>
  Number((await textOf(locator, /[\d,]+/)).replaceAll(',', ''));

test.runIf(isTurnOf(0))(
  'a click kills the leader, another node leads, and the keyboard brings the first one back',
  async () => {
    const folder = new Folder();
    const demo = await RunningConsole.start(folder, '--demo', { TMPDIR: folder.path });
    const { page, mishaps } = await open(demo.url);
    const figure = (id: string, line = 0): Locator => page.locator(`#${id} dd`).nth(line);
    await textOf(figure('acknowledged'), /^[1-9]/);

    const leader = await textOf(figure('leader'), /^[a-e]$/);
    const card = page.getByRole('article', { name: `Node ${leader}` });
    await card.getByRole('button', { name: 'Kill' }).click();
    await textOf(card.locator('.role'), /Down/);
    await textOf(figure('leader'), new RegExp(`^(?!${leader})[a-e]$`));
    await textOf(page.locator('#events'), new RegExp(`node (?!${leader})[a-e] leads the default group`));
    const time = await page.locator('#events time').first().textContent();
    const ageMs = (Date.now() - Date.parse(`1970-01-01T${time}Z`)) % 86_400_000;
    expect(ageMs).toBeLessThan(600_000);
    await textOf(card.locator('.lag'), /^[1-9][\d,]+$/);
    const missed = (await numberIn(card.locator('.applied'))) + (await numberIn(card.locator('.lag')));
    const acknowledged = await numberIn(figure('acknowledged'));

    // The button has kept the focus through all updates, and now restarts the node.
    await textOf(page.locator('button:focus:not([aria-busy])'), /Restart/);
    await page.keyboard.press('Enter');
    await vi.waitUntil(async () => (await numberIn(card.locator('.applied'))) >= missed, patient);
    await textOf(card.locator('.role'), /Follower|Leader/);
    await vi.waitUntil(async () => (await numberIn(figure('lost', 1))) > acknowledged, patient);
    expect([await numberIn(figure('lost')), await numberIn(figure('duplicated'))]).toEqual([0, 0]);
    expect(await page.locator('.charts canvas').count()).toBe(3);

    await textOf(page.locator('#messages'), /raft.*append-accepted.*vote-request/);
    await textOf(figure('leader', 1), /in term \d/);
    const lagging = await textOf(page.locator('.member[data-tone="plain"] .name').first(), /[a-e]/);
    await demo.perform({ name: 'cut', target: lagging });
    // A change that has timed out on a busy machine is safe to retry.
    await vi.waitUntil(
      async () => (await demo.perform({ name: 'swap', target: 'multi-paxos' })).startsWith('200'),
      patient,
    );
    await textOf(
      page.locator('#messages'),
      /raft in the default group, before the swap.*multi-paxos.*Phase 2a/,
    );
    await textOf(figure('leader', 1), /in ballot \d/);
    await textOf(page.locator('.member[data-tone="lead"]').first(), /Ballot/);
    await textOf(page.getByRole('article', { name: `Node ${lagging}` }), /Term, epoch \d/);
    const elections = page.locator('#events li', { hasText: 'leads the default group' });
    await textOf(elections.first(), /in ballot \d/);
    await textOf(elections.last(), /in term \d/);

    await page.setViewportSize({ width: 375, height: 700 });
    await vi.waitUntil(
      async () => (await page.evaluate('document.documentElement.scrollWidth')) === 375,
      patient,
    );
    expect(mishaps).toEqual([]);

    await page.getByRole('link', { name: 'Workflows' }).click();
    await textOf(page.locator('#tables'), /order-17completed.*order-18waiting/);
    page.once('dialog', (dialog) => void dialog.accept());
    await page.getByRole('button', { name: 'Cancel order-18' }).click();
    await textOf(page.locator('#tables'), /order-18cancelled/);

    await page.getByRole('link', { name: 'Actors' }).click();
    await page.locator('#index').selectOption({ label: 'byTime (changedAt)' });
    await textOf(page.locator('#tables'), /byTime in this range: 2/);

    await demo.run.end('SIGINT');
    await textOf(page.locator('#link'), /Disconnected/);
  },
);

test('markup in keys, values, names and errors is shown as text', async () => {
  const markup = (what: string): string => `<img src=x onerror=alert(1) class=injected>${what}`;
  const folder = new Folder();
  const directory = '<i>';
  await using cluster = await Cluster.start({
    nodes: 1,
    storage: { directory: join(folder.path, directory), shared: true },
  });
  await (await Kv.open(cluster, limits)).put(markup('key'), markup('value'), limits);
  const locks = await Locks.open(cluster, { ...limits, ttlMs: 60_000 });
  await locks.acquire(markup('lock'), { ...limits, value: markup('holder') });
  await (await Files.open(cluster, limits)).writeFile(`/${markup('file')}`, 'text', limits);
  const jobs = await Jobs.open(cluster, limits);
  const options = { ...limits, id: markup('job'), queue: markup('queue'), retries: 0 };
  const id = await jobs.enqueue(new URL('./failing-task.mjs', import.meta.url), markup('error'), options);
  await expect(jobs.wait(id, limits)).rejects.toThrow(markup('error'));

  const { url } = await RunningConsole.start(folder, `--directory ${directory} --write`);
  const { page, mishaps } = await open(url);
  const shows = async (where: string, text: string): Promise<void> => {
    await page.locator(where).getByText(text).first().waitFor();
    expect(await page.locator('.injected, i').count()).toBe(0);
  };
  const go = (name: string) => page.getByRole('link', { name }).press('Enter');
  await shows('header', directory);
  const views = {
    Locks: ['lock', 'holder'],
    Jobs: ['job', 'queue', 'error'],
    Files: ['file'],
    Keys: ['key', 'value'],
  };
  for (const [name, texts] of Object.entries(views)) {
    await go(name);
    for (const text of texts) await shows('#tables', markup(text));
  }

  await page.getByLabel('Key', { exact: true }).fill(`${markup('typed')}\u202e`);
  await page.getByLabel('Value as JSON').fill('<i>');
  await page.keyboard.press('Enter');
  await go('Overview');
  await shows('#events', `put ${markup('typed')}\\u{202e} failed: ERR_OPTION_INVALID`);
  expect(mishaps).toEqual([]);
});

test('the view of actors opens on a stuck message, and a click drops it', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  await using cluster = await Cluster.start({ ...shop, nodes: 1, storage });
  const tills = await fillShop(cluster);
  const { url } = await RunningConsole.start(folder, '--directory data --write', { WITHOUT_APP: '1' });
  const { page, mishaps } = await open(url);
  await page.getByRole('link', { name: 'Actors' }).click();
  await textOf(page.locator('#tables'), /stuck after.*<b>negative<\/b>.*close at 2100-01-01/s);
  page.once('dialog', (dialog) => void dialog.accept());
  await page.getByRole('button', { name: 'Drop 1' }).click();
  await expectUnblocked(tills);
  await page.getByLabel('Id begins with').fill('ada');
  await page.keyboard.press('Enter');
  await textOf(
    page.locator('#tables'),
    /paid: 2 entries.*Entries in paid of ada.*\["bob",5\].*<b>paid<\/b>/s,
  );
  await page.getByLabel('Id begins with').clear();
  await page.locator('#definition').selectOption('tally');
  await textOf(page.locator('#tables'), /Actors of tally.*visits/s);
  expect(mishaps).toEqual([]);
});

test.runIf(isTurnOf(2))('an index is queried by its first fields, page by page', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  await using desk = await startDesk({ nodes: 1, storage });
  const owner = '<img src=x class=injected>';
  await Promise.all(
    Array.from({ length: 60 }, (_, rank) => desk.tickets.at(`<b>${rank}`, limits).edit({ owner, rank })),
  );
  await desk.tickets.at('other', limits).edit({ owner: 'bo' });
  await desk.idsOf(owner);
  const { page, mishaps } = await open((await RunningConsole.start(folder, '--directory data')).url);
  const tables = page.locator('#tables');
  await page.getByRole('link', { name: 'Actors' }).click();
  await page.locator('#index').selectOption({ label: 'byOwner (owner, rank)' });
  await textOf(tables, /byOwner in this range: 61/);
  expect(await page.locator('#prefix').isVisible()).toBe(false);
  await page.getByLabel('First fields').fill(owner);
  await page.keyboard.press('Enter');
  await textOf(page.locator('#list-error'), /<img.* is not valid: write JSON/);
  await page.reload();
  await textOf(page.locator('#list-error'), /is not valid/);
  await page.getByLabel('First fields').fill('"bo", 0, 1');
  await page.keyboard.press('Enter');
  await textOf(page.locator('#list-error'), /values for 3 fields, but byOwner has only owner, rank/);
  await page.getByLabel('First fields').fill('"bo", "0"');
  await page.keyboard.press('Enter');
  await textOf(page.locator('#list-error'), /"0" is of another type than the values of rank, such as 0/);
  await page.getByLabel('First fields').fill(JSON.stringify(owner));
  await page.getByLabel('Next field from').fill('8');
  await page.locator('#order').selectOption('descending');
  await textOf(tables, /range: 52IdState<b>59.*<img src=x/);
  await page.getByRole('button', { name: 'Next' }).click();
  await textOf(tables, /range: 52IdState<b>9\{[^}]*\}<b>8\{[^}]*\}Nothing/);

  folder.write('new.json', { owner, rank: 9 });
  await folder.call('actors ticket new --set new.json --if-revision 0 --migrations 0 --directory data');
  await page.getByRole('button', { name: 'Show' }).click();
  await textOf(tables, /has yet to index: 1IdStatenew/);
  expect(await page.locator('.injected, #tables b').count()).toBe(0);
  await page.getByRole('link', { name: '<b>59' }).click();
  await textOf(tables, /Actor ticket "<b>59"/);
  expect(await page.getByLabel('First fields').isVisible()).toBe(false);
  expect(mishaps).toEqual([]);
});

test.runIf(isTurnOf(2))('links lead from a stuck order to the error of its job, and back', async () => {
  const folder = new Folder();
  const { jobId } = await startStuckOrders(folder);
  const { url } = await RunningConsole.start(folder, '--directory data --write');
  const { page, mishaps } = await open(url);
  const follow = async (name: string, wanted: RegExp): Promise<void> => {
    await page.getByRole('link', { name, exact: true }).click();
    await textOf(page.locator('#tables'), wanted);
    expect(await page.locator('.injected, i').count()).toBe(0);
  };
  const orderPage = /^Actor order "<i>17.*awaits.*failing-task.*delayed.*shipped<img.* is down/s;
  await follow('Actors', /Actors of order/);
  await follow(orderId, orderPage);
  expect(await page.locator('#tables').textContent()).not.toContain('north');
  await follow(jobId, /Input"<img.*Due.*Cause<img.* is down/s);
  await follow(`order "${orderId}"`, orderPage);

  // The filter returns to the list, from which the same link works again.
  await page.getByRole('button', { name: 'Show' }).click();
  await textOf(page.locator('#tables'), /Actors of order/);
  await follow(orderId, orderPage);

  await follow('Jobs', /oldest first/);
  await follow(jobId.replace(/3$/, '1'), /Input"north"/);
  await follow('order "removed"', /does not exist.*north.*south/s);
  expect(mishaps).toEqual([]);
});

test('a run is a timeline whose texts stay text, and a click cancels it', async () => {
  const folder = new Folder();
  const { runs } = await startCheckouts({
    nodes: 1,
    storage: { directory: join(folder.path, 'data'), shared: true },
  });
  const { page, mishaps } = await open((await RunningConsole.start(folder, '--directory data --write')).url);
  await textOf(page.locator('#warnings'), /1 stuck run/);
  await page.getByRole('link', { name: 'Workflows' }).click();
  await textOf(page.locator('#tables'), /changedstuck/);
  await page.locator('#status').selectOption('waiting');
  await page.getByRole('button', { name: 'Show' }).click();
  await page.getByRole('link', { name: 'changed' }).waitFor({ state: 'detached' });
  await page.getByRole('link', { name: 'late' }).click();

  const timeline = page.getByRole('region', { name: 'Timeline' });
  await textOf(timeline, /<img src=x class=injected>.* is down/);
  expect((await timeline.locator('td:nth-child(2)').allTextContents()).join(' ')).toBe(
    'started failed completed completed completed waiting waiting',
  );
  const bars = timeline.locator('.period');
  const [start, sleep] = [await bars.first().boundingBox(), await bars.last().boundingBox()];
  expect(sleep?.x).toBeGreaterThan(Number(start?.x));
  expect(sleep?.width).toBeGreaterThan(Number(start?.width));
  expect(await page.locator('.injected').count()).toBe(0);

  page.once('dialog', (dialog) => void dialog.accept());
  await page.getByRole('button', { name: 'Cancel' }).click();
  await expect(runs.at('late', limits).result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  await timeline.getByRole('link', { name: /^call till/ }).click();
  await textOf(page.locator('#tables'), /Actor till "ada"/);
  expect(mishaps).toEqual([]);
});

test.runIf(isTurnOf(1))(
  'on PostgreSQL it shows no terms, follows an actor and a run, and Back returns to a filter',
  async () => {
    await using server = await RealPostgres.start('fsync=off');
    const storage = { postgres: { url: server.url } };
    const folder = new Folder();
    folder.write('quorate.json', { storage });
    const { cluster, runs } = await startCheckouts({ storage });
    await using _stopping = cluster;
    const { page, mishaps } = await open((await RunningConsole.start(folder, '--config quorate.json')).url);
    const tables = page.locator('#tables');
    await textOf(page.locator('#store'), /postgres/i);
    await textOf(page.locator('#health'), /Healthy/);
    expect(await page.locator('main').innerText()).not.toMatch(/\b(term|epoch|leader)/i);

    await page.getByRole('link', { name: 'Actors' }).click();
    await textOf(tables, /Actors of till/);
    await page.getByRole('link', { name: 'ada' }).click();
    await textOf(tables, /^Actor till.*2100-01-01/s);
    const tills = await DurableActors.open(cluster, 'till', till, limits);
    await tills.at('ada', limits).closeAt(Date.UTC(2101, 0));
    await textOf(tables, /2101-01-01/);

    await page.getByRole('link', { name: 'Workflows' }).click();
    await textOf(tables, /changed/);
    await page.getByLabel('Id begins with').fill('la');
    await page.locator('#status').selectOption('waiting');
    await page.getByRole('button', { name: 'Show' }).click();
    await page.getByRole('link', { name: 'late' }).click();
    await textOf(tables, /notice shippedwaiting/);
    await page.goBack();
    await textOf(tables, /Runs of checkout/);
    expect(await tables.locator('table').last().getByRole('link').allTextContents()).toEqual(['late']);
    expect(await page.getByLabel('Id begins with').inputValue()).toBe('la');
    expect(await page.locator('#status').inputValue()).toBe('waiting');
    await page.goForward();
    await textOf(tables, /notice shippedwaiting/);
    await runs.at('late', limits).notify('shipped', 'parcel 2');
    await textOf(tables, /Statuscompleted/);

    // A list that gets no answer must not pass for a current one.
    await page.route('**/list/**', () => undefined);
    await textOf(page.locator('#link'), /Waiting for data/);
    expect(mishaps).toEqual([]);
  },
);
