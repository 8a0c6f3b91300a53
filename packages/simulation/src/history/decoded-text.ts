/**
 * The text of a file in UTF-8 or UTF-16, as editors and shells save it, in chunks.
 *
 * Node's own decoders replace what is no character. Two values could then look the same and a verdict be wrong, so
 * bytes that are no UTF-8 are marked here instead.
 */
import { isUtf8 } from 'node:buffer';

/** Stands in a line in place of bytes that are no text. No JSON holds this character. */
export const NO_TEXT = '\0';

type Encoding = 'utf8' | 'utf16le' | 'utf16be';

export async function* decodedText(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let encoding: Encoding | undefined;
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    // Too few bytes tell no encoding.
    if (bytes.length > 1) encoding ??= encodingOf(bytes);
    const end = encoding === undefined ? 0 : endOfCharacters(bytes, encoding);
    rest = bytes.subarray(end);
    if (encoding !== undefined) yield decode(bytes.subarray(0, end), encoding);
  }
  if (rest.length > 0) yield encoding?.startsWith('utf16') || !isUtf8(rest) ? NO_TEXT : rest.toString();
}

/** As {@link decodedText}, for a small file that has been read whole. */
export function decodedFile(bytes: Buffer): string {
  const encoding = encodingOf(bytes);
  const end = encoding === 'utf8' ? bytes.length : endOfCharacters(bytes, encoding);
  return decode(bytes.subarray(0, end), encoding) + (end < bytes.length ? NO_TEXT : '');
}

/** A byte-order mark tells it; without one the zero in the first character does, which in these files is ASCII. */
function encodingOf([first, second]: Buffer): Encoding {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf16be';
  return 'utf8';
}

/** Up to where the bytes can be decoded without those that follow. */
function endOfCharacters(bytes: Buffer, encoding: Encoding): number {
  if (encoding !== 'utf8') return bytes.length - (bytes.length % 2);
  return bytes.findLastIndex((byte) => byte < 0x80) + 1;
}

function decode(bytes: Buffer, encoding: Encoding): string {
  if (encoding === 'utf16le') return bytes.toString('utf16le');
  if (encoding === 'utf16be') return Buffer.from(bytes).swap16().toString('utf16le');
  if (isUtf8(bytes)) return bytes.toString();
  const lines = bytes.toString('latin1').split(/(?<=[\r\n])/);
  return lines.map(decodeLine).join('');
}

/** @param line each character a byte, the line end included */
function decodeLine(line: string): string {
  const bytes = Buffer.from(line, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : `${NO_TEXT}${line.slice(-1)}`;
}
