// @module-tag slow
// @module-tag nightly
/** The example prints what its page shows. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('Kv refuses in the minority, and AvailableKv answers on both sides and keeps both values', async () => {
  const page = readFileSync(new URL('../../docs/consensus/reads.md', import.meta.url), 'utf8');
  const shown = page.match(/```text\n(with b and c[^`]*)\n```/)?.[1];
  expect((await runExample('cap')).join('\n')).toBe(shown);
});
