/** Runs an example that serves a page, and visits that in Chromium, for its test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { prepareExample } from './run-example.ts';

export async function serveExample(name: string, directory: string, port = '0', env = {}) {
  const { program, cwd } = prepareExample(`${name}/main`);
  const child = spawn(process.execPath, [program, directory, port], {
    cwd,
    env: { ...process.env, NODES: '', PORT: port, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  async function end(signal: NodeJS.Signals): Promise<number | null> {
    child.kill(signal);
    return (await exited)[0];
  }
  onTestFinished(async () => void (await end('SIGKILL')));
  for await (const url of createInterface(child.stdout)) return { url, end };
  throw new Error('the example ended before it printed its URL');
}

/** Starts a browser for the tests of a file. @returns a function that opens a page, and enters any name of its visitor */
export function useBrowser(): (url: string, name?: string) => Promise<Page> {
  let browser: Browser;
  beforeAll(async () => {
    const { QUORATE_CHROMIUM: executablePath = '/usr/bin/chromium' } = process.env;
    browser = await chromium.launch({ executablePath });
  });
  afterAll(() => browser?.close());
  return async (url, name) => {
    const page = await browser.newPage();
    const errors: Error[] = [];
    page.on('pageerror', (error) => errors.push(error)).setDefaultTimeout(60_000);
    onTestFinished(async () => {
      await page.close();
      expect(errors).toEqual([]);
    });
    await page.goto(url);
    if (name !== undefined) await page.getByLabel('Your name').fill(name);
    return page;
  };
}
