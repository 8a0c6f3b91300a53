/** The files with which a client authenticates to a store. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { passwordOf, readTlsFile } from '../../src/stores/store-credentials.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-credentials-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'file');

test.each(['pä ss', 'pä ss\n', '\ufeffpä ss \r\n\r\n'])(
  'the password in %j has no white space around it',
  (text) => {
    writeFileSync(path, text);
    expect(passwordOf({ passwordFile: path })).toBe('pä ss');
  },
);

test.each([
  ['UTF-16', Buffer.from('\ufeffhunter2', 'utf16le')],
  ['UTF-16 without a mark', Buffer.from('hunter2', 'utf16le')],
  ['Latin-1', Buffer.from('hünter2', 'latin1')],
])('a file in %s is named, and not quoted', (_, bytes) => {
  writeFileSync(path, bytes);
  const problem = `(${path}) is not UTF-8 text; save it as UTF-8`;
  expect(() => passwordOf({ passwordFile: path })).toThrow(new Error(`passwordFile ${problem}`));
  expect(() => readTlsFile({ key: path }, 'key')).toThrow(new Error(`tls.key ${problem}, in PEM format`));
});

test.each(['ca', 'cert', 'key'] as const)('an empty tls.%s does not pass for an absent one', (file) => {
  writeFileSync(path, '');
  expect(() => readTlsFile({ [file]: path }, file)).toThrow(/has no .* in PEM format/);
});
