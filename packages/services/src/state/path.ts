/** Paths of the name service: absolute, and in one spelling only. */
import { checkName, invalid } from '../format/limits.ts';

export const rootPath = '/';

/** @throws CodedError ERR_OPTION_INVALID */
export function checkPath(path: unknown): asserts path is string {
  checkName('path', path);
  if (path === rootPath) return;
  const [beforeRoot, ...names] = path.split('/');
  if (beforeRoot === '' && !path.includes('\0') && names.every((name) => !['', '.', '..'].includes(name)))
    return;
  throw invalid(
    'path',
    path,
    'an absolute path such as "/billing/primary", without NUL, and no part empty, "." or ".."',
  );
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || rootPath;
}

export function lastNameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** The prefix of the keys of a node's children, and the key of its events. No other path has a key that begins so. */
export function prefixOf(path: string): string {
  return `${path}\0`;
}
