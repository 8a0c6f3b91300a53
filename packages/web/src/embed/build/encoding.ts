/** esbuild reads each file as UTF-8, and silently replaces what it cannot decode. */
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { CodedError } from '@quorate/core';
import { notUtf8 } from '@quorate/core/internal';

/** @throws CodedError ERR_MODULE_INVALID */
export function requireUtf8(paths: readonly string[]): void {
  const files = [...new Set(paths)]
    // An input such as a `data:` URL has no file.
    .filter((path) => existsSync(path) && !isText(readFileSync(path)))
    .map((path) => relative('.', path));
  if (files.length === 0) return;
  const lines = files.map((file) => `${file} ${notUtf8}`);
  throw new CodedError('ERR_MODULE_INVALID', lines.join('\n'), { file: files[0] });
}

/** Unlike other files, a source may have a NUL in a string. In its first character, it is UTF-16 without a mark. */
function isText(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.subarray(0, 2).includes(0);
}
