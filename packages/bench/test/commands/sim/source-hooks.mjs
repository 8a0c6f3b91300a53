/** Hooks with which Node itself loads the sources of the packages. */
import { readFileSync } from 'node:fs';
import { transform } from 'esbuild';

/** @type {readonly { url: string, name: string }[]} */
let functions = [];

/** @param {typeof functions} given each becomes a writable property of the export `replaceable` of its module */
export function initialize(given) {
  functions = given;
}

/** @type {import('node:module').ResolveHook} */
export const resolve = (specifier, context, next) =>
  next(specifier, { ...context, conditions: ['quorate-source', ...context.conditions] });

/** @type {import('node:module').LoadHook} */
export const load = async (url, context, next) => {
  if (!url.endsWith('.ts')) return next(url, context);
  const { code } = await transform(readFileSync(new URL(url)), { loader: 'ts', target: 'es2022' });
  const accessors = functions
    .filter((one) => one.url === url)
    .map(({ name }) => `get ${name}() { return ${name}; }, set ${name}(other) { ${name} = other; }`);
  const source = accessors.length === 0 ? code : `${code}\nexport const replaceable = { ${accessors} };`;
  return { format: 'module', source, shortCircuit: true };
};
