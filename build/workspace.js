/** The packages of the workspace, as they are found under `packages/`. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {Record<string, Record<string, string>>} [exports]
 * @property {Record<string, string>} [bin]
 * @property {Record<string, string>} [imports]
 * @property {boolean} [sideEffects]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [peerDependencies]
 */

export const root = resolve(import.meta.dirname, '..');

/** @returns {{ name: string, folder: string, manifest: Manifest }[]} `name` is that of the folder */
export function workspacePackages() {
  return readdirSync(join(root, 'packages')).flatMap((name) => {
    const folder = join(root, 'packages', name);
    const path = join(folder, 'package.json');
    return existsSync(path) ? [{ name, folder, manifest: JSON.parse(readFileSync(path, 'utf8')) }] : [];
  });
}
