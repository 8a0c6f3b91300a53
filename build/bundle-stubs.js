/**
 * Lets Node run each large bundle through `core/src/thread/bundle-loader.ts`, while other tools get it as an ES module.
 *
 * The other files import `NAME.link.js` in place of `NAME.bundle.js`. That leads through the field `imports` of the
 * manifest: in Node to the stub `NAME.stub.js`, and elsewhere to the bundle. The condition is `node-addons`, because Node
 * sets it by default and bundlers and test runners do not.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseSync, Visitor } from 'rolldown/utils';
import { workspacePackages } from './workspace.js';

/** A smaller bundle is compiled faster than its two additional modules are loaded. */
const bytesMin = 100_000;

export function writeBundleStubs() {
  const outputs = workspacePackages().map(({ folder }) => join(folder, 'dist'));
  const bundles = outputs.flatMap((dist) =>
    readdirSync(dist)
      .filter((name) => name.endsWith('.bundle.js'))
      .map((name) => join(dist, name))
      .filter((file) => readFileSync(file).length >= bytesMin),
  );
  if (bundles.length === 0) return;
  const names = bundles.map((file) => basename(file, '.bundle.js'));
  const specifiers = new RegExp(`(\\b(?:from|import) "[^"]*/(?:${names.join('|')}))\\.bundle\\.js"`, 'g');
  for (const dist of outputs)
    for (const name of readdirSync(dist, { recursive: true, encoding: 'utf8' })) {
      if (!name.endsWith('.js')) continue;
      const before = readFileSync(join(dist, name), 'utf8');
      const after = before.replaceAll(specifiers, '$1.link.js"');
      if (after !== before) writeFileSync(join(dist, name), after);
    }
  for (const file of bundles) writeStub(file);
}

/** @param {string} file */
function writeStub(file) {
  const code = readFileSync(file, 'utf8');
  const { program } = parseSync(file, code);
  const name = basename(file, '.bundle.js');
  writeFileSync(file, withMarkedKeywords(code, program));
  writeFileSync(file.replace(/bundle\.js$/, 'stub.js'), stubOf(name, code, program));
  const link = [
    `export * from "#${basename(join(file, '../..'))}/${name}";`,
    '// File tracers, such as that of Next.js, resolve this to the bundle. The URL makes them keep the stub too.',
    `() => new URL("./${name}.stub.js", import.meta.url);`,
  ];
  writeFileSync(file.replace(/bundle\.js$/, 'link.js'), `${link.join('\n')}\n`);
}

/**
 * Puts an empty comment after `import` in `import.meta` and `import()`, which a script cannot contain. The loader
 * replaces them by this mark, since the same words occur in messages.
 * @param {string} code
 * @param {import('rolldown/utils').ESTree.Program} program
 */
function withMarkedKeywords(code, program) {
  /** @type {number[]} */
  const ends = [];
  /** @param {{ start: number }} node */
  const mark = ({ start }) => {
    if (code.startsWith('import', start)) ends.push(start + 'import'.length);
  };
  new Visitor({ MetaProperty: mark, ImportExpression: mark }).visit(program);
  return [0, ...ends].map((from, at) => code.slice(from, ends[at])).join('/**/');
}

/**
 * @param {string} name
 * @param {string} code
 * @param {import('rolldown/utils').ESTree.Program} program
 */
function stubOf(name, code, { body }) {
  const imports = body.filter((node) => node.type === 'ImportDeclaration');
  const exports = body.flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []));
  const variables = body.flatMap((node) =>
    node.type === 'VariableDeclaration' && node.kind === 'let' ? node.declarations : [],
  );
  /** @param {{ start: number, end: number }} node */
  const text = ({ start, end }) => code.slice(start, end);
  const changing = exports.find(({ local }) => variables.some(({ id }) => text(id) === text(local)));
  if (changing !== undefined)
    throw new Error(`the bundle ${name} exports the variable ${text(changing)}, which its stub would copy`);

  // An import of a built-in module runs all its getters, which would load parts of Node that we do not use.
  const lines = imports.map((node) => {
    if (!node.source.value.startsWith('node:')) return text(node);
    const module = `process.getBuiltinModule(${text(node.source)})`;
    const names = node.specifiers.map((one) =>
      one.type === 'ImportSpecifier'
        ? `${text(one.local)} = ${module}.${text(one.imported)}`
        : `${text(one.local)} = ${module}`,
    );
    return `const ${names.join(', ')};`;
  });
  const bindings = imports.flatMap(({ specifiers }) => specifiers.map(({ local }) => text(local)));
  return `import { runBundle } from "../../core/dist/thread/bundle-loader.js";
${lines.join('\n')}
const $import = Object.assign((specifier) => import(specifier), { meta: import.meta });
const $bundle = runBundle(new URL("./${name}.bundle.js", import.meta.url), { ${['$import', ...bindings].join(', ')} });
const { ${exports.map(({ local }, at) => `${text(local)}: $${at}`).join(', ')} } = $bundle;
export { ${exports.map(({ exported }, at) => `$${at} as ${text(exported)}`).join(', ')} };
`;
}
