/** A click or a key acts only on the item that the user has chosen, however the list changes meanwhile. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Jobs, Kv, Workflows, workflowActorUrl } from '@quorate/services';
import type { Locator, Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import type { Action } from '../../src/console/page/messages.ts';
import { Folder } from '../command.ts';
import { limits, open, patient, textOf, useBrowser } from './browse.ts';
import { RunningConsole } from './running-console.ts';

useBrowser();

const ids = ['one', 'other', 'third'];

/** `sent` has the id in each action that the page has sent. */
async function startApp() {
  const folder = new Folder();
  const cluster = await Cluster.start({
    nodes: 1,
    stateMachines: { order: workflowActorUrl },
    storage: { directory: join(folder.path, 'data'), shared: true },
  });
  onTestFinished(() => cluster.stop());
  cluster.on('warning', () => undefined);
  const { url } = await RunningConsole.start(folder, '--directory data --write');
  const { page, mishaps } = await open(url);
  onTestFinished(() => expect(mishaps).toEqual([]));
  const sent: string[] = [];
  page.on('request', (request) => {
    const action: Action | null = request.postDataJSON();
    if (action !== null) sent.push(action.value ?? action.target ?? '');
  });
  page.on('dialog', (dialog) => void dialog.accept());
  return { cluster, url, page, sent };
}

/** @returns a function that clicks at the place where the button is now */
async function aimAt(page: Page, button: Locator): Promise<(clickCount?: number) => Promise<void>> {
  await button.hover();
  return async (clickCount = 1) => {
    await page.mouse.down({ clickCount });
    await page.mouse.up({ clickCount });
  };
}

/** The first row gets a double click, whose second half comes after the row has left. The second gets Enter twice. */
async function expectSingleRetries(page: Page, sent: readonly string[]): Promise<void> {
  const retry = (id: string) => page.getByRole('button', { name: `Retry ${id}` });
  const gone = (id: string) => page.locator('tr.gone', { hasText: id }).waitFor();
  const click = await aimAt(page, retry('one'));
  await click();
  await gone('one');
  await click(2);
  await click();
  expect(await page.locator('tr:hover').textContent()).toMatch(/^one/);

  await page.mouse.move(0, 0);
  await retry('one').waitFor({ state: 'detached' });
  await page.getByRole('link', { name: 'other' }).press('Tab');
  await page.keyboard.press('Enter');
  await gone('other');
  await page.keyboard.press('Enter');
  expect(await page.locator(':focus').getAttribute('aria-label')).toBe('Retry other');
  // This row has just moved up, so the page could rightly ignore a click on it.
  await retry('third').press('Enter');
  await gone('third');
  expect(sent).toEqual(ids);
}

test('a double click on Retry runs one job, and a job has its buttons on its own page and on a phone', async () => {
  const { cluster, url, page, sent } = await startApp();
  const task = new URL('./failing-task.mjs', import.meta.url);
  {
    await using jobs = await Jobs.open(cluster, { ...limits, work: ['default'] });
    for (const id of [...ids, 'last']) {
      await jobs.enqueue(task, 'down', { ...limits, id, retries: 0 });
      await expect(jobs.wait(id, limits)).rejects.toThrow('down');
    }
  }
  await page.goto(`${url}#jobs?state=failed`);
  await expectSingleRetries(page, sent);

  await page.setViewportSize({ width: 390, height: 800 });
  const row = page.locator('tr', { hasText: 'last' });
  for (const part of [row.getByText('failed', { exact: true }), row.getByRole('button').last()]) {
    const { x = Number.NaN, width = 0 } = (await part.boundingBox()) ?? {};
    expect(x + width).toBeLessThan(390);
  }
  await page.goto(`${url}#jobs?id=last`);
  await textOf(page.locator('#tables'), /^Job last.*Statefailed/s);
  await page.getByRole('button', { name: 'Retry' }).click();
  await textOf(page.locator('#tables'), /Statewaiting/);

  await page.getByRole('button', { name: 'Cancel' }).press('Enter');
  await textOf(page.locator('#tables'), /Statecancelled/);
  expect(await page.locator('button:focus').count(), 'another Enter would run the job').toBe(0);
});

test('a double click on Retry retries one run', async () => {
  const { cluster, url, page, sent } = await startApp();
  // A stuck run is also retried without a click, so each keeps its bug until the page has asked for it.
  const order = defineWorkflow({
    run({ id }) {
      if (!sent.includes(id)) throw new TypeError('a bug');
    },
  });
  const runs = await Workflows.open(cluster, 'order', order, limits);
  for (const id of ids) await runs.at(id, limits).start();
  for (const id of ids)
    await expect.poll(() => runs.get(id, limits), patient).toMatchObject({ status: 'stuck' });
  await page.goto(`${url}#workflows?status=stuck`);
  await expectSingleRetries(page, sent);
});

test('a click is ignored if a new row has just pushed the chosen one away, and the focus follows that', async () => {
  const { cluster, url, page, sent } = await startApp();
  const kv = await Kv.open(cluster, limits);
  await kv.put('b', 1, limits);
  await page.clock.install();
  await page.goto(`${url}#keys`);
  const chosen = page.getByRole('button', { name: 'Delete b' });
  const click = await aimAt(page, chosen);
  await chosen.focus();
  // The time of the page stands still, so that the click follows the change at once even on a busy machine.
  await page.clock.pauseAt(Date.now() + 10_000);
  await kv.put('a', 1, limits);
  await page.evaluate("dispatchEvent(new Event('performed'))");
  await page.getByRole('button', { name: 'Delete a' }).waitFor();
  expect(await page.locator(':focus').getAttribute('aria-label')).toBe('Delete b');
  await click();
  await textOf(page.locator('#outcome'), /the click was ignored/);

  await page.clock.runFor(1_000);
  await click();
  await textOf(page.locator('#outcome'), /Key a is deleted/);
  expect(sent).toEqual(['a']);
});

test('hidden tabs leave the connections of the browser to the visible one, and catch up when they are shown', async () => {
  const { cluster, url, page } = await startApp();
  const setHidden = (tab: Page, value: boolean) =>
    tab.evaluate(`Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'))`);
  let tab = page;
  for (let opened = 1; opened < 7; opened++) {
    await textOf(tab.locator('#link'), /Live/);
    await setHidden(tab, true);
    [tab] = await Promise.all([page.waitForEvent('popup'), page.evaluate(`void open('${url}#keys')`)]);
  }
  await (await Kv.open(cluster, limits)).put('colour', 'red', limits);
  await textOf(tab.locator('#tables'), /colour"red"/);
  await setHidden(page, false);
  await textOf(page.locator('#link'), /Live/);
});
