/** Finds the root of the app: the folder to which the paths of tasks in the log are relative. */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const installedAt = import.meta.url.indexOf('/node_modules/');

/** The folder in whose `node_modules` this package really is, or else the workspace that it is part of. */
export const installRoot = new URL(
  installedAt < 0 ? '../../../../' : import.meta.url.slice(0, installedAt + 1),
  import.meta.url,
);

/** Only for the app's thread, because the threads of nodes and tasks do not know the app's main script. */
export function findAppRoot(): URL {
  // With Yarn's Plug'n'Play this package is in an archive in Yarn's cache, and `pnpapi` is in the project's folder.
  if (process.versions['pnp'] !== undefined)
    return new URL('./', pathToFileURL(createRequire(import.meta.url).resolve('pnpapi')));
  if (installedAt < 0) return installRoot;
  const modules = fileURLToPath(new URL('node_modules', installRoot));
  // The main script may belong to a framework or a process manager, and then only the working directory is the app's.
  const starts = [process.argv[1], '.']
    .flatMap((path) => realPathOf(path) ?? [])
    .filter((path) => !path.startsWith(modules));
  // Deployment tools give each release a folder whose `node_modules` is a link to one that all releases share.
  const [linking] = starts.flatMap((start) => folderWithLink('node_modules', modules, start) ?? []);
  return linking === undefined ? installRoot : pathToFileURL(join(linking, '/'));
}

/** The app around `folder` whose `node_modules/quorate` is a link to this package's workspace. */
export function linkingAppOf(folder: string): URL | undefined {
  if (installedAt >= 0) return undefined;
  const app = folderWithLink('node_modules/quorate', resolve(fileURLToPath(installRoot)), folder);
  return app === undefined ? undefined : pathToFileURL(join(app, '/'));
}

/** The nearest of `folder` and its ancestors in which `link` leads to `target`. */
function folderWithLink(link: string, target: string, folder: string): string | undefined {
  if (realPathOf(join(folder, link)) === target) return folder;
  return dirname(folder) === folder ? undefined : folderWithLink(link, target, dirname(folder));
}

function realPathOf(path: string | undefined): string | undefined {
  try {
    return path === undefined ? undefined : realpathSync(path);
  } catch {
    return undefined;
  }
}
