/**
 * Checks that the built files export what they import from each other. An import of a module of the folder is external,
 * so esbuild cannot drop a type that is re-exported from it, and cannot list the names behind a helper's `export *`.
 */
import { posix, relative } from 'node:path';
import { unescape as decode } from 'node:querystring';
import type { Message, Plugin } from 'esbuild';
import { bundle, describe } from './bundler.ts';

const namespace = 'built';

/**
 * @param files the text of each by its path in the output
 * @param modules the path of each source by the name of its module
 * @throws CodedError ERR_MODULE_INVALID
 */
export async function requireLinked(
  files: ReadonlyMap<string, string>,
  modules: ReadonlyMap<string, string>,
): Promise<void> {
  const contents = Array.from(
    modules.keys(),
    (name) => `import ${JSON.stringify(`./${encodeURIComponent(name)}.js`)};`,
  ).join('\n');
  await bundle(
    { stdin: { contents }, bundle: true, platform: 'node', format: 'esm', plugins: [reading(files)] },
    (error) => explain(error, modules),
  );
}

function reading(files: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'quorate',
    setup(build) {
      build.onResolve({ filter: /^/ }, ({ path, importer, kind }) => {
        if (kind !== 'import-statement' || !path.startsWith('.')) return { external: true };
        const file = posix.join(posix.dirname(importer), decode(path.replace(/\?build=\w+$/, '')));
        return files.has(file) ? { path: file, namespace } : { external: true };
      });
      // esbuild accepts any import from a file that has no `export`.
      build.onLoad({ filter: /^/, namespace }, ({ path }) => ({
        contents: `${files.get(path)}\nexport {};`,
      }));
    },
  };
}

function explain(error: Message, modules: ReadonlyMap<string, string>): string {
  const sourceOf = (file = ''): string => {
    const path = modules.get(file.slice(`${namespace}:`.length, -'.js'.length));
    return path === undefined ? 'a helper' : relative('.', path);
  };
  const [, exporter, name] = /^No matching export in "(.*)" for import "(.*)"$/.exec(error.text) ?? [];
  if (name === undefined) return describe(error);
  return (
    `${sourceOf(error.location?.file)} takes "${name}" from ${sourceOf(exporter)}, whose built file does not export it. ` +
    `If it is a type, write "export type { ${name} }". If it passes through "export *" in a helper, write ` +
    `"export { ${name} }" there`
  );
}
