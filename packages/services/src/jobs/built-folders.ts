/**
 * The folders whose modules `embed` loads from a build. A job that names a source, because it was stored before the app
 * used `embed`, then runs the built module.
 *
 * A build is never discovered on the disk, because a test or a script that uses the sources would run an old build.
 */
import { existsSync } from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

interface BuiltFolder {
  /** A URL that ends in a slash, like each of `sources`. */
  readonly output: string;
  readonly sources: readonly string[];
  /** Appended to the URL of each module. */
  readonly query: string;
}

export const sourceExtension = /\.([cm]?[jt]s|[jt]sx)$/;

/** Each thread inherits the environment data from the one that starts it. */
const key = 'quorate.built-folders';

function builtFolders(): readonly BuiltFolder[] {
  return (getEnvironmentData(key) as readonly BuiltFolder[] | undefined) ?? [];
}

export function useBuiltFolder(folder: BuiltFolder): void {
  setEnvironmentData(key, [folder, ...builtFolders().filter(({ output }) => output !== folder.output)]);
}

/** The built module for the URL of its source, or for any spelling of its own URL. Undefined if no build has it. */
export function builtUrlOf(url: string): string | undefined {
  if (!sourceExtension.test(url)) return undefined;
  for (const { output, sources, query } of builtFolders()) {
    const folder = [output, ...sources].find((one) => url.startsWith(one));
    if (folder === undefined) continue;
    const built = output + url.slice(folder.length).replace(sourceExtension, '.js');
    if (existsSync(new URL(built))) return built + query;
  }
  return undefined;
}
