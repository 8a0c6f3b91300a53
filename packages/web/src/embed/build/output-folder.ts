/** Reads and writes the folder `.quorate`, and the builds for tests beside it. */
import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { CodedError, messageOf, systemClock } from '@quorate/core';
import { systemErrorName } from '@quorate/core/internal';
import { testOutputName } from '@quorate/services/jobs/built-folders';
import type { SourceHashes } from './source-hashes.ts';

export const outputName = '.quorate';

/** The field `quorate` in the output's `package.json`. */
export interface Manifest {
  /** The folder of the sources, relative to the working directory of the build. */
  readonly folder: string;
  /** The name in the `package.json` of the working directory of the build. */
  readonly app?: string | undefined;
  readonly modules: readonly string[];
  /** The paths in the output, which the next build may delete. */
  readonly files: readonly string[];
  /** Only a development build has one. It changes with each save of a source, and is the query of each module's URL. */
  readonly developmentId?: string | undefined;
  readonly external?: readonly string[];
  readonly hashes?: SourceHashes | undefined;
  /** The path from the folder around the output up to the working directory of the build, if the output lies below that. */
  readonly project?: string | undefined;
}

const stagingPrefix = `${outputName}-staging-`;
const stagingName = /^\.quorate-staging-\w{6}$/;
/** A build needs its staging folder only while it writes the files. */
const abandonedAfterMs = 600_000;
const unusedAfterMs = 24 * 3_600_000;
/** An attempt fails only if another build has moved the output meanwhile. */
const attemptsMax = 20;

/** Undefined if the folder has a `package.json` that no build has written. @throws if it has none */
export function manifestIn(output: string): Manifest | undefined {
  const text = readFileSync(join(output, 'package.json'), 'utf8');
  try {
    const { quorate } = JSON.parse(text);
    return typeof quorate.folder === 'string' && [quorate.modules, quorate.files].every(Array.isArray)
      ? quorate
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Writes the files beside `output`, and then exchanges the folders. So the output is never a mix of two builds.
 * @param files the text of each by its path in the output
 * @throws CodedError ERR_FOREIGN_DATA, ERR_DISK_FULL, ERR_DISK_FAILED
 */
export function replaceOutput(output: string, files: ReadonlyMap<string, string>, manifest: Manifest): void {
  write(output, files, manifest, (built) => exchange(built, output));
}

/**
 * For an output that is named by its content. It is never replaced, because other test workers may be loading it.
 * Afterwards, the builds for tests that nobody has used for a day are deleted.
 * @throws CodedError ERR_DISK_FULL, ERR_DISK_FAILED
 */
export function provideTestOutput(
  output: string,
  files: ReadonlyMap<string, string>,
  manifest: Manifest,
): void {
  const parent = dirname(output);
  if (!exists(output))
    write(output, files, manifest, (built) => {
      try {
        renameSync(built, output);
      } catch (error) {
        if (!exists(output)) throw error;
      }
    });
  try {
    const now = new Date(systemClock.wallMs());
    utimesSync(output, now, now);
    for (const name of readdirSync(parent).filter((one) => testOutputName.test(one))) {
      const path = join(parent, name);
      if (!isOlderThan(unusedAfterMs, path) || reasonToKeep(path) !== undefined) continue;
      // The rename comes first, so that no test finds a folder that is partly deleted.
      const staging = mkdtempSync(join(parent, stagingPrefix));
      try {
        renameSync(path, join(staging, name));
      } finally {
        rmSync(staging, { recursive: true, force: true });
      }
    }
  } catch {
    // Another worker is deleting the same folder, or another user owns it. Neither is a reason to fail a test.
  }
}

/** @param place moves the written folder to `output` */
function write(
  output: string,
  files: ReadonlyMap<string, string>,
  manifest: Manifest,
  place: (built: string) => void,
): void {
  const parent = dirname(output);
  let staging: string | undefined;
  try {
    mkdirSync(parent, { recursive: true });
    removeAbandoned(parent);
    staging = mkdtempSync(join(parent, stagingPrefix));
    const built = join(staging, 'built');
    const own = new Map([
      ['.gitignore', '*\n'],
      ['package.json', `${JSON.stringify({ type: 'module', quorate: manifest }, null, 2)}\n`],
    ]);
    for (const [path, text] of [...own, ...files]) {
      mkdirSync(dirname(join(built, path)), { recursive: true });
      writeFileSync(join(built, path), text);
    }
    place(built);
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    const errno = systemErrorName(cause);
    const code = errno === 'ENOSPC' || errno === 'EDQUOT' ? 'ERR_DISK_FULL' : 'ERR_DISK_FAILED';
    throw new CodedError(code, `${output} cannot be written: ${messageOf(cause)}`, { errno }, { cause });
  } finally {
    if (staging !== undefined) rmSync(staging, { recursive: true, force: true });
  }
}

function exchange(built: string, output: string): void {
  for (let attempt = 1; ; attempt++) {
    const former = `${built}-replaced-${attempt}`;
    try {
      if (exists(output)) {
        requireBuilt(output);
        moveAway(output, former);
      }
      return renameSync(built, output);
    } catch (error) {
      if (exists(former) && !exists(output)) renameSync(former, output);
      if (error instanceof CodedError || attempt === attemptsMax) throw error;
    }
  }
}

/** In an image build, the overlay file system cannot rename a folder that an earlier layer has brought. */
function moveAway(output: string, former: string): void {
  try {
    renameSync(output, former);
  } catch (error) {
    if (systemErrorName(error) !== 'EXDEV') throw error;
    cpSync(output, former, { recursive: true });
    rmSync(output, { recursive: true });
  }
}

/** The folder could hold anything, even the data of a cluster. @throws CodedError ERR_FOREIGN_DATA */
function requireBuilt(output: string): void {
  const { ino, ctimeMs } = lstatSync(output);
  const reason = reasonToKeep(output);
  if (reason === undefined) return;
  const now = lstatSync(output);
  if (now.ino !== ino || now.ctimeMs !== ctimeMs) throw new Error('another build has replaced it');
  const line = `${output} is not replaced, because ${reason}: move that away, and build again`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { path: output });
}

function reasonToKeep(output: string): string | undefined {
  if (!lstatSync(output).isDirectory()) return 'it is a file or a link';
  const names = readdirSync(output);
  if (names.length === 0) return undefined;
  const manifest = names.includes('package.json') ? manifestIn(output) : undefined;
  if (manifest === undefined) return 'no build has made it';
  const written = new Set(
    ['package.json', '.gitignore', ...manifest.files].map((path) => join(output, path)),
  );
  const foreign = readdirSync(output, { recursive: true, withFileTypes: true }).find(
    (entry) =>
      !entry.isDirectory() && entry.name !== '.DS_Store' && !written.has(join(entry.parentPath, entry.name)),
  );
  return foreign && `no build has written ${join(foreign.parentPath, foreign.name)}`;
}

/** A build that was killed has left its staging folder. */
function removeAbandoned(parent: string): void {
  for (const name of readdirSync(parent).filter((one) => stagingName.test(one)))
    if (isOlderThan(abandonedAfterMs, join(parent, name)))
      rmSync(join(parent, name), { recursive: true, force: true });
}

function isOlderThan(ageMs: number, path: string): boolean {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats !== undefined && systemClock.wallMs() - stats.mtimeMs > ageMs;
}

function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}
