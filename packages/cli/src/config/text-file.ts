/** Reads the small text files of the command as editors and shells save them. */
import { closeSync, openSync, readSync } from 'node:fs';
import { CodedError } from '@quorate/core';

const bytesMax = 2 ** 20;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
};

/** The error for a file that cannot be used. The command exits with 2. */
export function fileError(path: string, problem: string): CodedError {
  return new CodedError('ERR_OPTION_INVALID', `${path}: ${problem}`, { path });
}

export function unreadable(path: string, error: unknown): CodedError {
  const { code = '' } = error as NodeJS.ErrnoException;
  return fileError(withoutSecrets(path), `cannot read the file: ${reasons[code] ?? code}`);
}

/** Hides what looks like a secret, which a user may have put where a path or an address belongs. */
export function withoutSecrets(text: string): string {
  const isHostName = (word: string): boolean => /^[a-z]{1,20}(-[a-z\d]{1,20})+$/.test(word);
  return text.replaceAll(/[\dA-Za-z+/]{31,}=+|[\w+=-]{32,}/g, (word) =>
    isHostName(word) ? word : '(not shown)',
  );
}

/** Accepts UTF-8 and UTF-16, with or without a byte order mark. Lines end in `\n`. @throws CodedError ERR_OPTION_INVALID */
export function readText(path: string): string {
  const bytes = readBytes(path);
  if (bytes.length > bytesMax) throw fileError(path, 'the file is too large; allowed: up to 1 MiB');
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes).replaceAll(/\r\n?/g, '\n');
  } catch {
    throw fileError(path, 'the file has an unknown encoding; allowed: UTF-8 or UTF-16');
  }
}

/** Both kinds of file begin with an ASCII character, which has a zero byte in UTF-16. */
export function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return (first === 0xff && second === 0xfe) || second === 0 ? 'utf-16le' : 'utf-8';
}

/** The file may be a pipe, whose size is not known. */
function readBytes(path: string): Uint8Array {
  const bytes = new Uint8Array(bytesMax + 1);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    for (let length = 0; ; ) {
      const count = readSync(descriptor, bytes, length, bytes.length - length, null);
      if (count === 0) return bytes.subarray(0, length);
      length += count;
    }
  } catch (error) {
    throw unreadable(path, error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
