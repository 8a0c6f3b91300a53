/**
 * The module of a task as the log names it: relative to the root of the app. So the log reveals nothing about the machine, and
 * each node finds the module in its own copy of the app, wherever that is.
 */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { existingModuleUrl } from '@quorate/core/internal';
import { fitsIn, invalid, nameBytesMax } from '../format/limits.ts';
import { workflowTask } from '../format/queue-messages.ts';
import { findAppRoot, installRoot, linkingAppOf } from './app-root.ts';
import { asStored, builtUrlOf } from './built-folders.ts';

let knownRoot: URL | undefined;
/** Earlier releases named tasks relative to `installRoot`, and their jobs have to finish. */
let mayUseInstallRoot = true;
let hasLoadedTasks = false;

function rootOf(): URL {
  knownRoot ??= findAppRoot();
  return knownRoot;
}

/**
 * For `embed`, whose modules have to lie inside the root. After `npm link`, the root would be the checkout of Quorate, so
 * the app around `folder` takes its place. Other apps keep the paths that their jobs have always had.
 */
export function appRootAround(folder: string): URL {
  if (linkedAppRoot() === undefined) knownRoot = linkingAppOf(folder) ?? knownRoot;
  return rootOf();
}

/** For the settings of the workers. Undefined if their threads find the root by themselves. */
export function linkedAppRoot(): string | undefined {
  return rootOf().href === installRoot.href ? undefined : rootOf().href;
}

/** For a task thread, which serves one worker. See `WorkerSettings`. */
export function loadTasksFrom(root: string | undefined, appRoot = installRoot.href): void {
  hasLoadedTasks = true;
  mayUseInstallRoot = root === undefined;
  if (knownRoot?.href !== (root ?? appRoot)) knownRoot = new URL(root ?? appRoot);
}

export function isTaskThread(): boolean {
  return hasLoadedTasks;
}

/**
 * @param isConfined see {@link requireInsideRoot}
 * @param root a URL that ends in a slash
 * @throws CodedError ERR_OPTION_INVALID
 */
export function modulePathOf(task: unknown, isConfined = false, root = rootOf()): string {
  if (task instanceof URL && task.href === workflowTask) return workflowTask;
  if (!(task instanceof URL) || task.protocol !== 'file:' || task.host !== root.host)
    throw invalid('task', task, "a file URL, such as new URL('./task.js', import.meta.url)");
  // Node has resolved the link to a shared `node_modules` in the URL of a task that a package provides.
  const isShared =
    process.versions['pnp'] === undefined && task.href.startsWith(`${installRoot.href}node_modules/`);
  const path =
    asStored(posix.relative((isShared ? installRoot : root).pathname, task.pathname)) + task.search;
  if (isConfined) requireInsideRoot(path);
  // Each assignment carries it, and the size of a batch does not count it.
  if (fitsIn(path, nameBytesMax)) return path;
  throw invalid('task', path, `a URL whose path from the app root is at most ${nameBytesMax} bytes long`);
}

/**
 * For a cluster that is reached over a network, where a path in the log must not select code outside the app.
 *
 * Only the text is checked. A symbolic link below the root is followed, since whoever deployed the app has put it there, as
 * pnpm and workspaces do. The extension matters because the data directory may be below the root: it has the blocks of
 * files that clients have written, and Node would run a file without an extension as JavaScript.
 * @throws CodedError ERR_OPTION_INVALID
 */
export function requireInsideRoot(path: unknown): void {
  if (typeof path === 'string' && /\.([cm]?[jt]s|[jt]sx)$/.test(path) && path.split('/').every(isPlainName))
    return;
  const allowed =
    'in a networked cluster or on a store, a JavaScript or TypeScript file inside the app root ' +
    '(the folder whose node_modules contains Quorate), without a query';
  throw invalid('task', path, allowed);
}

/** Whether a segment of a URL's path names one entry of a folder. URL parsers drop tabs and read `%2e` as a dot. */
function isPlainName(segment: string): boolean {
  try {
    return !/[?#]/.test(segment) && !/^\.{0,2}$|[/\\\p{Cc}]/u.test(decodeURIComponent(segment));
  } catch {
    return false;
  }
}

/** @param root the option of a worker on the event loop */
export function moduleUrlOf(path: string, root?: string): string {
  const url = new URL(`./${path}`, root ?? rootOf()).href;
  const built = builtUrlOf(url);
  if (built !== undefined) return built;
  if (root !== undefined || !mayUseInstallRoot || linkedAppRoot() === undefined || exists(url)) return url;
  const former = new URL(`./${path}`, installRoot).href;
  return exists(former) ? former : url;
}

function exists(url: string): boolean {
  return existsSync(new URL(existingModuleUrl(url)));
}

/** For messages and stacks, which go to the log too. */
export function withRelativePaths(text: string): string {
  const root = rootOf();
  if (root.pathname === '/') return text;
  const path = fileURLToPath(root);
  // Only at the start of a path: a short root such as `/app/` may also stand inside one.
  return [...' ("\''].reduce(
    (rest, before) => rest.replaceAll(before + path, before),
    text.replaceAll(root.href, ''),
  );
}
