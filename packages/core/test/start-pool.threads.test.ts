// @module-tag slow
// @module-tag rotating
/** A pool that owns its threads, on real ones. `packages/simulation/test/thread-pool` has its model. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { calls, silentLog, startPool, streams, type ThreadPoolOptions, transfer } from '@quorate/core';
import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { isInCi } from './ci-sample.ts';
import { errorOf } from './outcomes.ts';
import type * as typed from './threads/pool-typed.ts';

interface Functions {
  thread(): number;
  exit(): never;
  crash(): never;
  loop(): never;
  leak(): never;
  fail(fields: object): never;
  doubled(numbers: Float64Array): Float64Array;
  letters(): Generator<string>;
  meet(arrived: Int32Array, count: number): number;
}

const urlOf = (name: string): URL => new URL(`./threads/${name}`, import.meta.url);

async function start<Module = Functions>(options: ThreadPoolOptions = {}, url = urlOf('pool-functions.mjs')) {
  const pool = await startPool<Module>(url, { threadsMax: 1, log: silentLog, ...options });
  onTestFinished(() => pool.stop());
  return pool;
}

function written(name: string, source: string): URL {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-pool-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), source);
  return pathToFileURL(join(folder, name));
}

async function linesOf(program: string, words: string[], timeout = 60_000): Promise<string[]> {
  const line = ['--expose-gc', fileURLToPath(urlOf(program)), ...words];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, line, { timeout });
  expect(stderr).toBe('');
  return stdout.trim().split('\n');
}

test('plain functions take and return moved buffers, and can be generators', async () => {
  const pool = await start();
  const numbers = Float64Array.of(1, 2);
  expect([await calls(pool).doubled(transfer(numbers)), numbers.length]).toEqual([Float64Array.of(2, 4), 0]);
  let text = '';
  for await (const letter of streams(pool).letters()) text += letter;
  expect(text).toBe('abc');
});

test('a module sees no globals of CommonJS, and does not take itself or the app for the main one', async () => {
  const source = `export const look = () =>
    [typeof require, typeof module, typeof exports, typeof __dirname, typeof __filename, process.argv[1]];`;
  const pool = await start<{ look(): string[] }>({}, written('look.mjs', source));
  expect(await calls(pool).look()).toEqual([
    ...Array(5).fill('undefined'),
    expect.stringMatching(/worker-entry\.js$/),
  ]);
});

test('an instance has the methods of its classes, unless it or the module has its own, and no getter runs', async () => {
  const source = `class Base { base() { return 'base'; } own() {} named() {} }
    class Parser extends Base {
      #name = 'parser';
      own = () => 'own';
      get broken() { throw new Error('a getter ran'); }
      name() { return this.#name; }
    }
    export const named = () => 'named';
    export default new Parser();`;
  type Methods = Record<'base' | 'name' | 'own' | 'named', () => string>;
  const { base, name, own, named } = calls(await start<Methods>({}, written('parser.mjs', source)));
  expect(await Promise.all([base(), name(), own(), named()])).toEqual(['base', 'parser', 'own', 'named']);
});

test('a TypeScript module gives its types, and only its functions can be called', async () => {
  const pool = await start<typeof typed>({}, urlOf('pool-typed.js'));
  expectTypeOf(calls(pool).add).toEqualTypeOf<(a: number, b: number) => Promise<number>>();
  expect(await calls(pool).add(1, 2)).toBe(3);
  // @ts-expect-error: it is a number
  expect(await errorOf(calls(pool).limit())).toMatchObject({
    code: 'ERR_VALUE_INVALID',
    details: { allowed: ['add'] },
  });
});

test.each([
  ['a.cjs', 'module.exports = { ["o" + "ne"]: () => 1 };', 'one'],
  ['a.cjs', 'module.exports = () => 1;', 'default'],
  ['a.mjs', 'export default () => 1;', 'default'],
  ['a.cjs', 'exports.count = 0; exports.next = function () { return ++this.count; };', 'next'],
  ['a.mjs', 'export default { count: 0, next() { return ++this.count; } };', 'next'],
])('%s with %s is called as %s', async (name, source, method) => {
  const pool = await start({}, written(name, source));
  expect(await pool.ask([method])).toBe(1);
  expect((await errorOf(pool.ask(['other']))).details).toEqual({ allowed: [method] });
});

test.each([
  [urlOf('missing.mjs'), 'cannot be loaded'],
  ['./relative.mjs', 'is not a URL'],
  ['data:text/javascript,throw new Error("no licence")', 'cannot be loaded: no licence'],
  ['data:text/javascript,export const one = 1', 'exports neither a function nor an actor'],
  ['data:text/javascript,process.exit(3)', 'exit with code 3'],
])('the start rejects %s, even without a minimum of threads', async (url, why) => {
  expect(await errorOf(startPool(url, { threadsMin: 0, log: silentLog }))).toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringContaining(why),
  });
});

test.each([
  [{ maxThreads: 2 }, 'unknown option maxThreads; allowed: threadsMin, threadsMax'],
  [{ mailbox: { size: 2 } }, 'unknown option mailbox.size'],
  [{ mailbox: { capacity: 0 } }, 'mailbox.capacity'],
  [{ threadsMin: 3, threadsMax: 2 }, 'at least threadsMin, which is 3'],
  [{ threadsMax: 1_025 }, 'from 1 to 1024'],
  [{ runMsMax: Number.NaN }, 'runMsMax'],
  [{ recycleAfterCalls: 0 }, 'recycleAfterCalls'],
  [{ argument: () => 1 }, 'argument cannot be copied'],
  [null, 'an object with threadsMin'],
])('the start rejects the options %j', async (options, why) => {
  expect(await errorOf(startPool(urlOf('pool-functions.mjs'), options as never))).toMatchObject({
    code: 'ERR_OPTION_INVALID',
    message: expect.stringContaining(why),
  });
});

test('a throw keeps its thread, and gives the name and the simple fields of its error', async () => {
  const { thread, fail } = calls(await start());
  const before = await thread();
  const simple = { code: 'E_FAR', node: 'mine', line: 3, isFinal: true };
  const error = await errorOf(fail({ ...simple, text: 'x'.repeat(600), request: { secret: 's' } }));
  expect(error).toMatchObject({ code: 'ERR_ACTOR_FAILED', message: 'too far' });
  expect(error.details).toEqual({
    code: 'E_FAR',
    name: 'RangeError',
    properties: { ...simple, text: 'x'.repeat(500) },
  });
  const many = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`field${at}`, at]));
  expect(Object.keys((await errorOf(fail(many))).details['properties'] as object)).toHaveLength(16);
  expect(await thread()).toBe(before);
});

test.each([
  ['exit', {}, 'ERR_STOPPED', 'exit with code 7'],
  ['crash', {}, 'ERR_STOPPED', 'JSON'],
  ['leak', { heapMiB: 32 }, 'ERR_STOPPED', 'heapMiB is 32'],
  ['loop', { runMsMax: 1_000 }, 'ERR_ASK_TIMEOUT', 'runMsMax'],
] as const)('%s fails only its own call', async (name, options, code, why) => {
  const pool = calls(await start(options));
  const [before, error, after] = await Promise.all([pool.thread(), errorOf(pool[name]()), pool.thread()]);
  expect(error).toMatchObject({ code, message: expect.stringContaining(why) });
  expect(after).toBeGreaterThan(before);
});

test('it grows to eight threads that all run at once, and shrinks to one', async () => {
  const pool = await start({ threadsMax: 8, idleMs: 100 });
  const arrived = new Int32Array(new SharedArrayBuffer(4));
  const threads = await Promise.all(Array.from({ length: 8 }, () => calls(pool).meet(arrived, 8)));
  expect(new Set(threads).size).toBe(8);
  await expect.poll(() => pool.stats(), { timeout: 30_000 }).toEqual({ threads: 1, running: 0, waiting: 0 });
  expect(threads).toContain(await calls(pool).thread());
});

test('a renewal loads the module again, and rejects if that is broken', async () => {
  const url = written('version.mjs', 'export const version = () => 1;');
  const pool = await start<{ version(): number }>({}, url);
  writeFileSync(url, 'export const version = () => 2;');
  const { version } = calls(pool);
  expect(await Promise.all([version(), pool.renew(), version()])).toEqual([1, undefined, 2]);
  writeFileSync(url, 'throw new Error("half deployed");');
  const errors = await Promise.all([pool.renew(), version()].map(errorOf));
  expect(errors).toMatchObject([{ code: 'ERR_MODULE_INVALID' }, { code: 'ERR_DEAD_LETTER' }]);
  writeFileSync(url, 'export const version = () => 3;');
  expect(await Promise.all([pool.renew(), version()])).toEqual([undefined, 3]);
});

test.each([
  ['idle', ['answered', 'stopped 1']],
  ['renewed', ['answered', 'stopped 2']],
  ['renewed behind a call that nobody awaits', ['answered', 'answered', 'stopped 2']],
  ['left with tells that outlast a stop', ['answered', expect.any(String), 'counted 25, idle rarely']],
  ['stuck in a start', ['answered', 'idle with 1 thread', 'stopped 0']],
  ['stuck in a native call', ['answered', 'ERR_ASK_TIMEOUT', 'idle with 1 thread', 'stopped 0']],
  ['broken', ['answered', 'ERR_STOPPED', 'ERR_DEAD_LETTER', 'stopped 0']],
])('a pool that is %s lets the process end', async (state, lines) => {
  expect(await linesOf('pool-left-idle.mjs', [state], 25_000)).toEqual(lines);
});

// The start of a thread takes about 50 ms of CPU time, so CI recycles fewer.
test.runIf(process.platform === 'linux')(
  'recycled threads leave nothing behind',
  { timeout: 900_000 },
  async () => {
    const lines = await linesOf('pool-recycling.mjs', isInCi ? ['40', '140'] : ['200', '2000'], 800_000);
    const [early, late] = lines.map((line) => JSON.parse(line));
    expect(late.descriptors).toBeLessThanOrEqual(early.descriptors);
    expect(late.threads).toBeLessThanOrEqual(early.threads);
    // V8 keeps the code that it optimizes during the first thousand starts, which takes about 0.7 MB.
    const codeBytes = isInCi ? 500_000 : 1_200_000;
    expect(late.heapUsed + late.arrayBuffers).toBeLessThan(early.heapUsed + early.arrayBuffers + codeBytes);
  },
);
