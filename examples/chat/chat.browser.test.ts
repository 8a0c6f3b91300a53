// @module-tag rotating
/** The chat's page in Chromium, through a kill of its server. */
import { expect, test } from 'vitest';
import { serveExample, useBrowser } from '../browse-example.ts';
import { freeAddresses } from '../machines/members.ts';
import { temporaryDirectory } from '../run-example.ts';

const visit = useBrowser();
const eventually = { timeout: 60_000 };

test('a page shows the latest lines after a kill, and its post from the outage counts once', {
  tags: ['nightly'],
}, async () => {
  const directory = temporaryDirectory();
  const port = (await freeAddresses(['web']))['web']?.split(':')[1];
  const first = await serveExample('chat', directory, port);
  const lines: string[] = [];
  const send = async (url: string, id: string, text: string): Promise<number> => {
    const headers = { 'content-type': 'application/json', 'x-visitor': 'grace', 'idempotency-key': id };
    const body = JSON.stringify({ author: 'Grace', text });
    return (await fetch(`${url}/api/room/lobby/post`, { method: 'POST', headers, body })).status;
  };
  const post = async (url: string, count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      expect(await send(url, `${lines.length}`, `line ${lines.length}`)).toBe(200);
      lines.push(`Grace line ${lines.length}`);
    }
  };
  const page = await visit(first.url, '<i>Ada</i>');
  const shown = (one = page) => one.getByRole('log').locator('p').allTextContents();
  const say = async (text: string): Promise<void> => {
    await page.getByLabel('Message').fill(text);
    await page.getByRole('button', { name: 'Send' }).click();
  };
  await post(first.url, 3);
  expect(await send(first.url, '1', 'another text')).toBe(422);
  expect([await send(first.url, '1', 'line 1'), await send(first.url, 'empty', '')]).toEqual([200, 400]);
  await say('<b>Hello</b>');
  lines.push('<i>Ada</i> <b>Hello</b>');
  await expect.poll(shown, eventually).toEqual(lines);

  await first.end('SIGKILL');
  await expect.poll(() => page.getByRole('status').textContent(), eventually).toBe('Connecting…');
  await say('Is anyone there?');
  // The page cannot reach this server, and misses more lines than a view has.
  const hidden = await serveExample('chat', directory);
  await post(hidden.url, 60);
  await hidden.end('SIGKILL');

  const last = await serveExample('chat', directory, port);
  lines.push('<i>Ada</i> Is anyone there?');
  await expect.poll(shown, eventually).toEqual(lines.slice(-50));
  await post(last.url, 1);
  const newcomer = await visit(last.url, 'Alan');
  await expect.poll(() => shown(newcomer), eventually).toEqual(lines.slice(-50));
  await expect.poll(shown, eventually).toEqual(lines.slice(-50));
  expect(await last.end('SIGTERM')).toBe(0);
});

test('a page keeps its name, its place in the log, and the lines of a long outage', async () => {
  const { url } = await serveExample('chat', temporaryDirectory());
  const post = async (text: string): Promise<number> => {
    const headers = {
      'content-type': 'application/json',
      'x-visitor': 'alan',
      'idempotency-key': `${text}.`,
    };
    const body = JSON.stringify({ author: 'Alan', text });
    return (await fetch(`${url}/api/room/lobby/post`, { method: 'POST', headers, body })).status;
  };
  await Promise.all(Array.from({ length: 50 }, (_, at) => post(`line ${at}`)));
  expect(await post('  ')).toBe(400);
  const page = await visit(url, 'Grace');
  await page.clock.install();
  await page.reload();
  const lines = page.getByRole('log').locator('p');
  await expect.poll(() => lines.count(), eventually).toBe(50);

  await lines.first().scrollIntoViewIfNeeded();
  const top = async () => [await lines.first().textContent(), await lines.first().boundingBox()];
  const before = await top();
  await post('news');
  await expect.poll(() => lines.last().textContent(), eventually).toBe('Alan news');
  expect(await top()).toEqual(before);

  await page.route('**/post*', (route) => route.abort());
  for (const text of ['one', '  ', 'two', 'three']) {
    await page.getByLabel('Message').fill(text);
    await page.keyboard.press('Enter');
  }
  await page.clock.fastForward(70_000);
  const unsent = () => page.getByRole('listitem').allTextContents();
  expect(await unsent()).toEqual(['Sending: one', 'Sending: two', 'Sending: three']);
  await page.unrouteAll();
  await expect.poll(unsent, eventually).toEqual([]);
  await expect
    .poll(async () => (await lines.allTextContents()).slice(-4), eventually)
    .toEqual(['Alan news', 'Grace one', 'Grace two', 'Grace three']);
});
