/** Reads a text file that the user has named. */
import { readFileSync, statSync } from 'node:fs';
import { utf8Text } from '@quorate/core/internal';

/** @param invalid makes the error from the end of a sentence about the file, such as `cannot be read (ENOENT)` */
export function readTextFile(file: string, bytesMax: number, invalid: (why: string) => Error): string {
  let bytes: Buffer | undefined;
  try {
    const stats = statSync(file);
    if ((stats.isFile() || stats.isFIFO()) && stats.size <= bytesMax) bytes = readFileSync(file);
  } catch (error) {
    throw invalid(`cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
  if (bytes === undefined) throw invalid(`is not a file of at most ${bytesMax / 2 ** 20} MiB`);
  return utf8Text(bytes, invalid);
}
