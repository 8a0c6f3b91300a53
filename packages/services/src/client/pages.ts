/** Reads a listing page by page. */
import type { Page } from '../format/message.ts';

/** @param ask gives the page behind a key; each row begins with its key */
export async function* pagesOf<Row extends readonly [string, ...unknown[]]>(
  ask: (after: string | null) => Promise<Page<Row>>,
): AsyncGenerator<Page<Row>> {
  for (let after: string | null = null; ; ) {
    const page = await ask(after);
    yield page;
    if (!page.hasMore) return;
    after = (page.rows.at(-1) as Row)[0];
  }
}
