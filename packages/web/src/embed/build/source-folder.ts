/** Finds the modules in the app's folder of actors and tasks. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CodedError } from '@quorate/core';
import { systemErrorName } from '@quorate/core/internal';
import { sourceExtension } from '@quorate/services/jobs/built-folders';

const notModule = /\.(d(\.\w+)?|test|spec|e2e-spec)\.[cm]?[jt]sx?$/;
const notSearched = /^(\..*|node_modules|__tests__|__mocks__)$/;

/**
 * @returns the real path of each module by its name, which is its path in the folder without the extension
 * @throws CodedError ERR_MODULE_INVALID
 */
export function modulesIn(folder: string): Map<string, string> {
  const pathsByName = new Map<string, string>();
  for (const path of sourcesIn(folder)) {
    const name = path.replace(sourceExtension, '');
    const other = pathsByName.get(name);
    if (other !== undefined) {
      const line = `${join(folder, other)} and ${join(folder, path)} would both be built as ${name}.js: rename or delete one`;
      throw new CodedError('ERR_MODULE_INVALID', line, { folder });
    }
    pathsByName.set(name, path);
  }
  return new Map(Array.from(pathsByName, ([name, path]) => [name, realpathSync(join(folder, path))]));
}

/** Unlike the time of the modification, this one also advances when an older file is moved into place. */
export function changedAtMsOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.ctimeMs;
}

/** The folder and those below it. */
export function foldersIn(folder: string): string[] {
  const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const inner = entries.filter((entry) => entry.isDirectory() && !notSearched.test(entry.name));
  return [folder, ...inner.flatMap(({ name }) => foldersIn(join(folder, name)))];
}

function sourcesIn(folder: string, prefix = ''): string[] {
  return namesIn(join(folder, prefix)).flatMap((name) => {
    const path = prefix + name;
    if (notSearched.test(name)) return [];
    // An editor's temporary file may have gone since the listing.
    const stats = statSync(join(folder, path), { throwIfNoEntry: false });
    if (stats?.isDirectory()) return sourcesIn(folder, `${path}/`);
    return stats !== undefined && sourceExtension.test(name) && !notModule.test(name) ? [path] : [];
  });
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch (cause) {
    const errno = systemErrorName(cause);
    if (errno !== 'ENOENT' && errno !== 'ENOTDIR') throw cause;
    const line = `there is no folder ${resolve(folder)}: put the actors and tasks there, or name the folder that has them`;
    throw new CodedError('ERR_MODULE_INVALID', line, { folder }, { cause });
  }
}
