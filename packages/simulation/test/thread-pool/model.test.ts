// @module-tag slow
// @module-tag rotating
/**
 * Random uses of a pool that owns its threads, and mutations of its source that the model has to notice.
 * `QUORATE_POOL_SEEDS=1-5000` runs other seeds, and `QUORATE_POOL_SEEDS=7` only one.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { play } from './model.ts';

const givenSeeds = process.env['QUORATE_POOL_SEEDS'];
const [first = 1, last = first] = (givenSeeds ?? '1-100').split('-').map(Number);

/** The rules say nothing about what never happens, so the usual seeds must reach all of these. */
const expectedCases = [
  ...['growth', 'shrinking', 'recycling', 'renewed', 'renewal rejected'],
  ...['answered', 'ERR_ABORTED', 'ERR_OVERLOADED', 'ERR_OUTCOME_UNKNOWN'].map((end) => `work: ${end}`),
  ...['ERR_ASK_TIMEOUT', 'ERR_STOPPED', 'ERR_DEAD_LETTER'].map((end) => `work: ${end}`),
  ...['throw: ERR_ACTOR_FAILED', 'crash: ERR_STOPPED', 'loop: ERR_ASK_TIMEOUT', 'quit: answered'],
];

test('a pool keeps its guarantees', async () => {
  const reached = new Set<string>();
  for (let seed = first; seed <= last; seed++) {
    const { violations, cases } = await play(seed);
    expect.soft([...violations], `seed ${seed}`).toEqual([]);
    for (const one of cases) reached.add(one);
  }
  if (givenSeeds === undefined) expect(expectedCases.filter((one) => !reached.has(one))).toEqual([]);
});

/** Loads a copy of the pool's folder in which one text is replaced. It shares all other modules with this file. */
async function mutated(text: string, replacement: string): Promise<Parameters<typeof play>[1]> {
  const core = resolve(import.meta.dirname, '../../../core').replaceAll('\\', '/');
  const outside =
    process.env['QUORATE_TEST_CODE'] === 'build' ? `'${core}/dist/$1.js'` : `'${core}/src/$1.ts'`;
  const copy = mkdtempSync(join(tmpdir(), 'quorate-mutant-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  let found = 0;
  for (const name of readdirSync(`${core}/src/thread-pool`)) {
    const parts = readFileSync(`${core}/src/thread-pool/${name}`, 'utf8').split(text);
    found += parts.length - 1;
    writeFileSync(join(copy, name), parts.join(replacement).replaceAll(/'\.\.\/(.*)\.ts'/g, outside));
  }
  expect(found, `the places of ${text}`).toBe(1);
  return (await import(/* @vite-ignore */ join(copy, 'open-pool.ts'))).openPool;
}

const ask = 'ref.ask(message, withoutDeadline(given))';

test.each([
  ['a failed call is repeated', 'once', ask, `${ask}.catch(() => ${ask})`],
  ['a call has the usual deadline', 'no failure', '{ timeoutMs: delayMsMax }', '{ timeoutMs: 5_000 }'],
  ['a spent thread ends at once', 'no failure', 'running > 0 &&', 'running > 0 && !thread.handle.kill() &&'],
  [
    'a thread ends without its actor',
    'stopped',
    'const stopping = handle.call',
    'handle.kill(); const stopping = handle.call',
  ],
  [
    'a thread that ends is not counted',
    'threadsMax',
    'parts.settings.threadsMax }',
    'parts.settings.threadsMax + 1 }',
  ],
  [
    'a loop ends all threads',
    'isolation',
    'void thread.handle.kill()',
    'this.threads.forEach((one) => one.handle.kill())',
  ],
  ['a loop keeps its thread', 'answered', 'workers.interrupt(node);\n  }', '}'],
  ['the limit is late', 'runMsMax', 'local.clock, runMsMax,', 'local.clock, runMsMax + 50,'],
  ['a thread gets one more call', 'recycleAfterCalls', '++thread.calls.given', 'thread.calls.given++'],
  [
    'a renewal keeps the threads that start',
    'new thread',
    'this.replace(old)',
    "this.replace(this.#in('serving'))",
  ],
  ['a renewal does not wait for a new thread', 'renew', 'await serving;', 'serving.catch(() => {});'],
  [
    'a bad argument stays',
    'no failure',
    'this.#argument = this.#provenArgument;',
    'this.#provenArgument = this.#argument;',
  ],
  [
    'a failed renewal returns to the first argument',
    'argument',
    'this.#provenArgument = this.#argument;',
    '',
  ],
  ['the peak never falls', 'shrinking', 'this.#peak = 0;', ''],
])('the model notices that %s', async (_, rule, text, replacement) => {
  const open = await mutated(text, replacement);
  const broken = new Set<string>();
  for (let seed = 1; seed <= 100 && !broken.has(rule); seed++)
    for (const one of (await play(seed, open)).violations.keys()) broken.add(one);
  expect([...broken]).toContain(rule);
});
