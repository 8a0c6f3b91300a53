/**
 * Sealed files: one line of JSON, which people can read too, and a line with its checksum.
 *
 * A change replaces the whole file, so after a crash there is the old or the new one. The checksum detects a flipped
 * bit, which may leave valid JSON with another name in it.
 */
import { crc32 } from 'node:zlib';
import { CodedError, invariant } from '@quorate/core';
import { errnoOf } from './disk/disk-error.ts';
import { type File, type FileSystem, writeDurably } from './disk/file-system.ts';

/** Sealed files have some hundred or thousand bytes. More than this is not read. */
const bytesMax = 1024 * 1024;

/**
 * Reads and verifies a checksummed JSON file that {@link writeSealed} wrote.
 * @returns The contents, or `undefined` if the file does not exist.
 * @throws CodedError `ERR_LOG_CORRUPT` if the file is damaged. File system errors are passed through.
 */
export async function readSealed(
  fileSystem: FileSystem,
  path: string,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const text = await readText(fileSystem, path);
  if (text === undefined) return undefined;
  const [line = '', checksum] = text.split('\n');
  if (checksum !== checksumOf(line)) throw sealBroken(path, 'the checksum does not match');
  return parseObject(line, path);
}

/**
 * Atomically replaces the file `name` with checksummed JSON, through `name.tmp`. It is durable when the promise
 * resolves.
 */
export async function writeSealed(
  fileSystem: FileSystem,
  place: { readonly directory: string; readonly name: string },
  content: Readonly<Record<string, unknown>>,
): Promise<void> {
  const { directory, name } = place;
  const temporary = `${directory}/${name}.tmp`;
  const line = JSON.stringify(content);
  const text = new TextEncoder().encode(`${line}\n${checksumOf(line)}\n`);
  invariant(text.byteLength <= bytesMax, 'what is sealed can be read again');
  await fileSystem.remove(temporary);
  const file = await fileSystem.open(temporary, 'create');
  await writeDurably(file, [text], 0).finally(() => file.close());
  await fileSystem.rename(temporary, `${directory}/${name}`);
  await fileSystem.syncDirectory(directory);
}

/** The error for a sealed file with invalid content. */
export function sealBroken(path: string, what: string): CodedError {
  return new CodedError('ERR_LOG_CORRUPT', `${path}: ${what}`, { path, position: 0 });
}

async function readText(fileSystem: FileSystem, path: string): Promise<string | undefined> {
  try {
    const file = await fileSystem.open(path, 'read');
    return await readStart(file).finally(() => file.close());
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}

async function readStart(file: File): Promise<string> {
  const bytes = new Uint8Array(Math.min(await file.sizeBytes(), bytesMax));
  await file.read(bytes, 0);
  return new TextDecoder().decode(bytes);
}

function parseObject(line: string, path: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    value = undefined;
  }
  if (typeof value !== 'object' || value === null) throw sealBroken(path, 'the content is not a JSON object');
  return value as Record<string, unknown>;
}

function checksumOf(line: string): string {
  return (crc32(line) >>> 0).toString(16).padStart(8, '0');
}
