/** Reads the small text files of the command. */
import { closeSync, openSync, readSync } from 'node:fs';
import { CodedError, messageOf } from '@quorate/core';
import { configText, parseJson, textBytesMax, withoutSecrets } from '@quorate/core/internal';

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

/** A URL would be taken for a relative path, and shown with its password. @throws CodedError ERR_OPTION_INVALID */
export function requirePath(path: string): void {
  if (/^postgres(ql)?:\/\//.test(path))
    throw new CodedError(
      'ERR_OPTION_INVALID',
      'the URL of a database is not a path; put it under storage.postgres in the file that --config names',
    );
}

/** @throws CodedError ERR_OPTION_INVALID */
export function readText(path: string): string {
  requirePath(path);
  return configText(readBytes(path), (problem) => fileError(path, `the file ${problem}`));
}

/** @throws CodedError ERR_OPTION_INVALID */
export function readJson(path: string): unknown {
  const text = readText(path);
  try {
    return parseJson(text);
  } catch (error) {
    throw fileError(path, messageOf(error));
  }
}

/** Stops one byte past the limit. `readFileSync` has no limit, and the file may be a pipe or a device without an end. */
function readBytes(path: string): Uint8Array {
  const bytes = new Uint8Array(textBytesMax + 1);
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
