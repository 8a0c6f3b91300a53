/**
 * Decodes the text files of users, which have to be UTF-8. A leading byte order mark is dropped.
 *
 * Invalid bytes are rejected, because two values could look equal once they were replaced. So is NUL, which no such file
 * has, and which is all that shows of UTF-16 without a byte order mark.
 */

export const notUtf8 = 'is not UTF-8 text; save it as UTF-8';

/** Makes the error from the end of a sentence about the file. */
type Invalid = (problem: string) => Error;

export function utf8Text(bytes: Uint8Array, invalid: Invalid): string {
  return checked(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes), invalid);
}

export async function* utf8Chunks(
  chunks: AsyncIterable<Uint8Array>,
  invalid: Invalid,
): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  for await (const bytes of chunks) yield checked(() => decoder.decode(bytes, { stream: true }), invalid);
  yield checked(() => decoder.decode(), invalid);
}

function checked(decode: () => string, invalid: Invalid): string {
  let text: string;
  try {
    text = decode();
  } catch {
    throw invalid(notUtf8);
  }
  if (text.includes('\0')) throw invalid(notUtf8);
  return text;
}
