import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compareResults } from '../../../src/output/compare/comparison.ts';
import { readResult } from '../../../src/output/compare/read-result.ts';
import { sampleResult } from '../../sample-result.ts';
import { temporaryDirectory } from '../../start-bench.ts';

const released = join(import.meta.dirname, 'stored-data/8056aac/run.json');
const text = readFileSync(released, 'utf8');

function fileOf(content: string | Buffer): string {
  const file = join(temporaryDirectory(), 'result.json');
  writeFileSync(file, content);
  return file;
}

test('the runs of commit 8056aac are partners of those of today', () => {
  const old = readResult(released);
  const runs = old.runs.map((run) => ({
    ...run,
    workload: 'register',
    compareAndSets: 0,
    spread: false,
    warmUpSeconds: 1.5,
    swept: { rate: '500' },
  }));
  expect(compareResults(old, { ...old, runs }).pairs.map(({ name }) => name)).toEqual([
    'raft',
    'multi-paxos',
  ]);
  expect(() => compareResults({ ...old, commandLine: 'run --cas 0.5' }, { ...old, runs })).toThrow(
    /differ in cas$/,
  );
});

test('runs with another warm-up, or with reads spread, are no partners of theirs', () => {
  const old = readResult(released);
  const runs = old.runs.map((run) => ({ ...run, spread: true, warmUpSeconds: 20 }));
  expect(() => compareResults(old, { ...old, runs })).toThrow(/differ in spread, warm-up$/);
});

test('a result with a BOM and CRLF is read', () => {
  const bytes = Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`);
  expect(readResult(fileOf(bytes)).runs).toEqual(JSON.parse(text).runs);
});

test.each([
  ['is empty', ''],
  ['save it as UTF-8', Buffer.from(text, 'utf16le')],
  ['is not valid JSON, or is truncated', text.slice(0, 500)],
  ['it is not an object', 'null'],
  ['runs is missing or invalid', '{"limits":[]}'],
  ['has no runs', JSON.stringify(sampleResult({ runs: [] }))],
  ['runs[0].latencyMs.p50 is missing or invalid', text.replace('"p50":', '"p50":"x","was":')],
])('a bad file is refused in one line: %s', (why, content) => {
  const file = fileOf(content);
  expect(() => readResult(file)).toThrow(why);
  expect(() => readResult(file)).toThrow(/^"[^\n]*result\.json" [^\n]*$/);
});

test('a directory and a missing file are refused', () => {
  expect(() => readResult(temporaryDirectory())).toThrow('is not a file');
  expect(() => readResult(join(temporaryDirectory(), 'absent'))).toThrow('ENOENT');
});
