/**
 * The folders whose modules `embed` loads from a build. A job that names a source, because it was stored before the app
 * used `embed`, then runs the built module. So does a job that names a build which has moved.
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

/** A build for tests lies beside `.quorate`, and is named by its content. */
export const testOutputName = /(?<=^|\/)\.quorate-test-[0-9a-f]{12}(?=\/|$)/;

/** A build for tests stands for `.quorate` in the paths of jobs, so that an edit does not change them. */
export function asStored(path: string): string {
  return path.replace(testOutputName, '.quorate');
}

/** Each thread inherits the environment data from the one that starts it. */
const key = 'quorate.built-folders';

function builtFolders(): readonly BuiltFolder[] {
  return (getEnvironmentData(key) as readonly BuiltFolder[] | undefined) ?? [];
}

export function useBuiltFolder(folder: BuiltFolder): void {
  setEnvironmentData(key, [folder, ...builtFolders().filter(({ output }) => output !== folder.output)]);
}

/**
 * The built module for the URL of its source, for any spelling of its own URL, or for its URL in a build that is not there.
 * Undefined if no build has it.
 */
export function builtUrlOf(url: string): string | undefined {
  if (!sourceExtension.test(url)) return undefined;
  for (const { output, sources, query } of builtFolders()) {
    const stored = asStored(output);
    const folder = [output, stored, ...sources].find((one) => url.startsWith(one)) ?? absentBuildOf(url);
    if (folder === undefined) continue;
    const built = output + url.slice(folder.length).replace(sourceExtension, '.js');
    // If a build for tests lacks the module, its source was deleted, and the copy in `.quorate` must not run.
    if (exists(built) || (folder === stored && stored !== output)) return built + query;
  }
  return undefined;
}

/** The `.quorate` in the URL, unless the module lies there. It then belongs to another app, whose task has to run. */
function absentBuildOf(url: string): string | undefined {
  const [folder] = /^file:.*\/\.quorate\//.exec(url) ?? [];
  return folder === undefined || exists(url.replace(sourceExtension, '.js')) ? undefined : folder;
}

function exists(url: string): boolean {
  return existsSync(new URL(url));
}
