// @module-tag slow
// @module-tag nightly
/** The examples print what their pages show. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('a later proposer adopts the value that was chosen', async () => {
  expect(await runExample('algorithms/synod')).toEqual([
    'a proposes tea to a and b',
    'a learns tea',
    'b learns tea',
    'c proposes coffee to b and c',
    'c learns tea',
  ]);
});

test('Kv refuses in the minority, and AvailableKv answers on both sides and keeps both values', async () => {
  const page = readFileSync(new URL('../../docs/consensus/reads.md', import.meta.url), 'utf8');
  const shown = page.match(/```text\n(with b and c[^`]*)\n```/)?.[1];
  expect((await runExample('algorithms/cap')).join('\n')).toBe(shown);
});

test('three-phase commit agrees without its coordinator, and is split by a partition', async () => {
  expect(await runExample('algorithms/three-phase-commit')).toEqual([
    'no fault:         a committed, b committed, c committed',
    'dead coordinator: a aborted, b aborted, c aborted',
    'partition:        a committed, b aborted, c aborted',
  ]);
});
