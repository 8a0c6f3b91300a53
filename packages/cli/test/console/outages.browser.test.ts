// @module-tag rotating
/** The console of members on a network, while they and the console itself fall silent. */
import { newSecret } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { Folder, freeAddresses } from '../command.ts';
import { open, textOf, useBrowser } from './browse.ts';
import { RunningConsole } from './running-console.ts';

useBrowser();

/** Runs in the page: notes when the last update came. */
const recorder = `
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener('message', () => (window.heardMs = performance.now()));
    }
  };`;

test('it operates networked members, and shows nothing as live while it is suspended', async () => {
  const folder = new Folder();
  const [a = '', b = ''] = await freeAddresses(2);
  const members = { nodes: { a, b }, secret: newSecret() };
  folder.write('quorate.json', members);
  const served = ['a', 'b'].map((here) => {
    folder.write(`${here}.json`, { ...members, here, storage: { directory: here } });
    return folder.start(`serve ${here}.json`);
  });
  await Promise.all(served.map((member) => member.logged(/^ready/)));
  const { url, run } = await RunningConsole.start(folder, '--config quorate.json --write');
  const { page, mishaps } = await open(url);
  await page.clock.install();
  await page.addInitScript(recorder);
  await page.reload();
  const [link, health] = [page.locator('#link'), page.locator('#health')];
  await textOf(health, /Healthy2 of 2 nodes answer/);
  await textOf(page.locator('#members'), new RegExp(`${a}.*${b}`, 's'));

  const follower = await textOf(page.locator('.member[data-tone="plain"] .name'), /[ab]/);
  await page.getByRole('button', { name: `Make leader node ${follower}` }).click();
  await textOf(page.locator('#events'), new RegExp(`Node ${follower} has taken over`));
  await page.getByRole('link', { name: 'Keys' }).click();
  await page.getByLabel('Key', { exact: true }).fill('colour');
  await page.getByLabel('Value as JSON').fill('"red"');
  await page.keyboard.press('Enter');
  await textOf(page.locator('#tables'), /colour"red"/);

  // The test advances the time of the page, so that a busy machine cannot lengthen the silence.
  const suspend = async (): Promise<void> => {
    await textOf(link, /Live/);
    await page.clock.pauseAt(Number(await page.evaluate('Date.now()')) + 30_000);
    await textOf(link, /Live/);
    void run.end('SIGSTOP');
    while ((await link.textContent()) !== 'No answer') {
      expect(await page.evaluate('performance.now() - heardMs')).toBeLessThan(5_000);
      await page.clock.runFor(500);
    }
    await page.clock.resume();
    await page.getByText(/does not answer. Its last update is from \d/).waitFor();
  };
  await suspend();
  void run.end('SIGCONT');
  await textOf(link, /Live/);

  await page.getByRole('link', { name: 'Overview' }).click();
  await textOf(health, /Healthy/);
  await suspend();
  expect(await health.textContent()).toMatch(/Unknown/);
  await Promise.all(served.map((member) => member.end('SIGKILL')));
  void run.end('SIGCONT');
  await textOf(health, /Unavailable0 of 2 nodes answer/);
  await textOf(link, /Live/);
  expect(mishaps).toEqual([]);
});
