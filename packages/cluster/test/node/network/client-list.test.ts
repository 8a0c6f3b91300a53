/** The format of `clientsFile`, and the option itself. */
import { newSecret } from '@quorate/core/internal';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { clientWith, parseClientList, readClientList } from '../../../../consensus/src/format/client-list.ts';
import { checkOptions } from '../../../src/options/options.ts';

const report = { name: 'report', credentials: ['key:5f0c1d2e3a4b6978'], read: ['shop', '@files'] };
const web = { name: 'web', credentials: ['CN=web', 'DNS:wéb.example'], write: ['cart', 'tenant-*'] };
const textOf = (...clients: unknown[]): string =>
  `[\n${clients.map((one) => JSON.stringify(one)).join(',\n')}\n]\n`;
const text = textOf(report, web);

async function read(bytes: Uint8Array) {
  const disk = new MemoryFileSystem();
  await (await disk.open('/clients.json', 'create')).write([bytes], 0);
  return readClientList(disk, '/clients.json');
}

test('a byte order mark, the layout and the order do not change the list', async () => {
  const windows = `\ufeff${text.replaceAll('\n', '\r\n')}`;
  const reordered = textOf(web, { ...report, read: report.read.toReversed(), write: [] });
  for (const bytes of [Buffer.from(windows), Buffer.from(reordered)])
    expect(await read(bytes)).toEqual(parseClientList(text));
  expect(parseClientList(textOf(report, { ...web, write: ['cart'] })).digest).not.toBe(
    parseClientList(text).digest,
  );
});

test.each(['utf16le', 'latin1'] as const)('a file in %s is rejected with the cure', async (encoding) => {
  await expect(read(Buffer.from(text, encoding))).rejects.toThrow(
    '/clients.json is not UTF-8 text; save it as UTF-8',
  );
});

test.each([
  [textOf(report, { ...web, writes: [] }), 'client 2 has "writes" at line 3, column 86, an unknown field'],
  [textOf(report, { ...web, name: 'report' }), 'client 2 has "report" at line 3, column 9, a repeated name'],
  [textOf(web, { ...web, name: 'api' }), 'client 2 has "CN=web" at line 3, column 30, a repeated credential'],
  [
    textOf({ ...web, write: ['@service'] }),
    'client 1 has "@service" at line 2, column 67, in the field write',
  ],
  [textOf({ ...web, read: ['a*b'] }), /"a\*b" at line 2, .* field read/],
  [textOf({ ...web, read: ['@*'] }), /"@\*" at line 2, .* field read/],
  [textOf({ ...web, read: ['@actor:notes'] }), /"@actor:notes" at line 2, .* field read; .* needs write/],
  [textOf({ ...web, read: 'shop' }), /"shop" at line 2, .* field read; allowed: a list/],
  [textOf({ ...web, name: 'a~b' }), /"a~b" at line 2, .* field name/],
  [textOf({ name: 'web' }), 'client 1 has nothing at line 2, column 1, in the field credentials'],
  [textOf({ ...web, credentials: ['key:5f0c'] }), /"key:5f0c" at line 2, .* field credentials/],
  [text.replace('"read"', '"write":[],"write"'), '"write" is repeated at line 2, column'],
  [text.replace('},', '}'), 'invalid JSON'],
  [textOf(report, 'web'), 'client 2 is not an object'],
  ['{}', 'not an array'],
  [
    textOf({ name: 'web', credentials: Array.from({ length: 2_001 }, (_, at) => `CN=${at}`) }),
    'allowed: up to 2000',
  ],
  [text.padEnd(2 ** 20 + 1), 'up to 1 MiB'],
])('mistake %# is rejected, and described', async (wrong, message) => {
  const reading = read(Buffer.from(wrong));
  await expect(reading).rejects.toThrow(message);
  await expect(reading).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
});

test('no beginning of a file is valid', () => {
  for (let length = 0; length < text.trimEnd().length; length++)
    expect(() => parseClientList(text.slice(0, length))).toThrow('invalid JSON');
});

test('an error does not show a secret that was pasted into the file', () => {
  expect(() => parseClientList(textOf({ ...web, credentials: [newSecret()] }))).toThrow(
    'has "(not shown)" at',
  );
});

test('a certificate with the names of two clients belongs to neither', () => {
  const list = parseClientList(textOf(web, { name: 'api', credentials: ['URI:spiffe://example/api'] }));
  expect(clientWith(list, web.credentials)?.name).toBe('web');
  expect(clientWith(list, ['CN=web', 'URI:spiffe://example/api'])).toBeUndefined();
});

test.each([
  { storage: 'memory' as const },
  { storage: { directory: 'data', shared: true } },
  { storage: { etcd: { endpoints: ['http://127.0.0.1:2379'], prefix: '/app' } } },
])('the option is refused without addresses: %j', (options) => {
  expect(() => checkOptions({ ...options, clientsFile: 'clients.json' })).toThrow(/clientsFile/);
});
