/** Reads a text file that the user has named, also after an editor or a shell has changed its encoding. */
import { readFileSync, statSync } from 'node:fs';

/** @param invalid makes the error from the end of a sentence about the file, such as `cannot be read (ENOENT)` */
export function readTextFile(file: string, bytesMax: number, invalid: (why: string) => Error): string {
  try {
    const stats = statSync(file);
    if ((stats.isFile() || stats.isFIFO()) && stats.size <= bytesMax) return decoded(readFileSync(file));
  } catch (error) {
    throw invalid(`cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
  throw invalid(`is not a file of at most ${bytesMax / 2 ** 20} MiB`);
}

/** The texts begin with an ASCII character, so UTF-16 without a byte order mark shows by its zero. */
function decoded(bytes: Buffer): string {
  const [first, second] = bytes;
  if (first === 0xfe || first === 0) return new TextDecoder('utf-16be').decode(bytes);
  return new TextDecoder(first === 0xff || second === 0 ? 'utf-16le' : 'utf-8').decode(bytes);
}
