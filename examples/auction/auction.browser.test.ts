// @module-tag rotating
/** The auction's page in Chromium, served by one process and by three members. */
import { randomBytes } from 'node:crypto';
import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { serveExample, useBrowser } from '../browse-example.ts';
import { freeAddresses } from '../machines/members.ts';
import { temporaryDirectory } from '../run-example.ts';

const timeout = 60_000;
const visit = useBrowser();
const card = (page: Page, name = 'World atlas'): Locator => page.getByRole('article', { name });
const expectText = (locator: Locator, text: string): Promise<void> =>
  expect.poll(() => locator.textContent(), { timeout }).toContain(text);

async function bid(auction: Locator, amount: number): Promise<void> {
  await auction.locator('form:not([aria-busy="true"])').getByLabel('Your bid').fill(String(amount));
  await auction.getByRole('button', { name: 'Bid' }).click();
}

test('in one process, an auction closes despite a kill, and the page shows its winner and the mail', async () => {
  const directory = temporaryDirectory();
  const port = (await freeAddresses(['web']))['web']?.split(':')[1];
  const { url, end } = await serveExample('auction', directory, port);
  const put = async (path: string): Promise<number> => (await fetch(url + path, { method: 'PUT' })).status;
  const page = await visit(url, 'Ada');
  await expectText(card(page), 'No bids');
  expect(await put('/bids/atlas?bidder=Ada&amount=Infinity')).toBe(400);
  expect(await put('/bids/unknown?bidder=Ada&amount=1')).toBe(409);

  // These requests bypass the page, because a busy browser could miss the deadline.
  expect(await put('/auctions/lamp?title=Lamp&seconds=5')).toBe(204);
  expect(await put('/bids/lamp?bidder=Grace&amount=40')).toBe(204);
  await end('SIGKILL');
  await expectText(page.getByRole('status'), 'Reconnecting');
  await bid(card(page), 5);
  await expectText(card(page), 'The server did not answer');

  const restarted = await serveExample('auction', directory, port);
  await expectText(card(page, 'Lamp'), 'Sold to Grace');
  await expectText(card(page, 'Lamp'), 'To Grace: you won for $40.');
  expect(await card(page).textContent()).not.toContain('did not answer');
  expect(await card(page, 'Lamp').getByRole('button').count()).toBe(0);
  expect(await put('/bids/lamp?bidder=Ada&amount=50')).toBe(409);
  expect(await page.getByRole('article').count()).toBe(4);
  await page.reload();
  await expect.poll(() => page.getByRole('article').count(), { timeout }).toBe(4);
  expect(await page.getByRole('article').first().textContent()).toContain('Closes in');
  expect(await page.locator('#past').textContent()).toContain('Lamp');
  expect(await restarted.end('SIGTERM')).toBe(0);
});

test('a click does what the visitor has meant, whatever another process does to the directory', async () => {
  const directory = temporaryDirectory();
  const { url } = await serveExample('auction', directory, '0', { SHARED: '1' });
  const other = await serveExample('auction', directory, '0', { SHARED: '1' });
  const page = await visit(url, 'Grace');
  await page.reload();
  const bids: string[] = [];
  page.on('request', (request) => void (request.url().includes('/bids/') && bids.push(request.url())));
  await expect.poll(() => page.getByRole('article').count(), { timeout }).toBe(3);
  const button = card(page).getByRole('button', { name: 'Bid' });
  const place = await button.boundingBox();
  await fetch(`${other.url}/auctions/a?title=Vase&seconds=1`, { method: 'PUT' });
  await expectText(card(page, 'Vase'), 'Closed');
  expect(await button.boundingBox()).toEqual(place);

  await button.click();
  await expectText(card(page), 'Highest bid by Grace');
  await card(page).locator('form[aria-busy="false"]').waitFor();
  await button.click();

  // The server starts these auctions, but its answers are lost.
  const sell = async (title: string): Promise<void> => {
    await page.getByLabel('Item to sell').fill(title);
    await page.getByRole('button', { name: 'Start auction' }).click();
    await page.locator('#sell[aria-busy="false"]').waitFor();
  };
  await page.route('**/auctions/**', (route) => route.fetch().then(() => route.abort()), { times: 2 });
  for (const title of ['Clock', 'Clock', 'Globe']) await sell(title);
  await expectText(card(page, 'Globe'), 'No bids');
  expect(await card(page, 'Clock').count()).toBe(1);
  expect(bids).toEqual([`${url}/bids/atlas?amount=5&bidder=Grace`]);
});

test('on three members, visitors of two see the bids of each other, also after the third is killed', {
  tags: ['nightly'],
}, async () => {
  const env = {
    NODES: JSON.stringify(await freeAddresses(['a', 'b', 'c'])),
    QUORATE_SECRET: `quorate-secret-${randomBytes(32).toString('base64url')}`,
  };
  const member = (name: string) =>
    serveExample('auction', temporaryDirectory(), '0', { ...env, QUORATE_HERE: name });
  const [a, b, c] = await Promise.all([member('a'), member('b'), member('c')]);
  const ada = await visit(b.url, '<i>Ada</i>');
  const grace = await visit(c.url, 'Grace');
  const title = '<b>Lamp</b> & shade';
  await ada.getByLabel('Item to sell').fill(title);
  await ada.getByLabel('Seconds').fill('600');
  await ada.getByRole('button', { name: 'Start auction' }).click();
  await expectText(card(grace, title), title);

  await bid(card(ada, title), 20);
  await expectText(card(grace, title), 'Highest bid by <i>Ada</i>');
  await a.end('SIGKILL');
  await bid(card(grace, title), 20);
  await expectText(card(grace, title), 'Bid more than 20.');
  await bid(card(grace, title), 30);
  await expectText(card(ada, title), 'Highest bid by Grace');
  await expectText(card(ada, title), '$30');
});
