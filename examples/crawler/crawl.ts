/** Visits every page that can be reached from a first one. The pool decides which thread fetches it. */
import { calls, hasCode, type RefOf } from 'quorate/core';
import type fetcher from './fetcher.ts';

export type Fetchers = RefOf<typeof fetcher>;

export async function crawl(fetchers: Fetchers, home: string): Promise<{ pages: number; retries: number }> {
  const seen = new Set<string>();
  let retries = 0;
  const linksOf = (url: string): Promise<string[]> => calls(fetchers, { timeoutMs: 30_000 }).links(url);

  async function visit(url: string): Promise<void> {
    if (seen.has(url)) return;
    seen.add(url);
    const links = await linksOf(url).catch((error: unknown) => {
      if (hasCode(error, 'ERR_NOT_FOUND')) return [];
      // A pool never repeats a message that was in progress on a lost node. Fetching a page twice is harmless.
      if (!hasCode(error, 'ERR_STOPPED')) throw error;
      retries++;
      return linksOf(url);
    });
    await Promise.all(links.map(visit));
  }

  await visit(home);
  return { pages: seen.size, retries };
}
