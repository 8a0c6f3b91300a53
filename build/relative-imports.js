/** Writes `@quorate/*` as relative paths, so that the package `quorate` has nothing of ours to look up. */
import { dirname, join, relative, sep } from 'node:path';
import { workspacePackages } from './workspace.js';

const specifiers = /(\bfrom |\bimport |\bimport\()(['"])(@quorate\/[^'"]+)\2/g;
const entries = new Map(workspacePackages().flatMap(entriesOf));

/**
 * @param {string} file where the code will be written
 * @param {string} code
 */
export function withRelativeImports(file, code) {
  return code.replaceAll(specifiers, (_, keyword, quote, specifier) => {
    const entry = entries.get(specifier) ?? moduleOf(specifier);
    if (entry === undefined) throw new Error(`${file} imports ${specifier}, which no package exports`);
    return `${keyword}${quote}${pathFrom(file, entry)}${quote}`;
  });
}

/** @param {string} specifier */
function moduleOf(specifier) {
  const [scope, name, ...path] = specifier.split('/');
  return entries.get(`${scope}/${name}/*`)?.replace('*', path.join('/'));
}

/**
 * @param {ReturnType<typeof workspacePackages>[number]} one
 * @returns {[specifier: string, file: string][]}
 */
function entriesOf({ folder, manifest }) {
  return Object.entries(manifest.exports ?? {}).flatMap(([subpath, { default: file }]) =>
    file === undefined ? [] : [[manifest.name + subpath.slice(1), join(folder, file)]],
  );
}

/**
 * @param {string} importer
 * @param {string} file
 */
function pathFrom(importer, file) {
  const path = relative(dirname(importer), file).replaceAll(sep, '/');
  return path.startsWith('../') ? path : `./${path}`;
}
