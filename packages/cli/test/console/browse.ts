/** Opens the console's page in Chromium. `QUORATE_CHROMIUM` names the program if it is not Debian's. */
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, beforeAll, onTestFinished, vi } from 'vitest';

export const limits = { timeoutMs: 90_000 };
export const patient = { timeout: 90_000, interval: 200 };
let browser: Browser;

/** Starts the browser for the tests of a file. */
export function useBrowser(): void {
  beforeAll(async () => {
    browser = await chromium.launch({
      executablePath: process.env['QUORATE_CHROMIUM'] ?? '/usr/bin/chromium',
    });
  });
  afterAll(() => browser?.close());
}

/** `mishaps` collects requests to other hosts or with a Referer, violations of the security policy, and exceptions. */
export async function open(url: string): Promise<{ page: Page; mishaps: string[] }> {
  const page = await browser.newPage({ viewport: { width: 1_440, height: 900 }, timezoneId: 'Asia/Tokyo' });
  onTestFinished(() => page.close());
  page.setDefaultTimeout(patient.timeout);
  const mishaps: string[] = [];
  page.on('request', (request) => {
    if (!request.url().startsWith(url) || request.headers()['referer']) mishaps.push(request.url());
  });
  page.on('pageerror', ({ message }) => mishaps.push(message));
  page.on('console', (line) => {
    if (/Content Security Policy|Trusted/.test(line.text())) mishaps.push(line.text());
  });
  await page.goto(url);
  return { page, mishaps };
}

export function textOf(locator: Locator, pattern: RegExp): Promise<string> {
  return vi.waitUntil(async () => pattern.exec((await locator.textContent()) ?? '')?.[0], patient);
}
