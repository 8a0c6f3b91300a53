/** The configuration file, the secret file and the environment. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { connectOptionsOf, startOptionsOf } from '../src/config/cluster-options.ts';
import { readConfig } from '../src/config/config.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-config-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const secret = 'N0t-a-real_secret-N0t-a-real_secret-0123456';
const other = 'x'.repeat(32);
const nodes = { a: '127.0.0.1:7400', b: '[::1]:7400' };
const valid = { nodes, here: 'a', secretFile: './secret', storage: { directory: 'däta' } };

function configOf(content: string | Uint8Array | object, secretFile: string | Uint8Array = secret) {
  const isRaw = typeof content === 'string' || content instanceof Uint8Array;
  writeFileSync(join(folder, 'quorate.json'), isRaw ? content : JSON.stringify(content));
  writeFileSync(join(folder, 'secret'), secretFile);
  return readConfig(join(folder, 'quorate.json'));
}

function errorOf(content: string | Uint8Array | object, secretFile?: string | Uint8Array): string {
  try {
    startOptionsOf(configOf(content, secretFile), {});
  } catch (error) {
    expect(error).toMatchObject({ code: 'ERR_OPTION_INVALID' });
    expect(JSON.stringify([String(error), error])).not.toContain(secret.slice(0, 8));
    return (error as Error).message.replaceAll(`${folder}/`, '');
  }
  return 'accepted';
}

test.each<[string, (text: string) => string | Uint8Array]>([
  ['nothing special', (text) => text],
  ['trailing newlines', (text) => `${text}\n\n`],
  ['CRLF', (text) => `${text}\n`.replaceAll('\n', '\r\n')],
  ['a byte order mark', (text) => `\ufeff${text}`],
])('files with %s are read alike', (_, save) => {
  const config = configOf(save(JSON.stringify(valid, null, 2)), save(`${secret}\n${other}`));
  const storage = { directory: join(folder, 'däta') };
  expect(startOptionsOf(config, {})).toEqual({ nodes, here: 'a', secret: [secret, other], storage });
});

test.each<[string, (text: string) => Uint8Array]>([
  ['UTF-16LE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE without a mark', (text) => Buffer.from(text, 'utf16le').swap16()],
  ['UTF-8 with UTF-16 appended', (text) => Buffer.concat([Buffer.from(text), Buffer.from(other, 'utf16le')])],
  ['Latin-1', (text) => Buffer.from(`${text}ä`, 'latin1')],
])('files in %s are rejected with the cure', (_, save) => {
  const problem = 'the file is not UTF-8 text; save it as UTF-8';
  expect(errorOf(save('{}'))).toBe(`quorate.json: ${problem}`);
  expect(errorOf(valid, save(secret))).toBe(`secret: ${problem}`);
});

test.skipIf(process.platform === 'win32')('a file without an end is read only up to the limit', () => {
  expect(() => readConfig('/dev/zero')).toThrow('the file is too large; allowed: up to 1 MiB');
});

test('the flag takes precedence over the environment, and that over the file, unless it is empty', () => {
  const config = configOf(valid);
  const environment = { QUORATE_HERE: 'b', QUORATE_SECRET: `${other}\n` };
  expect(startOptionsOf(config, environment)).toMatchObject({ here: 'b', secret: [other] });
  expect(startOptionsOf(config, environment, 'a, b').here).toEqual(['a', 'b']);
  expect(startOptionsOf(config, { QUORATE_HERE: '', QUORATE_SECRET: '' })).toMatchObject({
    here: 'a',
    secret: [secret],
  });
  expect(connectOptionsOf(config, environment)).toEqual({ nodes, secret: [other] });
});

test('without addresses the directory is shared, and clients connect to it', () => {
  const config = configOf({ storage: { directory: 'data' } });
  const environment = { QUORATE_HERE: 'b', QUORATE_SECRET: other };
  const directory = join(folder, 'data');
  expect(startOptionsOf(config, environment)).toEqual({ storage: { directory, shared: true } });
  expect(connectOptionsOf(config, environment)).toEqual({ directory });
  expect(config.http).toBeUndefined();
});

test('modules are relative to the file', () => {
  const url = pathToFileURL(join(folder, 'm#1.js'));
  const path = './m#1.js';
  const config = configOf({
    stateMachine: path,
    stateMachines: { m: path },
    algorithm: path,
    actors: { m: url.href },
  });
  expect(config.options).toEqual({ stateMachine: url, stateMachines: { m: url }, algorithm: url });
  expect(config.actors).toEqual({ m: url });
});

test.each<[content: string | Uint8Array | object, message: RegExp]>([
  [
    { ...valid, node: 3 },
    /^quorate.json: unknown field node; allowed: algorithm, nodes, .*secretFile, http, .*jobs, inbox$/,
  ],
  [{ ...valid, log: {} }, /unknown field log;/],
  [{ ...valid, jobs: { threads: 1 } }, /unknown field jobs.threads; allowed: root, concurrency/],
  [{ ...valid, kv: { lostAfterMs: '30s' } }, /kv.lostAfterMs: "30s" .* a whole number >= 1/],
  [{ ...valid, storage: { dir: 'data' } }, /storage.dir; allowed: directory.* postgres/],
  [{ ...valid, storage: 'memory' }, /storage needs a directory/],
  [{ ...valid, nodes: { a: 'one.example' } }, /nodes.a: "one.example" .* 'host:port'/],
  [{ ...valid, http: 7401 }, /http: 7401 .* 'host:port'/],
  [{ ...valid, here: undefined }, /--here, QUORATE_HERE or the field here; allowed: a, b$/],
  [{ ...valid, here: 'z' }, /here: "z" .*: a, b$/],
  [{ ...valid, nodes: 3, here: undefined }, /secretFile has no effect/],
  [{ ...valid, secretFile: undefined }, /the secret is missing; set secretFile or QUORATE_SECRET/],
  [{ ...valid, secret }, /secret and secretFile are both set/],
  [{ ...valid, secretFile: secret }, /^\(not shown\): cannot read the file: it does not exist/],
  [{ ...valid, nodes: { ...nodes, secret } }, /nodes.secret: "\(not shown\)"/],
  [`{\n  "secret": ${secret}\n}`, /^quorate.json: invalid JSON at line 2, column 13; allowed: JSON/],
  [`{ "secret": "${secret}",\r\n}`, /invalid JSON at line 2, column 1;/],
  ['{ "a": true, // why\n}', /invalid JSON at line 1, column 14;/],
  ['{\n"a": [1,\n],\n"b": 2\n}', /invalid JSON at line 3, column 1;/],
  ['{\n"a": "at position 1",\n"b": True\n}', /invalid JSON at line 3, column 6;/],
  ['{\n"a": "C:\\data"\n}', /invalid JSON at line 2, column 10;/],
  ['{\n"a": -1.5e3\n"b": null\n}', /invalid JSON at line 3, column 1;/],
  ['{}\n}', /invalid JSON at line 2, column 1;/],
  [`{ "secret": "${secret}`, /invalid JSON at line 1,/],
  [secret, /invalid JSON at line 1, column 1;/],
  ['', /invalid JSON at line 1, column 1;/],
  ['[]', /not an object/],
  ['{ "b": "{", "nodes": { "b": "x:1",\n"b": "y:1" } }', /"b" is repeated at line 2, column 1/],
])('invalid file %#: the error says what is allowed, and shows no secret', (content, message) => {
  expect(errorOf(content)).toMatch(message);
});

test.each([
  ['\n', /^secret: there is no secret/],
  [secret.slice(0, 20), /^secret: line 1 is not a secret; allowed: .* 32 characters/],
  [`${secret}\n# the secret that we used until last Friday`, /line 2 is not a secret/],
  [`quorate-client-${secret}`, /is a client secret/],
])('invalid secret file %#', (content, message) => {
  expect(errorOf(valid, content)).toMatch(message);
});

test.each(['docs/deploy/machines.md', 'docs/reference/command.md'])('the files in %s are valid', (page) => {
  const text = readFileSync(join(import.meta.dirname, '../../..', page), 'utf8');
  const files = [...text.matchAll(/^```json\n(\{\n[\s\S]*?)^```/gm)].map(([, json = '']) => json);
  expect(files).not.toEqual([]);
  for (const json of files) expect(() => startOptionsOf(configOf(json), { QUORATE_HERE: 'a' })).not.toThrow();
});

test.each(['~/quorate', `\${STATE}/data`, '$HOME/data'])(
  'the path %s is refused unless it has content',
  (directory) => {
    const content = { ...valid, storage: { directory } };
    expect(errorOf(content)).toMatch(/storage.directory: .* are not expanded/);
    mkdirSync(join(folder, directory), { recursive: true });
    expect(errorOf(content)).toMatch(/not expanded/);
    writeFileSync(join(folder, directory, 'cluster.json'), '');
    expect(errorOf(content)).toBe('accepted');
  },
);

test('an address without a host stands for all interfaces', () => {
  expect(configOf({ ...valid, http: ':7401' }).http).toStrictEqual({ port: 7401 });
});
