/** Reads a file or the standard input, as bytes, text or lines. */
import { createReadStream } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { CodedError } from '@quorate/core';
import { utf8Chunks } from '@quorate/core/internal';
import { fileError, unreadable } from '../config/text-file.ts';
import { endingSignal } from '../ending-signal.ts';

/** @param path `-` for the standard input */
export async function* bytesOf(path: string): AsyncGenerator<Buffer> {
  const stream: Readable = path === '-' ? process.stdin : createReadStream(path);
  try {
    yield* addAbortSignal(endingSignal(), stream);
  } catch (error) {
    throw endingSignal().aborted ? new CodedError('ERR_ABORTED', 'interrupted', {}) : unreadable(path, error);
  }
}

/** @throws CodedError ERR_OPTION_INVALID unless it is UTF-8 */
export function textOf(path: string): AsyncGenerator<string> {
  const what = path === '-' ? 'the standard input' : 'the file';
  return utf8Chunks(bytesOf(path), (problem) => fileError(path, `${what} ${problem}`));
}

/**
 * A line keeps the CR of a CRLF. `node:readline` has no limit, and on Node 24 also splits at U+2028 within a JSON string.
 * @throws CodedError ERR_OPTION_INVALID for a line that is longer than `lengthMax`
 */
export async function* linesOf(
  path: string,
  lengthMax: number,
  texts = textOf(path),
): AsyncGenerator<string> {
  let begun = '';
  let count = 0;
  for await (const text of texts) {
    const [first = '', ...others] = text.split('\n');
    begun += first;
    if (begun.length > lengthMax)
      throw fileError(path, `line ${count + 1} is too long; allowed: up to ${lengthMax} characters`);
    for (const next of others) {
      count += 1;
      yield begun;
      begun = next;
    }
  }
  if (begun !== '') yield begun;
}
