// @module-tag slow
// @module-tag rotating
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { generatedHistories } from '../../../simulation/test/history/generated-histories.ts';

const cli = fileURLToPath(new URL('../../dist/cli.js', import.meta.url));

const directory = mkdtempSync(join(tmpdir(), 'quorate-check-'));
afterAll(() => rmSync(directory, { recursive: true }));

const written = [
  '{"process":0,"type":"invoke","f":"write","key":"k","value":"a"}',
  '{"process":0,"type":"ok","f":"write","key":"k"}',
];
const appended = [
  ...written,
  '{"process":0,"type":"invoke","f":"append","key":"k","value":"b"}',
  '{"process":0,"type":"ok","f":"append","key":"k"}',
];
const readA = [
  '{"process":1,"type":"invoke","f":"read","key":"k"}',
  '{"process":1,"type":"ok","f":"read","key":"k","result":"a"}',
];
const registerFile = fileOf('register.jsonl', ...written, ...readA);
const lostAppendFile = fileOf('lost-append.jsonl', ...appended, ...readA);

function run(...args: readonly string[]) {
  return runNode([], ...args);
}

function runNode(flags: readonly string[], ...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [...flags, cli, ...args], {
    encoding: 'utf8',
  });
  return { status, stdout, stderr };
}

function fileOf(name: string, ...lines: readonly string[]): string {
  const path = join(directory, name);
  writeFileSync(path, lines.map((line) => `${line}\n`).join(''));
  return path;
}

/** Nothing but trying all orders of forty-eight writes shows that the cas cannot have found what it expects. */
function hardFile(): string {
  const invoked = Array.from({ length: 48 }, (_, process) => ({
    process,
    type: 'invoke',
    f: 'write',
    value: process,
  }));
  const events = [
    ...invoked,
    { process: 48, type: 'invoke', f: 'cas', value: [98, 99] },
    { process: 49, type: 'invoke', f: 'cas', value: [99, 100] },
    { process: 49, type: 'ok', f: 'cas', result: true },
    ...invoked.map(({ process, f }) => ({ process, type: 'ok', f })),
  ];
  return fileOf('hard.jsonl', ...events.map((event) => JSON.stringify(event)));
}

describe('quorate-bench check', () => {
  test('exits with 0 for a linearizable history', () => {
    const { status, stdout, stderr } = run('check', registerFile, '--model', 'cas-register');
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toBe(`${registerFile}: linearizable (2 operations, 1 key)\n`);
  });

  test('exits with 1 for another, names the operation, and writes the whole result', () => {
    const json = join(directory, 'result.json');
    const file = lostAppendFile;
    const { status, stdout } = run('check', file, '--model', 'kv-append', '--json', json);
    expect(status).toBe(1);
    expect(stdout).toBe(
      `${file}: NOT linearizable (3 operations, 1 key): lines 5 to 6: process 1 saw "a" in key "k", ` +
        'but process 0 had appended "b" by line 4\n',
    );
    expect(JSON.parse(readFileSync(json, 'utf8'))).toMatchObject({
      model: 'kv-append',
      files: [{ file, linearizable: false, key: 'k', firstUnplaceable: { process: 1, completedAtLine: 6 } }],
    });
  });

  test('escapes the control characters of file names, keys and values', () => {
    const steering = (line: string) => line.replace('"k"', '"k\u009b2J"').replace('"b"', '"b\u202e"');
    const judged = fileOf('red\u001b[31m\n.jsonl', ...[...appended, ...readA].map(steering));
    const malformed = fileOf('bell\u0007.jsonl', '{');
    const { stdout, stderr } = run('check', judged, malformed, '--model', 'kv-append');
    expect(stdout).toMatch(/red\\u001b\[31m\\u000a\.jsonl: NOT .*k\\u009b2J.*b\\u202e.*\n$/);
    expect(stderr).toContain('bell\\u0007.jsonl: line 1');
  });

  test('gives a hundred generated histories their verdicts in under ten seconds', {
    tags: ['nightly'],
  }, () => {
    const verdicts = generatedHistories().map(({ name, model, text, falseLine }) => ({
      file: fileOf(`${name}.jsonl`, text),
      model,
      linearizable: falseLine === undefined,
    }));
    const begin = performance.now();
    for (const model of ['cas-register', 'kv-append']) {
      const expected = verdicts.filter((verdict) => verdict.model === model);
      const json = join(directory, `${model}.json`);
      const files = expected.map(({ file }) => file);
      expect(run('check', ...files, '--model', model, '--json', json).status).toBe(1);
      const result: { files: { linearizable: boolean }[] } = JSON.parse(readFileSync(json, 'utf8'));
      expect(result.files.map(({ linearizable }) => linearizable)).toEqual(
        expected.map(({ linearizable }) => linearizable),
      );
    }
    expect(performance.now() - begin).toBeLessThan(10_000);
  });

  test('exits with 2 and one line with the line number for a malformed file, and checks the others', () => {
    const good = fileOf('good.jsonl', '{"process":0,"type":"invoke","f":"write","value":1}');
    const bad = fileOf('bad.jsonl', '{"process":0,"type":"invoke","f":"read"}', '{"process":0,');
    const { status, stdout, stderr } = run('check', bad, good, '--model', 'cas-register');
    expect(status).toBe(2);
    expect(stderr).toBe(
      `${bad}: line 2: not JSON; an event is an object such as {"process":0,"type":"invoke","f":"read"}\n`,
    );
    expect(stdout).toBe(`${good}: linearizable (1 operation, 1 key)\n`);
  });

  test.each([
    ['an empty file', ''],
    ['an empty array', '[]'],
  ])('exits with 2 for %s, since there is nothing to judge, and checks the others', (name, text) => {
    const json = join(directory, 'result.json');
    const file = join(directory, name.replaceAll(' ', '-'));
    writeFileSync(file, text);
    const good = registerFile;
    const { status, stdout, stderr } = run('check', file, good, '--model', 'cas-register', '--json', json);
    expect(status).toBe(2);
    expect(stderr).toBe(`${file}: line 1: the file contains no operations to check\n`);
    expect(stdout).toBe(`${good}: linearizable (2 operations, 1 key)\n`);
    const [empty] = JSON.parse(readFileSync(json, 'utf8')).files;
    expect(empty).not.toHaveProperty('linearizable');
  });

  test('counts the events of an array, which may stand on one line', { tags: ['nightly'] }, () => {
    const array = fileOf(
      'array.json',
      '[{"process":0,"type":"invoke","f":"read"},{"process":0,"type":"done"}]',
    );
    const { status, stderr } = run('check', array, '--model', 'cas-register');
    expect(status).toBe(2);
    expect(stderr).toBe(`${array}: event 2: "type" must be one of invoke, ok, fail, info, is "done"\n`);
  });

  test('gives up a search after the time that it is given', { tags: ['nightly'] }, () => {
    const { status, stdout } = run('check', hardFile(), '--model', 'cas-register', '--timeout', '100ms');
    expect(status).toBe(1);
    expect(stdout).toMatch(
      /: unknown \(50 operations, 1 key\): the search for an order on the register gave up\n$/,
    );
  });

  test('says how to give it more memory when a history needs that', { tags: ['nightly'] }, () => {
    const append = (at: number) =>
      `{"process":${at},"type":"invoke","f":"append","value":"${at}${'v'.repeat(10_000)}"}`;
    const large = fileOf('large.jsonl', ...Array.from({ length: 6_000 }, (_, at) => append(at)));
    const flags = ['--max-old-space-size=40'];
    const { status, stderr } = runNode(flags, 'check', large, '--model', 'kv-append');
    expect(status).toBe(2);
    expect(stderr).toMatch(/^quorate-bench: [^\n]*large.jsonl[^\n]*--max-old-space-size=8192[^\n]*\n$/);
  });

  test('ends at once when it is interrupted, and what was found by then is printed', {
    tags: ['nightly'],
  }, async () => {
    const good = registerFile;
    const checking = spawn(process.execPath, [cli, 'check', good, hardFile(), '--model', 'cas-register']);
    const ended = once(checking, 'exit');
    const [printed] = await once(checking.stdout, 'data');
    checking.kill('SIGINT');
    expect(await ended).toEqual([130, null]);
    expect(String(printed)).toBe(`${good}: linearizable (2 operations, 1 key)\n`);
  });

  test.each([
    [
      'a file that is not there',
      ['/absent.jsonl', '--model', 'cas-register'],
      /<files\.\.\.>.*absent\.jsonl/,
    ],
    ['a directory', ['/', '--model', 'cas-register'], /<files\.\.\.>.*EISDIR/],
    ['no file', ['--model', 'cas-register'], /files/],
    ['no model', [registerFile], /--model/],
    ['another model', [registerFile, '--model', 'queue'], /--model.*queue.*cas-register, kv-append/],
    ['an unknown option', [registerFile, '--model', 'cas-register', '--jsno', 'x'], /--jsno/],
    [
      'a result file that cannot be written',
      [registerFile, '--model', 'cas-register', '--json', '/absent/result.json'],
      /--json.*absent/,
    ],
    ['a model without the words', [lostAppendFile, '--model', 'cas-register'], /line 3: .*append/],
  ])('exits with 2 and one line that says why: %s', (_, args, reason) => {
    const { status, stderr } = run('check', ...args);
    expect(status).toBe(2);
    expect(stderr).toMatch(/^[^\n]+\n$/);
    expect(stderr).toMatch(reason);
  });
});

describe('quorate-bench', () => {
  test('says its version and lists its subcommands', { tags: ['nightly'] }, () => {
    const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
    expect(execFileSync(process.execPath, [cli, '--version'], { encoding: 'utf8' })).toBe(`${version}\n`);
    const { status, stdout } = run('--help');
    expect(status).toBe(0);
    expect(stdout).toContain('check');
  });

  test('exits with 2 and one line for an unknown subcommand', () => {
    const { status, stderr } = run('chekc');
    expect(status).toBe(2);
    expect(stderr).toMatch(/^quorate-bench: .*chekc.*\n$/);
  });
});
